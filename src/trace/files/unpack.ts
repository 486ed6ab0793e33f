/** Compressed input, recognised by its first bytes, whatever the name of the file. Needs Node. */
import { spawn } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import type { Readable as Output, Transform, Writable } from 'node:stream';
import { Readable, pipeline } from 'node:stream';
import * as zlib from 'node:zlib';
import type { TraceError } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import { showText } from '../parse/show.js';
import { begun } from './beginning.js';
import { isZstd, wholeFrames } from './zstd-frames.js';

const GZIP = [0x1f, 0x8b];
const MAGIC_BYTES = 4;

/** Node knows zstd from 22.15 on. */
const { createZstdDecompress } = zlib as { createZstdDecompress?: () => Transform };

/**
 * The input as it was before it was compressed with gzip or zstd; other input as it is. zstd is left to Node, or to the program of that name where Node does not know it.
 * Throws TraceSyntaxError DAMAGED_ARCHIVE where the compressed data are cut or wrong, INVALID_UTF8 where nothing here reads zstd, and whatever the input throws.
 */
export async function* unpack(
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const { beginning, whole } = await begun(input, MAGIC_BYTES);
  if (GZIP.every((byte, at) => beginning[at] === byte)) yield* gunzip(whole, file);
  else if (isZstd(beginning)) yield* unzstd(whole, file);
  else yield* whole;
}

/** Passes the input on, but zeros only when it is known what follows them; tells before each chunk where the bytes end that are not zero. */
async function* watched(
  input: AsyncIterable<Uint8Array>,
  tell: (end: number) => void,
): AsyncGenerator<Uint8Array> {
  let [before, zeros] = [0, 0];
  for await (const chunk of input) {
    let length = chunk.length;
    while (length > 0 && chunk[length - 1] === 0) length--;
    if (length > 0) {
      before += zeros + length;
      tell(before);
      yield* zeroBytes(zeros);
      yield chunk.subarray(0, length);
      zeros = 0;
    }
    zeros += chunk.length - length;
  }
  yield* zeroBytes(zeros);
}

function* zeroBytes(count: number): Generator<Uint8Array> {
  const some = new Uint8Array(Math.min(count, 65_536));
  for (let left = count; left > 0; left -= some.length) yield some.subarray(0, left);
}

/** Writes the input to what decompresses it, chunk by chunk as they are; that says itself what it does not take. Returns why the input failed, if it did. */
function pour(input: AsyncIterable<Uint8Array>, into: Writable): () => Error | undefined {
  let cause: Error | undefined;
  const source = Readable.from(input).once('error', (error: Error) => (cause = error));
  pipeline(source, into, () => {
    // Errors come out of the stream that is read.
  });
  return () => cause;
}

async function* through(
  decompress: Transform,
  kind: string,
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const cause = pour(input, decompress);
  try {
    yield* decompress as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw cause() ?? damaged(kind, file, (error as Error).message);
  }
}

async function* gunzip(input: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  const decompress = zlib.createGunzip();
  let end = 0;
  yield* through(
    decompress,
    'gzip',
    watched(input, (place) => (end = place)),
    file,
  );
  // Node takes a zero after a member for padding, and leaves out whatever follows.
  if (decompress.bytesWritten < end)
    throw damaged('gzip', file, 'bytes that do not belong to it after its end');
}

async function* unzstd(input: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  const frames = wholeFrames(input, (reason) => damaged('zstd', file, reason));
  if (createZstdDecompress !== undefined) {
    yield* through(createZstdDecompress(), 'zstd', frames, file);
    return;
  }
  const program = await zstdProgram();
  if (program === null) throw noZstd(file);
  yield* throughProgram(program, frames, file);
}

type Program = ChildProcessByStdio<Writable, Output, Output>;

/** It refuses what needs more than 128 MB of memory. Null if it is not installed. */
async function zstdProgram(): Promise<Program | null> {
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

const MAX_COMPLAINT = 500;

async function* throughProgram(
  program: Program,
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const closed = once(program, 'close') as Promise<[code: number | null]>;
  let complaint = '';
  program.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (complaint = (complaint + text).slice(0, MAX_COMPLAINT)));
  const cause = pour(input, program.stdin);
  try {
    yield* program.stdout as AsyncIterable<Uint8Array>;
    const [code] = await closed;
    const failed = cause();
    if (failed !== undefined) throw failed;
    if (code !== 0)
      throw damaged('zstd', file, complaint.trim() || `the program ended with ${code}`);
  } finally {
    program.kill('SIGKILL');
  }
}

function damaged(kind: string, file: string, got: string): TraceError {
  const finding = {
    expected: `a whole file compressed with ${kind}`,
    got: showText(got),
    hint: `copy the file again; ${kind} -t says whether it is whole, and ${kind} -dc gives what is there of it`,
  };
  return traceError('DAMAGED_ARCHIVE', { file }, finding);
}

function noZstd(file: string): TraceError {
  const finding = {
    expected: 'text, or Node 22.15 or the program zstd to read what is compressed with zstd',
    got: 'neither of them',
    hint: 'install zstd, or decompress the file elsewhere',
  };
  return traceError('INVALID_UTF8', { file }, finding);
}
