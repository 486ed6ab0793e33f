/**
 * Holds the state of every slot of a replicated log: a shared canonical state, plus the slot's
 * values and ballots. Multi-slot events are stored once, and applied to a slot lazily before its
 * next own event.
 */
import { LimitError } from '../../../../base/base.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { Configurations } from '../configurations/configurations.js';
import type { Bench } from '../../../rules/context.js';
import { isComplete } from '../../../rules/context.js';
import { CUT_HINT, LOG_LIMITS } from '../slots/limits.js';
import type { LiveTerms } from '../slots/live-terms.js';
import { keyOfValue } from '../slots/live-terms.js';
import { NO_BALLOTS } from '../slots/own-ballots.js';
import { SlotPages } from '../slots/slot-pages.js';
import type {
  OwnValues,
  Shape,
  Shapes,
  Standing,
  TransitionOutcome,
} from '../slots/slot-states.js';
import { NO_VALUES } from '../slots/slot-states.js';
import type { Broad } from '../slots/slots.js';
import { eventIn, reachOf } from '../slots/slots.js';
import { UnnamedSlots } from '../slots/unnamed-slots.js';
import { LaterEvents } from './quiet-slots.js';
import { Suspicions } from './suspicions.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';

/**
 * The size of the first batch of multi-slot events in a catch-up, and the factor by which later
 * batches grow.
 */
const CATCH_UP_BATCH = 16;

/** The state id of slots that are no longer monitored. */
export const WRONG = -1;

interface SlotTableOptions {
  /** The first slot that the trace covers completely. */
  readonly begin: number;
  /** True for a single-decree trace, in which all events belong to slot 0. */
  readonly isSingle: boolean;
  /** False applies every multi-slot event to every slot; see finished-slots.ts. */
  readonly skips: boolean;
  readonly spots: BlindSpots | undefined;
}

export class JudgedSlots {
  readonly pages = new SlotPages();
  readonly broad: Broad[] = [];
  readonly stretches: UnnamedSlots;
  readonly suspected: Suspicions;
  /** The slots in which some ballot's value was not logged and had to be assumed. */
  readonly supposed = new Set<number>();
  /** The slots with assumed values that have a decision and proposals in several ballots. */
  private readonly withSeveralBallots = new Set<number>();
  /** The number of slots that have events, including the `trimmedCount` that were dropped. */
  count = 0;
  private trimmed = 0;
  private readonly begin: number;
  private readonly isSingle: boolean;
  private readonly skips: boolean;

  /** `onNewSlot` is called on the first event of each slot. */
  constructor(
    private readonly bench: Bench<LiveTerms>,
    readonly shapes: Shapes,
    private readonly configurations: Configurations,
    { begin, isSingle, skips, spots }: SlotTableOptions,
    private readonly begun: (slot: number) => void,
  ) {
    [this.begin, this.isSingle, this.skips] = [begin, isSingle, skips];
    this.stretches = new UnnamedSlots(shapes.start);
    if (begin > 0) this.stretches.cut(begin);
    this.suspected = new Suspicions(configurations, spots);
  }

  /** Applies an event to a slot, after the multi-slot events that the slot has not seen yet. */
  touch(slot: number, event: TraceEvent, line: number): void {
    const { uses } = this.configurations;
    if (slot > uses.highest || uses.areAsked) uses.see(slot, event, line);
    const canonical = this.upToDate(slot);
    if (canonical === undefined) return;
    const slotState: Standing = { shape: canonical, own: this.pages.ballotsOf(slot) };
    const values = this.valuesOf(slot);
    const { event: completed, supposes } = this.shapes.told(slotState, event, values);
    if (supposes) this.supposed.add(slot);
    const { step, own } = this.shapes.next(slotState, completed, values, () =>
      this.isSingle ? completed : eventIn(completed, slot)!,
    );
    if (step.suspects.length > 0 && this.suspected.add(slot, line, step, own.known))
      this.giveUp(slot);
    else this.pages.set(slot, step.to.id + 1, this.broad.length, own);
    if (this.supposed.has(slot)) this.noteBallots(slot);
  }

  private noteBallots(slot: number): void {
    const stateId = this.pages.stateOf(slot);
    if (stateId <= 0) return;
    const { accepts, tallies, settled } = this.shapes.of(stateId - 1).state;
    const votes = [...accepts, ...tallies.map(({ vote }) => vote)];
    if (settled.length > 0 && votes.some(({ ballot }) => ballot !== votes[0]!.ballot))
      this.withSeveralBallots.add(slot);
  }

  /**
   * Returns the slots that lack a value and may have been proposed again after they were chosen.
   */
  reproposed(): number[] {
    for (const slot of this.supposed) this.noteBallots(slot);
    return [...this.withSeveralBallots];
  }

  private giveUp(slot: number): void {
    this.pages.set(slot, WRONG, 0, NO_BALLOTS);
  }

  readonly valuesOf = (slot: number): OwnValues => ({
    placeOf: (value) => this.pages.placeOf(slot, keyOfValue(value)),
    all: () => this.pages.valuesOf(slot),
  });

  /**
   * Returns the slot's state under the configuration in force. If the slot was used under another
   * configuration, marks it for the second pass and returns undefined.
   */
  private configured(slot: number, canonical: Shape): Shape | undefined {
    const { quorums, by } = this.configurations.inForce(slot);
    if (canonical.state.quorums === quorums) return canonical;
    if (canonical.state.isUsed) {
      this.configurations.late(this.bench, slot);
      this.suspected.add(slot, by?.line ?? 0, {
        suspects: ['configuration-of-slot'],
        isCertain: false,
      });
      this.giveUp(slot);
      return undefined;
    }
    const reconfigured = this.shapes.under(canonical, quorums);
    this.pages.set(slot, reconfigured.id + 1, this.pages.seenBy(slot), this.pages.ballotsOf(slot));
    return reconfigured;
  }

  /**
   * Applies pending multi-slot events up to index `end` and returns the slot's state, or undefined
   * if the slot is no longer monitored.
   */
  upToDate(slot: number, end = this.broad.length): Shape | undefined {
    const stateId = this.pages.stateOf(slot);
    if (stateId === WRONG || slot < this.begin) return undefined;
    if (stateId === 0) this.beginWith(slot);
    let appliedCount = this.pages.seenBy(slot);
    const state = this.shapes.of(this.pages.stateOf(slot) - 1);
    let canonical = this.configurations.isChanging ? this.configured(slot, state) : state;
    if (canonical === undefined) return undefined;
    let slotBallots = this.pages.ballotsOf(slot);
    for (; appliedCount < end; appliedCount++) {
      const outcome = this.broadStep(
        slot,
        { shape: canonical, own: slotBallots },
        appliedCount,
        this.valuesOf(slot),
      );
      if (outcome === undefined) continue;
      const { step } = outcome;
      ({ own: slotBallots } = outcome);
      canonical = step.to;
      if (
        step.suspects.length > 0 &&
        this.suspected.add(slot, this.broad[appliedCount]!.line, step, slotBallots.known)
      ) {
        this.giveUp(slot);
        return undefined;
      }
    }
    this.pages.set(slot, canonical.id + 1, appliedCount, slotBallots);
    this.sweepIfFull();
    if (this.shapes.size > LOG_LIMITS.shapes)
      throw new LimitError(
        'TOO_MANY_SHAPES',
        `decisions that went in more than ${LOG_LIMITS.shapes} different ways`,
        CUT_HINT,
      );
    return canonical;
  }

  /** Initializes a slot on its first event, with the state of its range of unnamed slots. */
  beginWith(slot: number): void {
    this.begun(slot);
    if (++this.count - this.trimmed > LOG_LIMITS.slots)
      throw new LimitError(
        'TOO_MANY_SLOTS',
        `more than ${LOG_LIMITS.slots} slots that were not trimmed`,
        `log what is trimmed, if the log has an order; or ${CUT_HINT}`,
      );
    const {
      shape: canonical,
      own,
      seen,
    } = this.stretches.upToDate(slot, this.broad.length, (range, eventIndex) =>
      this.broadStep(slot, range, eventIndex, NO_VALUES),
    );
    this.pages.set(slot, canonical.id + 1, seen, own);
  }

  /** Evicts the states that no slot uses, if the cache is full. */
  sweepIfFull(): void {
    if (!this.shapes.isFull) return;
    const usedIds = new Set(Array.from(this.stretches.shapes(), ({ id: stateId }) => stateId));
    for (const slot of this.pages.slots()) usedIds.add(this.pages.stateOf(slot) - 1);
    this.shapes.sweep((stateId) => usedIds.has(stateId));
  }

  /**
   * Applies one multi-slot event to a slot that it does not name. Returns undefined if the event
   * does not affect the slot.
   */
  broadStep(
    slot: number,
    slotState: Standing,
    eventIndex: number,
    values: OwnValues,
  ): TransitionOutcome | undefined {
    const { event, from, floor } = this.broad[eventIndex]!;
    if (slot < from) return undefined;
    const projected = slot < floor ? { ...event, floor } : event;
    return this.shapes.next(slotState, projected, values, () => projected);
  }

  /**
   * Applies pending multi-slot events to the slots up to `upto`. Slots in which they cannot cause a
   * violation are skipped; with `isLast`, their rule coverage is still counted.
   */
  catchUp(upto = Infinity, isLast = false): void {
    const lowestAffected = upto === Infinity ? reachOf(this.broad) : [];
    let laggingSlots: number[] = [];
    for (const slot of this.pages.slots(upto)) {
      if (this.pages.stateOf(slot) === WRONG) continue;
      const appliedCount = this.pages.seenBy(slot);
      if (this.configurations.isChanging) this.upToDate(slot, appliedCount);
      if (appliedCount < this.broad.length && (lowestAffected[appliedCount] ?? 0) <= slot)
        laggingSlots.push(slot);
    }
    // Events soon after a decision may concern it and much later ones do not, so apply growing
    // batches until the rest can be skipped.
    for (
      let batchSize = CATCH_UP_BATCH;
      this.skips && laggingSlots.length > 0;
      batchSize *= CATCH_UP_BATCH
    ) {
      laggingSlots = this.notQuiet(laggingSlots, isLast);
      for (const slot of laggingSlots)
        this.upToDate(slot, Math.min(this.broad.length, this.pages.seenBy(slot) + batchSize));
    }
    for (const slot of laggingSlots) this.upToDate(slot);
  }

  /** Returns the slots in which pending multi-slot events may cause a violation. */
  private notQuiet(slots: readonly number[], isLast: boolean): number[] {
    const laggingSlots = slots
      .filter(
        (slot) => this.pages.stateOf(slot) !== WRONG && this.pages.seenBy(slot) < this.broad.length,
      )
      .sort((a, b) => this.pages.seenBy(b) - this.pages.seenBy(a));
    if (laggingSlots.length === 0) return [];
    const summary = new LaterEvents(
      this.bench.compiled,
      isComplete(this.bench, 'accepted'),
      isLast,
      this.broad.slice(this.pages.seenBy(laggingSlots.at(-1)!)),
    );
    let eventIndex = this.broad.length;
    return laggingSlots.filter((slot) => {
      while (eventIndex > this.pages.seenBy(slot)) summary.add(this.broad[--eventIndex]!);
      const coverage = summary.testsIn(slot, {
        shape: this.shapes.of(this.pages.stateOf(slot) - 1),
        own: this.pages.ballotsOf(slot),
      });
      for (const [rule, times] of isLast ? (coverage ?? []) : [])
        this.bench.exercised[rule]! += times;
      return coverage === null;
    });
  }

  /**
   * Returns the keys of the values that are chosen or decided in a slot, or null if they are
   * unknown.
   */
  settledIn(slot: number): readonly string[] | null {
    const state = this.pages.stateOf(slot);
    if (state === WRONG || this.supposed.has(slot)) return null;
    return state === 0
      ? []
      : this.shapes.of(state - 1).state.settled.map((value) => this.pages.valuesOf(slot)[value]!);
  }

  /** Finishes and drops the slots up to `upto`, which every node has trimmed. */
  forget(upto: number): void {
    this.catchUp(upto, true);
    this.trimmed += this.pages.forget(upto);
  }
}
