import { describe, expect, it } from 'vitest';
import epaxos from '../../../../../docs/examples/epaxos.js';
import paxosCommit from '../../../../../docs/examples/paxos-commit.js';
import type { Protocol } from '../../../../../model/protocol.js';
import { exploreProtocol } from '../../../../engine/general/protocol.js';
import { sampleOf } from '../../../../testing/sample.js';
import { commitNodes, paxosNodes } from '../node-models.js';
import { commitProtocol } from './commit.js';
import { paxosProtocol } from './paxos.js';
import raft from './raft.js';

function explore<S, A>(protocol: Protocol<S, A>) {
  const { verdict, distinct, depth, properties } = exploreProtocol(protocol);
  const violated = properties.find(({ holds }) => holds === false);
  return { verdict, distinct, depth, counterexampleLength: violated?.run?.transitions.length };
}

type PaxosArguments = Parameters<typeof paxosProtocol>;
type CommitArguments = Parameters<typeof commitProtocol>;

describe.each([
  {
    form: 'plain Protocol',
    explorePaxos: (...args: PaxosArguments) => explore(paxosProtocol(...args)),
    exploreCommit: (...args: CommitArguments) => explore(commitProtocol(...args)),
  },
  {
    form: 'node model',
    explorePaxos: (...args: PaxosArguments) => explore(paxosNodes(...args)),
    exploreCommit: (...args: CommitArguments) => explore(commitNodes(...args)),
  },
])('the benchmark models as a $form', ({ explorePaxos, exploreCommit }) => {
  it.each([
    [2, 2, 2, 145],
    [2, 3, 1, 729],
    [3, 2, 2, 3_921],
  ])(
    "Paxos has Stateright's state count (A=%d B=%d V=%d)",
    { tags: 'long' },
    (acceptors, ballots, values, states) => {
      expect(explorePaxos(acceptors, ballots, values)).toMatchObject({
        verdict: 'conforms',
        distinct: states,
        // In the deepest state, every leader and acceptor has sent two messages in every ballot.
        depth: 2 * ballots * (acceptors + 1) + 1,
      });
    },
  );

  it.each(sampleOf(1, [1, 2, 3, 4]))(
    'two-phase commit has 6^n + 4^n + 2^n states (n=%d)',
    (members) => {
      // Before the decision, a member is open, ready, counted, or has aborted (4 cases). After an
      // abort, a ready or counted member can also have aborted (6). After a commit, each member is
      // counted or has committed (2).
      expect(exploreCommit(members)).toMatchObject({
        verdict: 'conforms',
        distinct: 6 ** members + 4 ** members + 2 ** members,
        depth: 3 * members + 2,
      });
    },
  );

  it('acceptors that ignore their promise violate agreement (A=2 B=2 V=2)', () => {
    // Each of two ballots needs a prepare, two promises, a proposal and two votes.
    expect(explorePaxos(2, 2, 2, true)).toMatchObject({
      verdict: 'unsafe',
      counterexampleLength: 12,
    });
  });

  it('a coordinator that commits on one answer violates atomicity (3 members)', () => {
    // A member gets ready, the coordinator counts it and commits, one member commits, one aborts.
    expect(exploreCommit(3, true)).toMatchObject({ verdict: 'unsafe', counterexampleLength: 5 });
  });
});

it("Paxos Commit and EPaxos have Stateright's state counts", { tags: 'long' }, () => {
  expect(explore(paxosCommit({ managers: 1, ballots: 2 }))).toMatchObject({
    verdict: 'conforms',
    distinct: 1_461,
  });
  expect(explore(epaxos({ recoveries: 2, separateBallots: true }))).toMatchObject({
    verdict: 'conforms',
    distinct: 17_131,
  });
});

describe('Raft', () => {
  it("has Stateright's state count (1 term, 1 entry)", { tags: 'long' }, () => {
    expect(explore(raft({ terms: 1 }))).toMatchObject({ verdict: 'conforms', distinct: 9_878 });
  });

  it(
    'violates agreement if it elects a stale candidate (2 terms, 1 entry)',
    { tags: 'long' },
    () => {
      // Each of two leaders needs three steps to be elected, and four to commit an entry.
      expect(explore(raft({ bug: 'stale' }))).toMatchObject({
        verdict: 'unsafe',
        counterexampleLength: 14,
      });
    },
  );
});
