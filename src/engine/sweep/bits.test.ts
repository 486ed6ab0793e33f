import fc from 'fast-check';
import { expect, it } from 'vitest';
import { numbersIn, readBits, setBits, setBitsTogether } from './bits.js';

const WORDS = 8;
const words = fc.uint32Array({ minLength: WORDS, maxLength: WORDS });
const bitOf = (bits: Uint32Array, number: number): boolean => numbersIn(bits).includes(number);

it('bits are read from any place, as one by one', () => {
  fc.assert(
    fc.property(words, fc.nat(WORDS * 32 - 1), fc.nat(WORDS * 32), (bits, from, wanted) => {
      const count = Math.min(wanted, WORDS * 32 - from);
      const to = new Uint32Array(WORDS + 1);
      readBits(Uint32Array.of(...bits, 0), from, count, to);
      expect(numbersIn(to)).toEqual(
        Array.from({ length: count }, (_, at) => at).filter((at) => bitOf(bits, from + at)),
      );
    }),
  );
});

it('bits are set at any place, besides those that are set; by one thread or several', () => {
  fc.assert(
    fc.property(
      words,
      fc.uint32Array({ minLength: 1, maxLength: 3 }),
      fc.nat((WORDS - 3) * 32),
      (before, set, to) => {
        const expected = [
          ...new Set([...numbersIn(before), ...numbersIn(set).map((number) => to + number)]),
        ].sort((one, other) => one - other);
        for (const act of [setBits, setBitsTogether]) {
          const bits = Uint32Array.of(...before, 0);
          act(bits, to, set, set.length);
          expect(numbersIn(bits)).toEqual(expected);
        }
      },
    ),
  );
});
