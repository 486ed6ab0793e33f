/**
 * Shrinks a failing schedule by delta debugging. It does not use the minimizer in src/base, because
 * each attempt is asynchronous and may remove more actions than it was asked to.
 *
 * In this folder, adapted-run.ts runs a schedule whose messages have changed, and similarity.ts
 * compares messages. cuts.ts chooses the actions to remove from a plan (plan.ts), and
 * smaller-cluster.ts the nodes. forecast.ts tells which trials are not worth a run, and
 * milder-faults.ts what may replace a fault of a machine.
 */

import type { Finding } from '../../../check/rules/finding.js';
import { kindOfAction } from '../../../schedule/actions.js';
import { causalPast } from '../../../schedule/causal-past.js';
import { listFaults } from '../../../schedule/machine-faults.js';
import {
  type NodeAction,
  type RunSetup,
  actingNode,
  cutOf,
  keepsWrites,
} from '../../../schedule/schedule.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import type { StopCondition } from '../recording/trace-recorder.js';
import type { Shrinking } from '../report/finding.js';
import { type Matching, type Step, AdaptedRun } from './adapted-run.js';
import { type ShrinkBudget, workOf } from './budget.js';
import { CutChooser, lastDeadEnds, listRepeats, listWholes } from './cuts.js';
import { Forecast, keyOfPlan } from './forecast.js';
import { faultsAt, listMilderPlans } from './milder-faults.js';
import { mergeTicks, withCrashesAfterSteps } from './plan.js';
import { listMerges, listRemovals, renameNodes } from './smaller-cluster.js';

/** The failure that a shrunk schedule must still produce. */
export interface ShrinkTarget {
  /** The condition on which each trial run stops early. */
  readonly stopCondition: StopCondition;
  readonly hasSameFailure: (run: ClusterRun) => boolean;
  /** A slow test, which is asked last. A run that passes it becomes the result. */
  readonly confirms?: (run: ClusterRun) => boolean;
  /** Returns the violation in a failing run, or undefined for another kind of failure. */
  readonly findingOf: (run: ClusterRun) => Finding | undefined;
  /** True if the failure has no finding, and lies in the run's last action. */
  readonly isAtLastAction?: boolean;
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
  harness: ClusterHarness,
  run: ClusterRun,
  target: ShrinkTarget,
  budget: ShrinkBudget,
  onShorter?: (result: ShrinkResult) => void,
): Promise<ShrinkResult> {
  const shrinker = new Shrinker(harness, run, target, budget, onShorter);
  try {
    await shrinker.shrink();
    return shrinker.result;
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    return { ...shrinker.result, stoppedBy: 'error', error };
  }
}

/** The shortest ending of a run that is tried by itself, and the factor to the next longer one. */
const MIN_ENDING_STEPS = 16;
const ENDING_GROWTH = 1.3;

/** At this length, trying each step once gains more than random cuts do. */
const SHORT_SCHEDULE_STEPS = 50;

/** The failed cuts in a row after which other ways of shrinking get their turn. */
const FIRST_PATIENCE = 30;

const isNetworkFault = ({ action }: Step): boolean => kindOfAction(action).role === 'loss';

const isDuplicate = ({ action }: Step): boolean => action.do === 'duplicate';

const isCrashOrRestart = ({ action }: Step): boolean =>
  action.do === 'crash' || action.do === 'restart';

/** A stuck run always keeps its liveness phase. */
const without = (steps: readonly Step[], isRemoved: (step: Step) => boolean): Step[] =>
  steps.filter((step) => step.action.do === 'quiet' || !isRemoved(step));

/** A program's fault is worth replacing by several ordinary steps, such as a timeout for each peer. */
const FAULT_COST = 10;

/** On a FIFO link a loss may replace a delivery, and a plain crash may replace any other. */
function costOfAction(action: NodeAction): number {
  const faultCost = FAULT_COST * listFaults(action).length;
  if (cutOf(action) !== undefined) return 2.5 + faultCost;
  if (keepsWrites(action)) return 1.25;
  return action.do === 'drop' ? 0.5 : 1 + faultCost;
}

const costOf = (steps: readonly Step[]): number =>
  steps.reduce((cost, { action }) => cost + costOfAction(action), 0);

/** A cut that is not worth a run takes nothing from the budget, so this bounds the time for those. */
const MAX_PATIENCE = 1000;

/** The failed cuts in a row after which shrinking ends. A long schedule is worth many more. */
const patienceFor = ({ length }: readonly Step[]): number => Math.floor(length ** 2 / 8);

function* takeUntil<T>(isOver: () => boolean, items: Iterable<T>): Generator<T> {
  for (const item of items) {
    if (isOver()) return;
    yield item;
  }
}

class Shrinker {
  /** One step for each action of the shortest run. */
  private performedSteps: readonly Step[] = [];
  /** The plan of that run, from which trials remove steps. */
  private steps: readonly Step[];
  private readonly cuts = new CutChooser();
  /** The trials since the last success. */
  private readonly failedTrials = new Set<string>();
  private forecast = new Forecast([], []);
  /** The step at which the shortest run fails, unless it is stuck. */
  private failingId: number | undefined;
  /** The dead ends that the latest pass over them could not remove, and the cost at its end. */
  private readonly neededIds = new Set<number>();
  private costAfterDeadEnds: number | undefined;
  private needsEnding = false;
  private cost = Infinity;
  private runCount = 0;
  private spentWork = 0;
  private isStopped = false;
  private hasRecurred: boolean | undefined;

  constructor(
    private readonly harness: ClusterHarness,
    private run: ClusterRun,
    private readonly target: ShrinkTarget,
    private readonly budget: ShrinkBudget,
    private readonly onShorter?: (result: ShrinkResult) => void,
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
    await this.removeKindsOfFault();
    await this.keepCausalPast();
    await this.resetSettings();
    await this.trySteps(without(this.steps, isNetworkFault), 'origin');
    await this.moveCrashesOutOfSteps();
    await this.removeNodes();
    if (this.steps.length > SHORT_SCHEDULE_STEPS) await this.keepShortEnding();
    await this.removeGroups(listWholes(this.steps));
    await this.keepCausalPast();
    await this.removeChunks(FIRST_PATIENCE, SHORT_SCHEDULE_STEPS);
    for (let costBefore = Infinity; this.cost < costBefore && !this.isStopped;) {
      costBefore = this.cost;
      await this.removeNodes();
      await this.moveCrashesOutOfSteps();
      await this.loseKeptWrites();
      await this.removeSingleFaults();
      await this.removeDeadEnds();
      await this.removeGroups(listRepeats(this.steps));
      await this.removeChunks(FIRST_PATIENCE);
      await this.removeSingleSteps();
      await this.useSmallerCluster(listMerges);
      await this.resetSettings();
      if (this.cost === costBefore) await this.removeChunks(MAX_PATIENCE, SHORT_SCHEDULE_STEPS);
    }
    if (this.runCount === 0) return;
    await this.removeKindsOfFault();
    const { machines } = this.run.cluster;
    const hasFinished = !this.isStopped && this.result.stoppedBy === undefined;
    if (machines !== undefined) machines.need = hasFinished ? 'shown' : 'likely';
  }

  private get setup(): RunSetup {
    const { cluster } = this.run;
    const { settings: _, ...searchSetup } = cluster.setup;
    return { ...searchSetup, ...cluster.settings.pinnedSetup };
  }

  /** Tries the defaults for all settings, then for those that are still drawn, and then for each. */
  private async resetSettings(): Promise<void> {
    const { settings: { chosen = {}, seed } = {}, ...plainSetup } = this.setup;
    const { defaults } = this.run.cluster.settings;
    const names = Object.keys(chosen).filter((name) => !defaults.includes(name));
    if (names.length === 0 && seed === undefined) return;
    const trySetup = async (setup: RunSetup): Promise<boolean> =>
      this.claimTrial() && this.runSteps(this.steps, 'substitute', setup, this.cost + 1);
    if (await trySetup(plainSetup)) return;
    if (seed !== undefined && !(await trySetup({ ...plainSetup, settings: { chosen } }))) return;
    for (const name of names) {
      const { [name]: _, ...others } = this.setup.settings?.chosen ?? {};
      await trySetup({ ...plainSetup, settings: { chosen: others } });
    }
  }

  /** Tries only the size of the systematic search, since the nodes may support no smaller one. */
  private async useSmallerCluster(listRenamings: typeof listRemovals): Promise<void> {
    const { nodes } = this.run.cluster;
    const size = this.harness.nodes.length;
    // The nodes that are down in a stall could be a majority of a smaller cluster.
    if (nodes.length <= size || this.run.stuckNode !== null || this.isStopped) return;
    for (const names of listRenamings(nodes, size))
      if (await this.trySteps(renameNodes(this.steps, names), 'substitute', { nodeCount: size }))
        return this.keepCausalPast();
  }

  private async removeNodes(): Promise<void> {
    await this.useSmallerCluster(listRemovals);
    for (const node of this.run.cluster.nodes)
      await this.trySteps(
        without(this.steps, ({ action }) => actingNode(action) === node),
        'origin',
      );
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
    if (this.target.isAtLastAction === true)
      await this.trySteps(causalPast(this.steps, [this.steps.length - 1]), 'origin');
    const finding = this.target.findingOf(this.run);
    if (finding === undefined) return;
    const { recorder } = this.run.cluster;
    const indices = [finding.line, ...finding.because].map((line) =>
      recorder.stepOf({ ...finding, line }),
    );
    // A violation may depend on more events than its finding cites, so each result is tested.
    const steps = this.performedSteps;
    if (!(await this.trySteps(this.planOf(causalPast(steps, indices)), 'origin')))
      await this.trySteps(this.planOf(steps.slice(0, indices[0]! + 1)), 'origin');
  }

  /** Most bugs need only the last few leaders, and short runs are cheap to try. */
  private async keepShortEnding(): Promise<void> {
    for (
      let length = MIN_ENDING_STEPS;
      length < this.steps.length;
      length = Math.ceil(ENDING_GROWTH * length)
    )
      if (await this.trySteps(this.steps.slice(-length), 'substitute'))
        return this.keepCausalPast();
  }

  private async removeChunks(patience: number, targetLength = 0): Promise<void> {
    for (
      let misses = 0;
      misses < Math.min(patience, patienceFor(this.performedSteps)) && !this.isStopped;
      misses++
    ) {
      if (this.steps.length <= targetLength) return;
      const costBefore = this.cost;
      const { steps } = this;
      const cut = this.cuts.choose(steps);
      const keptSteps = without(steps, ({ id }) => cut.ids.has(id));
      if (keptSteps.length < steps.length && (await this.trySteps(keptSteps, cut.kind.matching))) {
        await this.keepCausalPast();
        misses = 0;
      }
      this.cuts.learn(cut, 1 - this.cost / costBefore);
    }
  }

  /**
   * Goes backwards through the steps whose messages never arrive, so that a removed reply exposes its
   * request. Needless steps come in rounds, so each success doubles the next cut.
   */
  private async removeDeadEnds(): Promise<void> {
    const { neededIds } = this;
    if (this.cost === this.costAfterDeadEnds) return;
    neededIds.clear();
    for (let size = 1; !this.isStopped;) {
      const ids = lastDeadEnds(this.steps, neededIds, size);
      if (ids.length === 0) break;
      const steps = without(this.steps, ({ id }) => ids.includes(id));
      if (await this.trySteps(steps, 'substitute')) size *= 2;
      else if (ids.length > 1) size = 1;
      else neededIds.add(ids[0]!);
    }
    this.costAfterDeadEnds = this.cost;
  }

  /** The steps of a group may go together, although none can go alone. */
  private async removeGroups(groups: readonly (readonly number[])[]): Promise<void> {
    for (const ids of groups)
      await this.trySteps(
        without(this.steps, ({ id }) => ids.includes(id)),
        'substitute',
        { neededIds: new Set() },
      );
  }

  /** A crash stays within a step only if the failure needs it there. */
  private async moveCrashesOutOfSteps(): Promise<void> {
    for (const { id } of this.steps.filter(({ action }) => cutOf(action) !== undefined))
      await this.trySteps(
        withCrashesAfterSteps(this.steps, (step) => step.id === id),
        'substitute',
      );
  }

  /** A program's report may blame the faults that remain, so these trials are free. */
  private async removeKindsOfFault(): Promise<void> {
    if (this.run.cluster.machines === undefined) return;
    for (const fault of new Set(this.steps.flatMap(faultsAt)))
      for (const plan of listMilderPlans(this.steps, fault))
        if (await this.runSteps(plan, 'substitute')) break;
    for (const isOfKind of [isDuplicate, isCrashOrRestart])
      if (this.steps.some(isOfKind))
        await this.runSteps(without(this.steps, isOfKind), 'substitute');
  }

  private async removeSingleFaults(): Promise<void> {
    if (this.run.cluster.machines === undefined) return;
    for (const step of this.steps)
      for (const fault of faultsAt(step))
        for (const plan of listMilderPlans(this.steps, fault, step.id))
          if (this.claimTrial() && (await this.runSteps(plan, 'substitute'))) break;
  }

  /** A crash keeps unsynced writes only if the failure needs them. */
  private async loseKeptWrites(): Promise<void> {
    for (const { id, action } of this.steps.filter((step) => keepsWrites(step.action))) {
      const plain: Step = { id, action: { do: 'crash', node: actingNode(action)! } };
      const steps = this.steps.map((step) => (step.id === id ? plain : step));
      if (this.claimTrial()) await this.runSteps(steps, 'substitute');
    }
  }

  private async removeSingleSteps(): Promise<void> {
    for (const step of [...this.steps].reverse())
      if (!this.isStopped)
        await this.trySteps(
          without(this.steps, ({ id }) => id === step.id),
          'substitute',
        );
  }

  /** A FIFO link loses messages as needed, so only a liveness phase depends on explicit losses. */
  private planOf(steps: readonly Step[]): Step[] {
    const keepsLosses = this.run.stuckNode !== null;
    return mergeTicks(steps.filter(({ action }) => keepsLosses || action.do !== 'drop'));
  }

  /** Runs the steps, unless they have been tried or are unlikely to fail. */
  private async trySteps(
    steps: readonly Step[],
    matching: Matching,
    { nodeCount = this.run.cluster.nodes.length, neededIds = this.neededIds } = {},
  ): Promise<boolean> {
    const { forecast, failingId } = this;
    const isSameSize = nodeCount === this.run.cluster.nodes.length;
    if (this.isStopped || (isSameSize && steps.length === this.steps.length)) return false;
    // With smaller quorums, other steps send the messages.
    const lostIds = isSameSize ? forecast.findLostSteps(steps, matching) : new Set<number>();
    const losesFailure = failingId !== undefined && lostIds.has(failingId);
    if (losesFailure || forecast.breaksChain(lostIds, neededIds)) return false;
    const key = `${matching} ${nodeCount} ${keyOfPlan(steps.filter(({ id }) => !lostIds.has(id)))}`;
    if (this.failedTrials.has(key)) return false;
    this.failedTrials.add(key);
    return this.claimTrial() && this.runSteps(steps, matching, { ...this.setup, nodes: nodeCount });
  }

  private claimTrial(): boolean {
    const isLong = this.run.actions.length > SHORT_SCHEDULE_STEPS;
    this.isStopped ||= this.budget.isLate() || !this.budget.claimRun(this.spentWork, isLong);
    if (this.isStopped) return false;
    this.runCount++;
    this.budget.progress(
      `shrinking the schedule: ${this.run.actions.length} actions, trial ${this.runCount}`,
    );
    return true;
  }

  /** Runs the steps, and keeps the run if it costs less than the limit and has the same failure. */
  private async runSteps(
    steps: readonly Step[],
    matching: Matching,
    setup = this.setup,
    costLimit = this.cost,
  ): Promise<boolean> {
    const { isLate } = this.budget;
    if (isLate()) return false;
    const adaptedRun = new AdaptedRun(steps, matching);
    const run = await this.harness.run(
      (cluster) => takeUntil(isLate, adaptedRun.actionsFor(cluster)),
      this.target.stopCondition,
      true,
      setup,
    );
    this.spentWork += workOf(run, this.harness.hosts);
    const cost = costOf(adaptedRun.performedSteps) + setup.nodes;
    if (isLate() || cost >= costLimit) return false;
    const hasSameFailure = this.target.hasSameFailure(run);
    if (this.hasRecurred !== true) this.hasRecurred = hasSameFailure;
    if (!hasSameFailure || this.target.confirms?.(run) === false) return false;
    this.failedTrials.clear();
    [this.run, this.performedSteps, this.cost] = [run, adaptedRun.performedSteps, cost];
    // The original run may have needless losses, which only a trial can remove.
    this.steps = matching === 'content' ? this.performedSteps : this.planOf(this.performedSteps);
    this.forecast = new Forecast(this.steps, adaptedRun.sentMessages);
    this.failingId = this.findFailingStep()?.id;
    this.onShorter?.(this.result);
    await this.removeEnding();
    return true;
  }

  /**
   * A history is judged only at the end of its run, so a shorter one may fail long before that. This
   * trial is free, and is given up once the failure has needed what follows it.
   */
  private async removeEnding(): Promise<void> {
    const end = this.steps.findIndex(({ id }) => id === this.failingId) + 1;
    if (this.needsEnding || end === 0 || end === this.steps.length) return;
    this.needsEnding = !(await this.runSteps(this.steps.slice(0, end), 'origin'));
  }

  private findFailingStep(): Step | undefined {
    const { run, target, performedSteps } = this;
    const finding = target.findingOf(run);
    if (finding !== undefined) return performedSteps[run.cluster.recorder.stepOf(finding)];
    return target.isAtLastAction === true ? performedSteps.at(-1) : undefined;
  }
}
