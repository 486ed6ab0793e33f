import { expect, it } from 'vitest';
import { mayDropTail } from './conflicting-tail.js';

/** Three entries: the first of ballot 1, and the others of `ballot`. */
const logEndingIn = (ballot: number) => ({
  runs: [
    { ballot: 1, start: 0 },
    { ballot, start: 1 },
  ],
  length: 3,
});

it.each([
  ['a later leader', 2, 2, true],
  ['the leader for which the node has voted', 2, 3, true],
  ["a leader below the node's vote", 2, 4, false],
  ["a leader below the node's last entry", 4, 2, false],
])('judges a tail that conflicts with %s', (_, entryBallot, votedBallot, isAllowed) => {
  const leader = { leaderBallot: 3, leaderLog: logEndingIn(3) };
  expect(
    mayDropTail({ log: logEndingIn(entryBallot), votedBallot, keptLength: 1, ...leader }),
  ).toBe(isAllowed);
});
