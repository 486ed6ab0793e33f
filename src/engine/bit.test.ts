import { describe, expect, it } from 'vitest';
import { bitRegister } from '../../model/bit.js';
import { synodWith } from '../../model/mutants/mutant.js';
import type { Mutant } from '../../model/mutants/mutant.js';
import {
  REGISTER_MUTANTS,
  ballotsFor,
  registerWith,
} from '../../model/mutants/register-mutants.js';
import { propertiesOf } from '../../model/properties/invariants.js';
import type { Synod } from '../../model/synod.js';
import { explore } from './engine.js';
import { explore as toy } from './toy.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const acceptors = REGISTER_MUTANTS.filter(
  ({ machine, id }) =>
    machine !== undefined &&
    (SLOW || ballotsFor({ id, breaks: 'agreement' } as Mutant) === 2 || id === 'A9'),
);

/** The verdict, and the length of the run that loses an update. */
function lossIn(protocol: Synod): readonly [verdict: string, length: number | undefined] {
  const { verdict, properties } = explore(protocol, { properties: [] });
  return [verdict, properties.find(({ holds }) => holds === false)?.run?.transitions.length];
}

describe('a register of one bit', () => {
  it.each(
    acceptors.map(
      (mutant) =>
        [mutant.id, SLOW || mutant.breaks !== 'nothing' ? ballotsFor(mutant) : 2, mutant] as const,
    ),
  )(
    'loses an update where a register of any values does, after as many actions: %s (A=3 B=%i)',
    (id, ballots, mutant) => {
      // A value that is known by its ballot cannot come with the number of another.
      const expected = id === 'A9' ? ['unsafe', 17] : lossIn(registerWith(mutant, 3, ballots));
      expect(lossIn(synodWith(mutant, 3, ballots, 2, bitRegister(3, ballots)))).toEqual(expected);
    },
  );

  it.each(['A2', 'A7', 'H11'])('is explored by the toy as by the engine: %s (A=2 B=2)', (id) => {
    const protocol = synodWith(
      REGISTER_MUTANTS.find((mutant) => mutant.id === id)!,
      2,
      2,
      2,
      bitRegister(2, 2),
    );
    const invariants = propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility');
    const [slow, fast] = [
      toy(protocol, invariants),
      explore(protocol, { symmetry: 'none', exhaust: true, properties: invariants }),
    ];
    expect([fast.distinct, fast.depth]).toEqual([slow.distinct, slow.depth]);
    expect(
      new Map(
        fast.properties.flatMap(({ name, run }) =>
          run === undefined ? [] : [[name, run.transitions.length]],
        ),
      ),
    ).toEqual(slow.shortest);
  });
});
