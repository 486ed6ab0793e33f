/** Says so if a search passes although most of its runs got nowhere, and names the likely cause. */

import { count, plural } from '../../../base/base.js';
import type { ClusterCoverage } from '../progress/coverage.js';
import { type TimerRoles, UNWATCHED } from '../timers/timer-roles.js';

/** Faults keep some runs of any cluster from getting anywhere, but fewer than two in three. */
const WEAK_SHARE = 1 / 3;
const MIN_RUNS_FOR_SHARE = 20;

const isFew = (runs: number, { simulatedRuns }: ClusterCoverage): boolean =>
  simulatedRuns >= MIN_RUNS_FOR_SHARE && runs < WEAK_SHARE * simulatedRuns;

/** Returns undefined unless the nodes report their proposals, and few runs had any. */
function countFewElections(reached: ClusterCoverage): number | undefined {
  if (reached.elections === null || reached.simulatedByKind === undefined) return undefined;
  const runs = Object.values(reached.simulatedByKind.withLeader).reduce((a, b) => a + b, 0);
  return isFew(runs, reached) ? runs : undefined;
}

/** Returns a suffix for the headline, which is empty unless the search is weak. */
export function describeWeakSearch(reached: ClusterCoverage): string {
  if (!isFew(reached.simulatedEvidenceRuns, reached)) return '';
  const elections = countFewElections(reached);
  return (
    `; the search was weak: only ${count(elections ?? reached.simulatedEvidenceRuns)} of ` +
    `${plural(reached.simulatedRuns, 'simulated run')} ` +
    (elections === undefined ? 'completed enough requests' : 'elected a leader')
  );
}

/** `hasShortRuns` is true if the user has limited the actions of a run. */
export function adviseWeakSearch(
  reached: ClusterCoverage,
  timers: TimerRoles,
  hasShortRuns: boolean,
): string[] {
  if (!isFew(reached.simulatedEvidenceRuns, reached)) return [];
  if (hasShortRuns) return ['The runs probably end too early. Raise --actions, or omit it.'];
  if (timers === UNWATCHED)
    return [
      'A single request did not complete even without faults, so paxcheck could not see what the timers do. ' +
        'Check that a request does not wait for a full batch, and that an election takes at most a few hundred ticks.',
    ];
  if (countFewElections(reached) !== undefined)
    return [
      'A node that times out is rarely elected by a bare majority. Check whether an election waits for ' +
        'every node, or for a lease or start-up delay that you can shorten in the test.',
    ];
  return [
    'A new leader with a bare majority rarely completes a request. Check whether it waits for ' +
      'every node, or for a lease, start-up delay or full batch that you can reduce in the test.',
  ];
}

export function listEvidenceByKind({ simulatedByKind }: ClusterCoverage): string[] {
  if (simulatedByKind === undefined) return [];
  const { runs, evidence } = simulatedByKind;
  const shares = Object.entries(runs).map(
    ([kind, total]) => `${kind} ${count(evidence[kind] ?? 0)} of ${count(total)}`,
  );
  return [`Simulated runs that count as evidence, by kind: ${shares.join(', ')}.`];
}
