import { expect, test } from 'vitest';
import { isSameJson } from '../../base/objects.js';
import { isSafeJson, scanJson } from '../../trace/parse/scan.js';
import { canonicalJson } from '../../trace/wire/values.js';
import { cloneJson, copyJson, fingerprintOf } from './json.js';

class Point {
  x = 1;
}

const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);

const PARTS: unknown[] = [
  ...['', 'a', 0, -0, 1, -1.5, 2 ** 60, NaN, Infinity, true, null, undefined, () => 1],
  ...[[], {}, [1], { 0: 1 }, { a: 1, b: 2 }, { b: 2, a: 1 }, { a: 1 }, new Array<unknown>(2)],
  ...[new Date(0), new Map([[1, 2]]), new Point(), Object(1) as object, new Uint8Array(1)],
  { toJSON: () => 'text' },
  Object.assign([1], { toJSON: () => 'text' }),
  Object.create({ inherited: 1 }) as object,
  Object.assign(Object.create(null) as object, { a: 1 }),
  JSON.parse('{"__proto__": {"a": 1}}'),
  { constructor: 1 },
  ...[nested(63), nested(64), nested(65)],
];
const VALUES = PARTS.flatMap((part) => [[part], { field: part }, { list: [{ part }, 1] }]);
const throughText = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

test('copyJson gives what a round trip through text gives', () => {
  for (const value of VALUES) {
    expect(JSON.stringify(copyJson(value))).toBe(JSON.stringify(value));
    expect(copyJson(value)).toEqual(throughText(value));
  }
  expect(Object.keys(copyJson({ absent: undefined }) as object)).toEqual([]);
});

test('cloneJson keeps JSON data as it is', () => {
  for (const value of VALUES.map(throughText))
    expect(JSON.stringify(cloneJson(value))).toBe(JSON.stringify(value));
});

test('the fingerprint does not depend on the order of fields', () => {
  for (const value of [...VALUES.map(throughText), { term: 2 ** 31, id: -1.5, list: [1], a: 'x' }])
    expect(fingerprintOf(JSON.parse(canonicalJson(value)))).toBe(fingerprintOf(value));
});

test.each([copyJson, cloneJson])('a copy shares nothing with the original (%o)', (copyOf) => {
  const original = { list: [{ count: 1 }] };
  const copy = copyOf(original);
  original.list[0]!.count++;
  original.list.push({ count: 3 });
  expect(copy).toEqual({ list: [{ count: 1 }] });
});

test('copyJson rejects what JSON cannot hold', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  expect(() => copyJson(cycle)).toThrow(/circular/);
  expect(() => copyJson({ ballot: 1n })).toThrow(/BigInt/);
});

test('isSameJson compares canonical JSON', () => {
  const values = VALUES.map(throughText);
  const texts = values.map(canonicalJson);
  for (const [index, a] of VALUES.map(throughText).entries())
    expect(values.map((b) => isSameJson(a, b))).toEqual(texts.map((text) => text === texts[index]));
});

test('isSafeJson accepts what the scanner accepts', () => {
  for (const value of VALUES.map(throughText)) {
    const scan = (): void => scanJson(JSON.stringify(value), (code) => new Error(code));
    if (isSafeJson(value)) expect(scan).not.toThrow();
    else expect(scan).toThrow();
  }
});
