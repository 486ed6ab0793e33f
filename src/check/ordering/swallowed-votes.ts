/** Votes that a stop must have swallowed, in the log of one node: they are never announced where they were cast, and come to light later. */
import type { Vote } from '../../../model/words.js';
import { sameVote } from '../../../model/words.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { Terms } from '../rules/terms.js';
import { votesIn } from '../rules/terms.js';

/** By the last stop before such a vote comes to light: what was proposed by then at the latest. The events are in the order of the node. */
export function swallowedVotes(
  terms: Terms,
  events: readonly TraceEvent[],
): Map<TraceEvent, Vote[]> {
  const swallowed = new Map<TraceEvent, Vote[]>();
  const announced: Vote[] = [];
  let stop: TraceEvent | undefined;
  /** The highest ballot promised since the stop. */
  let promised = 0;
  for (const event of events) {
    const isLate = (vote: Vote): boolean =>
      !announced.some((known) => sameVote(known, vote)) &&
      (event.kind !== 'accepted' || vote.ballot < promised);
    // A restart may itself be the stop, its crash not being logged.
    const late =
      stop === undefined || (event.kind === 'restart' && stop.kind === 'restart')
        ? []
        : shownIn(terms, event).filter(isLate);
    if (stop !== undefined && late.length > 0)
      swallowed.set(stop, [...(swallowed.get(stop) ?? []), ...late]);
    announced.push(...shownIn(terms, event));
    if (event.kind === 'crash' || event.kind === 'restart') [stop, promised] = [event, 0];
    if (event.kind === 'promise') promised = Math.max(promised, terms.rankOf(event.ballot));
  }
  return swallowed;
}

/** The votes that this event says were cast. */
function shownIn(terms: Terms, event: TraceEvent): Vote[] {
  switch (event.kind) {
    case 'accepted':
      return [{ ballot: terms.rankOf(event.ballot), value: terms.valueOf(event.value) }];
    case 'promise':
    case 'restart':
    case 'state':
      return votesIn(terms, event.votes ?? []);
    default:
      return [];
  }
}
