/** Completes the outcome of an unfinished ordinary search with a proof on sets. */
import { sumCoverage } from '../../coverage/coverage.js';
import type { Coverage } from '../../coverage/coverage.js';
import { missingFieldsOf } from '../../fields/missing-fields.js';
import type { Frontier } from '../../frontier.js';
import type { SearchOutcome } from '../../search.js';
import type { Proof } from './set-search.js';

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
