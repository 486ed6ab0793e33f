/** Cases in which a leader's timer, not a refusal, makes it give up a ballot or act on its replies. */

import {
  type CaseGroup,
  type ClusterShape,
  type Input,
  type TestCase,
  LEADER_COUNT,
  TIMEOUT,
} from '../../table/steps.js';
import { slotVote } from './cluster.js';
import { splitByMatching } from './matching.js';
import { PACE_GROUP, withLateRequests } from './pace.js';
import {
  type Run,
  SECOND_REQUEST,
  initialRun,
  withAllPromises,
  withBallotAfter,
  withNextBallot,
  withPromise,
  withProposal,
  withRestart,
  withSteps,
  withVote,
} from './run.js';
import { FIRST_REQUEST, doublingWait, prompts, timeoutWait } from './waits.js';

export const TIMED_OUT_GROUP = 'timed-out';
export const MINORITY_GROUP = `${PACE_GROUP}-minority`;

const minorityOf = ({ cluster }: Run): number[] => cluster.acceptors.slice(0, cluster.majority - 1);

const onePromiseShort = (start: Run): Run =>
  minorityOf(start).reduce(withPromise, withNextBallot(start));

const retried = (run: Run): Run => withBallotAfter(run, timeoutWait(run.ballot + LEADER_COUNT));

/**
 * Returns the cases in which a phase times out one reply short of its quorum. The other acceptors
 * answer first in the next ballot, so a leader that has kept the replies finishes too early.
 */
export function timedOutCases(start: Run): TestCase[] {
  const { acceptors, majority, slots } = start.cluster;
  const minority = minorityOf(start);
  const othersFirst = [...acceptors.slice(majority - 1), ...minority];
  const votedBy = (voters: readonly number[], run: Run): Run => {
    const proposal = slotVote(slots[0], run.ballot, FIRST_REQUEST);
    const elected = acceptors.slice(0, majority).reduce(withPromise, run);
    return voters.reduce(
      (earlier, voter) => withVote(earlier, voter, proposal),
      withProposal(elected, proposal),
    );
  };
  return [
    withLateRequests(othersFirst.reduce(withPromise, retried(onePromiseShort(start))).steps),
    votedBy(othersFirst, retried(votedBy(minority, withNextBallot(start)))).steps,
  ];
}

/**
 * Returns the cases in which a leader has too few promises, but reaches a quorum if it counts repeats
 * or those of its previous ballot. It may show that only on its timer, with or without a new request.
 */
export function minorityCases(start: Run, mayRetry: boolean): TestCase[] {
  const { acceptors, majority } = start.cluster;
  const short = onePromiseShort(start);
  return [
    minorityOf(start).reduce(withPromise, short),
    ...(mayRetry ? [withPromise(retried(short), acceptors[majority - 1]!)] : []),
  ].flatMap(({ steps }) => [
    [...steps, TIMEOUT],
    [...steps, ...prompts(FIRST_REQUEST, 1)],
  ]);
}

/**
 * Finds a reused ballot in a leader whose timer restarts at every message. The sample's waits cannot,
 * because they repeat the old promises before every tick.
 */
export function slowRestartGroups(shape: ClusterShape): CaseGroup[] {
  const elected = withAllPromises(withNextBallot(initialRun(shape)));
  const proposal = slotVote(elected.cluster.slots[0], elected.ballot, FIRST_REQUEST);
  const request: Input = { kind: 'propose', value: SECOND_REQUEST };
  const wait = doublingWait(elected.ballot + LEADER_COUNT, [...elected.promises, request]);
  return splitByMatching({
    id: `${PACE_GROUP}-restart`,
    about: 'After a restart, the old promises arrive again at growing intervals.',
    cases: [withSteps(withRestart(withProposal(elected, proposal)), request, wait).steps],
  });
}
