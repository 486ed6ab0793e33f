/** The interface between a role's conditions and the table builder, and helpers for the conditions. */

import type { Vote } from '../../../model/types.js';
import type { Prohibition, Requirement, VectorFile } from './format.js';
import type { Notation } from './notation.js';
import {
  type Input,
  type Output,
  type SlotVote,
  type TestCase,
  AWKWARD_VALUES,
  LONG_WORD,
  NOOP,
} from './steps.js';

/**
 * The conditions on one output, among the events of one case. The builder merges the conditions
 * from all cases, so an output must have the same requirements, in the same order, in every case.
 */
export interface OutputConditions {
  readonly output: Output;
  readonly facts: readonly string[];
  readonly needs: readonly Requirement[];
  readonly notAfter: readonly Prohibition[];
}

export interface Role extends Pick<
  VectorFile,
  'init' | 'ignored' | 'unlisted' | 'limits' | 'promiseSlots'
> {
  readonly notation: Notation;
  /** The number of own ballots that the table covers. Absent if the implementation picks none. */
  readonly ownBallotCount?: number;
  /** The kinds of output that answer a rival, and so open no ballot. */
  readonly replyKinds?: readonly string[];
  /** Returns the names, besides its own, that count as seen once the input has been given. */
  readonly factsOf: (input: Input) => readonly string[];
  /** Returns the conditions of at least every output that can be legal in the case. */
  readonly conditionsOf: (testCase: TestCase) => readonly OutputConditions[];
}

const VALUES: readonly string[] = [
  'x',
  'y',
  'z',
  'w',
  NOOP,
  ...Object.values(AWKWARD_VALUES),
  LONG_WORD,
];

/** Returns the number by which the model's guards know a value. */
export function valueIndex(value: string): number {
  const index = VALUES.indexOf(value);
  if (index < 0) throw new Error(`test vectors have no value ${JSON.stringify(value)}`);
  return index;
}

export const toModelVote = ({ ballot, value }: SlotVote): Vote => ({
  ballot,
  value: valueIndex(value),
});

/** Returns the first item for each key. */
export function distinctBy<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  const itemByKey = new Map<string, T>();
  for (const item of items) if (!itemByKey.has(keyOf(item))) itemByKey.set(keyOf(item), item);
  return [...itemByKey.values()];
}
