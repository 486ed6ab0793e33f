import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { resultOf, runPaxcheck, startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const cwd = temporaryFolder();

// The node decides a value that nobody requested. Once its failure is saved, it does as THEN says.
writeFileSync(
  join(cwd, 'node.mjs'),
  `import { existsSync, rmSync, writeFileSync } from 'node:fs';
  const { SAVED, THEN } = process.env;
  export const profiles = ['multi'];
  export const createNode = () => ({
    deliver() {},
    propose() {
      if (existsSync(SAVED)) {
        writeFileSync(SAVED + '.seen', '');
        while (THEN === 'loop');
        if (THEN === 'remove') rmSync('gone', { recursive: true });
        if (THEN === 'garble') return { events: [{ kind: 'crash' }] };
      }
      return { events: [{ kind: 'decided', slot: 1, value: 'lie' }] };
    },
  });`,
);
writeFileSync(
  join(cwd, 'process.cjs'),
  `require('fs').appendFileSync('pids', process.pid + ' ');
  setInterval(() => {}, 1000);
  require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { id, command } = JSON.parse(line);
    const answers = {
      hello: { version: 1, implementation: { name: 'liar' }, roles: ['node'] },
      propose: { out: [], events: [{ kind: 'decided', value: 'lie' }] },
    };
    console.log(JSON.stringify({ id, ...(answers[command] ?? { ok: true }) }));
  });`,
);

const DRIVE = 'drive --role cluster --nodes 1 --threads 1 --keep-going'.split(' ');
const MODULE = [...DRIVE, '--module', 'node.mjs'];
const ENDLESS = ['--random-runs', '1000000000'];
const PATIENCE = { timeout: 60_000 };

async function interrupt(args: string[], signal: NodeJS.Signals, awaitedFile: string, env = {}) {
  const child = startPaxcheck(args, { cwd, env, timeoutMs: 2 * PATIENCE.timeout });
  const result = resultOf(child);
  await vi.waitUntil(() => existsSync(join(cwd, awaitedFile)), PATIENCE);
  child.kill(signal);
  const { stdout } = await result;
  expect(child.signalCode).toBe(signal);
  return stdout;
}

test.each([
  ['SIGINT', 'continue'],
  ['SIGTERM', 'loop'],
] as const)(
  '%s keeps the finding of a module that is told to %s',
  { tags: 'needs-signals' },
  async (signal, THEN) => {
    const SAVED = `${signal}.json`;
    const args = [...MODULE, ...ENDLESS, '--json', '--shard', '1/1', '--save', SAVED];
    const input = await interrupt(args, signal, `${SAVED}.seen`, { SAVED, THEN });
    expect(JSON.parse(input)).toMatchObject({ verdict: 'unsafe', interrupted: signal });
    const merged = runPaxcheck(['merge', '-'], { input });
    expect(merged).toMatchObject({ status: 1, stdout: expect.stringContaining('validity') });
    const replayed = runPaxcheck([...MODULE, '--replay', SAVED], { cwd, env: { SAVED: 'none' } });
    expect(replayed).toMatchObject({ status: 1, stdout: expect.stringContaining('validity') });
  },
);

test.runIf(process.platform === 'linux')('an interrupted test leaves no process', async () => {
  const args = [...DRIVE, ...ENDLESS, '--save', 'bug.json', '--', process.execPath, 'process.cjs'];
  expect(await interrupt(args, 'SIGINT', 'bug.json')).toMatch(/^UNSAFE .*interrupted by SIGINT/);
  // A process that has ended but is not yet reaped has no executable.
  for (const pid of readFileSync(join(cwd, 'pids'), 'utf8').trim().split(' '))
    await vi.waitFor(() => expect(existsSync(`/proc/${pid}/exe`)).toBe(false), PATIENCE);
});

test.each(['--save', '--save-trace'])('a bad path for %s is refused before the search', (flag) => {
  const { status, stderr } = runPaxcheck([...MODULE, ...ENDLESS, flag, 'missing/file'], { cwd });
  expect([status, stderr]).toEqual([64, expect.stringContaining(`Pass ${flag} a file`)]);
});

test('the report is printed although its folder disappears during the search', () => {
  mkdirSync(join(cwd, 'gone'));
  const env = { SAVED: 'gone/bug.json', THEN: 'remove' };
  const args = [...MODULE, '--random-runs', '5', '--max-schedules', '0', '--save', env.SAVED];
  expect(runPaxcheck(args, { cwd, env })).toMatchObject({
    status: 64,
    stdout: expect.stringMatching(/^UNSAFE/),
    stderr: expect.stringContaining('gone/bug.json cannot be written'),
  });
});

test('merge keeps the finding of a shard that ends with an error', () => {
  const env = { SAVED: 'garbled.json', THEN: 'garble' };
  const args = [...MODULE, '--json', '--shard', '1/1', '--save', env.SAVED];
  const input = runPaxcheck(args, { cwd, env }).stdout;
  expect(JSON.parse(input)).toHaveProperty('error.code', 'ADAPTER_INVALID_ANSWER');
  expect(runPaxcheck(['merge', '-'], { input })).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('validity'),
  });
});
