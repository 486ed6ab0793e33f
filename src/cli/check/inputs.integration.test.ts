import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { createProject } from '../init/testing/projects.js';

const MAP = `format: paxcheck-map
version: 1
header: { profile: synod }
file: '^%{word:at}'
lines:
  - { match: 'decide %{word:v}', events: [{ kind: decided, value: '{v}' }] }`;

const historyOf = (writeCount: number): string =>
  Array.from(
    { length: writeCount },
    (_, i) => `0\t:invoke\t:write\t${i}\n0\t:ok\t:write\t${i}\n`,
  ).join('');

describe('a file with several names', { tags: 'needs-symlinks' }, () => {
  it.each([
    ['by its content', historyOf(1), []],
    ['through a map', 'decide x\n', ['--map', 'map.yaml']],
  ])('is read once %s, under its own name', (_, text, options) => {
    const file = join('logs', 'a', 'n1.log');
    const cwd = createProject({ 'map.yaml': MAP, [file]: text });
    symlinkSync(join(cwd, file), join(cwd, 'current.log'));
    symlinkSync(join(cwd, 'logs'), join(cwd, 'logs', 'cycle'));
    const paths = ['current.log', 'logs', join(cwd, 'logs', 'a')];
    const { stdout } = runPaxcheck(['check', '--json', ...options, ...paths], { cwd });
    expect(JSON.parse(stdout.trim().split('\n').at(-1)!)).toMatchObject({
      traces: 1,
      notUnderstood: 0,
      inputs: { read: [{ file }], skipped: [] },
    });
  });
});

it.each([
  [['a/n1.log', 'a/n2.log', 'b/n1.log', 'b/n2.log'], true],
  [['a/n1/x.log', 'a/n2/x.log', 'b/n3/x.log', 'b/n4/x.log'], true],
  [['n1/x.log', 'n1/x.log.1', 'n2/x.log', 'n2/x.log.1'], false],
])('suspects several runs if %j disagree: %s', (names, hasHint) => {
  const logs = names.map((name, i) => [`logs/${name}`, `decide v${i}\n`] as const);
  const cwd = createProject({ 'map.yaml': MAP, ...Object.fromEntries(logs) });
  const { status, stdout } = runPaxcheck(['check', '--map', 'map.yaml', 'logs'], { cwd });
  expect([status, stdout.includes('separately')]).toEqual([1, hasHint]);
});

it.each([
  ['read', 300_000],
  ['check', 42_000],
])('refuses a history that is too large to %s, and checks the next', (_, writeCount) => {
  const cwd = createProject({ large: historyOf(writeCount), small: historyOf(1) });
  const env = { NODE_OPTIONS: '--max-old-space-size=64' };
  const { status, stdout, stderr } = runPaxcheck(['check', '--threads', '2', 'large', 'small'], {
    cwd,
    env,
  });
  expect(status).toBe(3);
  expect(stderr).toContain('--max-old-space-size');
  expect(stdout).toContain('small');
});
