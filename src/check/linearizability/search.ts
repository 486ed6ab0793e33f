/**
 * Whether some order of operations explains what clients of a register were told. It goes from end to end, and keeps what can be true there: an operation
 * takes effect when an end needs it to, or when that costs nothing (Lowe, Testing for linearizability, 2017). It follows one possibility as far as it goes
 * before the next, and leaves out those that are no better than one that was followed from the same end.
 */
import { Coming } from './coming.js';
import type { Effect } from './effect.js';
import { ANY, NONE, fits, isBlind, isReader } from './effect.js';
import { Pending } from './pending.js';

/** What can be true at some point. */
interface Possible {
  readonly value: number;
  /** Operations under way that have taken effect. */
  readonly done: readonly number[];
  /** When a value was last written over unseen. Whoever had begun to write by then may have done so right before: nobody would know. */
  readonly over: number;
}

/** The same on the way to an end. */
interface Step extends Possible {
  /** Nobody has seen this value, and it need not have been written if the next one writes over it. */
  readonly isIdle: boolean;
}

/** After which end. */
interface Open extends Possible {
  readonly place: number;
}

/** Counts down by what is looked at: operations under way, and possibilities that others are compared with. */
export interface Budget {
  left: number;
}

const NOBODY: readonly number[] = [];

/**
 * Infinity if some order explains all of them. Otherwise the last end that an order was followed to: those before it have an explanation. Null if the budget
 * was spent before that was known. `effects`: by their beginning; `first`: what the value can be before all of them.
 */
export const endPassed = (
  effects: readonly Effect[],
  first: Iterable<number>,
  budget: Budget,
): number | null => new Search(effects, budget).run(first);

class Search {
  private readonly pending: Pending;
  private readonly coming: Coming;
  private readonly open: Open[] = [];
  /** What was followed, by the place. */
  private readonly followed: Possible[][] = [];
  /** Numbers for operations that do the same, and when one of them was last considered: sure ones, others. */
  private readonly kinds: Int32Array;
  private readonly sure: Int32Array;
  private readonly unsure: Int32Array;
  private readonly wanted: Int32Array;
  private round = 0;

  constructor(
    private readonly effects: readonly Effect[],
    private readonly budget: Budget,
  ) {
    this.pending = new Pending(effects);
    this.coming = new Coming(effects);
    const kinds = new Map<string, number>();
    this.kinds = Int32Array.from(effects, ({ needs, gives }) => {
      const key = `${needs} ${gives}`;
      const kind = kinds.get(key) ?? kinds.size;
      kinds.set(key, kind);
      return kind;
    });
    this.sure = new Int32Array(kinds.size);
    this.unsure = new Int32Array(kinds.size);
    this.wanted = new Int32Array(this.coming.values);
  }

  run(first: Iterable<number>): number | null {
    const { pending, open, followed } = this;
    const { ends } = pending;
    if (ends.length === 0) return Infinity;
    for (const value of first) this.follow({ value, done: NOBODY, over: -Infinity });
    let settled = 0;
    let furthest = 0;
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      const { place } = state;
      furthest = Math.max(furthest, place);
      // Nothing is left that could come back to these.
      if (open.length === 0) for (; settled < place; settled++) followed[settled] = [];
      pending.moveTo(place);
      const next = this.after(state, ends[place]!);
      if (next === null) return null;
      if (next.length > 0 && place + 1 === ends.length) return Infinity;
      if (next.length > 0) pending.moveTo(place + 1);
      for (const each of next) {
        this.follow(each);
        if (this.budget.left <= 0) return null;
      }
    }
    return this.effects[ends[furthest]!]!.ended;
  }

  /** From the place that was reached, unless something as good was followed there. */
  private follow({ value: given, done: before, over: last }: Possible): void {
    const { pending, coming, effects } = this;
    const { now, place } = pending;
    const begun = pending.readers.filter(
      (each) => effects[each]!.begun > now && fits(effects[each]!, given),
    );
    const state = {
      value: coming.known(given, now),
      done: begun.length === 0 ? before : [...before, ...begun],
      over: this.lastOver(last),
      place,
    };
    const others = (this.followed[place] ??= []);
    this.budget.left -= others.length;
    if (others.some((other) => this.isAsGood(other, state))) return;
    others.push(state);
    this.open.push(state);
  }

  /** What can be true after this end; null if the budget is spent. */
  private after(state: Possible, ending: number): readonly Possible[] | null {
    const effect = this.effects[ending]!;
    if (state.done.includes(ending)) return [without(state, ending)];
    const found: Possible[] = [];
    if (!this.reach(state, ending, found)) return null;
    if (!effect.isSure || (isBlind(effect) && state.over > effect.begun)) found.push(state);
    return found;
  }

  /** All that can be true when this operation has just taken effect; false if the budget is spent. */
  private reach(from: Possible, ending: number, found: Possible[]): boolean {
    const open: Step[] = [{ ...from, isIdle: false }];
    const seen = new Set<string>();
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      this.budget.left -= 1 + this.pending.readers.length + this.pending.writers.length;
      if (this.budget.left <= 0) return false;
      for (const writer of this.usable(state, ending)) {
        const step = this.write(state, writer, this.effects[ending]!.ended);
        if (step.done.includes(ending)) found.push(without(step, ending));
        else if (!seen.has(keyOf(step))) {
          seen.add(keyOf(step));
          open.push(step);
        }
      }
    }
    return true;
  }

  /** It takes effect, and so do all who find their value by that. */
  private write(state: Possible, writer: number, now: number): Step {
    const effect = this.effects[writer]!;
    const done = [...state.done, writer];
    for (const reader of this.pending.readers)
      if (fits(this.effects[reader]!, effect.gives) && !done.includes(reader)) done.push(reader);
    const isUnseen = done.length === state.done.length + 1;
    return {
      value: effect.gives,
      done,
      over: isBlind(effect) ? now : state.over,
      isIdle: isUnseen && (isBlind(effect) || !effect.isSure),
    };
  }

  /** Operations that can write now, and are of use for that: of those that do the same, the one that has to be first. */
  private usable(state: Step, ending: number): number[] {
    const { effects, kinds, sure, unsure, wanted } = this;
    const { readers, writers } = this.pending;
    const now = effects[ending]!.ended;
    const round = ++this.round;
    let wantsOther = false;
    for (const list of [readers, writers]) {
      for (const each of list) {
        const { needs, not } = effects[each]!;
        if ((needs === ANY && not === NONE) || state.done.includes(each)) continue;
        if (needs !== ANY) wanted[needs] = round;
        wantsOther ||= not !== NONE;
      }
    }
    return writers.filter((writer) => {
      const effect = effects[writer]!;
      const kind = kinds[writer]!;
      if (sure[kind] === round || (unsure[kind] === round && !effect.isSure)) return false;
      if (effect.needs === ANY ? state.isIdle : effect.needs !== state.value) return false;
      if (
        writer !== ending &&
        !wantsOther &&
        (isBlind(effect) || !effect.isSure) &&
        wanted[effect.gives] !== round
      )
        return false;
      if (state.done.includes(writer)) return false;
      (effect.isSure ? sure : unsure)[kind] = round;
      return (
        state.value === effect.gives ||
        !this.coming.isLost(state.value, [...state.done, writer], now)
      );
    });
  }

  /** The same for the operations under way. */
  private lastOver(over: number): number {
    let last = -Infinity;
    for (const each of this.pending.writers) {
      const effect = this.effects[each]!;
      if (effect.isSure && isBlind(effect) && effect.begun < over)
        last = Math.max(last, effect.begun + 0.5);
    }
    return last;
  }

  /** Whatever can follow the other can follow this one. */
  private isAsGood(one: Possible, other: Possible): boolean {
    if (one.value !== other.value || one.over < other.over) return false;
    const { effects } = this;
    for (const each of other.done) {
      const effect = effects[each]!;
      if (
        effect.isSure &&
        !(isBlind(effect) && one.over > effect.begun) &&
        !one.done.includes(each)
      )
        return false;
    }
    return one.done.every((each) => isReader(effects[each]!) || other.done.includes(each));
  }
}

const without = ({ value, done, over }: Possible, each: number): Possible => ({
  value,
  over,
  done: done.length === 1 ? NOBODY : done.filter((other) => other !== each),
});

const keyOf = ({ value, done, isIdle }: Step): string =>
  `${value} ${isIdle} ${[...done].sort((one, other) => one - other).join()}`;
