import { describe, expect, it } from 'vitest';
import { REGISTER_MUTANTS, registerWith } from '../../../model/mutants/register-mutants.js';
import { REGISTER_PROPERTIES, propertyNamed } from '../../../model/properties/invariants.js';
import { register } from '../../../model/register.js';
import type { Synod } from '../../../model/synod.js';
import { explore as exploreByLibrary } from '../../index.js';
import { explore as exploreReference } from '../reference-explorer.js';
import { explore } from './engine.js';

const findMutant = (id: string) => REGISTER_MUTANTS.find((candidate) => candidate.id === id)!;
const counterexampleLengths = (
  protocol: Synod,
  properties = REGISTER_PROPERTIES,
): Map<string, number> =>
  new Map(
    explore(protocol, { symmetry: 'none', exhaust: true, properties }).properties.flatMap(
      ({ name, run }) => (run === undefined ? [] : [[name, run.transitions.length]]),
    ),
  );

describe('register: the engine and the reference implementation', () => {
  it("both match TLC's count (A=3 B=2): 1,777 states at depth 17", () => {
    const expected = { distinct: 1777, depth: 17 };
    expect(exploreReference(register(3, 2), [])).toMatchObject(expected);
    expect(explore(register(3, 2), { symmetry: 'none' })).toMatchObject({
      ...expected,
      verdict: 'conforms',
    });
  });

  it.each([
    [undefined, 78_425],
    ['H11', 225_413],
  ] as const)(
    "the engine matches TLC's count (A=3 B=3), and no update is lost: %s",
    (id, distinct) => {
      const protocol = id === undefined ? register(3, 3) : registerWith(findMutant(id), 3, 3);
      expect(
        explore(protocol, { symmetry: 'none', properties: [propertyNamed('NoLostUpdate')!] }),
      ).toMatchObject({ distinct, depth: 25, verdict: 'conforms' });
    },
  );

  // Returns the number of acceptors with which to check a mutant. The listed mutants get one
  // acceptor, because they have too many states with two.
  const acceptorCountFor = (id: string): number =>
    ['A5', 'A13', 'A21', 'D3', 'D4', 'H4', 'P11', 'C3', 'C5'].includes(id) ? 1 : 2;
  it.each(REGISTER_MUTANTS.map(({ id }) => id))(
    'both find the same states and counterexample lengths: %s (A=1 or 2, B=2)',
    (id) => {
      const protocol = registerWith(findMutant(id), acceptorCountFor(id), 2);
      const invariants = REGISTER_PROPERTIES.filter(({ kind }) => kind !== 'possibility');
      const referenceResult = exploreReference(protocol, invariants);
      const engineResult = explore(protocol, {
        symmetry: 'none',
        exhaust: true,
        properties: invariants,
      });
      expect([engineResult.distinct, engineResult.depth]).toEqual([
        referenceResult.distinct,
        referenceResult.depth,
      ]);
      expect(counterexampleLengths(protocol, invariants)).toEqual(referenceResult.shortestLengths);
    },
  );
});

it('the library explores a register and checks a single register property (A=2 B=2)', () => {
  const properties = REGISTER_PROPERTIES.filter(({ name }) => name === 'SafeOrigin');
  expect(
    exploreByLibrary(register(2, 2), { properties }).properties.map(({ name, holds }) => [
      name,
      holds,
    ]),
  ).toEqual([['SafeOrigin', true]]);
});

describe('register: symmetry', () => {
  it('acceptors are interchangeable, but values are not, because each stands for a ballot', () => {
    const { verdict, merged, distinct } = explore(register(3, 2));
    expect([verdict, merged, distinct < 1777]).toEqual([
      'conforms',
      { acceptors: true, values: false },
      true,
    ]);
  });
});
