/** The threads besides the one that explores, and how that one stays responsive. */
import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { Recipe } from '../recipe.js';
import { CrewError } from './errors.js';
import type { FromWorker, WorkerTask } from './tasks-node.js';
import { worthSharing } from './worth.js';

/** Time for signals and messages, now and then. */
const SLICE_MS = 50;

/** Works to the end, and lets signals and messages through; throws what a thread has thrown. */
export async function inSlices<T>(rounds: Generator<undefined, T>, workers: Workers): Promise<T> {
  let last = performance.now();
  for (;;) {
    const { done, value } = rounds.next();
    if (done) return value;
    if (performance.now() - last < SLICE_MS) continue;
    await setImmediate();
    workers.check();
    last = performance.now();
  }
}

/** The threads besides this one. */
export class Workers {
  private readonly workers: Worker[] = [];
  private failure: Error | null = null;
  private ready = 0;
  private readonly since = performance.now();

  constructor(private readonly recipe: Recipe) {}

  /** Starts as many, if they were not. They make the space, for that takes its time, and then wait for their tasks. */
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

  /** For work that begins now. What it returns is told the part that is done, starts so many once that pays, and says whether they can be given their tasks. */
  calling(count: number, isEager: boolean): (done: number) => boolean {
    const isWorth = worthSharing(performance.now() - this.since);
    return (done) => {
      if (isWorth(done)) this.start(count);
      return isEager || this.areReady;
    };
  }

  /** There are some, and a task would not have to wait for them. */
  get areReady(): boolean {
    return this.ready > 0 && this.ready === this.workers.length;
  }

  /** How many there were, this one included. */
  get threads(): number {
    return 1 + this.workers.length;
  }

  /** To the thread with this number, from one on. `take`: what it tells; true if that was its last word. */
  give(id: number, task: WorkerTask, take: (message: FromWorker) => boolean): void {
    this.start(id);
    const worker = this.workers[id - 1]!;
    let isDone = false;
    worker.on('message', (message: FromWorker) => {
      if (take(message)) isDone = true;
    });
    worker.on('exit', () => {
      if (!isDone) this.failure ??= new CrewError();
    });
    worker.postMessage(task);
  }

  /** Throws what one of them has thrown. */
  check(): void {
    if (this.failure !== null) throw this.failure;
  }

  /** Waits for them; throws what one of them throws. */
  async until(isReady: () => boolean): Promise<void> {
    while (!isReady()) {
      this.check();
      await setImmediate();
    }
  }

  /** What another thread has failed with, if that is all that is known. */
  async causeOf(error: unknown): Promise<unknown> {
    return error instanceof CrewError
      ? this.until(() => false).catch((cause: unknown) => cause)
      : error;
  }

  async end(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }
}
