/**
 * A correct Multi-Paxos node. It keeps one promise for all slots and fills gaps in the replicated
 * log with no-ops.
 */
import type { InitCommand } from '../../src/trace/wire/wire.js';
import type { StateStore } from '../../src/drive/adapter/module/model-acceptor.js';
import { createMemoryStore } from '../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../src/drive/adapter/module/node.js';
import { BaseNode } from './nodes/base.js';

interface SlotVote {
  readonly slot: number;
  readonly ballot: number;
  readonly value: unknown;
}

type Message =
  | { readonly kind: 'prepare'; readonly ballot: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly votes: readonly SlotVote[] }
  | ({ readonly kind: 'accept' } & SlotVote)
  | { readonly kind: 'accepted'; readonly ballot: number; readonly slot: number }
  | { readonly kind: 'nack'; readonly promised: number }
  | { readonly kind: 'decide'; readonly slot: number; readonly value: unknown };

/** The state that survives a crash, including the last vote in each slot. */
interface Disk {
  promised: number;
  opened: number;
  votes: readonly SlotVote[];
}

interface Proposal {
  readonly value: unknown;
  readonly voters: Set<string>;
}

interface LeaderState {
  readonly ballot: number;
  /** Client requests that have not been proposed yet. */
  waiting: unknown[];
  readonly promises: Map<string, readonly SlotVote[]>;
  /** The proposals by slot, or null until a quorum has promised. */
  proposals: Map<number, Proposal> | null;
}

/** The no-op value, which needs no client request. */
const NOOP = null;

interface LogNodeOptions {
  /** If true, a new leader proposes a no-op before any client request. */
  readonly beginsWithNoop?: boolean;
}

class LogNode extends BaseNode<Message, Disk> {
  private readonly disk: Disk;
  private readonly isRestart: boolean;
  private leaderState: LeaderState | null = null;
  private readonly decided = new Map<number, unknown>();
  private highestSeenBallot = 0;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly options: LogNodeOptions,
  ) {
    super(init, store);
    const savedState = this.loadSavedState();
    this.isRestart = savedState !== undefined;
    this.disk = { promised: 0, opened: 0, votes: [], ...savedState };
  }

  start(): Effects {
    const { promised, votes } = this.disk;
    return this.runStep(() => {
      if (this.isRestart)
        this.logEvent({ kind: 'restart', promised: promised === 0 ? [] : promised, votes });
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
      lead: leaderState && {
        ...leaderState,
        promises: [...leaderState.promises].sort(),
        proposals: leaderState.proposals && proposals,
      },
    };
  }

  propose(value: unknown): Effects {
    return this.runStep(() => {
      if (this.leaderState === null) this.startBallot([value]);
      else {
        this.leaderState.waiting.push(value);
        this.proposeWaiting();
      }
    });
  }

  /**
   * Handles the retry timer by proposing the undecided client requests again in a new ballot. The
   * requests may have stalled because another leader took over or messages were lost.
   */
  fire(): Effects {
    return this.runStep(() => {
      const { leaderState } = this;
      if (leaderState === null) return;
      const undecidedValues = [...(leaderState.proposals ?? [])]
        .filter(([slot, { value }]) => !this.decided.has(slot) && value !== NOOP)
        .map(([, { value }]) => value);
      if (undecidedValues.length + leaderState.waiting.length > 0)
        this.startBallot([...undecidedValues, ...leaderState.waiting]);
    });
  }

  protected durableState(): Disk {
    return { ...this.disk };
  }

  protected receive(message: Message, from: string): void {
    switch (message.kind) {
      case 'prepare':
        this.onPrepare(message.ballot, from);
        break;
      case 'accept':
        this.onAccept(message, from);
        break;
      case 'promise':
        this.onPromise(message.ballot, message.votes, from);
        break;
      case 'accepted':
        this.onAccepted(message.ballot, message.slot, from);
        break;
      case 'nack':
        this.highestSeenBallot = Math.max(this.highestSeenBallot, message.promised);
        break;
      case 'decide':
        this.learn(message.slot, message.value);
    }
  }

  /** Starts a new ballot for all slots. */
  private startBallot(waitingRequests: unknown[]): void {
    const ballot = this.ballotAbove(this.highestSeenBallot, this.disk.opened, this.disk.promised);
    this.disk.opened = ballot;
    this.leaderState = { ballot, waiting: waitingRequests, promises: new Map(), proposals: null };
    this.logEvent({ kind: 'prepare', ballot });
    this.broadcast({ kind: 'prepare', ballot });
    this.retryAfter();
  }

  private onPrepare(ballot: number, from: string): void {
    if (this.refuseOrPromise(ballot, 'prepare', from)) return;
    const { votes } = this.disk;
    this.logEvent({ kind: 'promise', ballot, votes });
    this.send(from, { kind: 'promise', ballot, votes });
  }

  private onAccept({ slot, ballot, value }: SlotVote, from: string): void {
    if (this.refuseOrPromise(ballot, 'accept', from)) return;
    this.disk.votes = [
      ...this.disk.votes.filter((vote) => vote.slot !== slot),
      { slot, ballot, value },
    ].sort((a, b) => a.slot - b.slot);
    this.logEvent({ kind: 'accepted', slot, ballot, value });
    this.send(from, { kind: 'accepted', slot, ballot });
  }

  /**
   * Sends a nack and returns true if a ballot above `ballot` is already promised. Otherwise raises
   * the promise to `ballot` and returns false.
   */
  private refuseOrPromise(
    ballot: number,
    requestKind: 'prepare' | 'accept',
    requester: string,
  ): boolean {
    const { promised } = this.disk;
    this.disk.promised = Math.max(promised, ballot);
    if (ballot >= promised) return false;
    this.logEvent({ kind: 'nack', ballot, of: requestKind, promised });
    this.send(requester, { kind: 'nack', promised });
    return true;
  }

  /**
   * Records a promise. Once a quorum has promised, the leader fills every slot up to the last
   * reported one with the highest-ballot reported value or a no-op. It then proposes the waiting
   * client requests.
   */
  private onPromise(ballot: number, votes: readonly SlotVote[], from: string): void {
    const { leaderState } = this;
    if (leaderState?.ballot !== ballot || leaderState.proposals !== null) return;
    leaderState.promises.set(from, votes);
    if (leaderState.promises.size < this.majority) return;
    leaderState.proposals = new Map();
    const reportedVotes = [...leaderState.promises.values()]
      .flat()
      .sort((a, b) => b.ballot - a.ballot);
    const lastSlot = Math.max(0, ...reportedVotes.map(({ slot }) => slot));
    for (let slot = 1; slot <= lastSlot; slot++)
      this.proposeAt(
        slot,
        (reportedVotes.find((vote) => vote.slot === slot) ?? { value: NOOP }).value,
      );
    if (this.options.beginsWithNoop === true) leaderState.waiting.unshift(NOOP);
    this.proposeWaiting();
  }

  private proposeWaiting(): void {
    const { leaderState } = this;
    if (!leaderState?.proposals) return;
    for (const value of leaderState.waiting) this.proposeAt(leaderState.proposals.size + 1, value);
    leaderState.waiting = [];
    this.retryAfter();
  }

  private proposeAt(slot: number, value: unknown): void {
    const { ballot, promises, proposals } = this.leaderState!;
    proposals!.set(slot, { value, voters: new Set() });
    this.logEvent({ kind: 'accept', slot, ballot, value, quorum: [...promises.keys()] });
    this.broadcast({ kind: 'accept', slot, ballot, value });
  }

  private onAccepted(ballot: number, slot: number, from: string): void {
    const proposal =
      this.leaderState?.ballot === ballot ? this.leaderState.proposals?.get(slot) : undefined;
    if (proposal === undefined || this.decided.has(slot)) return;
    proposal.voters.add(from);
    if (proposal.voters.size < this.majority) return;
    this.learn(slot, proposal.value);
    this.broadcast({ kind: 'decide', slot, value: proposal.value });
  }

  private learn(slot: number, value: unknown): void {
    if (this.decided.has(slot)) return;
    this.decided.set(slot, value);
    this.logEvent({ kind: 'decided', slot, value });
  }
}

export function logModule(options: LogNodeOptions = {}): NodeModule {
  const disks = createMemoryStore();
  return {
    implementation: { name: 'Multi-Paxos node', language: 'TypeScript' },
    capabilities: { crash: true, state: true, timers: true },
    profiles: ['multi'],
    noop: NOOP,
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided'],
    disks: 'names',
    createNode: (init) => new LogNode(init, disks, options),
  };
}
