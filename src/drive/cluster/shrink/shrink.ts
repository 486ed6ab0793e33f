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
import type { NodeAction } from '../schedule.js';
import { actingNode } from '../schedule.js';
import type { StopCondition } from '../trace-recorder.js';
import type { Matching, Step } from './adapted-run.js';
import { AdaptedRun } from './adapted-run.js';
import type { ShrinkBudget, ShrinkLimit } from './budget.js';
import { causalPast } from './causal-past.js';

/** The failure that a shrunk schedule must still produce. */
export interface ShrinkTarget {
  /** The condition on which each trial run stops early. */
  readonly stopCondition: StopCondition;
  readonly hasSameFailure: (run: ClusterRun) => boolean;
  /** A slow test, which is asked last. A run that passes it becomes the result. */
  readonly confirms?: (run: ClusterRun) => boolean;
  /** Returns the violation in a failing run, or undefined for another kind of failure. */
  readonly findingOf: (run: ClusterRun) => Finding | undefined;
  /** True if the failure is that of the node that handles the run's last action. */
  readonly isNodeFailure?: boolean;
}

/** How a failing run was shrunk. */
export interface Shrinking {
  readonly originalActions: number;
  /** The number of shorter schedules that were tried. */
  readonly runs: number;
  /** The option whose limit ended shrinking early, or `error` if a node's failure did. */
  readonly stoppedBy?: ShrinkLimit | 'error';
}

export interface ShrinkResult {
  /** The shortest failing run. */
  readonly run: ClusterRun;
  /** Whether the original schedule failed again. Undefined if its repetition was interrupted. */
  readonly hasRecurred: boolean | undefined;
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

function* takeUntil<T>(isOver: () => boolean, items: Iterable<T>): Generator<T> {
  for (const item of items) {
    if (isOver()) return;
    yield item;
  }
}

class Shrinker {
  private steps: readonly Step[];
  private cost = Infinity;
  private runCount = 0;
  private isStopped = false;
  private hasRecurred: boolean | undefined;

  constructor(
    private readonly harness: Pick<ClusterHarness, 'run'>,
    private run: ClusterRun,
    private readonly target: ShrinkTarget,
    private readonly budget: ShrinkBudget,
  ) {
    this.steps = run.actions.map((action, id) => ({ id, action }));
  }

  get result(): ShrinkResult {
    const { run, runCount, hasRecurred, budget } = this;
    const stoppedBy = budget.reachedLimit ?? (budget.isLate() ? 'max-seconds' : undefined);
    return { run, runCount, hasRecurred, stoppedBy };
  }

  async shrink(): Promise<void> {
    if (!(await this.findOrigins())) return;
    await this.keepCausalPast();
    await this.tryWithout(({ action }) => isNetworkFault(action), 'origin');
    for (const node of this.run.cluster.nodes)
      await this.tryWithout(({ action }) => actingNode(action) === node, 'origin');
    // Every group loses its large chunks before any group is split finely, because a run costs time
    // in proportion to its length.
    for (let chunkCount = 2; chunkCount < this.steps.length && !this.isStopped; chunkCount *= 2) {
      const costBefore = this.cost;
      for (const group of ACTION_GROUPS) await this.removeChunks(group, chunkCount, 'substitute');
      if (this.cost < costBefore) await this.keepCausalPast();
    }
    for (let costBefore = Infinity; this.cost < costBefore && !this.isStopped;) {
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
    for (let end = ids.length; end > 0 && !this.isStopped; end -= chunkSize) {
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
    this.isStopped ||= this.budget.isLate() || !this.budget.claimRun();
    if (this.isStopped) return false;
    this.budget.progress(`shrinking the schedule: ${this.steps.length} actions`);
    this.runCount++;
    return this.runSteps(steps, matching);
  }

  /** Runs the steps, and keeps the run if it is shorter and has the same failure. */
  private async runSteps(steps: readonly Step[], matching: Matching): Promise<boolean> {
    const { isLate } = this.budget;
    if (isLate()) return false;
    const adaptedRun = new AdaptedRun(steps, matching);
    const run = await this.harness.run(
      (cluster) => takeUntil(isLate, adaptedRun.actionsFor(cluster)),
      this.target.stopCondition,
      true,
      this.run.cluster.nodes.length,
    );
    const cost = costOf(adaptedRun.performedSteps);
    if (isLate() || cost >= this.cost) return false;
    const hasSameFailure = this.target.hasSameFailure(run);
    this.hasRecurred ||= hasSameFailure;
    if (!hasSameFailure || this.target.confirms?.(run) === false) return false;
    [this.run, this.steps, this.cost] = [run, adaptedRun.performedSteps, cost];
    return true;
  }
}
