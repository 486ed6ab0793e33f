/**
 * Follows the opening of a trace, or of one node's events, to find the slots that may have been in
 * progress before it. Nothing marks a message as a first copy, but leaders use slots in ascending
 * order, so the earlier slots are behind once new ones have gone from proposal to decision.
 */

import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';

/** Implementations number their slots and ballots from 0 or from 1. */
export const HIGHEST_INITIAL_NUMBER = 1;

/** The slots that may be in progress at once. This ends an opening that logs no decisions. */
export const MAX_SLOTS_IN_PROGRESS = 256;

/** In a round, a new slot is proposed, voted for and decided. One round may consist of resends. */
const OPENING_ROUNDS = 3;

const ROUND_ENDING_KINDS = ['chosen', 'decided', 'applied', 'executed'];

export interface OpeningRules {
  /** The kinds of event with which a slot first appears if nothing is missing, or none for any. */
  readonly beginningKinds: readonly string[];
  /** Returns true if these nodes' votes complete a round. */
  readonly hasVotes: (voters: ReadonlySet<string>, proposer: string | undefined) => boolean;
}

export class Opening {
  /** The highest slot that is named by the end of the first round. */
  lastSlotOfFirstRound = -1;
  /** The highest slot that the opening names. */
  highestSlot = -1;
  /** The ballot of the opening's latest proposal or vote in a new slot. */
  ballot: BallotToken | undefined;
  proposesFirstSlot = false;
  private readonly skippedSlots = new Set<number>();
  /** The votes that first named a slot. One begins the slot if its own node then proposes there. */
  private readonly firstVotes = new Map<
    number,
    { readonly at: string; readonly isNext: boolean }
  >();
  private hasDecision = false;
  private roundCount = 0;
  private newSlotCount = 0;
  private proposer: string | undefined;
  private round: { readonly slot: number; readonly voters: Set<string> } | undefined;

  constructor(private readonly rules: OpeningRules) {}

  get isOver(): boolean {
    return this.roundCount >= OPENING_ROUNDS || this.newSlotCount > MAX_SLOTS_IN_PROGRESS;
  }

  /** True if the first round names a slot before the events that lead up to it. */
  get skipsAhead(): boolean {
    return this.skippedSlots.size > 0;
  }

  /** `slot` is the highest slot that the event names. */
  recordEvent(event: TraceEvent, slot: number): void {
    if (slot > this.highestSlot) this.recordNewSlot(event, slot);
    else this.recordKnownSlot(event, slot);
    this.proposesFirstSlot ||= event.kind === 'accept' && slot <= HIGHEST_INITIAL_NUMBER;
    const { round } = this;
    if (round === undefined || slot < round.slot) return;
    if (event.kind === 'accept') this.proposer = event.at;
    if (event.kind === 'accepted') round.voters.add(event.at);
    const hasVotes = this.rules.hasVotes(round.voters, this.proposer);
    // The votes end the first round in a trace that turns out to log no decisions.
    if (hasVotes && this.lastSlotOfFirstRound < 0) this.lastSlotOfFirstRound = this.highestSlot - 1;
    // A leader that decides on its own vote must not push the boundary ahead of its fault.
    const isOwnDecision = event.at === this.proposer && round.voters.has(event.at);
    if (!ROUND_ENDING_KINDS.includes(event.kind) || !(hasVotes || isOwnDecision)) return;
    if (!this.hasDecision) this.lastSlotOfFirstRound = this.highestSlot;
    this.hasDecision = true;
    if (!hasVotes) return;
    this.roundCount += 1;
    this.round = undefined;
  }

  private recordNewSlot(event: TraceEvent, slot: number): void {
    const { beginningKinds } = this.rules;
    const isBeginning = beginningKinds.length === 0 || beginningKinds.includes(event.kind);
    // A whole-log leader may append any number of entries at once.
    const isBatch = event.kind === 'accept' && 'upto' in event;
    const isNext = isBatch || slot === this.highestSlot + 1;
    const skips =
      this.roundCount === 0 && slot > HIGHEST_INITIAL_NUMBER && !(isBeginning && isNext);
    if (skips && this.skippedSlots.size <= MAX_SLOTS_IN_PROGRESS) this.skippedSlots.add(slot);
    this.highestSlot = slot;
    if (isBeginning) this.beginSlot(event, slot, []);
    else if (
      event.kind === 'accepted' &&
      'slot' in event &&
      this.firstVotes.size < MAX_SLOTS_IN_PROGRESS
    )
      this.firstVotes.set(slot, { at: event.at, isNext });
  }

  private recordKnownSlot(event: TraceEvent, slot: number): void {
    const vote = this.firstVotes.get(slot);
    this.firstVotes.delete(slot);
    if (event.kind !== 'accept' || vote?.at !== event.at) return;
    if (vote.isNext) this.skippedSlots.delete(slot);
    this.beginSlot(event, slot, [vote.at]);
  }

  private beginSlot(event: TraceEvent, slot: number, voters: readonly string[]): void {
    this.newSlotCount += 1;
    if ('ballot' in event) this.ballot = event.ballot;
    this.round ??= { slot, voters: new Set(voters) };
  }
}
