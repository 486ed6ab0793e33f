/** Finds the frame boundaries in zstd data without decompressing it (RFC 8878, section 3.1). */

const FRAME_MAGIC = 0xfd2fb528;
/** The magic number of skippable frames, without its last four bits, which may have any value. */
const SKIPPABLE_MAGIC_PREFIX = 0x184d2a5;
const DICTIONARY_BYTES = [0, 1, 2, 4];
const SIZE_BYTES = [0, 2, 4, 8];
/**
 * The type code of a run-length encoded zstd block. Such a block stores one byte, and its size
 * field gives the decompressed size.
 */
const RLE_BLOCK_TYPE = 1;
const MAGIC_BYTES = 4;

const isFrameMagic = (magic: number): boolean =>
  magic === FRAME_MAGIC || magic >>> 4 === SKIPPABLE_MAGIC_PREFIX;

/**
 * Returns true if the bytes start with a zstd frame. The output of `pzstd` starts with a skippable
 * frame.
 */
export const isZstd = (leadingBytes: Uint8Array): boolean =>
  leadingBytes.length >= MAGIC_BYTES &&
  isFrameMagic(new DataView(leadingBytes.buffer, leadingBytes.byteOffset).getUint32(0, true));

/** Reads across chunk boundaries. Its generator methods yield when they need the next chunk. */
class ChunkReader {
  chunk: Uint8Array = new Uint8Array(0);
  offset = 0;

  *readLittleEndian(byteCount: number): Generator<undefined, number> {
    let value = 0;
    for (let index = 0; index < byteCount; index++) {
      while (this.offset === this.chunk.length) yield;
      value += this.chunk[this.offset++]! * 2 ** (8 * index);
    }
    return value;
  }

  *skip(byteCount: number): Generator<undefined, void> {
    for (let remainingBytes = byteCount; ;) {
      const availableBytes = Math.min(remainingBytes, this.chunk.length - this.offset);
      this.offset += availableBytes;
      remainingBytes -= availableBytes;
      if (remainingBytes === 0) return;
      yield;
    }
  }
}

/** Reads one frame to its end. Returns false if the bytes do not start a frame. */
function* readFrame(reader: ChunkReader): Generator<undefined, boolean> {
  const magic = yield* reader.readLittleEndian(MAGIC_BYTES);
  if (magic === FRAME_MAGIC) yield* skipFrameBody(reader);
  else if (isFrameMagic(magic)) yield* reader.skip(yield* reader.readLittleEndian(4));
  else return false;
  return true;
}

function* skipFrameBody(reader: ChunkReader): Generator<undefined, void> {
  const flags = yield* reader.readLittleEndian(1);
  const sizeBytes = SIZE_BYTES[flags >> 6]!;
  const isSingleSegment = (flags & 0x20) !== 0;
  // A single-segment frame has at least one size byte. Any other frame has a window descriptor
  // byte.
  yield* reader.skip(
    (isSingleSegment ? Math.max(1, sizeBytes) : 1 + sizeBytes) + DICTIONARY_BYTES[flags & 3]!,
  );
  for (let isLastBlock = false; !isLastBlock;) {
    const blockHeader = yield* reader.readLittleEndian(3);
    isLastBlock = (blockHeader & 1) !== 0;
    yield* reader.skip(((blockHeader >> 1) & 3) === RLE_BLOCK_TYPE ? 1 : blockHeader >> 3);
  }
  const checksumBytes = flags & 4;
  yield* reader.skip(checksumBytes);
}

/**
 * Yields the input in chunks that never extend past the end of a frame. Some Node versions drop
 * bytes that follow a frame in the same chunk, and ignore truncated frames. Throws the result of
 * `createError` unless the input consists of complete frames.
 */
export async function* splitAtFrameEnds(
  input: AsyncIterable<Uint8Array>,
  createError: (reason: string) => Error,
): AsyncGenerator<Uint8Array> {
  const reader = new ChunkReader();
  let currentFrame: Generator<undefined, boolean> | null = null;
  let [chunkOffset, frameStart] = [0, 0];
  for await (const chunk of input) {
    reader.chunk = chunk;
    reader.offset = 0;
    while (reader.offset < chunk.length) {
      const start = reader.offset;
      if (currentFrame === null) frameStart = chunkOffset + start;
      currentFrame ??= readFrame(reader);
      const { done, value } = currentFrame.next();
      if (value === false)
        throw createError(`bytes that belong to no frame, from byte ${frameStart} on`);
      yield chunk.subarray(start, reader.offset);
      if (done === true) currentFrame = null;
    }
    chunkOffset += chunk.length;
  }
  if (currentFrame !== null)
    throw createError(
      chunkOffset - frameStart < MAGIC_BYTES
        ? `bytes that belong to no frame, from byte ${frameStart} on`
        : `only a part of the frame that begins at byte ${frameStart}`,
    );
}
