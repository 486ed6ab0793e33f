/**
 * The entry point of a worker thread. It builds the same state space from the model configuration,
 * then runs the tasks that it receives.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { planExploration, type ExplorationPlan } from '../paxos/engine.js';
import { exploreOptionsOf, buildProtocol, type ModelConfig } from '../paxos/model-config.js';
import { runToCompletion } from '../search-limits.js';
import { countOnWorker } from './count.nodejs.js';
import { createPartitionSearch } from './search.nodejs.js';
import { abortSearch } from './shared-search.js';
import { abortSweep } from './shared-sweep.js';
import { sweepOnWorker } from './sweep.nodejs.js';
import type {
  CountReport,
  WorkerReady,
  SearchTask,
  SweepReport,
  SweepTask,
  WorkerTask,
} from './tasks.nodejs.js';

function runSearchTask(plan: ExplorationPlan, task: SearchTask): void {
  const { rounds, report } = createPartitionSearch(plan, task, Infinity, (message) =>
    parentPort!.postMessage(message),
  );
  runToCompletion(rounds);
  parentPort!.postMessage(report());
}

function runSweepTask(plan: ExplorationPlan, task: SweepTask): void {
  const report: SweepReport = { kind: 'swept', result: sweepOnWorker(plan, task) };
  parentPort!.postMessage(report);
}

const config = workerData as ModelConfig;
const plan = planExploration(buildProtocol(config), exploreOptionsOf(config));
parentPort!.postMessage({ kind: 'ready' } satisfies WorkerReady);
parentPort!.on('message', (task: WorkerTask) => {
  try {
    if (task.kind === 'search') runSearchTask(plan, task);
    else if (task.kind === 'sweep') runSweepTask(plan, task);
    else
      parentPort!.postMessage({
        kind: 'counted',
        result: countOnWorker(plan, task),
      } satisfies CountReport);
  } catch (error) {
    if (task.kind === 'sweep') abortSweep(task.sharedMemory);
    else if (task.kind === 'search' && task.sharedMemory !== null) abortSearch(task.sharedMemory);
    throw error;
  }
});
