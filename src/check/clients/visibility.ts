/** Tells whether a trace would show a choice or an execution, so that its absence proves something. */

import { traceProfileOf } from '../../trace/wire/profiles.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';

/** Without `spots`, the trace covers the whole run. */
export function showsEveryChoice(header: TraceHeader, spots: BlindSpots | undefined): boolean {
  // A whole-log vote names no entries, so it needs its proposal.
  const kinds = traceProfileOf(header).adoptsWholeLogs ? WHOLE_LOG_KINDS : VOTE_KINDS;
  if (!kinds.every((kind) => header.complete.includes(kind))) return false;
  if (spots === undefined) return true;
  // A trace that is cut in its first slot looks whole, but lacks the election.
  if (spots.since === undefined && !spots.start.showsFirstElection) return false;
  return (
    !kinds.some((kind) => spots.isNeverLogged(kind)) && isUncut(spots) && showsEveryServer(spots)
  );
}

const VOTE_KINDS = ['accepted'] as const;
const WHOLE_LOG_KINDS = ['accept', 'accepted'] as const;

export function showsEveryExecution(header: TraceHeader, spots: BlindSpots | undefined): boolean {
  if (!header.complete.includes('executed')) return false;
  if (spots === undefined) return true;
  // Without snapshots, a replica has itself executed every request that it knows as a duplicate.
  const lacksSnapshots =
    header.complete.includes('snapshot') && !spots.survey.kinds.has('snapshot');
  return isUncut(spots) && (lacksSnapshots || showsEveryServer(spots));
}

/** Returns true if no node lacks events before its last one. */
const isUncut = (spots: BlindSpots): boolean =>
  (spots.since ?? 0) <= 1 &&
  spots.describe([]).every(({ kind }) => !['open-start', 'gap', 'lossy'].includes(kind));

const showsEveryServer = (spots: BlindSpots): boolean =>
  !spots.mayHaveUnknownMember &&
  spots.header.nodes
    .filter(({ roles }) => roles.join() !== 'client')
    .every(({ id }) => !spots.isAbsent(id) && !spots.hasOpenEnd(id));
