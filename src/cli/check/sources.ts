/** The sources that a check reads, and how many threads they are worth. */
import { statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { InputSummary } from '../../report/formats/inputs.js';
import { TraceError } from '../../trace/parse/errors.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import { openTrace } from '../../trace/files/files.js';
import { Contents } from '../../trace/files/hashes.js';
import type { Misread } from './files.js';
import type { HistoryFile } from './histories.js';
import { MAX_THREADS } from '../terminal/options.js';

/** Entries for the summary of inputs. They hold nothing to check. */
export interface InputEntries extends Partial<InputSummary> {
  readonly kind: 'inputs';
}

export type Source = TraceSourceFile | Misread | HistoryFile | InputEntries;

/** A thread takes about as long to start as this many short files take to be checked. */
const FILES_PER_THREAD = 100;

/** What counts as a short file; a longer one counts as several. */
const SHORT_BYTES = 2 ** 18;

export const mostThreads = (): number => Math.min(availableParallelism(), MAX_THREADS);

/** As many threads as pay: for one file or little work one. What was taken from the sources to know that is given back with the rest. */
export async function planThreads(
  sources: AsyncGenerator<Source>,
  most = mostThreads(),
): Promise<{ threads: number; sources: AsyncGenerator<Source> }> {
  const first: Source[] = [];
  let work = 0;
  while (first.length < most || work < most * FILES_PER_THREAD) {
    const next = await sources.next();
    if (next.done === true) break;
    first.push(next.value);
    work += workOf(next.value);
  }
  return {
    threads: Math.max(1, Math.min(most, first.length, Math.floor(work / FILES_PER_THREAD))),
    sources: chain(first, sources),
  };
}

/** A second header must be in so many bytes, for a file to be one of many traces. */
const PEEKED_BYTES = 2 ** 22;

/** The one file that there is, if it has several traces, so that threads can share it; and the sources as they were. */
export async function sharedFile(
  sources: AsyncGenerator<Source>,
  minBytes = FILES_PER_THREAD * SHORT_BYTES,
): Promise<{ file: TraceSourceFile | null; sources: AsyncGenerator<Source> }> {
  const first: Source[] = [];
  for (let next = await sources.next(); next.done !== true; next = await sources.next())
    if (first.push(next.value) > 1) break;
  const [only] = first;
  const isOne =
    first.length === 1 &&
    !('kind' in only!) &&
    only!.isPipe !== true &&
    (statSync(only!.file, { throwIfNoEntry: false })?.size ?? 0) >= minBytes;
  return {
    file: isOne && (await hasSeveral(only!.file)) ? only! : null,
    sources: chain(first, sources),
  };
}

async function hasSeveral(file: string): Promise<boolean> {
  const contents = new Contents();
  let bytes = 0;
  try {
    for await (const chunk of contents.through(openTrace(file).input)) {
      bytes += chunk.length;
      if (contents.ended.length > 0) return true;
      if (bytes > PEEKED_BYTES) return false;
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
  }
  return contents.ended.length > 1;
}

function workOf(source: Source): number {
  if ('kind' in source || source.isPipe === true) return 0;
  // A file that cannot be read is told of when it is its turn.
  return Math.max(1, (statSync(source.file, { throwIfNoEntry: false })?.size ?? 0) / SHORT_BYTES);
}

async function* chain(
  first: readonly Source[],
  rest: AsyncGenerator<Source>,
): AsyncGenerator<Source> {
  yield* first;
  yield* rest;
}
