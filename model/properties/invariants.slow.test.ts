import { describe, expect, it } from 'vitest';
import { EMPTY_HISTORY, addReply } from '../history.js';
import { flexible, grid, majorities, setOf } from '../quorum.js';
import {
  type Cluster,
  type Synod,
  type Transition,
  initialCluster,
  messageHistoryOf,
  successors,
  synod,
  take,
} from '../synod.js';
import type { Reply, Vote } from '../types.js';
import { CONSENSUS, PROPERTIES, propertyNamed, safeAt } from './invariants.js';
import { liveSets } from './possibility.js';
import type { Possibility, StateInvariant, StepInvariant } from './properties.js';

const [x, y] = [0, 1];
const vote = (ballot: number, value: number): Vote => ({ ballot, value });
const promise = (ballot: number, reportedVote: Vote | null = null) => ({
  kind: 'promise' as const,
  ballot,
  vote: reportedVote,
});
const acceptedReply = (ballot: number, value: number) => ({
  kind: 'accepted' as const,
  ballot,
  value,
});

const protocol = synod(3, 3, 2);

/**
 * Builds a cluster state from proposals and each acceptor's replies. The state need not be
 * reachable.
 */
const cluster = (
  accepts: readonly Vote[],
  ...repliesByAcceptor: readonly (readonly Reply[])[]
): Cluster => ({
  prepares: [1, 2, 3],
  accepts,
  acceptors: repliesByAcceptor.map((replies) => ({
    state: null,
    history: replies.reduce(addReply, EMPTY_HISTORY),
  })),
});

const stateInvariant = (name: string): StateInvariant => propertyNamed(name) as StateInvariant;
/** Returns the invariant's explanation of a violation, or an empty string if it holds. */
const explainState = (name: string, state: Cluster, model: Synod = protocol): string =>
  stateInvariant(name).holds(model, state) ? '' : stateInvariant(name).because(model, state);

/**
 * Test cases: a property, a description, a state that violates it, and text expected in the
 * explanation.
 */
const violatingCases: [string, string, Cluster, string, Synod?][] = [
  ['TypeOK', 'a value that does not exist', cluster([vote(1, 7)], [], [], []), 'v7 in ballot 1'],
  [
    'TypeOK',
    'a promise of a ballot that does not exist',
    cluster([], [promise(4)], [], []),
    'ballot 4',
  ],
  [
    'TypeOK',
    'a report of a vote in no ballot',
    cluster([], [promise(3, vote(0, x))], [], []),
    'x in ballot 0',
  ],
  [
    'OneValuePerBallot',
    'votes for x and for y in ballot 2',
    cluster([], [acceptedReply(2, x)], [acceptedReply(2, y)], []),
    'ballot 2',
  ],
  [
    'VoteHasProposal',
    'a vote for x in ballot 2 where y was proposed',
    cluster([vote(2, y), vote(1, x)], [acceptedReply(2, x)], [], []),
    'x in ballot 2',
  ],
  [
    'SafeAt',
    'y proposed in ballot 2 while x may still be chosen in ballot 1',
    cluster([vote(1, x), vote(2, y)], [acceptedReply(1, x)], [promise(2)], []),
    'y in ballot 2',
  ],
  [
    'VotesSafe',
    'a vote for y in ballot 2 above x chosen in ballot 1',
    cluster([], [acceptedReply(1, x)], [acceptedReply(1, x)], [acceptedReply(2, y)]),
    'y in ballot 2',
  ],
  [
    'Validity',
    'x chosen, nothing proposed',
    cluster([], [acceptedReply(1, x)], [acceptedReply(1, x)], []),
    'decided: x',
  ],
  [
    'Agreement',
    'x and y chosen',
    cluster(
      [],
      [acceptedReply(1, x)],
      [acceptedReply(1, x), acceptedReply(2, y)],
      [acceptedReply(2, y)],
    ),
    'x in ballot 1, y in ballot 2',
  ],
  [
    'Agreement',
    'x chosen and y decided',
    cluster([], [acceptedReply(1, x)], [acceptedReply(1, x)], []),
    'x and y',
    { ...protocol, learner: () => [y] },
  ],
  [
    'DecidedIsChosen',
    'x decided by a learner, nothing chosen',
    cluster([], [acceptedReply(1, x)], [], []),
    'chosen: nothing',
    { ...protocol, learner: () => [x] },
  ],
  [
    'QuorumsIntersect',
    'one acceptor for phase 1, two of three for phase 2',
    cluster([], [], [], []),
    '{a2, a3}',
    { ...protocol, quorums: flexible(3, 1, 2) },
  ],
];

describe('state invariants (A=3 B=3 V=2)', () => {
  it.each(violatingCases)(
    '%s: detects and explains %s',
    (name, _description, state, expectedText, model) => {
      expect(explainState(name, state, model)).toContain(expectedText);
    },
  );

  it('each state invariant except FreshBallotDecides has a violating test case', () => {
    const stateInvariantNames = PROPERTIES.filter(
      ({ kind, name }) => kind === 'state' && name !== 'FreshBallotDecides',
    ).map(({ name }) => name);
    // The test cases must cover every finished invariant. Extra cases are allowed, because a draft
    // invariant may already have one.
    expect(
      stateInvariantNames.filter((name) => !violatingCases.some(([caseName]) => caseName === name)),
      'write a state that breaks it into the list above',
    ).toEqual([]);
  });

  it('SafeAt: y is safe above a vote for x once a quorum can no longer vote for x', () => {
    const proposals = [vote(1, x), vote(2, y)];
    expect(
      explainState('SafeAt', cluster(proposals, [acceptedReply(1, x)], [promise(2)], [promise(2)])),
    ).toBe('');
  });

  it('SafeAt: x is safe above a vote for x as soon as a quorum voted for it or has gone past it', () => {
    expect(
      explainState('SafeAt', cluster([vote(2, x)], [acceptedReply(1, x)], [promise(2)], [])),
    ).toBe('');
  });

  it('SafeAt uses phase 1 quorums: a row of a 2x2 grid is enough, but a column is not [quorums-intersect]', () => {
    const gridProtocol = synod(4, 2, 2, { quorums: grid(2, 2) });
    const clusterWithPromisesFrom = (...acceptors: number[]) =>
      cluster(
        [vote(2, y)],
        ...[0, 1, 2, 3].map((a) => (acceptors.includes(a) ? [promise(2)] : [])),
      );
    expect(explainState('SafeAt', clusterWithPromisesFrom(0, 1), gridProtocol)).toBe('');
    expect(explainState('SafeAt', clusterWithPromisesFrom(0, 2), gridProtocol)).not.toBe('');
  });

  it('the properties that define consensus are two state invariants', () => {
    expect(CONSENSUS.map((name) => propertyNamed(name)?.kind)).toEqual(['state', 'state']);
  });
});

/** Builds a step in which acceptor a1 sends `reply` after having sent `earlierReplies`. */
function step(earlierReplies: readonly Reply[], reply: Reply): [Cluster, Transition] {
  const state = cluster([], earlierReplies, [], []);
  return [state, { action: { kind: 'act', acceptor: 0 }, replies: [reply], next: state }];
}
const explainStep = (name: string, [state, transition]: [Cluster, Transition]): string => {
  const property = propertyNamed(name) as StepInvariant;
  return property.holds(state, transition) ? '' : property.because(state, transition);
};

describe('step invariants (A=3 B=3 V=2)', () => {
  it.each<[string, string, [Cluster, Transition], string]>([
    [
      'PromiseKept',
      'a vote in 1 after a promise of 2',
      step([promise(2)], acceptedReply(1, x)),
      '1 >= 2',
    ],
    [
      'PromiseReportsHighestVote',
      'a promise that leaves out a vote',
      step([acceptedReply(1, x)], promise(2)),
      'x in ballot 1',
    ],
    [
      'PromiseReportsHighestVote',
      'a promise that reports a vote never cast',
      step([], promise(2, vote(1, y))),
      'y in ballot 1',
    ],
    [
      'OneVotePerBallot',
      'a second vote in ballot 1',
      step([acceptedReply(1, x)], acceptedReply(1, y)),
      'voted for x and now votes for y',
    ],
  ])('%s: detects and explains %s', (name, _description, violatingStep, expectedText) => {
    expect(explainStep(name, violatingStep)).toContain(expectedText);
  });

  it("one acceptor's promise does not constrain another acceptor", () => {
    const [state, transition] = step([promise(2)], acceptedReply(1, x));
    expect(
      explainStep('PromiseKept', [state, { ...transition, action: { kind: 'act', acceptor: 1 } }]),
    ).toBe('');
  });

  it("a leader's step violates no step invariant", () => {
    const state = cluster([], [promise(2)], [], []);
    const prepare = take(protocol, state, { kind: 'prepare', ballot: 1 });
    for (const { name, kind } of PROPERTIES)
      if (kind === 'step') expect(explainStep(name, [state, prepare])).toBe('');
  });
});

describe('progress properties', () => {
  it('CanChoose holds once a value is chosen and not before', () => {
    const canChoose = propertyNamed('CanChoose') as Possibility;
    expect(canChoose.holds(protocol, cluster([], [acceptedReply(1, x)], [], []))).toBe(false);
    expect(
      canChoose.holds(protocol, cluster([], [acceptedReply(1, x)], [acceptedReply(1, x)], [])),
    ).toBe(true);
  });

  it('liveSets returns majorities, a row plus a column of a grid, or the larger flexible quorum', () => {
    expect(liveSets(synod(3, 1, 1)).sort()).toEqual([...majorities(3).phase1].sort());
    expect(liveSets(synod(4, 1, 1, { quorums: grid(2, 2) })).sort()).toEqual(
      [
        [0, 1, 2],
        [0, 1, 3],
        [0, 2, 3],
        [1, 2, 3],
      ]
        .map(setOf)
        .sort(),
    );
    expect(liveSets(synod(4, 1, 1, { quorums: flexible(4, 3, 2) })).length).toBe(4);
  });

  it('FreshBallotDecides: holds after an acceptor has promised a lower ballot (A=3 B=2 V=2)', () => {
    const twoBallots = synod(3, 2, 2);
    const stateAfterPrepare = take(twoBallots, initialCluster(twoBallots), {
      kind: 'prepare',
      ballot: 1,
    }).next;
    const stateAfterPromise = take(twoBallots, stateAfterPrepare, {
      kind: 'promise',
      acceptor: 0,
      ballot: 1,
    }).next;
    expect(explainState('FreshBallotDecides', stateAfterPromise, twoBallots)).toBe('');
  });

  it('FreshBallotDecides: names the acceptors with whom a leader gets stuck [needless-refusal]', () => {
    const correctAcceptor = synod(3, 2, 2).machines[0]!;
    const silentAcceptor = {
      ...correctAcceptor,
      accept: (state: unknown) => ({ state, replies: [] }),
    };
    const stuckProtocol = synod(3, 2, 2, {
      machines: [correctAcceptor, silentAcceptor, correctAcceptor],
    });
    expect(
      explainState('FreshBallotDecides', initialCluster(stuckProtocol), stuckProtocol),
    ).toContain('{a1, a2}');
  });
});

describe('the lemma behind the induction (A=2 B=3 V=2, all 1501 reachable states)', () => {
  const smallProtocol = synod(2, 3, 2);
  const proposals = [1, 2, 3].flatMap((ballot) => [vote(ballot, x), vote(ballot, y)]);
  const safeProposals = (state: Cluster): string[] =>
    proposals
      .filter((proposal) => safeAt(messageHistoryOf(smallProtocol, state), proposal))
      .map((proposal) => JSON.stringify(proposal));

  it('a safe proposal stays safe, so a leader may rely on old promises', () => {
    const pendingStates = [initialCluster(smallProtocol)];
    const safeByState = new Map(
      pendingStates.map((state) => [JSON.stringify(state), safeProposals(state)]),
    );
    for (let state = pendingStates.pop(); state !== undefined; state = pendingStates.pop()) {
      const safeBefore = safeByState.get(JSON.stringify(state))!;
      for (const { next } of successors(smallProtocol, state)) {
        const text = JSON.stringify(next);
        const safeAfter = safeByState.get(text) ?? safeProposals(next);
        expect(safeBefore.filter((proposal) => !safeAfter.includes(proposal))).toEqual([]);
        if (!safeByState.has(text)) pendingStates.push(next);
        safeByState.set(text, safeAfter);
      }
    }
    expect(safeByState.size).toBe(1501);
  });
});
