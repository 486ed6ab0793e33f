// What a test spends before its first simulated run, on modules that stand in for programs.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import {
  combined,
  housekeeping,
  oneTick,
  outbox,
  scaled,
} from '../../../../conformance/subjects/nodes/timer-habits.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { learnTraits } from '../probes/probes.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';
import type { NodeTraits } from '../run/traits.js';
import { ROUND } from './budget.js';
import { PROBE_TOPICS, StartAllowance } from './start-allowance.js';

const AS_PROGRAM = { program: { buildWarnings: [] } };
const UNCAUGHT = { uncaught: 'KeyError' };
const UNFINISHED = 'the probe of timers ran out of steps';

const runWith = (steps: number) => ({ performedActions: { length: steps } });

test('each stage may take half of the steps that are left', () => {
  const allowance = new StartAllowance({ ...AS_PROGRAM, isLate: () => false });
  const lengths = PROBE_TOPICS.map((topic) => {
    const run = runWith(0);
    const mustStop = allowance.limitProbe(topic, run);
    while (!mustStop() && run.performedActions.length < 10_000) run.performedActions.length++;
    return run.performedActions.length;
  });
  expect(lengths).toEqual([5800, 2800, 1300, 550]);
  expect([...allowance.unfinishedProbes]).toEqual(PROBE_TOPICS);
});

describe('a probe that only tunes the search', () => {
  /** A cut-off node's silent timers take 1,200 steps each. */
  const withManyTimers = combined(
    ...['a', 'b', 'c', 'd', 'e'].map((id) => housekeeping({ id, after: 500 }, false)),
  );

  async function drive(options: DriveClusterOptions): Promise<[ClusterReport, steps: number]> {
    let [steps, isProbing] = [0, true];
    const report = await driveClusterModule(withManyTimers(nodeModule('right')), 'ticker', {
      ...{ nodes: 3, runs: 2, schedules: 1, ...options },
      transcript: (line) => void (steps += Number(isProbing && line.includes('"command"'))),
      progress: (text) => void (isProbing &&= !text.includes('scripted')),
    });
    return [report, steps];
  }

  test('ends within the allowance of a program, whose briefest pass names it', async () => {
    const [report, steps] = await drive(AS_PROGRAM);
    expect(report.verdict).toBe('conforms');
    expect(steps).toBeGreaterThan(5000);
    expect(steps).toBeLessThan(12_000);
    expect(report.notChecked.join()).toContain(UNFINISHED);
    expect(describeClusterReport(report).join('\n')).toContain(UNFINISHED);
  });

  test('may take longer on other nodes', { tags: 'long' }, async () => {
    const [report, steps] = await drive({});
    expect(steps).toBeGreaterThan(12_000);
    expect(report.notChecked.join()).not.toContain('ran out');
  });

  test('takes no trait that a verdict rests on with it, even after an uncaught error', async () => {
    const module = logModule();
    const program: NodeModule = {
      ...module,
      capabilities: { timers: true, crash: true, sockets: true, mayStoreNothing: true },
      disks: 'folders',
      async createNode(init) {
        const node = await module.createNode(init);
        return {
          start: () => node.start?.(),
          deliver: (message, from) => node.deliver(message, from),
          fire: (timer) => node.fire!(timer),
          async propose(value) {
            writeFileSync(join(init.dir, 'state.db'), 'state');
            return { ...(await node.propose(value)), ...UNCAUGHT } as Effects;
          },
        };
      },
    };
    const harness = await createThreeNodeHarness(program, AS_PROGRAM);
    const whole = await learnTraits(harness);
    harness.startAllowance.charge(runWith(12_000));
    const starved = await learnTraits(harness);
    const withoutTuning = (traits: NodeTraits): object => ({
      ...traits,
      ...{ timers: null, elections: null, pace: null },
    });
    expect(whole).toMatchObject({ catchesUp: true, writtenFiles: ['state.db'] });
    expect(withoutTuning(starved)).toEqual(withoutTuning(whole));
    expect(starved.timers.kinds.filter(({ isHousekeeping }) => isHousekeeping)).toEqual([]);
    expect(starved.elections).toBeUndefined();
    expect([...harness.startAllowance.unfinishedProbes]).toEqual(PROBE_TOPICS.slice(0, 3));
  });

  const POLLERS = ['a', 'b', 'c'].map((id) => housekeeping({ id, after: 1 }, false));

  test.for([
    ['deferred work', 'flush', 'isDeferredWork', [outbox({ id: 'flush', after: 1 })]],
    ['a timeout that counts ticks', 'tick', 'isTimeout', [scaled(10), oneTick(2)]],
  ] as const)(
    'finds %s behind timers that only poll',
    { tags: 'long' },
    async ([, name, role, habits]) => {
      const harness = await createThreeNodeHarness(
        combined(...habits, ...POLLERS)(logModule()),
        AS_PROGRAM,
      );
      const { timers } = await learnTraits(harness);
      expect(harness.startAllowance.unfinishedProbes).toContain('timers');
      expect(timers.kinds.find((kind) => kind.name === name)).toHaveProperty(role, true);
    },
  );
});

describe('the first round of schedules', () => {
  /** Returns the number of schedules that precede each simulated run, and their total. */
  async function countSchedules(options: DriveClusterOptions): Promise<[number[], number]> {
    const counts: number[] = [];
    let count = 0;
    const { bounds } = await driveClusterModule(nodeModule('right'), 'node', {
      ...{ nodes: 3, runs: 21, schedules: 2 * ROUND.schedules, ...options },
      progress(text) {
        if (text.includes('systematic')) count = Number.parseInt(text);
        if (/^\d+ of .* simulated runs/.test(text)) counts.push(count);
      },
    });
    return [counts, bounds.systematic!.schedules];
  }

  test('of a program begins within the allowance, and ends before the last run that a pass needs', async () => {
    const [counts, total] = await countSchedules(AS_PROGRAM);
    expect(counts[0]).toBeGreaterThan(5);
    expect(counts[18]).toBeLessThan(ROUND.schedules);
    expect(counts[19]).toBeGreaterThanOrEqual(ROUND.schedules);
    expect(total).toBe(2 * ROUND.schedules);
  });

  test('of other nodes precedes every simulated run', async () => {
    const [counts] = await countSchedules({});
    expect(counts[0]).toBeGreaterThanOrEqual(ROUND.schedules);
  });
});
