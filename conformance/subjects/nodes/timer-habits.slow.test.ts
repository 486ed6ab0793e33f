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
    // The comparison has the first two seeds.
    const options = { seed: 3, runs: 32, schedules: 5, shrinkRuns: 0 };
    const { verdict, summary } = await driveClusterModule(habit(create()), name, options);
    expect(verdict, summary).toBe('conforms');
    expect(summary).not.toContain('weak');
  });
});
