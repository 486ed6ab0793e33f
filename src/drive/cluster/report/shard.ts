/** Labels the report of one shard, so that `paxcheck merge` can tell whether shards belong together. */

import { type Shard, formatShard } from '../../../base/shard.js';
import { type ClusterOptions, CLUSTER_DEFAULTS } from '../options/options.js';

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

export interface ShardLabel {
  /** The shard as `i/n`. */
  readonly name: string;
  readonly options: Readonly<Record<string, number>>;
  /** The ids that the job tolerated. */
  readonly knownFailures?: readonly string[];
  /** The version of paxcheck, and a hash of the adapter's files. Only the CLI sets them. */
  readonly checker?: string;
  readonly subject?: string;
}

export function labelShard(shard: Shard, options: Partial<ClusterOptions>): ShardLabel {
  const { seed, runs } = CLUSTER_DEFAULTS;
  const { knownFailures = [] } = options;
  const effectiveOptions = { seed, runs, ...options };
  const numbers = SEARCH_OPTIONS.flatMap((name) => {
    const value = effectiveOptions[name];
    return value === undefined ? [] : [[name, value] as const];
  });
  return {
    name: formatShard(shard),
    options: { ...Object.fromEntries(numbers), ...(options.outcomesOnly && { outcomesOnly: 1 }) },
    ...(knownFailures.length > 0 && { knownFailures }),
  };
}
