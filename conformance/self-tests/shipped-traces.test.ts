import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { invalidLinesOf } from '../../src/testing/trace-schema.js';

const readFiles = (folder: string, extension: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => readFileSync(join(folder, name), 'utf8'));

it.each(['traces', 'docs'])('the traces in %s are valid under the schema', (folder) => {
  const traces = readFiles(folder, '.ndjson');
  expect(traces).not.toEqual([]);
  expect(traces.flatMap(invalidLinesOf)).toEqual([]);
});

it.each(['spec', 'docs'])('the traces on the pages of %s are valid under the schema', (folder) => {
  const traces = readFiles(folder, '.md').flatMap(
    (page) => page.match(/^\{"format":"paxos-trace".*(\r?\n\{.*)*/gm) ?? [],
  );
  expect(traces).not.toEqual([]);
  expect(traces.flatMap(invalidLinesOf)).toEqual([]);
});

it('every generated trace declares where it begins', () => {
  const headers = readFiles('traces', '.ndjson').map((text) => text.split('\n')[0]!);
  expect(headers.filter((header) => !header.includes('"since":'))).toEqual([]);
});

it('the schema allows an event of an unknown kind only with the prefix x-', () => {
  expect(invalidLinesOf('{"at":"a1","i":0,"kind":"x-ignored"}')).toEqual([]);
  expect(invalidLinesOf('{"at":"a1","i":0,"kind":"ignored"}')).toHaveLength(1);
});
