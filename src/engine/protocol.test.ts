import { describe, expect, it } from 'vitest';
import { consensusProtocol } from '../../model/refinement/consensus.js';
import { votingProtocol } from '../../model/refinement/voting.js';
import { majorities } from '../../model/quorum.js';
import type { Protocol } from '../../model/protocol.js';
import { exploreProtocol } from './protocol.js';

/** Each of some nodes says yes once, or no once; all that said yes may go on once everybody has spoken. */
interface Round {
  readonly said: readonly (null | 'yes' | 'no')[];
}
type Speech = { readonly kind: 'yes' | 'no'; readonly node: number };

const swap =
  (one: number, other: number) =>
  ({ said }: Round): Round => ({
    said: said.map((_, at) => said[at === one ? other : at === other ? one : at]!),
  });

const round = (
  nodes: number,
  parts: Partial<Protocol<Round, Speech>> = {},
): Protocol<Round, Speech> => ({
  initial: { said: Array.from({ length: nodes }, () => null) },
  next: ({ said }) =>
    said.flatMap((word, node) =>
      word === null
        ? (['yes', 'no'] as const).map((kind) => ({
            action: { kind, node },
            next: { said: said.map((old, at) => (at === node ? kind : old)) },
          }))
        : [],
    ),
  properties: [
    { name: 'SomebodyIsSilent', kind: 'state', holds: ({ said }) => said.includes(null) },
    {
      name: 'AllAgree',
      kind: 'possibility',
      holds: ({ said }) => said.every((word) => word === 'yes'),
    },
    {
      name: 'NoAfterNo',
      kind: 'step',
      holds: ({ said }, { action }) => action.kind === 'yes' || !said.includes('no'),
    },
  ],
  ...parts,
});

describe("a protocol of one's own", () => {
  it('has 3^N states, 2 N 3^(N-1) steps, and shortest runs to what breaks (N=3)', () => {
    const { distinct, depth, transitions, complete, verdict, properties } = exploreProtocol(
      round(3),
    );
    expect({ distinct, depth, transitions, complete, verdict }).toEqual({
      distinct: 27,
      depth: 4,
      transitions: 54,
      complete: true,
      verdict: 'unsafe',
    });
    expect(
      properties.map(({ name, holds, run }) => [name, holds, run?.transitions.length]),
    ).toEqual([
      ['SomebodyIsSilent', false, 3],
      ['AllAgree', true, 3],
      ['NoAfterNo', false, 2],
    ]);
    expect(properties[1]?.run?.transitions.at(-1)).toEqual({
      action: { kind: 'yes', node: 2 },
      next: { said: ['yes', 'yes', 'yes'] },
    });
  });

  it('has as many classes as there are ways to share N nodes among three words, if nodes are exchanged: (N+1)(N+2)/2 (N=4)', () => {
    const merged = exploreProtocol(round(4, { exchanges: [swap(0, 1), swap(1, 2), swap(2, 3)] }));
    const plain = exploreProtocol(round(4));
    expect([merged.distinct, plain.distinct]).toEqual([15, 81]);
    const lengths = ({ properties }: typeof plain) =>
      properties.map(({ name, holds, run }) => [name, holds, run?.transitions.length]);
    expect(lengths(merged)).toEqual(lengths(plain));
  });

  it('conforms if nothing breaks, deviates if what must be possible is not, and is inconclusive beyond a limit', () => {
    const only = (...properties: Protocol<Round, Speech>['properties']) => round(3, { properties });
    expect(exploreProtocol(only()).verdict).toBe('conforms');
    expect(
      exploreProtocol(only({ name: 'Never', kind: 'possibility', holds: () => false })).verdict,
    ).toBe('deviates');
    expect(
      exploreProtocol(only({ name: 'Always', kind: 'state', holds: () => true }), {
        maxStates: 10,
      }),
    ).toMatchObject({ verdict: 'inconclusive', complete: false, properties: [{ holds: null }] });
    expect(exploreProtocol(only(), { maxStates: 27 }).complete).toBe(true);
  });

  it('may not exchange names that it tells apart, in a property or in a step', () => {
    const exchanges = [swap(0, 1)];
    expect(() =>
      exploreProtocol(
        round(2, {
          exchanges,
          properties: [
            { name: 'FirstSaysNo', kind: 'state', holds: ({ said }) => said[0] !== 'yes' },
          ],
        }),
      ),
    ).toThrow('exchanges[0] exchanges names that are told apart: FirstSaysNo');
    const obedient = round(2, {
      exchanges,
      properties: [],
      next: (state) =>
        round(2)
          .next(state)
          .filter(({ action }) => action.node === 0 || action.kind === 'yes'),
    });
    expect(() => exploreProtocol(obedient)).toThrow('what can happen next');
  });

  it('has states of plain data: two sets would look alike', () => {
    const sets: Protocol<{ readonly seen: ReadonlySet<number> }, string> = {
      initial: { seen: new Set() },
      next: ({ seen }) => [{ action: 'see', next: { seen: new Set([...seen, seen.size]) } }],
      properties: [],
    };
    expect(() => exploreProtocol(sets)).toThrow('not Set in seen');
  });
});

describe('protocols of the model', () => {
  it('Consensus: V + 1 states', () => {
    expect(exploreProtocol(consensusProtocol(3))).toMatchObject({
      distinct: 4,
      depth: 2,
      verdict: 'conforms',
    });
  });

  it("Voting: TLC's number of states (A=3 B=2 V=2)", () => {
    expect(
      exploreProtocol(votingProtocol({ ballots: 2, values: 2, quorums: majorities(3) })),
    ).toMatchObject({ distinct: 599, depth: 11, verdict: 'conforms' });
  });
});
