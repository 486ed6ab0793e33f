import { describe, expect, it } from 'vitest';
import { PROPERTIES, propertyNamed } from '../../../../model/properties/invariants.js';
import type {
  Possibility,
  StateInvariant,
  StepInvariant,
} from '../../../../model/properties/properties.js';
import { synod } from '../../../../model/synod.js';
import { explore as exploreReference } from '../../reference-explorer.js';
import { walk } from '../../testing/walk.js';
import { explore } from '../engine.js';

const emptyDescription = { formula: '', sentence: '', source: '' };
/**
 * A custom invariant that the reference protocol violates. The invariant distinguishes values, so
 * value symmetry reduction would hide the violation.
 */
const neverProposesSecondValue: StateInvariant = {
  ...emptyDescription,
  name: 'NeverSecond',
  kind: 'state',
  holds: (_protocol, { accepts }) => accepts.every(({ value }) => value !== 1),
  because: () => 'the second value',
};
const allPromise: Possibility = {
  ...emptyDescription,
  name: 'AllPromise',
  kind: 'possibility',
  holds: (_protocol, { acceptors }) =>
    acceptors.every(({ history }) => history.promises.length === 2),
};
const noVoteReported: StepInvariant = {
  ...emptyDescription,
  name: 'NoVoteReported',
  kind: 'step',
  symmetric: true,
  holds: (_stateBefore, { replies }) =>
    replies.every((reply) => reply.kind !== 'promise' || reply.vote === null),
  because: () => 'a vote',
};
const CUSTOM_PROPERTIES = [neverProposesSecondValue, allPromise, noVoteReported];

describe('custom properties', () => {
  const protocol = synod(2, 2, 2);
  const expected = Object.fromEntries(
    exploreReference(protocol, CUSTOM_PROPERTIES).shortestLengths,
  );

  it('have equally long counterexamples in the search, sweep and reference implementation (A=2 B=2 V=2)', () => {
    expect(Object.keys(expected).sort()).toEqual(['AllPromise', 'NeverSecond', 'NoVoteReported']);
    for (const sweep of [true, false]) {
      const { properties, verdict, merged } = explore(protocol, {
        properties: CUSTOM_PROPERTIES,
        sweep,
      });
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

  it('keep symmetry reduction on if they are declared symmetric (A=2 B=2 V=2)', () => {
    const { merged, properties } = explore(protocol, { properties: [noVoteReported] });
    expect([merged, properties[0]?.run?.transitions.length]).toEqual([
      { acceptors: true, values: true },
      expected.NoVoteReported,
    ]);
  });

  it('stay unknown in a reduced exploration', () => {
    expect(explore(protocol, { properties: [allPromise], reduce: true }).properties).toEqual([
      { name: 'AllPromise', kind: 'possibility', holds: null },
    ]);
  });

  it('are also checked by random walks', () => {
    expect(
      walk(protocol, {
        runs: 50,
        depth: 30,
        seed: 1,
        properties: CUSTOM_PROPERTIES,
      }).properties.flatMap(({ name, holds }) =>
        CUSTOM_PROPERTIES.some((customProperty) => customProperty.name === name) ? [holds] : [],
      ),
    ).toEqual([false, true, false]);
  });

  it('cannot reuse the name of another property', () => {
    expect(() =>
      explore(protocol, { properties: [{ ...neverProposesSecondValue, name: 'Agreement' }] }),
    ).toThrow('Two properties are named Agreement');
  });

  it('can be named after an Object.prototype member', () => {
    expect(
      explore(protocol, {
        properties: [{ ...neverProposesSecondValue, name: 'constructor' }],
      }).properties.map(({ name, because }) => [name, because]),
    ).toEqual([['constructor', 'the second value']]);
  });

  it('see the whole cluster in a step invariant', () => {
    const readsClusterState: StepInvariant = {
      ...noVoteReported,
      holds: (stateBefore) => stateBefore.accepts.length === 0,
    };
    const { properties } = explore(protocol, { properties: [readsClusterState] });
    // One prepare, two promises, the proposal, and any further step.
    expect(properties[0]?.run?.transitions).toHaveLength(5);
  });

  it("are listed after the model's properties, which keep their order", () => {
    expect(
      explore(protocol, {
        properties: [neverProposesSecondValue, propertyNamed('Agreement')!, PROPERTIES[0]!],
      }).properties.map(({ name }) => name),
    ).toEqual(['TypeOK', 'Agreement', 'NeverSecond']);
  });
});
