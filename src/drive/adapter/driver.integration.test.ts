import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { tempVariableName } from '../../base/shell.js';
import { bundled } from '../../testing/bundled.mjs';
import { startPaxcheck } from '../../testing/cli.js';
import { processesWith } from '../../testing/processes.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { openAcceptorSubject } from '../acceptor/acceptor.js';
import { signatureOf } from '../cluster/recording/node-failure.js';
import { AdapterProcess, type DriverOptions } from './driver.js';
import { DriverError } from './error.js';
import { createNameOnlyDisks } from './temp-folder.js';

const resolvePath = (relativePath: string): string =>
  fileURLToPath(new URL(relativePath, import.meta.url));
const misbehavingAdapter = (faultName: string, ...args: string[]): string[] => [
  process.execPath,
  bundled('conformance/subjects/misbehave.js'),
  '--as',
  faultName,
  ...args,
];

/**
 * Waits until the condition holds once; a count of processes may change again at any time. Allows
 * two minutes, because a busy machine starts processes slowly.
 */
async function waitUntil(condition: () => boolean): Promise<void> {
  const deadline = Date.now() + 120_000;
  while (!condition()) {
    expect(Date.now(), `timed out waiting for ${condition.toString()}`).toBeLessThan(deadline);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

let markerCount = 0;
const createMarker = (): string => `mark-${process.pid}-${++markerCount}`;

const HELLO = JSON.stringify({
  id: 1,
  version: 1,
  implementation: { name: 'n' },
  roles: ['acceptor'],
});

/**
 * Sends hello, init and two deliveries. Returns the resulting DriverError, or null if none occurs.
 */
async function runSession(
  command: readonly string[],
  options: DriverOptions = {},
): Promise<DriverError | null> {
  const driver = new AdapterProcess(command, { timeout: 20_000, startTimeout: 40_000, ...options });
  try {
    const subject = await openAcceptorSubject(driver, createNameOnlyDisks(), {
      ballots: 3,
      values: 2,
      seed: 1,
    });
    await subject.startFresh();
    await subject.sendInput({ kind: 'prepare', ballot: 1 });
    await subject.sendInput({ kind: 'accept', ballot: 1, value: 0 });
    return null;
  } catch (error) {
    if (error instanceof DriverError) return error;
    throw error;
  } finally {
    await driver.close();
  }
}

test('a delivery to a node keeps its elapsed time', async () => {
  const echo = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { id, command, elapsed = null } = JSON.parse(line);
    if (command === 'stop') process.exit();
    const answers = { hello: { ...${HELLO}, roles: ['node'] }, init: { id, ok: true } };
    console.log(JSON.stringify(answers[command] ?? { id, out: [{ to: 'n1', message: elapsed }] }));
  })`;
  const driver = new AdapterProcess([process.execPath, '-e', echo], {
    answering: 'node',
    timeout: 20_000,
    startTimeout: 40_000,
  });
  try {
    await driver.start();
    await driver.call({
      command: 'init',
      role: 'node',
      node: 'n1',
      nodes: ['n1'],
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      dir: 'n1',
      seed: 1,
    });
    const delivery = { command: 'deliver', from: 'n1', message: 'hello', elapsed: 0 } as const;
    expect(await driver.callNode('n1', delivery)).toMatchObject({ out: [{ message: 0 }] });
  } finally {
    await driver.close();
  }
});

describe('adapter failures are reported as adapter errors, not as violations', () => {
  const cases: [faultName: string, code: string, message: RegExp, options?: DriverOptions][] = [
    ['silent', 'ADAPTER_TIMEOUT', /did not answer hello within 0.6 s/, { startTimeout: 600 }],
    ['slow', 'ADAPTER_TIMEOUT', /did not answer deliver within 0.5 s$/, { timeout: 500 }],
    ['hang', 'ADAPTER_TIMEOUT', /did not answer deliver/, { timeout: 500 }],
    ['partial-line', 'ADAPTER_TIMEOUT', /partial line/, { timeout: 500 }],
    ['dying', 'ADAPTER_EXITED', /exited with code 3/],
    ['closed-output', 'ADAPTER_EXITED', /closed its output/],
    ['garbage', 'ADAPTER_GARBAGE', /not JSON: "\[info\] prepare received"/],
    ['invalid-utf8', 'ADAPTER_GARBAGE', /not UTF-8/],
    ['invalid-answer', 'ADAPTER_INVALID_ANSWER', /\/out\/0 must have required property 'votes'/],
    ['wrong-id', 'ADAPTER_WRONG_ID', /id 10 to command 3/],
    ['flood', 'ADAPTER_FLOOD', /more than 1048576 bytes/],
  ];
  test.concurrent.each(cases)(
    'reports a %s adapter as %s and leaves no process running',
    { tags: 'needs-unix-tools' },
    async (faultName, code, message, options) => {
      const marker = createMarker();
      const error = await runSession(misbehavingAdapter(faultName, '--mark', marker), options);
      expect(error).toMatchObject({
        code,
        message: expect.stringMatching(message),
        command: expect.stringContaining(faultName === 'silent' ? 'hello' : 'deliver'),
      });
      if (faultName === 'dying') expect(error!.stderr).toEqual(['out of cheese']);
      await waitUntil(() => processesWith(marker).length === 0);
    },
  );

  test.concurrent(
    'kills the processes that an adapter forked',
    { tags: 'needs-unix-tools' },
    async () => {
      const marker = createMarker();
      expect(await runSession(misbehavingAdapter('fork', '--mark', marker))).toBeNull();
      await waitUntil(() => processesWith(marker).length === 0);
    },
  );

  test(
    'does not time out on an answer that arrived while paxcheck was suspended',
    { tags: 'needs-unix-tools' },
    async () => {
      const driver = new AdapterProcess(
        ['sh', '-c', `read command; echo '${HELLO}'; exec sleep 60`],
        {
          startTimeout: 1000,
        },
      );
      try {
        const hello = driver.start();
        // Block this process while the clock advances, as Ctrl-Z followed by `fg` would.
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000);
        expect(await hello).toMatchObject({ version: 1 });
      } finally {
        await driver.close();
      }
    },
  );

  test.each<[string, string, RegExp]>([
    [
      'a name that nothing has',
      resolvePath('no-such-program'),
      /the program ".*no-such-program".* was not found/,
    ],
    [
      'a folder',
      resolvePath('../../../conformance/adapters'),
      /".*adapters" is not an executable file/,
    ],
    [
      'a file that may not be executed',
      resolvePath('driver.ts'),
      /".*driver.ts" is not an executable file/,
    ],
    ['no name at all', '', /cannot be starte[^]*empty/],
  ])('reports ADAPTER_NOT_FOUND if the command is %s', async (_, program, message) => {
    expect(await runSession([program])).toMatchObject({
      code: 'ADAPTER_NOT_FOUND',
      message: expect.stringMatching(message),
      hint: expect.stringContaining('after --'),
    });
  });

  const isLinux = process.platform === 'linux';
  test.runIf(isLinux).each<[string, string]>([
    ['goes on', ''],
    ['ends', 'process.exit(0)'],
  ])(
    'kills, without hanging, a child that left the process group with its pipes open while the adapter %s',
    async (_, followUpCode) => {
      const marker = createMarker();
      const spawnDetachedCode =
        `require('node:child_process').spawn('sh', ['-c', 'sleep 60; exit', ` +
        `'${marker}'], { detached: true, stdio: 'inherit' }).unref()`;
      const detachingAdapter = [
        process.execPath,
        '-e',
        `process.stdin.once('data', () => { ${spawnDetachedCode}; ` +
          `console.log('${HELLO}'); ${followUpCode} }); process.stdin.resume()`,
      ];
      const driver = new AdapterProcess(detachingAdapter, { startTimeout: 40_000 });
      await driver.start();
      await waitUntil(() => processesWith(marker).length > 0);
      await driver.close();
      await waitUntil(() => processesWith(marker).length === 0);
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
  ])('rejects an answer that is nested too deeply: %s', async (_, answer) => {
    const error = await runSession([
      process.execPath,
      '-e',
      `process.stdin.once('data', () => ` +
        `console.log('${answer.length < 1000 ? answer : ''}' || ` +
        `'{"id":1,"version":' + '['.repeat(200000) + ']'.repeat(200000) + '}')); ` +
        'process.stdin.resume()',
    ]);
    expect(error).toMatchObject({
      code: 'ADAPTER_INVALID_ANSWER',
      message: expect.stringContaining('nested more than 64 levels deep'),
    });
  });

  test(
    'reports an adapter that exits between two commands or closes its input',
    { tags: 'needs-unix-tools' },
    async () => {
      const adapterRunningAfterHello = (code: string): string[] => [
        process.execPath,
        '-e',
        `process.stdin.once('data', () => { console.log('${HELLO}'); ${code} })`,
      ];
      expect(await runSession(adapterRunningAfterHello('process.exit(0)'))).toMatchObject({
        code: 'ADAPTER_EXITED',
        message: expect.stringContaining('exited with code 0'),
      });
      expect(
        await runSession(['sh', '-c', `read command; exec 0<&-; echo '${HELLO}'; exec sleep 60`]),
      ).toMatchObject({
        code: 'ADAPTER_EXITED',
        message: expect.stringContaining('closed its input'),
      });
    },
  );

  test(
    'tells silent failures apart by how the process ended',
    { tags: 'needs-unix-tools' },
    async () => {
      const signatures: string[] = [];
      for (const ending of ['exit 3', 'exit 3', 'kill -TERM $$', 'kill -KILL $$']) {
        const script = `read hello; echo '${HELLO}'; read init; ${ending}`;
        signatures.push(signatureOf((await runSession(['sh', '-c', script]))!));
      }
      expect(signatures.map((signature) => signatures.indexOf(signature))).toEqual([0, 0, 2, 3]);
    },
  );

  test('reports an error answer, an unsupported protocol version and a non-object answer', async () => {
    const adapterAnswering = (answer: string): string[] => [
      process.execPath,
      '-e',
      `process.stdin.once('data', () => console.log('${answer}')); process.stdin.resume()`,
    ];
    expect(
      await runSession(adapterAnswering('{"id":1,"error":{"message":"no licence"}}')),
    ).toMatchObject({
      code: 'ADAPTER_ERROR',
      message: expect.stringContaining('no licence'),
    });
    expect(
      await runSession(
        adapterAnswering('{"id":1,"version":2,"implementation":{"name":"n"},"roles":["acceptor"]}'),
      ),
    ).toMatchObject({
      code: 'ADAPTER_INVALID_ANSWER',
      message: expect.stringContaining('version 2'),
    });
    expect(await runSession(adapterAnswering('[1]'))).toMatchObject({ code: 'ADAPTER_GARBAGE' });
  });
});

describe('cleanup of adapter processes and temporary folders', () => {
  const spawnDrive = (args: readonly string[], tempDir: string) =>
    startPaxcheck(['drive', ...args], { env: { [tempVariableName()]: tempDir } });
  const leftoverFolders = (tempDir: string): string[] =>
    readdirSync(tempDir).filter((name) => name.startsWith('paxcheck-'));

  test.concurrent.each(['SIGINT', 'SIGTERM'] as const)(
    'leaves no processes, forked or not, and no folders after %s during a run',
    { tags: 'needs-unix-tools' },
    async (signal) => {
      const [marker, tempDir] = [createMarker(), temporaryFolder()];
      const driveProcess = spawnDrive(
        ['--length', '8', '--', ...misbehavingAdapter('fork', '--mark', marker)],
        tempDir,
      );
      const exitSignal = new Promise<NodeJS.Signals | null>((resolve) =>
        driveProcess.once('exit', (_code, receivedSignal) => resolve(receivedSignal)),
      );
      // Three processes have the marker: paxcheck, the adapter and the adapter's child.
      await waitUntil(
        () => processesWith(marker).length === 3 && leftoverFolders(tempDir).length === 1,
      );
      driveProcess.kill(signal);
      expect(await exitSignal).toBe(signal);
      await waitUntil(() => processesWith(marker).length === 0);
      expect(leftoverFolders(tempDir)).toEqual([]);
    },
  );

  test(
    'leaves no hanging adapter, forked process or folder after SIGKILL',
    { tags: 'needs-unix-tools' },
    async () => {
      const [marker, tempDir] = [createMarker(), temporaryFolder('driver test-')];
      const readyFile = join(tempDir, 'asked');
      const hangingAdapter = [
        'sh',
        '-c',
        `trap '' HUP TERM; read command; sleep 300 & : >"$1"; sleep 300; exit`,
        marker,
        readyFile,
      ];
      const driveProcess = spawnDrive(['--start-timeout', '300', '--', ...hangingAdapter], tempDir);
      // Wait for a file rather than counting processes, because a forked child shows paxcheck's
      // command line until it calls exec.
      await waitUntil(() => existsSync(readyFile));
      expect(leftoverFolders(tempDir)).toHaveLength(1);
      driveProcess.kill('SIGKILL');
      await waitUntil(
        () => processesWith(marker).length === 0 && leftoverFolders(tempDir).length === 0,
      );
    },
  );

  test("escapes terminal control codes in an adapter's error message and truncates it", async () => {
    const tempDir = temporaryFolder();
    const driveProcess = spawnDrive(
      [
        '--',
        process.execPath,
        '-e',
        `process.stdin.once('data', () => console.log(JSON.stringify({ id: 1, error: { ` +
          `message: '\\x1b[2J' + 'm'.repeat(500_000) } }))); process.stdin.resume()`,
      ],
      tempDir,
    );
    let stderr = '';
    driveProcess.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    expect(await new Promise((resolve) => driveProcess.once('close', resolve))).toBe(4);
    expect(stderr).toContain('answered hello with an error: \\u001b[2Jmmm');
    expect(stderr.length).toBeLessThan(10_000);
  });

  test.concurrent(
    'exits with code 4 and one message, leaving nothing behind, if the adapter hangs',
    { tags: 'needs-unix-tools' },
    async () => {
      const [marker, tempDir] = [createMarker(), temporaryFolder()];
      const driveProcess = spawnDrive(
        ['--timeout', '0.5', '--', ...misbehavingAdapter('hang', '--mark', marker)],
        tempDir,
      );
      let stderr = '';
      driveProcess.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
      expect(await new Promise((resolve) => driveProcess.once('close', resolve))).toBe(4);
      expect(stderr).toMatch(
        /The adapter did not answer deliver .*in the first test.*\[ADAPTER_TIMEOUT\]\n {2}hint: /,
      );
      expect(stderr).toContain('last command: {"id":3,"command":"deliver"');
      expect(processesWith(marker)).toEqual([]);
      expect(leftoverFolders(tempDir)).toEqual([]);
    },
  );
});
