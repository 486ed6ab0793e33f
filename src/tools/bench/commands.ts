/** Commands that no peer has: short ones, which are all start-up, and correct adapters under `drive`. */
import { join } from 'node:path';
import type { Build } from './peers/ours.js';
import { UNSAFE } from './peers/ours.js';
import type { Task } from './task.js';

/** `args`: for a checkout in this folder; `word`: in the first line of a good output. */
const command = (
  builds: readonly Build[],
  id: string,
  title: string,
  args: (root: string) => string[],
  word: string,
  exitCode = 0,
): Task => ({
  id,
  title,
  unit: 'answers',
  right: { count: 1 },
  contenders: builds.map(({ who, main, root }) => ({
    who,
    mode: 'as it comes',
    prepare: async () => ({
      command: process.execPath,
      args: [main, ...args(root)],
      exitCode,
      read: (output) => (output.split('\n')[0]!.includes(`${word}: `) ? { count: 1 } : undefined),
    }),
  })),
});

export const starting = (builds: readonly Build[]): Task[] => [
  command(builds, 'help', 'the list of commands', () => ['--help'], 'Usage'),
  command(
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

export const driving = (builds: readonly Build[]): Task[] =>
  Object.entries(ADAPTERS).map(([role, file]) =>
    command(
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
