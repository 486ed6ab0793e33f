/**
 * Shrinks a failing schedule by delta debugging. It does not use the minimizer in src/base, because
 * each attempt is asynchronous and may remove more actions than it was asked to.
 *
 * In this folder, adapted-run.ts runs a plan (step.ts) whose messages have changed, and trial.ts
 * makes the next plan of the result. For a long run that is an outline (outline.ts). cuts.ts chooses
 * the steps to remove, and smaller-cluster.ts the nodes. forecast.ts tells which trials are not worth
 * a run, and milder-faults.ts what may replace a fault of a machine.
 */

import type { Finding } from '../../../check/rules/finding.js';
import { kindOfAction } from '../../../schedule/actions.js';
import { causalPast } from '../../../schedule/causal-past.js';
import { type RunSetup, actingNode, cutOf, keepsWrites } from '../../../schedule/schedule.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import type { StopCondition } from '../recording/trace-recorder.js';
import type { Shrinking } from '../report/finding.js';
import { AdaptedRun } from './adapted-run.js';
import { type ShrinkBudget, workOf } from './budget.js';
import { CutChooser, lastDeadEnds, listChains, listDeadEndsByKind, listWholes } from './cuts.js';
import { keyOfPlan } from './forecast.js';
import type { Matching } from './matching.js';
import { faultsAt, listMilderPlans } from './milder-faults.js';
import { listOutlines } from './outline.js';
import { withCrashesAfterSteps } from './plan.js';
import { listMerges, listRemovals, renameNodes } from './smaller-cluster.js';
import { type Step, isOutline } from './step.js';
import { FailingTrial, SHORT_SCHEDULE_STEPS, costOf } from './trial.js';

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

/** In a longer plan, trying the dead ends one by one would use up the budget. */
const MAX_STEPS_TO_WALK = 150;

/** Chains are removed in up to this many parts. */
const MAX_PARTS = 16;

/** The failed cuts in a row after which other ways of shrinking get their turn. */
const FIRST_PATIENCE = 30;

const isNetworkFault = ({ action }: Step): boolean => kindOfAction(action).role === 'loss';

const isDuplicate = ({ action }: Step): boolean => action.do === 'duplicate';

const isCrashOrRestart = ({ action }: Step): boolean =>
  action.do === 'crash' || action.do === 'restart';

/** A stuck run always keeps its liveness phase. */
const without = (steps: readonly Step[], isRemoved: (step: Step) => boolean): Step[] =>
  steps.filter((step) => step.action.do === 'quiet' || !isRemoved(step));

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
  /** The shortest run. It is set once the original one has failed again. */
  private best!: FailingTrial;
  /** The step at which it fails, unless it is stuck, and then those that its finding cites. */
  private citedIds: readonly (number | undefined)[] = [];
  private readonly cuts = new CutChooser();
  /** The trials since the last success. */
  private readonly failedTrials = new Set<string>();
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
  ) {}

  get result(): ShrinkResult {
    const { run, runCount, hasRecurred, budget } = this;
    const stoppedBy = budget.reachedLimit ?? (budget.isLate() ? 'max-seconds' : undefined);
    return { run, runCount, hasRecurred, stoppedBy };
  }

  async shrink(): Promise<void> {
    if (!(await this.findOrigins())) return;
    await this.tryOutline();
    await this.removeKindsOfFault();
    await this.keepCausalPast();
    await this.resetSettings();
    await this.trySteps(without(this.steps, isNetworkFault), 'origin');
    await this.moveCrashesOutOfSteps();
    await this.removeNodes();
    if (this.isLong) await this.keepShortEnding();
    if (this.isLong) await this.removeChains();
    if (this.isLong) await this.removeDeadEndsByKind();
    await this.removeChunks(FIRST_PATIENCE, MAX_STEPS_TO_WALK);
    if (this.best.isOutlined && this.steps.length <= MAX_STEPS_TO_WALK) await this.removeDeadEnds();
    await this.removeGroups(listWholes(this.steps));
    await this.keepCausalPast();
    await this.removeChunks(FIRST_PATIENCE, SHORT_SCHEDULE_STEPS);
    for (let before; this.best !== before && !this.isStopped;) {
      before = this.best;
      await this.tryOutline();
      await this.removeNodes();
      await this.moveCrashesOutOfSteps();
      await this.loseKeptWrites();
      await this.removeSingleFaults();
      await this.removeDeadEnds();
      await this.removeChunks(FIRST_PATIENCE);
      await this.removeSingleSteps();
      await this.useSmallerCluster(listMerges);
      await this.resetSettings();
      if (this.best === before) await this.removeChunks(MAX_PATIENCE, SHORT_SCHEDULE_STEPS);
    }
    if (this.runCount === 0) return;
    await this.removeKindsOfFault();
    const { machines } = this.run.cluster;
    const hasFinished = !this.isStopped && this.result.stoppedBy === undefined;
    if (machines !== undefined) machines.need = hasFinished ? 'shown' : 'likely';
  }

  /** The plan from which trials remove steps. */
  private get steps(): readonly Step[] {
    return this.best.steps;
  }

  private get isLong(): boolean {
    return this.steps.length > SHORT_SCHEDULE_STEPS;
  }

  private get setup(): RunSetup {
    const { cluster } = this.run;
    const { settings: _, ...searchSetup } = cluster.setup;
    return { ...searchSetup, ...cluster.settings.pinnedSetup };
  }

  /** A long run is shrunk by the first of its outlines that has the failure. */
  private async tryOutline(): Promise<void> {
    const { performedSteps, isOutlined, cost } = this.best;
    if (performedSteps.length <= SHORT_SCHEDULE_STEPS) return;
    for (const outline of listOutlines(performedSteps)) {
      const isWorthIt = outline.length < (isOutlined ? this.steps : performedSteps).length;
      if (!isWorthIt || !this.claimTrial()) return;
      if (await this.runSteps(outline, 'substitute', this.setup, cost)) return;
    }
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
    const { run } = this;
    const steps = run.actions.map((action, id) => ({ id, action }));
    const finding = this.target.findingOf(run);
    const end = finding === undefined ? steps.length : run.cluster.recorder.stepOf(finding) + 1;
    return (
      (await this.runSteps(steps.slice(0, end), 'content')) ||
      (end < steps.length && (await this.runSteps(steps, 'content')))
    );
  }

  private async keepCausalPast(): Promise<void> {
    const steps = this.best.plainPlan;
    const indices = this.citedIds.map((id) => steps.findIndex((step) => step.id === id));
    if (indices.length === 0) return;
    // A violation may depend on more events than its finding cites, so each result is tested.
    if (!(await this.trySteps(causalPast(steps, indices), 'origin')))
      await this.trySteps(steps.slice(0, indices[0]! + 1), 'origin');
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

  /** Removes the chains that the finding does not cite: all, then each half, and so on. */
  private async removeChains(): Promise<void> {
    for (let size = Infinity; size > 1 && !this.isStopped;) {
      const { citedIds } = this;
      const chains = listChains(this.steps).filter(
        (ids) => !ids.some((id) => citedIds.includes(id)),
      );
      size = Math.min(chains.length, Math.ceil(size / 2));
      if (chains.length > MAX_PARTS * size) return;
      for (let first = 0; first < chains.length; first += size)
        await this.removeGroups([chains.slice(first, first + size).flat()]);
    }
  }

  private async removeDeadEndsByKind(): Promise<void> {
    for (let before; this.best !== before && !this.isStopped;) {
      const best = (before = this.best);
      const reporting = best.run.cluster.recorder.events.map((_, index) =>
        best.idOfEvent(index + 1),
      );
      await this.removeGroups(listDeadEndsByKind(this.steps, new Set(reporting)));
    }
  }

  private async removeChunks(patience: number, targetLength = 0): Promise<void> {
    for (
      let misses = 0;
      misses <
        Math.min(
          patience,
          patienceFor(this.best.isOutlined ? this.steps : this.best.performedSteps),
        ) && !this.isStopped;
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

  /** Runs the steps, unless they have been tried or are unlikely to fail. */
  private async trySteps(
    steps: readonly Step[],
    matching: Matching,
    { nodeCount = this.run.cluster.nodes.length, neededIds = this.neededIds } = {},
  ): Promise<boolean> {
    const { forecast } = this.best;
    const [failingId] = this.citedIds;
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
    this.isStopped ||= this.budget.isLate() || !this.budget.claimRun(this.spentWork, this.isLong);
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
    const cost = costOf(run, adaptedRun.performedSteps, isOutline(steps));
    if (isLate() || cost >= costLimit) return false;
    const hasSameFailure = this.target.hasSameFailure(run);
    if (this.hasRecurred !== true) this.hasRecurred = hasSameFailure;
    if (!hasSameFailure || this.target.confirms?.(run) === false) return false;
    this.failedTrials.clear();
    this.best = new FailingTrial(run, adaptedRun, matching === 'content');
    [this.run, this.cost, this.citedIds] = [run, this.best.cost, this.listCitedIds()];
    this.onShorter?.(this.result);
    await this.removeEnding();
    return true;
  }

  private listCitedIds(): (number | undefined)[] {
    const { best, target } = this;
    const finding = target.findingOf(best.run);
    if (finding === undefined) return target.isAtLastAction === true ? [best.idOfAction(-1)] : [];
    return [finding.line, ...finding.because].map((line) => best.idOfEvent(line));
  }

  /**
   * A history is judged only at the end of its run, so a shorter one may fail long before that. This
   * trial is free, and is given up once the failure has needed what follows it.
   */
  private async removeEnding(): Promise<void> {
    const [failingId] = this.citedIds;
    const end = this.steps.findIndex(({ id }) => id === failingId) + 1;
    if (this.needsEnding || end === 0 || end === this.steps.length) return;
    this.needsEnding = !(await this.runSteps(this.steps.slice(0, end), 'origin'));
  }
}
