import { describe, expect, it } from 'vitest';
import { isZstd, wholeFrames } from './zstd-frames.js';

const MAGIC = [0x28, 0xb5, 0x2f, 0xfd];
const bytes = (...parts: readonly (readonly number[])[]): Uint8Array =>
  Uint8Array.from(parts.flat());

/** A block: 0 is for bytes as they are, 1 for one that is repeated. */
const block = (type: 0 | 1, size: number, content: readonly number[], isLast = true): number[] => {
  const header = (size << 3) | (type << 1) | Number(isLast);
  return [header & 255, (header >> 8) & 255, header >> 16, ...content];
};

/** One of each form that a header can have (RFC 8878, section 3.1.1.1), by what it says. */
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
const ALL = Object.values(FRAMES);
const ENDS = ALL.map((_, index) => Buffer.concat(ALL.slice(0, index + 1)).length);

async function* chunks(input: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < input.length; at += size)
    yield await Promise.resolve(input.subarray(at, at + size));
}

async function split(input: Uint8Array, size: number): Promise<Uint8Array[]> {
  const found: Uint8Array[] = [];
  for await (const chunk of wholeFrames(chunks(input, size), (reason) => new Error(reason)))
    found.push(chunk);
  return found;
}

describe('frames of zstd', () => {
  it.each(Object.entries(FRAMES))('one that says %s ends where it ends', async (_, frame) => {
    expect(isZstd(frame)).toBe(true);
    expect(await split(bytes([...frame, ...frame]), 1000)).toEqual([frame, frame]);
  });

  it('no chunk goes on after the end of a frame, and nothing is left out', async () => {
    const whole = Buffer.concat(ALL);
    for (let size = 1; size <= whole.length; size++) {
      const found = await split(whole, size);
      expect(Buffer.concat(found).equals(whole)).toBe(true);
      let at = 0;
      const ends = new Set(found.map((chunk) => (at += chunk.length)));
      expect(
        ENDS.filter((end) => !ends.has(end)),
        `chunks of ${size}`,
      ).toEqual([]);
    }
  });

  it('cut anywhere but between frames they are refused, with the place', async () => {
    const whole = Buffer.concat(ALL);
    for (let end = 1; end < whole.length; end++) {
      const begin = Math.max(0, ...ENDS.filter((place) => place <= end));
      if (begin === end) expect(await split(whole.subarray(0, end), 7)).not.toEqual([]);
      else
        await expect(split(whole.subarray(0, end), 7), `cut at ${end}`).rejects.toThrow(
          new RegExp(`(from|at) byte ${begin}\\b`),
        );
    }
  });

  it.each([
    ['a line feed', [10]],
    ['zeros', Array.from({ length: 512 }, () => 0)],
    ['text', [...Buffer.from('{"at":"a1"}\n')]],
  ])('%s after them is refused, with the place', async (_, rest) => {
    const frame = FRAMES['a window']!;
    for (const size of [1, 5, 1000])
      await expect(split(bytes([...frame], rest), size)).rejects.toThrow(
        `belong to no frame, from byte ${frame.length} on`,
      );
  });

  it('text and gzip do not begin with one', () => {
    for (const beginning of ['', 'P*M', '{"format":', 'P*M?'])
      expect(isZstd(Buffer.from(beginning))).toBe(false);
    expect(isZstd(Uint8Array.of(0x1f, 0x8b, 8, 0))).toBe(false);
  });
});
