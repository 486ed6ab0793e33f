/**
 * Counts states on several threads. Every thread repeats the first ballots, and the first to reach
 * a work item for the remaining ballots claims it.
 */
import type { PartialCount } from '../count/count.js';
import { combinePartialCounts, countStates, countShare } from '../count/count.js';
import type { ClaimWork } from '../count/ballot-counter.js';
import type { CountStrategy, ExplorationPlan } from '../engine.js';
import { nullIfOutOfMemory } from '../engine.js';
import type { Progress } from '../bfs/search.js';
import type { CountTask } from './tasks-node.js';
import type { WorkerPool } from './workers-node.js';

/** The shared counter holds the index of the next unclaimed work item, or this value to cancel. */
const CANCELLED = -1;

function createWorkClaimer(workCounter: Int32Array): ClaimWork {
  let workItem = 0;
  return () => Atomics.compareExchange(workCounter, 0, workItem, workItem + 1) === workItem++;
}

/**
 * Counts a worker thread's share. Returns null if the space cannot be counted or the count was
 * cancelled.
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
 * Returns a strategy that counts with worker threads. With `isEager`, they get their tasks at once.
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
    let next = countSteps.next();
    for (; !next.done; next = countSteps.next()) {
      lastProgress = next.value;
      while (activeThreads < threads && areWorkersAvailable(lastProgress.done!))
        workers.assign(
          activeThreads++,
          task,
          (message) => message.kind === 'counted' && partialCounts.push(message.result) > 0,
        );
      yield lastProgress;
    }
    if (next.value === null) Atomics.store(task.workCounter, 0, CANCELLED);
    partialCounts.push(next.value);
    while (partialCounts.length < activeThreads) yield lastProgress;
    // A count that exceeded one thread's share of the memory may fit into all of it.
    return partialCounts.every((partialCount) => partialCount !== null)
      ? combinePartialCounts(space, partialCounts)
      : yield* countStates(space, goal, maxBytes);
  };
