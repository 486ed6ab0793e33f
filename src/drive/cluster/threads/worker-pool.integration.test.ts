import { expect, test } from 'vitest';
import {
  type WorkerSubject,
  type WorkerTask,
  NEXT_POSITION,
  POSITION_LIMIT,
  STOPPED,
} from './task.js';
import { WorkerPool } from './worker-pool.js';

const RUNS = 200;

/** Takes positions as worker.ts does, and then stays alive until the pool stops. */
const SCRIPT = `
import { parentPort, workerData } from 'node:worker_threads';
const { control } = workerData;
Atomics.wait(control, ${POSITION_LIMIT}, 0);
for (let position; (position = Atomics.add(control, ${NEXT_POSITION}, 1)) < ${RUNS}; )
  parentPort.postMessage({ position });
setInterval(() => control[${POSITION_LIMIT}] === ${STOPPED} && process.exit(), 5);`;

test('the main thread gets the runs that it claims, and the workers all others', async () => {
  const script = new URL(`data:text/javascript,${encodeURIComponent(SCRIPT)}`);
  const subject: WorkerSubject = { command: ['unused'], limits: {} };
  const pool = new WorkerPool(script, { subject } as WorkerTask, 2, 0);
  const ownPositions: number[] = [];
  try {
    pool.claimRuns();
    for (let position = 0; position < RUNS; position++) {
      const result = await pool.resultAt(position, () => false);
      if (result === null) ownPositions.push(position);
      else expect(result.position).toBe(position);
    }
  } finally {
    await pool.close();
  }
  expect(ownPositions).toEqual([...Array(16).keys()]);
});
