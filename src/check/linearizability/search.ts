/**
 * Searches for a linearization of register operations by just-in-time linearization (Lowe, "Testing
 * for linearizability", 2017).
 *
 * The search moves from response to response. A configuration holds the register's value and the
 * pending operations that have already taken effect. A write is applied only when a response
 * requires it, and a read as soon as the value matches. The invariant is that every stored
 * configuration explains all earlier responses. The search is depth-first and skips a configuration
 * if one already visited at the same response dominates it. The cost is about linear when few
 * operations overlap and exponential in the worst case, so a budget bounds it.
 * linearizability.test.ts compares the result with trying every order.
 */
import { Coming } from './coming.js';
import type { Effect } from './effect.js';
import { ANY, NONE, fits, isBlind, isReader } from './effect.js';
import { Pending } from './pending.js';

/** One possible state of the register and its pending operations. */
interface Configuration {
  readonly value: number;
  /** The pending operations that have already taken effect. */
  readonly done: readonly number[];
  /**
   * The line of the latest blind write. Any blind write that had started by then may have taken
   * effect just before it, unobserved.
   */
  readonly over: number;
}

/** A configuration between two responses, while writes are being applied. */
interface IntermediateConfiguration extends Configuration {
  /** True if the last write is unobserved and unnecessary if a blind write follows it. */
  readonly isIdle: boolean;
}

/** A configuration on the search stack, with the index of its next response. */
interface StackEntry extends Configuration {
  readonly place: number;
}

/**
 * The remaining search effort, counted in pending operations examined and configurations compared.
 */
export interface Budget {
  left: number;
}

const NO_OPERATIONS: readonly number[] = [];

/**
 * Returns Infinity if the operations are linearizable, and null if the budget ran out. Otherwise
 * returns the line of the furthest response reached; all earlier responses are explained. `effects`
 * must be ordered by start.
 */
export const endPassed = (
  effects: readonly Effect[],
  initialValues: Iterable<number>,
  budget: Budget,
): number | null => new LinearizationSearch(effects, budget).run(initialValues);

class LinearizationSearch {
  private readonly pending: Pending;
  private readonly coming: Coming;
  private readonly open: StackEntry[] = [];
  /** The configurations already visited, by response index. */
  private readonly followed: Configuration[][] = [];
  /**
   * A class id for each operation; operations with the same precondition and written value share
   * one. The next two arrays hold the last round in which a certain or an uncertain operation of
   * each class was considered.
   */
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

  run(initialValues: Iterable<number>): number | null {
    const { pending, open, followed } = this;
    const { ends } = pending;
    if (ends.length === 0) return Infinity;
    for (const value of initialValues) this.follow({ value, done: NO_OPERATIONS, over: -Infinity });
    let freedCount = 0;
    let furthestPosition = 0;
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      const { place } = state;
      furthestPosition = Math.max(furthestPosition, place);
      // The stack is empty, so the search cannot return to earlier responses. Free their
      // configurations.
      if (open.length === 0) for (; freedCount < place; freedCount++) followed[freedCount] = [];
      pending.moveTo(place);
      const successors = this.after(state, ends[place]!);
      if (successors === null) return null;
      if (successors.length > 0 && place + 1 === ends.length) return Infinity;
      if (successors.length > 0) pending.moveTo(place + 1);
      for (const operation of successors) {
        this.follow(operation);
        if (this.budget.left <= 0) return null;
      }
    }
    return this.effects[ends[furthestPosition]!]!.ended;
  }

  /**
   * Pushes a configuration at the current response, unless one already visited there dominates it.
   */
  private follow({
    value: currentValue,
    done: appliedBefore,
    over: overwriteLine,
  }: Configuration): void {
    const { pending, coming, effects } = this;
    const { now, place } = pending;
    const newReaders = pending.readers.filter(
      (operation) => effects[operation]!.begun > now && fits(effects[operation]!, currentValue),
    );
    const state: StackEntry = {
      value: coming.known(currentValue, now),
      done: newReaders.length === 0 ? appliedBefore : [...appliedBefore, ...newReaders],
      over: this.lastOver(overwriteLine),
      place,
    };
    const visitedHere = (this.followed[place] ??= []);
    this.budget.left -= visitedHere.length;
    if (visitedHere.some((visitedState) => this.isAsGood(visitedState, state))) return;
    visitedHere.push(state);
    this.open.push(state);
  }

  /**
   * Returns the configurations that are possible after the response of operation `ending`, or null
   * if the budget ran out.
   */
  private after(state: Configuration, ending: number): readonly Configuration[] | null {
    const effect = this.effects[ending]!;
    if (state.done.includes(ending)) return [withoutOperation(state, ending)];
    const results: Configuration[] = [];
    if (!this.reach(state, ending, results)) return null;
    if (!effect.isSure || (isBlind(effect) && state.over > effect.begun)) results.push(state);
    return results;
  }

  /**
   * Adds to `results` every configuration in which operation `ending` has just taken effect.
   * Returns false if the budget ran out.
   */
  private reach(start: Configuration, ending: number, results: Configuration[]): boolean {
    const stack: IntermediateConfiguration[] = [{ ...start, isIdle: false }];
    const seenKeys = new Set<string>();
    for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
      this.budget.left -= 1 + this.pending.readers.length + this.pending.writers.length;
      if (this.budget.left <= 0) return false;
      for (const writer of this.usable(state, ending)) {
        const step = this.write(state, writer, this.effects[ending]!.ended);
        if (step.done.includes(ending)) results.push(withoutOperation(step, ending));
        else if (!seenKeys.has(configurationKey(step))) {
          seenKeys.add(configurationKey(step));
          stack.push(step);
        }
      }
    }
    return true;
  }

  /** Applies a write, and then every pending read that matches the new value. */
  private write(
    state: Configuration,
    writer: number,
    responseLine: number,
  ): IntermediateConfiguration {
    const effect = this.effects[writer]!;
    const applied = [...state.done, writer];
    for (const reader of this.pending.readers)
      if (fits(this.effects[reader]!, effect.gives) && !applied.includes(reader))
        applied.push(reader);
    const isUnobserved = applied.length === state.done.length + 1;
    return {
      value: effect.gives,
      done: applied,
      over: isBlind(effect) ? responseLine : state.over,
      isIdle: isUnobserved && (isBlind(effect) || !effect.isSure),
    };
  }

  /**
   * Returns the pending writes that are applicable and useful now. Of several equivalent writes,
   * only the one whose response comes first is returned.
   */
  private usable(state: IntermediateConfiguration, ending: number): number[] {
    const { effects, kinds, sure, unsure, wanted } = this;
    const { readers, writers } = this.pending;
    const responseLine = effects[ending]!.ended;
    const round = ++this.round;
    let hasForbiddenValue = false;
    for (const list of [readers, writers]) {
      for (const operation of list) {
        const { needs, not } = effects[operation]!;
        if ((needs === ANY && not === NONE) || state.done.includes(operation)) continue;
        if (needs !== ANY) wanted[needs] = round;
        hasForbiddenValue ||= not !== NONE;
      }
    }
    return writers.filter((writer) => {
      const effect = effects[writer]!;
      const kind = kinds[writer]!;
      if (sure[kind] === round || (unsure[kind] === round && !effect.isSure)) return false;
      if (effect.needs === ANY ? state.isIdle : effect.needs !== state.value) return false;
      if (
        writer !== ending &&
        !hasForbiddenValue &&
        (isBlind(effect) || !effect.isSure) &&
        wanted[effect.gives] !== round
      )
        return false;
      if (state.done.includes(writer)) return false;
      (effect.isSure ? sure : unsure)[kind] = round;
      return (
        state.value === effect.gives ||
        !this.coming.isLost(state.value, [...state.done, writer], responseLine)
      );
    });
  }

  /**
   * Rounds the line of the last blind write down to the smallest value that is equivalent for the
   * pending writes.
   */
  private lastOver(overwriteLine: number): number {
    let roundedLine = -Infinity;
    for (const operation of this.pending.writers) {
      const effect = this.effects[operation]!;
      if (effect.isSure && isBlind(effect) && effect.begun < overwriteLine)
        roundedLine = Math.max(roundedLine, effect.begun + 0.5);
    }
    return roundedLine;
  }

  /** Returns true if every continuation of `b` is also a continuation of `a`. */
  private isAsGood(a: Configuration, b: Configuration): boolean {
    if (a.value !== b.value || a.over < b.over) return false;
    const { effects } = this;
    for (const operation of b.done) {
      const effect = effects[operation]!;
      if (
        effect.isSure &&
        !(isBlind(effect) && a.over > effect.begun) &&
        !a.done.includes(operation)
      )
        return false;
    }
    return a.done.every((operation) => isReader(effects[operation]!) || b.done.includes(operation));
  }
}

const withoutOperation = (
  { value, done, over }: Configuration,
  operation: number,
): Configuration => ({
  value,
  over,
  done: done.length === 1 ? NO_OPERATIONS : done.filter((other) => other !== operation),
});

const configurationKey = ({ value, done, isIdle }: IntermediateConfiguration): string =>
  `${value} ${isIdle} ${[...done].sort((a, b) => a - b).join()}`;
