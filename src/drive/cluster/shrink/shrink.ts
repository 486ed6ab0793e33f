/**
 * Shrinks a failing schedule by delta debugging. It does not use the minimizer in src/base, because
 * each attempt is asynchronous and may remove more actions than it was asked to.
 *
 * In this folder, adapted-run.ts runs a schedule whose messages have changed, similarity.ts compares
 * messages, and causal-past.ts finds the actions that a violation can depend on. node-failure.ts
 * shrinks the schedule that makes a node fail.
 */
import type { Finding } from '../../../check/rules/finding.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness, ClusterRun } from '../harness.js';
import type { ClusterOptions } from '../options.js';
import type { NodeAction } from '../schedule.js';
import { actingNode } from '../schedule.js';
import type { StopCondition } from '../trace-recorder.js';
import type { Matching, Step } from './adapted-run.js';
import { AdaptedRun } from './adapted-run.js';
import { causalPast } from './causal-past.js';

/** Shrinking ends at this share of the suite's time limit, so that the result can still be judged. */
const SHRINKING_TIME_SHARE = 0.95;

/** The failure that a shrunk schedule must still produce. */
export interface ShrinkTarget {
  /** The condition on which each trial run stops early. */
  readonly stopCondition: StopCondition;
  readonly hasSameFailure: (run: ClusterRun) => boolean;
  /** Returns the violation in a failing run, or undefined for another kind of failure. */
  readonly findingOf: (run: ClusterRun) => Finding | undefined;
  /** True if the failure is that of the node that handles the run's last action. */
  readonly isNodeFailure?: boolean;
}

export interface ShrinkBudget {
  readonly options: Pick<ClusterOptions, 'shrinkRuns' | 'isLate'>;
  readonly isOutOfShrinkTime: () => boolean;
  readonly progress: (text: string) => void;
}

/** Returns a function that tells whether `seconds` have passed since this call. */
export function deadlineIn(seconds: number): () => boolean {
  const deadlineMs = performance.now() + 1000 * seconds;
  return () => performance.now() >= deadlineMs;
}

/** How a failing run was shrunk. */
export interface Shrinking {
  readonly originalActions: number;
  /** The number of shorter schedules that were tried. */
  readonly runs: number;
  /** The option whose limit ended shrinking early, or `error` if a node's failure did. */
  readonly stoppedBy?: 'shrink-seconds' | 'shrink-runs' | 'max-seconds' | 'error';
}

export interface ShrinkResult {
  /** The shortest failing run. It is the original run only if the failure never recurred. */
  readonly run: ClusterRun;
  readonly runCount: number;
  readonly stoppedBy: Shrinking['stoppedBy'];
  /** The failure of a node or its adapter that ended shrinking early, if any. */
  readonly error?: DriverError;
}

/** Removes actions from a failing run for as long as the same failure occurs. */
export async function shrinkSchedule(
  harness: Pick<ClusterHarness, 'run'>,
  run: ClusterRun,
  target: ShrinkTarget,
  budget: ShrinkBudget,
): Promise<ShrinkResult> {
  const shrinker = new Shrinker(harness, run, target, budget);
  try {
    await shrinker.shrink();
    return shrinker.result;
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    return { ...shrinker.result, stoppedBy: 'error', error };
  }
}

type ActionFilter = (action: NodeAction) => boolean;

const ofKind =
  (...kinds: NodeAction['do'][]): ActionFilter =>
  (action) =>
    kinds.includes(action.do);

const isNetworkFault = ofKind('drop', 'partition', 'heal');
const isAnyAction: ActionFilter = (action) => action.do !== 'quiet';

/**
 * The groups of actions from which chunks are removed. Removing a request or a timeout also removes
 * the messages that follow from it, and leaves the elections around it intact.
 */
const ACTION_GROUPS = [
  ofKind('propose'),
  ofKind('fire'),
  ofKind('crash', 'duplicate'),
  isAnyAction,
];

/** Losses count half, so that on a FIFO link a loss may replace a delivery. */
const costOf = (steps: readonly Step[]): number =>
  steps.reduce((cost, { action }) => cost + (action.do === 'drop' ? 0.5 : 1), 0);

class Shrinker {
  private steps: readonly Step[];
  private cost = Infinity;
  private runCount = 0;
  private limit: Shrinking['stoppedBy'];

  constructor(
    private readonly harness: Pick<ClusterHarness, 'run'>,
    private run: ClusterRun,
    private readonly target: ShrinkTarget,
    private readonly budget: ShrinkBudget,
  ) {
    this.steps = run.actions.map((action, id) => ({ id, action }));
  }

  get result(): ShrinkResult {
    const { run, runCount, limit } = this;
    return { run, runCount, stoppedBy: limit };
  }

  async shrink(): Promise<void> {
    if (!(await this.findOrigins())) return;
    await this.keepCausalPast();
    await this.tryWithout(({ action }) => isNetworkFault(action), 'origin');
    for (const node of this.run.cluster.nodes)
      await this.tryWithout(({ action }) => actingNode(action) === node, 'origin');
    // Every group loses its large chunks before any group is split finely, because a run costs time
    // in proportion to its length.
    for (let chunkCount = 2; chunkCount < this.steps.length && !this.limit; chunkCount *= 2) {
      const costBefore = this.cost;
      for (const group of ACTION_GROUPS) await this.removeChunks(group, chunkCount, 'substitute');
      if (this.cost < costBefore) await this.keepCausalPast();
    }
    for (let costBefore = Infinity; this.cost < costBefore && !this.limit;) {
      costBefore = this.cost;
      await this.removeChunks(isAnyAction, Infinity, 'origin');
      await this.removeChunks(isAnyAction, Infinity, 'substitute');
    }
  }

  /**
   * Repeats the run up to its violation, to find the origin of each message. Returns false if the
   * failure does not recur.
   */
  private async findOrigins(): Promise<boolean> {
    const { run, steps } = this;
    const finding = this.target.findingOf(run);
    const end = finding === undefined ? steps.length : run.cluster.recorder.stepOf(finding) + 1;
    return (
      (await this.runSteps(steps.slice(0, end), 'content')) ||
      (end < steps.length && (await this.runSteps(steps, 'content')))
    );
  }

  private async keepCausalPast(): Promise<void> {
    if (this.target.isNodeFailure === true)
      await this.trySteps(causalPast(this.steps, [this.steps.length - 1]), 'origin');
    const finding = this.target.findingOf(this.run);
    if (finding === undefined) return;
    const { recorder } = this.run.cluster;
    const indices = [finding.line, ...finding.because].map((line) =>
      recorder.stepOf({ ...finding, line }),
    );
    // A violation may depend on more events than its finding cites, so each result is tested.
    if (!(await this.trySteps(causalPast(this.steps, indices), 'origin')))
      await this.trySteps(this.steps.slice(0, indices[0]! + 1), 'origin');
  }

  /** Splits the group's actions into chunks, and tries to remove each, starting with the last. */
  private async removeChunks(
    isInGroup: ActionFilter,
    chunkCount: number,
    matching: Matching,
  ): Promise<void> {
    const ids = this.steps.filter(({ action }) => isInGroup(action)).map(({ id }) => id);
    const chunkSize = Math.max(1, Math.ceil(ids.length / chunkCount));
    for (let end = ids.length; end > 0 && !this.limit; end -= chunkSize) {
      const chunk = new Set(ids.slice(Math.max(0, end - chunkSize), end));
      await this.tryWithout(({ id }) => chunk.has(id), matching);
    }
  }

  private tryWithout(isRemoved: (step: Step) => boolean, matching: Matching): Promise<boolean> {
    return this.trySteps(
      this.steps.filter((step) => !isRemoved(step)),
      matching,
    );
  }

  private async trySteps(steps: readonly Step[], matching: Matching): Promise<boolean> {
    if (steps.length === this.steps.length) return false;
    const { options, isOutOfShrinkTime } = this.budget;
    if (this.runCount >= options.shrinkRuns) this.limit ??= 'shrink-runs';
    if (isOutOfShrinkTime()) this.limit ??= 'shrink-seconds';
    if (options.isLate(SHRINKING_TIME_SHARE)) this.limit ??= 'max-seconds';
    if (this.limit !== undefined) return false;
    this.budget.progress(`shrinking the schedule: ${this.steps.length} actions`);
    this.runCount++;
    return this.runSteps(steps, matching);
  }

  /** Runs the steps, and keeps the run if it is shorter and has the same failure. */
  private async runSteps(steps: readonly Step[], matching: Matching): Promise<boolean> {
    const adaptedRun = new AdaptedRun(steps, matching);
    const run = await this.harness.run(
      (cluster) => adaptedRun.actionsFor(cluster),
      this.target.stopCondition,
      true,
      this.run.cluster.nodes.length,
    );
    const cost = costOf(adaptedRun.performedSteps);
    if (cost >= this.cost || !this.target.hasSameFailure(run)) return false;
    [this.run, this.steps, this.cost] = [run, adaptedRun.performedSteps, cost];
    return true;
  }
}
