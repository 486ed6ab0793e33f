import { describe, expect, test } from 'vitest';
import { nodeIds } from '../../../schedule/schedule.js';
import { type NodeModule, LocalClusterConnection } from '../../adapter/module/node.js';
import { createDisksFor } from '../../adapter/module/setup.js';
import { openHosts } from '../hosts.js';
import { describeClusterReport } from '../report/report-text.js';
import { describeProgress, startBudget } from './budget.js';
import type { DriveClusterOptions } from './drive.js';
import { runClusterSuite } from './search.js';

interface Behaviour {
  /** The time that each run takes to start, and that each message takes. */
  readonly runMs?: number;
  readonly stepMs?: number;
  /** After its first request, a node decides only once it has passed a token on this often. */
  readonly delaySteps?: number;
  /** After their first request, the nodes ignore requests. */
  readonly fallsIdle?: boolean;
  /** From this run on, the nodes share their slots, and so disagree. */
  readonly unsafeFromRun?: number;
}

/** Tests nodes that each decide in slots of their own, on a clock that only they advance. */
async function search(behaviour: Behaviour, options: DriveClusterOptions = {}) {
  const { runMs = 0, stepMs = 0, delaySteps = 0, fallsIdle, unsafeFromRun = Infinity } = behaviour;
  let [nowMs, runCount] = [0, 0];
  const module: NodeModule = {
    profiles: ['multi'],
    disks: 'names',
    createNode: ({ node, nodes }) => {
      const index = nodes.indexOf(node);
      if (index === 0) [nowMs, runCount] = [nowMs + runMs, runCount + 1];
      const firstSlot = runCount < unsafeFromRun ? index + 1 : 1;
      let [decisions, passes] = [0, 0];
      const token = { out: [{ to: node, message: 'token' }] };
      return {
        propose: (value) => {
          const isFirst = decisions === 0 && value === 'x';
          if (!isFirst && fallsIdle) return {};
          if (!isFirst && passes < delaySteps && runCount < unsafeFromRun) return token;
          return { events: [{ kind: 'decided', slot: firstSlot + 3 * decisions++, value }] };
        },
        deliver: () => {
          nowMs += stepMs;
          return ++passes < delaySteps ? token : {};
        },
      };
    },
  };
  const hosts = await openHosts(nodeIds(3), () => new LocalClusterConnection(module, 'node'));
  const report = await runClusterSuite(hosts, createDisksFor(module), {
    actions: 10,
    proposals: 3,
    quietSteps: 50,
    shrinkRuns: 5,
    ...options,
    ...startBudget(options, 90, () => nowMs),
  });
  return { ...report, runs: report.reached.simulatedRuns, seconds: nowMs / 1000 };
}

describe('with the default limits', () => {
  test('slow nodes take longer, and pass after 600 runs', { tags: 'long' }, async () => {
    const report = await search({ runMs: 1000 });
    expect(report).toMatchObject({ verdict: 'conforms', runs: 600, cutShort: true });
    expect(describeClusterReport(report)[0]).toContain('600 simulated');
  });

  test('a bug in a slow node is found long after the usual time', { tags: 'long' }, async () => {
    expect((await search({ runMs: 1000, unsafeFromRun: 400 })).verdict).toBe('unsafe');
  });

  test('faster nodes use the usual time for further runs', { tags: 'long' }, async () => {
    const { verdict, runs, seconds } = await search({ runMs: 100 });
    expect(verdict).toBe('conforms');
    expect(runs).toBeGreaterThan(700);
    expect(seconds).toBeLessThan(100);
  });

  test('the search gives up within 30 minutes', async () => {
    const { verdict, seconds } = await search({ runMs: 10_000 });
    expect(verdict).toBe('inconclusive');
    expect(seconds).toBeLessThanOrEqual(1800);
  });
});

describe('with a time limit', () => {
  test.each([
    ['conforms', false],
    ['deviates', true],
  ])(
    'too few runs are inconclusive, and the advised command %s',
    { tags: 'long' },
    async (verdict, fallsIdle) => {
      const nodes = { runMs: 1000, fallsIdle };
      const report = await search(nodes, { maxSeconds: 300 });
      expect(report).toMatchObject({ verdict: 'inconclusive', requiredRuns: 600 });
      const invocation = {
        boundArguments: ['--max-seconds', '300'],
        adapterArguments: ['--', 'n'],
      };
      expect(describeClusterReport(report, { invocation }).join('\n')).toMatch(
        /Continue: +paxcheck drive --role cluster --max-schedules 120 --random-runs 600 -- n\n/,
      );
      expect((await search(nodes, { schedules: 120, runs: 600 })).verdict).toBe(verdict);
    },
  );

  test('a smaller number of runs passes only if it is completed', { tags: 'long' }, async () => {
    const bounds = { runs: 100, schedules: 0 };
    expect((await search({ runMs: 1000 }, { ...bounds, maxSeconds: 200 })).verdict).toBe(
      'conforms',
    );
    expect((await search({ runMs: 1000 }, { ...bounds, maxSeconds: 100 })).verdict).toBe(
      'inconclusive',
    );
  });
});

describe('nodes that stay busy', () => {
  const BUSY = { delaySteps: Infinity, stepMs: 10 };
  const FEW_RUNS = { runs: 5, schedules: 5 };

  test(
    'are stuck if they never recover, and pass if they recover late',
    { tags: 'long' },
    async () => {
      expect((await search(BUSY, FEW_RUNS)).findings).toMatchObject([{ rule: 'stuck' }]);
      expect((await search({ delaySteps: 200 }, FEW_RUNS)).verdict).toBe('conforms');
    },
  );

  // A whole liveness phase has 2,000 steps, and takes about 20 seconds.
  test('do not starve the search for unsafe runs', async () => {
    const report = await search({ ...BUSY, unsafeFromRun: 20 }, { maxSeconds: 15 });
    expect(report.verdict).toBe('unsafe');
  });

  test('are inconclusive if the deadline ends the liveness phase', async () => {
    const { verdict, summary, seconds } = await search(BUSY, { ...FEW_RUNS, maxSeconds: 15 });
    expect([verdict, summary]).toEqual(['inconclusive', expect.stringContaining('is stuck')]);
    expect(seconds).toBeCloseTo(15, 1);
  });
});

test.each([
  [3, '3 of at least 600 simulated runs'],
  [100, '100 of at least 600 simulated runs, about 300 s more'],
  [1000, '1,000 of up to 5,000 simulated runs, about 30 s more'],
])('progress after %i runs in a minute estimates the rest', (performed, text) => {
  const budget = { ...startBudget({}, 90), elapsedSeconds: () => 60 };
  expect(describeProgress(budget, { performed, required: 600, planned: 5000 })).toBe(text);
});
