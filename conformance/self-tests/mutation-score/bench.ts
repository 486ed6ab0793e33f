/**
 * `npm run bench:drive`: measures the overhead of `drive` per adapter call, compared with
 * exchanging the same lines directly.
 */
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Alphabet } from '../../../src/drive/acceptor/alphabet.js';
import type { CommandBody, Connection } from '../../../src/drive/adapter/connection.js';
import { AdapterProcess } from '../../../src/drive/adapter/driver.js';
import { driveCommandLine } from '../../../src/drive/drive.js';
import { INITIAL_ACCEPTOR_CONTEXT, checkAnswer } from '../../../src/drive/acceptor/check-answer.js';
import type { AcceptorModule } from '../../../src/drive/adapter/module/module.js';
import { LocalConnection } from '../../../src/drive/adapter/module/module.js';
import { openAcceptorSubject } from '../../../src/drive/acceptor/acceptor.js';
import type { Disks } from '../../../src/drive/adapter/temp-folder.js';
import {
  createNameOnlyDisks,
  createTemporaryDisks,
} from '../../../src/drive/adapter/temp-folder.js';

const CALL_COUNT = 20_000;
const RUN_COUNT = 3;

/** Minimal adapters that answer every command and do no work. */
const ECHO_ADAPTERS = {
  Python: [
    'python3',
    '-c',
    `
import json, sys
for line in sys.stdin:
    command = json.loads(line)
    name = command["command"]
    answer = {"id": command["id"]}
    if name == "hello":
        answer |= {"version": 1, "implementation": {"name": "echo"}, "roles": ["acceptor"]}
    elif name == "init":
        answer["ok"] = True
    else:
        answer["out"] = []
    print(json.dumps(answer), flush=True)
`,
  ],
  JavaScript: [
    process.execPath,
    '-e',
    `
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, command } = JSON.parse(line);
  const answer = command === 'hello' ? { version: 1, implementation: { name: 'echo' }, roles: ['acceptor'] } \
: command === 'init' ? { ok: true } : { out: [] };
  process.stdout.write(JSON.stringify({ id, ...answer }) + '\\n');
});`,
  ],
} as const;

const median = (numbers: readonly number[]): number =>
  [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)]!;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const alphabet = new Alphabet({
  ballots: 3,
  values: 2,
  includesRestart: false,
  includesPersist: false,
});

/** Returns the JSON command line that the benchmark sends in call number `index`. */
const commandLineAt = (index: number): string => {
  const input = alphabet.inputAt(index % alphabet.inputs.length) as {
    kind: string;
    ballot: number;
    value?: number;
  };
  const body: CommandBody = {
    command: 'deliver',
    message:
      input.kind === 'prepare'
        ? { kind: 'prepare', ballot: input.ballot }
        : { kind: 'accept', ballot: input.ballot, value: 'x' },
  };
  return JSON.stringify({ id: index, ...body });
};

/**
 * The time per call in microseconds: wall-clock time, and this process's CPU time, which depends
 * less on machine load.
 */
interface CallTime {
  readonly wallMicros: number;
  readonly cpuMicros: number;
}

/**
 * Starts timing. The returned function takes the number of calls made and returns the time per
 * call.
 */
function startStopwatch(): (calls: number) => CallTime {
  const [startTime, startCpuUsage] = [performance.now(), process.cpuUsage()];
  return (calls) => {
    const { user, system } = process.cpuUsage(startCpuUsage);
    return {
      wallMicros: ((performance.now() - startTime) * 1000) / calls,
      cpuMicros: (user + system) / calls,
    };
  };
}

/**
 * Measures the baseline cost of an adapter call without `drive`: writes each line to the adapter,
 * then reads and parses the answer. The first line is an untimed warm-up.
 */
async function measureBaseline(
  [program = '', ...args]: readonly string[],
  lines: readonly string[],
): Promise<CallTime> {
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  let [bufferedOutput, onLine] = ['', (_line: string): void => undefined];
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    bufferedOutput += chunk;
    const end = bufferedOutput.indexOf('\n');
    if (end < 0) return;
    const line = bufferedOutput.slice(0, end);
    bufferedOutput = bufferedOutput.slice(end + 1);
    onLine(line);
  });
  const request = (line: string): Promise<unknown> =>
    new Promise((resolve) => {
      onLine = (answer) => resolve(JSON.parse(answer));
      child.stdin.write(`${line}\n`);
    });
  await request(lines[0]!);
  const stopTimer = startStopwatch();
  for (const line of lines.slice(1)) await request(line);
  child.stdin.end();
  return stopTimer(lines.length - 1);
}

/** Measures calls through `drive`, which validates, translates and checks each answer. */
async function measureDriven(connection: Connection, disks: Disks): Promise<CallTime> {
  try {
    const subject = await openAcceptorSubject(connection, disks, {
      ballots: alphabet.ballots,
      values: alphabet.values,
      seed: 1,
    });
    await subject.startFresh();
    const stopTimer = startStopwatch();
    for (let index = 1; index <= CALL_COUNT; index++) {
      const input = alphabet.inputAt(index % alphabet.inputs.length);
      checkAnswer(INITIAL_ACCEPTOR_CONTEXT, input, await subject.sendInput(input), alphabet);
    }
    return stopTimer(CALL_COUNT);
  } finally {
    await connection.close();
    disks.remove();
  }
}

const echoModule: AcceptorModule = { createAcceptor: () => ({ deliver: () => [] }) };

interface Comparison {
  readonly baseline: CallTime;
  readonly throughDrive: CallTime;
}

const medians = (callTimes: readonly CallTime[]): CallTime => ({
  wallMicros: median(callTimes.map(({ wallMicros }) => wallMicros)),
  cpuMicros: median(callTimes.map(({ cpuMicros }) => cpuMicros)),
});

/**
 * Runs the baseline and the `drive` measurement alternately, so that machine load affects both
 * equally. Returns the median of each.
 */
async function measureAlternately(
  runBaseline: () => Promise<CallTime>,
  runDriven: () => Promise<CallTime>,
): Promise<Comparison> {
  const [baselineTimes, drivenTimes]: [CallTime[], CallTime[]] = [[], []];
  for (let run = 0; run < RUN_COUNT; run++) {
    baselineTimes.push(await runBaseline());
    drivenTimes.push(await runDriven());
  }
  return { baseline: medians(baselineTimes), throughDrive: medians(drivenTimes) };
}

const formatCallTime = ({ wallMicros, cpuMicros }: CallTime): string =>
  `${wallMicros.toFixed(1)} us per call (${cpuMicros.toFixed(1)} us of CPU time in this process)`;

const printComparison = (
  name: string,
  { baseline: baselineTime, throughDrive }: Comparison,
): void =>
  print(
    `${name}: direct ${formatCallTime(baselineTime)}, through drive ` +
      `${formatCallTime(throughDrive)}; the overhead is ` +
      `${((throughDrive.wallMicros - baselineTime.wallMicros) / baselineTime.wallMicros).toFixed(2)} ` +
      'times a direct call',
  );

/** Compares the baseline with `drive` on a repeating sequence of calls. */
async function compare(name: string, command: readonly string[]): Promise<void> {
  const lines = Array.from({ length: CALL_COUNT + 1 }, (_, index) => commandLineAt(index));
  printComparison(
    `${name}, echo adapter`,
    await measureAlternately(
      () => measureBaseline(command, lines),
      () => measureDriven(new AdapterProcess(command), createTemporaryDisks()),
    ),
  );
}

/**
 * Compares two timings: a full test suite run, which includes learning the acceptor's state machine
 * and model-checking it, and sending the same commands directly to the adapter.
 */
async function compareSuite(name: string, command: readonly string[]): Promise<void> {
  const transcriptLines: string[] = [];
  await driveCommandLine(command, { transcript: (line) => transcriptLines.push(line) });
  const sentLines = transcriptLines.flatMap((line) =>
    line.startsWith('{"command"')
      ? [JSON.stringify((JSON.parse(line) as { command: unknown }).command)]
      : [],
  );
  const runBaseline = async (): Promise<CallTime> => {
    const disks = createTemporaryDisks();
    const lines = sentLines.map((line) => line.replace('DISK', disks.root));
    for (const disk of new Set(
      sentLines.flatMap((line) => /"DISK\/([^"]*)"/.exec(line)?.[1] ?? []),
    ))
      mkdirSync(join(disks.root, disk));
    const callTime = await measureBaseline(command, lines);
    disks.remove();
    return callTime;
  };
  for (const lockStep of [true, false]) {
    const runDriven = async (): Promise<CallTime> => {
      const stopTimer = startStopwatch();
      await driveCommandLine(command, { lockStep });
      return stopTimer(sentLines.length);
    };
    printComparison(
      `${name}, full suite of ${sentLines.length.toLocaleString('en')} ` +
        `calls, ${lockStep ? 'in lock-step' : 'pipelined'}`,
      await measureAlternately(runBaseline, runDriven),
    );
  }
}

const isInstalled = ([program = '']: readonly string[]): boolean =>
  spawnSync(program, ['--version']).error === undefined;

for (const [name, command] of Object.entries(ECHO_ADAPTERS)) {
  if (isInstalled(command)) await compare(name, command);
  else print(`${name}: skipped, because ${command[0]} is not installed`);
}
const inProcessTimes: CallTime[] = [];
for (let run = 0; run < RUN_COUNT; run++)
  inProcessTimes.push(
    await measureDriven(new LocalConnection(echoModule, 'echo'), createNameOnlyDisks()),
  );
print(`in-process module: ${formatCallTime(medians(inProcessTimes))} through drive`);
if (isInstalled(ECHO_ADAPTERS.Python))
  await compareSuite('Python', [
    'python3',
    fileURLToPath(new URL('../../adapters/python/acceptor.py', import.meta.url)),
  ]);
