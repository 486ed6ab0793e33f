/** Labels the report of one shard, so that `paxcheck merge` can tell whether shards belong together. */

import { type Shard, formatShard } from '../../../base/shard.js';
import { type ClusterOptions, CLUSTER_DEFAULTS } from '../options/options.js';
import type { ClusterReport } from './report.js';

/** The options that decide which runs are performed. Time limits and threads may differ by shard. */
const SEARCH_OPTIONS = [
  'seed',
  'runs',
  'nodes',
  'values',
  'actions',
  'proposals',
  'crashes',
  'kills',
  'departures',
  'schedules',
  'quietSteps',
] as const;

export function asShardReport(
  report: ClusterReport,
  shard: Shard,
  options: Partial<ClusterOptions>,
): ClusterReport {
  const { seed, runs } = CLUSTER_DEFAULTS;
  const { knownFailures = [] } = options;
  const effectiveOptions = { seed, runs, ...options };
  return {
    ...report,
    summary: `${report.summary} (shard ${formatShard(shard)})`,
    shard: {
      name: formatShard(shard),
      options: {
        ...Object.fromEntries(
          SEARCH_OPTIONS.flatMap((name) => {
            const value = effectiveOptions[name];
            return value === undefined ? [] : [[name, value]];
          }),
        ),
        ...(report.outcomesOnly && { outcomesOnly: 1 }),
      },
      ...(knownFailures.length > 0 && { knownFailures }),
    },
  };
}
