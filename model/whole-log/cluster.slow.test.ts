import { expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { type WholeBounds, type WholeState, wholeCluster } from './cluster.js';
import { WHOLE_LOG_MUTANTS } from './mutants.js';

const SMALL_BOUNDS = { acceptors: 3, ballots: 2, length: 1 } as const;

it.each<[WholeBounds['stamp'], number]>([
  ['entry', 159],
  ['history', 669],
])('chosen logs agree in every state (A=3 B=2, one entry, %s): %i states', (stamp, states) => {
  expect(exploreProtocol(wholeCluster({ ...SMALL_BOUNDS, stamp }))).toMatchObject({
    verdict: 'conforms',
    distinct: states,
  });
});

const REQUIRED_RULES: readonly (readonly [
  without: NonNullable<WholeBounds['without']>,
  length: number,
  extraBounds: Partial<WholeBounds>,
])[] = [
  ['leader-has-quorum', 10, {}],
  ['vote-keeps-promise', 12, {}],
  ['adopts-most-up-to-date', 12, {}],
  ['vote-keeps-log', 13, {}],
  // Ballot 1 writes an entry to one acceptor (5 steps), which keeps it when it follows ballot 2 (4).
  // The others choose an entry of ballot 2 (3), and ballot 3 adopts and chooses the stale one (5).
  ['vote-cuts-stale-tail', 17, { ballots: 3, stamp: 'history' }],
  // This case reproduces Figure 8 of the Raft paper: an entry of an older term is committed by
  // counting its copies.
  ['chosen-has-votes', 20, { ballots: 4 }],
];
it.each(REQUIRED_RULES)(
  'without %s, conflicting logs are chosen after %i steps',
  (without, length, extraBounds) => {
    const { properties } = exploreProtocol(
      wholeCluster({ ...SMALL_BOUNDS, stamp: 'entry', ...extraBounds, without }),
    );
    expect(properties.find(({ name }) => name === 'Agreement')!.run!.transitions.length).toBe(
      length,
    );
  },
);

it.each<WholeBounds>([
  { ...SMALL_BOUNDS, stamp: 'entry', length: 2 },
  { ...SMALL_BOUNDS, stamp: 'history' },
  ...WHOLE_LOG_MUTANTS.map(({ id }) => ({ ...SMALL_BOUNDS, stamp: 'entry' as const, without: id })),
])('the acceptors are interchangeable in every state (%j)', (bounds) => {
  const protocol = wholeCluster(bounds);
  // The model checker verifies the symmetry of a copy that has another `next` function.
  const copy = { ...protocol, next: (state: WholeState) => protocol.next(state) };
  const { symmetry, complete, distinct } = exploreProtocol(copy, { exhaust: true });
  expect([symmetry, complete]).toEqual(['verified', true]);
  expect(exploreProtocol(protocol, { exhaust: true }).distinct).toBe(distinct);
});
