import { expect, it } from 'vitest';
import epaxos from '../../../../docs/examples/epaxos.js';
import paxosCommit from '../../../../docs/examples/paxos-commit.js';
import viewstampedReplication from '../../../../docs/examples/viewstamped-replication.js';
import { exploreProtocol } from '../../../../src/engine/general/protocol.js';

const OPTIONS = { maxStates: 2_000_000 };

it("EPaxos with Sutra's correction is consistent, with Stateright's state count", () => {
  expect(exploreProtocol(epaxos({ separateBallots: true }), OPTIONS)).toMatchObject({
    verdict: 'conforms',
    distinct: 436_812,
  });
});

it('Viewstamped Replication keeps committed operations without the truncation', () => {
  expect(exploreProtocol(viewstampedReplication({ truncate: false }), OPTIONS)).toMatchObject({
    verdict: 'conforms',
  });
});

it('Paxos Commit has the state count that tlaplus/Examples publishes for TLC', () => {
  expect(exploreProtocol(paxosCommit(), OPTIONS)).toMatchObject({
    verdict: 'conforms',
    distinct: 1_321_761,
  });
});
