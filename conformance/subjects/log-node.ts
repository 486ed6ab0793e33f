/**
 * A correct Multi-Paxos node. By default it keeps one promise for all slots and fills gaps in the
 * replicated log with no-ops. log-designs.ts lists its other designs.
 */

import {
  type StateStore,
  createMemoryStore,
} from '../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../src/drive/adapter/module/node.js';
import type { InitCommand } from '../../src/trace/wire/wire.js';
import type { LogDesign } from './log-designs.js';
import { BaseNode } from './nodes/base.js';

interface Decision {
  readonly slot: number;
  readonly value: unknown;
}

interface SlotVote extends Decision {
  readonly ballot: number;
}

/** Phase 1 covers one `slot`, the slots starting at `from`, or all slots. */
interface Phase1 {
  readonly ballot: number;
  readonly slot?: number;
  readonly from?: number;
}

export interface Report extends Phase1 {
  readonly votes: readonly SlotVote[];
  readonly decided?: readonly Decision[];
  readonly floor?: number;
}

type Request = ({ readonly kind: 'prepare' } & Phase1) | ({ readonly kind: 'accept' } & SlotVote);

export type Message =
  | Request
  | ({ readonly kind: 'promise' } & Report)
  | { readonly kind: 'accepted'; readonly ballot: number; readonly slot: number }
  | { readonly kind: 'nack'; readonly promised: number }
  | ({ readonly kind: 'decide' } & Decision)
  | { readonly kind: 'catch-up'; readonly decided: readonly Decision[] }
  | { readonly kind: 'progress' | 'snapshot' | 'missing'; readonly upto: number };

/** The state that survives a crash, including the last vote in each slot. */
interface Disk {
  promised: number;
  opened: number;
  votes: readonly SlotVote[];
  promisedBySlot?: Readonly<Record<number, number>>;
  decided?: readonly (readonly [slot: number, value: unknown])[];
  trimmedUpto?: number;
  configurations?: readonly Configuration[];
}

export interface Configuration {
  readonly from: number;
  readonly members: readonly string[];
}

interface Proposal {
  readonly value: unknown;
  readonly voters: Set<string>;
}

interface LeaderState extends Phase1 {
  nextSlot: number;
  /** The values that this leader's previous ballot proposed, by slot. */
  readonly keptValues: Readonly<Record<number, unknown>>;
  /** Client requests that have not been proposed yet. */
  waiting: unknown[];
  readonly promises: Map<string, readonly SlotVote[]>;
  /** The proposals by slot, or null until a quorum has promised. */
  proposals: Map<number, Proposal> | null;
}

const LEASE_MS = 50;

export class LogNode extends BaseNode<Message, Disk> {
  protected readonly disk: Disk;
  private readonly isRestart: boolean;
  protected leaderState: LeaderState | null = null;
  protected readonly decided: Map<number, unknown>;
  private readonly progressByNode = new Map<string, number>();
  /** The senders of broadcast votes, by slot and ballot. */
  private readonly overheardVoters = new Map<string, readonly string[]>();
  private readonly localMessages: Message[] = [];
  private storedPromise: Report | undefined;
  private leaseHolder: string | undefined;
  private highestSeenBallot = 0;

  constructor(
    init: InitCommand,
    store: StateStore,
    protected readonly design: LogDesign,
    protected readonly noop: unknown,
  ) {
    super(init, store);
    const savedState = this.loadSavedState();
    this.isRestart = savedState !== undefined;
    this.disk = { promised: 0, opened: 0, votes: [], ...savedState };
    this.decided = new Map(this.disk.decided);
  }

  start(): Effects {
    const { promised, votes } = this.disk;
    const { preparesEachSlot, storesReportedVotes, reportsDecisions, electsAtStart } = this.design;
    return this.runStep(() => {
      if (this.isRestart)
        this.logEvent({
          kind: 'restart',
          ...(!preparesEachSlot && { promised: promised === 0 ? [] : promised }),
          ...(!storesReportedVotes && !reportsDecisions && { votes }),
        });
      if (electsAtStart) this.startBallot([]);
    });
  }

  state(): unknown {
    const { disk, leaderState, decided, highestSeenBallot } = this;
    const proposals = [...(leaderState?.proposals ?? [])].map(([slot, { value, voters }]) => [
      slot,
      value,
      [...voters].sort(),
    ]);
    return {
      disk,
      highest: highestSeenBallot,
      decided: [...decided].sort(),
      progress: [...this.progressByNode].sort(),
      overheard: [...this.overheardVoters].sort(),
      storedPromise: this.storedPromise ?? null,
      leaseHolder: this.leaseHolder ?? null,
      lead: leaderState && {
        ...leaderState,
        promises: [...leaderState.promises].sort(),
        proposals: leaderState.proposals && proposals,
      },
    };
  }

  propose(value: unknown): Effects {
    return this.runStep(() => {
      const isDropped = this.design.dropsRequestsDuringElection && !this.leaderState?.proposals;
      if (this.leaderState === null) this.startBallot(isDropped ? [] : [value]);
      else if (!isDropped) {
        this.leaderState.waiting.push(value);
        this.proposeWaiting();
      }
    });
  }

  fire(timer: string): Effects {
    return this.runStep(() => {
      if (timer === 'lease') this.leaseHolder = undefined;
      else this.retry();
    });
  }

  protected durableState(): Disk {
    return { ...this.disk };
  }

  protected override runStep(stepBody: () => void): Effects {
    return super.runStep(() => {
      stepBody();
      while (this.localMessages.length > 0)
        this.receive(this.localMessages.shift()!, this.init.node);
    });
  }

  protected override get majority(): number {
    const takesHalf = this.design.bug === 'takes-half-for-majority';
    return takesHalf ? Math.ceil(this.init.nodes.length / 2) : super.majority;
  }

  protected override send(to: string, message: Message): void {
    if (this.design.callsItself && to === this.init.node) this.localMessages.push(message);
    else super.send(to, message);
  }

  /** The tests of a single role prescribe which ballots a leader owns. */
  protected override ballotAbove(...ballots: readonly number[]): number {
    const { role, node, leaders = [node] } = this.init;
    if (role === 'node') return super.ballotAbove(...ballots);
    const round = Math.ceil(Math.max(...ballots) / leaders.length);
    return round * leaders.length + leaders.indexOf(node) + 1;
  }

  protected receive(message: Message, from: string): void {
    switch (message.kind) {
      case 'prepare':
        if (this.admit(message, from)) this.onPrepare(message, from);
        break;
      case 'accept':
        if (
          (message.slot > this.trimmedUpto || this.design.bug === 'ignores-floor') &&
          this.admit(message, from)
        )
          this.onAccept(message, from);
        break;
      case 'promise':
        this.onPromise(
          this.design.bug === 'ignores-floor' ? { ...message, floor: 1 } : message,
          from,
        );
        break;
      case 'accepted':
        this.onAccepted(message.ballot, message.slot, from);
        if (this.design.broadcastsVotes) this.overhearVote(message.ballot, message.slot, from);
        break;
      case 'nack':
        this.onNack(message.promised);
        break;
      case 'decide':
        this.learn(message.slot, message.value);
        if (this.design.catchesUp && this.leaderState === null && this.firstGap < message.slot)
          this.send(from, { kind: 'missing', upto: this.firstGap - 1 });
        break;
      case 'missing':
        this.send(from, {
          kind: 'catch-up',
          decided: [...this.decided].flatMap(([slot, value]) =>
            slot > message.upto ? { slot, value } : [],
          ),
        });
        break;
      case 'catch-up':
        this.onCatchUp(message.decided);
        break;
      case 'progress':
        this.onProgress(message.upto, from);
        break;
      case 'snapshot':
        this.installSnapshot(message.upto);
    }
  }

  protected get trimmedUpto(): number {
    return this.disk.trimmedUpto ?? 0;
  }

  protected get firstGap(): number {
    let slot = this.trimmedUpto + 1;
    while (this.decided.has(slot)) slot++;
    return slot;
  }

  private isDecided(slot: number): boolean {
    return slot <= this.trimmedUpto || this.decided.has(slot);
  }

  private promisedIn(slot = 0): number {
    return this.disk.promisedBySlot?.[slot] ?? this.disk.promised;
  }

  /**
   * Proposes the undecided client requests again in a new ballot. The requests may have stalled
   * because another leader took over or messages were lost.
   */
  private retry(): void {
    if (this.leaderState === null) return;
    const { proposals, waiting } = this.leaderState;
    const undecidedValues = [...(proposals ?? [])]
      .filter(([slot, { value }]) => !this.isDecided(slot) && value !== this.noop)
      .map(([, { value }]) => value);
    const requests = [...undecidedValues, ...waiting];
    if (requests.length > 0 || proposals === null || this.design.boostsBallot)
      this.startBallot(requests);
  }

  private startBallot(waiting: unknown[]): void {
    const { design, firstGap } = this;
    const ballot = this.ballotAbove(
      this.highestSeenBallot,
      this.disk.opened,
      this.promisedIn(firstGap),
    );
    const phase1: Phase1 = design.preparesEachSlot
      ? { ballot, slot: firstGap }
      : { ballot, ...(design.preparesFromFirstGap && { from: firstGap }) };
    const keptProposals = design.keepsProposalsInTheirSlots
      ? [...(this.leaderState?.proposals ?? [])]
      : [];
    this.disk.opened = ballot;
    this.leaderState = {
      ...phase1,
      nextSlot: phase1.slot ?? phase1.from ?? 1,
      keptValues: Object.fromEntries(keptProposals.map(([slot, { value }]) => [slot, value])),
      waiting,
      promises: new Map(),
      proposals: null,
    };
    this.logEvent({ kind: 'prepare', ...phase1 });
    this.broadcast({ kind: 'prepare', ...phase1 });
    this.retryAfter();
  }

  /** Either raises the promise to the request's ballot and returns true, or refuses the request. */
  private admit({ kind, ballot, slot }: Request, requester: string): boolean {
    const { design, disk } = this;
    if (kind === 'prepare' && (this.leaseHolder ?? requester) !== requester) return false;
    const promised = this.promisedIn(slot);
    if (kind === 'accept' && design.votesOnlyInPromisedBallot && ballot > promised) return false;
    const isRepeatedPrepare = kind === 'prepare' && ballot === promised;
    if (ballot < promised || (isRepeatedPrepare && design.refusesRepeatedPrepare)) {
      if (design.refusesSilently) return false;
      this.logEvent({
        kind: 'nack',
        ballot,
        of: kind,
        promised,
        ...(design.preparesEachSlot && { slot: slot! }),
      });
      this.send(requester, { kind: 'nack', promised });
      return false;
    }
    if (design.preparesEachSlot) disk.promisedBySlot = { ...disk.promisedBySlot, [slot!]: ballot };
    else disk.promised = ballot;
    return true;
  }

  private onPrepare(prepare: Phase1, leader: string): void {
    if ((prepare.slot ?? Infinity) <= this.trimmedUpto) {
      this.send(leader, { kind: 'snapshot', upto: this.trimmedUpto });
      return;
    }
    const { storedPromise } = this;
    const isStored =
      storedPromise?.ballot === prepare.ballot && storedPromise.from === prepare.from;
    const report = isStored ? storedPromise : this.reportFor(prepare);
    if (this.design.resendsStoredPromise) this.storedPromise = report;
    const { decided = [], votes, ...scope } = report;
    const chosen = decided.map((decision) => ({ ...decision, chosen: true as const }));
    const entries = [...votes, ...chosen].map(({ slot, ...entry }) =>
      scope.slot === undefined ? { slot, ...entry } : entry,
    );
    this.logEvent({ kind: 'promise', ...scope, votes: entries });
    this.send(leader, { kind: 'promise', ...report });
  }

  private reportFor(prepare: Phase1): Report {
    const { reportsDecisions, trimsOwnDecisions } = this.design;
    const isCovered = ({ slot }: Decision): boolean =>
      slot > this.trimmedUpto && slot >= (prepare.from ?? 1) && slot === (prepare.slot ?? slot);
    const decided = [...(reportsDecisions ? this.decided : [])]
      .map(([slot, value]) => ({ slot, value }))
      .filter(isCovered)
      .sort((a, b) => a.slot - b.slot);
    return {
      ballot: prepare.ballot,
      ...(prepare.slot !== undefined && { slot: prepare.slot }),
      ...(prepare.from !== undefined && { from: prepare.from }),
      votes: this.disk.votes.filter(
        (vote) => isCovered(vote) && !(reportsDecisions && this.decided.has(vote.slot)),
      ),
      ...(decided.length > 0 && { decided }),
      ...(trimsOwnDecisions &&
        prepare.slot === undefined &&
        this.trimmedUpto > 0 && { floor: this.trimmedUpto + 1 }),
    };
  }

  private onAccept({ slot, ballot, value }: SlotVote, leader: string): void {
    this.storeVote({ slot, ballot, value });
    this.logEvent({ kind: 'accepted', slot, ballot, value });
    if (this.design.broadcastsVotes) this.broadcast({ kind: 'accepted', slot, ballot });
    else this.send(leader, { kind: 'accepted', slot, ballot });
    if (!this.design.grantsLeases) return;
    this.leaseHolder = leader;
    this.setTimer('lease', LEASE_MS);
  }

  private storeVote(vote: SlotVote): void {
    const { design, disk } = this;
    if (design.reportsDecisions && this.isDecided(vote.slot)) return;
    if (disk.votes.some(({ slot, ballot }) => slot === vote.slot && ballot >= vote.ballot)) return;
    const keptVotes = design.listsAllVotes
      ? disk.votes
      : disk.votes.filter(({ slot }) => slot !== vote.slot);
    disk.votes = [...keptVotes, vote].sort((a, b) => a.slot - b.slot);
  }

  private onNack(promised: number): void {
    this.highestSeenBallot = Math.max(this.highestSeenBallot, promised);
    if (this.design.retriesWithoutBackoff && promised > this.disk.opened) this.retry();
  }

  protected onPromise({ ballot, votes, decided = [], floor = 1 }: Report, from: string): void {
    const { leaderState, design } = this;
    if (leaderState?.ballot !== ballot || leaderState.proposals !== null) return;
    for (const { slot, value } of decided) this.learn(slot, value);
    if (design.trimsOwnDecisions) this.installSnapshot(floor - 1);
    if (design.storesReportedVotes && this.promisedIn(leaderState.slot) >= ballot)
      for (const vote of votes) this.storeVote(vote);
    leaderState.nextSlot = Math.max(leaderState.nextSlot, floor);
    leaderState.promises.set(from, votes);
    if (leaderState.promises.size >= this.majority) this.takeOver(leaderState);
  }

  /**
   * Fills every slot up to the last reported one with the highest-ballot reported value or a no-op,
   * and then proposes the waiting client requests.
   */
  private takeOver(leaderState: LeaderState): void {
    leaderState.proposals = new Map();
    const reportedVotes = [...leaderState.promises.values()]
      .flat()
      .sort((a, b) => a.ballot - b.ballot);
    // A later entry for a slot replaces an earlier one.
    const values = new Map<number, unknown>([
      ...Object.entries(leaderState.keptValues).map(
        ([slot, value]) => [Number(slot), value] as const,
      ),
      ...reportedVotes.map(({ slot, value }) => [slot, value] as const),
      ...(this.design.reportsDecisions ? this.decided : []),
    ]);
    const lastSlot = Math.max(0, ...values.keys());
    while (this.advanceToOpenSlot(leaderState) && leaderState.nextSlot <= lastSlot)
      this.proposeNext(leaderState, values.get(leaderState.nextSlot) ?? this.noop);
    // A ballot for one slot would have no room left for a request.
    if (this.design.beginsWithNoop && !this.design.preparesEachSlot)
      leaderState.waiting.unshift(this.noop);
    this.proposeWaiting();
  }

  /** Returns false if phase 1 covers no further slot. */
  private advanceToOpenSlot(leaderState: LeaderState): boolean {
    // Promises without a floor say nothing about the slots that this node has announced as decided.
    const skipsDecided = this.design.skipsDecidedSlots === true || this.design.trimsCommonDecisions;
    leaderState.nextSlot = Math.max(leaderState.nextSlot, this.trimmedUpto + 1);
    if (skipsDecided) while (this.isDecided(leaderState.nextSlot)) leaderState.nextSlot++;
    return leaderState.nextSlot <= (leaderState.slot ?? Infinity);
  }

  protected proposeWaiting(): void {
    const { leaderState } = this;
    if (!leaderState?.proposals) return;
    while (leaderState.waiting.length > 0 && this.advanceToOpenSlot(leaderState))
      this.proposeNext(leaderState, leaderState.waiting.shift());
    this.retryAfter();
  }

  protected proposeNext(leaderState: LeaderState, value: unknown): void {
    const { ballot, promises, proposals } = leaderState;
    const slot = leaderState.nextSlot++;
    proposals!.set(slot, { value, voters: new Set() });
    this.logEvent({ kind: 'accept', slot, ballot, value, quorum: [...promises.keys()] });
    this.broadcast({ kind: 'accept', slot, ballot, value });
  }

  private onAccepted(ballot: number, slot: number, from: string): void {
    const proposal =
      this.leaderState?.ballot === ballot ? this.leaderState.proposals?.get(slot) : undefined;
    if (proposal === undefined || this.isDecided(slot)) return;
    proposal.voters.add(from);
    if (!this.isQuorum(proposal.voters, slot)) return;
    this.learn(slot, proposal.value);
    this.broadcast({ kind: 'decide', slot, value: proposal.value });
  }

  protected isQuorum(voters: ReadonlySet<string>, _slot: number): boolean {
    return voters.size >= this.majority;
  }

  private overhearVote(ballot: number, slot: number, from: string): void {
    const key = `${slot} ${ballot}`;
    const voters = new Set(this.overheardVoters.get(key)).add(from);
    this.overheardVoters.set(key, [...voters].sort());
    const ownVote = this.disk.votes.find((vote) => vote.slot === slot && vote.ballot === ballot);
    if (ownVote !== undefined && voters.size >= this.majority) this.learn(slot, ownVote.value);
  }

  private learn(slot: number, value: unknown): void {
    if (this.isDecided(slot)) return;
    const { reportsDecisions, trimsCommonDecisions, trimsOwnDecisions } = this.design;
    this.decided.set(slot, value);
    this.logEvent({ kind: 'decided', slot, value });
    // In these designs a decision takes the place of votes, so it must be as durable.
    if (reportsDecisions || trimsCommonDecisions) this.disk.decided = [...this.decided];
    const { trimInterval = 1 } = this.design;
    if (trimsOwnDecisions) this.trim(trimInterval * Math.floor((this.firstGap - 1) / trimInterval));
    else if (trimsCommonDecisions) this.broadcast({ kind: 'progress', upto: this.firstGap - 1 });
  }

  private onCatchUp(decided: readonly Decision[]): void {
    for (const { slot, value } of decided) this.learn(slot, value);
    if (this.design.bug === 'catches-up-as-leader' && this.leaderState?.proposals)
      this.leaderState.nextSlot = this.firstGap;
  }

  private onProgress(upto: number, from: string): void {
    const slot = upto + 1;
    if (this.decided.has(slot))
      this.send(from, { kind: 'decide', slot, value: this.decided.get(slot) });
    this.progressByNode.set(from, upto);
    this.trim(Math.min(...this.init.nodes.map((node) => this.progressByNode.get(node) ?? 0)));
  }

  protected installSnapshot(upto: number): void {
    if (upto < this.firstGap) return;
    this.logEvent({ kind: 'snapshot', upto, installed: true });
    this.trim(upto);
  }

  private trim(upto: number): void {
    if (upto <= this.trimmedUpto) return;
    this.disk.trimmedUpto = upto;
    this.disk.votes = this.disk.votes.filter(({ slot }) => slot > upto);
    this.logEvent({ kind: 'trim', upto });
  }
}

export function logModule(
  design: LogDesign = {},
  noop: string | null = null,
  disks = createMemoryStore(),
): NodeModule {
  return {
    implementation: { name: 'Multi-Paxos node', language: 'TypeScript' },
    capabilities: { crash: true, state: true, timers: true },
    profiles: ['multi'],
    noop,
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided'],
    disks: 'names',
    createNode: (init) => new LogNode(init, disks, design, noop),
  };
}
