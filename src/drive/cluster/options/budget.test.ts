import { describe, expect, test } from 'vitest';
import { nodeIds } from '../../../schedule/schedule.js';
import { type NodeModule, LocalClusterConnection } from '../../adapter/module/node.js';
import { createDisksFor } from '../../adapter/module/setup.js';
import { describeClusterReport } from '../report/report-text.js';
import { openHosts } from '../run/hosts.js';
import { Forecast } from '../search/forecast.js';
import { type SearchOptions, runClusterSuite } from '../search/search.js';
import { reportOnSuite } from '../testing/reports.js';
import { startTimeLimit, stepLimitOf } from './budget.js';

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
async function search(
  behaviour: Behaviour,
  options: SearchOptions & { maxSeconds?: number } = {},
  progress?: (text: string) => void,
) {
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
  const report = await runClusterSuite(
    hosts,
    createDisksFor(module),
    {
      actions: 10,
      proposals: 3,
      quietSteps: 50,
      shrinkRuns: 5,
      ...options,
      isLate: options.isLate ?? startTimeLimit(options.maxSeconds, () => nowMs),
      forecast: new Forecast(options, () => nowMs),
    },
    progress,
  ).then(reportOnSuite);
  return { ...report, runs: report.reached.simulatedRuns, seconds: nowMs / 1000 };
}

describe('without a time limit', () => {
  test(
    'slow and fast nodes make the same runs, until the limit on steps',
    { tags: 'long' },
    async () => {
      const options = { stepLimit: 20_000 };
      const [slow, fast] = [await search({ runMs: 10_000 }, options), await search({}, options)];
      expect(slow).toMatchObject({ verdict: 'conforms', runs: fast.runs });
      expect(slow.runs).toBeGreaterThan(600);
      expect(slow.runs).toBeLessThan(5000);
    },
  );

  test('the limit on steps leaves the minimum of runs', { tags: 'long' }, async () => {
    const report = await search({ runMs: 1000 }, { stepLimit: 1 });
    expect(report).toMatchObject({ verdict: 'conforms', runs: 600 });
    expect(report).not.toHaveProperty('cutShort');
  });

  test('a bug in a slow node is found beyond the minimum of runs', { tags: 'long' }, async () => {
    expect((await search({ runMs: 10_000, unsafeFromRun: 1000 })).verdict).toBe('unsafe');
  });

  test('naming the runs or schedules removes the limit on steps, and naming the time does not', () => {
    const limits = [{ runs: 900 }, { schedules: 9 }, { isLate: () => false }];
    const isLimited = limits.map((given) => Number.isFinite(stepLimitOf(given, true, {})));
    expect(isLimited).toEqual([false, false, true]);
  });
});

describe('with a time limit', () => {
  test.each([
    ['conforms', false],
    ['deviates', true],
  ])(
    'an unfinished test is inconclusive, and the advised one %s in about two minutes',
    { tags: 'long' },
    async (verdict, fallsIdle) => {
      const nodes = { runMs: 500, fallsIdle };
      const report = await search(nodes, { maxSeconds: 100 });
      expect(report).toMatchObject({ verdict: 'inconclusive', requiredRuns: 5000 });
      const invocation = {
        boundArguments: ['--max-seconds', '100'],
        adapterArguments: ['--', 'n'],
      };
      const text = describeClusterReport(report, { invocation }).join('\n');
      expect(text).toMatch(/Continue: +paxcheck drive --role cluster -- n\n/);
      const [, runs, schedules] = /--random-runs (\d+) --max-schedules (\d+)/.exec(text)!;
      const advised = await search(nodes, { runs: Number(runs), schedules: Number(schedules) });
      expect(advised.verdict).toBe(verdict);
      expect(advised.seconds).toBeGreaterThan(80);
      expect(advised.seconds).toBeLessThan(160);
    },
  );

  test('the minimum of runs does not excuse the rest', { tags: 'long' }, async () => {
    const report = await search({ runMs: 100 }, { runs: 900, schedules: 0, maxSeconds: 100 });
    expect(report.runs).toBeGreaterThan(600);
    expect(report).toMatchObject({ verdict: 'inconclusive', requiredRuns: 900 });
  });

  test('nor do all simulated runs excuse the remaining checks', async () => {
    let isLate = false;
    const progress = (text: string) => void (isLate ||= text.startsWith('5 of'));
    const report = await search({}, { runs: 5, isLate: () => isLate }, progress);
    expect(report).toMatchObject({ verdict: 'inconclusive', runs: 5 });
    expect(report.summary).toBe('time ran out before the last checks that a pass needs');
  });

  test.each([{ run: 5 }, { runs: 0 }])(
    'a test with %j gets no estimate from runs',
    async (given) => {
      const { next } = await search({}, { ...given, isLate: () => true });
      expect(next).toContain('Raise or omit --max-seconds.');
    },
  );

  test('a single run is not continued with the whole search', async () => {
    const report = await search({}, { run: 5, isLate: () => true });
    expect(describeClusterReport(report).join('\n')).not.toContain('Continue:');
  });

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
