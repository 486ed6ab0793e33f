import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';
import { Driver } from './driver.js';
import type { DriverOptions } from './driver.js';
import { DriverError } from './error.js';
import { openSubject } from '../acceptor/acceptor.js';
import { namedDisks } from './temp-folder.js';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const misbehave = (as: string, ...args: string[]): string[] => [
  process.execPath,
  bundled('conformance/subjects/misbehave.js'),
  '--as',
  as,
  ...args,
];

/** The processes that have this text in their command line, zombies not counted. */
function processesWith(text: string): string[] {
  const own = String(process.pid);
  try {
    return readdirSync('/proc').filter((pid) => {
      if (!/^\d+$/.test(pid) || pid === own) return false;
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(text);
      } catch {
        return false;
      }
    });
  } catch {
    return execFileSync('ps', ['-A', '-o', 'args='], { encoding: 'utf8' })
      .split('\n')
      .filter((line) => line.includes(text));
  }
}

/** A busy machine may take a minute to start a process. */
async function until(condition: () => boolean): Promise<void> {
  const end = Date.now() + 120_000;
  while (!condition() && Date.now() < end) await new Promise((resolve) => setTimeout(resolve, 20));
  expect(condition()).toBe(true);
}

let marks = 0;
const newMark = (): string => `mark-${process.pid}-${++marks}`;

const HELLO = JSON.stringify({
  id: 1,
  version: 1,
  implementation: { name: 'n' },
  roles: ['acceptor'],
});

/** Hello, init, two deliveries. Returns the error that one of them ends with; null if none does. */
async function converse(
  command: readonly string[],
  options: DriverOptions = {},
): Promise<DriverError | null> {
  const driver = new Driver(command, { timeout: 20_000, startTimeout: 40_000, ...options });
  try {
    const subject = await openSubject(driver, namedDisks(), { ballots: 3, values: 2, seed: 1 });
    await subject.fresh();
    await subject.give({ kind: 'prepare', ballot: 1 });
    await subject.give({ kind: 'accept', ballot: 1, value: 0 });
    return null;
  } catch (error) {
    if (error instanceof DriverError) return error;
    throw error;
  } finally {
    await driver.close();
  }
}

describe('driver: an adapter that misbehaves is told apart from an acceptor that does', () => {
  const cases: [way: string, code: string, message: RegExp, options?: DriverOptions][] = [
    ['silent', 'ADAPTER_TIMEOUT', /no answer to hello within 0.6 s/, { startTimeout: 600 }],
    ['slow', 'ADAPTER_TIMEOUT', /no answer to deliver within 0.5 s$/, { timeout: 500 }],
    ['hang', 'ADAPTER_TIMEOUT', /no answer to deliver/, { timeout: 500 }],
    ['partial-line', 'ADAPTER_TIMEOUT', /half a line/, { timeout: 500 }],
    ['dying', 'ADAPTER_EXITED', /ended with exit code 3/],
    ['closed-output', 'ADAPTER_EXITED', /closed its output/],
    ['garbage', 'ADAPTER_GARBAGE', /not JSON: "\[info\] prepare received"/],
    ['invalid-utf8', 'ADAPTER_GARBAGE', /not UTF-8/],
    ['invalid-answer', 'ADAPTER_INVALID_ANSWER', /\/out\/0 must have required property 'votes'/],
    ['wrong-id', 'ADAPTER_WRONG_ID', /id 10 to command 3/],
    ['flood', 'ADAPTER_FLOOD', /more than 1048576 bytes/],
  ];
  test.concurrent.each(cases)(
    '%s: %s, and no process is left',
    async (way, code, message, options) => {
      const mark = newMark();
      const error = await converse(misbehave(way, '--mark', mark), options);
      expect(error).toMatchObject({
        code,
        message: expect.stringMatching(message),
        command: expect.stringContaining(way === 'silent' ? 'hello' : 'deliver'),
      });
      if (way === 'dying') expect(error!.stderr).toEqual(['out of cheese']);
      await until(() => processesWith(mark).length === 0);
    },
  );

  test.concurrent('fork: what the adapter started is ended with it', async () => {
    const mark = newMark();
    expect(await converse(misbehave('fork', '--mark', mark))).toBeNull();
    await until(() => processesWith(mark).length === 0);
  });

  test.runIf(process.env.PAXCHECK_SLOW)(
    'an answer that came while the kit itself was stopped is in time',
    async () => {
      const driver = new Driver(['sh', '-c', `read command; echo '${HELLO}'; exec sleep 60`], {
        startTimeout: 1000,
      });
      try {
        const hello = driver.start();
        // As after ^Z and fg: the clock went on.
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000);
        expect(await hello).toMatchObject({ version: 1 });
      } finally {
        await driver.close();
      }
    },
  );

  test.each<[string, string, RegExp]>([
    ['a name that nothing has', path('no-such-program'), /there is no program ".*no-such-program"/],
    [
      'a folder',
      path('../../../conformance/adapters'),
      /"\S*adapters" is not a program that may be executed/,
    ],
    ['a file that may not be executed', path('driver.ts'), /"\S*driver.ts" is not a program/],
    ['no name at all', '', /cannot be starte[^]*empty/],
  ])('no program, but %s: ADAPTER_NOT_FOUND', async (_, program, message) => {
    expect(await converse([program])).toMatchObject({
      code: 'ADAPTER_NOT_FOUND',
      message: expect.stringMatching(message),
      hint: expect.stringContaining('after --'),
    });
  });

  const linux = process.platform === 'linux';
  test.runIf(linux).each<[string, string]>([
    ['goes on', ''],
    ['ends', 'process.exit(0)'],
  ])(
    'a child that left the group (setsid) and holds its pipes, of an adapter that then %s: ended, and waited for by nobody',
    async (_, then) => {
      const mark = newMark();
      const leave = `require('node:child_process').spawn('sh', ['-c', 'sleep 60; exit', '${mark}'], { detached: true, stdio: 'inherit' }).unref()`;
      const deserter = [
        process.execPath,
        '-e',
        `process.stdin.once('data', () => { ${leave}; console.log('${HELLO}'); ${then} }); process.stdin.resume()`,
      ];
      const driver = new Driver(deserter, { startTimeout: 40_000 });
      await driver.start();
      await until(() => processesWith(mark).length > 0);
      await driver.close();
      await until(() => processesWith(mark).length === 0);
    },
  );

  test.each<[string, string]>([
    [
      'votes',
      `{"id":1,"out":[{"kind":"accepted","ballot":1,"value":${'['.repeat(70)}${']'.repeat(70)}}]}`,
    ],
    [
      'deep enough for any stack',
      `{"id":1,"version":${'['.repeat(200_000)}${']'.repeat(200_000)}}`,
    ],
  ])('an answer that nests too deep: %s', async (_, answer) => {
    const error = await converse([
      process.execPath,
      '-e',
      `process.stdin.once('data', () => console.log('${answer.length < 1000 ? answer : ''}' || '{"id":1,"version":' + '['.repeat(200000) + ']'.repeat(200000) + '}')); process.stdin.resume()`,
    ]);
    expect(error).toMatchObject({
      code: 'ADAPTER_INVALID_ANSWER',
      message: expect.stringContaining('nests more than 64 deep'),
    });
  });

  test('an adapter that ends between two commands, and one that closes its input', async () => {
    const after = (what: string): string[] => [
      process.execPath,
      '-e',
      `process.stdin.once('data', () => { console.log('${HELLO}'); ${what} })`,
    ];
    expect(await converse(after('process.exit(0)'))).toMatchObject({
      code: 'ADAPTER_EXITED',
      message: expect.stringContaining('exit code 0'),
    });
    expect(
      await converse(['sh', '-c', `read command; exec 0<&-; echo '${HELLO}'; exec sleep 60`]),
    ).toMatchObject({
      code: 'ADAPTER_EXITED',
      message: expect.stringContaining('closed its input'),
    });
  });

  test('an answer that is an error, and one to another version', async () => {
    const node = (answer: string): string[] => [
      process.execPath,
      '-e',
      `process.stdin.once('data', () => console.log('${answer}')); process.stdin.resume()`,
    ];
    expect(await converse(node('{"id":1,"error":{"message":"no licence"}}'))).toMatchObject({
      code: 'ADAPTER_ERROR',
      message: expect.stringContaining('no licence'),
    });
    expect(
      await converse(
        node('{"id":1,"version":2,"implementation":{"name":"n"},"roles":["acceptor"]}'),
      ),
    ).toMatchObject({
      code: 'ADAPTER_INVALID_ANSWER',
      message: expect.stringContaining('version 2'),
    });
    expect(await converse(node('[1]'))).toMatchObject({ code: 'ADAPTER_GARBAGE' });
  });
});

describe('driver: nothing is left behind', () => {
  const paxcheck = (args: readonly string[], temp: string) =>
    spawn(process.execPath, [bundled('src/cli/main.js'), 'drive', ...args], {
      env: { ...process.env, TMPDIR: temp },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  const leftIn = (temp: string): string[] =>
    readdirSync(temp).filter((name) => name.startsWith('paxcheck-'));

  test.concurrent.each(process.env.PAXCHECK_SLOW ? (['SIGINT', 'SIGTERM'] as const) : [])(
    '%s in the middle of a run: neither processes, forked ones included, nor folders',
    async (signal) => {
      const [mark, temp] = [newMark(), mkdtempSync(join(tmpdir(), 'driver-test-'))];
      const kit = paxcheck(['--length', '8', '--', ...misbehave('fork', '--mark', mark)], temp);
      const ended = new Promise<NodeJS.Signals | null>((resolve) =>
        kit.once('exit', (_code, by) => resolve(by)),
      );
      // The kit itself, whose command line has the mark too; the adapter; and what that forked.
      await until(() => processesWith(mark).length === 3 && leftIn(temp).length === 1);
      kit.kill(signal);
      expect(await ended).toBe(signal);
      await until(() => processesWith(mark).length === 0);
      expect(leftIn(temp)).toEqual([]);
      rmSync(temp, { recursive: true });
    },
  );

  test.runIf(process.env.PAXCHECK_SLOW)(
    'SIGKILL, which the kit cannot answer: neither an adapter that hangs, nor what it forked, nor folders',
    async () => {
      const [mark, temp] = [newMark(), mkdtempSync(join(tmpdir(), 'driver test-'))];
      const asked = join(temp, 'asked');
      const hanging = [
        'sh',
        '-c',
        `trap '' HUP TERM; read command; sleep 300 & : >"$1"; sleep 300; exit`,
        mark,
        asked,
      ];
      const kit = paxcheck(['--start-timeout', '300', '--', ...hanging], temp);
      // Not by the number of processes: what the kit forks has its command line at first.
      await until(() => existsSync(asked));
      expect(leftIn(temp)).toHaveLength(1);
      kit.kill('SIGKILL');
      await until(() => processesWith(mark).length === 0 && leftIn(temp).length === 0);
      rmSync(temp, { recursive: true });
    },
  );

  test.runIf(process.env.PAXCHECK_SLOW)(
    'what an adapter says does not steer the terminal, and is not repeated at any length',
    async () => {
      const temp = mkdtempSync(join(tmpdir(), 'driver-test-'));
      const kit = paxcheck(
        [
          '--',
          process.execPath,
          '-e',
          `process.stdin.once('data', () => console.log(JSON.stringify({ id: 1, error: { message: '\\x1b[2J' + 'm'.repeat(500_000) } }))); process.stdin.resume()`,
        ],
        temp,
      );
      let stderr = '';
      kit.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
      expect(await new Promise((resolve) => kit.once('close', resolve))).toBe(4);
      expect(stderr).toContain('answered error to hello: \\u001b[2Jmmm');
      expect(stderr.length).toBeLessThan(10_000);
      rmSync(temp, { recursive: true });
    },
  );

  test.concurrent('an adapter that hangs: exit code 4, one message, nothing left', async () => {
    const [mark, temp] = [newMark(), mkdtempSync(join(tmpdir(), 'driver-test-'))];
    const kit = paxcheck(['--timeout', '0.5', '--', ...misbehave('hang', '--mark', mark)], temp);
    let stderr = '';
    kit.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    expect(await new Promise((resolve) => kit.once('close', resolve))).toBe(4);
    expect(stderr).toMatch(/ADAPTER_TIMEOUT: the adapter does not work yet.*\n {2}hint: /);
    expect(stderr).toContain('last command  {"id":3,"command":"deliver"');
    expect(processesWith(mark)).toEqual([]);
    expect(leftIn(temp)).toEqual([]);
    rmSync(temp, { recursive: true });
  });
});
