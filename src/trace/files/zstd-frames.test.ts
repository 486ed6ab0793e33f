import { describe, expect, it } from 'vitest';
import { isZstd, splitAtFrameEnds } from './zstd-frames.js';

const MAGIC = [0x28, 0xb5, 0x2f, 0xfd];
const bytes = (...parts: readonly (readonly number[])[]): Uint8Array =>
  Uint8Array.from(parts.flat());

/** Encodes a zstd block. Type 0 holds raw bytes, and type 1 holds one repeated byte. */
const block = (type: 0 | 1, size: number, content: readonly number[], isLast = true): number[] => {
  const header = (size << 3) | (type << 1) | Number(isLast);
  return [header & 255, (header >> 8) & 255, header >> 16, ...content];
};

/**
 * One frame for each form of header (RFC 8878, section 3.1.1.1), keyed by what the header declares.
 */
const FRAMES: Readonly<Record<string, Uint8Array>> = {
  'a window': bytes(MAGIC, [0x00, 0x58], block(0, 3, [1, 2, 3])),
  'a size of one byte': bytes(MAGIC, [0x20, 2], block(0, 2, [1, 2])),
  'a window and a size of two bytes': bytes(MAGIC, [0x40, 0x58, 1, 0], block(1, 257, [7])),
  'a size of four bytes': bytes(MAGIC, [0xa0, 1, 0, 0, 0], block(0, 1, [9])),
  'a size of eight bytes and a checksum': bytes(
    MAGIC,
    [0xe4, 1, 0, 0, 0, 0, 0, 0, 0],
    block(0, 1, [9]),
    [1, 2, 3, 4],
  ),
  'a window and a dictionary of four bytes': bytes(
    MAGIC,
    [0x03, 0x58, 1, 2, 3, 4],
    block(0, 1, [9]),
  ),
  'several blocks': bytes(
    MAGIC,
    [0x00, 0x58],
    block(0, 2, [1, 1], false),
    block(1, 100_000, [2], false),
    block(0, 0, []),
  ),
  'that it is to be left out': bytes([0x5f, 0x2a, 0x4d, 0x18, 5, 0, 0, 0], [...MAGIC, 0]),
  'that it is to be left out, and is empty': bytes([0x50, 0x2a, 0x4d, 0x18, 0, 0, 0, 0]),
};
const ALL_FRAMES = Object.values(FRAMES);
const FRAME_ENDS = ALL_FRAMES.map(
  (_, index) => Buffer.concat(ALL_FRAMES.slice(0, index + 1)).length,
);

async function* chunks(input: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < input.length; offset += size)
    yield await Promise.resolve(input.subarray(offset, offset + size));
}

async function split(input: Uint8Array, size: number): Promise<Uint8Array[]> {
  const outputChunks: Uint8Array[] = [];
  for await (const chunk of splitAtFrameEnds(chunks(input, size), (reason) => new Error(reason)))
    outputChunks.push(chunk);
  return outputChunks;
}

describe('zstd frames', () => {
  it.each(Object.entries(FRAMES))('finds the end of a frame that declares %s', async (_, frame) => {
    expect(isZstd(frame)).toBe(true);
    expect(await split(bytes([...frame, ...frame]), 1000)).toEqual([frame, frame]);
  });

  it('ends a chunk at every frame end and drops no bytes', async () => {
    const allBytes = Buffer.concat(ALL_FRAMES);
    for (let size = 1; size <= allBytes.length; size++) {
      const outputChunks = await split(allBytes, size);
      expect(Buffer.concat(outputChunks).equals(allBytes)).toBe(true);
      let offset = 0;
      const ends = new Set(outputChunks.map((chunk) => (offset += chunk.length)));
      expect(
        FRAME_ENDS.filter((end) => !ends.has(end)),
        `chunks of ${size}`,
      ).toEqual([]);
    }
  });

  it("rejects input truncated inside a frame and gives the frame's offset", async () => {
    const allBytes = Buffer.concat(ALL_FRAMES);
    for (let end = 1; end < allBytes.length; end++) {
      const frameStart = Math.max(0, ...FRAME_ENDS.filter((frameEnd) => frameEnd <= end));
      if (frameStart === end) expect(await split(allBytes.subarray(0, end), 7)).not.toEqual([]);
      else
        await expect(split(allBytes.subarray(0, end), 7), `cut at ${end}`).rejects.toThrow(
          new RegExp(`(from|at) byte ${frameStart}\\b`),
        );
    }
  });

  it.each([
    ['a line feed', [10]],
    ['zeros', Array.from({ length: 512 }, () => 0)],
    ['text', [...Buffer.from('{"at":"a1"}\n')]],
  ])('rejects %s after the last frame and gives its offset', async (_, trailingBytes) => {
    const frame = FRAMES['a window']!;
    for (const size of [1, 5, 1000])
      await expect(split(bytes([...frame], trailingBytes), size)).rejects.toThrow(
        `belong to no frame, from byte ${frame.length} on`,
      );
  });

  it('does not mistake text or gzip for zstd', () => {
    for (const leadingText of ['', 'P*M', '{"format":', 'P*M?'])
      expect(isZstd(Buffer.from(leadingText))).toBe(false);
    expect(isZstd(Uint8Array.of(0x1f, 0x8b, 8, 0))).toBe(false);
  });
});
