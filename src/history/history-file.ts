/** Reads a history from a file, after checking its size. Requires Node. */

import { statSync } from 'node:fs';
import { isHeapFull } from '../engine/general/heap.nodejs.js';
import { openLogFile } from '../trace/files/files.js';
import type { Trace } from '../trace/trace.js';
import { readJepsenHistory } from './history.js';
import { assertByteCount, assertHistorySize, heapFullError } from './limits.js';
import type { HistoryOptions } from './options.js';

/** Leaves room to sort and pair the entries. */
const MAX_HEAP_FRACTION_FOR_ENTRIES = 0.45;
const MAX_HEAP_FRACTION = 0.75;
/** The checker does not watch the heap, and takes about this much to explain a violation. */
const CHECK_BYTES_PER_EVENT = 400;
const OPERATIONS_PER_HEAP_CHECK = 1024;

/** `onChunk` receives the file's decompressed contents. */
export async function readHistoryFile(
  file: string,
  options: HistoryOptions,
  onChunk?: (chunk: Uint8Array) => void,
): Promise<readonly Trace[]> {
  assertByteCount(file, statSync(file, { throwIfNoEntry: false })?.size ?? 0);
  const { input, reopen } = openLogFile(file);
  await assertHistorySize(file, input);
  async function* observedInput(): AsyncGenerator<Uint8Array> {
    for await (const chunk of reopen()) {
      if (isHeapFull(MAX_HEAP_FRACTION_FOR_ENTRIES)) throw heapFullError(file);
      onChunk?.(chunk);
      yield chunk;
    }
  }
  let operationCount = 0;
  const registers = await readJepsenHistory(file, observedInput(), options, () => {
    if (++operationCount % OPERATIONS_PER_HEAP_CHECK === 0 && isHeapFull(MAX_HEAP_FRACTION))
      throw heapFullError(file);
  });
  // Registers are checked one at a time.
  const maxEvents = registers.reduce((max, { events }) => Math.max(max, events.length), 0);
  if (isHeapFull(MAX_HEAP_FRACTION, maxEvents * CHECK_BYTES_PER_EVENT)) throw heapFullError(file);
  return registers;
}
