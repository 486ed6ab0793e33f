import { describe, expect, it } from 'vitest';
import { bitRegister } from '../../../model/bit-register.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import {
  REGISTER_MUTANTS,
  ballotsForRegisterMutant,
  registerWith,
} from '../../../model/mutants/register-mutants.js';
import { propertiesOf } from '../../../model/properties/invariants.js';
import type { Synod } from '../../../model/synod.js';
import { explore as exploreReference } from '../reference-explorer.js';
import { explore } from './engine.js';

const acceptorMutants = REGISTER_MUTANTS.filter(({ machine }) => machine !== undefined);

/** Returns the verdict and the length of the counterexample that loses an update. */
function findLostUpdate(protocol: Synod): readonly [verdict: string, length: number | undefined] {
  const { verdict, properties } = explore(protocol, { properties: [] });
  return [verdict, properties.find(({ holds }) => holds === false)?.run?.transitions.length];
}

describe('a one-bit register', () => {
  it.each(
    acceptorMutants.map((mutant) => [mutant.id, ballotsForRegisterMutant(mutant), mutant] as const),
  )(
    'loses an update after as many actions as a general register: %s (A=3 B=%i)',
    (id, ballots, mutant) => {
      // Mutant A9 is a special case: its promises report a vote under the promised ballot instead
      // of the vote's own ballot. The general register model cannot express that bug, because it
      // identifies each value by its ballot.
      const expected =
        id === 'A9' ? ['unsafe', 17] : findLostUpdate(registerWith(mutant, 3, ballots));
      expect(findLostUpdate(synodWith(mutant, 3, ballots, 2, bitRegister(3, ballots)))).toEqual(
        expected,
      );
    },
  );

  it.each(['A2', 'A7', 'H11'])(
    'gives the same results in the engine and the reference implementation: %s (A=2 B=2)',
    (id) => {
      const protocol = synodWith(
        REGISTER_MUTANTS.find((mutant) => mutant.id === id)!,
        2,
        2,
        2,
        bitRegister(2, 2),
      );
      const invariants = propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility');
      const [referenceResult, engineResult] = [
        exploreReference(protocol, invariants),
        explore(protocol, { symmetry: 'none', exhaust: true, properties: invariants }),
      ];
      expect([engineResult.distinct, engineResult.depth]).toEqual([
        referenceResult.distinct,
        referenceResult.depth,
      ]);
      expect(
        new Map(
          engineResult.properties.flatMap(({ name, run }) =>
            run === undefined ? [] : [[name, run.transitions.length]],
          ),
        ),
      ).toEqual(referenceResult.shortestLengths);
    },
  );
});
