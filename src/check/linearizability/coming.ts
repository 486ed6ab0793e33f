/**
 * Indexes which values the remaining operations read and write, so that the search can merge
 * equivalent states and prune dead ones.
 */
import type { Effect } from './effect.js';
import { ANY, OTHER, isReader } from './effect.js';

export class Coming {
  /** For each value, the end of the last operation that can distinguish it from other values. */
  private readonly toldUntil: Float64Array;
  /** For each value, the start of the last operation that must read it. */
  private readonly soughtFrom: Float64Array;
  /** For each value, the operations that write it, latest end first. */
  private readonly sources: readonly number[][];
  /** The number of distinct values. */
  readonly values: number;

  constructor(private readonly effects: readonly Effect[]) {
    this.values =
      1 +
      effects.reduce((highest, { needs, not, gives }) => Math.max(highest, needs, not, gives), -1);
    this.toldUntil = new Float64Array(this.values).fill(-Infinity);
    this.soughtFrom = new Float64Array(this.values).fill(-Infinity);
    this.sources = Array.from({ length: this.values }, () => []);
    for (const [operation, effect] of effects.entries()) {
      const { needs, not, gives, begun, ended, isSure } = effect;
      for (const value of [needs, not])
        if (value >= 0) this.toldUntil[value] = Math.max(this.toldUntil[value]!, ended);
      if (needs !== ANY && isSure)
        this.soughtFrom[needs] = Math.max(this.soughtFrom[needs]!, begun);
      if (!isReader(effect)) this.sources[gives]!.push(operation);
    }
    for (const writers of this.sources)
      writers.sort((a, b) => effects[b]!.ended - effects[a]!.ended);
  }

  /** Returns the value, or UNOBSERVED_VALUE if no remaining operation can distinguish it. */
  known(value: number, currentLine: number): number {
    return value >= 0 && this.toldUntil[value]! > currentLine ? value : OTHER;
  }

  /**
   * Returns true if a future operation must read this value and no remaining write can restore it
   * once it is overwritten.
   */
  isLost(value: number, applied: readonly number[], currentLine: number): boolean {
    if (value < 0 || this.soughtFrom[value]! <= currentLine) return false;
    for (const operation of this.sources[value]!) {
      if (this.effects[operation]!.ended < currentLine) return true;
      if (!applied.includes(operation)) return false;
    }
    return true;
  }
}
