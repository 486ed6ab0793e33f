import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { type TestContext, describe, test, vi } from 'vitest';
import { CLI_MAIN, resultOf } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const AWAIT_START = 'until [ -e started ]; do sleep 0.1; done';
const DRIVE = 'paxcheck drive --role cluster --nodes 1 --threads 1 --random-runs 1000000000';
const BUSY = `${DRIVE} --module busy.mjs`;
const EXPLORE = 'paxcheck explore --random 1000000000 --module';
const PATIENCE = { timeout: 60_000 };
/** Several polls of the thread, in which it would end paxcheck by mistake. */
const OPPORTUNITY_MS = 1500;

const modelThat = (body: string): string => `import { writeFileSync } from 'node:fs';
  export default {
    initial: 0,
    next(n) { writeFileSync('started', ''); ${body}; return [{ action: 'add', next: n + 1 }]; },
    properties: [{ name: 'True', kind: 'state', holds: () => true }],
  };`;

const nodeThat = (body: string): string => `import { writeFileSync } from 'node:fs';
  export const profiles = ['multi'];
  export const createNode = () => ({
    deliver() {},
    propose() { writeFileSync('started', ''); ${body}; },
  });`;

const FILES = {
  'package.json': JSON.stringify({ scripts: { start: `true && ${BUSY} 2>&1; true` } }),
  'node_modules/.bin/paxcheck': `#!/usr/bin/env node
    import(${JSON.stringify(pathToFileURL(CLI_MAIN))});`,
  'busy.mjs': nodeThat('for (;;)'),
  'process.cjs': `setInterval(() => {}, 1000);
    require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { id, command } = JSON.parse(line);
      if (command === 'propose') require('fs').writeFileSync('started', '');
      const hello = { version: 1, implementation: { name: 'idle' }, roles: ['node'] };
      const answers = { hello, propose: { out: [] } };
      console.log(JSON.stringify({ id, ...(answers[command] ?? { ok: true }) }));
    });`,
  'endless.mjs': modelThat(''),
  'looping.mjs': modelThat('for (;;)'),
  'slow-exit.mjs': `${modelThat('')}
    process.on('exit', () => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${OPPORTUNITY_MS});
      console.error('exited in good order');
    });`,
  // It pauses once paxcheck no longer handles signals, just before the report.
  'slow-report.mjs': `${nodeThat('')}
    Object.defineProperty(process.stderr, 'isTTY', { get() {
      if (process.listenerCount('SIGTERM') === 0)
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${OPPORTUNITY_MS});
    } });`,
  'background.sh': `${BUSY} & ${AWAIT_START}`,
  'paxcheck.sh': `${BUSY} & ${AWAIT_START}`,
  'runner.sh': `sh -c '${BUSY}; true' & ${AWAIT_START}`,
};

/** Runs a command of bash in a project and a process group of its own, until paxcheck is at work. */
async function launch(command: string, { onTestFinished }: TestContext) {
  const [cwd, scratch] = [temporaryFolder(), temporaryFolder()];
  mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
  for (const [name, text] of Object.entries(FILES))
    writeFileSync(join(cwd, name), text, { mode: 0o755 });
  const env = {
    PATH: process.env.PATH,
    HOME: cwd,
    TMPDIR: scratch,
    npm_config_offline: 'true',
    npm_config_update_notifier: 'false',
  };
  const child = spawn('bash', ['-c', command], { cwd, env, detached: true });
  const signalGroup = (signal: NodeJS.Signals): boolean => process.kill(-child.pid!, signal);
  const exited = once(child, 'exit');
  // The output ends only when paxcheck does.
  const result = resultOf(child);
  onTestFinished(() => {
    if (!child.stdout.closed) signalGroup('SIGKILL');
  });
  await vi.waitUntil(() => existsSync(join(cwd, 'started')), PATIENCE);
  const listFolders = (): string[] =>
    readdirSync(scratch).filter((name) => name.startsWith('paxcheck'));
  return { child, exited, result, signalGroup, listFolders };
}

const OPTIONS = { tags: 'needs-signals', timeout: 2 * PATIENCE.timeout };
const hasProc = process.platform === 'linux';

describe.concurrent('paxcheck ends with its report', OPTIONS, () => {
  test.for<[NodeJS.Signals, string]>([
    ['SIGTERM', `npx ${BUSY}`],
    ['SIGKILL', `npx --script-shell=bash ${BUSY}`],
    ['SIGTERM', 'npm start'],
    ['SIGTERM', `nohup npx ${BUSY} 0>/dev/null`],
  ])('after %s to %s', async ([signal, command], context) => {
    const { child, result } = await launch(`exec ${command}`, context);
    child.kill(signal);
    context.expect((await result).stdout).toContain('interrupted by SIGTERM');
  });

  test.runIf(hasProc)('if the shell survives npm', async (context) => {
    const { child, result } = await launch('exec npm start', context);
    child.kill('SIGKILL');
    context.expect((await result).stdout).toContain('interrupted by SIGTERM');
  });

  test('and removes its folders', async (context) => {
    const run = await launch(`exec npx ${DRIVE} -- node process.cjs`, context);
    context.expect(run.listFolders()).not.toEqual([]);
    run.child.kill('SIGKILL');
    context.expect((await run.result).stdout).toContain('interrupted by SIGTERM');
    await vi.waitUntil(() => run.listFolders().length === 0, PATIENCE);
  });

  test('in a search of explore', async (context) => {
    const { child, result } = await launch(`exec npx ${EXPLORE} endless.mjs`, context);
    child.kill('SIGKILL');
    context.expect((await result).stdout).toMatch(/^INCONCLUSIVE/);
  });

  test.for([
    [`${EXPLORE} slow-exit.mjs`, 'exited in good order'],
    [`${DRIVE} --module slow-report.mjs`, 'interrupted by SIGTERM'],
  ])('if the same signal also ends npx, as under timeout: %s', async ([command, text], context) => {
    const { signalGroup, result } = await launch(`exec npx -c '${command}; true'`, context);
    signalGroup('SIGTERM');
    const { stdout, stderr } = await result;
    context.expect(stdout + stderr).toContain(text);
  });

  test('after a hangup without nohup', async (context) => {
    const { signalGroup, result } = await launch(`exec npx ${BUSY}`, context);
    signalGroup('SIGHUP');
    context.expect((await result).stdout).toContain('interrupted by SIGHUP');
  });
});

describe.concurrent('paxcheck goes on', OPTIONS, () => {
  async function expectToGoOn(run: Awaited<ReturnType<typeof launch>>, context: TestContext) {
    await run.exited;
    await setTimeout(OPPORTUNITY_MS);
    run.signalGroup('SIGINT');
    context.expect((await run.result).stdout).toContain('interrupted by SIGINT');
  }

  test.for([
    `nohup npx ${BUSY} & ${AWAIT_START}`,
    `nohup npx --script-shell=bash ${BUSY} & ${AWAIT_START}`,
    `npx -c '${BUSY} & ${AWAIT_START}'`,
    `npx -c '. ./background.sh'`,
    `npx -c 'exec sh paxcheck.sh'`,
    `npx -c 'exec sh runner.sh'`,
  ])('after the end of %s', async (command, context) => {
    await expectToGoOn(await launch(command, context), context);
  });

  test.for([
    `nohup node_modules/.bin/${DRIVE} -- node process.cjs; true`,
    // In a terminal, this is the input that GNU's nohup gives its command.
    ...(hasProc ? [`exec npx ${BUSY} 0>/dev/null`] : []),
  ])('after a hangup of %s', async (command, context) => {
    const run = await launch(command, context);
    await setTimeout(OPPORTUNITY_MS);
    run.signalGroup('SIGHUP');
    await expectToGoOn(run, context);
  });
});

test(
  'a model that loops is killed in the end',
  { ...OPTIONS, tags: ['needs-signals', 'long'] },
  async (context) => {
    const { child, result } = await launch(`exec npx ${EXPLORE} looping.mjs`, context);
    child.kill('SIGKILL');
    context.expect((await result).stdout).toBe('');
  },
);
