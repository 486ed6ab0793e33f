/** Evaluates `within` and `choose`, which mark the limits that only keep a search finite. */

import { literalOf } from './text.js';
import type { NodeContext } from './types.js';

export class SearchBounds {
  /** How often `within` has returned false. A handler call met a bound if this grew during it. */
  timesMet = 0;
  /** The limits of those calls, and the `spare` with which all of them would have returned true. */
  readonly limitsMet = new Set<number>();
  neededSpare = 0;

  /** `spare` is added to every limit, so `Infinity` lifts the bounds. */
  constructor(public spare: number) {}

  readonly within: NodeContext['within'] = (amount, limit) => {
    // A comparison with `undefined` is false, and would disable the step in silence.
    if (!isNumber(amount) || !isNumber(limit))
      throw new TypeError(
        `within(amount, limit): expected two numbers, got ${literalOf(amount)} and ${literalOf(limit)}.`,
      );
    if (amount <= limit + this.spare) return true;
    this.timesMet++;
    this.limitsMet.add(limit);
    this.neededSpare = Math.max(this.neededSpare, Math.ceil(amount - limit));
    return false;
  };

  readonly choose: NodeContext['choose'] = (domain, read) => {
    const values = typeof domain === 'function' ? domain() : domain;
    if (!isList(values) || typeof (read as unknown) !== 'function')
      throw new TypeError(
        `choose(domain, read): expected a list and a function, got ${literalOf(values)} and ${literalOf(read)}.`,
      );
    return values;
  };
}

const isList = (value: unknown): boolean => Array.isArray(value);
const isNumber = (value: unknown): boolean => typeof value === 'number' && !Number.isNaN(value);
