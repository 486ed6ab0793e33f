import { describe, expect, it } from 'vitest';
import { allMutants, mutantsOfProtocol, requireCataloguedMutant } from './mutant-catalogue.js';
import {
  ALL_PROTOCOL_NAMES,
  defaultBounds,
  impliedProtocol,
  largerBoundsHint,
} from './protocols.js';

describe('the catalogue of mutants', () => {
  it('lists every id of every protocol exactly once', () => {
    const ids = new Set(ALL_PROTOCOL_NAMES.flatMap(mutantsOfProtocol).map(({ id }) => id));
    expect(allMutants().map(({ id }) => id)).toEqual([...ids]);
  });

  it.each([
    ['A1', 'synod'],
    ['C3', 'register'],
    ['M8', 'multi'],
    ['M12', 'reconfiguration'],
    ['F2', 'fast'],
  ])('assigns %s to the protocol %s, as explore does', (id, protocol) => {
    expect(requireCataloguedMutant(id).protocol).toBe(protocol);
    expect(impliedProtocol({ protocol: 'synod', mutant: id }) ?? 'synod').toBe(protocol);
  });

  it.each([
    ['adopts-most-up-to-date', { invariant: 'Agreement', length: 12 }],
    ['M10', { invariant: 'ExecutedInOrder', length: 3 }],
  ])('model-checks %s with the general model checker', { tags: 'long' }, (id, violation) => {
    expect(requireCataloguedMutant(id).check()).toMatchObject({ isAsExpected: true, violation });
  });

  it('rejects an unknown id, and an id of another protocol', () => {
    expect(() => requireCataloguedMutant('Z9')).toThrow('There is no mutant Z9.');
    expect(() => requireCataloguedMutant('A1', 'execution')).toThrow('has no mutant A1.');
  });
});

describe('the hint about larger bounds', () => {
  it('names each bound that is too small', () => {
    expect(largerBoundsHint('fast', 'F2', { acceptors: 3, ballots: 2 }, 'conforms')).toBe(
      'The bug needs larger bounds. Use --acceptors 4 to expose it.',
    );
    expect(largerBoundsHint('synod', 'D6', { acceptors: 2, ballots: 3 }, 'deviates')).toContain(
      '--acceptors 3 --ballots 4 ',
    );
  });

  it('is absent if the bug was found, the search was incomplete or the mutant is safe', () => {
    expect(largerBoundsHint('fast', 'F2', { acceptors: 3 }, 'unsafe')).toBeUndefined();
    expect(largerBoundsHint('fast', 'F2', { acceptors: 3 }, 'inconclusive')).toBeUndefined();
    expect(largerBoundsHint('synod', 'A23', { ballots: 1 }, 'deviates')).toBeUndefined();
    expect(largerBoundsHint('synod', 'H1', { ballots: 1 }, 'conforms')).toBeUndefined();
  });

  it('is never given in the default bounds', () => {
    for (const { protocol, id } of ALL_PROTOCOL_NAMES.flatMap(mutantsOfProtocol))
      expect(
        largerBoundsHint(protocol, id, defaultBounds(protocol, id), 'conforms'),
      ).toBeUndefined();
  });
});
