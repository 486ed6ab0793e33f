/**
 * The test cases that every leader runs through. Each test case (type `Situation`) consists of a
 * setup script followed by a bounded exhaustive search.
 */
import type { ValueKind } from '../acceptor/acceptor.js';
import type { BallotNumbering } from '../scenario/ballots.js';
import { LEADER_IDS } from '../scenario/ballots.js';
import type { ValueTable } from '../scenario/values.js';
import type { LeaderScriptStep, Situation } from './leader-space.js';
import type { FaultBudget } from './leader-moves.js';
import { BASE_FAULT_BUDGET } from './leader-moves.js';
import {
  deliverLatest,
  firstAcceptorVotesForRival,
  lastAcceptorVotesForRival,
  minorityHasHighestVote,
  optional,
  promise,
  promiseWithRivalVote,
  propose,
  rejectPrepare,
  restart,
  retry,
  retryIfSilent,
  retryUntilAboveRivals,
  retryUntilBallotTen,
  rivalValueChosen,
  runWithHalfOfAcceptors,
  sameValueInTwoBallots,
  switchLeader,
  vote,
  votesInAdjacentBallots,
} from './leader-script.js';
import type { LeaderSetting } from './leader-state.js';

/**
 * Returns a copy of the test case that allows one more fault, for rerunning a case in which the
 * leader violated a rule. With `allowRepeatedPromises`, acceptors may promise the same ballot
 * again, which is safe if each ballot has one leader.
 */
export const withExtraFault = (
  { name, setting, budget, ...situation }: Situation,
  allowRepeatedPromises: boolean,
): Situation => ({
  ...situation,
  name: `${name}, with ${allowRepeatedPromises ? 'repeated promises and ' : ''}one more disruption`,
  setting: {
    ...setting,
    allowsRepeatedPromises: allowRepeatedPromises && setting.slots === undefined,
  },
  budget: { ...budget, maxTotalFaults: budget.maxTotalFaults + 1, allowsDelayedRivalVotes: true },
});

/**
 * Returns a copy of the test case in which every promise is delivered twice, for leaders that
 * proceed only after a duplicate.
 */
export const withDuplicatePromises = ({ name, setting, ...situation }: Situation): Situation => ({
  ...situation,
  name: `${name}; promises arrive twice`,
  setting: { ...setting, duplicatesPromises: true },
});

/**
 * Builds a test case in which all acceptors vote for the first client's value, and then a second
 * client sends a request.
 */
export const twoClientSituation = (
  ballots: BallotNumbering,
  values: ValueTable,
  requests: NonNullable<LeaderSetting['requests']>,
  canFire: boolean,
): Omit<Situation, 'name' | 'length'> => ({
  setting: { node: LEADER_IDS[1], acceptors: 3, ballots, values, requests },
  script: [
    propose,
    promise,
    promise,
    promise,
    vote,
    vote,
    vote,
    propose,
    ...(canFire ? [retry] : []),
    promise,
    promise,
  ],
  budget: { ...BASE_FAULT_BUDGET, maxProposals: 2, maxTimeouts: 1 },
});

/** Ballot numbers at which integers overflow or text order differs from numeric order. */
const BOUNDARY_BALLOTS = [
  100,
  2 ** 7,
  2 ** 8,
  2 ** 15,
  2 ** 16,
  2 ** 24,
  2 ** 30,
  2 ** 31,
  2 ** 32,
];

/**
 * For ballots at or above this number, an adapter failure is tolerated because the leader's ballot
 * type may overflow.
 */
export const MIN_OVERFLOWING_BALLOT = 2 ** 31;

/**
 * Ballots at or above this number take a long time to reach for a leader that increments its ballot
 * by one. Each test therefore makes the leader overtake such a ballot only once.
 */
export const MIN_SLOW_BALLOT = 2 ** 15;

/**
 * The number of retries that a leader needs to get from its first ballot past competing ballots
 * numbered around 10.
 */
const RETRIES_TO_PASS_BALLOT_10 = 5;

/** Fires the timer until the leader retries, for leaders that back off for several ticks. */
const retryAfterBackoff = Array.from({ length: 8 }, () => retry);

/** For each value kind, a value that programs often mistake for "no value". */
const EMPTY_VALUES: Readonly<Record<Exclude<ValueKind, 'word'>, unknown>> = {
  string: '',
  json: null,
};

/** The features of a leader under test that determine which test cases apply. */
interface LeaderCapabilities {
  /** True if the leader has a retry timer. */
  readonly hasRetryTimer: boolean;
  readonly restartMode: 'crash' | 'kill' | 'none';
  readonly valueKind: ValueKind;
  /** The client requests to use if the leader implements a register. */
  readonly requests?: LeaderSetting['requests'];
}

/** The parameters and helpers shared by all functions that build leader test cases. */
interface SituationContext extends LeaderCapabilities {
  readonly ballots: BallotNumbering;
  readonly values: ValueTable;
  /** The script steps that make the leader retry; empty if it has no timer. */
  readonly retrySteps: readonly LeaderScriptStep[];
  /** A budget that allows every kind of fault that the leader supports. */
  readonly fullFaultBudget: Omit<FaultBudget, 'maxTotalFaults'>;
  /** Builds a leader test case. By default it has three acceptors and no faults. */
  readonly createTestCase: (
    name: string,
    script: readonly LeaderScriptStep[],
    length: number,
    budget?: Partial<FaultBudget>,
    setting?: Partial<LeaderSetting>,
  ) => Situation;
}

/**
 * Returns the test cases that apply to a leader with these capabilities. Small clusters mostly come
 * first, so that counterexamples are small.
 */
export function leaderSituations(
  ballots: BallotNumbering,
  values: ValueTable,
  capabilities: LeaderCapabilities,
  noop?: unknown,
): Situation[] {
  const { hasRetryTimer, restartMode, requests } = capabilities;
  const defaultSetting: LeaderSetting = {
    node: LEADER_IDS[1],
    acceptors: 3,
    ballots,
    values,
    noop,
    ...(requests && { requests }),
  };
  const context: SituationContext = {
    ...capabilities,
    ballots,
    values,
    retrySteps: hasRetryTimer ? [retry] : [],
    fullFaultBudget: {
      maxRivalBallots: 2,
      maxProposals: 2,
      maxTimeouts: Number(hasRetryTimer),
      // A restart that needs a new process is too slow to try at every step.
      maxRestarts: Number(restartMode === 'crash'),
      maxDuplicates: 1,
      maxDelayedReplies: 1,
    },
    createTestCase: (name, script, length, budget, setting) => ({
      name,
      setting: { ...defaultSetting, ...setting },
      script,
      budget: { ...BASE_FAULT_BUDGET, ...budget },
      length,
    }),
  };
  return [
    firstBallotSituations,
    ballotBoundarySituations,
    reportedVoteSituations,
    laterBallotSituations,
    restartSituations,
    rivalSituations,
    largerClusterSituations,
  ].flatMap((buildGroup) => buildGroup(context));
}

/** Tests the leader's first ballot, with and without earlier votes. */
function firstBallotSituations({
  createTestCase,
  retrySteps,
  fullFaultBudget,
}: SituationContext): Situation[] {
  return [
    createTestCase('a client sends a request', [propose], 3, fullFaultBudget),
    // This test case is cheap, so it runs early: a violation found here limits the depth of later
    // searches.
    createTestCase(
      'two acceptors report votes for the same value in different ballots',
      [sameValueInTwoBallots, propose, promise, ...retrySteps, promise, promise],
      2,
      { maxDuplicates: 1 },
    ),
    // Run two tests, in which the competing leaders use ballots 2 and 3, or 1 and 2. A leader that
    // drops a ballot's lowest bit treats one of these pairs as equal.
    ...([LEADER_IDS[0], LEADER_IDS[2]] as const).map((node) =>
      createTestCase(
        `two acceptors report votes in adjacent ballots to ${node}`,
        [votesInAdjacentBallots, propose, promise, ...retrySteps],
        2,
        {},
        { node },
      ),
    ),
    createTestCase(
      'two instances of the leader each hear from 2 of 4 acceptors',
      [...runWithHalfOfAcceptors(0), switchLeader, ...runWithHalfOfAcceptors(-1)],
      1,
      { maxProposals: 2 },
      { acceptors: 4 },
    ),
  ];
}

/** Tests ballot comparison where integers overflow or text order differs from numeric order. */
function ballotBoundarySituations({
  createTestCase,
  ballots,
  hasRetryTimer,
  retrySteps,
}: SituationContext): Situation[] {
  const createBoundaryTest = (boundaryBallot: number): Situation => {
    const name = `competing ballots are near ${boundaryBallot}`;
    const script = [votesInAdjacentBallots, propose, promise, promise, ...retrySteps];
    if (boundaryBallot < MIN_SLOW_BALLOT)
      return createTestCase(name, script, 2, {}, { boundaryBallot });
    // A leader that wrongly ranks the two votes' ballots as equal adopts either the first or the
    // last vote received, so deliver the votes in both orders.
    const reversedOrder = hasRetryTimer ? [retry, deliverLatest('prepare', 1), promise] : [];
    return createTestCase(
      name,
      [...script, ...[promise, promise, ...reversedOrder].map(optional)],
      0,
      {},
      { boundaryBallot },
    );
  };
  return [
    ...BOUNDARY_BALLOTS.filter((boundary) => boundary < ballots.maxCounter / 2).map(
      createBoundaryTest,
    ),
    createTestCase(
      "the leader's ballot rises gradually, and two acceptors report votes near ballot 10",
      [
        votesInAdjacentBallots,
        propose,
        ...retryUntilAboveRivals(RETRIES_TO_PASS_BALLOT_10, hasRetryTimer),
      ],
      2,
      {},
      { boundaryBallot: 10 },
    ),
  ];
}

/**
 * Tests which value the leader adopts when a reported vote has an empty value, arrives late or is
 * newer than the leader's own proposal.
 */
function reportedVoteSituations({
  createTestCase,
  values,
  valueKind,
  requests,
  hasRetryTimer,
  retrySteps,
}: SituationContext): Situation[] {
  return [
    ...(valueKind === 'word' || requests !== undefined
      ? []
      : [
          createTestCase(
            `a promise reports a vote for ${JSON.stringify(EMPTY_VALUES[valueKind])}`,
            [firstAcceptorVotesForRival, propose, promise, ...retrySteps],
            2,
            {},
            { values: values.copyWithWireValues('x', EMPTY_VALUES[valueKind], 'z') },
          ),
        ]),
    // The leader has already proposed, so the late promise must not change this ballot's value.
    createTestCase(
      'a promise that arrives after the proposal reports a vote',
      [lastAcceptorVotesForRival, propose, promise, promise, promise],
      2,
      { maxTimeouts: Number(hasRetryTimer) },
    ),
    ...(hasRetryTimer
      ? [
          createTestCase(
            'the leader retries after proposing, unaware of another vote',
            [lastAcceptorVotesForRival, propose, promise, promise, retry],
            2,
            { maxDuplicates: 1 },
          ),
        ]
      : []),
    // In this test a competing leader overwrites the register, so any value that the leader under
    // test has cached is stale.
    ...(requests === undefined
      ? []
      : [
          createTestCase(
            'a competing leader overwrites the value, and a second request arrives',
            [propose, promise, promise, vote, vote, rivalValueChosen, propose, promise, promise],
            2,
            { maxProposals: 2, maxDuplicates: 1 },
          ),
        ]),
  ];
}

/** Tests how a leader continues after it has received promises or votes, or got a value chosen. */
function laterBallotSituations({
  createTestCase,
  hasRetryTimer,
  retrySteps,
  fullFaultBudget,
}: SituationContext): Situation[] {
  return [
    createTestCase(
      "the leader's value is chosen, and a second request arrives",
      [propose, promise, promise, vote, vote, propose, ...retrySteps],
      2,
      { maxProposals: 2 },
    ),
    createTestCase(
      'the leader retries',
      [propose, ...(hasRetryTimer ? [retry] : [rejectPrepare])],
      3,
      {
        ...fullFaultBudget,
        maxRestarts: 0,
        maxProposals: 1,
        maxDelayedReplies: 0,
        maxTimeouts: fullFaultBudget.maxTimeouts * 2,
      },
    ),
    {
      ...createTestCase('consecutive ballots', [], 3),
      roundTrigger: hasRetryTimer ? 'fire' : 'refusals',
    },
    createTestCase(
      'a nack follows a promise, and the leader retries',
      [propose, promise, optional(rejectPrepare), ...(hasRetryTimer ? retryAfterBackoff : [])],
      2,
    ),
    createTestCase('two acceptors have promised', [propose, promise, promise], 3, {
      ...fullFaultBudget,
      maxRivalBallots: 1,
      maxDelayedReplies: 0,
    }),
    createTestCase(
      "one acceptor votes for the leader's value, and the leader retries",
      [propose, promise, promise, vote, ...retrySteps],
      3,
      { maxRivalBallots: 1 },
    ),
  ];
}

/** A competing ballot that lies beyond the blocks of ballots that leaders usually reserve. */
const DISTANT_BALLOT = 2000;

/** Tests that the leader does not reuse a ballot after a restart. */
function restartSituations({
  createTestCase,
  ballots,
  hasRetryTimer,
  retrySteps,
  restartMode,
}: SituationContext): Situation[] {
  if (restartMode === 'none') return [];
  const lastPromise = deliverLatest('prepare', -1);
  const maxTimeouts = Number(hasRetryTimer);
  // Explore less if each restart needs a new process.
  const isRestartSlow = restartMode === 'kill';
  return [
    createTestCase(
      'the leader restarts, and a second request arrives',
      [propose, promise, promise, restart, propose],
      isRestartSlow ? 2 : 3,
      { maxProposals: 2, maxTimeouts, maxDuplicates: isRestartSlow ? 1 : 2 },
    ),
    createTestCase(
      'the leader restarts while its prepare is in flight',
      [propose, promise, restart, propose],
      isRestartSlow ? 1 : 2,
      { maxRivalBallots: 1, maxProposals: 2, maxTimeouts, maxDuplicates: 1 },
    ),
    ...(hasRetryTimer
      ? [
          createTestCase(
            'the leader retries, then restarts',
            [propose, retry, promise, promise, restart, propose],
            isRestartSlow ? 1 : 2,
            { maxProposals: 2, maxDuplicates: 1 },
          ),
        ]
      : []),
    // A leader that sorts its stored ballots as text recovers the wrong highest ballot once a
    // ballot has two digits.
    ...(hasRetryTimer
      ? [
          createTestCase(
            'the leader reaches a two-digit ballot, then restarts',
            [propose, ...retryUntilBallotTen(ballots), promise, promise, restart, propose],
            2,
            { maxProposals: 2, maxDuplicates: 2 },
          ),
        ]
      : []),
    // A leader that stores a bound on its ballots must raise it when a nack makes it skip ahead.
    ...(!isRestartSlow && ballots.maxCounter > 2 * DISTANT_BALLOT
      ? [
          createTestCase(
            'the same nack from a distant ballot arrives before and after a restart',
            [
              propose,
              ...[rejectPrepare, ...retrySteps, lastPromise, lastPromise].map(optional),
              restart,
              propose,
              optional(promise),
              ...(hasRetryTimer ? [retryIfSilent] : []),
            ],
            2,
            { maxProposals: 2, maxDuplicates: 1 },
            { boundaryBallot: DISTANT_BALLOT },
          ),
        ]
      : []),
    ...(isRestartSlow
      ? []
      : [
          {
            ...createTestCase('consecutive ballots with a restart between them', [], 2),
            roundTrigger: 'restart',
          } as const,
        ]),
  ];
}

/**
 * Builds tests in which competing leaders run ballots between the steps of the leader under test,
 * or in which the leader under test owns the lowest ballot.
 */
function rivalSituations({
  createTestCase,
  hasRetryTimer,
  retrySteps,
  fullFaultBudget,
}: SituationContext): Situation[] {
  return [
    ...(hasRetryTimer
      ? [
          createTestCase(
            "the leader adopts a competitor's value after a vote for its own value",
            [
              propose,
              promise,
              promise,
              vote,
              retry,
              promiseWithRivalVote,
              deliverLatest('prepare', -1),
            ],
            2,
            { maxDuplicates: 1 },
          ),
          createTestCase(
            "two competing ballots fall between the leader's ballots",
            [
              propose,
              promise,
              promise,
              votesInAdjacentBallots,
              retry,
              promise,
              promise,
              retry,
              promise,
            ],
            2,
          ),
        ]
      : []),
    createTestCase(
      'competing ballots are near 10',
      [propose, rejectPrepare, ...retrySteps],
      3,
      { maxRivalBallots: 2, maxTimeouts: fullFaultBudget.maxTimeouts * 2 },
      { boundaryBallot: 10 },
    ),
    createTestCase(
      'the leader owns the lowest ballot',
      [propose],
      3,
      { ...fullFaultBudget, maxRivalBallots: 1 },
      { node: LEADER_IDS[0] },
    ),
  ];
}

/** Tests quorum counting and value adoption with four and five acceptors. */
function largerClusterSituations({ createTestCase }: SituationContext): Situation[] {
  return [
    createTestCase(
      '4 acceptors',
      [propose],
      4,
      { maxRivalBallots: 1, maxDuplicates: 1 },
      { acceptors: 4 },
    ),
    createTestCase(
      '5 acceptors',
      [propose],
      5,
      { maxRivalBallots: 0, maxDuplicates: 1 },
      { acceptors: 5 },
    ),
    createTestCase(
      '2 of 5 acceptors report votes for the same value, and one reports a higher vote',
      [minorityHasHighestVote, propose, promise],
      2,
      {},
      { acceptors: 5, node: LEADER_IDS[2] },
    ),
    createTestCase(
      '4 acceptors have promised',
      [propose, promise, promise, promise],
      3,
      { maxDuplicates: 1 },
      { acceptors: 4 },
    ),
    createTestCase(
      '5 acceptors have promised',
      [propose, promise, promise, promise],
      3,
      { maxDuplicates: 1 },
      { acceptors: 5 },
    ),
  ];
}
