/** Finds the decisions that let a leader propose a chosen value again without phase 1. */

import { allows } from '../../../../model/guard.js';
import type { Decision } from '../../../../model/leader.js';
import { NO_KNOWLEDGE, repeatsChosenValue } from '../../../../model/rules/known-values.js';
import type { Ballot, Vote } from '../../../../model/types.js';
import { mayBeLeader, mayOmitDecisions } from '../../rules/leader-knowledge.js';
import { showsVotesSeen } from '../../rules/learner.js';
import { allowsShortcuts } from '../../rules/reports.js';
import { type TraceFacts, decisionsIn, isTrimmedPromise } from './facts.js';

/**
 * Returns the indices of the decision events after which the proposal's leader needs no phase 1,
 * provided that the value is chosen. Null stands for a decision that the trace omits.
 */
export function decisionsThatWaivePhase1(
  { compiledTrace, lines, acceptors, mayBeUnlogged }: TraceFacts,
  { ballot, value }: Vote,
): (number | null)[] {
  const { header, rankOf, valueOf, quorums } = compiledTrace;
  if (!allowsShortcuts(header)) return [];
  const leaderEvents = lines.flatMap(({ event }) =>
    event.kind === 'prepare' || event.kind === 'accept' ? [event] : [],
  );
  const eventsOfBallot = leaderEvents.filter((event) => rankOf(event.ballot) === ballot);
  const leader = (eventsOfBallot.find(({ kind }) => kind === 'accept') ?? eventsOfBallot[0])?.at;
  // If proposals are unlogged, a vote shows what the leader that prepared its ballot proposed.
  // If votes are unlogged too, a ballot without a known vote may have had any value.
  const hasImpliedProposal = (preparedBallot: Ballot): boolean => {
    const values = acceptors.flatMap(({ votes }) => votes.get(preparedBallot)?.value ?? []);
    return (
      mayBeUnlogged.proposals &&
      (values.length === 0 ? mayBeUnlogged.votes : values.includes(value))
    );
  };
  const hasProposedValue = leaderEvents.some(
    (event) =>
      event.at === leader &&
      rankOf(event.ballot) !== ballot &&
      (event.kind === 'accept'
        ? valueOf(event.value) === value
        : hasImpliedProposal(rankOf(event.ballot))),
  );
  const context = {
    ballot,
    value,
    quorums,
    proposed: [],
    opened: eventsOfBallot.some(({ kind }) => kind === 'prepare'),
    heard: acceptors.map(({ promises }) =>
      mayBeUnlogged.promises
        ? [{ kind: 'promise' as const, ballot, vote: null }]
        : promises.filter((promise) => promise.ballot === ballot),
    ),
  };
  const isTrimmed = lines.some(({ event }) => isTrimmedPromise(event));
  const waivesPhase1 = (decision: Decision): boolean =>
    allows(repeatsChosenValue, {
      ...context,
      known: { ...NO_KNOWLEDGE, chosen: [value], decision, isTrimmed },
    });
  const loggedIndices = lines.flatMap(({ event }, eventIndex) => {
    const [logged] = mayBeLeader(header, event.at, leader) ? decisionsIn(compiledTrace, event) : [];
    const decision = logged && {
      value: logged.value,
      hasSeenVotes: hasProposedValue || showsVotesSeen(event),
    };
    return decision && waivesPhase1(decision) ? [eventIndex] : [];
  });
  return mayOmitDecisions(header) && waivesPhase1({ value, hasSeenVotes: hasProposedValue })
    ? [...loggedIndices, null]
    : loggedIndices;
}
