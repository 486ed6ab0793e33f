/**
 * Runs a bitset sweep across threads. Workers join only if the state space is large enough to
 * justify their start-up cost.
 */

import {
  type ExplorationPlan,
  type SweepStrategy,
  nullIfOutOfMemory,
  planSweep,
  sweepOnOneThread,
  runUntilInterrupted,
} from '../paxos/engine.js';
import type { SweepLayout } from '../paxos/sweep/sweep-layout.js';
import { type ThreadSweepResult, Sweep } from '../paxos/sweep/sweep.js';
import { type SearchLimits, runToCompletion } from '../search-limits.js';
import { PeerThreadError } from './errors.js';
import {
  type SharedSweepMemory,
  abortSweep,
  allocateSweepMemory,
  hasThreadWorked,
  joinSweep,
} from './shared-sweep.js';
import type { SweepTask } from './tasks.nodejs.js';
import {
  type ThreadOptions,
  DEFAULT_SOLO_STATES,
  MAIN_WAIT_MS,
  WORKER_WAIT_MS,
} from './thread-options.js';
import type { WorkerPool } from './workers.nodejs.js';

/**
 * The speed of bitset enumeration relative to breadth-first search: it covers this many bits in the
 * time that the search needs for one state.
 */
const SWEEP_SPEEDUP = 1 << 6;

/**
 * Runs a worker thread's share of the bitset enumeration. If the enumeration is aborted, returns
 * the results so far.
 */
export function sweepOnWorker(
  plan: ExplorationPlan,
  { sharedMemory, id }: SweepTask,
): ThreadSweepResult {
  const sweepLayout = planSweep(plan, { maxBytes: Infinity })!;
  const sweep = new Sweep(plan.space, plan.goal, sweepLayout);
  try {
    return runToCompletion(sweep.run(joinSweep(sharedMemory, sweepLayout, id, WORKER_WAIT_MS)));
  } catch (error) {
    if (error instanceof PeerThreadError) return sweep.threadResult;
    throw error;
  }
}

/**
 * Enumerates the states in bitsets, with worker threads if the state space is large enough, and
 * otherwise on this thread.
 */
export function* sweepWithWorkers(
  workers: WorkerPool,
  plan: ExplorationPlan,
  options: ThreadOptions,
): ReturnType<SweepStrategy> {
  const { threads, soloStates = DEFAULT_SOLO_STATES } = options;
  const sweepLayout = planSweep(plan, options);
  const sharedMemory =
    sweepLayout === null || sweepLayout.size <= soloStates * SWEEP_SPEEDUP
      ? null
      : nullIfOutOfMemory(() => allocateSweepMemory(threads, sweepLayout));
  if (sweepLayout === null || sharedMemory === null)
    return yield* sweepOnOneThread(plan, sweepLayout, options);
  const workerResults = new Map<number, ThreadSweepResult>();
  const areWorkersAvailable = workers.createStartTrigger(
    threads - 1,
    options.soloStates !== undefined,
  );
  let isShared = false;
  const assignWorkersIfDue = (doneFraction: number): void => {
    if (isShared || !areWorkersAvailable(doneFraction)) return;
    isShared = true;
    for (let id = 1; id < threads; id++)
      workers.assign(
        id,
        { kind: 'sweep', sharedMemory, id },
        (message) => message.kind === 'swept' && workerResults.set(id, message.result).has(id),
      );
  };
  assignWorkersIfDue(0);
  return yield* runSharedSweep(plan, sweepLayout, sharedMemory, workerResults, () => !isShared, {
    ...options,
    progress: (currentProgress) => {
      assignWorkersIfDue(currentProgress.done!);
      options.progress?.(currentProgress);
    },
  });
}

function* runSharedSweep(
  plan: ExplorationPlan,
  sweepLayout: SweepLayout,
  sharedMemory: SharedSweepMemory,
  workerResults: ReadonlyMap<number, ThreadSweepResult>,
  isAlone: () => boolean,
  limits: SearchLimits,
): ReturnType<SweepStrategy> {
  const sweep = new Sweep(plan.space, plan.goal, sweepLayout);
  const ownResult = yield* runUntilInterrupted(
    sweep.run(joinSweep(sharedMemory, sweepLayout, 0, MAIN_WAIT_MS, isAlone)),
    limits,
  );
  if (ownResult === null) abortSweep(sharedMemory);
  // Do not wait for workers that started too late to claim any work.
  const activeWorkerIds = Array.from(
    { length: sharedMemory.threadCount - 1 },
    (_, index) => index + 1,
  ).filter((id) => hasThreadWorked(sharedMemory, id));
  while (!activeWorkerIds.every((id) => workerResults.has(id))) yield;
  const otherResults = activeWorkerIds.map((id) => workerResults.get(id)!);
  return ownResult === null
    ? sweep.partialResult([sweep.threadResult, ...otherResults])
    : sweep.combineThreadResults([ownResult, ...otherResults]);
}
