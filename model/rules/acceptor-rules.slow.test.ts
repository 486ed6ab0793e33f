import { describe, expect, it } from 'vitest';
import { explore } from '../../src/index.js';
import {
  type AcceptorMachine,
  type AcceptorState,
  mayVote,
  referenceAcceptor,
} from '../acceptor.js';
import { allows, blockedBy, without, type Guard } from '../guard.js';
import { type History, EMPTY_HISTORY, addReply } from '../history.js';
import { referenceLeader } from '../leader.js';
import { acceptorWith } from '../mutants/mutant.js';
import { propertyNamed } from '../properties/invariants.js';
import type { StateInvariant } from '../properties/properties.js';
import {
  type Cluster,
  type Synod,
  actionsOf,
  initialCluster,
  isEnabled,
  synod,
  take,
} from '../synod.js';
import type { Reply, Vote } from '../types.js';
import {
  oneVotePerBallot,
  promiseKept,
  promiseMonotone,
  promiseReportsHighestVote,
  restartRemembers,
  voteHasProposal,
  voteMonotone,
} from './acceptor-rules.js';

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
const historyOf = (...replies: readonly Reply[]): History =>
  replies.reduce(addReply, EMPTY_HISTORY);
const falseConjuncts = <C>(guard: Guard<C>, context: C): string[] =>
  blockedBy(guard, context).map(({ conjunct }) => conjunct);

describe('rules of an acceptor (A=1 B=3 V=2)', () => {
  it('rejects a new vote below a promise, regardless of earlier votes [promise-kept]', () => {
    expect(
      falseConjuncts(promiseKept, { history: historyOf(promise(2)), vote: vote(1, x) }),
    ).toEqual(['promise-kept']);
    expect(
      falseConjuncts(promiseKept, {
        history: historyOf(promise(2), acceptedReply(3, x)),
        vote: vote(1, x),
      }),
    ).toEqual(['promise-kept']);
  });

  it('allows an earlier vote to be announced again below a later promise [promise-kept]', () => {
    expect(
      falseConjuncts(promiseKept, {
        history: historyOf(acceptedReply(1, x), promise(2, vote(1, x))),
        vote: vote(1, x),
      }),
    ).toEqual([]);
  });

  it('a vote below an earlier vote violates only monotonicity [promise-kept] [vote-monotone]', () => {
    const context = { history: historyOf(acceptedReply(2, x)), vote: vote(1, x) };
    expect([falseConjuncts(promiseKept, context), falseConjuncts(voteMonotone, context)]).toEqual([
      [],
      ['vote-monotone'],
    ]);
  });

  it('rejects a promise that omits the highest vote or reports an older one [promise-reports-highest-vote]', () => {
    const history = historyOf(acceptedReply(1, x), acceptedReply(2, y));
    expect(falseConjuncts(promiseReportsHighestVote, { history, promise: promise(3) })).toEqual([
      'no-higher-vote-was-cast',
    ]);
    expect(
      falseConjuncts(promiseReportsHighestVote, { history, promise: promise(3, vote(1, x)) }),
    ).toEqual(['no-higher-vote-was-cast']);
    expect(
      falseConjuncts(promiseReportsHighestVote, { history, promise: promise(3, vote(2, y)) }),
    ).toEqual([]);
  });

  it('rejects a promise that reports a vote that was never cast [promise-reports-highest-vote]', () => {
    const history = historyOf(acceptedReply(1, x));
    for (const falseReport of [vote(1, y), vote(2, x)])
      expect(
        falseConjuncts(promiseReportsHighestVote, { history, promise: promise(3, falseReport) }),
      ).toEqual(['reported-vote-was-cast']);
    expect(
      falseConjuncts(promiseReportsHighestVote, {
        history: EMPTY_HISTORY,
        promise: promise(3, vote(1, x)),
      }),
    ).toEqual(['reported-vote-was-cast']);
  });

  it(
    'a promise of a lower ballot may truthfully report a higher vote ' +
      '[promise-reports-highest-vote] [promise-monotone]',
    () => {
      const context = {
        history: historyOf(promise(3), acceptedReply(3, x)),
        promise: promise(2, vote(3, x)),
      };
      expect([
        falseConjuncts(promiseReportsHighestVote, context),
        falseConjuncts(promiseMonotone, context),
      ]).toEqual([[], ['promise-monotone']]);
    },
  );

  it('allows repeating an old promise after a higher one, but not making a new lower one [promise-monotone]', () => {
    const history = historyOf(promise(2), promise(3));
    expect(
      [2, 1].map((ballot) =>
        falseConjuncts(promiseMonotone, { history, promise: promise(ballot) }),
      ),
    ).toEqual([[], ['promise-monotone']]);
  });

  it('a repeated promise must not omit or change its reported vote [promise-reports-highest-vote]', () => {
    const history = historyOf(
      acceptedReply(1, x),
      promise(2, { ballot: 1, value: x }),
      promise(3, { ballot: 1, value: x }),
    );
    const repeatedPromises = [x, y, null].map((value) =>
      promise(2, value === null ? null : { ballot: 1, value }),
    );
    expect(
      repeatedPromises.map((candidateMessage) =>
        falseConjuncts(promiseReportsHighestVote, { history, promise: candidateMessage }),
      ),
    ).toEqual([[], ['reported-vote-was-cast'], ['no-higher-vote-was-cast']]);
  });

  it('allows repeating a vote, but not voting for a second value in the ballot [one-vote-per-ballot]', () => {
    const history = historyOf(acceptedReply(1, x), acceptedReply(2, x));
    expect(
      [vote(2, x), vote(2, y), vote(3, y)].map((candidateMessage) =>
        allows(oneVotePerBallot, { history, vote: candidateMessage }),
      ),
    ).toEqual([true, false, true]);
  });

  it('a vote needs a proposal with the same ballot and value [vote-has-proposal]', () => {
    const accepts = [vote(1, x), vote(2, y)];
    expect(
      [vote(2, y), vote(2, x), vote(3, x)].map((candidateMessage) =>
        allows(voteHasProposal, { accepts, vote: candidateMessage }),
      ),
    ).toEqual([true, false, false]);
    expect(blockedBy(voteHasProposal, { accepts, vote: vote(2, x) })[0]!.numbers).toContain(
      'x in ballot 2',
    );
  });

  it('a restart must not lose a promise or vote that was sent [restart-remembers]', () => {
    const history = historyOf(acceptedReply(1, x), promise(2, vote(1, x)));
    expect(falseConjuncts(restartRemembers, { history, promised: 2, vote: vote(1, x) })).toEqual(
      [],
    );
    expect(falseConjuncts(restartRemembers, { history, promised: 1, vote: vote(1, x) })).toEqual([
      'promise-came-back',
    ]);
    for (const recoveredVote of [null, vote(1, y)])
      expect(
        falseConjuncts(restartRemembers, { history, promised: 2, vote: recoveredVote }),
      ).toEqual(['vote-came-back']);
  });

  it('accepts a restart whose recovered state is not logged [restart-remembers]', () => {
    expect(
      falseConjuncts(restartRemembers, {
        history: historyOf(acceptedReply(1, x), promise(2)),
        promised: undefined,
        vote: undefined,
      }),
    ).toEqual([]);
  });
});

/**
 * The rules that constrain the nondeterministic acceptor in this test. That acceptor may send any
 * reply that these rules allow.
 */
type EnforcedRules = Readonly<
  Record<
    | 'promise-kept'
    | 'promise-reports-highest-vote'
    | 'vote-has-proposal'
    | 'one-vote-per-ballot'
    | 'promise-has-prepare',
    boolean
  >
>;
const ALL_ENFORCED: EnforcedRules = {
  'promise-kept': true,
  'promise-reports-highest-vote': true,
  'vote-has-proposal': true,
  'one-vote-per-ballot': true,
  'promise-has-prepare': true,
};

/** Returns every reply that the enforced rules allow an acceptor with this history to send. */
function allowedReplies(
  protocol: Synod,
  { prepares, accepts }: Cluster,
  history: History,
  enforcedRules: EnforcedRules,
): Reply[] {
  const ballots = Array.from({ length: protocol.ballots }, (_, index) => index + 1);
  const votes = ballots.flatMap((ballot) =>
    Array.from({ length: protocol.values }, (_, value) => vote(ballot, value)),
  );
  const promises = ballots
    .filter((ballot) => !enforcedRules['promise-has-prepare'] || prepares.includes(ballot))
    .flatMap((ballot) => [null, ...votes].map((reportedVote) => promise(ballot, reportedVote)))
    .filter(
      (candidate) =>
        !enforcedRules['promise-reports-highest-vote'] ||
        allows(promiseReportsHighestVote, { history, promise: candidate }),
    );
  const allowedVotes = votes
    .filter(
      (candidateMessage) =>
        !enforcedRules['promise-kept'] || allows(promiseKept, { history, vote: candidateMessage }),
    )
    .filter(
      (candidateMessage) =>
        !enforcedRules['one-vote-per-ballot'] ||
        allows(oneVotePerBallot, { history, vote: candidateMessage }),
    )
    .filter(
      (candidateMessage) =>
        !enforcedRules['vote-has-proposal'] ||
        allows(voteHasProposal, { accepts, vote: candidateMessage }),
    );
  return [...promises, ...allowedVotes.map(({ ballot, value }) => acceptedReply(ballot, value))];
}

/**
 * Creates a nondeterministic acceptor that may send any reply that the enforced rules allow. The
 * result is a memoized function. Given the requests and the acceptor's replies so far, it returns
 * the acceptor's possible next message histories.
 */
function laxAcceptor(
  protocol: Synod,
  enforcedRules: EnforcedRules,
): (cluster: Cluster, history: History) => readonly History[] {
  const cache = new Map<string, readonly History[]>();
  return (cluster, history) => {
    const key = JSON.stringify([cluster.prepares, cluster.accepts]) + historyJson(history);
    const nextHistories =
      cache.get(key) ??
      allowedReplies(protocol, cluster, history, enforcedRules)
        .map((reply) => addReply(history, reply))
        .filter((nextHistory) => nextHistory !== history);
    cache.set(key, nextHistories);
    return nextHistories;
  };
}

const historyJsonCache = new WeakMap<History, string>();
function historyJson(history: History): string {
  const text = historyJsonCache.get(history) ?? JSON.stringify(history);
  historyJsonCache.set(history, text);
  return text;
}

/** Canonicalizes a cluster by sorting its acceptors by history, which is their only state. */
const canonicalize = (cluster: Cluster): Cluster => ({
  ...cluster,
  acceptors: [...cluster.acceptors].sort((a, b) =>
    historyJson(a.history) < historyJson(b.history) ? -1 : 1,
  ),
});
const keyOf = ({ prepares, accepts, acceptors }: Cluster): string =>
  JSON.stringify([prepares, accepts]) + acceptors.map(({ history }) => historyJson(history)).join();

const consensusProperties = ['Validity', 'Agreement'].map(
  (name) => propertyNamed(name) as StateInvariant,
);

/**
 * Explores, up to symmetry, a cluster whose acceptors may send any reply that the enforced rules
 * allow. Stops at the first violation of Agreement or Validity.
 */
function exploreLax(
  protocol: Synod,
  enforcedRules: EnforcedRules = ALL_ENFORCED,
): { distinct: number; violation: string | null } {
  const nextHistoriesOf = laxAcceptor(protocol, enforcedRules);
  const leaderActions = actionsOf(protocol).filter(
    ({ kind }) => kind === 'prepare' || kind === 'accept',
  );
  const pendingStates = [{ cluster: initialCluster(protocol), length: 0 }];
  const seenKeys = new Set(pendingStates.map(({ cluster }) => keyOf(cluster)));
  for (const { cluster, length } of pendingStates) {
    const leaderSuccessors = leaderActions
      .filter((action) => isEnabled(protocol, cluster, action))
      .map((action) => take(protocol, cluster, action).next);
    const acceptorSuccessors = cluster.acceptors.flatMap((acceptor, a) =>
      nextHistoriesOf(cluster, acceptor.history).map((history) => ({
        ...cluster,
        acceptors: cluster.acceptors.map((unchangedAcceptor, b) =>
          a === b ? { ...acceptor, history } : unchangedAcceptor,
        ),
      })),
    );
    for (const nextCluster of [...leaderSuccessors, ...acceptorSuccessors].map(canonicalize)) {
      if (seenKeys.size === seenKeys.add(keyOf(nextCluster)).size) continue;
      const violatedProperty = consensusProperties.find(
        (property) => !property.holds(protocol, nextCluster),
      );
      if (violatedProperty !== undefined)
        return { distinct: seenKeys.size, violation: `${violatedProperty.name} ${length + 1}` };
      pendingStates.push({ cluster: nextCluster, length: length + 1 });
    }
  }
  return { distinct: seenKeys.size, violation: null };
}

const twoValuesPerBallot = {
  leader: {
    ...referenceLeader,
    mayAccept: without(referenceLeader.mayAccept, 'one-value-per-ballot'),
  },
};

describe('an acceptor that does whatever the rules allow', () => {
  const bounds = [
    [1, 2, 2, 97],
    [1, 3, 2, 1389],
    [2, 2, 2, 489],
    [3, 2, 2, 25561],
  ] as const;
  it.each(bounds)(
    'is safe: four rules are enough (A=%i B=%i V=%i) [agreement]',
    (a, b, v, distinct) => {
      expect(exploreLax(synod(a, b, v))).toEqual({ distinct, violation: null });
    },
  );

  it.each([
    ['promise-kept', 'Agreement 8'],
    ['promise-reports-highest-vote', 'Agreement 8'],
    ['vote-has-proposal', 'Validity 1'],
  ])('is unsafe without %s (A=1 B=2 V=2)', (rule, violation) => {
    expect(exploreLax(synod(1, 2, 2), { ...ALL_ENFORCED, [rule]: false }).violation).toBe(
      violation,
    );
  });

  it('stays safe if it promises without a prepare (A=2 B=2 V=2) [promise-has-prepare]', () => {
    expect(exploreLax(synod(2, 2, 2), { ...ALL_ENFORCED, 'promise-has-prepare': false })).toEqual({
      distinct: 640,
      violation: null,
    });
  });

  it('votes once in a ballot anyway if its leader proposes one value (A=2 B=2 V=2) [one-vote-per-ballot]', () => {
    expect(exploreLax(synod(2, 2, 2), { ...ALL_ENFORCED, 'one-vote-per-ballot': false })).toEqual(
      exploreLax(synod(2, 2, 2)),
    );
  });

  it(
    'is unsafe if a leader proposes two values in a ballot, even if ' +
      'acceptors vote only once [one-value-per-ballot]',
    () => {
      expect(
        exploreLax(synod(1, 1, 2, twoValuesPerBallot), {
          ...ALL_ENFORCED,
          'one-vote-per-ballot': false,
        }).violation,
      ).toBe('Agreement 6');
      expect(exploreLax(synod(2, 2, 2, twoValuesPerBallot)).violation).toBeNull();
      expect(
        agreementLength(
          synod(3, 2, 2, {
            ...twoValuesPerBallot,
            machines: [voteOnceAcceptor, voteOnceAcceptor, voteOnceAcceptor],
          }),
        ),
      ).toBe(14);
    },
  );
});

/** The reference acceptor, restricted to one value per ballot even if several are proposed. */
const voteOnceAcceptor = acceptorWith({
  mayVote: {
    ...mayVote,
    'one-vote-per-ballot': {
      formula: 'no vote in b, or for v',
      holds: ({ state, ballot, value }) =>
        state.vote?.ballot !== ballot || state.vote.value === value,
      numbers: () => '',
    },
  },
});

const agreementLength = (protocol: Synod): number | undefined =>
  explore(protocol).properties.find(({ name }) => name === 'Agreement')?.run?.transitions.length;

/**
 * The acceptors `keepsHighestVote`, `lowerPromise` and `unsolicitedPromiser` each violate exactly
 * one rule, without any safety impact.
 */
const keepsHighestVote = acceptorWith({
  vote: (state, newVote) => ({
    ...state,
    vote: state.vote !== null && state.vote.ballot > newVote.ballot ? state.vote : newVote,
  }),
});
const lowerPromise = acceptorWith({
  mayPromise: {},
  promise: (state, ballot) => ({ ...state, promised: Math.max(state.promised, ballot) }),
});
const unsolicitedPromiser: AcceptorMachine<AcceptorState> = {
  ...referenceAcceptor,
  act: (state) =>
    state.promised === 3
      ? null
      : {
          state: { ...state, promised: state.promised + 1 },
          replies: [promise(state.promised + 1, state.vote)],
        },
};

describe('violating a single non-safety rule still conforms in every run within the bounds', () => {
  it.each<[string, number, AcceptorMachine, number]>([
    ['vote-monotone', 3, keepsHighestVote, 46229],
    ['promise-monotone', 2, lowerPromise, 12627],
    ['promise-has-prepare', 3, unsolicitedPromiser, 23974],
  ])('for [%s] (A=3 B=%i V=2)', (_rule, ballots, machine, distinct) => {
    const result = explore(synod(3, ballots, 2, { machines: [machine, machine, machine] }));
    expect([result.verdict, result.distinct]).toEqual(['conforms', distinct]);
  });

  it('for [ballot-opened], using unsolicited promises (A=3 B=3 V=2)', () => {
    const leader = {
      ...referenceLeader,
      mayAccept: without(referenceLeader.mayAccept, 'ballot-opened'),
    };
    const result = explore(
      synod(3, 3, 2, {
        leader,
        machines: [unsolicitedPromiser, unsolicitedPromiser, unsolicitedPromiser],
      }),
    );
    expect([result.verdict, result.distinct]).toEqual(['conforms', 83652]);
  });
});

describe('a vote for a value other than the proposed one [vote-has-proposal] [validity]', () => {
  it('lets a value be chosen that was never proposed (A=1 B=1 V=2)', () => {
    const flipValue = ({ ballot, value }: Vote): Vote => ({ ballot, value: 1 - value });
    const valueFlippingAcceptor = acceptorWith({
      announce: (_state, proposal) => flipValue(proposal),
      vote: (_state, proposal) => ({ promised: proposal.ballot, vote: flipValue(proposal) }),
    });
    const { properties, verdict } = explore(synod(1, 1, 2, { machines: [valueFlippingAcceptor] }));
    expect([
      verdict,
      properties.find(({ name }) => name === 'Validity')?.run?.transitions.length,
    ]).toEqual(['unsafe', 4]);
  });
});
