/** Detects nondeterministic nodes by running a schedule again and comparing their answers. */

import { restoreExactNumbers } from '../../../base/exact-json.js';
import { isSameJson } from '../../../base/objects.js';
import { excerptDifference } from '../../../base/truncate-text.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { assertionMessageOf } from '../recording/node-failure.js';
import { withSortedOutput } from '../run/output-order.js';

/** A stuck run has tens of thousands of steps, which mostly repeat themselves. */
const MAX_RERUN_ACTIONS = 3000;

const MAX_ANSWER_CHARS = 160;

function describeAnswers(index: number, firstAnswer: unknown, secondAnswer: unknown): string {
  const [first, second] = excerptDifference(
    restoreExactNumbers(canonicalJson(firstAnswer)),
    restoreExactNumbers(canonicalJson(secondAnswer)),
    MAX_ANSWER_CHARS,
  );
  return `answer ${index + 1} was ${first} in the first run and ${second} in the second`;
}

/**
 * Repeats up to `maxActions` actions of a run on a new cluster, without adding to the coverage.
 * Describes the first difference, or returns null if there is none before the deadline.
 * Throws DriverError.
 */
export async function findRerunDifference(
  harness: ClusterHarness,
  { cluster, error }: ClusterRun,
  maxActions = MAX_RERUN_ACTIONS,
): Promise<string | null> {
  const { isLate } = harness.options;
  if (isLate()) return null;
  const secondCluster = await harness.createCluster(cluster.setup);
  secondCluster.recorder.stopChecking();
  const failedRun = await harness.attempt(async () => {
    // An action is impossible only after a different answer, which is the better explanation.
    for (const action of cluster.performedActions.slice(0, maxActions))
      if (action.do === 'quiet' || isLate() || !(await secondCluster.apply(action))) break;
    return undefined;
  });
  if (failedRun !== undefined && error === undefined)
    return `a node failed only in the second run: ${assertionMessageOf(failedRun.error!)}`;
  const [first, second] = [cluster.answers, secondCluster.answers];
  for (const [index, answer] of second.entries()) {
    const original = first[index] ?? null;
    if (isSameJson(answer, original)) continue;
    if (!isSameJson(withSortedOutput(answer), original && withSortedOutput(original)))
      return describeAnswers(index, original, answer);
    harness.sortsOutput = true;
  }
  return null;
}

/** One step in this many is spent on repeating runs. */
const STEPS_PER_REPEATED_STEP = 40;
/** Limits the repetitions of the first run, which even the shortest search pays for. */
const MAX_FIRST_RUN_ACTIONS = 200;

/** Repeats a sample of the runs of one search. */
export class DeterminismCheck {
  /** The first difference between two runs of one schedule. */
  difference: string | null = null;
  private firstRun: ClusterRun | undefined;
  private stepsUntilRerun = 0;

  constructor(private readonly harness: ClusterHarness) {}

  /** Repeats a share of the runs that it receives, and every run for which `isSample` is true. */
  async sample(run: ClusterRun, isSample: boolean): Promise<void> {
    const maxActions = this.firstRun === undefined ? MAX_FIRST_RUN_ACTIONS : MAX_RERUN_ACTIONS;
    const { length } = run.cluster.performedActions;
    this.firstRun ??= run;
    this.stepsUntilRerun -= length;
    if (this.stepsUntilRerun > 0 && !isSample) return;
    this.stepsUntilRerun = Math.min(length, maxActions) * STEPS_PER_REPEATED_STEP;
    await this.repeat(run, maxActions);
  }

  /** Repeats the first run after all others, which shows a coarse clock and accumulated state. */
  async finish(): Promise<void> {
    if (this.firstRun !== undefined) await this.repeat(this.firstRun, MAX_FIRST_RUN_ACTIONS);
  }

  private async repeat(run: ClusterRun, maxActions: number): Promise<void> {
    this.difference ??= await findRerunDifference(this.harness, run, maxActions);
  }
}
