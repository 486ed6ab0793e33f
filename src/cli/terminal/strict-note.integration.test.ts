import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const NOTE = /exit code is 0.*--strict/g;
const DEVIATING_TRACE = new URL(
  '../../../traces/rejected/rule-promise-monotone-broken-multi.ndjson',
  import.meta.url,
);

const FILES = {
  // It answers a prepare below its promise, which is harmless.
  'acceptor.mjs': `export function createAcceptor() {
    let promised = 0, votes = [];
    return { deliver({ kind, ballot, value }) {
      promised = Math.max(promised, ballot);
      if (kind === 'prepare') return { kind: 'promise', ballot, votes };
      if (ballot < promised) return undefined;
      votes = [{ ballot, value }];
      return { kind: 'accepted', ballot, value };
    } };
  }`,
  'model.mjs': `export default { initial: 0, next: () => [], properties: [
    { name: 'Small', kind: 'state', holds: (state) => state < 1 },
    { name: 'Grows', kind: 'possibility', holds: (state) => state > 0 },
  ] };`,
};

function run(args: readonly string[], input?: string) {
  const cwd = temporaryFolder();
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  return runPaxcheck(args, { cwd, input });
}

/** Expects one note, outside the report, whose advice works. Returns the report. */
function expectNote(args: readonly string[], input?: string): string {
  const { status, stdout, stderr } = run(args, input);
  expect([status, stderr.match(NOTE)?.length, stdout.match(NOTE)], stderr).toEqual([0, 1, null]);
  const strict = run([...args, '--strict'], input);
  expect([strict.status, strict.stderr.match(NOTE)]).toEqual([1, null]);
  return stdout;
}

const ACCEPTOR = ['--module', 'acceptor.mjs'];
const BOUNDS = ['--ballots', '2', '--length', '2'];

test.each([
  ['learn', ...ACCEPTOR, ...BOUNDS],
  ['drive', ...ACCEPTOR, '--inputs', 'prepare(2); prepare(1)'],
  ['explore', '--module', 'model.mjs'],
])('%s names --strict if a deviation exits with 0', (...args) => {
  expect(expectNote(args)).toMatch(/deviates/i);
});

test('so do drive, check and merge, beside their JSON', () => {
  const report: unknown = JSON.parse(expectNote(['drive', ...ACCEPTOR, ...BOUNDS, '--json']));
  expect(report).toMatchObject({ verdict: 'deviates' });
  const trace = readFileSync(DEVIATING_TRACE, 'utf8');
  expectNote(['check', '-'], trace);
  expectNote(['merge', '-'], expectNote(['check', '--json', '-'], trace));
});

test('a pass has no such note', () => {
  const { status, stderr } = run(['drive', ...ACCEPTOR, '--inputs', 'prepare(1)']);
  expect([status, stderr]).toEqual([0, '']);
});

test('an inconclusive test has none, although --strict would change its exit code', () => {
  const trace = readFileSync(DEVIATING_TRACE, 'utf8');
  const [verdictWithoutSummary] = run(['check', '--json', '-'], trace).stdout.split('\n');
  const { status, stderr } = run(['merge', '-'], `${verdictWithoutSummary}\n`);
  expect([status, stderr.match(NOTE)]).toEqual([2, null]);
});
