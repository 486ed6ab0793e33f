/** Validates the options of a Maelstrom test and fills in their defaults. */

import { hasProcessGroups } from '../adapter/process-group.js';
import type { MaelstromFaultKind, MaelstromOptions } from './types.js';

export const DEFAULT_FAULT_KINDS: readonly MaelstromFaultKind[] = [
  'isolate',
  'mute',
  'deafen',
  'split',
  'cut-links',
  'pause',
  'loss',
  'delay',
  'stale-messages',
  'leader-churn',
];

/** Maelstrom never duplicates a message or restarts a node, so its nodes may rely on that. */
export const FAULT_KINDS: readonly MaelstromFaultKind[] = [
  ...DEFAULT_FAULT_KINDS,
  'duplicate',
  'crash',
];

const FAULT_GROUPS = new Map<string, readonly MaelstromFaultKind[]>([
  ['none', []],
  ['default', DEFAULT_FAULT_KINDS],
  ['all', FAULT_KINDS],
  ['partition', ['isolate', 'split', 'cut-links']],
]);

export const MAELSTROM_DEFAULTS = {
  seed: 1,
  timeLimit: 80,
  rate: 80,
  latency: 0,
  /** Longer than most nodes' own timeouts, so that their answer to a timeout is judged too. */
  timeoutMs: 8000,
} as const;

/** Maelstrom's timeout. A fixed number of clients needs a short one to keep up the load. */
const FIXED_CLIENTS_TIMEOUT_MS = 1000;
/** A shorter run has one cluster, because each cluster needs time for its first election. */
const MIN_SECONDS_FOR_TWO_CLUSTERS = 20;
export const MAX_NODE_COUNT = 25;
const MAX_CONCURRENCY = 10_000;
const DAY_MS = 86_400_000;

export interface MaelstromSettings {
  readonly seed: number;
  readonly clusterSizes: readonly number[];
  readonly timeLimitMs: number;
  readonly rate: number;
  /** The most pending requests in a cluster of this size. */
  readonly concurrencyFor: (nodeCount: number) => number;
  /** A node with this many recent requests pending gets further ones only slowly. */
  readonly busyRequestCount: number;
  readonly keyCount: number | undefined;
  readonly latencyMs: number;
  readonly faultKinds: readonly MaelstromFaultKind[];
  /** True if `pause` is wanted, but this system cannot suspend a process. */
  readonly lacksPause: boolean;
  readonly timeoutMs: number;
}

/** Throws a RangeError, with a message for the user, if an option is invalid. */
export function resolveOptions(
  options: MaelstromOptions,
  canSuspend = hasProcessGroups,
): MaelstromSettings {
  const {
    seed = MAELSTROM_DEFAULTS.seed,
    timeLimit = MAELSTROM_DEFAULTS.timeLimit,
    rate = MAELSTROM_DEFAULTS.rate,
    latency = MAELSTROM_DEFAULTS.latency,
    nodeCount,
    keyCount,
    concurrency,
    timeoutMs,
  } = options;
  requireInRange('the seed', seed, 'an integer', 0, 2 ** 32 - 1);
  requireInRange('the time limit', timeLimit, 'a number of seconds', 0.1, DAY_MS / 1000);
  requireInRange('the rate', rate, 'a number of requests per second', 0.01, 100_000);
  requireInRange('the latency', latency, 'a number of milliseconds', 0, 60_000);
  requireInRange('the node count', nodeCount, 'an integer', 1, MAX_NODE_COUNT);
  requireInRange('the key count', keyCount, 'an integer', 1, 1000);
  requireInRange('the timeout', timeoutMs, 'a number of milliseconds', 1, DAY_MS);
  requireInRange(
    'the start timeout',
    options.startTimeoutMs,
    'a number of milliseconds',
    1,
    DAY_MS,
  );
  const faultKinds = parseFaults(options.faults ?? 'default');
  // Nodes that survive a crash keep files, which a cluster of another size must not inherit.
  const hasOneSize = timeLimit < MIN_SECONDS_FOR_TWO_CLUSTERS || faultKinds.includes('crash');
  const defaultSizes = hasOneSize ? [3] : [3, 5];
  const baseTimeoutMs =
    concurrency === undefined ? MAELSTROM_DEFAULTS.timeoutMs : FIXED_CLIENTS_TIMEOUT_MS;
  return {
    seed,
    clusterSizes: nodeCount === undefined ? defaultSizes : [nodeCount],
    timeLimitMs: 1000 * timeLimit,
    rate,
    concurrencyFor: parseConcurrency(concurrency ?? MAX_CONCURRENCY),
    busyRequestCount: concurrency === undefined ? Math.max(6, Math.ceil(rate / 15)) : Infinity,
    keyCount,
    latencyMs: latency,
    faultKinds: faultKinds.filter(
      // A single node has no links to disturb.
      (kind) => (kind === 'pause' ? canSuspend : nodeCount !== 1 || kind === 'crash'),
    ),
    lacksPause: !canSuspend && faultKinds.includes('pause'),
    timeoutMs: timeoutMs ?? Math.max(baseTimeoutMs, 10 * latency),
  };
}

function requireInRange(
  name: string,
  value: number | undefined,
  unit: 'an integer' | `a number of ${string}`,
  min: number,
  max: number,
): void {
  if (value === undefined) return;
  const hasType = unit === 'an integer' ? Number.isInteger(value) : Number.isFinite(value);
  if (!hasType || value < min || value > max)
    throw new RangeError(`${name} must be ${unit} from ${min} to ${max}, but is ${value}`);
}

function parseConcurrency(concurrency: number | string): (nodeCount: number) => number {
  const [, digits, perNode] = /^(\d+)(n?)$/.exec(String(concurrency)) ?? [];
  const count = Number(digits);
  if (!(count >= 1 && count <= MAX_CONCURRENCY))
    throw new RangeError(
      `the concurrency must be an integer from 1 to ${MAX_CONCURRENCY}, or a multiple of the ` +
        `node count such as 2n, but is ${JSON.stringify(concurrency)}`,
    );
  return (nodeCount) => (perNode === 'n' ? count * nodeCount : count);
}

/** A list that begins with `+kind` or `-kind` changes the defaults. Any other replaces them. */
function parseFaults(list: string): MaelstromFaultKind[] {
  const chosenKinds = new Set(/^\s*[+-]/.test(list) ? DEFAULT_FAULT_KINDS : []);
  for (const entry of list.split(',').map((text) => text.trim())) {
    const name = entry.replace(/^[+-]/, '');
    const kind = FAULT_KINDS.find((candidate) => candidate === name);
    const kinds = kind === undefined ? FAULT_GROUPS.get(name) : [kind];
    if (kinds === undefined)
      throw new RangeError(
        `${JSON.stringify(name)} is not a fault; choose from ` +
          [...FAULT_KINDS, ...FAULT_GROUPS.keys()].join(', '),
      );
    for (const namedKind of kinds)
      if (entry.startsWith('-')) chosenKinds.delete(namedKind);
      else chosenKinds.add(namedKind);
  }
  return FAULT_KINDS.filter((kind) => chosenKinds.has(kind));
}
