/** The frames of data compressed with zstd (RFC 8878, section 3.1): where each begins and ends, without decompressing it. */

const FRAME = 0xfd2fb528;
/** Frames to leave out; the last four bits are free. */
const SKIPPABLE = 0x184d2a5;
const DICTIONARY_BYTES = [0, 1, 2, 4];
const SIZE_BYTES = [0, 2, 4, 8];
/** A block of one byte that is repeated; its size is that of what comes out. */
const REPEATED = 1;
const MAGIC_BYTES = 4;

const beginsFrame = (magic: number): boolean => magic === FRAME || magic >>> 4 === SKIPPABLE;

/** Whether data begin as those of zstd do. Those of `pzstd` begin with a frame to leave out. */
export const isZstd = (beginning: Uint8Array): boolean =>
  beginning.length >= MAGIC_BYTES &&
  beginsFrame(new DataView(beginning.buffer, beginning.byteOffset).getUint32(0, true));

/** Reads across chunks: its generators yield when they need the next one. */
class Reader {
  chunk: Uint8Array = new Uint8Array(0);
  at = 0;

  *number(bytes: number): Generator<undefined, number> {
    let value = 0;
    for (let index = 0; index < bytes; index++) {
      while (this.at === this.chunk.length) yield;
      value += this.chunk[this.at++]! * 2 ** (8 * index);
    }
    return value;
  }

  *pass(bytes: number): Generator<undefined, void> {
    for (let left = bytes; ;) {
      const here = Math.min(left, this.chunk.length - this.at);
      this.at += here;
      left -= here;
      if (left === 0) return;
      yield;
    }
  }
}

/** Reads one frame to its end. Returns whether it is one. */
function* frame(reader: Reader): Generator<undefined, boolean> {
  const magic = yield* reader.number(MAGIC_BYTES);
  if (magic === FRAME) yield* content(reader);
  else if (beginsFrame(magic)) yield* reader.pass(yield* reader.number(4));
  else return false;
  return true;
}

function* content(reader: Reader): Generator<undefined, void> {
  const flags = yield* reader.number(1);
  const sizeBytes = SIZE_BYTES[flags >> 6]!;
  const isSingleSegment = (flags & 0x20) !== 0;
  // One that is no single segment says how large its window is; one that is says at least its size.
  yield* reader.pass(
    (isSingleSegment ? Math.max(1, sizeBytes) : 1 + sizeBytes) + DICTIONARY_BYTES[flags & 3]!,
  );
  for (let isLast = false; !isLast;) {
    const block = yield* reader.number(3);
    isLast = (block & 1) !== 0;
    yield* reader.pass(((block >> 1) & 3) === REPEATED ? 1 : block >> 3);
  }
  const checksumBytes = flags & 4;
  yield* reader.pass(checksumBytes);
}

/**
 * The input as it is, in chunks that end where a frame does: some versions of Node leave out what follows a frame in the same chunk, and say nothing of a frame that is cut.
 * Throws what `damaged` makes of the reason where the input is anything but whole frames.
 */
export async function* wholeFrames(
  input: AsyncIterable<Uint8Array>,
  damaged: (reason: string) => Error,
): AsyncGenerator<Uint8Array> {
  const reader = new Reader();
  let current: Generator<undefined, boolean> | null = null;
  let [before, begin] = [0, 0];
  for await (const chunk of input) {
    reader.chunk = chunk;
    reader.at = 0;
    while (reader.at < chunk.length) {
      const start = reader.at;
      if (current === null) begin = before + start;
      current ??= frame(reader);
      const { done, value } = current.next();
      if (value === false) throw damaged(`bytes that belong to no frame, from byte ${begin} on`);
      yield chunk.subarray(start, reader.at);
      if (done === true) current = null;
    }
    before += chunk.length;
  }
  if (current !== null)
    throw damaged(
      before - begin < MAGIC_BYTES
        ? `bytes that belong to no frame, from byte ${begin} on`
        : `only a part of the frame that begins at byte ${begin}`,
    );
}
