/** The progress groups in which rivals send their requests to a colocated node. */

import type { Ballot } from '../../../../model/types.js';
import {
  type CaseGroup,
  type ClusterShape,
  type Input,
  type SlotVote,
  type Step,
  type TestCase,
  type Wait,
  LEADER_COUNT,
  RESTART,
  TIMEOUT,
  progressGroup,
} from '../../table/steps.js';
import { Cluster, slotVote } from '../leader/cluster.js';
import { type Setback, retrying } from '../leader/recovery.js';
import { RIVAL_VALUES, withSteps } from '../leader/run.js';
import { nextBallotWait } from '../leader/waits.js';
import { answerWait, promiseWait } from './history.js';
import { OPENING, colocatedWait } from './own-acceptor.js';

/** How long a node may refuse rivals, in case a leader's lease is still running. */
const LEASE_TIMEOUTS = 100;

const prepare = (ballot: Ballot): Input => ({ kind: 'prepare', ballot });

const rivalVote = ({ slots }: ClusterShape, ballot: Ballot): SlotVote =>
  slotVote(slots === undefined ? undefined : 1, ballot, RIVAL_VALUES[0]!);

const awaitedVote = (vote: SlotVote): Step[] => [
  { kind: 'accept', vote },
  answerWait({ kind: 'accepted', vote }),
];

/** A node may open a ballot as soon as it starts, so the rival also tries a ballot above that one. */
const firstPrepare = (ballot: Ballot): TestCase => [
  ...(ballot > LEADER_COUNT ? OPENING : []),
  prepare(ballot),
];

export function firstAnswerGroups(shape: ClusterShape): CaseGroup[] {
  const casesOf = (ending: (vote: SlotVote) => Step[]): TestCase[] =>
    [1, 4].map((ballot) => [...firstPrepare(ballot), ...ending(rivalVote(shape, ballot))]);
  return [
    progressGroup(
      'promises',
      "The node must promise a rival's ballot.",
      casesOf(({ ballot, slot }) => [promiseWait(ballot, slot, [])]),
    ),
    progressGroup('votes', "The node must vote for a rival's proposal.", casesOf(awaitedVote)),
  ];
}

/** A runner checks no slot below a promise's `floor`, so only a wait shows one that is too high. */
function reportWait(ballot: Ballot, vote: SlotVote): Wait {
  const wait = promiseWait(ballot, vote.slot, [vote]);
  const retry = [prepare(ballot), TIMEOUT];
  return { ...wait, label: `${wait.label}/T`, retry, times: LEASE_TIMEOUTS };
}

/** The node may open a ballot at any point, and may refuse a second rival for a while. */
export function laterAnswerGroups(shape: ClusterShape): CaseGroup[] {
  if (shape.acceptors !== LEADER_COUNT) return [];
  const { majority } = Cluster.initial(shape);
  const ballotAfter = (ballot: Ballot): Wait =>
    colocatedWait(nextBallotWait(ballot, 'prepare', majority));
  const caseOf = (voted: Ballot, between: TestCase, promised: Ballot): TestCase => {
    const vote = rivalVote(shape, voted);
    return [
      // Some acceptors vote only in a ballot that they have promised.
      ...firstPrepare(voted),
      ...awaitedVote(vote),
      ...between,
      reportWait(promised, vote),
    ];
  };
  const aboveOwnBallot = (voted: Ballot, setback: TestCase): TestCase[] => [
    caseOf(voted, [...setback, ...OPENING], 4),
    caseOf(4, setback, 5),
    caseOf(4, [...setback, ballotAfter(3)], 7),
    caseOf(4, [...setback, ballotAfter(3), ballotAfter(6)], 10),
  ];
  const outdated: TestCase = [prepare(1), { kind: 'accept', vote: rivalVote(shape, 1) }];
  return [
    progressGroup(
      'undecided-slot',
      'After a vote, the node must report it to the next rival, and not hide it below a floor.',
      [caseOf(1, [], 2), ...aboveOwnBallot(1, [])],
    ),
    progressGroup(
      'answers-after-restart',
      "After a restart, the node must promise a rival's higher ballot.",
      [caseOf(1, [RESTART], 2), ...aboveOwnBallot(1, [RESTART])],
    ),
    progressGroup(
      'answers-after-refusal',
      'After it refuses outdated requests, the node must still answer in a higher ballot.',
      [
        [prepare(2), ...outdated, ...awaitedVote(rivalVote(shape, 2))],
        ...aboveOwnBallot(2, outdated),
      ],
    ),
  ];
}

/** Returns the setbacks in which a rival deposes the node, and then falls silent. */
export function rivalSetbacks(shape: ClusterShape): Setback[] {
  const ballot = LEADER_COUNT + 1;
  const proposal: Step = { kind: 'accept', vote: rivalVote(shape, ballot) };
  return [
    {
      id: 'from-following',
      event: 'the rival that it followed falls silent',
      runs: (opened) => [{ ...opened, steps: [prepare(1), ...opened.steps] }],
    },
    {
      id: 'from-rival-in-phase-1',
      event: "a rival's prepare interrupts its election",
      runs: (opened) => [retrying(withSteps(opened, prepare(ballot)), 'prepare', 'timeout')],
    },
    {
      id: 'from-rival-in-phase-2',
      event: "a rival's prepare deposes it",
      runs: (opened, round) => [
        retrying(withSteps(round(opened), prepare(ballot)), 'accept', 'timeout'),
      ],
    },
    {
      id: 'from-rival-proposal',
      event: "a rival's proposal deposes it",
      runs: (opened, round) => [retrying(withSteps(round(opened), proposal), 'accept', 'timeout')],
    },
  ];
}
