/** What a trace's unusual content becomes in each output, and what happens to a trace that is too large. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runPaxcheck } from '../testing/cli.js';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { buildHeader } from '../testing/traces.js';

const cwd = temporaryFolder();

const WIDE = '9223372036854775809';
const HEADER = buildHeader({
  version: '1.7',
  profile: 'multi',
  nodes: [{ id: 'a', roles: ['acceptor', 'leader', 'learner'] }],
  since: 0,
  complete: ['accept', 'accepted'],
});

const round = (slot: number, value: string) =>
  ['accept', 'accepted', 'decided'].map((kind) => ({ at: 'a', kind, ballot: 1, slot, value }));
const conflict = (slot: number) => [
  ...round(slot, 'WIDE'),
  { at: 'a', kind: 'decided', slot, value: 'y' },
];

function run(command: string, events: object[], env = {}) {
  const lines = [HEADER, ...events].map((line) => `${JSON.stringify(line)}\n`);
  writeFileSync(join(cwd, 'run.ndjson'), lines.join('').replaceAll('"WIDE"', WIDE));
  return runPaxcheck([...command.split(' '), 'run.ndjson'], {
    cwd,
    env: { ...process.env, ...env },
  });
}

test.each([
  ...['text', 'json', 'junit', 'sarif', 'github', 'html'].map((format) => `check -f ${format}`),
  ...['paxos-trace', 'itf', 'shiviz', 'mermaid'].map((format) => `convert --slot 1 --to ${format}`),
  'shrink',
])('%s writes a wide integer as it was logged', (command) => {
  const { stdout, stderr } = run(command, conflict(1));
  expect(stdout.includes(WIDE), stderr).toBe(true);
  expect(stdout.includes(`number:${WIDE}`)).toBe(false);
});

test('an exported ITF file gives its wide integers back', () => {
  run('convert --slot 1 --to itf -o run.itf.json', round(1, 'WIDE'));
  expect(runPaxcheck(['convert', '--to', 'paxos-trace', 'run.itf.json'], { cwd }).stdout).toContain(
    `"value":${WIDE}`,
  );
});

const CONTROLS = 'mark\u001b[31m\u009b\u202e\u2066';

test.each([
  ...['text', 'json', 'junit', 'sarif', 'github', 'html'].map((format) => `check -f ${format}`),
  'convert --slot 1 --to mermaid',
  'check CONTROLS',
  'check --CONTROLS',
  'map try --CONTROLS x',
])('%s prints no terminal escape or direction override', (command) => {
  const events = [...round(1, CONTROLS), ...conflict(1)];
  const { stdout, stderr } = run(command.replace('CONTROLS', CONTROLS), events);
  expect(stdout + stderr).toContain('mark');
  expect(stdout + stderr).not.toMatch(/(?!\n)[\p{Cc}\u202e\u2066]/u);
});

test('a violation in another slot does not justify one that only the export has', () => {
  const events = [
    ...round(1, 'x'),
    { at: 'a', kind: 'promise', ballot: 2, upto: 1, votes: [] },
    ...conflict(2),
  ];
  expect(run('convert --to paxos-trace --slot 1', events).stderr).toContain('NOT_IN_PROFILE');
  expect(run('convert --to paxos-trace --slot 2', events).status).toBe(0);
});

test('shrink says so if the events do not fit in memory', () => {
  const events = Array.from({ length: 150_000 }, (_, slot) => round(slot, `v${slot}`)).flat();
  const { stderr } = run('shrink', events, { NODE_OPTIONS: '--max-old-space-size=120' });
  expect(stderr).toMatch(/can hold in memory.*max-old-space-size/s);
});
