import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { mutateSource, StepLimitError } from './mutants.js';

const SOURCE = `export function range(end: number): number[] {
  const items: number[] = [];
  while (items.length < end) items.push(items.length);
  items.reverse();
  return items;
}
`;

async function mutateRange() {
  const folder = temporaryFolder();
  const file = join(folder, 'range.ts');
  writeFileSync(file, SOURCE);
  return await mutateSource<{ range: (end: number) => number[] }>(pathToFileURL(file));
}

test('switches on one mutant per instance, including the deletion of a statement', async () => {
  const { mutants, load } = await mutateRange();
  const rangeOf = (wanted: string) =>
    load(mutants.find(({ description }) => description === wanted)).exports.range;
  const inclusive = rangeOf('line 3: `items.length < end` -> `items.length <= end`');
  const ascending = rangeOf('line 4: `{items.reverse();}` -> `{}`');
  expect(load().exports.range(2)).toEqual([1, 0]);
  expect(inclusive(2)).toEqual([2, 1, 0]);
  expect(ascending(2)).toEqual([0, 1]);
});

test('stops a mutant that allocates without end, and counts each action afresh', async () => {
  const { mutants, load } = await mutateRange();
  const { exports, bounded } = load(
    mutants.find(({ description }) => description.endsWith('`items.length >= end`')),
  );
  expect(() => bounded(() => exports.range(0))).toThrow(StepLimitError);
  expect(bounded(() => exports.range(1))).toEqual([]);
});
