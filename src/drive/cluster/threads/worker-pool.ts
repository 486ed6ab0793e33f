/** Worker threads that perform simulated runs ahead of the main thread. */

import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import {
  type WorkerResult,
  type WorkerTask,
  NEXT_POSITION,
  POSITION_LIMIT,
  STOPPED,
} from './task.js';

/** Limits the work that is wasted while the main thread shrinks a failing run. */
const RUNS_AHEAD_PER_THREAD = 64;
/** The main thread claims its runs this far ahead, so that it seldom waits for a worker's run. */
const CLAIMED_RUNS = 16;
const DEADLINE_CHECK_MS = 100;
/** The time in which a worker may finish its run and remove its processes and folders. */
const GRACE_MS = 2000;

export class WorkerPool {
  private readonly control = new Int32Array(
    new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT),
  );
  private readonly results = new Map<number, WorkerResult>();
  private readonly workers: readonly Worker[];
  private readonly exits: readonly Promise<unknown>[];
  /** The positions that the main thread has claimed and not yet reached, lowest first. */
  private readonly claimedPositions: number[] = [];
  private isStopped = false;
  private resumeReader: () => void = () => undefined;

  constructor(
    script: URL,
    task: Omit<WorkerTask, 'control'>,
    threadCount: number,
    firstPosition: number,
  ) {
    const { control } = this;
    control[NEXT_POSITION] = firstPosition;
    this.workers = Array.from(
      { length: threadCount },
      () =>
        new Worker(script, {
          workerData: { ...task, control },
          argv: process.argv.slice(2),
          // The streams of an adapter's direct pipes close their own descriptors.
          trackUnmanagedFds: !('command' in task.subject),
        }),
    );
    for (const worker of this.workers) {
      worker.on('message', (result: WorkerResult) => {
        this.results.set(result.position, result);
        this.resumeReader();
      });
      // The main thread takes over, and reports the error if the error is not specific to workers.
      worker.on('error', () => this.stop()).on('exit', () => this.stop());
    }
    this.exits = this.workers.map((worker) => new Promise((resolve) => worker.on('exit', resolve)));
  }

  /** Claims runs for the main thread. Call it before each `resultAt` to share the work. */
  claimRuns(): void {
    while (this.claimedPositions.length < CLAIMED_RUNS)
      this.claimedPositions.push(Atomics.add(this.control, NEXT_POSITION, 1));
  }

  /**
   * Returns the result of a run, or null if the main thread has claimed it, the workers have stopped
   * or the time is up. Positions must be consecutive.
   */
  async resultAt(position: number, isLate: () => boolean): Promise<WorkerResult | null> {
    if (!this.isStopped) this.setLimit(position + RUNS_AHEAD_PER_THREAD * this.workers.length);
    if (position === this.claimedPositions[0]) {
      this.claimedPositions.shift();
      return null;
    }
    while (!this.results.has(position) && !this.isStopped && !isLate())
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, DEADLINE_CHECK_MS);
        this.resumeReader = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    const result = this.results.get(position) ?? null;
    this.results.delete(position);
    return result;
  }

  async close(): Promise<void> {
    this.stop();
    await Promise.race([Promise.all(this.exits), sleep(GRACE_MS, null, { ref: false })]);
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }

  private stop(): void {
    this.isStopped = true;
    this.setLimit(STOPPED);
    this.resumeReader();
  }

  private setLimit(limit: number): void {
    Atomics.store(this.control, POSITION_LIMIT, limit);
    Atomics.notify(this.control, POSITION_LIMIT);
  }
}
