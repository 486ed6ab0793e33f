/**
 * Checks files in worker threads. Outcomes are yielded in input order, exactly as with a single
 * thread.
 */
import { Worker } from 'node:worker_threads';
import type { FileOutcome, ThreadShare, CheckTask } from './check-file.js';
import type { CheckSource } from './sources.js';
import type { TraceSourceFile } from '../../trace/files/files.js';

/** A request for a worker thread to check one file. */
export interface FileJob {
  readonly id: number;
  readonly file: string;
  /** Set if several threads share the file's traces. */
  readonly share?: ThreadShare;
}

export interface WorkerMessage {
  readonly id: number;
  readonly outcomes: readonly FileOutcome[];
  readonly isLast: boolean;
}

/** A source and the outcomes received for it that have not been yielded yet. */
interface SourceEntry {
  readonly source: CheckSource;
  outcomes: FileOutcome[];
  isDone: boolean;
}

/**
 * How many files are queued on a worker besides its current one, so that it never idles. Queued
 * files are delayed if the current one is long.
 */
const MAX_QUEUED_PER_THREAD = 8;
/**
 * How many files per thread may be in progress or buffered behind the first unfinished one. This
 * bounds memory use.
 */
const MAX_LOOKAHEAD_PER_THREAD = 64;

const WORKER_URL = new URL('./worker.js', import.meta.url);

/**
 * Yields the outcomes of all sources in input order. `checkLocally` handles sources that only the
 * main thread can read, such as standard input. If a worker fails, this throws an error that names
 * the file. All workers are terminated on exit.
 */
export async function* checkInThreads(
  sources: AsyncGenerator<CheckSource>,
  task: CheckTask,
  threads: number,
  checkLocally: (source: CheckSource) => AsyncGenerator<FileOutcome>,
  worker = WORKER_URL,
): AsyncGenerator<FileOutcome> {
  const pool = new WorkerPool(task, threads, worker);
  try {
    let hasMoreSources = true;
    while (hasMoreSources || pool.entries.length > 0) {
      while (hasMoreSources && pool.hasCapacity) hasMoreSources = await pool.enqueueNext(sources);
      const [firstEntry] = pool.entries;
      if (firstEntry === undefined) continue;
      if (!canRunInWorker(firstEntry.source)) {
        yield* checkLocally(firstEntry.source);
        firstEntry.isDone = true;
      }
      // Read the flag before draining the outcomes, so that none can arrive after the entry is
      // considered finished.
      const { isDone } = firstEntry;
      yield* pool.drainOutcomes(firstEntry);
      if (isDone) pool.entries.shift();
      else await pool.waitForFirstEntry();
    }
  } finally {
    await pool.terminate();
  }
}

/**
 * Checks one file by sharing its traces among threads. Yields the outcomes in file order up to the
 * first input error, as a single thread would. Throws if a worker fails. All workers are terminated
 * on exit.
 */
export async function* checkSharedFile(
  source: TraceSourceFile,
  task: CheckTask,
  threads: number,
  worker = WORKER_URL,
): AsyncGenerator<FileOutcome> {
  const pool = new WorkerPool(task, threads, worker);
  try {
    const shares = pool
      .splitFile(source)
      .map((entry) => ({ entry, outcomes: [] as FileOutcome[], nextIndex: 0 }));
    for (;;) {
      for (const { entry, outcomes } of shares)
        for (const outcome of pool.drainOutcomes(entry)) outcomes.push(outcome);
      // The next outcome in file order is known once every share has an outcome pending or has
      // finished.
      while (
        shares.every(
          ({ entry, outcomes, nextIndex }) => nextIndex < outcomes.length || entry.isDone,
        )
      ) {
        const pendingShares = shares.filter(
          ({ outcomes, nextIndex }) => nextIndex < outcomes.length,
        );
        if (pendingShares.length === 0) return;
        const earliestShare = pendingShares.reduce((a, b) =>
          lineOf(b.outcomes[b.nextIndex]!) < lineOf(a.outcomes[a.nextIndex]!) ? b : a,
        );
        const outcome = earliestShare.outcomes[earliestShare.nextIndex++]!;
        // Every thread produces the same file summary, so yield it only once.
        if (outcome.kind !== 'census' || earliestShare === pendingShares[0]) yield outcome;
        if (outcome.kind === 'census') return;
        if (outcome.kind === 'misread') shares.splice(0, shares.length, earliestShare);
      }
      await pool.nextMessage();
    }
  } finally {
    await pool.terminate();
  }
}

/** Returns the line number by which the outcome is ordered within its file. */
function lineOf(outcome: FileOutcome): number {
  switch (outcome.kind) {
    case 'judged':
      return outcome.line;
    case 'refused':
    case 'part':
      return outcome.trace.headerLine;
    case 'misread':
      return outcome.location.line ?? Number.MAX_SAFE_INTEGER;
    case 'census':
      return Infinity;
  }
}

/**
 * Returns true if a worker can open the source. Pipes and sources that are not trace files stay in
 * the main thread.
 */
const canRunInWorker = (source: CheckSource): source is Exclude<CheckSource, { kind: unknown }> =>
  !('kind' in source) && source.isPipe !== true;

class WorkerPool {
  /** The sources whose outcomes have not all been yielded, in input order. */
  readonly entries: SourceEntry[] = [];
  private readonly workers: readonly {
    readonly thread: Worker;
    readonly jobs: Map<number, SourceEntry>;
  }[];
  private readonly unassignedEntries: SourceEntry[] = [];
  private nextJobId = 0;
  private failure: Error | null = null;
  private isEnding = false;
  private wake: () => void = () => undefined;

  constructor(task: CheckTask, threads: number, worker: URL) {
    this.workers = Array.from({ length: threads }, () => ({
      thread: new Worker(worker, { workerData: task }),
      jobs: new Map<number, SourceEntry>(),
    }));
    for (const { thread, jobs } of this.workers) {
      thread.on('message', (messages: readonly WorkerMessage[]) => {
        for (const message of messages) this.receiveMessage(message, jobs);
        this.assignJobs();
        this.wake();
      });
      thread.on('error', (error: unknown) =>
        this.fail(jobs, error instanceof Error ? (error.stack ?? error.message) : String(error)),
      );
      thread.on('messageerror', (error) => this.fail(jobs, error.message));
      thread.on('exit', (code) => this.fail(jobs, `it ended with code ${code}`));
    }
  }

  get hasCapacity(): boolean {
    return this.entries.length < this.workers.length * MAX_LOOKAHEAD_PER_THREAD;
  }

  /** Queues the next source. Returns false if there are no more. */
  async enqueueNext(sources: AsyncGenerator<CheckSource>): Promise<boolean> {
    const next = await sources.next();
    if (next.done === true) return false;
    const entry = { source: next.value, outcomes: [], isDone: false };
    this.entries.push(entry);
    if (canRunInWorker(entry.source)) this.unassignedEntries.push(entry);
    this.assignJobs();
    return true;
  }

  /** Assigns one share of the file's traces to each worker. */
  splitFile(source: TraceSourceFile): readonly SourceEntry[] {
    return this.workers.map(({ thread, jobs }, threadIndex) => {
      const entry: SourceEntry = { source, outcomes: [], isDone: false };
      const id = this.nextJobId++;
      jobs.set(id, entry);
      thread.postMessage({
        id,
        file: source.file,
        share: { threadIndex, threadCount: this.workers.length },
      } satisfies FileJob);
      return entry;
    });
  }

  /** Waits for the next message from a worker. Throws if a worker has failed. */
  async nextMessage(): Promise<void> {
    if (this.failure === null) await new Promise<void>((resolve) => (this.wake = resolve));
    if (this.failure !== null) throw this.failure;
  }

  /** Yields and removes the outcomes received for the entry so far. */
  *drainOutcomes(entry: SourceEntry): Generator<FileOutcome> {
    while (entry.outcomes.length > 0) {
      const { outcomes } = entry;
      entry.outcomes = [];
      yield* outcomes;
    }
  }

  /**
   * Waits for a worker message unless the first entry already has outcomes or is done. Throws if a
   * worker has failed.
   */
  async waitForFirstEntry(): Promise<void> {
    const [first] = this.entries;
    if (this.failure === null && first?.outcomes.length === 0 && !first.isDone)
      await new Promise<void>((resolve) => (this.wake = resolve));
    if (this.failure !== null) throw this.failure;
  }

  async terminate(): Promise<void> {
    this.isEnding = true;
    await Promise.all(this.workers.map(({ thread }) => thread.terminate()));
  }

  /** Assigns queued files to workers with spare capacity, least loaded first. */
  private assignJobs(): void {
    const leastLoadedWorker = (): (typeof this.workers)[number] | undefined =>
      this.workers
        .filter(({ jobs }) => jobs.size <= MAX_QUEUED_PER_THREAD)
        .sort((a, b) => a.jobs.size - b.jobs.size)[0];
    for (
      let worker = leastLoadedWorker();
      worker !== undefined && this.unassignedEntries.length > 0;
      worker = leastLoadedWorker()
    ) {
      const entry = this.unassignedEntries.shift()!;
      const id = this.nextJobId++;
      worker.jobs.set(id, entry);
      worker.thread.postMessage({
        id,
        file: (entry.source as { file: string }).file,
      } satisfies FileJob);
    }
  }

  private receiveMessage(
    { id, outcomes, isLast }: WorkerMessage,
    jobs: Map<number, SourceEntry>,
  ): void {
    const entry = jobs.get(id)!;
    for (const outcome of outcomes) entry.outcomes.push(outcome);
    if (isLast) {
      entry.isDone = true;
      jobs.delete(id);
    }
  }

  private fail(jobs: ReadonlyMap<number, SourceEntry>, reason: string): void {
    if (this.isEnding) return;
    const [entry] = jobs.values();
    const file = entry === undefined ? 'no file' : (entry.source as { file: string }).file;
    this.failure ??= new Error(
      `a thread failed while it checked ${file}, or a file after it: ${reason}`,
    );
    this.wake();
  }
}
