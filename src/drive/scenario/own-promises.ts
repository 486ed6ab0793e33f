/** Builds the promises of a colocated node in the model's form: one message per reported vote. */
import { EMPTY_HISTORY, highestVoteAmong } from '../../../model/history.js';
import { promiseReportsHighestVote } from '../../../model/rules/acceptor-rules.js';
import { promisesIn, slotOf, votesIn } from '../../../model/slots.js';
import type { Ballot, PromiseMessage, Slots, Vote } from '../../../model/types.js';
import type { OwnReply } from './scenario.js';
import { VALUES_IN_SLOT } from './values.js';

/** Tells the model's slot functions how `ValueTable` encodes slots. */
export const LAYOUT: Slots = { values: VALUES_IN_SLOT };

/** A promise as the node sent it. `floor` is the number of leading slots that it omits. */
export interface ShownPromise {
  readonly ballot: Ballot;
  readonly floor: number;
  readonly reports: readonly Report[];
}

export interface Report {
  readonly vote: Vote;
  /** True if the node had made or received this proposal, in a ballot below the promised one. */
  readonly isKnownProposal: boolean;
  /** True if the node knew that the value was chosen in this ballot or a lower one. */
  readonly isKnownChoice: boolean;
}

const promiseListing = (ballot: Ballot, votes: readonly Vote[], floor: number): PromiseMessage[] =>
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
 * Returns the promise to check, given the node's votes below its ballot. Many nodes keep one log for
 * both roles, so they report a higher proposal that they only heard of, or the vote that chose a
 * value. A rival may adopt either value (model/rules/known-values.ts), so such a report counts as a
 * report of the node's highest vote.
 */
export function checkedPromise(
  { ballot, floor, reports }: ShownPromise,
  castVotes: readonly Vote[],
): OwnReply {
  const highestVotes = highestVotesBySlot(castVotes);
  const highestVoteFor = ({ vote }: Report): Vote | undefined =>
    highestVotes.get(slotOf(LAYOUT, vote.value));
  const isUncast = (report: Report): boolean =>
    report.isKnownProposal && report.vote.ballot > (highestVoteFor(report)?.ballot ?? 0);
  const isEarlierChoice = (report: Report): boolean =>
    report.isKnownChoice && report.vote.value === highestVoteFor(report)?.value;
  const votes = reports.flatMap((report) =>
    isUncast(report) || isEarlierChoice(report) ? (highestVoteFor(report) ?? []) : report.vote,
  );
  return {
    kind: 'own',
    replies: promiseListing(ballot, votes, floor),
    isInferred: false,
    reportsUncastVote: reports.some((report) => isUncast(report) && !report.isKnownChoice),
  };
}

/** Returns true if the promise would have had to report the vote, and does not. */
export function omitsVote(messages: readonly PromiseMessage[], vote: Vote): boolean {
  const slot = slotOf(LAYOUT, vote.value);
  const history = { ...EMPTY_HISTORY, votes: votesIn(LAYOUT, [vote], slot) };
  const reportsHighestVote = promiseReportsHighestVote['no-higher-vote-was-cast']!;
  const slotPromises = promisesIn(LAYOUT, messages, slot);
  return (
    slotPromises.length > 0 &&
    !slotPromises.some((promise) => reportsHighestVote.holds({ history, promise }))
  );
}
