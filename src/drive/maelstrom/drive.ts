/**
 * Tests nodes that speak Maelstrom's protocol with the `lin-kv` workload. A run is a sequence of
 * rounds (round.ts), each with a fresh cluster, its clients (workload.ts) and its faults
 * (nemesis.ts). history.ts checks the clients' operations while the run continues.
 */

import { DriverError } from '../adapter/error.js';
import { FaultPlan } from './fault-plan.js';
import { composeResult } from './result.js';
import { Round } from './round.js';
import { Run } from './run.js';
import type { MaelstromOptions, MaelstromResult } from './types.js';

/** A cluster that has stopped serving is replaced only if this much time is left. */
const MIN_ROUND_MS = 5000;
const NEEDS_NEW_CLUSTER: ReadonlySet<string> = new Set(['stuck', 'never-served']);

/**
 * Runs the node command, without a shell, until the first violation or the time limit. Throws
 * RangeError for an invalid option, and DriverError if a node fails. Always ends its processes.
 */
export async function driveMaelstrom(
  command: readonly string[],
  options: MaelstromOptions = {},
): Promise<MaelstromResult> {
  const run = new Run(command, options);
  try {
    await performRounds(run);
  } finally {
    run.history.flush();
    run.messageLog.close();
  }
  return composeResult(run);
}

async function performRounds(run: Run): Promise<void> {
  const { clusterSizes, faultKinds, seed, timeLimitMs } = run.settings;
  const shareMs = timeLimitMs / clusterSizes.length;
  let earlierPlan: FaultPlan | undefined;
  let servingSize: number | undefined;
  for (const [index, nodeCount] of clusterSizes.entries()) {
    const cluster = clusterSizes.length === 1 ? 'only' : index === 0 ? 'small' : 'large';
    const plan = new FaultPlan(faultKinds, seed, cluster);
    if (earlierPlan !== undefined) plan.takeOver(earlierPlan);
    earlierPlan = plan;
    const endMs = Math.max(shareMs * (index + 1), run.nowMs() + shareMs / 2);
    const hasTime = (): boolean => !run.isUnsafe && run.nowMs() + MIN_ROUND_MS < endMs;
    let ending = await new Round(run, nodeCount).perform(plan, endMs);
    // If clusters of this size do not serve, their time goes to the size that did.
    if (ending !== 'never-served') servingSize = nodeCount;
    while (NEEDS_NEW_CLUSTER.has(ending) && servingSize !== undefined && hasTime())
      ending = await new Round(run, servingSize).perform(plan, endMs);
    run.missedFaults = plan.remainingKinds;
    if (run.isUnsafe) return;
    if (ending !== 'stored-data') continue;
    if (run.rounds.length === 0) throw storedDataError();
    run.isCutShortByStoredData = true;
    return;
  }
}

const storedDataError = (): DriverError =>
  new DriverError(
    'ADAPTER_INVALID_ANSWER',
    'The nodes returned a value that an earlier run wrote, but they must start empty.',
    {},
    'Delete the files in which the nodes keep their data, and run the command again.',
  );
