import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { DriveAnswer, DriveCaps } from '../trace/wire/wire.js';
import type { Input } from './acceptor/alphabet.js';
import { Driver } from './adapter/driver.js';
import { DriverError } from './adapter/error.js';
import type { AcceptorReport, DriveOptions } from './drive.js';
import { driveCommandLine, driveRoleCommandLine } from './drive.js';
import { openSubject } from './acceptor/acceptor.js';
import { namedDisks } from './adapter/temp-folder.js';

const SLOW = process.env.PAXCHECK_SLOW === 'all';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

/** A correct acceptor in memory, that claims what it is told to; `wrong` is what it does instead of the answer to delivery `at`. `held` is what it would answer. */
const adapter = (caps: DriveCaps, wrong = '', at = 0): string[] => [
  process.execPath,
  '-e',
  `
  const disks = new Map();
  let dir, state, delivered = 0;
  const say = (line) => process.stdout.write(line + '\\n');
  const load = () => { state = structuredClone(disks.get(dir) ?? { promised: 0, votes: [] }); };
  const answers = {
    hello: () => ({ version: 1, implementation: { name: 'plain' }, roles: ['acceptor'], caps: ${JSON.stringify({ pipelining: true, ...caps })} }),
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
    if (command.command === 'deliver' && ++delivered === ${at}) { ${wrong} }
    else say(JSON.stringify(held));
  });`,
];

const P = (ballot: number): Input => ({ kind: 'prepare', ballot });
const A = (ballot: number, value: number): Input => ({ kind: 'accept', ballot, value });
const INPUTS = [P(1), A(1, 0), P(2), A(2, 1), P(3)];

/** What is said, and what it ends with. */
interface Told {
  readonly lines: readonly string[];
  readonly error: Pick<DriverError, 'code' | 'message' | 'command' | 'stderr' | 'hint'> | null;
}

async function converse(command: readonly string[], lockStep: boolean): Promise<Told> {
  const lines: string[] = [];
  const driver = new Driver(command, {
    startTimeout: 40_000,
    timeout: 3000,
    maxBytes: 4096,
    lockStep,
    record: (line) => lines.push(JSON.stringify(line)),
  });
  try {
    const subject = await openSubject(driver, namedDisks(), { ballots: 3, values: 2, seed: 1 });
    for (let round = 0; round < 2; round++) {
      await subject.fresh(INPUTS);
      for (const input of INPUTS) await subject.give(input);
    }
    return { lines, error: null };
  } catch (thrown) {
    if (!(thrown instanceof DriverError)) throw thrown;
    const { code, message, command: last, stderr, hint } = thrown;
    return {
      lines,
      error: {
        code,
        message,
        ...(last !== undefined && { command: last }),
        stderr,
        hint,
      } as Told['error'],
    };
  } finally {
    await driver.close();
  }
}

describe('pipelining: commands are sent before the last one is answered', () => {
  test.concurrent(
    'five commands arrive before the first one is answered; without the claim one does',
    async () => {
      // Answers nothing until so many commands have come.
      const patient = (caps: DriveCaps): string[] => [
        process.execPath,
        '-e',
        `
      const held = [];
      require('node:readline').createInterface({ input: process.stdin }).on('line', (text) => {
        const { id, command } = JSON.parse(text);
        if (command === 'hello') console.log(JSON.stringify({ id, version: 1, implementation: { name: 'patient' }, roles: ['acceptor'], caps: ${JSON.stringify(caps)} }));
        else held.push(JSON.stringify({ id, ...(command === 'init' ? { ok: true } : { out: [] }) }));
        if (held.length === 1 + ${INPUTS.length}) console.log(held.splice(0).join('\\n'));
      });`,
      ];
      expect((await converse(patient({ pipelining: true }), false)).error).toBeNull();
      const waited = { code: 'ADAPTER_TIMEOUT', command: expect.stringContaining('"init"') };
      const driver = new Driver(patient({}), { startTimeout: 1500 });
      const subject = await openSubject(driver, namedDisks(), { ballots: 3, values: 2, seed: 1 });
      await expect(subject.fresh(INPUTS)).rejects.toMatchObject(waited);
      await driver.close();
    },
  );

  const inTheMiddle: readonly [string, string][] = [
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
  test.concurrent.each(SLOW ? inTheMiddle : inTheMiddle.slice(0, 3))(
    'an adapter that %s in the middle: the same error and the same lines as in lock-step',
    async (_, wrong) => {
      const command = adapter({}, wrong, 3);
      const [ahead, lockStep] = await Promise.all([
        converse(command, false),
        converse(command, true),
      ]);
      // The hint alone knows of pipelining.
      expect({ ...ahead, error: ahead.error && { ...ahead.error, hint: '' } }).toEqual({
        ...lockStep,
        error: lockStep.error && { ...lockStep.error, hint: '' },
      });
      expect(lockStep.error === null).toBe(
        lockStep.lines.length === 2 + 2 * 2 * (1 + INPUTS.length),
      );
      if (lockStep.error?.code === 'ADAPTER_TIMEOUT')
        expect(ahead.error?.hint).toContain('claims pipelining');
      expect(lockStep.error?.hint ?? '').not.toContain('pipelining');
    },
  );

  test.concurrent(
    'an adapter that leaves an answer out is found out by the next one, and the same command is blamed',
    async () => {
      const command = adapter({}, '', 3);
      const [ahead, lockStep] = await Promise.all([
        converse(command, false),
        converse(command, true),
      ]);
      expect(ahead.lines).toEqual(lockStep.lines);
      expect(ahead.error).toMatchObject({
        code: 'ADAPTER_WRONG_ID',
        message: 'the adapter answered with id 6 to command 5 (deliver)',
        command: lockStep.error!.command,
      });
      expect(lockStep.error).toMatchObject({ code: 'ADAPTER_TIMEOUT' });
    },
  );

  test.concurrent(
    'an answer that is there before its command was sent is none, even with the right id',
    async () => {
      const guessing = adapter(
        { pipelining: false },
        'say(JSON.stringify(held)); say(JSON.stringify({ id: held.id + 1, out: [] }))',
        1,
      );
      const driver = new Driver(guessing);
      try {
        const subject = await openSubject(driver, namedDisks(), { ballots: 3, values: 2, seed: 1 });
        await subject.fresh();
        await subject.give(P(1));
        // Until both lines are there for certain.
        await new Promise((resolve) => setTimeout(resolve, 200));
        await expect(subject.give(P(2))).rejects.toMatchObject({
          code: 'ADAPTER_WRONG_ID',
          message: 'the adapter answered command 4 (deliver) before it was sent',
        });
      } finally {
        await driver.close();
      }
    },
  );

  test.concurrent('what was sent ahead must be what is called for', async () => {
    const driver = new Driver(adapter({}));
    try {
      await driver.start();
      driver.ahead([{ command: 'persist' }, { command: 'crash' }]);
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

describe('pipelining: a suite says the same as in lock-step, word for word', () => {
  const small: DriveOptions = {
    timeout: 20_000,
    startTimeout: 40_000,
    length: 3,
    ballots: 2,
    walks: { count: 5, length: 24 },
  };

  async function both(
    command: readonly string[],
    options: DriveOptions = small,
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
    const [ahead, lockStep] = [await run(false), await run(true)];
    expect(ahead).toEqual(lockStep);
    expect(ahead.lines.length).toBeGreaterThan(50);
    return ahead.report;
  }

  test.each<readonly [string, DriveCaps, Partial<AcceptorReport['bounds']>]>([
    ...(SLOW
      ? ([
          ['no restarts', {}, { restarts: 'none' }],
          ['crash', { crash: true }, { restarts: 'crash' }],
        ] as const)
      : []),
    ['crash, and state asked for after each', { crash: true, state: true }, { restarts: 'crash' }],
  ])('a correct acceptor: %s', async (_, caps, bounds) => {
    expect(
      await both(adapter(caps), { ...small, length: process.env.PAXCHECK_SLOW ? 3 : 2 }),
    ).toMatchObject({ verdict: 'conforms', bounds });
  });

  test.runIf(SLOW)('restarts that are a SIGKILL and a new process', async () => {
    const report = await both(
      [process.execPath, path('../../conformance/adapters/javascript/acceptor.mjs')],
      {
        ...small,
        length: 2,
        restartLength: 3,
        ballots: 1,
        values: 1,
        walks: { count: 1, length: 4 },
      },
    );
    expect(report).toMatchObject({ verdict: 'conforms', bounds: { restarts: 'kill' } });
  });

  test('one that answers one call otherwise is not deterministic', async () => {
    expect(
      await both(adapter({}, 'say(JSON.stringify({ id: held.id, out: [] }))', 40)),
    ).toMatchObject({ verdict: 'inconclusive', nondeterministic: { inputs: expect.any(Array) } });
  });

  test.runIf(SLOW)('one that forgets its votes in a crash is unsafe', async () => {
    const forgetful = adapter({ crash: true }).map((text) =>
      text.replace(
        'structuredClone(disks.get(dir) ?? { promised: 0, votes: [] })',
        '{ promised: disks.get(dir)?.promised ?? 0, votes: [] }',
      ),
    );
    expect(await both(forgetful)).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'restart-remembers' },
    });
  });

  const withoutPython = spawnSync('python3', ['-c', '']).status !== 0;
  test.runIf(SLOW && !withoutPython)('the adapter in Python, in the whole suite', async () => {
    expect(
      await both(['python3', path('../../conformance/adapters/python/acceptor.py')], {
        timeout: 20_000,
        startTimeout: 40_000,
      }),
    ).toMatchObject({ verdict: 'conforms' });
  });

  test.each([
    ['leader', 1] as const,
    ...(process.env.PAXCHECK_SLOW ? [['learner', 3] as const] : []),
  ])('a %s: the same report and the same lines', async (role, length) => {
    const run = async (lockStep: boolean) => {
      const lines: string[] = [];
      const report = await driveRoleCommandLine(
        role,
        [process.execPath, path(`../../conformance/adapters/javascript/${role}.mjs`)],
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
    const ahead = await run(false);
    expect(ahead).toEqual(await run(true));
    expect(ahead.report.verdict).toBe('conforms');
    expect(ahead.lines.join()).toContain('"pipelining":true');
  });
});
