/**
 * The cluster test harness. It runs each schedule on a new cluster and keeps statistics over all
 * runs.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  type LivenessCheck,
  type NodeAction,
  type RunSetup,
  type Schedule,
  LIVENESS_CHECK_VERSION,
  idsOf,
} from '../../../schedule/schedule.js';
import type { ClientRequest } from '../../../trace/client-request.js';
import type { ClientDeed } from '../../../trace/wire/wire.js';
import { DriverError, isRepeatable } from '../../adapter/error.js';
import type { Disks } from '../../adapter/temp-folder.js';
import { Layout } from '../declarations/layout.js';
import { declaredNamesOf } from '../declarations/node-roles.js';
import { isStore } from '../declarations/store.js';
import { firstClientOf } from '../liveness/outages.js';
import {
  type LivenessPhase,
  type PhaseResult,
  type StuckNode,
  runLivenessPhase,
} from '../liveness/phase.js';
import { type ClusterOptions, CLUSTER_DEFAULTS, clientValueAt } from '../options/options.js';
import { StartAllowance } from '../options/start-allowance.js';
import {
  type ClusterCoverage,
  type SimulatedCoverage,
  asSimulatedRun,
  coverageOfRun,
  mergeCoverage,
  replicaJumpsOf,
  wholeLogCoverageOf,
} from '../progress/coverage.js';
import { requiredKindsOf } from '../progress/required-kinds.js';
import {
  type RunStatistics,
  addCheck,
  addRoles,
  addRun,
  addUncaught,
  createStatistics,
} from '../progress/statistics.js';
import { failedCommandOf } from '../recording/node-failure.js';
import {
  type StopCondition,
  createRecorderFactory,
  declaredVerbatimOf,
} from '../recording/trace-recorder.js';
import { type RunToUncaught, signatureOfUncaught, uncaughtError } from '../recording/uncaught.js';
import { hasEarlyFaults } from '../run/calm-start.js';
import { DrivenCluster } from '../run/cluster.js';
import type { NodeHosts } from '../run/hosts.js';
import { scheduleOfRun } from '../run/steps.js';
import type { NodeTraits } from '../run/traits.js';
import { UNWATCHED } from '../timers/timer-roles.js';

/** A saved schedule needs no more than its `RunSetup`, because a replay probes no traits. */
export interface SearchSetup extends RunSetup {
  /** Set if the trait `verbatim` does not hold with these settings. */
  readonly hidesValues?: true;
  /** Set if any uncaught exception of a program, or the one with this signature, ends the run with an error. */
  readonly endsAtUncaught?: true | string;
}

/** The result of running one schedule. */
export interface ClusterRun {
  readonly cluster: DrivenCluster;
  readonly stuckNode: StuckNode | null;
  /**
   * The actions of the run, in a form that can be replayed. If no value was decided in the
   * fault-free liveness phase, that whole phase is recorded as one action of type `quiet`.
   */
  readonly actions: readonly NodeAction[];
  /** The index of an action that could not be performed, or null if all could. */
  readonly impossibleActionIndex: number | null;
  /** If the run followed a schedule, the results of its `quiet` actions. */
  readonly checks?: readonly PhaseResult[];
  /** Set if a node or its adapter failed in the last action. */
  readonly error?: DriverError;
}

export interface MeasuredRun extends ClusterRun {
  readonly reached: ClusterCoverage;
}

/** The node that the client of a liveness phase asks first, and those that stay unreachable. */
export type Outage = Omit<LivenessCheck, 'do' | 'steps'>;

/** A failed liveness phase, and the schedule that ends with it. */
export type Stall = Pick<ClusterRun, 'stuckNode' | 'actions'>;

/**
 * The cycle of register operations. Reads alternate with updates, so that they reveal lost updates.
 */
const OPERATION_CYCLE = ['write', 'read', 'compare-and-set', 'read', 'write'] as const;

export const runOf = (cluster: DrivenCluster): ClusterRun => ({
  cluster,
  actions: cluster.performedActions,
  stuckNode: null,
  impossibleActionIndex: null,
});

export interface HarnessModes {
  /**
   * If true, a final liveness check gives a busy cluster only the steps that a healthy one needs.
   * Confirming that it is stuck costs as much as a hundred runs, so the search decides when to.
   */
  readonly postponesConfirmation?: boolean;
  /** If true, the actions come from a saved schedule, and must keep their meaning. */
  readonly followsSavedRun?: boolean;
  /** If false, every run goes to the checker from its first event. */
  readonly usesPrecheck?: boolean;
  /** What an earlier search has learned of the nodes. */
  readonly sortsOutput?: boolean;
  readonly traits?: Partial<NodeTraits>;
}

export class ClusterHarness {
  readonly nodes: readonly string[];
  readonly layout: Layout;
  readonly statistics = createStatistics();
  readonly startAllowance: StartAllowance;
  /**
   * Set once the nodes have varied the order of their output (output-order.ts), which makes later
   * runs repeatable. Sorting always would change the run that a seed gives other nodes.
   */
  sortsOutput: boolean;
  traits: NodeTraits;
  /** Is told of every run in which a node fails, including the trials for another failure. */
  onNodeFailure: ((run: ClusterRun) => void) | undefined;
  private usesPrecheck: boolean;
  /** Holds the uncaught errors of runs with early faults, until a search has judged them. */
  private readonly earlyStatistics = createStatistics();
  private latestCluster: DrivenCluster | null = null;
  private readonly recorderFactories = new Map<string, ReturnType<typeof createRecorderFactory>>();

  constructor(
    readonly hosts: NodeHosts,
    readonly disks: Disks,
    readonly options: ClusterOptions,
    private readonly modes: HarnessModes = {},
  ) {
    this.nodes = declaredNamesOf(hosts.hello) ?? idsOf(options);
    this.layout = new Layout(hosts.hello, this.nodes);
    this.startAllowance = new StartAllowance(options);
    this.sortsOutput = modes.sortsOutput ?? false;
    this.usesPrecheck = modes.usesPrecheck ?? true;
    this.traits = { catchesUp: false, timers: UNWATCHED, ...modes.traits };
    // A report may be due before the first run has ended.
    if (isStore(hosts.hello)) this.statistics.reached = { ...this.reached, isStore: true };
  }

  get reached(): ClusterCoverage {
    return this.statistics.reached;
  }

  get canCrash(): boolean {
    return this.hosts.canCrash && this.traits.writtenFiles?.length !== 0;
  }

  /** Returns the statistics, and counts from zero again. A new harness would cost more than a run. */
  takeStatistics(): RunStatistics {
    const taken = { ...this.statistics };
    Object.assign(this.statistics, createStatistics());
    return taken;
  }

  holdEarlyError(error: RunToUncaught): void {
    addUncaught(this.earlyStatistics, error);
  }

  takeEarlyErrors(): RunToUncaught[] {
    const { uncaught } = this.earlyStatistics;
    const taken = [...uncaught.values()];
    uncaught.clear();
    return taken;
  }

  private get defaultSetup(): RunSetup {
    const names = declaredNamesOf(this.hosts.hello);
    return { nodes: this.nodes.length, ...(names && { names }), seed: this.options.seed };
  }

  /** Starts a run. The hosts must have been opened for at least as many nodes. */
  async createCluster(changes: Partial<SearchSetup> = {}): Promise<DrivenCluster> {
    // Nodes that answer at once never wait, so Ctrl-C would otherwise not be handled.
    await nextTurn();
    const { joining, maxCalmMs = Infinity } = this.traits;
    const size = changes.nodes ?? this.nodes.length;
    const calm = joining && {
      calmMs: Math.ceil(Math.min(size * joining.calmMsPerNode, maxCalmMs)),
    };
    const setup = { ...this.defaultSetup, ...calm, ...changes };
    const nodes = idsOf(setup);
    const guess = setup.hidesValues ? undefined : this.traits.verbatim;
    const declared = declaredVerbatimOf(this.hosts.hello);
    const verbatim = declared === false ? undefined : (declared ?? guess);
    const key = JSON.stringify([setup.nodes, verbatim]);
    const createRecorder =
      this.recorderFactories.get(key) ?? createRecorderFactory(this.hosts.hello, nodes, verbatim);
    this.recorderFactories.set(key, createRecorder);
    // A search that fails at once has seen the other nodes vote only in its probes.
    if (this.latestCluster !== null) addRoles(this.statistics, this.latestCluster);
    this.statistics.runCount++;
    const cluster: DrivenCluster = new DrivenCluster(
      this.hosts,
      nodes,
      this.disks.next(nodes),
      setup,
      createRecorder(this.hosts.operationTypes.size > 0, this.usesPrecheck),
      {
        sortsOutput: this.sortsOutput,
        canCrash: this.canCrash,
        followsSavedRun: this.modes.followsSavedRun === true,
        onUncaught: (uncaught) => {
          if (hasEarlyFaults(cluster) && joining?.fatalError !== undefined) return;
          const { endsAtUncaught: wanted } = setup;
          if (wanted === true || wanted === signatureOfUncaught(uncaught.message))
            throw uncaughtError(uncaught);
          const run = { ...uncaught, actions: cluster.performedActions, setup };
          if (joining && hasEarlyFaults(cluster)) this.holdEarlyError(run);
          else addUncaught(this.statistics, run);
        },
      },
    );
    this.latestCluster = cluster;
    await cluster.start();
    return cluster;
  }

  /**
   * Performs a run, which a node's failure ends with an `error`. Throws DriverError if the nodes do
   * not start, or fail in a way that is too slow to repeat.
   */
  async attempt<Result>(performRun: () => Promise<Result>): Promise<Result | ClusterRun> {
    try {
      return await performRun();
    } catch (error) {
      const cluster = this.latestCluster;
      if (error instanceof DriverError && !error.isUncaught) cluster?.settings.noteFailure(error);
      if (!isRepeatable(error) || cluster === null || cluster.performedActions.length === 0)
        throw error;
      const { node } = failedCommandOf(error);
      // The first error says more than that the adapter no longer starts.
      if (node !== undefined && !error.isUncaught)
        await this.hosts.recover(node).catch(() => Promise.reject(error));
      const run = this.recordStatistics({ ...runOf(cluster), error });
      this.onNodeFailure?.(run);
      return run;
    }
  }

  /** The schedule of the latest run, as far as it has been performed. */
  get latestSchedule(): Schedule {
    return this.scheduleOf(this.latestCluster);
  }

  scheduleOf(cluster: DrivenCluster | null): Schedule {
    if (cluster !== null) return scheduleOfRun(cluster);
    return {
      format: 'paxcheck-schedule',
      version: 1,
      ...this.defaultSetup,
      ...(this.hosts.hello.outcomesOnly && { outcomesOnly: true }),
      actions: [],
    };
  }

  /**
   * Returns true if a schedule may still crash a node. Crashes that kill a process are slow, so
   * their total is limited to the fraction `share` of `options.kills`.
   */
  mayKill(share = 1, crashCount = this.statistics.crashCount): boolean {
    const { hosts, options } = this;
    return hosts.caps.crash === true || crashCount < share * options.kills;
  }

  /**
   * Returns the next client request. For registers, `selector` is any number that picks the
   * operation type.
   */
  nextRequest(cluster: DrivenCluster, selector = cluster.proposalCount): ClientRequest {
    if (this.hosts.operationTypes.size === 0)
      return { value: clientValueAt(cluster.proposalCount % this.options.values) };
    return this.registerRequest(
      cluster.proposalCount === 0 ? 'write' : OPERATION_CYCLE[selector % OPERATION_CYCLE.length]!,
      cluster,
    );
  }

  livenessPhaseAt(
    node: string,
    cluster: DrivenCluster,
    maxSteps = Infinity,
    timeShare = 1,
  ): LivenessPhase {
    const {
      hosts,
      options: { quietSteps: steps, values, isLate },
    } = this;
    // These requests test liveness on a register. The read reveals lost updates, and the write lets
    // nodes that do not support reads make a decision.
    return {
      node,
      steps,
      isCutOff: (stepCount) => stepCount >= maxSteps || isLate(timeShare),
      requests:
        hosts.operationTypes.size === 0
          ? [{ value: clientValueAt(values) }]
          : [this.registerRequest('read', cluster), this.registerRequest('write', cluster)],
    };
  }

  /**
   * Builds a register request of the preferred type, or of another type if the nodes do not support
   * it. Each write has a unique value, so a read shows which write it observed.
   */
  registerRequest(
    preferredType: ClientDeed,
    { proposalCount, lastWrittenValue: expected }: DrivenCluster,
  ): ClientRequest {
    const { operationTypes } = this.hosts;
    const does = operationTypes.has(preferredType) ? preferredType : [...operationTypes][0]!;
    return does === 'read'
      ? { value: null, does }
      : {
          value: clientValueAt(proposalCount),
          does,
          ...(does === 'compare-and-set' && { expected }),
        };
  }

  /** Ends a run, with a liveness check if its first `node` is given, and counts what it reached. */
  async finishRun(cluster: DrivenCluster, node: string | null): Promise<ClusterRun> {
    const run = await this.measureRun(cluster, node === null ? [] : [{ node }]);
    this.count(run);
    return run;
  }

  /**
   * Ends a run with liveness checks, or with one that has failed already. `simulated` has the faults
   * and the time that only a simulator knows of.
   */
  async measureRun(
    cluster: DrivenCluster,
    ending: Iterable<Outage> | Stall,
    simulated?: SimulatedCoverage,
  ): Promise<MeasuredRun> {
    const measured = coverageOfRun(cluster);
    const { livenessPhaseCount } = this.statistics;
    const run = await this.checkLiveness(cluster, ending);
    const wasChecked =
      this.statistics.livenessPhaseCount > livenessPhaseCount || run.stuckNode !== null;
    const reached = {
      ...(simulated === undefined ? measured : asSimulatedRun(measured, simulated)),
      livenessChecks: Number(wasChecked),
      ...(wasChecked && requiredKindsOf(cluster)),
      ...replicaJumpsOf(cluster),
      ...wholeLogCoverageOf(cluster, simulated?.runNumber),
    };
    return { ...run, reached };
  }

  /** Adds a run to what the search has reached. */
  count({ reached }: MeasuredRun): void {
    this.statistics.reached = mergeCoverage(this.reached, reached);
  }

  /** Says what a run's last liveness phase waits for once a request has completed. */
  goalsIn(cluster: DrivenCluster): Omit<Outage, 'node'> {
    return { ...this.flagsFor(cluster), version: LIVENESS_CHECK_VERSION };
  }

  private flagsFor({
    nodes,
    profile,
  }: DrivenCluster): Pick<Outage, 'write' | 'catchUp' | 'witnesses'> {
    if (profile.hasMutableValue) return { write: true };
    const { catchesUp, witnesses } = this.traits;
    if (witnesses === undefined) return catchesUp ? { catchUp: true } : {};
    // A cluster of another size may have other witnesses.
    return catchesUp && nodes.length === this.nodes.length ? { catchUp: true, witnesses } : {};
  }

  /** Ends a run with these liveness checks, up to the first that fails or violates a rule. */
  async checkLiveness(
    cluster: DrivenCluster,
    ending: Iterable<Outage> | Stall,
  ): Promise<ClusterRun> {
    const mayCheck = this.options.quietSteps > 0 && !cluster.recorder.shouldStop('consensus');
    let stall = mayCheck && 'stuckNode' in ending ? ending : undefined;
    for (const check of !mayCheck || 'stuckNode' in ending ? [] : ending) {
      stall = await this.findStall(cluster, { ...check, ...this.goalsIn(cluster) });
      if (stall !== undefined || cluster.recorder.firstViolation !== undefined) break;
    }
    cluster.settle();
    // A stall may be the consequence of a rule violation, which is then the better report.
    const isOnlyStuck = cluster.recorder.firstViolation === undefined;
    return this.recordStatistics({ ...runOf(cluster), ...(isOnlyStuck && stall) });
  }

  /** Runs a liveness phase, after which the run may continue. */
  async findStall(
    cluster: DrivenCluster,
    { node, ...outage }: Outage,
    mustStop = (): boolean => false,
  ): Promise<Stall | undefined> {
    // Rolling outages need their phases even if no stall counts.
    const steps = this.options.quietSteps || CLUSTER_DEFAULTS.quietSteps;
    const client = firstClientOf(cluster, { node, ...outage });
    const quiet = { do: 'quiet', node: client, steps, ...outage } as const;
    const firstStep = cluster.performedActions.length;
    const mayCutOff = this.modes.postponesConfirmation === true || this.options.quietSteps === 0;
    // Most slow checks of a program end soon, and going on costs less than repeating a long run.
    const goesOn = this.hosts.caps.sockets === true && this.options.quietSteps > 0;
    const maxSteps = goesOn ? steps + Math.min(steps, firstStep) : steps;
    const phase = this.livenessPhaseAt(node, cluster, mayCutOff ? maxSteps : Infinity);
    const isCutOff = (stepCount: number): boolean => phase.isCutOff(stepCount) || mustStop();
    const result = await runLivenessPhase(cluster, { ...phase, ...quiet, isCutOff });
    if (this.options.quietSteps > 0) addCheck(this.statistics, result);
    if (result.kind !== 'stuck') return undefined;
    const { stuckNode } = result;
    return { stuckNode, actions: [...cluster.performedActions.slice(0, firstStep), quiet] };
  }

  /**
   * Runs a schedule until the stop condition holds. With `skipImpossible`, actions that cannot be
   * performed are omitted. Otherwise the run ends at the first such action. A function may choose
   * each action from the state of the running cluster. Liveness phases are cut off at `timeShare` of
   * the time limit.
   */
  run(...schedule: Parameters<ClusterHarness['perform']>): Promise<ClusterRun> {
    return this.attempt(() => this.perform(...schedule));
  }

  /** Like `run`, but throws a node's failure. */
  async perform(
    actions: readonly NodeAction[] | ((cluster: DrivenCluster) => Iterable<NodeAction>),
    stopCondition: StopCondition,
    skipImpossible = false,
    setup: Partial<SearchSetup> = {},
    timeShare = 1,
  ): Promise<ClusterRun> {
    const cluster = await this.createCluster(setup);
    cluster.recorder.endsAtFirstViolation = stopCondition === 'rule';
    const completedActions: NodeAction[] = [];
    const checks: PhaseResult[] = [];
    let [stuckNode, impossibleActionIndex]: [StuckNode | null, number | null] = [null, null];
    for (const action of typeof actions === 'function' ? actions(cluster) : actions) {
      if (action.do === 'quiet') {
        const phase = this.livenessPhaseAt(action.node, cluster, Infinity, timeShare);
        const result = await runLivenessPhase(cluster, { ...phase, ...action }, stopCondition);
        stuckNode = result.kind === 'stuck' ? result.stuckNode : null;
        checks.push(result);
        completedActions.push(action);
      } else if (await cluster.apply(action))
        completedActions.push(cluster.performedActions.at(-1)!);
      else if (!skipImpossible) impossibleActionIndex = completedActions.length;
      if (
        cluster.recorder.shouldStop(stopCondition) ||
        stuckNode !== null ||
        impossibleActionIndex !== null
      )
        break;
    }
    return this.recordStatistics({
      cluster,
      stuckNode: stuckNode?.isUnconfirmed ? null : stuckNode,
      impossibleActionIndex,
      actions: completedActions,
      checks,
    });
  }

  /**
   * Gives a finished run to the checker, even if the precheck has passed it. If only the checker has
   * a finding, later runs do without the precheck, so that the failure can be shrunk.
   */
  auditPrecheck({ cluster: { recorder } }: ClusterRun): void {
    const hasPassed = recorder.summary().findings.length === 0;
    if (hasPassed && recorder.currentResult().findings.length > 0) this.usesPrecheck = false;
  }

  private recordStatistics(run: ClusterRun): ClusterRun {
    run.cluster.settle();
    addRun(this.statistics, run.cluster);
    return run;
  }
}
