/** Defines the sources that a check reads, and decides how many threads to use for them. */
import { statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { InputSummary } from '../../report/formats/inputs.js';
import { TraceError } from '../../trace/parse/errors.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import { openTrace } from '../../trace/files/files.js';
import { TraceHasher } from '../../trace/files/hashes.js';
import type { InputFailure } from './check-file.js';
import type { HistoryFile } from './histories.js';
import { MAX_THREADS } from '../terminal/options.js';

/** Entries for the input summary. They contain nothing to check. */
export interface InputEntries extends Partial<InputSummary> {
  readonly kind: 'inputs';
}

export type CheckSource = TraceSourceFile | InputFailure | HistoryFile | InputEntries;

/** Starting a thread takes about as long as checking this many short files. */
const FILES_PER_THREAD = 100;

/** The size of a short file. A longer file counts as several when estimating work. */
const SHORT_FILE_BYTES = 2 ** 18;

export const maxUsableThreads = (): number => Math.min(availableParallelism(), MAX_THREADS);

/**
 * Chooses a thread count from the amount of work: one for a single file or little work. The
 * returned `sources` includes those consumed for the estimate.
 */
export async function planThreads(
  sources: AsyncGenerator<CheckSource>,
  maxThreads = maxUsableThreads(),
): Promise<{ threads: number; sources: AsyncGenerator<CheckSource> }> {
  const peekedSources: CheckSource[] = [];
  let estimatedWork = 0;
  while (peekedSources.length < maxThreads || estimatedWork < maxThreads * FILES_PER_THREAD) {
    const next = await sources.next();
    if (next.done === true) break;
    peekedSources.push(next.value);
    estimatedWork += estimateWork(next.value);
  }
  return {
    threads: Math.max(
      1,
      Math.min(maxThreads, peekedSources.length, Math.floor(estimatedWork / FILES_PER_THREAD)),
    ),
    sources: prependSources(peekedSources, sources),
  };
}

/** A file is treated as multi-trace only if a second header occurs within this many bytes. */
const PEEKED_BYTES = 2 ** 22;

/**
 * If the only source is a large file with several traces, returns it so that threads can share it.
 * Also returns an equivalent of the consumed `sources`.
 */
export async function findShareableFile(
  sources: AsyncGenerator<CheckSource>,
  minBytes = FILES_PER_THREAD * SHORT_FILE_BYTES,
): Promise<{ file: TraceSourceFile | null; sources: AsyncGenerator<CheckSource> }> {
  const peekedSources: CheckSource[] = [];
  for (let next = await sources.next(); next.done !== true; next = await sources.next())
    if (peekedSources.push(next.value) > 1) break;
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
  const contents = new TraceHasher();
  let bytes = 0;
  try {
    for await (const chunk of contents.hashStream(openTrace(file).input)) {
      bytes += chunk.length;
      if (contents.fingerprints.length > 0) return true;
      if (bytes > PEEKED_BYTES) return false;
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
  }
  return contents.fingerprints.length > 1;
}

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
  rest: AsyncGenerator<CheckSource>,
): AsyncGenerator<CheckSource> {
  yield* peekedSources;
  yield* rest;
}
