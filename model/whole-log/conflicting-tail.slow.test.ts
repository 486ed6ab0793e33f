import { expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import type { Protocol } from '../protocol.js';
import { type WholeState, wholeCluster } from './cluster.js';
import { type TailDrop, mayDropTail } from './conflicting-tail.js';
import { logPrefix } from './whole-log.js';

/** Explores the whole-log model with a further step for each drop that `isAllowed` allows. */
function exploreWith(isAllowed: (drop: TailDrop) => boolean, ballots: number) {
  const model = wholeCluster({ stamp: 'entry', acceptors: 3, ballots, length: 2 });
  const dropsOf = (state: WholeState) =>
    state.acceptors.flatMap((acceptor, index) => {
      const { log, votes } = acceptor;
      const votedBallot = votes.at(-1)?.ballot ?? 0;
      return Array.from({ length: log.length }, (_, keptLength) => keptLength)
        .filter((keptLength) =>
          state.leaders.some((leader) =>
            isAllowed({
              log,
              votedBallot,
              keptLength,
              leaderBallot: leader.ballot,
              leaderLog: leader.log,
            }),
          ),
        )
        .map((keptLength) => {
          const shortened = { ...acceptor, log: logPrefix(log, keptLength) };
          const acceptors = state.acceptors.map((other, at) => (at === index ? shortened : other));
          return { action: 'drop', next: { ...state, acceptors } };
        });
    });
  const protocol: Protocol<WholeState, unknown> = {
    ...(model as Protocol<WholeState, unknown>),
    next: (state) => [...model.next(state), ...dropsOf(state)],
  };
  // cluster.slow.test.ts verifies the symmetry, and a drop treats all acceptors alike.
  const { verdict, coverage } = exploreProtocol(protocol, { symmetry: 'assume' });
  return { verdict, hasDrops: coverage.some(({ name }) => name === 'drop') };
}

it.each([3, 4])(
  'chosen logs agree although nodes drop conflicting tails (A=3 B=%i, 2 entries)',
  (ballots) => {
    expect(exploreWith(mayDropTail, ballots)).toEqual({ verdict: 'conforms', hasDrops: true });
  },
);

it.each<[string, (drop: TailDrop) => boolean]>([
  [
    'also drops the entry before the conflict',
    (drop) => mayDropTail({ ...drop, keptLength: drop.keptLength + 1 }),
  ],
  ['obeys an older leader', (drop) => mayDropTail({ ...drop, leaderBallot: Infinity })],
])('they disagree if a node %s', (_, isAllowed) => {
  expect(exploreWith(isAllowed, 3).verdict).toBe('unsafe');
});
