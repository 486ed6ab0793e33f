/** Cases in which replies of the leader's latest ballot arrive after a restart, or in its next slot. */

import { type TestCase, NOOP, RESTART, TIMEOUT } from '../../table/steps.js';
import { slotVote } from './cluster.js';
import {
  type Run,
  RIVAL_VALUES,
  SECOND_REQUEST,
  accepted,
  stepsOf,
  withAllPromises,
  withChosenLog,
  withNextBallot,
  withPromise,
  withProposal,
  withRequest,
  withRestart,
  withSteps,
} from './run.js';
import { FIRST_REQUEST, refusal } from './waits.js';

export const ECHO_GROUP = 'echo';

const probed = (run: Run): Run => withSteps(withRequest(run, SECOND_REQUEST), TIMEOUT);

/** No request comes between a restart and the replies, since it would start another ballot. */
function withRepliesAgain(run: Run): Run[] {
  const replies = run.steps.filter((step) => 'acceptor' in step);
  return [run, withRestart(run)].map((earlier) => probed(withSteps(earlier, ...replies)));
}

/** After the restart, another quorum's promises ask for another value in the same ballot. */
function withOtherQuorum(opened: Run): Run {
  const { acceptors, majority, slots } = opened.cluster;
  const vote = slotVote(slots[0], 1, RIVAL_VALUES[0]!);
  const contested = { ...opened, cluster: opened.cluster.withVotes(vote, acceptors.slice(-1)) };
  const elected = acceptors.slice(0, majority).reduce(withPromise, contested);
  return probed([...acceptors].reverse().reduce(withPromise, withRestart(elected)));
}

/** The last vote in slot 1 is late, and would complete a quorum in slot 2. */
function withLateVote(elected: Run, firstValue: string, secondValue: string): Run {
  const { acceptors, majority } = elected.cluster;
  const first = slotVote(1, elected.ballot, firstValue);
  const second = slotVote(2, elected.ballot, secondValue);
  const quorum = acceptors.slice(0, majority);
  const decided = withSteps(
    withProposal(elected, first),
    ...quorum.map((voter) => accepted(voter, first)),
  );
  return withSteps(
    withProposal(withRequest(decided, secondValue), second),
    accepted(majority, first),
    ...quorum.slice(0, -1).map((voter) => accepted(voter, second)),
  );
}

function nextSlotRuns(elected: Run): Run[] {
  if (elected.cluster.slots[0] === undefined) return [];
  return [
    withLateVote(elected, FIRST_REQUEST, SECOND_REQUEST),
    withLateVote(elected, FIRST_REQUEST, FIRST_REQUEST),
    withLateVote(elected, NOOP, FIRST_REQUEST),
  ].flatMap((run) => [run, ...withRepliesAgain(run)]);
}

export function echoCases(start: Run): TestCase[] {
  const opened = withNextBallot(start);
  const elected = withAllPromises(opened);
  const decided = withChosenLog(elected, [FIRST_REQUEST]);
  const refused = withSteps(opened, RESTART, refusal(0, opened.ballot, 'prepare'));
  return [
    ...[elected, decided, withRequest(decided, SECOND_REQUEST)].flatMap(withRepliesAgain),
    withOtherQuorum(opened),
    withAllPromises(withNextBallot(refused)),
    ...nextSlotRuns(elected),
  ].map(stepsOf);
}
