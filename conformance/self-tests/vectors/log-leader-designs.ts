/**
 * One Multi-Paxos leader with switches for common designs and for bugs that need several terms or a
 * long log. The vectors must pass every design, and find each bug in every design that it fits.
 */

import type { LeaderModule } from '../../../src/drive.js';
import {
  type Accepted,
  type Host,
  type Nack,
  type Promised,
  Leader,
  highestVote,
  toModule,
} from './fresh-leaders/host.js';
import { NOOP } from './fresh-leaders/pipeline.js';

export interface Design {
  /** It proposes a no-op when it is elected. With `first`, requests wait until that is chosen. */
  readonly electionNoop?: 'first' | 'pipelined';
  /** The most slots that are open at a time. */
  readonly window?: number;
  /** It proposes nothing in a slot that it has seen decided. */
  readonly skipsDecided?: boolean;
  /** It takes equal votes in a quorum's promises for a decision. */
  readonly learnsFromPromises?: boolean;
  /** It proposes its undecided requests again in the next term. */
  readonly requeues?: boolean;
  /** It drops the requests that arrive before it is elected. */
  readonly dropsRequests?: boolean;
  /** It proposes its queued requests only when its timer fires. */
  readonly batches?: boolean;
  /** It starts another term only while it has work. */
  readonly isLazy?: boolean;
  /** It starts another term as soon as it is refused, and for each request during phase 1. */
  readonly isEager?: boolean;
  /** It counts replies without looking at their ballot or sender, as callers of blocking RPC do. */
  readonly trustsMatching?: boolean;
}

export const BUGS = [
  'takes the next slot from the slots that it proposes again',
  'keeps the next slot of its previous term',
  'keeps the votes of its previous term',
  'counts only the votes of earlier terms',
  'prepares its ballot again while it stays elected',
  'stays elected after an idle term',
  'prefers its own earlier proposal to a report',
  'ignores reports from its third term on',
  'counts a refusal as a promise',
  'moves its ballot in phase 1 when an earlier accept is refused',
  'counts the reported slots to find the next one',
  'compares slots as text',
  'reads eight votes of a promise',
  'reads 64 votes of a promise',
  'keeps the votes of slots in a ring of 16',
] as const;
export type Bug = (typeof BUGS)[number];

class LogLeader extends Leader {
  private ballot = 0;
  private unpreparedBallot: number | undefined;
  private termCount = 0;
  private isElected = false;
  private nextSlot = 1;
  private replyCount = 0;
  private readonly requests: unknown[] = [];
  private readonly batch: unknown[] = [];
  private readonly promises = new Map<string, Promised>();
  /** The proposals of this term that the window has not let out yet. */
  private backlog: [slot: number, value: unknown][] = [];
  private readonly openSlots = new Map<number, unknown>();
  private readonly ownProposals = new Map<number, unknown>();
  private readonly votersBySlot = new Map<number, Set<string>>();
  private readonly decidedSlots = new Set<number>();
  private noopSlot: number | undefined;

  constructor(
    host: Host,
    private readonly design: Design,
    private readonly bug: Bug | undefined,
  ) {
    super(host);
  }

  onRequest(value: unknown): void {
    if (this.design.batches) this.batch.push(value);
    else if (this.isElected || !this.design.dropsRequests) this.requests.push(value);
    if (this.isElected) this.fillWindow();
    else if (this.ballot === 0 || this.design.isEager) this.campaign();
  }

  onTick(): void {
    if (this.bug === 'prepares its ballot again while it stays elected' && this.isElected) {
      this.promises.clear();
      this.host.send({ kind: 'prepare', ballot: this.ballot });
    } else if (this.isElected && this.batch.length > 0) {
      this.requests.push(...this.batch.splice(0));
      this.fillWindow();
    } else if (!this.design.isLazy || this.requests.length + this.openSlots.size > 0)
      this.campaign();
  }

  override onNack(nack: Nack, from: string): void {
    super.onNack(nack, from);
    const isOutbid = !this.isElected && nack.of === 'accept' && Number(nack.promised) > this.ballot;
    if (this.bug === 'moves its ballot in phase 1 when an earlier accept is refused' && isOutbid)
      this.unpreparedBallot = this.takeBallot();
    if (this.bug === 'counts a refusal as a promise')
      this.onPromise({ kind: 'promise', ballot: nack.ballot, votes: [] }, from);
    else if (this.design.isEager && this.isCurrent(nack)) this.campaign();
  }

  onPromise(promise: Promised, from: string): void {
    const isPreparing =
      !this.isElected || this.bug === 'prepares its ballot again while it stays elected';
    if (!this.isCurrent(promise) || !isPreparing || this.promises.size >= this.host.majority)
      return;
    const votes = promise.votes.slice(0, this.voteLimit());
    this.promises.set(this.senderOf(from), { ...promise, votes });
    if (this.promises.size >= this.host.majority) this.takeOver();
  }

  onAccepted(vote: Accepted, from: string): void {
    const slot = vote.slot!;
    const isInverted = this.bug === 'counts only the votes of earlier terms';
    if (this.isCurrent(vote) === isInverted || !this.openSlots.has(slot)) return;
    const key = this.bug === 'keeps the votes of slots in a ring of 16' ? slot % 16 : slot;
    const voters = (this.votersBySlot.get(key) ?? new Set()).add(this.senderOf(from));
    this.votersBySlot.set(key, voters);
    if (voters.size < this.host.majority) return;
    this.decide(slot, this.openSlots.get(slot));
    this.openSlots.delete(slot);
    this.votersBySlot.delete(key);
    this.fillWindow();
  }

  private isCurrent({ ballot }: { ballot: number }): boolean {
    return this.design.trustsMatching === true || ballot === this.ballot;
  }

  private senderOf(from: string): string {
    return this.design.trustsMatching ? String(++this.replyCount) : from;
  }

  private voteLimit(): number {
    if (this.bug === 'ignores reports from its third term on' && this.termCount >= 3) return 0;
    if (this.bug === 'reads eight votes of a promise') return 8;
    return this.bug === 'reads 64 votes of a promise' ? 64 : Infinity;
  }

  private campaign(): void {
    const wasIdle = this.openSlots.size === 0;
    if (this.design.requeues)
      this.requests.unshift(...[...this.openSlots.values()].filter((value) => value !== NOOP));
    if (this.bug !== 'stays elected after an idle term' || !wasIdle) this.isElected = false;
    if (this.bug !== 'keeps the votes of its previous term') this.votersBySlot.clear();
    this.promises.clear();
    this.openSlots.clear();
    this.termCount++;
    this.unpreparedBallot = undefined;
    this.ballot = this.takeBallot();
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  private takeOver(): void {
    this.ballot = this.unpreparedBallot ?? this.ballot;
    const promises = [...this.promises.values()];
    const votes = promises.flatMap((promise) => promise.votes);
    const firstSlot = Math.max(...promises.map(({ floor }) => floor ?? 1));
    const reportedSlots = [...new Set(votes.map(({ slot }) => slot!))];
    const lastSlot = Math.max(firstSlot - 1, this.lastOf(reportedSlots));
    this.backlog = [];
    for (let slot = firstSlot; slot <= lastSlot; slot++) {
      const reports = votes.filter((vote) => vote.slot === slot);
      const highest = highestVote(reports);
      const voteCount = reports.filter(({ ballot }) => ballot === highest!.ballot).length;
      if (this.design.learnsFromPromises && voteCount >= this.host.majority)
        this.decide(slot, highest!.value);
      if (this.design.skipsDecided && this.decidedSlots.has(slot)) continue;
      const isBiased = this.bug === 'prefers its own earlier proposal to a report';
      const ownValue = isBiased ? this.ownProposals.get(slot) : undefined;
      this.backlog.push([slot, ownValue ?? highest?.value ?? NOOP]);
    }
    if (this.bug === 'takes the next slot from the slots that it proposes again')
      this.nextSlot = this.backlog.length > 0 ? this.backlog.at(-1)![0] + 1 : firstSlot;
    else if (this.bug !== 'keeps the next slot of its previous term' || this.nextSlot === 1)
      this.nextSlot = lastSlot + 1;
    this.noopSlot = this.design.electionNoop && this.nextSlot++;
    if (this.noopSlot !== undefined) this.backlog.push([this.noopSlot, NOOP]);
    this.isElected = true;
    this.fillWindow();
  }

  private lastOf(slots: readonly number[]): number {
    if (this.bug === 'counts the reported slots to find the next one') return slots.length;
    return this.bug === 'compares slots as text'
      ? Number(slots.map(String).sort().at(-1) ?? 0)
      : Math.max(0, ...slots);
  }

  private fillWindow(): void {
    const { window = Infinity, electionNoop } = this.design;
    while (this.openSlots.size < window) {
      const awaitsNoop = electionNoop === 'first' && this.openSlots.has(this.noopSlot!);
      if (this.backlog.length === 0 && (this.requests.length === 0 || awaitsNoop)) return;
      const [slot, value] = this.backlog.shift() ?? [this.nextSlot++, this.requests.shift()];
      this.openSlots.set(slot, value);
      this.ownProposals.set(slot, value);
      this.host.send({ kind: 'accept', ballot: this.ballot, slot, value });
    }
  }

  private decide(slot: number, value: unknown): void {
    this.decidedSlots.add(slot);
    this.host.send({ kind: 'chosen', slot, value });
  }
}

export const logLeaderModule = (design: Design, bug?: Bug): LeaderModule =>
  toModule(
    class extends LogLeader {
      constructor(host: Host) {
        super(host, design, bug);
      }
    },
    { profiles: ['multi'], noop: NOOP },
  );
