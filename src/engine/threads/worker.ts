/**
 * The entry point of a worker thread. It builds the same state space from the model configuration,
 * then runs the tasks that it receives.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { planOf } from '../engine.js';
import type { Plan } from '../engine.js';
import type {
  CountReport,
  Ready,
  SearchTask,
  SweepReport,
  SweepTask,
  WorkerTask,
} from './tasks-node.js';
import { countPart } from './count-node.js';
import { searchPart } from './search-node.js';
import { sweepPart } from './sweep-node.js';
import { optionsOf, protocolOf } from '../recipe.js';
import type { Recipe } from '../recipe.js';
import { toItsEnd } from '../bfs/search.js';
import { giveUp } from './shared-search.js';
import { abandon } from './shared-sweep.js';

function runSearchTask(plan: Plan, task: SearchTask): void {
  const { rounds, report } = searchPart(plan, task, Infinity, (message) =>
    parentPort!.postMessage(message),
  );
  toItsEnd(rounds);
  parentPort!.postMessage(report());
}

function runSweepTask(plan: Plan, task: SweepTask): void {
  const report: SweepReport = { kind: 'swept', part: sweepPart(plan, task) };
  parentPort!.postMessage(report);
}

const config = workerData as Recipe;
const plan = planOf(protocolOf(config), optionsOf(config));
parentPort!.postMessage({ kind: 'ready' } satisfies Ready);
parentPort!.on('message', (task: WorkerTask) => {
  try {
    if (task.kind === 'search') runSearchTask(plan, task);
    else if (task.kind === 'sweep') runSweepTask(plan, task);
    else
      parentPort!.postMessage({
        kind: 'counted',
        part: countPart(plan, task),
      } satisfies CountReport);
  } catch (error) {
    if (task.kind === 'sweep') abandon(task.arena);
    else if (task.kind === 'search' && task.meeting !== null) giveUp(task.meeting);
    throw error;
  }
});
