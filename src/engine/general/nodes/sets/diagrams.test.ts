import { expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../../../base/random.js';
import { Diagrams, EMPTY, UNIT } from './diagrams.js';
import { WorkMeter } from './work.js';

it('computes what lists of vectors do, also while its tables grow', () => {
  const diagrams = new Diagrams(new WorkMeter());
  const { bytes } = diagrams;
  const random = randomSequence(1);
  const draw = (length: number): number[][] =>
    Array.from({ length }, () => [7, 7, 7, 7].map((count) => randomBelow(random, count)));
  const setOf = (vectors: number[][]) =>
    vectors
      .map((vector) =>
        vector.reduceRight((rest, value, level) => diagrams.prefixed(level, value, rest), UNIT),
      )
      .reduce((all, one) => diagrams.union(all, one), EMPTY);
  const oddLevels = diagrams.byLevel([1, 3].map((level) => [level, (value) => value]));
  for (let round = 0; round < 8; round++) {
    const [many, few] = [draw(300), draw(30)];
    const texts = [...new Set(many.map(String))].sort();
    expect(Array.from(diagrams.vectorsOf(setOf(many), new Int32Array(4)), String)).toEqual(texts);
    expect(diagrams.sizeOf(setOf(many))).toBe(texts.length);
    expect(diagrams.difference(setOf(few), setOf(many))).toBe(
      setOf(few.filter((vector) => !texts.includes(String(vector)))),
    );
    expect(diagrams.restrict(setOf(many), diagrams.project(setOf(few), oddLevels))).toBe(
      setOf(many.filter((a) => few.some((b) => a[1] === b[1] && a[3] === b[3]))),
    );
  }
  expect(diagrams.bytes).toBeGreaterThan(bytes);
});
