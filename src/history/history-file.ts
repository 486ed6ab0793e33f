/** Reads a history from a file, after checking its size. Requires Node. */
import { statSync } from 'node:fs';
import { openLogFile } from '../trace/files/files.js';
import type { Trace } from '../trace/trace.js';
import { readJepsenHistory } from './history.js';
import { assertByteCount, assertHistorySize } from './limits.js';
import type { HistoryOptions } from './options.js';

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
      onChunk?.(chunk);
      yield chunk;
    }
  }
  return readJepsenHistory(file, observedInput(), options);
}
