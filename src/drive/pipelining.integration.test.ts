import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { DriveAnswer, DriveCaps } from '../trace/wire/wire.js';
import { openAcceptorSubject } from './acceptor/acceptor.js';
import type { Input } from './acceptor/alphabet.js';
import { AdapterProcess } from './adapter/driver.js';
import { DriverError } from './adapter/error.js';
import { createNameOnlyDisks } from './adapter/temp-folder.js';
import {
  type AcceptorReport,
  type DriveOptions,
  driveCommandLine,
  driveRoleCommandLine,
} from './drive.js';

const RUN_ALL_SLOW_TESTS = process.env.PAXCHECK_SLOW === 'all';

const resolvePath = (relativePath: string): string =>
  fileURLToPath(new URL(relativePath, import.meta.url));

/**
 * Returns the command for a correct in-memory acceptor that declares the capabilities `caps`. At
 * the delivery numbered `faultyDeliveryNumber`, the acceptor runs `faultCode` instead of answering.
 * That code can read the correct answer from the variable `held`.
 */
const adapterCommand = (caps: DriveCaps, faultCode = '', faultyDeliveryNumber = 0): string[] => [
  process.execPath,
  '-e',
  `
  const disks = new Map();
  let dir, state, delivered = 0;
  const say = (line) => process.stdout.write(line + '\\n');
  const load = () => { state = structuredClone(disks.get(dir) ?? { promised: 0, votes: [] }); };
  const answers = {
    hello: () => ({ version: 1, implementation: { name: 'plain' }, roles: ['acceptor'], caps: \
${JSON.stringify({ pipelining: true, ...caps })} }),
    init: (command) => { dir = command.dir; load(); return { ok: true }; },
    crash: () => { state = undefined; return { ok: true }; },
    state: () => ({ state: { votes: state.votes } }),
    deliver: ({ message: { kind, ballot, value } }) => {
      if (kind === 'prepare' ? ballot <= state.promised : ballot < state.promised) return { out: [{ kind: 'nack', ballot, of: kind }] };
      const { votes } = state;
      state = { promised: ballot, votes: kind === 'accept' ? [{ ballot, value }] : votes };
      disks.set(dir, structuredClone(state));
      return { out: [kind === 'accept' ? { kind: 'accepted', ballot, value } : { kind: 'promise', ballot, votes }] };
    },
  };
  let broken = false;
  require('node:readline').createInterface({ input: process.stdin }).on('line', (text) => {
    if (broken) return;
    const command = JSON.parse(text);
    const held = { id: command.id, ...(answers[command.command]?.(command) ?? { unsupported: true }) };
    if (command.command === 'deliver' && ++delivered === ${faultyDeliveryNumber}) { ${faultCode} }
    else say(JSON.stringify(held));
  });`,
];

const prepare = (ballot: number): Input => ({ kind: 'prepare', ballot });
const accept = (ballot: number, value: number): Input => ({ kind: 'accept', ballot, value });
const INPUTS = [prepare(1), accept(1, 0), prepare(2), accept(2, 1), prepare(3)];

/** The transcript of a session with an adapter, and the error that ended it, if any. */
interface SessionResult {
  readonly lines: readonly string[];
  readonly error: Pick<DriverError, 'code' | 'message' | 'command' | 'stderr' | 'hint'> | null;
}

async function runSession(command: readonly string[], lockStep: boolean): Promise<SessionResult> {
  const lines: string[] = [];
  const driver = new AdapterProcess(command, {
    startTimeout: 40_000,
    timeout: 3000,
    maxBytes: 4096,
    lockStep,
    record: (line) => lines.push(JSON.stringify(line)),
  });
  try {
    const subject = await openAcceptorSubject(driver, createNameOnlyDisks('memory'), {
      ballots: 3,
      values: 2,
      seed: 1,
    });
    for (let round = 0; round < 2; round++) {
      await subject.startFresh(INPUTS);
      for (const input of INPUTS) await subject.sendInput(input);
    }
    return { lines, error: null };
  } catch (thrownError) {
    if (!(thrownError instanceof DriverError)) throw thrownError;
    const { code, message, command: lastCommand, stderr, hint } = thrownError;
    return {
      lines,
      error: {
        code,
        message,
        ...(lastCommand !== undefined && { command: lastCommand }),
        stderr,
        hint,
      } as SessionResult['error'],
    };
  } finally {
    await driver.close();
  }
}

describe('pipelining: sending commands before the previous answer arrives', () => {
  test.concurrent('sends five commands ahead only if the adapter declares pipelining', async () => {
    // This adapter withholds its answers until `init` and all inputs have arrived.
    const bufferingAdapter = (caps: DriveCaps): string[] => [
      process.execPath,
      '-e',
      `
      const held = [];
      require('node:readline').createInterface({ input: process.stdin }).on('line', (text) => {
        const { id, command } = JSON.parse(text);
        if (command === 'hello') console.log(JSON.stringify({ id, version: 1, implementation: { \
name: 'patient' }, roles: ['acceptor'], caps: ${JSON.stringify(caps)} }));
        else held.push(JSON.stringify({ id, ...(command === 'init' ? { ok: true } : { out: [] }) }));
        if (held.length === 1 + ${INPUTS.length}) console.log(held.splice(0).join('\\n'));
      });`,
    ];
    expect((await runSession(bufferingAdapter({ pipelining: true }), false)).error).toBeNull();
    const timeoutError = { code: 'ADAPTER_TIMEOUT', command: expect.stringContaining('"init"') };
    const driver = new AdapterProcess(bufferingAdapter({}), { startTimeout: 1500 });
    const subject = await openAcceptorSubject(driver, createNameOnlyDisks('memory'), {
      ballots: 3,
      values: 2,
      seed: 1,
    });
    await expect(subject.startFresh(INPUTS)).rejects.toMatchObject(timeoutError);
    await driver.close();
  });

  const midRunFaults: readonly [string, string][] = [
    ['hangs', 'broken = true'],
    ['ends', 'process.stderr.write("out of cheese"); process.exit(3)'],
    ['ends with its answer', 'say(JSON.stringify(held)); process.exit(0)'],
    [
      'closes its output',
      'broken = true; require("node:fs").closeSync(1); setInterval(() => {}, 1000)',
    ],
    ['answers with another id', 'say(JSON.stringify({ ...held, id: held.id + 1 }))'],
    ['answers twice', 'say(JSON.stringify(held)); say(JSON.stringify(held))'],
    ['writes half a line', 'broken = true; process.stdout.write(JSON.stringify(held))'],
    ['writes what is not JSON', 'say("[info] hello"); say(JSON.stringify(held))'],
    ['writes what is not UTF-8', 'process.stdout.write(Buffer.from([0x22, 0xff, 0x22, 0x0a]))'],
    ['writes an endless line', 'broken = true; process.stdout.write("x".repeat(100_000))'],
    [
      'gives an answer that is too long',
      'say(JSON.stringify({ ...held, out: [] }) + " ".repeat(4096))',
    ],
    ['answers error', 'say(JSON.stringify({ id: held.id, error: { message: "no licence" } }))'],
    ['answers as to init', 'say(JSON.stringify({ id: held.id, ok: true }))'],
    ['does not support it', 'say(JSON.stringify({ id: held.id, unsupported: true }))'],
    ['skips it', 'say(JSON.stringify({ id: held.id, skip: { reason: "unexpected" } }))'],
  ];
  test.concurrent.each(RUN_ALL_SLOW_TESTS ? midRunFaults : midRunFaults.slice(0, 3))(
    'reports the same error and transcript as in lock-step for an adapter that %s mid-run',
    async (_, faultCode) => {
      const command = adapterCommand({}, faultCode, 3);
      const [pipelinedResult, lockStep] = await Promise.all([
        runSession(command, false),
        runSession(command, true),
      ]);
      // The sessions with and without pipelining may differ only in the hint text of the adapter
      // error.
      expect({
        ...pipelinedResult,
        error: pipelinedResult.error && { ...pipelinedResult.error, hint: '' },
      }).toEqual({
        ...lockStep,
        error: lockStep.error && { ...lockStep.error, hint: '' },
      });
      expect(lockStep.error === null).toBe(
        lockStep.lines.length === 2 + 2 * 2 * (1 + INPUTS.length),
      );
      if (lockStep.error?.code === 'ADAPTER_TIMEOUT')
        expect(pipelinedResult.error?.hint).toContain('declares caps.pipelining');
      expect(lockStep.error?.hint ?? '').not.toContain('pipelining');
    },
  );

  test.concurrent("detects an omitted answer from the next answer's id and blames the same command as in lock-step", async () => {
    const command = adapterCommand({}, '', 3);
    const [pipelinedResult, lockStep] = await Promise.all([
      runSession(command, false),
      runSession(command, true),
    ]);
    expect(pipelinedResult.lines).toEqual(lockStep.lines);
    expect(pipelinedResult.error).toMatchObject({
      code: 'ADAPTER_WRONG_ID',
      message: 'The adapter answered with id 6 to command 5 (deliver)',
      command: lockStep.error!.command,
    });
    expect(lockStep.error).toMatchObject({ code: 'ADAPTER_TIMEOUT' });
  });

  test.concurrent('rejects an answer that arrives before its command was sent, even with the right id', async () => {
    const prematureAdapter = adapterCommand(
      { pipelining: false },
      'say(JSON.stringify(held)); say(JSON.stringify({ id: held.id + 1, out: [] }))',
      1,
    );
    const driver = new AdapterProcess(prematureAdapter);
    try {
      const subject = await openAcceptorSubject(driver, createNameOnlyDisks('memory'), {
        ballots: 3,
        values: 2,
        seed: 1,
      });
      await subject.startFresh();
      await subject.sendInput(prepare(1));
      // Wait until both the real answer and the premature answer have arrived.
      await new Promise((resolve) => setTimeout(resolve, 200));
      await expect(subject.sendInput(prepare(2))).rejects.toMatchObject({
        code: 'ADAPTER_WRONG_ID',
        message: 'The adapter answered command 4 (deliver) before it was sent',
      });
    } finally {
      await driver.close();
    }
  });

  test.concurrent('throws if a call differs from the command that was sent ahead', async () => {
    const driver = new AdapterProcess(adapterCommand({}));
    try {
      await driver.start();
      driver.sendAhead([{ command: 'persist' }, { command: 'crash' }]);
      expect(await driver.call({ command: 'persist' })).toEqual({
        id: 2,
        unsupported: true,
      } satisfies DriveAnswer);
      await expect(driver.call({ command: 'state' })).rejects.toThrow('was sent ahead');
    } finally {
      await driver.close();
    }
  });
});

describe('pipelining: suite results are identical to lock-step', () => {
  const smallBounds: DriveOptions = {
    timeout: 20_000,
    startTimeout: 40_000,
    length: 3,
    ballots: 2,
    walks: { count: 5, length: 24 },
  };

  async function runInBothModes(
    command: readonly string[],
    options: DriveOptions = smallBounds,
  ): Promise<AcceptorReport> {
    const run = async (lockStep: boolean): Promise<{ report: AcceptorReport; lines: string[] }> => {
      const lines: string[] = [];
      return {
        report: await driveCommandLine(command, {
          ...options,
          lockStep,
          transcript: (line) => lines.push(line),
        }),
        lines,
      };
    };
    const [pipelinedResult, lockStep] = [await run(false), await run(true)];
    expect(pipelinedResult).toEqual(lockStep);
    expect(pipelinedResult.lines.length).toBeGreaterThan(50);
    return pipelinedResult.report;
  }

  test.each<readonly [string, DriveCaps, Partial<AcceptorReport['bounds']>]>([
    ...(RUN_ALL_SLOW_TESTS
      ? ([
          ['no restarts', {}, { restarts: 'none' }],
          ['crash', { crash: true }, { restarts: 'crash' }],
        ] as const)
      : []),
    ['crash, and state asked for after each', { crash: true, state: true }, { restarts: 'crash' }],
  ])('passes a correct acceptor: %s', async (_, caps, bounds) => {
    expect(
      await runInBothModes(adapterCommand(caps), {
        ...smallBounds,
        length: 3,
      }),
    ).toMatchObject({ verdict: 'conforms', bounds });
  });

  test.runIf(RUN_ALL_SLOW_TESTS)('passes an acceptor that is restarted by SIGKILL', async () => {
    const report = await runInBothModes(
      [process.execPath, resolvePath('../../conformance/adapters/javascript/acceptor.mjs')],
      {
        ...smallBounds,
        length: 2,
        restartLength: 3,
        ballots: 1,
        values: 1,
        walks: { count: 1, length: 4 },
      },
    );
    expect(report).toMatchObject({ verdict: 'conforms', bounds: { restarts: 'kill' } });
  });

  test('reports an acceptor with one deviating answer as nondeterministic', async () => {
    expect(
      await runInBothModes(adapterCommand({}, 'say(JSON.stringify({ id: held.id, out: [] }))', 40)),
    ).toMatchObject({ verdict: 'inconclusive', nondeterministic: { inputs: expect.any(Array) } });
  });

  test.runIf(RUN_ALL_SLOW_TESTS)(
    'reports an acceptor that forgets its votes in a crash as unsafe',
    async () => {
      const voteLosingAdapter = adapterCommand({ crash: true }).map((text) =>
        text.replace(
          'structuredClone(disks.get(dir) ?? { promised: 0, votes: [] })',
          '{ promised: disks.get(dir)?.promised ?? 0, votes: [] }',
        ),
      );
      expect(await runInBothModes(voteLosingAdapter)).toMatchObject({
        verdict: 'unsafe',
        symptom: { rule: 'restart-remembers' },
      });
    },
  );

  const isPythonMissing = spawnSync('python3', ['-c', '']).status !== 0;
  test.runIf(RUN_ALL_SLOW_TESTS && !isPythonMissing)(
    'passes the Python adapter in the full suite',
    async () => {
      expect(
        await runInBothModes(
          ['python3', resolvePath('../../conformance/adapters/python/acceptor.py')],
          {
            timeout: 20_000,
            startTimeout: 40_000,
          },
        ),
      ).toMatchObject({ verdict: 'conforms' });
    },
  );

  test.each([['leader', 1] as const, ['learner', 3] as const])(
    'gives the same report and transcript for a %s',
    async (role, length) => {
      const run = async (lockStep: boolean) => {
        const lines: string[] = [];
        const report = await driveRoleCommandLine(
          role,
          [process.execPath, resolvePath(`../../conformance/adapters/javascript/${role}.mjs`)],
          {
            timeout: 20_000,
            startTimeout: 40_000,
            length,
            lockStep,
            transcript: (line) => lines.push(line),
          },
        );
        return { report, lines };
      };
      const pipelinedResult = await run(false);
      expect(pipelinedResult).toEqual(await run(true));
      expect(pipelinedResult.report.verdict).toBe('conforms');
      expect(pipelinedResult.lines.join()).toContain('"pipelining":true');
    },
  );
});
