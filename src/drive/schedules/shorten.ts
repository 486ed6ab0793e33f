/**
 * Shrinks a failing schedule by delta debugging. It does not use the minimizer in src/base, because
 * each attempt is asynchronous and the budget counts runs, not items.
 */
import type { StopCondition } from '../cluster/trace-recorder.js';
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import type { NodeAction } from '../cluster/schedule.js';

/**
 * The failure that a shrunk schedule must still produce, and the condition on which each trial run
 * stops early.
 */
export interface ShrinkTarget {
  readonly stopCondition: StopCondition;
  readonly hasSameFailure: (run: ClusterRun) => boolean;
  readonly progress: (text: string) => void;
}

/**
 * Removes chunks of actions from a failing schedule as long as `hasSameFailure` holds. It works
 * backwards from the end and halves the chunk size down to single actions. Actions that become
 * impossible are removed too. Uses at most `maxRuns` runs and returns the shortest failing run.
 */
export async function shrinkSchedule(
  harness: ClusterHarness,
  run: ClusterRun,
  { stopCondition, hasSameFailure, progress }: ShrinkTarget,
  maxRuns: number,
): Promise<ClusterRun> {
  let shortestRun = run;
  let remainingRuns = maxRuns;
  const tryActions = async (actions: readonly NodeAction[]): Promise<boolean> => {
    remainingRuns = harness.options.isLate() ? 0 : remainingRuns - 1;
    progress(`shrinking the schedule: ${maxRuns - remainingRuns} runs`);
    const candidateRun = await harness.run(actions, stopCondition, true, run.cluster.nodes.length);
    if (!hasSameFailure(candidateRun) || candidateRun.actions.length >= shortestRun.actions.length)
      return false;
    shortestRun = candidateRun;
    return true;
  };
  for (
    let chunkSize = Math.max(1, shortestRun.actions.length >> 1);
    remainingRuns > 0;
    chunkSize = Math.max(1, chunkSize >> 1)
  ) {
    let hasRemovedChunk = false;
    for (
      let chunkStart = shortestRun.actions.length - chunkSize;
      chunkStart > -chunkSize && remainingRuns > 0;
      chunkStart = Math.min(chunkStart, shortestRun.actions.length) - chunkSize
    ) {
      const remainingActions = [
        ...shortestRun.actions.slice(0, Math.max(0, chunkStart)),
        ...shortestRun.actions.slice(chunkStart + chunkSize),
      ];
      if (await tryActions(remainingActions)) hasRemovedChunk = true;
    }
    if (chunkSize === 1 && !hasRemovedChunk) break;
  }
  return shortestRun;
}
