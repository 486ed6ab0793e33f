/**
 * Evaluates a property on lazy records, so that it gives the answer that plain data would get, and
 * the records compute every field that this answer depends on. lazy-records.test.ts tries each way
 * of reading a state in each kind of search.
 */

import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { ProtocolProperty, ProtocolStep } from '../../../../model/protocol.js';
import { evaluate, stepTo } from '../properties.js';
import { Attempt } from './lazy-records.js';

type Action = NodeAction<unknown>;
type Property = ProtocolProperty<ClusterState, Action>;

/** Lazy records. Only a step invariant has a step. */
export type LazyArguments = readonly [state: object, step?: object];

export type Outcome = boolean | { readonly error: unknown };

export function outcomeOf(holds: () => boolean): Outcome {
  try {
    return holds();
  } catch (error) {
    return { error };
  }
}

function attempted(property: Property, args: LazyArguments, attempt: Attempt): Outcome {
  const state = attempt.show(args[0]) as ClusterState;
  const step = attempt.show(args[1]) as ProtocolStep<ClusterState, Action> | undefined;
  return outcomeOf(() => evaluate(property, state, step ?? stepTo(state)));
}

export const areAlike = (left: Outcome, right: Outcome): boolean =>
  typeof left === 'object' ? typeof right === 'object' : left === right;

export function answerOf(outcome: Outcome): boolean {
  if (typeof outcome === 'object') throw outcome.error;
  return outcome;
}

/** `assertIntact` runs between the calls, because a second `reverse` would undo the first. */
export function evaluateLazily(
  property: Property,
  makeArguments: () => LazyArguments,
  assertIntact?: () => void,
): boolean {
  const args = makeArguments();
  let first: Outcome | undefined;
  let last: Outcome;
  let check: Attempt;
  // Getters come first: a record that they have read in full is plain from then on, and can be cloned.
  do {
    const outcome = attempted(property, args, new Attempt('getters'));
    first ??= outcome;
    assertIntact?.();
    check = new Attempt('proxies');
    last = attempted(property, args, check);
  } while (check.mustRepeat);
  if (areAlike(first, last)) return answerOf(first);
  // Either the getters have misled the property, or it remembers its calls and only the first counts.
  const isRepeatable =
    areAlike(last, attempted(property, args, new Attempt('proxies'))) &&
    areAlike(first, attempted(property, makeArguments(), new Attempt('getters')));
  return answerOf(isRepeatable ? last : first);
}
