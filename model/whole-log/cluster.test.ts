import { expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { wholeCluster } from './cluster.js';

// Before the leader exists, the acceptor has promised or not. Afterwards the leader has n entries,
// and the acceptor has voted for 0 to n of them.
it.each([1, 2, 3, 4])('one leader appends up to %i entries (A=1 B=1)', (length) => {
  const statesWithLeader = Array.from({ length: length + 1 }, (_, entries) => entries + 1);
  expect(
    exploreProtocol(wholeCluster({ stamp: 'entry', acceptors: 1, ballots: 1, length })).distinct,
  ).toBe(statesWithLeader.reduce((sum, count) => sum + count, 2));
});
