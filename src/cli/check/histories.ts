/** Checks Jepsen-style client histories. Each register in a file is checked separately. */
import { createHash } from 'node:crypto';
import { checkTrace } from '../../check/pipeline.js';
import { registersIn } from '../../map/history/history.js';
import type { CheckReporter } from '../../report/formats/formats.js';
import { TraceError } from '../../trace/parse/errors.js';
import { openLog } from '../../trace/files/files.js';
import { addHash, hashOfText } from '../../trace/files/hashes.js';
import type { Trace } from '../../trace/trace.js';
import { VERSION } from '../terminal/version.js';
import type { Outcome, Task } from './files.js';
import { judged, misread, optionsOf } from './files.js';
import { withLogLines } from './log-lines.js';
import { isIn } from './shard.js';

/** A history file that has not been opened yet. */
export interface HistoryFile {
  readonly kind: 'history';
  readonly file: string;
}

export async function* checkHistory(
  { file }: HistoryFile,
  task: Task,
  reporter: CheckReporter,
): AsyncGenerator<Outcome> {
  const hash = createHash('sha256');
  let registers: readonly Trace[];
  try {
    registers = await registersIn(file, withHashing(openLog(file).input, hash));
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    yield misread(error);
    return;
  }
  const fileHash = hash.digest('hex');
  let hashSum = 0n;
  for (const trace of registers) {
    const { id } = trace.header;
    const sha256 = id === undefined ? fileHash : hashOfText(`${fileHash} ${id}`);
    hashSum = addHash(hashSum, sha256);
    if (isIn(task.shard, sha256))
      yield judged(
        await withLogLines(checkTrace(trace, 'log', optionsOf(task))),
        { checker: VERSION, sha256 },
        reporter,
      );
  }
  yield { kind: 'census', file, traces: registers.length, runs: [], sum: hashSum, passedOver: 0 };
}

async function* withHashing(
  input: AsyncIterable<Uint8Array>,
  hash: ReturnType<typeof createHash>,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of input) {
    hash.update(chunk);
    yield chunk;
  }
}
