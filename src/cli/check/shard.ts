/** Assigns each trace to exactly one shard, by content hash rather than by file name. */

import { type Shard, parseShard } from '../../base/shard.js';
import { UsageError } from '../../base/usage-error.js';
import { type TraceFingerprint, type TraceHasher, hashOfText } from '../../trace/files/hashes.js';

/** Parses the `--shard` option. Throws UsageError. */
export function parseShardOption(text: string): Shard {
  const shard = parseShard(text);
  if (shard === null)
    throw new UsageError(
      `--shard must have the form i/n, with i from 1 to n, but is "${text}".`,
      'for four jobs, pass --shard 1/4 to --shard 4/4 and give each job the same files',
    );
  return shard;
}

/**
 * Returns true if the hash belongs to the shard. Only the first 48 bits of the hash are used: they
 * fit exactly in a JavaScript number, and their range far exceeds any shard count.
 */
export const isInShard = (shard: Shard | null, sha256: string): boolean =>
  shard === null || parseInt(sha256.slice(0, 12), 16) % shard.shardCount === shard.number - 1;

/**
 * Returns true if this `--shard` job may have to check the trace. Per-node logs are assigned to
 * jobs by run ID. If they have no ID, the assignment depends on all logs of the run, so every job
 * reads them.
 */
export function mayBeInShard(
  shard: Shard | null,
  { isPart, id, sha256 }: TraceFingerprint,
): boolean {
  if (!isPart) return isInShard(shard, sha256);
  return id === undefined || isInShard(shard, hashOfText(id));
}

/**
 * Inputs up to this size are buffered, so that parsing can stop after the last trace assigned to
 * this job's shard.
 */
const MAX_BUFFERED_BYTES = 2 ** 24;

export interface ShardInput {
  readonly input: AsyncIterable<Uint8Array>;
  /**
   * The line number of the header of the last trace assigned to this job's shard, or Infinity if
   * unknown.
   */
  readonly lastHeaderLine: number;
}

/**
 * Returns a prefix of the input that contains every trace assigned to this `--shard`
 * job, or null if no trace is assigned to it. `traceHasher` must be the hasher that `input` passes
 * through.
 */
export async function selectShardInput(
  input: AsyncIterable<Uint8Array>,
  traceHasher: TraceHasher,
  shard: Shard,
): Promise<ShardInput | null> {
  const source = input[Symbol.asyncIterator]();
  const chunks: Uint8Array[] = [];
  let bufferedByteCount = 0;
  try {
    for (
      let nextChunk = await source.next();
      nextChunk.done !== true;
      nextChunk = await source.next()
    ) {
      chunks.push(nextChunk.value);
      bufferedByteCount += nextChunk.value.length;
      if (bufferedByteCount > MAX_BUFFERED_BYTES)
        return {
          input: concatChunks(chunks, { [Symbol.asyncIterator]: () => source }),
          lastHeaderLine: Infinity,
        };
    }
  } catch (error) {
    // Still check the data that was read before the error.
    return { input: concatChunks(chunks, failingStream(error)), lastHeaderLine: Infinity };
  }
  // If the input contains no trace, pass all of it on, so that the trace reader reports the error.
  if (traceHasher.fingerprints.length === 0)
    return { input: concatChunks(chunks), lastHeaderLine: Infinity };
  const lastTrace = traceHasher.fingerprints
    .filter((fingerprint) => mayBeInShard(shard, fingerprint))
    .at(-1);
  return lastTrace === undefined
    ? null
    : {
        input: concatChunks(takeBytes(chunks, lastTrace.bytesUntilEndKnown)),
        lastHeaderLine: lastTrace.line,
      };
}

async function* concatChunks(
  chunks: Iterable<Uint8Array>,
  remainingChunks?: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield* chunks;
  if (remainingChunks !== undefined) yield* remainingChunks;
}

// oxlint-disable-next-line require-yield
async function* failingStream(error: unknown): AsyncGenerator<Uint8Array> {
  throw error;
}

function* takeBytes(chunks: readonly Uint8Array[], byteCount: number): Generator<Uint8Array> {
  let remainingBytes = byteCount;
  for (const chunk of chunks) {
    if (remainingBytes <= 0) return;
    yield chunk.subarray(0, remainingBytes);
    remainingBytes -= chunk.length;
  }
}
