import { describe, expect, it } from 'vitest';
import { REGISTER_MUTANTS, registerWith } from '../../model/mutants/register-mutants.js';
import { REGISTER_PROPERTIES, propertyNamed } from '../../model/properties/invariants.js';
import { register } from '../../model/register.js';
import type { Synod } from '../../model/synod.js';
import { explore as exploreByLibrary } from '../index.js';
import { explore } from './engine.js';
import { explore as toy } from './toy.js';

const mutant = (id: string) => REGISTER_MUTANTS.find((one) => one.id === id)!;
const lengthsIn = (protocol: Synod, properties = REGISTER_PROPERTIES): Map<string, number> =>
  new Map(
    explore(protocol, { symmetry: 'none', exhaust: true, properties }).properties.flatMap(
      ({ name, run }) => (run === undefined ? [] : [[name, run.transitions.length]]),
    ),
  );

describe('registers: the packed engine and the toy', () => {
  it('count as TLC does (A=3 B=2): 1,777 states at depth 17', () => {
    const expected = { distinct: 1777, depth: 17 };
    expect(toy(register(3, 2), [])).toMatchObject(expected);
    expect(explore(register(3, 2), { symmetry: 'none' })).toMatchObject({
      ...expected,
      verdict: 'conforms',
    });
  });

  it.each([
    [undefined, 78_425],
    ['H11', 225_413],
  ] as const)('count as TLC does (A=3 B=3), and no update is lost: %s', (id, distinct) => {
    const protocol = id === undefined ? register(3, 3) : registerWith(mutant(id), 3, 3);
    expect(
      explore(protocol, { symmetry: 'none', properties: [propertyNamed('NoLostUpdate')!] }),
    ).toMatchObject({ distinct, depth: 25, verdict: 'conforms' });
  });

  // With two acceptors a few of them reach many states.
  const acceptorsOf = (id: string): number =>
    ['A5', 'A13', 'A21', 'D3', 'D4', 'H4', 'P11', 'C3', 'C5'].includes(id) ? 1 : 2;
  it.each(
    REGISTER_MUTANTS.map(({ id }) => id).filter(
      (_, at) => process.env.PAXCHECK_SLOW !== undefined || at % 3 === 0,
    ),
  )('find the same, after as many actions: %s (A=1 or 2, B=2)', (id) => {
    const protocol = registerWith(mutant(id), acceptorsOf(id), 2);
    const invariants = REGISTER_PROPERTIES.filter(({ kind }) => kind !== 'possibility');
    const slow = toy(protocol, invariants);
    const fast = explore(protocol, { symmetry: 'none', exhaust: true, properties: invariants });
    expect([fast.distinct, fast.depth]).toEqual([slow.distinct, slow.depth]);
    expect(lengthsIn(protocol, invariants)).toEqual(slow.shortest);
  });
});

it('the library explores them as any cluster, and looks at one of their properties (A=2 B=2)', () => {
  const properties = REGISTER_PROPERTIES.filter(({ name }) => name === 'SafeOrigin');
  expect(
    exploreByLibrary(register(2, 2), { properties }).properties.map(({ name, holds }) => [
      name,
      holds,
    ]),
  ).toEqual([['SafeOrigin', true]]);
});

describe('registers: names', () => {
  it('acceptors may be exchanged, values may not: each is a ballot', () => {
    const { verdict, merged, distinct } = explore(register(3, 2));
    expect([verdict, merged, distinct < 1777]).toEqual([
      'conforms',
      { acceptors: true, values: false },
      true,
    ]);
  });
});
