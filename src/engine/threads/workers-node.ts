/** Manages the worker threads, and keeps the main thread responsive while it explores. */
import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { Recipe } from '../recipe.js';
import { CrewError } from './errors.js';
import type { FromWorker, WorkerTask } from './tasks-node.js';
import { worthSharing } from './worth.js';

/** How long the main thread works before it handles signals and messages. */
const SLICE_MS = 50;

/**
 * Runs a generator to completion, yielding to the event loop between time slices. Rethrows a
 * worker's error.
 */
export async function inSlices<T>(
  generator: Generator<undefined, T>,
  workers: Workers,
): Promise<T> {
  let sliceStart = performance.now();
  for (;;) {
    const { done, value } = generator.next();
    if (done) return value;
    if (performance.now() - sliceStart < SLICE_MS) continue;
    await setImmediate();
    workers.check();
    sliceStart = performance.now();
  }
}

/** The worker threads of one exploration. */
export class Workers {
  private readonly workers: Worker[] = [];
  private failure: Error | null = null;
  private ready = 0;
  private readonly since = performance.now();

  constructor(private readonly recipe: Recipe) {}

  /**
   * Starts workers until there are `count`. Each builds its state space, which takes time, and then
   * waits for a task.
   */
  start(count: number): void {
    while (this.workers.length < count) {
      const worker = new Worker(new URL('./worker.js', import.meta.url), {
        workerData: this.recipe,
      });
      worker.on('error', (error) => (this.failure ??= error));
      worker.once('message', () => this.ready++);
      this.workers.push(worker);
    }
  }

  /**
   * Returns a function to call with the fraction done of work that starts now. It starts `count`
   * workers once that pays off, and returns whether they can be given tasks.
   */
  calling(count: number, isEager: boolean): (doneFraction: number) => boolean {
    const isWorthStarting = worthSharing(performance.now() - this.since);
    return (doneFraction) => {
      if (isWorthStarting(doneFraction)) this.start(count);
      return isEager || this.areReady;
    };
  }

  /** Whether there are workers and all have built their state space. */
  get areReady(): boolean {
    return this.ready > 0 && this.ready === this.workers.length;
  }

  /** The number of threads, including the main thread. */
  get threads(): number {
    return 1 + this.workers.length;
  }

  /**
   * Sends a task to the worker with this 1-based id. `onMessage` returns true for the task's last
   * message.
   */
  give(id: number, task: WorkerTask, onMessage: (message: FromWorker) => boolean): void {
    this.start(id);
    const worker = this.workers[id - 1]!;
    let isDone = false;
    worker.on('message', (message: FromWorker) => {
      if (onMessage(message)) isDone = true;
    });
    worker.on('exit', () => {
      if (!isDone) this.failure ??= new CrewError();
    });
    worker.postMessage(task);
  }

  /** Throws the first error of any worker. */
  check(): void {
    if (this.failure !== null) throw this.failure;
  }

  /** Waits until the condition holds. Rethrows a worker's error. */
  async until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      this.check();
      await setImmediate();
    }
  }

  /** Replaces a PeerThreadError with the error that the failed worker actually threw. */
  async causeOf(error: unknown): Promise<unknown> {
    return error instanceof CrewError
      ? this.until(() => false).catch((cause: unknown) => cause)
      : error;
  }

  async end(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }
}
