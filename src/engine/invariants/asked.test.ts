import { describe, expect, it } from 'vitest';
import { PROPERTIES, propertyNamed } from '../../../model/properties/invariants.js';
import type {
  Possibility,
  StateInvariant,
  StepInvariant,
} from '../../../model/properties/properties.js';
import { synod } from '../../../model/synod.js';
import { explore } from '../engine.js';
import { walk } from '../random-walk.js';
import { explore as toy } from '../toy.js';

const text = { formula: '', sentence: '', source: '' };
/** False of the reference, and tells values apart: with the two values merged, the one never seen would be missed. */
const neverSecond: StateInvariant = {
  ...text,
  name: 'NeverSecond',
  kind: 'state',
  holds: (_protocol, { accepts }) => accepts.every(({ value }) => value !== 1),
  because: () => 'the second value',
};
const allPromise: Possibility = {
  ...text,
  name: 'AllPromise',
  kind: 'possibility',
  holds: (_protocol, { acceptors }) =>
    acceptors.every(({ history }) => history.promises.length === 2),
};
const noVoteReported: StepInvariant = {
  ...text,
  name: 'NoVoteReported',
  kind: 'step',
  symmetric: true,
  holds: (_before, { replies }) =>
    replies.every((reply) => reply.kind !== 'promise' || reply.vote === null),
  because: () => 'a vote',
};
const OWN = [neverSecond, allPromise, noVoteReported];

describe("properties of one's own", () => {
  const protocol = synod(2, 2, 2);
  const expected = Object.fromEntries(toy(protocol, OWN).shortest);

  it('are found by the search, the sweep and the toy after as many actions (A=2 B=2 V=2)', () => {
    expect(Object.keys(expected).sort()).toEqual(['AllPromise', 'NeverSecond', 'NoVoteReported']);
    for (const sweep of [true, false]) {
      const { properties, verdict, merged } = explore(protocol, { properties: OWN, sweep });
      expect([verdict, merged]).toEqual(['deviates', { acceptors: false, values: false }]);
      expect(properties.map(({ name, holds }) => [name, holds])).toEqual([
        ['NeverSecond', false],
        ['AllPromise', true],
        ['NoVoteReported', false],
      ]);
      for (const { name, run } of properties)
        if (run !== undefined)
          expect([name, run.transitions.length]).toEqual([name, expected[name]]);
    }
  });

  it('leave states merged if they say that they are symmetric (A=2 B=2 V=2)', () => {
    const { merged, properties } = explore(protocol, { properties: [noVoteReported] });
    expect([merged, properties[0]?.run?.transitions.length]).toEqual([
      { acceptors: true, values: true },
      expected.NoVoteReported,
    ]);
  });

  it('are not claimed to hold where an exploration leaves out what they may ask for', () => {
    expect(explore(protocol, { properties: [allPromise], reduce: true }).properties).toEqual([
      { name: 'AllPromise', kind: 'possibility', holds: null },
    ]);
  });

  it('are found in random runs, too', () => {
    expect(
      walk(protocol, { runs: 50, depth: 30, seed: 1, properties: OWN }).properties.flatMap(
        ({ name, holds }) => (OWN.some((own) => own.name === name) ? [holds] : []),
      ),
    ).toEqual([false, true, false]);
  });

  it('may not take the name of another', () => {
    expect(() =>
      explore(protocol, { properties: [{ ...neverSecond, name: 'Agreement' }] }),
    ).toThrow('two properties are called Agreement');
  });

  it('may have a name that every object knows something by', () => {
    expect(
      explore(protocol, { properties: [{ ...neverSecond, name: 'constructor' }] }).properties.map(
        ({ name, because }) => [name, because],
      ),
    ).toEqual([['constructor', 'the second value']]);
  });

  it('are told that a step shows only what its acceptor says', () => {
    const looksFurther: StepInvariant = {
      ...noVoteReported,
      holds: (before) => before.accepts.length === 0,
    };
    expect(() => explore(protocol, { properties: [looksFurther] })).toThrow('not "accepts"');
  });

  it('come after those of the model, whose order stays', () => {
    expect(
      explore(protocol, {
        properties: [neverSecond, propertyNamed('Agreement')!, PROPERTIES[0]!],
      }).properties.map(({ name }) => name),
    ).toEqual(['TypeOK', 'Agreement', 'NeverSecond']);
  });
});
