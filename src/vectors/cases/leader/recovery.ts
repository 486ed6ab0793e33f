/**
 * The progress groups in which a leader must work a second time. Each setback has its own group,
 * because a leader must survive all of them. Within a group, cases differ only in what is its choice.
 */

import { type CaseGroup, type ClusterShape, progressGroup } from '../../table/steps.js';
import { laterSlotGroups } from './later-slots.js';
import { type Round, proposing, roundsOf, roundsWith, withVoteInEveryQuorum } from './progress.js';
import {
  type Run,
  SECOND_REQUEST,
  initialRun,
  stepsOf,
  withAllPromises,
  withBallotAfter,
  withNextBallot,
  withRequest,
  withRestart,
  withSteps,
} from './run.js';
import { type Phase, type Prompt, recoveryWait } from './waits.js';

/**
 * Each election may add a no-op and copies of a request, and a slot beyond the file's limit ends
 * a case. Multi-Paxos therefore has these groups in a file with many slots and few values.
 */
export const RECOVERY_SHAPE: ClusterShape = { acceptors: 3, slots: 7, ownBallots: 3 };

/** Waits for the next ballot of a leader that is in the phase. */
export function retrying(run: Run, phase: Phase, prompt: Prompt): Run {
  const { slots, acceptors } = run.cluster;
  const refused = phase === 'prepare' ? phase : { slot: slots[0] };
  return withBallotAfter(run, recoveryWait(run.ballot, refused, acceptors, prompt));
}

export interface Setback {
  readonly id: string;
  /** Continues the sentence "After ...". */
  readonly event: string;
  /** Returns the runs from the first prepare, through the setback, to the second prepare. */
  readonly runs: (opened: Run, round: Round) => Run[];
}

/** A restarted leader may resume either phase of its old ballot, until that is refused. */
const restarting = (run: Run, phases: readonly Phase[]): Run[] =>
  phases.map((phase) => retrying(withRestart(run), phase, 'request'));

const SETBACKS: readonly Setback[] = [
  {
    id: 'in-phase-1',
    event: 'its prepare times out',
    runs: (opened) => [retrying(opened, 'prepare', 'timeout')],
  },
  {
    id: 'in-phase-2',
    event: 'its proposal times out',
    runs: (opened, round) => [retrying(round(opened), 'accept', 'timeout')],
  },
  {
    id: 'from-refused-prepare',
    event: 'its prepare is refused',
    runs: (opened) => [retrying(opened, 'prepare', 'refusal')],
  },
  {
    id: 'from-refused-proposal',
    event: 'its proposal is refused',
    runs: (opened, round) => [retrying(round(opened), 'accept', 'refusal')],
  },
  {
    id: 'from-rival',
    event: 'rivals get votes for another value than its own',
    runs: (opened, round) => [withVoteInEveryQuorum(retrying(round(opened), 'accept', 'refusal'))],
  },
  {
    id: 'from-late-promise',
    event: 'a timeout, and despite a late promise for its first ballot',
    runs: (opened) => [
      withSteps(retrying(opened, 'prepare', 'timeout'), opened.cluster.promise(0, opened.ballot)),
    ],
  },
  {
    id: 'from-restart-in-phase-1',
    event: 'a restart that follows its prepare',
    runs: (opened) => restarting(opened, ['prepare']),
  },
  {
    id: 'from-restart-in-phase-2',
    event: 'a restart that follows its proposal',
    runs: (opened, round) => restarting(round(opened), ['prepare', 'accept']),
  },
];

/** A leader may win a ballot with nothing to propose, and open another for the next request. */
const withSpareBallot = (run: Run): Run => retrying(withAllPromises(run), 'prepare', 'request');

export function setbackGroup(shape: ClusterShape, { id, event, runs }: Setback): CaseGroup {
  const opened = withNextBallot(initialRun(shape));
  const fullRounds = roundsWith(opened.cluster.acceptors);
  const recoveries = [
    ...roundsOf(opened).flatMap((round) => runs(opened, round).map(round)),
    // A leader that has kept its first request may still lose it in the setback.
    ...runs(opened, fullRounds[0]!).map(fullRounds[1]!),
    ...fullRounds.flatMap((round) => runs(opened, round).map(withSpareBallot).map(round)),
  ];
  const about = `After ${event}, the leader must prepare a new ballot and propose in it.`;
  return {
    ...progressGroup(`recovers-${id}`, about, recoveries.map(stepsOf)),
    requires: ['retry'],
  };
}

function earlyRequestGroup(opened: Run): CaseGroup {
  const asked = withRequest(opened, SECOND_REQUEST);
  return progressGroup(
    'proposes-after-second-request',
    'After a second request arrives during its election, the leader must still propose.',
    [asked, retrying(asked, 'prepare', 'timeout')].flatMap(proposing).map(stepsOf),
  );
}

export function recoveryGroups(shape: ClusterShape): CaseGroup[] {
  const opened = withNextBallot(initialRun(shape));
  return [
    ...(shape.slots === undefined ? [] : laterSlotGroups(opened)),
    earlyRequestGroup(opened),
    ...SETBACKS.map((setback) => setbackGroup(shape, setback)),
  ];
}
