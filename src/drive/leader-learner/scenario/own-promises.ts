/** Builds the promises of a colocated node in the model's form: one message per reported vote. */

import { allows } from '../../../../model/guard.js';
import { EMPTY_HISTORY, highestVoteAmong } from '../../../../model/history.js';
import { promiseReportsHighestVote } from '../../../../model/rules/acceptor-rules.js';
import {
  type SubstituteContext,
  keepsChosenVote,
} from '../../../../model/rules/substitute-reports.js';
import { promisesIn, slotOf, votesIn } from '../../../../model/slots.js';
import type { Ballot, PromiseMessage, Slots, Vote } from '../../../../model/types.js';
import { VALUES_IN_SLOT } from './values.js';

/** Tells the model's slot functions how `ValueTable` encodes slots. */
export const LAYOUT: Slots = { values: VALUES_IN_SLOT };

/** Returns a promise that reports exactly these votes, and omits the first `floor` slots. */
export const promiseListing = (
  ballot: Ballot,
  votes: readonly Vote[],
  floor: number,
): PromiseMessage[] =>
  (votes.length === 0 ? [null] : votes).map((vote) => ({
    kind: 'promise',
    ballot,
    vote,
    ...(floor > 0 && { floor }),
  }));

function highestVotesBySlot(votes: readonly Vote[]): Map<number, Vote> {
  const highestVotes = new Map<number, Vote>();
  for (const vote of votes) {
    const slot = slotOf(LAYOUT, vote.value);
    highestVotes.set(slot, highestVoteAmong([highestVotes.get(slot) ?? vote, vote])!);
  }
  return highestVotes;
}

/** Returns a promise that reports the highest of these votes in each slot. */
export const promiseReporting = (
  ballot: Ballot,
  votes: readonly Vote[],
  floor = 0,
): PromiseMessage[] => promiseListing(ballot, [...highestVotesBySlot(votes).values()], floor);

/**
 * Returns true if the promise would have had to report the vote, and does not. `reports` holds what
 * the node knew about each of its reports.
 */
export function omitsVote(
  messages: readonly PromiseMessage[],
  reports: readonly SubstituteContext[],
  vote: Vote,
): boolean {
  const historyWithVote = { ...EMPTY_HISTORY, votes: [vote] };
  if (reports.some((report) => allows(keepsChosenVote, { ...report, history: historyWithVote })))
    return false;
  const slot = slotOf(LAYOUT, vote.value);
  const history = { ...EMPTY_HISTORY, votes: votesIn(LAYOUT, [vote], slot) };
  const reportsHighestVote = promiseReportsHighestVote['no-higher-vote-was-cast']!;
  const slotPromises = promisesIn(LAYOUT, messages, slot);
  return (
    slotPromises.length > 0 &&
    !slotPromises.some((promise) => reportsHighestVote.holds({ history, promise }))
  );
}
