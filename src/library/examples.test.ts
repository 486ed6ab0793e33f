/** The examples in the docstrings of the library do what they say: `expression; // => value`. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import ts from 'typescript';
import * as drive from '../drive.js';
import * as index from '../index.js';
import * as model from '../model.js';
import { examplesIn } from '../../.ci/examples.mjs';

const MODULES: Readonly<Record<string, object>> = {
  paxcheck: index,
  'paxcheck/model': model,
  'paxcheck/drive': drive,
};
const FILES = ['check', 'drive', 'explore', 'traces'];

/** Runs the example with the sources in place of the package; returns how many values it was asked for. */
async function run(example: string): Promise<number> {
  let asked = 0;
  const same = (got: unknown, expected: unknown): void => {
    asked++;
    expect(got).toEqual(expected);
  };
  const asking = example.replaceAll(/^( *)(\S.*); \/\/ => (.*)$/gm, '$1__same($2, $3);');
  const plain = ts.transpileModule(asking, {
    compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2022 },
  }).outputText;
  const body = plain
    .replaceAll(/^import (\{.*\}) from '(.*)';$/gm, 'const $1 = __modules["$2"];')
    .replaceAll(/^export /gm, '');
  const AsyncFunction = (async () => undefined).constructor as new (
    ...source: string[]
  ) => (modules: object, same: object) => Promise<void>;
  await new AsyncFunction('__modules', '__same', body)(MODULES, same);
  return asked;
}

const examples = FILES.flatMap((file) =>
  examplesIn(readFileSync(new URL(`${file}.ts`, import.meta.url), 'utf8')),
);

it.each(examples)('the example of $name', async ({ text }) => {
  expect(await run(text)).toBeGreaterThan(0);
});

const page = ['library', 'whole-logs']
  .map((name) => readFileSync(new URL(`../../spec/${name}.md`, import.meta.url), 'utf8'))
  .join('\n');
const onPage = [...page.matchAll(/```ts\n(import [^]*?)```/g)].map(([, text]) => text!);

it('the pages have examples', () => expect(onPage.length).toBeGreaterThan(2));

it.each(onPage.map((text) => [/^(?:const|\/\/) .*/m.exec(text)![0], text] as const))(
  'what the pages show is so: %s',
  async (_, text) => {
    expect(await run(text)).toBeGreaterThan(0);
  },
);

it('every function of the library has one', () => {
  const functions = [index, drive]
    .flatMap((module) => Object.entries(module))
    .filter(
      ([name, value]) => typeof value === 'function' && !/^[A-Z]/.test(name) && !(name in model),
    );
  const released = ['count', 'plural', 'writingBelow', 'describeStep'];
  expect(
    functions
      .map(([name]) => name)
      .filter((name) => !released.includes(name))
      .sort(),
  ).toEqual(examples.map(({ name }) => name).sort());
});
