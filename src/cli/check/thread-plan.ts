/** Decides how many threads to use for the sources of a check. */

import { statSync } from 'node:fs';
import type { CheckSource } from '../../inputs/sources.js';
import { type TraceSourceFile, openTrace } from '../../trace/files/files.js';
import { TraceHasher } from '../../trace/files/hashes.js';
import { TraceError } from '../../trace/parse/errors.js';
import { maxUsableThreads } from '../terminal/options.js';

/** The size of the traces whose check justifies one more thread. */
const BYTES_PER_THREAD = 100 * 2 ** 18;

/**
 * The number of short files that justifies one more thread. Each thread compiles and optimises the
 * checker anew, which costs as much as checking about 1,000 files that need no search.
 */
const FILES_PER_THREAD = { quick: 1000, slow: 100 };

/** Files count as slow once the main thread has used more CPU time than this allows. */
const QUICK_BUDGET_MS = { startUp: 2000, perFile: 5 };

/** Returns true if the files that this thread has checked were slow, as those with violations are. */
export const wereFilesSlow = (
  fileCount: number,
  cpuMs = process.threadCpuUsage().user / 1000,
): boolean => cpuMs > QUICK_BUDGET_MS.startUp + fileCount * QUICK_BUDGET_MS.perFile;

/**
 * The number of piped sources after which the estimate of the work stops. They add no work for other
 * threads, and a map yields one for each key, so peeking at all of them would keep every key in memory.
 */
const MAX_PEEKED_PIPES = 100;

export interface ThreadPlan {
  readonly threads: number;
  readonly sources: AsyncGenerator<CheckSource>;
}

/**
 * Chooses a thread count from the estimated amount of work: one thread for a single file or little
 * work. Estimating consumes some of `sources`, so the result includes a generator that yields all
 * sources again.
 */
export async function planThreads(
  sources: AsyncGenerator<CheckSource>,
  pace: keyof typeof FILES_PER_THREAD,
  maxThreads = maxUsableThreads(),
): Promise<ThreadPlan> {
  const peekedSources: CheckSource[] = [];
  let estimatedWork = 0;
  let pipeCount = 0;
  while (peekedSources.length < maxThreads || estimatedWork < maxThreads * BYTES_PER_THREAD) {
    const nextSource = await sources.next();
    if (nextSource.done === true) break;
    peekedSources.push(nextSource.value);
    estimatedWork += estimateWork(
      nextSource.value,
      Math.ceil(BYTES_PER_THREAD / FILES_PER_THREAD[pace]),
    );
    if (isPiped(nextSource.value) && ++pipeCount === MAX_PEEKED_PIPES) break;
  }
  return {
    threads: Math.max(
      1,
      Math.min(maxThreads, peekedSources.length, Math.floor(estimatedWork / BYTES_PER_THREAD)),
    ),
    sources: prependSources(peekedSources, sources),
  };
}

/**
 * The number of bytes searched for a second trace header when deciding whether a file contains
 * several traces.
 */
const PEEKED_BYTES = 2 ** 22;

/**
 * If the only source is a large file with several traces, returns that file so that threads can
 * divide its traces. Peeking consumes some of `sources`, so the result includes a generator that
 * yields all sources again.
 */
export async function findShareableFile(
  sources: AsyncGenerator<CheckSource>,
  minBytes = BYTES_PER_THREAD,
): Promise<{ file: TraceSourceFile | null; sources: AsyncGenerator<CheckSource> }> {
  const peekedSources: CheckSource[] = [];
  for (
    let nextSource = await sources.next();
    nextSource.done !== true;
    nextSource = await sources.next()
  )
    if (peekedSources.push(nextSource.value) > 1) break;
  const [onlySource] = peekedSources;
  const isSingleLargeFile =
    peekedSources.length === 1 &&
    !('kind' in onlySource!) &&
    onlySource!.isPipe !== true &&
    (statSync(onlySource!.file, { throwIfNoEntry: false })?.size ?? 0) >= minBytes;
  return {
    file: isSingleLargeFile && (await hasSeveralTraces(onlySource!.file)) ? onlySource! : null,
    sources: prependSources(peekedSources, sources),
  };
}

async function hasSeveralTraces(file: string): Promise<boolean> {
  const traceHasher = new TraceHasher();
  let bytesRead = 0;
  try {
    for await (const chunk of traceHasher.hashStream(openTrace(file).input)) {
      bytesRead += chunk.length;
      if (traceHasher.fingerprints.length > 0) return true;
      if (bytesRead > PEEKED_BYTES) return false;
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
  }
  return traceHasher.fingerprints.length > 1;
}

const isPiped = (source: CheckSource): boolean => !('kind' in source) && source.isPipe === true;

function estimateWork(source: CheckSource, minBytes: number): number {
  if ('kind' in source || source.isPipe === true) return 0;
  // An unreadable file is reported later, when it is checked.
  return Math.max(minBytes, statSync(source.file, { throwIfNoEntry: false })?.size ?? 0);
}

async function* prependSources(
  peekedSources: readonly CheckSource[],
  remainingSources: AsyncGenerator<CheckSource>,
): AsyncGenerator<CheckSource> {
  yield* peekedSources;
  yield* remainingSources;
}
