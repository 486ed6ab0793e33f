import { readdirSync, readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { PROPERTIES, REGISTER_PROPERTIES } from '../../../model/properties/invariants.js';
import { EXCEPTIONS } from '../../../model/rules/exceptions.js';
import { EVERY_RULE } from '../../../model/rules/rules.js';
import { sampleOf } from '../../testing/sample.js';
import { TRACE_ERROR_CODES } from '../../trace/parse/errors.js';
import { explainCommand } from './explain.js';

function explain(...args: string[]): string {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  explainCommand().parse(args, { from: 'user' });
  return String(log.mock.lastCall![0]);
}

afterEach(() => vi.restoreAllMocks());

const normalize = (name: string): string => name.toLowerCase().replaceAll('-', '');

const root = new URL('../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const readFiles = (folder: string, name: RegExp): string[] =>
  readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' })
    .filter((path) => name.test(path))
    .map((path) => read(folder + path));
const captures = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map((match) => match[1]!);

const PRINTED_IDS = {
  // A runner prints only the rules that its vector file lists.
  vectors: readFiles('traces/vectors/', /^(?!fixtures).*\.json$/).flatMap((text) =>
    Object.keys((JSON.parse(text) as { rules?: object }).rules ?? {}),
  ),
  // The runners' own fixtures invent rules.
  sources: ['src/check/', 'src/drive/', 'src/history/', 'src/report/', 'src/vectors/']
    .flatMap((folder) => readFiles(folder, /^(?!fixtures).*(?<!\.test)\.ts$/))
    .flatMap((text) => captures(text, /(?:\brule(?:Id)?:|\bproperty:|RULE =) '([\w-]+)'/g)),
  adapterErrors: captures(read('src/drive/adapter/error.ts'), /^ +\| '(\w+)'/gm),
  models: captures(read('src/check/node-model/types.ts'), /^ +\| '([\w-]+)'/gm),
};

test('finds the printed ids in the code', () => {
  expect(PRINTED_IDS.vectors).toContain('message-format');
  expect(PRINTED_IDS.sources).toContain('model-allows');
  expect(PRINTED_IDS.models).toContain('unexpected-send');
});

test.each(
  sampleOf(11, [
    ...new Set(Object.values(PRINTED_IDS).flat()),
    ...EVERY_RULE.map(({ id }) => id),
    ...PROPERTIES.map(({ name }) => name),
    ...REGISTER_PROPERTIES.map(({ name }) => name),
    ...Object.keys(EXCEPTIONS),
    ...Object.values(TRACE_ERROR_CODES).flat(),
    'UNKNOWN_KIND',
    'stuck',
    'assertion',
    'nondeterministic',
    'inconclusive',
    'no-order',
  ]),
)('lists and explains %s', (id) => {
  const { name, sentence } = JSON.parse(explain(id, '--json')) as {
    name: string;
    sentence: string;
  };
  expect(normalize(name)).toBe(normalize(id));
  expect(explain(id, '--verbose')).toContain(`${name}: ${sentence}`);
  expect(explain()).toContain(`\n  ${id} `);
});

test.each(EVERY_RULE)('says what $id asks, why, and how to keep it', ({ id, sentence }) => {
  const text = explain(id);
  expect(text.split('\n')[0]).toBe(`${id}: ${sentence}`);
  expect(text).toMatch(/\nWhy: +\w[^]*\nTo keep it: +\w/);
  expect(text).not.toContain('obligation');
});

test('still explains the invariant that shares its name with a rule', () => {
  expect(explain('Agreement')).toMatch(/^Agreement: /);
  expect(JSON.parse(explain('promise-kept', '--json'))).toMatchObject({
    name: 'PromiseKept',
    kind: 'property',
  });
});

test('lists proof obligations only with --verbose', () => {
  expect(explain('SafeAt')).not.toContain('consecution');
  expect(explain('SafeAt', '--verbose')).toContain('consecution');
});

test('rejects an unknown id', () => {
  expect(() => explain('stuk')).toThrow('There is no topic named stuk.');
});

test('says what an exception allows, and what would expose a bug', () => {
  expect(explain('copied-vote')).toMatch(
    /promise-kept[^]*Allows: +a stored entry whose value is decided\nAssumes: [^]*Still fails: [^]*before\s+any\s+node\s+decides/,
  );
});

test.each(['A1', 'a1', 'M14'])('points from the mutant %s to explore', (id) => {
  const hint: unknown = expect.stringContaining(`explore --mutant ${id.toUpperCase()}`);
  expect(() => explain(id)).toThrow(expect.objectContaining({ hint }) as Error);
});

test('explains a livelock as a failure of liveness', () => {
  expect(explain('livelock')).toMatch(/^livelock: [^]*liveness[^]*everyRun/);
});
