/**
 * Performs a shard's simulated runs, in order. Workers return only the counters of a run. The main
 * thread repeats every failing run itself, so the report does not depend on the number of threads.
 * parallel.integration.test.ts compares the reports.
 */

import { availableParallelism } from 'node:os';
import { type ExceptionId, isExceptionId } from '../../../../model/rules/exceptions.js';
import type { Shard } from '../../../base/shard.js';
import { exceptionsIn } from '../../../check/precheck/precheck.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { requiredRunsOf } from '../options/budget.js';
import {
  type ClusterOptions,
  type SimulationBounds,
  CLUSTER_DEFAULTS,
} from '../options/options.js';
import { addStatistics } from '../progress/statistics.js';
import { type WorkerSubject, type WorkerTask, runCountOf, runNumberAt } from '../threads/task.js';
import { WorkerPool } from '../threads/worker-pool.js';
import { classifyFailure } from '../triage/failures.js';

/** How the simulated runs are divided among jobs and threads. */
export interface WorkSplit {
  readonly shard?: Shard | undefined;
  /** The number of the only run to perform. */
  readonly run?: number | undefined;
  /** The default is all cores, once the remaining runs are expected to repay the workers' start. */
  readonly threads?: number | undefined;
  /** Without a subject, the main thread performs all runs. */
  readonly subject?: WorkerSubject | undefined;
}

const WORKER_URL = new URL('./worker.js', import.meta.url);
const ONLY_SHARD: Shard = { number: 1, shardCount: 1 };

/**
 * One run in this many is handed to the caller even if it passes, for the test of determinism. The
 * number is prime, so that the samples include every kind of run.
 */
const SAMPLE_INTERVAL = 41;
/** A worker must load and optimize the code anew, so each needs this much work to be worthwhile. */
const MIN_MS_PER_WORKER = 2000;
/** A program's worker must also start an adapter for each node. */
const MIN_MS_PER_PROGRAM_WORKER = 15_000;
/**
 * The main thread warms up for this share of those times, because its first runs are several times
 * slower than the rest. It then measures its speed for at least as long.
 */
const MEASURING_SHARE = 1 / 8;

export class SimulatedRuns {
  /** The number of runs that this shard should perform. */
  readonly plannedCount: number;
  /** This shard's part of the runs that are made however many steps they take. */
  readonly requiredCount: number;
  performedCount = 0;
  /** The number of the run that was performed last. */
  latestRunNumber: number | undefined;
  /** A run that failed in a worker, but passed when the main thread repeated it. */
  unrepeatedRunNumber: number | null = null;
  private readonly shard: Shard;
  private pool: WorkerPool | null = null;
  private isClosed = false;
  private startMs: number | undefined;
  /** The end of the warm-up, and the number of runs until then. */
  private warm: { readonly ms: number; readonly count: number } | undefined;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly bounds: SimulationBounds,
    private readonly split: WorkSplit,
    /** Selects the exceptions for which a passing run is returned. */
    private readonly isLead: (id: ExceptionId) => boolean = () => false,
  ) {
    this.shard = split.shard ?? ONLY_SHARD;
    this.plannedCount = split.run === undefined ? runCountOf(this.shard, bounds.runs) : 1;
    this.requiredCount =
      split.run === undefined ? runCountOf(this.shard, requiredRunsOf(bounds.runs)) : 0;
  }

  /**
   * Performs the next run. Returns it only if it fails or is a sample or lead, whichever thread ran it
   * first. `simulate` performs a run on the main thread.
   */
  async next(simulate: (runNumber: number) => Promise<ClusterRun>): Promise<{
    readonly run: ClusterRun;
    readonly runNumber: number;
  } | null> {
    const { harness } = this;
    if (!this.isClosed) this.pool ??= this.startPoolIfUseful();
    const position = this.performedCount++;
    const runNumber = this.split.run ?? runNumberAt(harness, this.shard, position);
    this.latestRunNumber = runNumber;
    if (this.sharesWork) this.pool?.claimRuns();
    const result = await this.pool?.resultAt(position, harness.options.isLate);
    const isUsable = result?.operationTypes === [...harness.hosts.operationTypes].join();
    const isSample = position % SAMPLE_INTERVAL === 0;
    if (isUsable && result.failingSchedule === null && !isSample) {
      const exceptions = [...result.statistics.exercisedCounts.keys()].filter(isExceptionId);
      if (!exceptions.some(this.isLead)) {
        addStatistics(harness.statistics, result.statistics);
        for (const error of result.earlyErrors) harness.holdEarlyError(error);
        return null;
      }
    }
    let run = await simulate(runNumber);
    if (isUsable && result.failingSchedule !== null && classifyFailure(run) === null) {
      // Nodes that vary the order of their recipients repeat a schedule, but not a run number.
      const { actions, ...setup } = result.failingSchedule;
      run = await harness.run(actions, 'consensus', false, setup);
      const wasOnlySlow = run.actions.at(-1)?.do === 'quiet' && harness.sortsOutput;
      if (classifyFailure(run) === null && !wasOnlySlow) {
        this.unrepeatedRunNumber = runNumber;
        await this.close();
      }
    }
    const isWanted =
      classifyFailure(run) !== null ||
      isSample ||
      exceptionsIn(run.cluster.recorder.summary()).some(this.isLead);
    return isWanted ? { run, runNumber } : null;
  }

  /** Ends the workers. Any later runs are performed on the main thread. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.pool?.close();
    this.pool = null;
  }

  /** Workers that start by default join a main thread whose code is already optimized. */
  private get sharesWork(): boolean {
    return this.split.threads === undefined;
  }

  private startPoolIfUseful(): WorkerPool | null {
    const { subject, threads = this.usefulThreadCount() } = this.split;
    const threadCount = Math.min(threads, this.plannedCount - this.performedCount);
    if (subject === undefined || threadCount < 2) return null;
    const { hosts, options } = this.harness;
    const task = {
      subject,
      hello: hosts.hello,
      operationTypes: [...hosts.operationTypes],
      options: numericOptions(options),
      bounds: this.bounds,
      traits: this.harness.traits,
      shard: this.shard,
    };
    const workerCount = this.sharesWork ? threadCount - 1 : threadCount;
    return new WorkerPool(WORKER_URL, task, workerCount, this.performedCount);
  }

  private usefulThreadCount(): number {
    const { plannedCount, performedCount } = this;
    const minMs = this.harness.options.program ? MIN_MS_PER_PROGRAM_WORKER : MIN_MS_PER_WORKER;
    const nowMs = performance.now();
    this.startMs ??= nowMs;
    if (nowMs - this.startMs < MEASURING_SHARE * minMs) return 1;
    this.warm ??= { ms: nowMs, count: performedCount };
    if (nowMs - this.warm.ms < MEASURING_SHARE * minMs) return 1;
    const msPerRun = (nowMs - this.warm.ms) / (performedCount - this.warm.count);
    const remainingMs = msPerRun * (plannedCount - performedCount);
    return Math.min(availableParallelism(), Math.floor(remainingMs / minMs));
  }
}

/** Leaves out callbacks, which cannot be sent to a worker. */
const numericOptions = (options: ClusterOptions): WorkerTask['options'] =>
  Object.fromEntries(
    Object.entries(options).filter(
      ([name, value]) => name in CLUSTER_DEFAULTS && typeof value === 'number',
    ),
  ) as WorkerTask['options'];
