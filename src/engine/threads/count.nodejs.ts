/**
 * Counts states on several threads. Every thread computes the lowest ballots itself. The remaining
 * ballots are divided into work items, and the first thread to reach an item claims it.
 */

import type { ClaimWork } from '../paxos/count/ballot-counter.js';
import {
  type PartialCount,
  combinePartialCounts,
  countStates,
  countShare,
} from '../paxos/count/count.js';
import { type CountStrategy, type ExplorationPlan, nullIfOutOfMemory } from '../paxos/engine.js';
import type { Progress } from '../search-limits.js';
import type { CountTask } from './tasks.nodejs.js';
import type { WorkerPool } from './workers.nodejs.js';

/**
 * The value that cancels counting when stored in the shared work counter. The counter normally
 * holds the index of the next unclaimed work item.
 */
const CANCELLED = -1;

function createWorkClaimer(workCounter: Int32Array): ClaimWork {
  let workItem = 0;
  return () => Atomics.compareExchange(workCounter, 0, workItem, workItem + 1) === workItem++;
}

/**
 * Counts a worker thread's share of the states. Returns null if the states cannot be counted or
 * counting was cancelled.
 */
export function countOnWorker(
  { space, goal }: ExplorationPlan,
  { workCounter, maxBytes }: CountTask,
): PartialCount | null {
  const countSteps = countShare(space, goal, maxBytes, createWorkClaimer(workCounter));
  return nullIfOutOfMemory(() => {
    while (Atomics.load(workCounter, 0) !== CANCELLED) {
      const { done, value } = countSteps.next();
      if (done) return value;
    }
    return null;
  });
}

/**
 * Returns a strategy that counts states with worker threads. If `isEager` is set, the workers get
 * their tasks immediately. Otherwise they get tasks only once that is expected to save time.
 */
export const createThreadedCount = (
  workers: WorkerPool,
  threads: number,
  isEager: boolean,
): CountStrategy =>
  function* (space, goal, maxBytes) {
    const task: CountTask = {
      kind: 'count',
      workCounter: new Int32Array(new SharedArrayBuffer(4)),
      maxBytes: maxBytes / threads,
    };
    const countSteps = countShare(space, goal, task.maxBytes, createWorkClaimer(task.workCounter));
    const partialCounts: (PartialCount | null)[] = [];
    const areWorkersAvailable = workers.createStartTrigger(threads - 1, isEager);
    let [activeThreads, lastProgress]: [number, Progress] = [1, { states: 0, bytes: 0, done: 0 }];
    let iteration = countSteps.next();
    for (; !iteration.done; iteration = countSteps.next()) {
      lastProgress = iteration.value;
      while (activeThreads < threads && areWorkersAvailable(lastProgress.done!))
        workers.assign(
          activeThreads++,
          task,
          (message) => message.kind === 'counted' && partialCounts.push(message.result) > 0,
        );
      yield lastProgress;
    }
    if (iteration.value === null) Atomics.store(task.workCounter, 0, CANCELLED);
    partialCounts.push(iteration.value);
    while (partialCounts.length < activeThreads) yield lastProgress;
    // If a thread failed, retry on one thread: a count that exceeded one thread's share of the
    // memory limit may fit within the whole limit.
    return partialCounts.every((partialCount) => partialCount !== null)
      ? combinePartialCounts(space, partialCounts)
      : yield* countStates(space, goal, maxBytes);
  };
