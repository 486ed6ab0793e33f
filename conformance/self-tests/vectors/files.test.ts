/** Tests the shipped folder, traces/vectors. files.slow.test.ts regenerates the vector files. */

import { readFileSync, readdirSync, statSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import schema from '../../../spec/schema/vectors.schema.json' with { type: 'json' };
import { companionTexts } from '../../../src/cli/vectors.js';
import { discoverSources } from '../../../src/inputs/discovery.js';
import { VECTOR_FILE_IDS } from '../../../src/vectors/vectors.js';
import { loadShipped, shippedVectorPath } from './shipped-files.js';

const MAX_TOTAL_BYTES = 3_500_000;

const validate = new Ajv2020({ strict: true }).compile(schema);
const readShipped = (path: string): string => readFileSync(shippedVectorPath(path), 'utf8');
const shippedPaths = readdirSync(shippedVectorPath(''), { recursive: true, encoding: 'utf8' })
  .map((path) => path.replaceAll('\\', '/'))
  .filter((path) => statSync(shippedVectorPath(path)).isFile());

const duplicatesIn = (items: readonly string[]): string[] =>
  [...items].sort().filter((item, index, sorted) => item === sorted[index - 1]);

const FIXTURE_IDS = ['small', 'optional', 'progress', 'model', 'model-fifo'].map(
  (id) => `fixtures/${id}`,
);

describe.each([...VECTOR_FILE_IDS, ...FIXTURE_IDS])('%s.json', (id) => {
  it('matches the schema', () => {
    validate(JSON.parse(readShipped(`${id}.json`)));
    expect(validate.errors).toBeNull();
  });

  it('has unique ids, step names and output messages', () => {
    const { groups, inputs, waits, outputs } = loadShipped(id);
    for (const items of [
      groups.map((group) => group.id),
      groups.flatMap((group) => group.cases.map((line) => `${group.id}/${line}`)),
      [...Object.keys(inputs), ...Object.keys(waits)],
      Object.values(outputs).map(({ message }) => JSON.stringify(message)),
    ])
      expect(duplicatesIn(items)).toEqual([]);
  });

  it('has no wait that can never be satisfied', () => {
    const { waits, outputs } = loadShipped(id);
    const hopelessWaits = Object.values(waits).filter(
      ({ until }) => !until.some((name) => name in outputs),
    );
    expect(hopelessWaits).toEqual([]);
  });

  it('has a progress group that needs no ability', () => {
    const { groups } = loadShipped(id);
    expect(groups.some(({ progress, requires }) => progress && requires.length === 0)).toBe(true);
  });
});

it.each(['other-format', 'newer-version', 'missing-field'])('the schema rejects %s', (name) => {
  expect(validate(JSON.parse(readShipped(`fixtures/invalid/${name}.json`)))).toBe(false);
});

it.each([
  ['fixtures/small', '"command":"timeout"', '"command":"step","name":"timeout"'],
  ['fixtures/small', '"kind":"chosen"', '"kind":"send"'],
  ['fixtures/model', '"command":"restart"', '"command":"timeout"'],
  ['fixtures/model', '"kind":"send"', '"kind":"chosen"'],
])('the schema rejects %s if %s becomes %s', (id, original, replacement) => {
  expect(validate(JSON.parse(readShipped(`${id}.json`).replace(original, replacement)))).toBe(
    false,
  );
});

describe('traces/vectors', () => {
  it('holds exactly the files that `paxcheck vectors` writes', () => {
    const paths = [...companionTexts().keys(), ...VECTOR_FILE_IDS.map((id) => `${id}.json`)];
    expect([...shippedPaths].sort()).toEqual(paths.sort());
  });

  it.each([...companionTexts()])('has the current %s (run "npm run traces")', (path, text) => {
    expect(readShipped(path)).toBe(text);
  });

  it('is smaller than 3.5 MB', () => {
    const sizes = shippedPaths.map((path) => statSync(shippedVectorPath(path)).size);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(MAX_TOTAL_BYTES);
  });

  it('links only to its own files', () => {
    const markdown = readShipped('README.md') + readShipped('vectors.md');
    const targets = [...markdown.matchAll(/\]\(([^)#]+)/g)].map(([, target]) => target!);
    expect(targets).toContain('vectors.md');
    expect(targets.filter((target) => !shippedPaths.includes(target))).toEqual([]);
  });

  it('holds nothing that `paxcheck check` takes for events', { tags: 'long' }, async () => {
    const harmlessFiles: string[] = [];
    for await (const source of discoverSources([shippedVectorPath('')], undefined))
      if ('skipped' in source)
        for (const { file, hasEvents } of source.skipped ?? [])
          if (!hasEvents) harmlessFiles.push(file);
    expect(harmlessFiles).toHaveLength(shippedPaths.length);
  });
});
