/** Runs shares of the general model checker's search (../general/search.ts) on worker threads. */

import { parentPort } from 'node:worker_threads';
import type { Protocol } from '../../../model/protocol.js';
import { nodeHeap } from '../general/heap.nodejs.js';
import { ModelError } from '../general/model-error.js';
import { type ProtocolOptions, frontierFor } from '../general/protocol.js';
import { ThreadPayoff } from '../general/shares/payoff.js';
import { SearchShare } from '../general/shares/search-share.js';
import {
  type SearchHelpers,
  type SearchProgress,
  type ShareReport,
  type ShareTask,
  NeedsOneThread,
} from '../general/shares/tasks.js';
import { runToCompletion } from '../search-limits.js';
import type { WorkerReady } from './tasks.nodejs.js';
import { MAIN_WAIT_MS } from './thread-options.js';
import { WorkerPool } from './workers.nodejs.js';

interface Request {
  readonly task: ShareTask;
  /** The worker sets this word after its reply, to wake the main thread. */
  readonly done: Int32Array;
}

type Reply =
  | { readonly report: ShareReport }
  | { readonly refusal: Pick<ModelError, 'code' | 'message' | 'hint' | 'stack'> };

/** The workers' entry point must load the model that `workerData` names, and call `serveSearch`. */
export class WorkerHelpers implements SearchHelpers {
  readonly minLevelWidth = 1024;
  private readonly pool: WorkerPool<Request, Reply>;
  private readonly requests: { readonly done: Int32Array; reply?: Reply }[] = [];
  private readonly payoff: ThreadPayoff;
  private readonly createdMs = performance.now();

  constructor(
    workerData: unknown,
    entryPoint: URL,
    private readonly threadCount: number,
  ) {
    this.payoff = new ThreadPayoff(threadCount);
    this.pool = new WorkerPool(workerData, entryPoint);
  }

  start(): void {
    this.pool.start(this.threadCount - 1);
  }

  noteProgress(progress: SearchProgress): void {
    if (this.pool.threads > 1) return;
    const paysOff = this.payoff.shouldStartWorkers(progress, performance.now() - this.createdMs);
    if (paysOff && progress.queued >= this.minLevelWidth) this.start();
  }

  /** Stays 0 if a worker cannot load the model, so the main thread continues alone. */
  readyCount(): number {
    return this.pool.areReady ? this.pool.threads - 1 : 0;
  }

  assign(thread: number, task: ShareTask): void {
    const done = this.requests[thread]?.done.fill(0) ?? new Int32Array(new SharedArrayBuffer(4));
    this.requests[thread] = { done };
    this.pool.assign(thread, { task, done }, (reply) => {
      this.requests[thread] = { done, reply };
      return true;
    });
  }

  reportOf(thread: number): ShareReport | undefined {
    try {
      this.pool.throwIfFailed();
    } catch {
      // An arbitrary exception does not survive copying, so the main thread must meet it itself.
      throw new NeedsOneThread('The model failed in a worker thread.');
    }
    const { done, reply } = this.requests[thread]!;
    // Waiting even after the reply ensures that the worker has set the word before it is reused.
    const isDone = Atomics.wait(done, 0, 0, MAIN_WAIT_MS) !== 'timed-out';
    if (!isDone || reply === undefined) return undefined;
    if ('report' in reply) return reply.report;
    const { code, message, hint, stack } = reply.refusal;
    throw Object.assign(new ModelError(code, message, hint), { stack });
  }

  async terminate(): Promise<void> {
    await this.pool.terminate();
  }
}

/** Performs the main thread's tasks in a worker. */
export function serveSearch<S, A>(protocol: Protocol<S, A>, options: ProtocolOptions): void {
  const { frontier } = frontierFor(protocol, options);
  const share = new SearchShare(protocol, frontier, { ...options, heap: nodeHeap });
  const replyTo = (task: ShareTask): Reply => {
    try {
      return { report: runToCompletion(share.perform(task)) };
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      const { code, message, hint, cause } = error;
      const { stack = '' } = cause instanceof Error ? cause : error;
      return { refusal: { code, message, hint, stack } };
    }
  };
  parentPort!.postMessage({ kind: 'ready' } satisfies WorkerReady);
  parentPort!.on('message', ({ task, done }: Request) => {
    parentPort!.postMessage(replyTo(task));
    Atomics.store(done, 0, 1);
    Atomics.notify(done, 0);
  });
}
