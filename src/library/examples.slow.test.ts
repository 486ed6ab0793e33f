/** Runs the examples in the library's doc comments and checks each `expression; // => value`. */

import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { expect, it } from 'vitest';
import * as drive from '../drive.js';
import * as index from '../index.js';
import * as model from '../model.js';
import { examplesIn } from '../testing/examples.mjs';

const MODULES: Readonly<Record<string, object>> = {
  paxcheck: index,
  'paxcheck/model': model,
  'paxcheck/drive': drive,
};
const FILES = ['check', 'check-protocol', 'drive', 'explore', 'explore-protocol', 'traces'];

/**
 * Runs an example against the sources instead of the package, and returns the number of assertions
 * it made.
 */
async function runExample(example: string): Promise<number> {
  let assertionCount = 0;
  const assertEqual = (actual: unknown, expected: unknown): void => {
    assertionCount++;
    expect(actual).toEqual(expected);
  };
  const instrumentedSource = example.replaceAll(
    /^( *)(\S.*); \/\/ => (.*)$/gm,
    '$1__same($2, $3);',
  );
  const javascript = ts.transpileModule(instrumentedSource, {
    compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2022 },
  }).outputText;
  const body = javascript
    .replaceAll(/^import (\{.*\}) from '(.*)';$/gm, 'const $1 = __modules["$2"];')
    .replaceAll(/^export /gm, '');
  const AsyncFunction = (async () => undefined).constructor as new (
    ...source: string[]
  ) => (modules: object, assertEqual: object) => Promise<void>;
  await new AsyncFunction('__modules', '__same', body)(MODULES, assertEqual);
  return assertionCount;
}

const examples = FILES.flatMap((file) =>
  examplesIn(readFileSync(new URL(`${file}.ts`, import.meta.url), 'utf8')),
);

it.each(examples)('the example for $name produces the documented values', async ({ text }) => {
  expect(await runExample(text)).toBeGreaterThan(0);
});

const page = ['docs/reference/library.md', 'spec/whole-logs.md']
  .map((name) => readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8'))
  .join('\n');
const pageExamples = [...page.matchAll(/```ts\n(import [^]*?)```/g)].map(([, text]) => text!);

it('the documentation pages contain examples', () =>
  expect(pageExamples.length).toBeGreaterThan(2));

it.each(pageExamples.map((text) => [/^(?:const|\/\/) .*/m.exec(text)![0], text] as const))(
  'a documentation example produces the documented values: %s',
  async (_, text) => {
    expect(await runExample(text)).toBeGreaterThan(0);
  },
);

it('every public function has an example', () => {
  const functions = [index, drive]
    .flatMap((module) => Object.entries(module))
    .filter(
      ([name, value]) => typeof value === 'function' && !/^[A-Z]/.test(name) && !(name in model),
    );
  const legacyHelpers = ['count', 'plural', 'writingBelow', 'describeStep'];
  expect(
    functions
      .map(([name]) => name)
      .filter((name) => !legacyHelpers.includes(name))
      .sort(),
  ).toEqual(examples.map(({ name }) => name).sort());
});
