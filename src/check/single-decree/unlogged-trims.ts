/**
 * A Multi-Paxos node that restarts without a vote may have lost it, or may have trimmed its slot.
 * Only a complete record of the node's `trim` events tells which.
 */

import type { Trace, TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { fitsInGap } from '../evidence/resolution.js';
import type { BlindSpot } from '../evidence/types.js';
import type { Analysis } from '../types/analysis.js';

const listsNoVote = (event: TraceEvent): boolean =>
  (event.kind === 'restart' || event.kind === 'state') && event.votes?.length === 0;

function withoutVotes(event: TraceEvent): TraceEvent {
  const { votes: _, ...otherFields } = event as TraceEvent & { readonly votes?: unknown };
  return otherFields;
}

/**
 * Makes a slot's violation unresolved if an unlogged `trim` event could explain it. `analyze` checks
 * the slot's trace once more, without the claims that a node has no vote.
 */
export function allowingUnloggedTrims(
  analysis: Analysis,
  spots: BlindSpots,
  analyze: (trace: Trace) => Analysis,
): Analysis {
  const { trace, first } = analysis;
  if (first === undefined) return analysis;
  const placesOfTrim = (before: TracedEvent): BlindSpot[] => {
    const { at } = before.event;
    const after = trace.events.find(({ event }) => event.kind === 'accepted' && event.at === at);
    const gaps = spots.gapsOf(at).filter((gap) => fitsInGap({ after, before }, at, gap, spots));
    return spots.placesOfUnloggedTrim(at, gaps);
  };
  const mayBeTrimmed = (traced: TracedEvent): boolean =>
    listsNoVote(traced.event) && placesOfTrim(traced).length > 0;
  const doubtfulEvent = trace.events.find(mayBeTrimmed);
  if (doubtfulEvent === undefined) return analysis;
  const events = trace.events.map(({ event, line }) => ({
    event: mayBeTrimmed({ event, line }) ? withoutVotes(event) : event,
    line,
  }));
  const lenientAnalysis = analyze({ ...trace, events });
  if (lenientAnalysis.first !== undefined) return analysis;
  const resolution = { needs: ['trim'], blindSpots: placesOfTrim(doubtfulEvent) };
  return {
    ...lenientAnalysis,
    unresolved: [...lenientAnalysis.unresolved, { finding: first, resolution, count: 1 }],
  };
}
