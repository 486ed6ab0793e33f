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
import { ValueLookahead } from './value-lookahead.js';
import type { RegisterEffect } from './effect.js';
import { ANY_VALUE, NO_VALUE, canApply, isBlindWrite, isReadOnly } from './effect.js';
import { PendingOperations } from './pending.js';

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
}

/** A search state between two responses, while pending writes are being applied. */
interface IntermediateConfiguration extends Configuration {
  /**
   * True if no read has observed the last write, so that the write would be redundant if an
   * unconditional write came next.
   */
  readonly isLastWriteUnobserved: boolean;
}

/** A configuration on the search stack, with the index of its next response. */
interface StackEntry extends Configuration {
  readonly position: number;
}

/**
 * The remaining search effort, counted in pending operations examined and configurations compared.
 */
export interface LinearizationBudget {
  remaining: number;
}

const NO_OPERATIONS: readonly number[] = [];

/**
 * Returns Infinity if the operations are linearizable, and null if the budget ran out. Otherwise
 * returns the line of the furthest response reached; all earlier responses are explained. `effects`
 * must be ordered by start.
 */
export const searchLinearization = (
  effects: readonly RegisterEffect[],
  initialValues: Iterable<number>,
  budget: LinearizationBudget,
): number | null => new LinearizationSearch(effects, budget).run(initialValues);

class LinearizationSearch {
  private readonly pending: PendingOperations;
  private readonly lookahead: ValueLookahead;
  private readonly stack: StackEntry[] = [];
  /** The configurations already visited, by response index. */
  private readonly visitedConfigurations: Configuration[][] = [];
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
    private readonly effects: readonly RegisterEffect[],
    private readonly budget: LinearizationBudget,
  ) {
    this.pending = new PendingOperations(effects);
    this.lookahead = new ValueLookahead(effects);
    const kinds = new Map<string, number>();
    this.effectClasses = Int32Array.from(effects, ({ requiredValue, writtenValue }) => {
      const key = `${requiredValue} ${writtenValue}`;
      const kind = kinds.get(key) ?? kinds.size;
      kinds.set(key, kind);
      return kind;
    });
    this.certainClassRounds = new Int32Array(kinds.size);
    this.uncertainClassRounds = new Int32Array(kinds.size);
    this.requiredValueRounds = new Int32Array(this.lookahead.valueCount);
  }

  run(initialValues: Iterable<number>): number | null {
    const { pending, stack, visitedConfigurations } = this;
    const { responseOrder } = pending;
    if (responseOrder.length === 0) return Infinity;
    for (const value of initialValues)
      this.pushUnlessDominated({
        value,
        appliedOperations: NO_OPERATIONS,
        lastOverwriteLine: -Infinity,
      });
    let freedCount = 0;
    let furthestPosition = 0;
    for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
      const { position } = state;
      furthestPosition = Math.max(furthestPosition, position);
      // The stack is empty, so the search cannot return to earlier responses. Free their
      // configurations.
      if (stack.length === 0)
        for (; freedCount < position; freedCount++) visitedConfigurations[freedCount] = [];
      pending.moveTo(position);
      const successors = this.successorsAfter(state, responseOrder[position]!);
      if (successors === null) return null;
      if (successors.length > 0 && position + 1 === responseOrder.length) return Infinity;
      if (successors.length > 0) pending.moveTo(position + 1);
      for (const operation of successors) {
        this.pushUnlessDominated(operation);
        if (this.budget.remaining <= 0) return null;
      }
    }
    return this.effects[responseOrder[furthestPosition]!]!.endLine;
  }

  /**
   * Pushes a search state for the current response, unless a state already visited at that response
   * allows every continuation that the new one does.
   */
  private pushUnlessDominated({
    value: currentValue,
    appliedOperations: previouslyAppliedOperations,
    lastOverwriteLine: overwriteLine,
  }: Configuration): void {
    const { pending, lookahead, effects } = this;
    const { currentLine, position } = pending;
    const newReaders = pending.readers.filter(
      (operation) =>
        effects[operation]!.startLine > currentLine && canApply(effects[operation]!, currentValue),
    );
    const state: StackEntry = {
      value: lookahead.canonicalValue(currentValue, currentLine),
      appliedOperations:
        newReaders.length === 0
          ? previouslyAppliedOperations
          : [...previouslyAppliedOperations, ...newReaders],
      lastOverwriteLine: this.normalizeOverwriteLine(overwriteLine),
      position,
    };
    const statesVisitedAtPosition = (this.visitedConfigurations[position] ??= []);
    this.budget.remaining -= statesVisitedAtPosition.length;
    if (statesVisitedAtPosition.some((visitedState) => this.dominates(visitedState, state))) return;
    statesVisitedAtPosition.push(state);
    this.stack.push(state);
  }

  /**
   * Returns the search states that are possible after the response of `endingOperation`, or null if
   * the budget ran out.
   */
  private successorsAfter(
    state: Configuration,
    endingOperation: number,
  ): readonly Configuration[] | null {
    const effect = this.effects[endingOperation]!;
    if (state.appliedOperations.includes(endingOperation))
      return [removeOperation(state, endingOperation)];
    const results: Configuration[] = [];
    if (!this.applyWritesUntil(state, endingOperation, results)) return null;
    if (!effect.isCertain || (isBlindWrite(effect) && state.lastOverwriteLine > effect.startLine))
      results.push(state);
    return results;
  }

  /**
   * Adds to `results` every search state in which `endingOperation` has just taken effect. Returns
   * false if the budget ran out.
   */
  private applyWritesUntil(
    start: Configuration,
    endingOperation: number,
    results: Configuration[],
  ): boolean {
    const stack: IntermediateConfiguration[] = [{ ...start, isLastWriteUnobserved: false }];
    const seenKeys = new Set<string>();
    for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
      this.budget.remaining -= 1 + this.pending.readers.length + this.pending.writers.length;
      if (this.budget.remaining <= 0) return false;
      for (const writer of this.usefulWrites(state, endingOperation)) {
        const step = this.applyWrite(state, writer, this.effects[endingOperation]!.endLine);
        if (step.appliedOperations.includes(endingOperation))
          results.push(removeOperation(step, endingOperation));
        else if (!seenKeys.has(configurationKey(step))) {
          seenKeys.add(configurationKey(step));
          stack.push(step);
        }
      }
    }
    return true;
  }

  /** Applies a write, and then every pending read that matches the new value. */
  private applyWrite(
    state: Configuration,
    writer: number,
    responseLine: number,
  ): IntermediateConfiguration {
    const effect = this.effects[writer]!;
    const appliedOperations = [...state.appliedOperations, writer];
    for (const reader of this.pending.readers)
      if (
        canApply(this.effects[reader]!, effect.writtenValue) &&
        !appliedOperations.includes(reader)
      )
        appliedOperations.push(reader);
    const isUnobserved = appliedOperations.length === state.appliedOperations.length + 1;
    return {
      value: effect.writtenValue,
      appliedOperations,
      lastOverwriteLine: isBlindWrite(effect) ? responseLine : state.lastOverwriteLine,
      isLastWriteUnobserved: isUnobserved && (isBlindWrite(effect) || !effect.isCertain),
    };
  }

  /**
   * Returns the pending writes that are applicable and useful now. Of several equivalent writes,
   * only the one whose response comes first is returned.
   */
  private usefulWrites(state: IntermediateConfiguration, endingOperation: number): number[] {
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
        (uncertainClassRounds[kind] === round && !effect.isCertain)
      )
        return false;
      if (
        effect.requiredValue === ANY_VALUE
          ? state.isLastWriteUnobserved
          : effect.requiredValue !== state.value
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
      return (
        state.value === effect.writtenValue ||
        !this.lookahead.isIrreplaceable(
          state.value,
          [...state.appliedOperations, writer],
          responseLine,
        )
      );
    });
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
    if (a.value !== b.value || a.lastOverwriteLine < b.lastOverwriteLine) return false;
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
    return a.appliedOperations.every(
      (operation) => isReadOnly(effects[operation]!) || b.appliedOperations.includes(operation),
    );
  }
}

const removeOperation = (
  { value, appliedOperations, lastOverwriteLine }: Configuration,
  operation: number,
): Configuration => ({
  value,
  lastOverwriteLine,
  appliedOperations:
    appliedOperations.length === 1
      ? NO_OPERATIONS
      : appliedOperations.filter((otherOperation) => otherOperation !== operation),
});

const configurationKey = ({
  value,
  appliedOperations,
  isLastWriteUnobserved,
}: IntermediateConfiguration): string =>
  `${value} ${isLastWriteUnobserved} ${[...appliedOperations].sort((a, b) => a - b).join()}`;
