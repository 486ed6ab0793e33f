/**
 * Benchmark tasks that only paxcheck can run: short commands dominated by start-up time, and
 * `paxcheck drive` with correct adapters.
 */

import { join } from 'node:path';
import { type PaxcheckBuild, UNSAFE_EXIT_CODE } from './peers/paxcheck.js';
import type { Contender } from './peers/peers.js';
import type { BenchTask } from './task.js';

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
    mode: 'as it comes',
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
