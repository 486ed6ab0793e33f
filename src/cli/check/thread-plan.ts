/** Decides how many threads to use for the sources of a check. */

import { statSync } from 'node:fs';
import type { CheckSource } from '../../inputs/sources.js';
import { type TraceSourceFile, openTrace } from '../../trace/files/files.js';
import { TraceHasher } from '../../trace/files/hashes.js';
import { TraceError } from '../../trace/parse/errors.js';
import { maxUsableThreads } from '../terminal/options.js';

/**
 * The number of short files that justifies one more thread. Starting a thread takes about as long
 * as checking that many files.
 */
const FILES_PER_THREAD = 100;

/**
 * The size up to which a file counts as one unit of work when choosing the thread count. A larger
 * file counts as several units.
 */
const SHORT_FILE_BYTES = 2 ** 18;

/**
 * The number of piped sources after which the estimate of the work stops. They add no work for other
 * threads, and a map yields one for each key, so peeking at all of them would keep every key in memory.
 */
const MAX_PEEKED_PIPES = 100;

/**
 * Chooses a thread count from the estimated amount of work: one thread for a single file or little
 * work. Estimating consumes some of `sources`, so the result includes a generator that yields all
 * sources again.
 */
export async function planThreads(
  sources: AsyncGenerator<CheckSource>,
  maxThreads = maxUsableThreads(),
): Promise<{ threads: number; sources: AsyncGenerator<CheckSource> }> {
  const peekedSources: CheckSource[] = [];
  let estimatedWork = 0;
  let pipeCount = 0;
  while (peekedSources.length < maxThreads || estimatedWork < maxThreads * FILES_PER_THREAD) {
    const nextSource = await sources.next();
    if (nextSource.done === true) break;
    peekedSources.push(nextSource.value);
    estimatedWork += estimateWork(nextSource.value);
    if (isPiped(nextSource.value) && ++pipeCount === MAX_PEEKED_PIPES) break;
  }
  return {
    threads: Math.max(
      1,
      Math.min(maxThreads, peekedSources.length, Math.floor(estimatedWork / FILES_PER_THREAD)),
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
  minBytes = FILES_PER_THREAD * SHORT_FILE_BYTES,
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

function estimateWork(source: CheckSource): number {
  if ('kind' in source || source.isPipe === true) return 0;
  // An unreadable file is reported later, when it is checked.
  return Math.max(
    1,
    (statSync(source.file, { throwIfNoEntry: false })?.size ?? 0) / SHORT_FILE_BYTES,
  );
}

async function* prependSources(
  peekedSources: readonly CheckSource[],
  remainingSources: AsyncGenerator<CheckSource>,
): AsyncGenerator<CheckSource> {
  yield* peekedSources;
  yield* remainingSources;
}
