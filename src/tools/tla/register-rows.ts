/**
 * The TLC queries for registers: the reference protocol, and every mutant with the fewest ballots
 * that expose it.
 */

import type { Mutant } from '../../../model/mutants/mutant.js';
import {
  ballotsForRegisterMutant,
  REGISTER_MUTANTS,
} from '../../../model/mutants/register-mutants.js';
import { REGISTER_INVARIANTS } from '../../../model/properties/register.js';
import { mutantsInTla, registerOverrides } from './mutants.js';
import type { TlcQuery, NamedQuery } from './query.js';

type RegisterBounds = readonly [acceptors: number, ballots: number];

const REFERENCE_BOUNDS: readonly RegisterBounds[] = [
  [2, 2],
  [2, 3],
  [3, 2],
  [3, 3],
  [4, 2],
];
const SYMMETRIC_BOUNDS: readonly RegisterBounds[] = [
  [3, 3],
  [5, 2],
];

const INVARIANTS = REGISTER_INVARIANTS.map(({ name }) => name);

const registerQuery = (
  [acceptors, ballots]: RegisterBounds,
  queryFields: Partial<TlcQuery> = {},
): TlcQuery => ({
  module: 'Register',
  isRegister: true,
  acceptors,
  ballots,
  values: ballots,
  invariants: INVARIANTS,
  ...queryFields,
});

const referenceRow = (bounds: RegisterBounds, symmetric: boolean): NamedQuery => ({
  name: `Register (${bounds.join()})${symmetric ? ' up to renaming' : ''}`,
  query: registerQuery(bounds, symmetric ? { symmetric } : {}),
});

function mutantRow(
  { id, breaks }: Mutant,
  ballots: number,
  overridesByMutant: ReturnType<typeof registerOverrides>,
): NamedQuery {
  const operators = overridesByMutant.get(id);
  const queryFields = {
    module: operators?.module ?? 'Register',
    // In mutants A19 and A20, an acceptor treats ballots from the leader on its own node specially,
    // so acceptors are not interchangeable.
    symmetric: id !== 'A19' && id !== 'A20',
    invariants:
      id === 'C1' ? ['AppliedOnce'] : breaks === 'agreement' ? ['NoLostUpdate'] : INVARIANTS,
    mutant: { id, ...(operators && { overrides: operators }) },
  };
  return {
    name: `Register ${id} (3,${ballots})`,
    query: registerQuery([3, ballots], queryFields),
  };
}

export function registerRows(): NamedQuery[] {
  const overridesByMutant = registerOverrides();
  return [
    ...REFERENCE_BOUNDS.map((bounds) => referenceRow(bounds, false)),
    ...SYMMETRIC_BOUNDS.map((bounds) => referenceRow(bounds, true)),
    ...mutantsInTla(REGISTER_MUTANTS, overridesByMutant).map((mutant) =>
      mutantRow(mutant, ballotsForRegisterMutant(mutant), overridesByMutant),
    ),
  ];
}
