/** The size limits of a history, and a quick test that refuses a larger one before it is parsed. */

import { count } from '../base/base.js';
import { type TraceError, traceError } from '../trace/parse/errors.js';

export const MAX_STEPS = 4_000_000;
export const MAX_STEP_CHARACTERS = 2 ** 20;
const MAX_HISTORY_BYTES = 2 ** 30;

const tooLargeError = (file: string, limit: string): TraceError =>
  traceError(
    'TOO_MANY_EVENTS',
    { file },
    {
      expected: `a history of at most ${limit}`,
      got: 'more',
      hint: 'Split the history by register, and check each part separately.',
    },
  );

export const tooManyStepsError = (file: string): TraceError =>
  tooLargeError(file, `${count(MAX_STEPS)} entries (${count(MAX_STEPS / 2)} operations)`);

export const heapFullError = (file: string): TraceError =>
  traceError(
    'TOO_MANY_EVENTS',
    { file },
    {
      expected: "a history that fits in Node's heap",
      got: 'a larger one',
      hint: 'Raise the heap limit with --max-old-space-size=MB in the variable NODE_OPTIONS, or split the history by register.',
    },
  );

export const stepTooLongError = (file: string, line: number): TraceError =>
  traceError(
    'LINE_TOO_LONG',
    { file, line },
    {
      expected: `a history entry of at most ${count(MAX_STEP_CHARACTERS)} characters`,
      got: 'a longer one',
      hint: 'Close any open bracket or string in this entry, or replace large values by their hashes.',
    },
  );

export function assertByteCount(file: string, byteCount: number): void {
  if (byteCount > MAX_HISTORY_BYTES) throw tooLargeError(file, '1 GiB');
}

/** Every format has this word once per operation. */
const INVOCATION_MARK = /invoke["\s,}]/g;

/** Throws a TraceError if the history has too many bytes or operations. */
export async function assertHistorySize(
  file: string,
  input: AsyncIterable<Uint8Array>,
): Promise<void> {
  let byteCount = 0;
  let operationCount = 0;
  for await (const chunk of input) {
    assertByteCount(file, (byteCount += chunk.length));
    const text = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString('latin1');
    while (INVOCATION_MARK.test(text)) operationCount++;
    if (2 * operationCount > MAX_STEPS) throw tooManyStepsError(file);
  }
}
