/** Completes the outcome of an unfinished ordinary search with what the sets have found. */

import type { NodeNetwork } from '../../../../../model/nodes/types.js';
import { sumCoverage, type Coverage } from '../../coverage/coverage.js';
import { missingFieldsOf } from '../../fields/missing-fields.js';
import type { Frontier } from '../../frontier.js';
import { runUntil } from '../../pacer.js';
import type { SearchOutcome } from '../../search.js';
import type { MessageReduction } from '../../types.js';
import { NodeOrders } from '../orders/node-orders.js';
import type { Views } from '../views.js';
import type { Proof, Violation } from './set-search.js';

/** About a second. The search has been told to stop, so it must not take much longer. */
const MAX_LATE_SLICES = 100;

/** Keeps the ordinary search's counts, but turns a 0 into a 1 if the sets have done such a step. */
function mergedCoverage(ordinary: Coverage, ofSets: Coverage): Coverage {
  const sums = sumCoverage([ordinary, ofSets]);
  const counted = sumCoverage([
    ordinary,
    ofSets.map((row) => ({ ...row, taken: 0, effective: 0 })),
  ]);
  return sums.map((row, index) => ({
    ...row,
    taken: counted[index]!.taken || Math.min(1, row.taken),
    effective: counted[index]!.effective || Math.min(1, row.effective),
  }));
}

export function withProof<S, A>(
  outcome: SearchOutcome<S, A>,
  frontier: Frontier,
  proof: Proof,
): SearchOutcome<S, A> {
  const properties = outcome.properties.map((property, index) => ({
    ...property,
    holds: property.holds ?? !proof.unreachable.includes(index),
  }));
  return {
    ...outcome,
    verdict: properties.every(({ holds }) => holds) ? 'conforms' : 'deviates',
    properties,
    distinct: proof.distinct,
    complete: true,
    bytes: outcome.bytes + proof.bytes,
    coverage: mergedCoverage(outcome.coverage, proof.coverage),
    ...(outcome.missingFields && {
      missingFields: missingFieldsOf([...frontier.fieldUses(), ...proof.fieldUses]),
    }),
    orders: proof.orders,
  };
}

/**
 * Names a violation that lies beyond the search's limit. Sets keep one order of each object's keys,
 * so it is real only if neither the handlers nor the violation depend on that order.
 */
export function* withViolation<S, A>(
  outcome: SearchOutcome<S, A> & { readonly reduction: MessageReduction },
  network: NodeNetwork,
  views: Views,
  { violated, call }: Violation,
): Generator<undefined, SearchOutcome<S, A>> {
  const log = { isSample: false, callCount: 1, callAt: () => call, readsInbox: () => false };
  const orders = new NodeOrders(network, views, [log, views.calls], false);
  const mayGoOn = outcome.limit === 'states';
  let slices = 0;
  const keyOrder = yield* runUntil(
    orders.compareKeyOrders(),
    () => !mayGoOn && ++slices > MAX_LATE_SLICES,
  );
  // This has the search repeated, with each order as a state of its own.
  if (keyOrder === 'matters' && mayGoOn)
    return { ...outcome, orders: { keyOrder, inboxOrder: 'sampled' } };
  if (keyOrder === 'matters' || keyOrder === undefined) return outcome;
  const reduction = { ...outcome.reduction, violatedBeyondLimit: violated };
  return { ...outcome, reduction };
}
