/** Runs seeded random schedules and shrinks failing ones with fast-check. */
import type { Arbitrary } from 'fast-check';
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import type { SingleAction, Phase } from './phases.js';
import { chooseAction, startPhase, phasesArbitrary } from './phases.js';
import { StateArchive, AbstractStateTracker } from './state-archive.js';

interface RunPlan {
  /**
   * Selects the start state of the run. A negative number starts from a new cluster. Any other
   * number selects a state that earlier runs reached only rarely (see state-archive.ts).
   */
  readonly startSelector: number;
  readonly phases: readonly Phase[];
  /** The index of the node that receives the first client request. */
  readonly firstRequestNode: number;
  /** The index of the node that is tested in the liveness phase. */
  readonly livenessNode: number;
}

/**
 * Returns a fast-check generator for the parameters of random runs. The generator is unbiased,
 * because fast-check would otherwise favour the ends of each range and produce similar runs.
 */
async function plansArbitrary(nodes: number, actions: number): Promise<Arbitrary<RunPlan>> {
  const { default: fc } = await import('fast-check');
  return fc.noBias(
    fc.record({
      startSelector: fc.integer({ min: -START_SELECTOR_RANGE / 4, max: START_SELECTOR_RANGE - 1 }),
      phases: await phasesArbitrary(nodes, actions),
      firstRequestNode: fc.nat(nodes - 1),
      livenessNode: fc.nat(nodes - 1),
    }),
  );
}

const START_SELECTOR_RANGE = 2 ** 20;

async function runPlan(
  harness: ClusterHarness,
  plan: RunPlan,
  archive: StateArchive,
): Promise<ClusterRun> {
  const cluster = await harness.createCluster();
  const [tracker, visitedKeys] = [new AbstractStateTracker(), new Set<string>()];
  if (plan.startSelector >= 0)
    for (const action of archive.selectSchedule(plan.startSelector / START_SELECTOR_RANGE))
      await cluster.apply(action as SingleAction);
  const { firstRequestNode } = plan;
  for (const { weights, steps } of plan.phases) {
    const phaseContext = startPhase(cluster, weights, firstRequestNode);
    for (const step of steps) {
      const action =
        cluster.performedActions.length < harness.options.actions &&
        cluster.recorder.consensusViolation === undefined
          ? chooseAction(cluster, harness, phaseContext, step)
          : null;
      if (action === null) break;
      await cluster.apply(action);
      archive.record(cluster, tracker, visitedKeys);
    }
  }
  return harness.finishRun(cluster, harness.nodes[plan.livenessNode] ?? null);
}

/** The seed and the maximum number of runs of one batch of random runs. */
export interface RandomBatch {
  readonly seed: number;
  readonly runs: number;
}

export interface RandomResult {
  /** The number of random runs performed, up to and including the first failing run. */
  readonly runs: number;
  /** The first failing run. `shrunkRun` is the result of shrinking it. */
  readonly firstFailingRun: ClusterRun | null;
  readonly shrunkRun: ClusterRun | null;
}

/**
 * Callbacks that decide whether a run fails and whether a shrunk run still fails in the same way.
 */
export interface SearchCallbacks {
  readonly isFailing: (run: ClusterRun) => Promise<boolean>;
  /**
   * Called before each run. Returns true if the search can stop because an unsafe run has been
   * found elsewhere.
   */
  readonly shouldStop: () => boolean;
  readonly isStillFailing: (firstFailingRun: ClusterRun, run: ClusterRun) => boolean;
  readonly progress: (text: string) => void;
}

/** Runs random schedules until one fails, then shrinks it. Throws DriverError. */
export async function runRandomSchedules(
  harness: ClusterHarness,
  { seed, runs }: RandomBatch,
  { isFailing, shouldStop, isStillFailing, progress }: SearchCallbacks,
): Promise<RandomResult> {
  const { default: fc } = await import('fast-check');
  const { nodes, actions, shrinkRuns, isLate } = harness.options;
  let [firstFailingRun, smallestRun]: [ClusterRun | null, ClusterRun | null] = [null, null];
  let [runCount, shrinkRunCount] = [0, 0];
  let thrownError: unknown;
  const archive = new StateArchive();
  const property = fc.asyncProperty(await plansArbitrary(nodes, actions), async (plan) => {
    // After an error, or once the deadline or the shrink budget is reached, report all remaining
    // test cases as passing so that fast-check finishes quickly.
    if (
      thrownError !== undefined ||
      isLate() ||
      shouldStop() ||
      (smallestRun !== null && shrinkRunCount >= shrinkRuns)
    )
      return true;
    try {
      progress(
        smallestRun === null
          ? `${++runCount} random schedules`
          : `shrinking a schedule: ${++shrinkRunCount} runs`,
      );
      const run = await runPlan(harness, plan, archive);
      if (!(firstFailingRun === null ? await isFailing(run) : isStillFailing(firstFailingRun, run)))
        return true;
      firstFailingRun ??= run;
      archive.freeze();
      smallestRun = run;
      return false;
    } catch (error) {
      thrownError = error;
      return true;
    }
  });
  await fc.check(property, { numRuns: runs, seed });
  if (thrownError !== undefined) throw thrownError as Error;
  return { runs: runCount, firstFailingRun, shrunkRun: smallestRun };
}
