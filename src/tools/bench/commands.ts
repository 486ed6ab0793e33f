/**
 * Benchmark tasks that no peer has: short commands dominated by start-up, and `drive` with correct
 * adapters.
 */
import { join } from 'node:path';
import type { PaxcheckBuild } from './peers/ours.js';
import { UNSAFE } from './peers/ours.js';
import type { Contender } from './peers/peers.js';
import type { Task } from './task.js';

/**
 * Creates a task for one CLI command. `args` receives the checkout's root, and the first output
 * line must contain `expectedWord`.
 */
const commandTask = (
  builds: readonly PaxcheckBuild[],
  id: string,
  title: string,
  args: (root: string) => string[],
  expectedWord: string,
  exitCode = 0,
): Task => ({
  id,
  title,
  unit: 'answers',
  right: { count: 1 },
  contenders: builds.map(({ who, main, root }): Contender => ({
    who,
    mode: 'as it comes',
    prepare: async () => ({
      command: process.execPath,
      args: [main, ...args(root)],
      exitCode,
      read: (output) =>
        output.split('\n')[0]!.includes(`${expectedWord}: `) ? { count: 1 } : undefined,
    }),
  })),
});

export const starting = (builds: readonly PaxcheckBuild[]): Task[] => [
  commandTask(builds, 'help', 'the list of commands', () => ['--help'], 'Usage'),
  commandTask(
    builds,
    'check',
    'a short log, and what its broken rule can cost',
    (root) => ['check', join(root, 'spec/examples/run.ndjson')],
    'unsafe',
    UNSAFE,
  ),
];

const ADAPTERS = {
  acceptor: 'acceptor.mjs',
  leader: 'leader.mjs',
  learner: 'learner.mjs',
  cluster: 'node.mjs',
};

export const driving = (builds: readonly PaxcheckBuild[]): Task[] =>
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
