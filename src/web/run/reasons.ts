/** Says in words why an action is blocked or would be rejected. */

import type { FailedConjunct } from '../../../model/guard.js';

/** The meaning of each guard condition when it is false, by the condition's name in the model. */
export const REASON_BY_CONJUNCT: Readonly<Record<string, string>> = {
  'message-was-sent': 'no leader has sent the message yet',
  'ballot-opened': 'the leader must first send a prepare for the ballot',
  'one-value-per-ballot': 'the leader has already proposed another value in this ballot',
  'accept-has-quorum': 'the leader still needs promises from a quorum',
  'accept-takes-highest-vote': 'the leader must adopt the highest vote that the promises report',
  'ballot-above-promise': 'the acceptor has already promised this ballot or a higher one',
  'ballot-not-below-promise': 'the acceptor has promised a higher ballot',
  'ballot-not-below-both': 'the acceptor has promised or voted in a higher ballot',
  'ballot-above-vote': 'the acceptor has already voted in this ballot or a higher one',
  'ballot-is-promised': 'this acceptor votes only in the ballot that it promised last',
  'same-value': 'the acceptor has voted for another value',
  'vote-is-chosen': "the acceptor's highest vote is not chosen",
  'value-is-chosen': 'the value is not chosen',
  'slots-in-order': 'an earlier slot has no chosen value',
};

export const reasonOf = ({ conjunct, numbers }: FailedConjunct): string =>
  REASON_BY_CONJUNCT[conjunct] ?? numbers;
