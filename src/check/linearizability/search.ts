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
 * decide.slow.test.ts compares the result with trying every order.
 */

import {
  type RegisterEffect,
  ANY_VALUE,
  NO_VALUE,
  canApply,
  isBlindWrite,
  isReadOnly,
} from './effect.js';
import { Frontier } from './frontier.js';
import { PendingOperations } from './pending.js';
import type { SimplifiedHistory } from './simplify.js';
import {
  type WriteGroup,
  type WriteUse,
  UnansweredWrites,
  overusedGroups,
} from './unanswered-writes.js';
import { ValueLookahead } from './value-lookahead.js';

/** One possible state of the register and its pending operations. */
interface Configuration {
  readonly value: number;
  /** The pending operations that have already taken effect. */
  readonly appliedOperations: readonly number[];
  /**
   * The line of the latest unconditional write. Any other unconditional write that had started by
   * then may have taken effect just before it and been overwritten unobserved.
   */
  readonly lastOverwriteLine: number;
  /**
   * True if no read has observed the last write, so that the write would be redundant if an
   * unconditional write came next. It is false after each response.
   */
  readonly isLastWriteUnobserved: boolean;
  /** The unanswered writes that have taken effect. They do not count as pending operations. */
  readonly uses: WriteUse | undefined;
  /** The index of the next response. */
  readonly position: number;
}

/**
 * The remaining search effort, counted in pending operations examined and configurations compared.
 */
export interface LinearizationBudget {
  remaining: number;
}

interface SearchOptions {
  /** Only the unanswered writes of these groups take effect at most once. The default is all. */
  readonly limitedGroups?: ReadonlySet<WriteGroup>;
  /** The search succeeds when it has explained the responses up to this line. */
  readonly goalLine?: number;
  /**
   * Keeps only the first of the states that differ just in the unanswered writes that they used. The
   * search may then miss a linearization.
   */
  readonly isGreedy?: boolean;
}

/** Most visited states differ in their value, which is much quicker to see than any other step. */
const VALUE_COMPARISONS_PER_STEP = 8;
const NO_OPERATIONS: readonly number[] = [];
/** The search saves an unanswered write as it would save this many compare-and-sets. */
const COMPARE_AND_SET_PREFERENCE = 8;

export class LinearizationSearch {
  /** The groups of unanswered writes that the linearization, once found, uses too often. */
  overusedGroups: readonly WriteGroup[] = [];
  private readonly effects: readonly RegisterEffect[];
  private readonly pending: PendingOperations;
  private readonly unanswered: UnansweredWrites;
  private readonly lookahead: ValueLookahead;
  private readonly frontier = new Frontier<Configuration>();
  private freedPositionCount = 0;
  /** The configurations already visited, by response index. */
  private readonly visitedConfigurations: (Configuration[] | undefined)[] = [];
  /**
   * The equivalence class of each operation: operations with the same precondition and written
   * value share a class. `usefulWrites` returns at most two writes per class: one that certainly
   * took effect, and one that may have.
   */
  private readonly effectClasses: Int32Array;
  private readonly certainClassRounds: Int32Array;
  private readonly uncertainClassRounds: Int32Array;
  private readonly requiredValueRounds: Int32Array;
  private round = 0;

  constructor(
    { effects: allEffects, groups, initialValues }: SimplifiedHistory,
    private readonly budget: LinearizationBudget,
    private readonly options: SearchOptions = {},
  ) {
    const { limitedGroups = new Set(groups) } = options;
    budget.remaining -= allEffects.length;
    this.effects = allEffects.filter(({ endLine }) => endLine !== Infinity);
    this.pending = new PendingOperations(this.effects);
    this.unanswered = new UnansweredWrites(groups, limitedGroups, (steps) => {
      budget.remaining -= steps;
    });
    this.lookahead = new ValueLookahead(this.effects, groups);
    const { valueCount } = this.lookahead;
    const kinds = new Map<number, number>();
    this.effectClasses = new Int32Array(
      this.effects.map(({ requiredValue, writtenValue }) => {
        const key = requiredValue * (valueCount + 1) + writtenValue;
        if (!kinds.has(key)) kinds.set(key, kinds.size);
        return kinds.get(key)!;
      }),
    );
    this.certainClassRounds = new Int32Array(kinds.size);
    this.uncertainClassRounds = new Int32Array(kinds.size);
    this.requiredValueRounds = new Int32Array(valueCount);
    for (const value of initialValues)
      this.addAfterResponse({
        value,
        appliedOperations: NO_OPERATIONS,
        lastOverwriteLine: -Infinity,
        isLastWriteUnobserved: false,
        uses: undefined,
        position: 0,
      });
  }

  /** The line of the furthest response reached. All earlier responses are explained. */
  get furthestLine(): number {
    return this.effects[this.pending.responseOrder[this.frontier.furthestPosition]!]!.endLine;
  }

  /**
   * Searches until the budget runs out, or `stallSteps` pass without reaching a further response.
   * Another call continues a search that has stalled.
   */
  run(stallSteps: number): 'found' | 'exhausted' | 'stalled' {
    const { pending, frontier, budget } = this;
    const { goalLine = Infinity } = this.options;
    let budgetAtProgress = budget.remaining;
    while (!frontier.isEmpty) {
      const newState = frontier.takeNew();
      const state = newState ?? frontier.takeDeferred();
      const endingOperation = pending.responseOrder[state.position];
      if (endingOperation === undefined || this.effects[endingOperation]!.endLine > goalLine) {
        this.overusedGroups = overusedGroups(state.uses);
        return 'found';
      }
      const { furthestPosition } = frontier;
      this.expand(state, endingOperation, newState === undefined);
      // An expansion that ran out of budget is incomplete, so an empty frontier proves nothing.
      if (budget.remaining <= 0) return 'stalled';
      if (frontier.furthestPosition > furthestPosition) budgetAtProgress = budget.remaining;
      else if (budgetAtProgress - budget.remaining > stallSteps) return 'stalled';
    }
    return 'exhausted';
  }

  /** Adds the successors of a state to the frontier. */
  private expand(state: Configuration, endingOperation: number, isDeferred: boolean): void {
    const { pending, frontier } = this;
    const { position } = state;
    // The search cannot return to earlier responses. Free their configurations.
    if (frontier.isEmpty)
      while (this.freedPositionCount < position)
        this.visitedConfigurations[this.freedPositionCount++] = undefined;
    this.budget.remaining -= Math.abs(position - pending.position);
    pending.moveTo(position);
    const successors = isDeferred
      ? this.applyUnansweredWrite(state, endingOperation)
      : this.successorsAfter(state, endingOperation);
    for (const successor of successors) {
      if (this.budget.remaining <= 0) return;
      pending.moveTo(successor.position);
      if (successor.position === position) this.addUnlessDominated(successor);
      else this.addAfterResponse(successor);
    }
  }

  /** Applies the reads that have just started and match the value, and adds the resulting state. */
  private addAfterResponse(state: Configuration): void {
    const { pending, lookahead, effects } = this;
    const { currentLine } = pending;
    let { appliedOperations } = state;
    for (const reader of pending.readers)
      if (effects[reader]!.startLine > currentLine && canApply(effects[reader]!, state.value))
        appliedOperations = [...appliedOperations, reader];
    this.addUnlessDominated({
      value: lookahead.canonicalValue(state.value, currentLine),
      appliedOperations,
      lastOverwriteLine: this.normalizeOverwriteLine(state.lastOverwriteLine),
      isLastWriteUnobserved: false,
      uses: state.uses,
      position: state.position,
    });
  }

  /**
   * Adds a search state to the frontier, unless a state already visited at the same response allows
   * every continuation that the new one does.
   */
  private addUnlessDominated(state: Configuration): void {
    const visitedStates = this.visitedConfigurations[state.position];
    if (visitedStates === undefined) this.visitedConfigurations[state.position] = [state];
    else {
      this.budget.remaining -= visitedStates.length / VALUE_COMPARISONS_PER_STEP;
      if (visitedStates.some((visitedState) => this.dominates(visitedState, state))) return;
      visitedStates.push(state);
    }
    this.frontier.add(state);
  }

  /**
   * Returns the states that pending writes can reach after the response of `endingOperation`, the
   * most promising one last. Defers the use of unanswered writes.
   */
  private successorsAfter(start: Configuration, endingOperation: number): Configuration[] {
    const effect = this.effects[endingOperation]!;
    if (start.appliedOperations.includes(endingOperation))
      return [afterResponse(start, endingOperation)];
    if (this.unanswered.firstStartLine < effect.endLine) this.frontier.defer(start);
    const successors = this.applyWritesUntil(start, endingOperation);
    if (!effect.isCertain || (isBlindWrite(effect) && start.lastOverwriteLine > effect.startLine))
      successors.push(afterResponse(start, endingOperation));
    return successors;
  }

  /**
   * Returns the states in which one more unanswered write has just taken effect, possibly after
   * some pending writes. Those that use the least valuable write come last.
   */
  private applyUnansweredWrite(start: Configuration, endingOperation: number): Configuration[] {
    const { unanswered } = this;
    const line = this.effects[endingOperation]!.endLine;
    const successors: { state: Configuration; rank: number }[] = [];
    this.applyWritesUntil(start, endingOperation, (state) => {
      const values = this.valuesAwaitedIn(state);
      for (const group of unanswered.groupsLeadingTo(values, state.uses, line)) {
        const { effect } = group;
        if (!canFollow(effect, state) || this.losesNeededValue(state, effect, line)) continue;
        const uses = unanswered.withUse(group, state.uses, line);
        const next = { ...this.applyWrite(state, effect, state.appliedOperations, line), uses };
        const unusedCount = unanswered.unusedCount(group, state.uses, line);
        successors.push({
          state: next.appliedOperations.includes(endingOperation)
            ? afterResponse(next, endingOperation)
            : next,
          // An unconditional write can stand in for any compare-and-set of its value.
          rank: isBlindWrite(effect) ? unusedCount : unusedCount * COMPARE_AND_SET_PREFERENCE,
        });
      }
      return values;
    });
    return successors.sort((a, b) => a.rank - b.rank).map(({ state }) => state);
  }

  /** Returns the values that would let a pending operation take effect. */
  private valuesAwaitedIn({ appliedOperations }: Configuration): Set<number> {
    const values = new Set<number>();
    for (const operation of [...this.pending.readers, ...this.pending.writers]) {
      if (appliedOperations.includes(operation)) continue;
      const { requiredValue, forbiddenValue } = this.effects[operation]!;
      if (requiredValue !== ANY_VALUE) values.add(requiredValue);
      else if (forbiddenValue !== NO_VALUE)
        for (const value of this.unanswered.writtenValues) values.add(value);
    }
    return values;
  }

  /**
   * Applies pending writes in every useful order, and returns the states in which `endingOperation`
   * has just taken effect. `visit` sees each state before that, and returns further values that are
   * worth writing in it. The result is incomplete if the budget runs out.
   */
  private applyWritesUntil(
    start: Configuration,
    endingOperation: number,
    visit?: (state: Configuration) => Iterable<number>,
  ): Configuration[] {
    const line = this.effects[endingOperation]!.endLine;
    const results: Configuration[] = [];
    const stack = [start];
    let seenKeys: Set<string> | undefined;
    for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
      this.budget.remaining -= 1 + this.pending.readers.length + this.pending.writers.length;
      if (this.budget.remaining <= 0) break;
      for (const writer of this.usefulWrites(state, endingOperation, visit?.(state))) {
        const applied = [...state.appliedOperations, writer];
        const next = this.applyWrite(state, this.effects[writer]!, applied, line);
        if (next.appliedOperations.includes(endingOperation)) {
          results.push(afterResponse(next, endingOperation));
          continue;
        }
        const key = configurationKey(next);
        seenKeys ??= new Set();
        if (!seenKeys.has(key)) stack.push(next);
        seenKeys.add(key);
      }
    }
    return results;
  }

  /** Applies a write, and then every pending read that matches the new value. */
  private applyWrite(
    state: Configuration,
    effect: RegisterEffect,
    appliedWithWrite: readonly number[],
    responseLine: number,
  ): Configuration {
    let appliedOperations = appliedWithWrite;
    for (const reader of this.pending.readers)
      if (
        canApply(this.effects[reader]!, effect.writtenValue) &&
        !appliedOperations.includes(reader)
      )
        appliedOperations = [...appliedOperations, reader];
    return {
      value: effect.writtenValue,
      appliedOperations,
      lastOverwriteLine: isBlindWrite(effect) ? responseLine : state.lastOverwriteLine,
      isLastWriteUnobserved:
        appliedOperations === appliedWithWrite && (isBlindWrite(effect) || !effect.isCertain),
      uses: state.uses,
      position: state.position,
    };
  }

  /**
   * Returns the pending writes that are applicable and useful now. Of several equivalent writes,
   * only the one whose response comes first is returned.
   */
  private usefulWrites(
    state: Configuration,
    endingOperation: number,
    otherAwaitedValues?: Iterable<number>,
  ): number[] {
    const {
      effects,
      effectClasses,
      certainClassRounds,
      uncertainClassRounds,
      requiredValueRounds,
    } = this;
    const { readers, writers } = this.pending;
    const responseLine = effects[endingOperation]!.endLine;
    const round = ++this.round;
    if (otherAwaitedValues !== undefined)
      for (const value of otherAwaitedValues) requiredValueRounds[value] = round;
    let hasForbiddenValue = false;
    for (const list of [readers, writers]) {
      for (const operation of list) {
        const { requiredValue, forbiddenValue } = effects[operation]!;
        if (
          (requiredValue === ANY_VALUE && forbiddenValue === NO_VALUE) ||
          state.appliedOperations.includes(operation)
        )
          continue;
        if (requiredValue !== ANY_VALUE) requiredValueRounds[requiredValue] = round;
        hasForbiddenValue ||= forbiddenValue !== NO_VALUE;
      }
    }
    return writers.filter((writer) => {
      const effect = effects[writer]!;
      const kind = effectClasses[writer]!;
      if (
        certainClassRounds[kind] === round ||
        (uncertainClassRounds[kind] === round && !effect.isCertain) ||
        !canFollow(effect, state)
      )
        return false;
      if (
        writer !== endingOperation &&
        !hasForbiddenValue &&
        (isBlindWrite(effect) || !effect.isCertain) &&
        requiredValueRounds[effect.writtenValue] !== round
      )
        return false;
      if (state.appliedOperations.includes(writer)) return false;
      (effect.isCertain ? certainClassRounds : uncertainClassRounds)[kind] = round;
      return !this.losesNeededValue(state, effect, responseLine);
    });
  }

  private losesNeededValue(state: Configuration, write: RegisterEffect, line: number): boolean {
    return (
      state.value !== write.writtenValue &&
      this.lookahead.isIrreplaceable(state.value, state.appliedOperations, line)
    );
  }

  /**
   * Rounds the line of the last unconditional write down as far as possible without changing which
   * pending writes started before it. Equivalent search states then compare equal.
   */
  private normalizeOverwriteLine(overwriteLine: number): number {
    let roundedLine = -Infinity;
    for (const operation of this.pending.writers) {
      const effect = this.effects[operation]!;
      if (effect.isCertain && isBlindWrite(effect) && effect.startLine < overwriteLine)
        roundedLine = Math.max(roundedLine, effect.startLine + 0.5);
    }
    return roundedLine;
  }

  /** Returns true if search state `a` allows every continuation that search state `b` allows. */
  private dominates(a: Configuration, b: Configuration): boolean {
    if (a.value !== b.value) return false;
    this.budget.remaining--;
    if (a.lastOverwriteLine < b.lastOverwriteLine) return false;
    if (a.isLastWriteUnobserved && !b.isLastWriteUnobserved) return false;
    const { effects } = this;
    for (const operation of b.appliedOperations) {
      const effect = effects[operation]!;
      if (
        effect.isCertain &&
        !(isBlindWrite(effect) && a.lastOverwriteLine > effect.startLine) &&
        !a.appliedOperations.includes(operation)
      )
        return false;
    }
    return (
      a.appliedOperations.every(
        (operation) => isReadOnly(effects[operation]!) || b.appliedOperations.includes(operation),
      ) &&
      (this.options.isGreedy === true ||
        this.unanswered.leavesAsMany(a.uses, b.uses, this.pending.currentLine))
    );
  }
}

const canFollow = ({ requiredValue }: RegisterEffect, state: Configuration): boolean =>
  requiredValue === ANY_VALUE ? !state.isLastWriteUnobserved : requiredValue === state.value;

const afterResponse = (state: Configuration, endingOperation: number): Configuration => ({
  value: state.value,
  appliedOperations:
    state.appliedOperations.length === 1 && state.appliedOperations[0] === endingOperation
      ? NO_OPERATIONS
      : state.appliedOperations.filter((operation) => operation !== endingOperation),
  lastOverwriteLine: state.lastOverwriteLine,
  isLastWriteUnobserved: false,
  uses: state.uses,
  position: state.position + 1,
});

const configurationKey = ({
  value,
  appliedOperations,
  isLastWriteUnobserved,
}: Configuration): string =>
  `${value} ${isLastWriteUnobserved} ${[...appliedOperations].sort((a, b) => a - b).join()}`;
