/**
 * The TLC queries for replicated logs: the reference protocol, and every mutant at the smallest
 * bounds that expose it.
 */

import { BALLOTS_OF_LOG_MUTANTS, LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import { logOverrides } from './mutants.js';
import type { TlcQuery, NamedQuery } from './query.js';

type LogBounds = readonly [acceptors: number, ballots: number, slots: number, values: number];

const REFERENCE_BOUNDS: readonly LogBounds[] = [
  [2, 2, 2, 1],
  [2, 2, 2, 2],
  [3, 1, 3, 1],
  [3, 2, 2, 1],
];
const SYMMETRIC_BOUNDS: readonly LogBounds[] = [[3, 2, 2, 2]];

/** Builds a query. `values` is the number of values per slot. */
const logQuery = (
  [acceptors, ballots, slots, values]: LogBounds,
  overrides: Partial<TlcQuery> = {},
): TlcQuery => ({
  module: 'Log',
  acceptors,
  ballots,
  slots,
  values,
  invariants: ['Agreement'],
  ...overrides,
});

export function logRows(): NamedQuery[] {
  const overridesByMutant = logOverrides();
  const mutantBounds: LogBounds = [3, BALLOTS_OF_LOG_MUTANTS, 2, 2];
  return [
    ...REFERENCE_BOUNDS.map((bounds): NamedQuery => ({
      name: `Log (${bounds.join()})`,
      query: logQuery(bounds),
    })),
    ...SYMMETRIC_BOUNDS.map((bounds): NamedQuery => ({
      name: `Log (${bounds.join()}) up to renaming`,
      query: logQuery(bounds, { symmetric: true }),
    })),
    ...LOG_MUTANTS.flatMap(({ id }): NamedQuery[] => {
      const operators = overridesByMutant.get(id);
      return operators === undefined
        ? []
        : [
            {
              name: `Log ${id} (${mutantBounds.join()})`,
              query: logQuery(mutantBounds, {
                module: operators.module,
                symmetric: true,
                mutant: { id, overrides: operators },
              }),
            },
          ];
    }),
  ];
}
