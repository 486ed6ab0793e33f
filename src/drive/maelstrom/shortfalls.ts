/**
 * Compares a finished run with its plan. The nodes run on the real clock, so a slow machine gets
 * less done within the time limit, and what it has left out might have failed.
 */

import { count, plural } from '../../base/base.js';
import { secondsForFaults } from './fault-plan.js';
import type { Run } from './run.js';

/** Clients hold requests back from a node that is cut off, so no run with faults sends them all. */
const MIN_SHARE_OF_REQUESTS = 0.5;

/** Says which parts of the plan did not take place, and what to do about each. */
export function listShortfalls(run: Run): string[] {
  if (run.isCutShortByStoredData)
    return [
      'The nodes keep their data between clusters, so the run ended before the cluster size ' +
        'changed. Delete their files, and test one size at a time with --node-count.',
    ];
  return [describeMissedSize(run), describeMissedFaults(run), describeMissedRequests(run)].filter(
    (shortfall) => shortfall !== undefined,
  );
}

function describeMissedSize({ settings, rounds }: Run): string | undefined {
  const size = settings.clusterSizes.find(
    (planned) =>
      !rounds.some(({ nodes, counts }) => nodes.length === planned && counts.succeeded > 0),
  );
  if (size === undefined) return undefined;
  return (
    `No operation succeeded with ${size} nodes. If they do not support that size, set ` +
    '--node-count. Otherwise shorten their first election, or test on a less busy machine.'
  );
}

function describeMissedFaults({ settings, missedFaults }: Run): string | undefined {
  if (missedFaults.length === 0) return undefined;
  const seconds = Math.ceil(settings.timeLimitMs / 1000) + secondsForFaults(missedFaults);
  return (
    `Time ran out before these faults: ${[...new Set(missedFaults)].join(', ')}. ` +
    `Raise --time-limit to ${seconds} or more.`
  );
}

function describeMissedRequests({ settings, counts }: Run): string | undefined {
  const { rate, timeLimitMs } = settings;
  const planned = Math.floor((rate * timeLimitMs) / 1000);
  const sent = counts.succeeded + counts.failed + counts.timedOut + counts.indefinite;
  if (sent >= MIN_SHARE_OF_REQUESTS * planned) return undefined;
  const reachedRate = Number(((rate * sent) / planned).toPrecision(2));
  return (
    `Only ${count(sent)} of the ${plural(planned, 'planned request')} were sent, and a pass needs ` +
    'half of them. A busy machine, slow nodes, --latency or --concurrency can hold them back. ' +
    `To send them all at that speed, use --rate ${reachedRate} --time-limit ${Math.ceil(planned / reachedRate)}.`
  );
}
