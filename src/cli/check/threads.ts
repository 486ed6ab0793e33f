/**
 * Checks files in worker threads. Outcomes are yielded in input order, exactly as with a single
 * thread.
 */

import { Worker } from 'node:worker_threads';
import type { CheckSource } from '../../inputs/sources.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import type { FileOutcome, ThreadShare, CheckTask } from './check-file.js';

/** A request for a worker thread to check one file. */
export interface FileJob {
  readonly id: number;
  readonly file: string;
  /** Which of the file's traces this thread checks. Set only if several threads divide one file. */
  readonly share?: ThreadShare;
}

export interface WorkerMessage {
  readonly id: number;
  readonly outcomes: readonly FileOutcome[];
  readonly isLast: boolean;
}

/**
 * An input to check, together with the results that have arrived for it but have not been yielded
 * yet.
 */
interface SourceEntry {
  readonly source: CheckSource;
  outcomes: FileOutcome[];
  isDone: boolean;
}

/**
 * The maximum number of files queued on a worker besides the file it is checking. A queue keeps the
 * worker from idling, but queued files wait if the current file is long.
 */
const MAX_QUEUED_PER_THREAD = 8;
/**
 * The maximum number of files per thread that may be in progress or buffered while the earliest
 * file is unfinished. This limit bounds memory use.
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
  threadCount: number,
  checkLocally: (source: CheckSource) => AsyncGenerator<FileOutcome>,
  worker = WORKER_URL,
): AsyncGenerator<FileOutcome> {
  const pool = new WorkerPool(task, threadCount, worker);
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
      // Read `isDone` before draining the outcomes. Otherwise outcomes could arrive after the drain
      // and be lost when the entry is removed.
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
  threadCount: number,
  worker = WORKER_URL,
): AsyncGenerator<FileOutcome> {
  const pool = new WorkerPool(task, threadCount, worker);
  try {
    const shares = pool
      .splitFile(source)
      .map((entry) => ({ entry, outcomes: [] as FileOutcome[], nextIndex: 0 }));
    for (;;) {
      for (const { entry, outcomes } of shares)
        for (const outcome of pool.drainOutcomes(entry)) outcomes.push(outcome);
      // Wait until every thread has either finished or has an outcome waiting. Only then can the
      // outcome with the lowest line number be identified.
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
          outcomeLineNumber(b.outcomes[b.nextIndex]!) < outcomeLineNumber(a.outcomes[a.nextIndex]!)
            ? b
            : a,
        );
        const outcome = earliestShare.outcomes[earliestShare.nextIndex++]!;
        // Every thread produces the same file summary, so yield it only once.
        if (outcome.kind !== 'census' || earliestShare === pendingShares[0]) yield outcome;
        if (outcome.kind === 'census') return;
        if (outcome.kind === 'misread' && outcome.isConfinedToTrace !== true)
          shares.splice(0, shares.length, earliestShare);
      }
      await pool.nextMessage();
    }
  } finally {
    await pool.terminate();
  }
}

/** Returns the line number by which the outcome is ordered within its file. */
function outcomeLineNumber(outcome: FileOutcome): number {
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
  private isTerminating = false;
  private resumeWaitingReader: () => void = () => undefined;

  constructor(task: CheckTask, threadCount: number, worker: URL) {
    this.workers = Array.from({ length: threadCount }, () => ({
      thread: new Worker(worker, { workerData: task }),
      jobs: new Map<number, SourceEntry>(),
    }));
    for (const { thread, jobs } of this.workers) {
      thread.on('message', (messages: readonly WorkerMessage[]) => {
        for (const message of messages) this.receiveMessage(message, jobs);
        this.assignJobs();
        this.resumeWaitingReader();
      });
      thread.on('error', (error: unknown) =>
        this.fail(jobs, error instanceof Error ? (error.stack ?? error.message) : String(error)),
      );
      thread.on('messageerror', (error) => this.fail(jobs, error.message));
      thread.on('exit', (code) => this.fail(jobs, `the thread exited with code ${code}`));
    }
  }

  get hasCapacity(): boolean {
    return this.entries.length < this.workers.length * MAX_LOOKAHEAD_PER_THREAD;
  }

  /** Queues the next source. Returns false if there are no more. */
  async enqueueNext(sources: AsyncGenerator<CheckSource>): Promise<boolean> {
    const nextSource = await sources.next();
    if (nextSource.done === true) return false;
    const entry = { source: nextSource.value, outcomes: [], isDone: false };
    this.entries.push(entry);
    if (canRunInWorker(entry.source)) this.unassignedEntries.push(entry);
    this.assignJobs();
    return true;
  }

  /** Divides the traces of one file among all workers. */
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
    if (this.failure === null)
      await new Promise<void>((resolve) => (this.resumeWaitingReader = resolve));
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
   * Waits for a worker message, unless the earliest queued source already has outcomes or is done.
   * Throws if a worker has failed.
   */
  async waitForFirstEntry(): Promise<void> {
    const [firstEntry] = this.entries;
    if (this.failure === null && firstEntry?.outcomes.length === 0 && !firstEntry.isDone)
      await new Promise<void>((resolve) => (this.resumeWaitingReader = resolve));
    if (this.failure !== null) throw this.failure;
  }

  async terminate(): Promise<void> {
    this.isTerminating = true;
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
    if (this.isTerminating) return;
    const [entry] = jobs.values();
    const file = entry === undefined ? 'an unknown file' : (entry.source as { file: string }).file;
    this.failure ??= new Error(
      `A worker thread failed while checking ${file} or a later file: ${reason}`,
    );
    this.resumeWaitingReader();
  }
}
