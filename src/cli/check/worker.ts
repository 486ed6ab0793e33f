/**
 * The worker thread of `paxcheck check`. It checks files one after another and sends their outcomes
 * to the main thread.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { openTrace } from '../../trace/files/files.js';
import { checkFile } from './files.js';
import type { Outcome, Task } from './files.js';
import { reporterFor } from './formats.js';
import type { FromThread, Job } from './threads.js';

/**
 * Outcomes are batched because a message costs as much as checking a short file. Larger batches use
 * more memory and delay the main thread.
 */
const OUTCOMES_PER_MESSAGE = 100;

const task = workerData as Task;
const reporter = reporterFor(task, () => undefined);
let pendingJobs = 0;
let batchedOutcomes = 0;
let batch: FromThread[] = [];

function sendBatched(message: FromThread): void {
  batch.push(message);
  batchedOutcomes += message.outcomes.length;
  if (pendingJobs > 0 && batchedOutcomes < OUTCOMES_PER_MESSAGE) return;
  parentPort!.postMessage(batch);
  [batch, batchedOutcomes] = [[], 0];
}

async function runJob({ id, file, share }: Job): Promise<void> {
  let outcomes: Outcome[] = [];
  for await (const outcome of checkFile(openTrace(file), task, reporter, share)) {
    if (outcomes.push(outcome) < OUTCOMES_PER_MESSAGE) continue;
    sendBatched({ id, outcomes, isLast: false });
    outcomes = [];
  }
  pendingJobs--;
  sendBatched({ id, outcomes, isLast: true });
}

let jobChain = Promise.resolve();
parentPort!.on('message', (job: Job) => {
  pendingJobs++;
  jobChain = jobChain.then(() => runJob(job));
});
