/**
 * The slots of a log, each with what is known of it: a state that it shares with others in which the same happened, its values and its ballots. What is
 * said of many slots is kept once, and told to a slot when something else is said of it.
 */
import { LimitError } from '../../../../base/base.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { Configurations } from '../configurations/configurations.js';
import type { Bench } from '../../../rules/context.js';
import { isComplete } from '../../../rules/context.js';
import { CUT_HINT, LOG_LIMITS } from '../slots/limits.js';
import type { LiveTerms } from '../slots/live-terms.js';
import { keyOfValue } from '../slots/live-terms.js';
import type { OwnBallots } from '../slots/own-ballots.js';
import { NO_BALLOTS } from '../slots/own-ballots.js';
import { SlotPages } from '../slots/slot-pages.js';
import type { OwnValues, Shape, Shapes, Standing, Step } from '../slots/slot-states.js';
import { NO_VALUES } from '../slots/slot-states.js';
import type { Broad } from '../slots/slots.js';
import { eventIn, reachOf } from '../slots/slots.js';
import { UnnamedSlots } from '../slots/unnamed-slots.js';
import { LaterEvents } from './quiet-slots.js';
import { Suspicions } from './suspicions.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';

/** So many events that are of many slots. */
const SOON = 16;

/** The state of slots that are not judged any further. */
export const WRONG = -1;

interface SlotOptions {
  /** The slot from which on the log is whole. */
  readonly begin: number;
  /** There is one decision only, and all events are about it. */
  readonly isSingle: boolean;
  /** False: each slot is told of every event; see quiet-slots.ts. */
  readonly skips: boolean;
  readonly spots: BlindSpots | undefined;
}

export class JudgedSlots {
  readonly pages = new SlotPages();
  readonly broad: Broad[] = [];
  readonly stretches: UnnamedSlots;
  readonly suspected: Suspicions;
  /** Slots with ballots of which it was not known what they proposed. */
  readonly supposed = new Set<number>();
  /** Of those, the ones with a decision and proposals in several ballots. */
  private readonly withSeveralBallots = new Set<number>();
  /** The slots of which something was said; of these, so many are forgotten. */
  count = 0;
  private trimmed = 0;
  private readonly begin: number;
  private readonly isSingle: boolean;
  private readonly skips: boolean;

  /** `begun`: told of each slot of which something is said for the first time. */
  constructor(
    private readonly bench: Bench<LiveTerms>,
    readonly shapes: Shapes,
    private readonly configurations: Configurations,
    { begin, isSingle, skips, spots }: SlotOptions,
    private readonly begun: (slot: number) => void,
  ) {
    [this.begin, this.isSingle, this.skips] = [begin, isSingle, skips];
    this.stretches = new UnnamedSlots(shapes.start);
    if (begin > 0) this.stretches.cut(begin);
    this.suspected = new Suspicions(configurations, spots);
  }

  /** The event as this slot sees it: the slot may have been told nothing yet of events that are of many. */
  touch(slot: number, event: TraceEvent, line: number): void {
    const { uses } = this.configurations;
    if (slot > uses.highest || uses.areAsked) uses.see(slot, event, line);
    const shape = this.upToDate(slot);
    if (shape === undefined) return;
    const before = { shape, own: this.pages.ballotsOf(slot) };
    const values = this.valuesOf(slot);
    const { event: told, supposes } = this.shapes.told(before, event, values);
    if (supposes) this.supposed.add(slot);
    const { step, own } = this.shapes.next(before, told, values, () =>
      this.isSingle ? told : eventIn(told, slot)!,
    );
    if (step.suspects.length > 0 && this.suspected.add(slot, line, step, own.known))
      this.giveUp(slot);
    else this.pages.set(slot, step.to.id + 1, this.broad.length, own);
    if (this.supposed.has(slot)) this.noteBallots(slot);
  }

  private noteBallots(slot: number): void {
    const id = this.pages.stateOf(slot);
    if (id <= 0) return;
    const { accepts, tallies, settled } = this.shapes.of(id - 1).state;
    const votes = [...accepts, ...tallies.map(({ vote }) => vote)];
    if (settled.length > 0 && votes.some(({ ballot }) => ballot !== votes[0]!.ballot))
      this.withSeveralBallots.add(slot);
  }

  /** Returns the slots that lack a value, and may have been proposed again after they were chosen. */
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

  /** The state of the slot under the configuration in force; undefined if it was used under another one: then its lines must be looked at again. */
  private configured(slot: number, shape: Shape): Shape | undefined {
    const { quorums, by } = this.configurations.inForce(slot);
    if (shape.state.quorums === quorums) return shape;
    if (shape.state.isUsed) {
      this.configurations.late(this.bench, slot);
      this.suspected.add(slot, by?.line ?? 0, {
        suspects: ['configuration-of-slot'],
        isCertain: false,
      });
      this.giveUp(slot);
      return undefined;
    }
    const under = this.shapes.under(shape, quorums);
    this.pages.set(slot, under.id + 1, this.pages.seenBy(slot), this.pages.ballotsOf(slot));
    return under;
  }

  /** The state of the slot after all events so far that are of many; undefined if it is not judged any further. */
  upToDate(slot: number, end = this.broad.length): Shape | undefined {
    const known = this.pages.stateOf(slot);
    if (known === WRONG || slot < this.begin) return undefined;
    if (known === 0) this.beginWith(slot);
    let seen = this.pages.seenBy(slot);
    const state = this.shapes.of(this.pages.stateOf(slot) - 1);
    let shape = this.configurations.isChanging ? this.configured(slot, state) : state;
    if (shape === undefined) return undefined;
    let own = this.pages.ballotsOf(slot);
    for (; seen < end; seen++) {
      const next = this.broadStep(slot, { shape, own }, seen, this.valuesOf(slot));
      if (next === undefined) continue;
      const { step } = next;
      ({ own } = next);
      shape = step.to;
      if (
        step.suspects.length > 0 &&
        this.suspected.add(slot, this.broad[seen]!.line, step, own.known)
      ) {
        this.giveUp(slot);
        return undefined;
      }
    }
    this.pages.set(slot, shape.id + 1, seen, own);
    this.sweepIfFull();
    if (this.shapes.size > LOG_LIMITS.shapes)
      throw new LimitError(
        'TOO_MANY_SHAPES',
        `decisions that went in more than ${LOG_LIMITS.shapes} different ways`,
        CUT_HINT,
      );
    return shape;
  }

  /** Something is said of this slot for the first time: it has heard what all have that nobody named. */
  beginWith(slot: number): void {
    this.begun(slot);
    if (++this.count - this.trimmed > LOG_LIMITS.slots)
      throw new LimitError(
        'TOO_MANY_SLOTS',
        `more than ${LOG_LIMITS.slots} slots that were not trimmed`,
        `log what is trimmed, if the log has an order; or ${CUT_HINT}`,
      );
    const { shape, own, seen } = this.stretches.upToDate(slot, this.broad.length, (stretch, at) =>
      this.broadStep(slot, stretch, at, NO_VALUES),
    );
    this.pages.set(slot, shape.id + 1, seen, own);
  }

  /** Forgets states that no slot has any more. */
  sweepIfFull(): void {
    if (!this.shapes.isFull) return;
    const used = new Set(Array.from(this.stretches.shapes(), ({ id }) => id));
    for (const slot of this.pages.slots()) used.add(this.pages.stateOf(slot) - 1);
    this.shapes.sweep((id) => used.has(id));
  }

  /** What an event that is of many slots, and does not name this one, says of it. */
  broadStep(
    slot: number,
    before: Standing,
    at: number,
    values: OwnValues,
  ): { readonly step: Step; readonly own: OwnBallots } | undefined {
    const { event, from, floor } = this.broad[at]!;
    if (slot < from) return undefined;
    const seen = slot < floor ? { ...event, floor } : event;
    return this.shapes.next(before, seen, values, () => seen);
  }

  /** Tells every slot, up to this one, what it was not told yet; but where nothing can be wrong by that, it is only counted, if nothing comes after it. */
  catchUp(upto = Infinity, isLast = false): void {
    const reach = upto === Infinity ? reachOf(this.broad) : [];
    let late: number[] = [];
    for (const slot of this.pages.slots(upto)) {
      if (this.pages.stateOf(slot) === WRONG) continue;
      const seen = this.pages.seenBy(slot);
      if (this.configurations.isChanging) this.upToDate(slot, seen);
      if (seen < this.broad.length && (reach[seen] ?? 0) <= slot) late.push(slot);
    }
    // What is said soon after a decision may be about it; what comes long after that is not.
    for (let more = SOON; this.skips && late.length > 0; more *= SOON) {
      late = this.notQuiet(late, isLast);
      for (const slot of late)
        this.upToDate(slot, Math.min(this.broad.length, this.pages.seenBy(slot) + more));
    }
    for (const slot of late) this.upToDate(slot);
  }

  /** Of these slots those in which something may be wrong by what they were not told. */
  private notQuiet(slots: readonly number[], isLast: boolean): number[] {
    const late = slots
      .filter(
        (slot) => this.pages.stateOf(slot) !== WRONG && this.pages.seenBy(slot) < this.broad.length,
      )
      .sort((one, other) => this.pages.seenBy(other) - this.pages.seenBy(one));
    if (late.length === 0) return [];
    const later = new LaterEvents(
      this.bench.compiled,
      isComplete(this.bench, 'accepted'),
      isLast,
      this.broad.slice(this.pages.seenBy(late.at(-1)!)),
    );
    let at = this.broad.length;
    return late.filter((slot) => {
      while (at > this.pages.seenBy(slot)) later.add(this.broad[--at]!);
      const tests = later.testsIn(slot, {
        shape: this.shapes.of(this.pages.stateOf(slot) - 1),
        own: this.pages.ballotsOf(slot),
      });
      for (const [rule, times] of isLast ? (tests ?? []) : []) this.bench.exercised[rule]! += times;
      return tests === null;
    });
  }

  /** What is settled in this slot, as far as it is judged. */
  settledIn(slot: number): readonly string[] | null {
    const state = this.pages.stateOf(slot);
    if (state === WRONG || this.supposed.has(slot)) return null;
    return state === 0
      ? []
      : this.shapes.of(state - 1).state.settled.map((value) => this.pages.valuesOf(slot)[value]!);
  }

  /** What is known of the slots up to this one, of which nobody is going to speak. */
  forget(upto: number): void {
    this.catchUp(upto, true);
    this.trimmed += this.pages.forget(upto);
  }
}
