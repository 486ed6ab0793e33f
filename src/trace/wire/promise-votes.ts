/** Validates the votes of a promise, each of which is an ordinary vote or reports a chosen value. */

import { type SourcePosition, traceError } from '../parse/errors.js';
import { showJson } from '../parse/show.js';
import type { PromiseVote, ReportedVote, TraceEvent } from './wire.js';

const votesOf = (event: TraceEvent): readonly PromiseVote[] =>
  event.kind === 'promise' ? (event.votes ?? []) : [];

/**
 * Throws TraceSchemaError MISSING_FIELD if an ordinary vote has no ballot, or a report of a chosen
 * value has no value.
 */
export function checkPromiseVotes(event: TraceEvent, position: SourcePosition): void {
  for (const [index, vote] of votesOf(event).entries()) {
    const field = vote.chosen ? 'value' : 'ballot';
    if (vote[field] === undefined)
      throw traceError(
        'MISSING_FIELD',
        { ...position, field: `votes[${index}].${field}` },
        {
          expected: 'a value',
          got: 'no such field',
          hint: 'a reported vote needs a "ballot", or a "value" and "chosen": true',
        },
      );
  }
}

/** Throws TraceSchemaError NOT_IN_PROFILE if a promise reports a value as chosen. */
export function rejectChosenReports(
  event: TraceEvent,
  position: SourcePosition,
  profile: string,
): void {
  const index = votesOf(event).findIndex((vote) => vote.chosen);
  if (index >= 0)
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field: `votes[${index}].chosen` },
      {
        expected: `no such field in the profile ${showJson(profile)}`,
        got: 'one',
        hint: 'report the vote with its "ballot"; only "synod" and "multi" allow "chosen"',
      },
    );
}

/** Returns the votes that the acceptor claims to have cast, without the reports of chosen values. */
export const ordinaryVotes = (votes: readonly PromiseVote[] = []): ReportedVote[] =>
  votes.filter((vote): vote is ReportedVote => !vote.chosen);

/** Returns the votes that name a ballot, which a report of a chosen value need not do. */
export const votesWithBallot = (votes: readonly PromiseVote[] = []): ReportedVote[] =>
  votes.filter((vote): vote is ReportedVote => vote.ballot !== undefined);
