/**
 * Decompresses input. The format is recognized by the first bytes, not by the file name. Requires
 * Node.
 */

import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import {
  type Readable as Output,
  type Transform,
  type Writable,
  Readable,
  pipeline,
} from 'node:stream';
import * as zlib from 'node:zlib';
import { peekInput } from '../log-lines/peek.js';
import { type TraceError, traceError } from '../parse/errors.js';
import { showText } from '../parse/show.js';
import { isZstd, splitAtFrameEnds } from './zstd-frames.js';

const GZIP_MAGIC = [0x1f, 0x8b];
const MAGIC_BYTES = 4;

/** Formats that are refused, because a map would find no events in their bytes and say nothing. */
const UNSUPPORTED_FORMATS = [
  { name: 'zip', magicHex: /^504b0304/, command: 'unzip' },
  { name: 'xz', magicHex: /^fd377a58/, command: 'xz -d' },
  { name: 'bzip2', magicHex: /^425a683[1-9]/, command: 'bzip2 -d' },
  { name: 'lz4', magicHex: /^04224d18/, command: 'lz4 -d' },
  { name: '7z', magicHex: /^377abcaf/, command: '7z x' },
] as const;

/** Node supports zstd from version 22.15. */
const { createZstdDecompress } = zlib as { createZstdDecompress?: () => Transform };

/**
 * Decompresses gzip and zstd input, and passes other input through unchanged. Falls back to the
 * `zstd` program if Node lacks zstd support. Throws TraceSyntaxError DAMAGED_ARCHIVE for truncated
 * or corrupt data, FILE_NOT_READABLE for other compression formats, and INVALID_UTF8 if no zstd
 * decoder is available. Errors of the input stream are rethrown.
 */
export async function* decompressInput(
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const { head, fullInput } = await peekInput(input, MAGIC_BYTES);
  refuseUnsupportedFormat(head, file);
  if (GZIP_MAGIC.every((byte, index) => head[index] === byte)) yield* gunzip(fullInput, file);
  else if (isZstd(head)) yield* unzstd(fullInput, file);
  else yield* fullInput;
}

function refuseUnsupportedFormat(head: Uint8Array, file: string): void {
  const headHex = Buffer.from(head.subarray(0, MAGIC_BYTES)).toString('hex');
  const format = UNSUPPORTED_FORMATS.find(({ magicHex }) => magicHex.test(headHex));
  if (format === undefined) return;
  const details = {
    expected: 'a file that is uncompressed, or compressed with gzip or zstd',
    got: `the format ${format.name}`,
    hint: `extract the file with "${format.command}", and check its contents in place of the archive`,
  };
  throw traceError('FILE_NOT_READABLE', { file }, details);
}

/**
 * Yields the input, delaying each run of zero bytes until non-zero data follows or the input ends.
 * Before yielding new data, it calls `onNonZeroEnd` with the offset after the last non-zero byte.
 */
async function* trackNonZeroEnd(
  input: AsyncIterable<Uint8Array>,
  onNonZeroEnd: (end: number) => void,
): AsyncGenerator<Uint8Array> {
  let [nonZeroEnd, pendingZeros] = [0, 0];
  for await (const chunk of input) {
    let length = chunk.length;
    while (length > 0 && chunk[length - 1] === 0) length--;
    if (length > 0) {
      nonZeroEnd += pendingZeros + length;
      onNonZeroEnd(nonZeroEnd);
      yield* zeroBytes(pendingZeros);
      yield chunk.subarray(0, length);
      pendingZeros = 0;
    }
    pendingZeros += chunk.length - length;
  }
  yield* zeroBytes(pendingZeros);
}

function* zeroBytes(count: number): Generator<Uint8Array> {
  const zeroChunk = new Uint8Array(Math.min(count, 65_536));
  for (let remainingBytes = count; remainingBytes > 0; remainingBytes -= zeroChunk.length)
    yield zeroChunk.subarray(0, remainingBytes);
}

/**
 * Pipes the input stream into a decompressor. Returns a function that gives the input stream's
 * error, if any, so that callers can tell read errors from decompression errors.
 */
function pipeInto(
  input: AsyncIterable<Uint8Array>,
  destination: Writable,
): () => Error | undefined {
  let inputError: Error | undefined;
  const source = Readable.from(input).once('error', (error: Error) => (inputError = error));
  pipeline(source, destination, () => {
    // Errors are ignored here, because the decompressor's output stream reports them too.
  });
  return () => inputError;
}

async function* decompressWith(
  decompressor: Transform,
  format: string,
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const getInputError = pipeInto(input, decompressor);
  try {
    yield* decompressor as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw getInputError() ?? damagedArchiveError(format, file, (error as Error).message);
  }
}

async function* gunzip(input: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  const decompressor = zlib.createGunzip();
  let nonZeroEndOffset = 0;
  yield* decompressWith(
    decompressor,
    'gzip',
    trackNonZeroEnd(input, (offset) => (nonZeroEndOffset = offset)),
    file,
  );
  // Node treats a zero byte after a gzip member as padding and silently drops everything after it.
  if (decompressor.bytesWritten < nonZeroEndOffset)
    throw damagedArchiveError('gzip', file, 'extra bytes after the end of the compressed data');
}

async function* unzstd(input: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  const frames = splitAtFrameEnds(input, (reason) => damagedArchiveError('zstd', file, reason));
  if (createZstdDecompress !== undefined) {
    yield* decompressWith(createZstdDecompress(), 'zstd', frames, file);
    return;
  }
  const program = await spawnZstd();
  if (program === null) throw zstdUnavailableError(file);
  yield* decompressWithProgram(program, frames, file);
}

type ZstdProcess = ChildProcessByStdio<Writable, Output, Output>;

/**
 * Starts the `zstd` program, or returns null if it is not installed. The program rejects data that
 * needs more than 128 MB of memory.
 */
async function spawnZstd(): Promise<ZstdProcess | null> {
  const program = spawn('zstd', ['--decompress', '--stdout', '--quiet'], {
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  try {
    await once(program, 'spawn');
    return program;
  } catch {
    return null;
  }
}

const MAX_STDERR_LENGTH = 500;

async function* decompressWithProgram(
  program: ZstdProcess,
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const exitPromise = once(program, 'close') as Promise<[code: number | null]>;
  let stderrText = '';
  program.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (stderrText = (stderrText + text).slice(0, MAX_STDERR_LENGTH)));
  const getInputError = pipeInto(input, program.stdin);
  try {
    yield* program.stdout as AsyncIterable<Uint8Array>;
    const [code] = await exitPromise;
    const inputError = getInputError();
    if (inputError !== undefined) throw inputError;
    if (code !== 0)
      throw damagedArchiveError(
        'zstd',
        file,
        stderrText.trim() || `the zstd program exited with ${code}`,
      );
  } finally {
    program.kill('SIGKILL');
  }
}

function damagedArchiveError(format: string, file: string, problemDescription: string): TraceError {
  const details = {
    expected: `a complete ${format} file`,
    got: showText(problemDescription),
    hint: `copy the file again. "${format} -t" tests the file, and "${format} -dc" recovers its readable part`,
  };
  return traceError('DAMAGED_ARCHIVE', { file }, details);
}

function zstdUnavailableError(file: string): TraceError {
  const details = {
    expected: 'Node 22.15 or later, or the zstd program, to read this zstd file',
    got: 'neither',
    hint: 'install zstd, or decompress the file elsewhere',
  };
  return traceError('INVALID_UTF8', { file }, details);
}
