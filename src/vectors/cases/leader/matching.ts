/** Separates the cases that cannot occur if blocking RPC matches each reply to its call. */

import {
  type AcceptorReply,
  type CaseGroup,
  type TestCase,
  repeatsReplies,
} from '../../table/steps.js';
import { awaitedBallot } from './renamings.js';

export const ballotOf = (reply: AcceptorReply): number =>
  reply.kind === 'accepted' ? reply.vote.ballot : reply.ballot;

/** Names the call that the reply answers. */
function callOf(reply: AcceptorReply): string {
  const isOfPrepare = reply.kind === 'promise' || (reply.kind === 'nack' && reply.of === 'prepare');
  if (isOfPrepare) return `${reply.acceptor} ${reply.ballot} prepare`;
  const { ballot, slot = 1 } = reply.kind === 'accepted' ? reply.vote : reply;
  return `${reply.acceptor} ${ballot} ${slot}`;
}

/**
 * Returns whether a call is answered twice, or after a restart or the next ballot's prepare. Only
 * a runner can know whether a leader has opened a ballot that the case does not wait for.
 */
function hasUnmatchedReply(testCase: TestCase): boolean {
  const answeredCalls = new Set<string>();
  let openBallot = 0;
  for (const step of testCase) {
    openBallot = step.kind === 'restart' ? 0 : awaitedBallot(step) || openBallot;
    if (step.kind === 'wait' && repeatsReplies(step)) return true;
    if (!('acceptor' in step)) continue;
    if (ballotOf(step) !== openBallot || answeredCalls.has(callOf(step))) return true;
    answeredCalls.add(callOf(step));
  }
  return false;
}

export const splitByMatching = (group: CaseGroup): CaseGroup[] => [
  { ...group, cases: group.cases.filter((testCase) => !hasUnmatchedReply(testCase)) },
  {
    ...group,
    id: `${group.id}-unmatched`,
    unless: ['matched-replies'],
    cases: group.cases.filter(hasUnmatchedReply),
  },
];
