/** Fills a colocated node's replicated log in different ways, and then probes what it has kept. */

import {
  type ClusterShape,
  type Slot,
  type Step,
  type TestCase,
  AWKWARD_VALUES,
  LEADER_COUNT,
  LONG_WORD,
  NOOP,
  RESTART,
} from '../../table/steps.js';
import { Cluster, slotVote } from '../leader/cluster.js';
import { RIVAL_VALUES, SECOND_REQUEST, accepted } from '../leader/run.js';
import { FIRST_REQUEST, nextBallotWait, proposalWait, refusal } from '../leader/waits.js';
import { madePossible } from './history.js';
import { type Move, A_TIMEOUT, afterRestart, inTurn, nextBallot, rivalPrepare } from './moves.js';
import { OPENING, colocatedWait } from './own-acceptor.js';

const [RIVAL_VALUE, OTHER_RIVAL_VALUE] = [RIVAL_VALUES[0]!, RIVAL_VALUES[1]!];
/** Only this acceptor answers the first ballot, so the other one has nothing to report later. */
const PARTNER = 0;
const ELECTION: TestCase = [
  ...OPENING,
  { kind: 'promise', acceptor: PARTNER, ballot: LEADER_COUNT, votes: [] },
];

const offer = (slot: Slot, ballot: number, value = RIVAL_VALUE): Step => ({
  kind: 'accept',
  vote: slotVote(slot, ballot, value),
});

/** The node's first two proposals: requests, an adopted value, a gap, or a no-op on election. */
const TWO_SLOT_LOGS: readonly { readonly start: TestCase; readonly values: readonly string[] }[] = [
  {
    start: [...ELECTION, { kind: 'propose', value: SECOND_REQUEST }],
    values: [FIRST_REQUEST, SECOND_REQUEST],
  },
  { start: [offer(1, 1), ...ELECTION], values: [RIVAL_VALUE, FIRST_REQUEST] },
  { start: [offer(2, 1), ...ELECTION], values: [NOOP, RIVAL_VALUE] },
  { start: ELECTION, values: [NOOP, FIRST_REQUEST] },
  { start: [offer(1, 1), ...ELECTION], values: [RIVAL_VALUE, NOOP] },
];

/** Returns the runs in which both slots are decided, or only the second one. */
const twoSlotRuns = (): TestCase[] =>
  TWO_SLOT_LOGS.flatMap(({ start, values }) => {
    const decisions = values
      .map((value, index) => slotVote(index + 1, LEADER_COUNT, value))
      .map((proposal) => [
        proposalWait(proposal, proposal.value === SECOND_REQUEST ? SECOND_REQUEST : FIRST_REQUEST),
        accepted(PARTNER, proposal),
      ]);
    return [decisions, decisions.slice(1)].map((steps) => [...start, ...steps.flat()]);
  });

/** A second proposal must replace a lower vote even for the same value, and never a higher vote. */
const secondVoteRuns = (slot: Slot): TestCase[] =>
  [[], [RESTART]].flatMap((between) => [
    [offer(slot, 1), ...between, ...OPENING, offer(slot, LEADER_COUNT + 1)],
    [offer(slot, 2), ...between, offer(slot, 1, OTHER_RIVAL_VALUE), ...OPENING],
  ]);

/** A further request could take a slot beyond the table, which would end the case. */
const withoutRequest = (move: Move): Move => ({
  ...move,
  next: (steps) => move.next(steps)?.filter(({ kind }) => kind !== 'propose'),
});

/** Returns the cases for three nodes. The size of the cluster does not affect a node's own log. */
export function ownLogCases(shape: ClusterShape): TestCase[] {
  if (shape.acceptors !== LEADER_COUNT) return [];
  const probed = (runs: readonly TestCase[], ...probes: Move[]): TestCase[] =>
    [...probes, ...probes.map(afterRestart)].flatMap((probe) =>
      runs.flatMap((run) => {
        const probeSteps = probe.next(run);
        const testCase = probeSteps && madePossible([...run, ...probeSteps], shape);
        return testCase ? [testCase] : [];
      }),
    );
  if (shape.slots === undefined) return probed(secondVoteRuns(undefined), rivalPrepare(2));
  return [
    ...probed(secondVoteRuns(1), rivalPrepare(2)),
    ...probed(twoSlotRuns(), rivalPrepare(2), inTurn(withoutRequest(nextBallot(shape)), A_TIMEOUT)),
  ];
}

/**
 * Returns the cases in which a stored vote or promise changes its length before a restart. After a
 * refusal with `gapToHundred`, the node's next ballot is 99, unless it counts up or skips ballots.
 */
export function overwriteCases(shape: ClusterShape, gapToHundred: number): TestCase[] {
  if (shape.acceptors !== LEADER_COUNT) return [];
  const slot = shape.slots === undefined ? undefined : 1;
  const secondVote = (oldValue: string, value: string): TestCase => [
    offer(slot, 1, oldValue),
    offer(slot, 2, value),
    RESTART,
    ...OPENING,
    { kind: 'prepare', ballot: LEADER_COUNT + 1 },
  ];
  const longerPromise: TestCase = [
    ...OPENING,
    refusal(PARTNER, LEADER_COUNT, 'prepare', gapToHundred),
    colocatedWait(nextBallotWait(LEADER_COUNT, 'prepare', Cluster.initial(shape).majority)),
    { kind: 'prepare', ballot: 2 * LEADER_COUNT + 1 },
    RESTART,
    offer(slot, 2),
  ];
  return [
    secondVote(LONG_WORD, RIVAL_VALUE),
    secondVote(RIVAL_VALUE, LONG_WORD),
    [offer(slot, 1, AWKWARD_VALUES.LONG), RESTART, { kind: 'prepare', ballot: 2 }],
    longerPromise,
  ];
}
