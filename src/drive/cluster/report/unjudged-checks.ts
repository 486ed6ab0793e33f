/** Names the liveness checks that showed neither a recovery nor a failure. */

import type { ClusterCoverage } from '../progress/coverage.js';
import type { Excuse, PhaseEnding, UnjudgedReason } from '../run/phase-ending.js';

const UNTESTED: Readonly<Record<UnjudgedReason, string>> = {
  load: 'recovery from some stalls under load (a correct cluster may be as slow with that backlog)',
  members: 'recovery from some stalls (too few members were known to be up to date)',
  start: 'recovery from faults while the nodes join each other',
  size: 'liveness in some runs (they grew too large before the cluster had recovered)',
};

/** No stall counts in a run with early faults, whether or not it has been confirmed. */
export const listUnjudgedChecks = (
  { unjudgedChecks = {} }: ClusterCoverage,
  hasCalmStart: boolean,
): string[] =>
  Object.entries(UNTESTED).flatMap(([reason, text]) =>
    reason in unjudgedChecks || (reason === 'start' && hasCalmStart) ? text : [],
  );

/** What a replay says if it ends in an excused stall. */
export const EXCUSED_REPLAY: Readonly<Record<Excuse, { reason: string; advice: string }>> = {
  load: {
    reason:
      'the cluster stalls, but with so large a backlog of requests that a correct one may too',
    advice:
      'Shorten the election timeout, so that fewer requests pile up, or remove "load" from the ' +
      'schedule to test the outage alone. Also search without --replay.',
  },
  members: {
    reason:
      'the cluster stalls, but a correct one may too, because too few reachable members are ' +
      'known to be up to date',
    advice:
      'Search without --replay, which tries outages that every correct cluster must survive, ' +
      'and replace this schedule with --save if that fails.',
  },
  start: {
    reason: 'the cluster stalls, but only after faults that may have kept its nodes from joining',
    advice: 'Search without --replay, which gives most runs a calm start.',
  },
};

/** Says why a check had no result, if neither a stall nor a violation is the reason. */
export function describeUnfinishedCheck(check: PhaseEnding | undefined): string | undefined {
  if (check?.kind === 'not run') return 'its last liveness check could not start';
  if (check?.kind === 'ended early' && check.by === 'size')
    return 'the run grew too large before its last liveness check had a result';
  return undefined;
}
