/**
 * Benchmark tasks that only paxcheck can run: short commands dominated by start-up time,
 * `paxcheck drive` with correct adapters, and the other commands on small and large inputs.
 */

import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeLogs } from './log-files.js';
import { type PaxcheckBuild, UNSAFE_EXIT_CODE } from './peers/paxcheck.js';
import type { Contender } from './peers/peers.js';
import type { BenchTask } from './task.js';

const MODE = 'as it comes';

/**
 * Creates a benchmark task for one CLI command. `args` builds the arguments from the checkout's
 * root folder. The first output line must contain `expectedWord`.
 */
const commandTask = (
  builds: readonly PaxcheckBuild[],
  id: string,
  title: string,
  args: (root: string) => string[],
  expectedWord: string,
  exitCode = 0,
): BenchTask => ({
  id,
  title,
  unit: 'answers',
  right: { count: 1 },
  contenders: builds.map(({ name, main, root }): Contender => ({
    who: name,
    mode: MODE,
    prepare: async () => ({
      command: process.execPath,
      args: [main, ...args(root)],
      exitCode,
      parseOutput: (output) =>
        output.split('\n')[0]!.includes(`${expectedWord}: `) ? { count: 1 } : undefined,
    }),
  })),
});

export const startupTasks = (builds: readonly PaxcheckBuild[]): BenchTask[] => [
  commandTask(builds, 'help', 'the list of commands', () => ['--help'], 'Usage'),
  commandTask(
    builds,
    'check',
    'a short trace with one violation, including its safety impact',
    (root) => ['check', join(root, 'docs/examples/run.ndjson')],
    'unsafe',
    UNSAFE_EXIT_CODE,
  ),
];

const ADAPTERS = {
  acceptor: 'acceptor.mjs',
  leader: 'leader.mjs',
  learner: 'learner.mjs',
  cluster: 'node.mjs',
};

export const driveTasks = (builds: readonly PaxcheckBuild[]): BenchTask[] =>
  Object.entries(ADAPTERS).map(([role, file]) =>
    commandTask(
      builds,
      `drive-${role}`,
      `a correct ${role} in JavaScript`,
      (root) => [
        'drive',
        '--role',
        role,
        '--',
        process.execPath,
        join(root, 'conformance/adapters/javascript', file),
      ],
      'conforms',
    ),
  );

/** Writes a command's input into an empty folder, and returns the command's arguments. */
type CommandSetUp = (folder: string, build: PaxcheckBuild) => string[];

const SHORT_TRACE_EVENTS = 50;

/** Writes one short trace for each test of a suite, and returns their folder. */
function writeSuite(folder: string, traces: number): string {
  const { totalOrderTrace } = writeLogs(folder, SHORT_TRACE_EVENTS);
  const suite = join(folder, 'suite');
  mkdirSync(suite);
  for (let test = 0; test < traces; test++)
    copyFileSync(totalOrderTrace, join(suite, `test-${test}.ndjson`));
  return suite;
}

const commandsOnEvents = (events: number): Record<string, CommandSetUp> => ({
  [`check, ${events} events`]: (folder) => ['check', writeLogs(folder, events).totalOrderTrace],
  [`shrink, ${events} events`]: (folder) => ['shrink', writeLogs(folder, events).invalidTrace],
  [`convert, ${events} events`]: (folder) => [
    ...['convert', '--to', 'paxos-trace'],
    ...writeLogs(folder, events).perNodeTraces,
  ],
  [`map new, ${events} events`]: (folder) => [
    ...['map', 'new'],
    ...writeLogs(folder, events).plainTextLogs,
  ],
  [`map try, ${events} events`]: (folder) => {
    const { map, plainTextLogs } = writeLogs(folder, events);
    return ['map', 'try', map, ...plainTextLogs];
  },
});

const commandsOnSuite = (traces: number): Record<string, CommandSetUp> => ({
  [`check, ${traces} traces`]: (folder) => ['check', writeSuite(folder, traces)],
  [`merge, ${traces} traces`]: (folder, { main }) => {
    const results = join(folder, 'results.json');
    const args = [main, 'check', '--json', writeSuite(folder, traces)];
    writeFileSync(results, execFileSync(process.execPath, args, { maxBuffer: Infinity }));
    return ['merge', results];
  },
});

const COMMANDS_WITHOUT_INPUT = [
  'tour',
  'live',
  'prove',
  'suite',
  'suite -b 4 -v 3',
  'mutants --run A1',
  'mutants --run',
  'explain --counterexamples',
];

const WHOLE_COMMANDS: Record<string, CommandSetUp> = {
  ...commandsOnEvents(1000),
  ...commandsOnEvents(50_000),
  ...commandsOnSuite(2),
  ...commandsOnSuite(1000),
  ...Object.fromEntries(COMMANDS_WITHOUT_INPUT.map((line) => [line, () => line.split(' ')])),
  'traces --out': (folder) => ['traces', '--out', folder],
  'vectors --out': (folder) => ['vectors', '--out', folder],
  init: (folder) => ['init', '--template', 'cluster', '-l', 'python', '-d', folder],
  learn: (_, { root }) => [
    ...['learn', '--', process.execPath],
    join(root, 'conformance/adapters/javascript', ADAPTERS.acceptor),
  ],
};

/** The exit code 0 counts as the right answer. */
export const wholeCommandTasks = (builds: readonly PaxcheckBuild[]): BenchTask[] =>
  Object.entries(WHOLE_COMMANDS).map(([id, setUp]) => ({
    id,
    title: 'the whole process',
    unit: 'answers',
    right: { count: 1 },
    contenders: builds.map((build): Contender => ({
      who: build.name,
      mode: MODE,
      prepare: async (folder) => ({
        command: process.execPath,
        args: [build.main, ...setUp(folder, build)],
        parseOutput: () => ({ count: 1 }),
      }),
    })),
  }));
