/** Runs a sweep across threads. Workers join only if the space is large enough to pay for them. */
import { CrewError } from './errors.js';
import type { Plan, Sweeping } from '../engine.js';
import { orOutOfMemory, sheetsFor, sweepingAlone, untilInterrupted } from '../engine.js';
import type { SearchLimits } from '../bfs/search.js';
import { toItsEnd } from '../bfs/search.js';
import type { Arena } from './shared-sweep.js';
import { abandon, arenaFor, hasPart, join } from './shared-sweep.js';
import type { Sheets } from '../sweep/sheets.js';
import type { SweepPart } from '../sweep/sweep.js';
import { Sweep } from '../sweep/sweep.js';
import type { SweepTask } from './tasks-node.js';
import { Workers } from './workers-node.js';
import type { ThreadOptions } from './thread-options.js';
import { DEFAULT_SOLO_STATES, MAIN_WAIT_MS, WORKER_WAIT_MS } from './thread-options.js';

/** How many possible states a thread sweeps in the time that it takes to search one state. */
const SWEEP_SPEEDUP = 1 << 6;

/** Runs a worker's share of a sweep. If the sweep is aborted, returns the results so far. */
export function sweepPart(plan: Plan, { arena: sharedMemory, id }: SweepTask): SweepPart {
  const sweepLayout = sheetsFor(plan, { maxBytes: Infinity })!;
  const sweep = new Sweep(plan.space, plan.goal, sweepLayout);
  try {
    return toItsEnd(sweep.run(join(sharedMemory, sweepLayout, id, WORKER_WAIT_MS)));
  } catch (error) {
    if (error instanceof CrewError) return sweep.part;
    throw error;
  }
}

/** Sweeps with worker threads if the space is large enough, and otherwise on this thread. */
export function* sweepWithWorkers(
  workers: Workers,
  plan: Plan,
  options: ThreadOptions,
): ReturnType<Sweeping> {
  const { threads, alone = DEFAULT_SOLO_STATES } = options;
  const sweepLayout = sheetsFor(plan, options);
  const sharedMemory =
    sweepLayout === null || sweepLayout.size <= alone * SWEEP_SPEEDUP
      ? null
      : orOutOfMemory(() => arenaFor(threads, sweepLayout));
  if (sweepLayout === null || sharedMemory === null)
    return yield* sweepingAlone(plan, sweepLayout, options);
  const workerResults = new Map<number, SweepPart>();
  const areWorkersAvailable = workers.calling(threads - 1, options.alone !== undefined);
  let isShared = false;
  const assignWorkersIfDue = (done: number): void => {
    if (isShared || !areWorkersAvailable(done)) return;
    isShared = true;
    for (let id = 1; id < threads; id++)
      workers.give(
        id,
        { kind: 'sweep', arena: sharedMemory, id },
        (message) => message.kind === 'swept' && workerResults.set(id, message.part).has(id),
      );
  };
  assignWorkersIfDue(0);
  return yield* runSharedSweep(plan, sweepLayout, sharedMemory, workerResults, () => !isShared, {
    ...options,
    progress: (current) => {
      assignWorkersIfDue(current.done!);
      options.progress?.(current);
    },
  });
}

function* runSharedSweep(
  plan: Plan,
  sweepLayout: Sheets,
  sharedMemory: Arena,
  workerResults: ReadonlyMap<number, SweepPart>,
  isAlone: () => boolean,
  limits: SearchLimits,
): ReturnType<Sweeping> {
  const sweep = new Sweep(plan.space, plan.goal, sweepLayout);
  const ownResult = yield* untilInterrupted(
    sweep.run(join(sharedMemory, sweepLayout, 0, MAIN_WAIT_MS, isAlone)),
    limits,
  );
  if (ownResult === null) abandon(sharedMemory);
  // Do not wait for workers that started too late to claim any work.
  const activeWorkerIds = Array.from(
    { length: sharedMemory.parts - 1 },
    (_, index) => index + 1,
  ).filter((id) => hasPart(sharedMemory, id));
  while (!activeWorkerIds.every((id) => workerResults.has(id))) yield;
  const otherResults = activeWorkerIds.map((id) => workerResults.get(id)!);
  return ownResult === null
    ? sweep.glimpse([sweep.part, ...otherResults])
    : sweep.sum([ownResult, ...otherResults]);
}
