/** Assigns each trace to exactly one shard, by content hash rather than by file name. */
import type { TraceFingerprint, TraceHasher } from '../../trace/files/hashes.js';
import { hashOfText } from '../../trace/files/hashes.js';
import { UsageError } from '../terminal/usage-error.js';

export interface Shard {
  /** The one-based shard number. */
  readonly number: number;
  readonly shardCount: number;
}

/** Parses a shard such as `2/4`. Returns null if the text is not a valid shard. */
export function parseShard(text: string): Shard | null {
  const [, number, shardCount] = /^([1-9]\d{0,8})\/([1-9]\d{0,8})$/.exec(text)?.map(Number) ?? [];
  return number === undefined || shardCount === undefined || number > shardCount
    ? null
    : { number, shardCount };
}

/** Parses the `--shard` option. Throws UsageError. */
export function parseShardOption(text: string): Shard {
  const shard = parseShard(text);
  if (shard === null)
    throw new UsageError(
      `--shard ${text}: expected i/n, the i-th of n shards, i from 1 to n`,
      'for example --shard 1/4 up to --shard 4/4, in four jobs over the same files',
    );
  return shard;
}

export const formatShard = ({ number, shardCount }: Shard): string => `${number}/${shardCount}`;

/**
 * Returns true if the hash belongs to the shard. It uses 48 bits, which fit exactly in a number and
 * far exceed any shard count.
 */
export const isInShard = (shard: Shard | null, sha256: string): boolean =>
  shard === null || parseInt(sha256.slice(0, 12), 16) % shard.shardCount === shard.number - 1;

/**
 * Returns true if the trace may belong to the shard. Per-node logs are assigned by run ID. Without
 * an ID, the assignment depends on all logs of the run, so every shard reads them.
 */
export function mayBeInShard(
  shard: Shard | null,
  { isPart, id, sha256 }: TraceFingerprint,
): boolean {
  if (!isPart) return isInShard(shard, sha256);
  return id === undefined || isInShard(shard, hashOfText(id));
}

/** Input up to this size is buffered, so that only the part that the shard needs is parsed. */
const MAX_BUFFERED_BYTES = 2 ** 24;

export interface ShardInput {
  readonly input: AsyncIterable<Uint8Array>;
  /** The header line of the last trace that the shard needs, or Infinity if unknown. */
  readonly lastHeaderLine: number;
}

/**
 * Returns the prefix of the input that the shard needs, or null if it needs none. `contents` must
 * be the hasher that the input passes through.
 */
export async function selectShardInput(
  input: AsyncIterable<Uint8Array>,
  contents: TraceHasher,
  shard: Shard,
): Promise<ShardInput | null> {
  const source = input[Symbol.asyncIterator]();
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    for (let next = await source.next(); next.done !== true; next = await source.next()) {
      chunks.push(next.value);
      bytes += next.value.length;
      if (bytes > MAX_BUFFERED_BYTES)
        return {
          input: concatChunks(chunks, { [Symbol.asyncIterator]: () => source }),
          lastHeaderLine: Infinity,
        };
    }
  } catch (error) {
    // Still check the data that was read before the error.
    return { input: concatChunks(chunks, failingStream(error)), lastHeaderLine: Infinity };
  }
  // Input without any trace is passed on, so that the reader reports the error.
  if (contents.fingerprints.length === 0)
    return { input: concatChunks(chunks), lastHeaderLine: Infinity };
  const lastTrace = contents.fingerprints.filter((content) => mayBeInShard(shard, content)).at(-1);
  return lastTrace === undefined
    ? null
    : {
        input: concatChunks(takeBytes(chunks, lastTrace.bytesUntilEndKnown)),
        lastHeaderLine: lastTrace.line,
      };
}

async function* concatChunks(
  chunks: Iterable<Uint8Array>,
  rest?: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield* chunks;
  if (rest !== undefined) yield* rest;
}

// eslint-disable-next-line require-yield
async function* failingStream(error: unknown): AsyncGenerator<Uint8Array> {
  throw error;
}

function* takeBytes(chunks: readonly Uint8Array[], bytes: number): Generator<Uint8Array> {
  let remainingBytes = bytes;
  for (const chunk of chunks) {
    if (remainingBytes <= 0) return;
    yield chunk.subarray(0, remainingBytes);
    remainingBytes -= chunk.length;
  }
}
