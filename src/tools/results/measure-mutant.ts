/** Finds the bounds that expose a mutant, and checks that it has the effect that it declares. */

import { type KnownLength, type Mutant, synodWith } from '../../../model/mutants/mutant.js';
import { registerWith } from '../../../model/mutants/register-mutants.js';
import { PROPERTIES } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import { explore } from '../../engine/paxos/engine.js';

const MAX_BALLOTS = 4;
const VALUES = 2;

/** Selects the properties that confirm each declared effect or, for a safe variant, refute it. */
const IS_RELEVANT: Readonly<Record<Mutant['breaks'], (property: Property) => boolean>> = {
  agreement: ({ name }) => name === 'Agreement',
  validity: ({ name }) => name === 'Validity',
  progress: ({ name }) => name === 'FreshBallotDecides',
  invariant: ({ kind }) => kind !== 'possibility',
  nothing: () => true,
};

function measureAt(mutant: Mutant, acceptors: number, ballots: number): KnownLength {
  const { properties } = explore(synodWith(mutant, acceptors, ballots, VALUES), {
    properties: PROPERTIES.filter(IS_RELEVANT[mutant.breaks]),
  });
  const violation = properties.find(({ run, holds }) => holds === false && run !== undefined);
  return {
    id: mutant.id,
    acceptors,
    ballots,
    values: VALUES,
    length: violation?.run?.transitions.length ?? null,
    ...(violation !== undefined && violation.name !== 'Agreement' && { property: violation.name }),
  };
}

/**
 * Returns the counterexample length with three acceptors and the fewest ballots. If a single
 * acceptor exposes the bug too, that result comes first.
 */
export function measureLengths(mutant: Mutant): KnownLength[] {
  const declaration = `${mutant.id} declares breaks: '${mutant.breaks}'`;
  if (mutant.breaks === 'nothing') {
    const result = measureAt(mutant, 3, 3);
    if (result.length === null) return [result];
    throw new Error(`${declaration}, but violates ${result.property ?? 'Agreement'}.`);
  }
  for (let ballots = 1; ballots <= MAX_BALLOTS; ballots++) {
    const result = measureAt(mutant, 3, ballots);
    if (result.length === null) continue;
    // A single acceptor has only one quorum.
    if (mutant.quorums !== undefined) return [result];
    return [measureAt(mutant, 1, ballots), result].filter(({ length }) => length !== null);
  }
  throw new Error(
    `${declaration}, but has no such counterexample with 3 acceptors and ${MAX_BALLOTS} ballots. ` +
      'Correct the mutant, or give its bounds in model/mutants/known-lengths.ts.',
  );
}

/** Returns the fewest ballots in which a register with this bug is unsafe. */
export function measureRegisterBallots(mutant: Mutant): number {
  for (const ballots of [2, 3])
    if (explore(registerWith(mutant, 3, ballots)).verdict === 'unsafe') return ballots;
  throw new Error(
    `${mutant.id} does not make a register unsafe in 3 ballots. If registers cannot express the ` +
      'bug, add it to INEXPRESSIBLE_IDS in model/mutants/register-mutants.ts.',
  );
}
