/**
 * The worker thread of `paxcheck check`. It checks files one after another and sends their outcomes
 * to the main thread.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { openTrace } from '../../trace/files/files.js';
import { checkFile, type FileOutcome, type CheckTask } from './check-file.js';
import { reporterFor } from './formats.js';
import type { WorkerMessage, FileJob } from './threads.js';

/**
 * Outcomes are batched because a message costs as much as checking a short file. Larger batches use
 * more memory and delay the main thread.
 */
const OUTCOMES_PER_MESSAGE = 100;

const task = workerData as CheckTask;
const reporter = reporterFor(task, () => undefined);
let pendingJobs = 0;
let batchedOutcomes = 0;
let batch: WorkerMessage[] = [];

function sendBatched(message: WorkerMessage): void {
  batch.push(message);
  batchedOutcomes += message.outcomes.length;
  if (pendingJobs > 0 && batchedOutcomes < OUTCOMES_PER_MESSAGE) return;
  parentPort!.postMessage(batch);
  [batch, batchedOutcomes] = [[], 0];
}

async function runJob({ id, file, share }: FileJob): Promise<void> {
  let outcomes: FileOutcome[] = [];
  for await (const outcome of checkFile(openTrace(file), task, reporter, share)) {
    if (outcomes.push(outcome) < OUTCOMES_PER_MESSAGE) continue;
    sendBatched({ id, outcomes, isLast: false });
    outcomes = [];
  }
  pendingJobs--;
  sendBatched({ id, outcomes, isLast: true });
}

let jobChain = Promise.resolve();
parentPort!.on('message', (job: FileJob) => {
  pendingJobs++;
  jobChain = jobChain.then(() => runJob(job));
});
