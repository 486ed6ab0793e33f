// `npm run compare -- --only timers` scores how soon bugs are found behind these timers.

import { describe, expect, test } from 'vitest';
import { driveClusterModule } from '../../../src/drive/drive.js';
import { logModule } from '../log-node.js';
import { nodeModule } from '../node.js';
import { registerModule } from '../registers/node.js';
import { raftModule } from './raft.js';
import { TIMER_HABITS } from './timer-habits.js';

describe.each([
  ['single-decree', () => nodeModule('right')],
  ['Multi-Paxos', () => logModule({ catchesUp: true })],
  ['register', () => registerModule()],
  ['Raft', () => raftModule('right', { reads: 'polled' })],
])('a correct %s node', (name, create) => {
  test.each(Object.entries(TIMER_HABITS))('conforms with %s (32 runs)', async (_, habit) => {
    const options = { seed: 3, runs: 32, schedules: 5, shrinkRuns: 0 };
    const { verdict, summary } = await driveClusterModule(habit(create()), name, options);
    expect(verdict, summary).toBe('conforms');
    expect(summary).not.toContain('weak');
  });
});

test.each(Object.entries(TIMER_HABITS))(
  'a search reaches a planted bug behind %s',
  async (name, habit) => {
    const options = { runs: 600, schedules: 0, shrinkRuns: 0 };
    const { verdict, findings } = await driveClusterModule(
      habit(raftModule('elects-stale-log')),
      name,
      options,
    );
    expect(verdict).toBe('unsafe');
    expect(findings[0]).toHaveProperty('simulatedRun');
  },
);
