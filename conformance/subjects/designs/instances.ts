/** A replicated log with one Paxos instance per slot and no stable leader, and Mencius on top. */

import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { type MessageOf, type Replica, Host, PAXOS_EVENTS } from './host.js';

interface Options {
  /** Each slot has an owner, which skips phase 1. Others can only revoke the slot with a no-op. */
  readonly isMencius?: boolean;
  readonly reportsOnlyOutcomes?: boolean;
  /**
   * - `first-vote`: a proposer adopts the first reported vote instead of the highest.
   * - `revokes-with-command`: in Mencius, a node proposes its own command in a slot that it revokes.
   */
  readonly bug?: 'first-vote' | 'revokes-with-command';
}

const OWNER_BALLOT = 1;

export function instances(options: Options = {}): NodeModule {
  const complete = options.reportsOnlyOutcomes ? ['decided'] : [...PAXOS_EVENTS, 'decided'];
  return {
    profiles: ['multi'],
    noop: null,
    disks: 'names',
    complete,
    capabilities: { crash: true, syncs: true, catchUp: false },
    createNode: (init) =>
      new Host<Message>(init, complete, (host) => new InstancesReplica(host, options)),
  };
}

type Vote = { readonly ballot: number; readonly value: unknown };

interface StoredSlot {
  promised: number;
  triedBallot: number;
  vote?: Vote;
  decision?: unknown;
  isUsedByOwner?: boolean;
}

interface Attempt {
  readonly ballot: number;
  readonly promises: Map<string, Vote | null>;
  highestSeenBallot: number;
}

interface Bodies {
  prepare: { slot: number; ballot: number };
  promise: { slot: number; ballot: number; vote: Vote | null };
  nack: { slot: number; promised: number };
  accept: { slot: number } & Vote;
  accepted: { slot: number } & Vote;
  learn: { slot: number; value: unknown };
}
type Message = MessageOf<Bodies>;

class InstancesReplica implements Replica<Message> {
  private readonly pendingValues: unknown[] = [];
  private readonly attempts = new Map<number, Attempt>();
  private readonly tallies = new Map<number, (Vote & { voter: string })[]>();
  private decidedUpto = 0;
  private suggestedSlot: number | undefined;

  constructor(
    private readonly host: Host<Message>,
    private readonly options: Options,
  ) {}

  onRequest(value: unknown): void {
    this.pendingValues.push(value);
    if (this.pendingValues.length === 1) this.advance();
  }

  onMessage(sender: string, message: Message): void {
    const { type, slot } = message;
    if (this.isDecided(slot)) {
      if (type === 'prepare' || type === 'accept')
        this.host.send(sender, { type: 'learn', slot, value: this.load(slot).decision });
      return;
    }
    if (type === 'prepare') this.onPrepare(sender, message);
    else if (type === 'promise') this.onPromise(sender, message);
    else if (type === 'nack') this.onNack(message);
    else if (type === 'accept') this.onAccept(sender, message);
    else if (type === 'accepted') this.onAccepted(sender, message);
    else this.onLearn(message);
  }

  private load(slot: number): StoredSlot {
    return (this.host.read(slot) ?? { promised: 0, triedBallot: 0 }) as StoredSlot;
  }

  private store(slot: number, change: Partial<StoredSlot>): void {
    this.host.write(slot, { ...this.load(slot), ...change });
    this.host.sync();
  }

  private isDecided(slot: number): boolean {
    return 'decision' in this.load(slot);
  }

  private firstGap(): number {
    while (this.isDecided(this.decidedUpto + 1)) this.decidedUpto++;
    return this.decidedUpto + 1;
  }

  private owns(slotOrBallot: number): boolean {
    return slotOrBallot % this.host.nodes.length === this.host.index;
  }

  // Proposer

  private advance({ isRetry = false } = {}): void {
    if (this.pendingValues.length === 0) return;
    const delayMs = 100 + 100 * this.host.random();
    this.host.setTimer('retry', delayMs, () => this.advance({ isRetry: true }));
    if (this.options.isMencius && !isRetry) this.suggest();
    else this.startPhase1(this.firstGap());
  }

  private startPhase1(slot: number): void {
    const { promised, triedBallot } = this.load(slot);
    const seenBallot = this.attempts.get(slot)?.highestSeenBallot ?? 0;
    let ballot = Math.max(OWNER_BALLOT, promised, triedBallot, seenBallot) + 1;
    while (!this.owns(ballot)) ballot++;
    this.store(slot, { triedBallot: ballot });
    this.attempts.set(slot, { ballot, promises: new Map(), highestSeenBallot: 0 });
    this.host.report('prepare', { slot, ballot });
    this.host.broadcast({ type: 'prepare', slot, ballot });
  }

  private onNack({ slot, promised }: Bodies['nack']): void {
    const attempt = this.attempts.get(slot);
    if (attempt) attempt.highestSeenBallot = Math.max(attempt.highestSeenBallot, promised);
  }

  private onPromise(sender: string, { slot, ballot, vote }: Bodies['promise']): void {
    const { isMencius, bug } = this.options;
    const attempt = this.attempts.get(slot);
    if (attempt?.ballot !== ballot || attempt.promises.size >= this.host.majority) return;
    attempt.promises.set(sender, vote);
    if (attempt.promises.size < this.host.majority) return;
    const votes = [...attempt.promises.values()].filter((reported) => reported !== null);
    if (bug !== 'first-vote') votes.sort((a, b) => b.ballot - a.ballot);
    if (votes[0]) this.propose(slot, ballot, votes[0].value);
    else if (isMencius && bug !== 'revokes-with-command') this.propose(slot, ballot, null);
    else this.propose(slot, ballot, this.pendingValues[0] ?? null);
  }

  private propose(slot: number, ballot: number, value: unknown): void {
    this.host.report('accept', { slot, ballot, value });
    this.host.broadcast({ type: 'accept', slot, ballot, value });
  }

  // Acceptor

  private onPrepare(sender: string, { slot, ballot }: Bodies['prepare']): void {
    const { promised, vote = null } = this.load(slot);
    if (ballot <= promised) {
      this.host.send(sender, { type: 'nack', slot, promised });
      return;
    }
    this.store(slot, { promised: ballot });
    this.host.report('promise', { slot, ballot, votes: vote ? [{ slot, ...vote }] : [] });
    this.host.send(sender, { type: 'promise', slot, ballot, vote });
  }

  private onAccept(sender: string, { slot, ballot, value }: Bodies['accept']): void {
    if (this.options.isMencius) this.skipOwnSlotsBelow(slot);
    const { promised } = this.load(slot);
    if (ballot < promised) {
      this.host.send(sender, { type: 'nack', slot, promised });
      return;
    }
    this.store(slot, { promised: ballot, vote: { ballot, value } });
    this.host.report('accepted', { slot, ballot, value });
    this.host.send(sender, { type: 'accepted', slot, ballot, value });
  }

  // Learner

  private onAccepted(voter: string, { slot, ballot, value }: Bodies['accepted']): void {
    const tally = [...(this.tallies.get(slot) ?? []), { voter, ballot, value }];
    this.tallies.set(slot, tally);
    const sameVotes = tally.filter((vote) => vote.ballot === ballot && vote.value === value);
    const voters = new Set(sameVotes.map((vote) => vote.voter));
    if (voters.size >= this.host.majority) this.host.broadcast({ type: 'learn', slot, value });
  }

  private onLearn({ slot, value }: Bodies['learn']): void {
    const fillsGap = slot === this.firstGap();
    const isOwnValue = value === this.pendingValues[0];
    const endsAttempt = this.options.isMencius ? slot === this.suggestedSlot : fillsGap;
    this.store(slot, { decision: value });
    this.host.report('decided', { slot, value });
    if (isOwnValue) this.pendingValues.shift();
    if (isOwnValue || endsAttempt) this.advance();
    // A node that has revoked one slot revokes the next without waiting for its timer.
    else if (fillsGap && this.attempts.has(slot)) this.advance({ isRetry: true });
  }

  // Mencius

  private isOwnFreeSlot(slot: number): boolean {
    return this.owns(slot) && !this.load(slot).isUsedByOwner && !this.isDecided(slot);
  }

  private suggest(): void {
    let slot = this.firstGap();
    while (!this.isOwnFreeSlot(slot)) slot++;
    this.suggestedSlot = slot;
    this.store(slot, { isUsedByOwner: true });
    this.propose(slot, OWNER_BALLOT, this.pendingValues[0]);
  }

  /** Only a slot's owner may put a command there, so its no-op needs no vote. */
  private skipOwnSlotsBelow(end: number): void {
    for (let slot = this.firstGap(); slot < end; slot++) {
      if (!this.isOwnFreeSlot(slot)) continue;
      this.store(slot, { isUsedByOwner: true });
      this.host.broadcast({ type: 'learn', slot, value: null });
    }
  }
}
