import { beforeAll, describe, expect, test } from 'vitest';
import { driveClusterModule } from '../../../src/drive/drive.js';
import { logModule } from '../../subjects/log-node.js';
import { nodeModule } from '../../subjects/node.js';
import { raftModule } from '../../subjects/nodes/raft.js';
import { TIMER_HABITS } from '../../subjects/nodes/timer-habits.js';
import { registerModule } from '../../subjects/registers/node.js';
import type { Trial } from './timers.js';
import { MAX_SLOWDOWN, SEEDS, listTrials, scoreHabit } from './timers.js';

describe('the planted bugs', () => {
  let trials: Trial[];
  beforeAll(async () => {
    trials = await listTrials();
  });

  test.each(Object.entries(TIMER_HABITS))('are found about as soon with %s', async (_, habit) => {
    const { runs, plainRuns, missed } = await scoreHabit(habit, trials);
    expect(missed).toEqual([]);
    expect(runs).toBeLessThan(MAX_SLOWDOWN * plainRuns);
  });
});

describe.each([
  ['single-decree', () => nodeModule('right')],
  ['Multi-Paxos', () => logModule({ catchesUp: true })],
  ['register', () => registerModule()],
  ['Raft', () => raftModule('right', { reads: 'polled' })],
])('a correct %s node', (name, create) => {
  test.each(Object.entries(TIMER_HABITS))(
    'conforms with %s (32 runs per seed)',
    async (_, habit) => {
      for (const seed of SEEDS) {
        const options = { seed, runs: 32, schedules: 5, shrinkRuns: 0 };
        const { verdict, summary } = await driveClusterModule(habit(create()), name, options);
        expect(verdict, summary).toBe('conforms');
        expect(summary).not.toContain('weak');
      }
    },
  );
});
