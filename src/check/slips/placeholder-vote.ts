/** The reading of an acceptor that reports the initial values of its variables as a vote. */

import { showValue } from '../clients/violation.js';
import { type FailedRun, type Reading, eventsOfKind, rewriteEvents } from './reading.js';
import { isEmpty } from './value-readings.js';

function isPlaceholder({
  ballot,
  value,
}: {
  readonly ballot?: unknown;
  readonly value?: unknown;
}): boolean {
  const [counter] = [ballot].flat();
  return Number(counter) === 0 && isEmpty(value);
}

export function placeholderVote(run: FailedRun): Reading | undefined {
  if (eventsOfKind(run, 'accepted').some(isPlaceholder)) return undefined;
  const placeholder = eventsOfKind(run, 'promise', 'restart', 'state')
    .flatMap(({ votes = [] }) => votes)
    .find(isPlaceholder);
  if (placeholder === undefined) return undefined;
  return {
    events: rewriteEvents(run, (event) =>
      'votes' in event && Array.isArray(event.votes) && event.votes.some(isPlaceholder)
        ? ({ ...event, votes: event.votes.filter((vote) => !isPlaceholder(vote)) } as typeof event)
        : event,
    ),
    condition: `${showValue(placeholder)} means that the acceptor has not voted`,
    remedy: 'leave it out of "votes", and write "votes": [] for no vote',
  };
}
