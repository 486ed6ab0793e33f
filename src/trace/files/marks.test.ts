import fc from 'fast-check';
import { expect, it } from 'vitest';
import { Marks, newlinesIn } from './marks.js';

/** Bytes that a count by words is likely to get wrong: newlines, and what differs from one by a bit or a borrow. */
const byte = fc.constantFrom(0x00, 0x09, 0x0a, 0x0b, 0x0a, 0x8a, 0x41, 0x80, 0xff);

it('counts newlines wherever the bytes begin and end', () => {
  fc.assert(
    fc.property(
      fc.array(byte, { maxLength: 60 }),
      fc.nat(8),
      fc.nat(60),
      fc.nat(60),
      (all, offset, one, other) => {
        const bytes = new Uint8Array(offset + all.length).subarray(offset);
        bytes.set(all);
        const [start, end] = [
          Math.min(one, other, all.length),
          Math.min(Math.max(one, other), all.length),
        ];
        expect(newlinesIn(bytes, start, end)).toBe(
          all.slice(start, end).filter((each) => each === 0x0a).length,
        );
      },
    ),
    { numRuns: 2000 },
  );
});

it('finds the next of any of its texts, from places that ascend', () => {
  const texts = ['ab', 'b', 'cc'];
  fc.assert(
    fc.property(
      fc.array(fc.string({ unit: fc.constantFrom('a', 'b', 'c', '\n'), maxLength: 30 }), {
        maxLength: 3,
      }),
      fc.array(fc.nat(30)),
      (pieces, steps) => {
        const marks = new Marks(texts);
        for (const piece of pieces) {
          const bytes = Buffer.from(piece);
          for (const start of steps
            .map((step) => Math.min(step, piece.length))
            .sort((one, other) => one - other)) {
            const places = texts
              .map((text) => piece.indexOf(text, start))
              .filter((place) => place >= 0);
            expect(marks.next(bytes, start)).toBe(Math.min(piece.length, ...places));
          }
        }
      },
    ),
  );
});
