/**
 * Indexes which values the remaining operations read and write, so that the search can merge
 * equivalent states and prune dead ones.
 */

import { type RegisterEffect, ANY_VALUE, UNOBSERVED_VALUE, isReadOnly } from './effect.js';
import type { WriteGroup } from './unanswered-writes.js';

export class ValueLookahead {
  /**
   * For each register value, the response line of the last operation whose outcome depends on the
   * register holding that value.
   */
  private readonly lastObserverEnd: Float64Array;
  /** For each value, the start of the last operation that must read it. */
  private readonly lastReaderStart: Float64Array;
  /** For each value, the operations that write it, latest end first. */
  private readonly writersByValue: readonly number[][];
  /** The number of distinct values. */
  readonly valueCount: number;
  private readonly effects: readonly RegisterEffect[];

  constructor(answeredEffects: readonly RegisterEffect[], groups: readonly WriteGroup[]) {
    const effects = [...answeredEffects, ...groups.map(({ effect }) => effect)];
    this.effects = effects;
    this.valueCount =
      1 +
      effects.reduce(
        (highestValueId, { requiredValue, forbiddenValue, writtenValue }) =>
          Math.max(highestValueId, requiredValue, forbiddenValue, writtenValue),
        -1,
      );
    this.lastObserverEnd = new Float64Array(this.valueCount).fill(-Infinity);
    this.lastReaderStart = new Float64Array(this.valueCount).fill(-Infinity);
    this.writersByValue = Array.from({ length: this.valueCount }, () => []);
    for (let operation = 0; operation < effects.length; operation++) {
      const effect = effects[operation]!;
      const { requiredValue, forbiddenValue, writtenValue, startLine, endLine, isCertain } = effect;
      for (const value of [requiredValue, forbiddenValue])
        if (value >= 0)
          this.lastObserverEnd[value] = Math.max(this.lastObserverEnd[value]!, endLine);
      if (requiredValue !== ANY_VALUE && isCertain)
        this.lastReaderStart[requiredValue] = Math.max(
          this.lastReaderStart[requiredValue]!,
          startLine,
        );
      if (!isReadOnly(effect)) this.writersByValue[writtenValue]!.push(operation);
    }
    for (const writers of this.writersByValue)
      writers.sort((a, b) => effects[b]!.endLine - effects[a]!.endLine);
  }

  /**
   * Returns the value itself, or UNOBSERVED_VALUE if no remaining operation depends on the register
   * holding that value.
   */
  canonicalValue(value: number, currentLine: number): number {
    return value >= 0 && this.lastObserverEnd[value]! > currentLine ? value : UNOBSERVED_VALUE;
  }

  /**
   * Returns true if a future operation must read this value and no remaining write can restore it
   * once it is overwritten.
   */
  isIrreplaceable(
    value: number,
    appliedOperations: readonly number[],
    currentLine: number,
  ): boolean {
    if (value < 0 || this.lastReaderStart[value]! <= currentLine) return false;
    for (const operation of this.writersByValue[value]!) {
      if (this.effects[operation]!.endLine < currentLine) return true;
      if (!appliedOperations.includes(operation)) return false;
    }
    return true;
  }
}
