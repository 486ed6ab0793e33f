/** Tests what reports, saved schedules and replays say about clocks. */

import { describe, expect, test } from 'vitest';
import { describeSteps } from '../../../report/schedule/schedule-text.js';
import {
  readRecordedSchedule,
  readSchedule,
  serializeSchedule,
} from '../../../schedule/schedule-file.js';
import type { NodeAction, Schedule } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from './recorded-schedule.js';
import { describeClusterReport } from './report-text.js';
import type { ClusterReport } from './report.js';

interface Design {
  readonly drift?: number | undefined;
  readonly profile?: 'multi' | 'register';
  readonly leaseMs?: number;
  readonly asksPeer?: boolean;
  readonly readValue?: string;
}

/** n1 writes alone. n2 answers reads from its initial state, for as long as its lease lasts. */
const nodesOf = ({
  drift,
  profile = 'multi',
  leaseMs = Infinity,
  asksPeer,
  readValue,
}: Design): NodeModule => ({
  profiles: [profile],
  complete: ['returned'],
  capabilities: { requests: true, reads: true },
  ...(drift !== undefined && { clocks: { drift } }),
  createNode: ({ node, now: startMs = 0 }) => {
    let nowMs = startMs;
    let readOp = '';
    const slot = profile === 'multi' ? { slot: 1 } : {};
    const answer = () => ({
      events: [
        profile === 'multi'
          ? { kind: 'read' as const, op: readOp, upto: 0 }
          : { kind: 'returned' as const, op: readOp, value: readValue ?? null },
      ],
    });
    const pingOf = (to: string) => ({ out: [{ to, message: 'ping' }] });
    return {
      setTime: (now) => void (nowMs = now),
      propose: (value, operation) => {
        const op = operation!.op!;
        if (operation!.does !== 'read')
          return {
            events: [
              ...(profile === 'multi'
                ? [{ kind: 'decided' as const, value, ops: [op], ...slot }]
                : []),
              { kind: 'returned', op, ...slot },
            ],
          };
        readOp = op;
        if (asksPeer) return pingOf('n3');
        return nowMs < startMs + leaseMs ? answer() : undefined;
      },
      deliver: (_, from) => (node === 'n2' ? answer() : pingOf(from)),
    };
  },
});

const WAIT: NodeAction = { do: 'wait', node: 'n2', ms: 50 };

const scheduleFor = ({ drift, profile, asksPeer }: Design): Schedule => ({
  format: 'paxcheck-schedule',
  version: 1,
  nodes: 3,
  seed: 1,
  ...(drift !== undefined && { clocks: { drift } }),
  actions: [
    drift === undefined ? { do: 'synchronize' } : WAIT,
    { do: 'propose', node: 'n1', value: 'x', ...(profile === 'register' && { does: 'write' }) },
    { do: 'propose', node: 'n2', does: 'read', value: profile === 'register' ? null : '1' },
    ...(asksPeer
      ? ([
          { do: 'deliver', from: 'n2', to: 'n3', message: 'ping' },
          { do: 'deliver', from: 'n3', to: 'n2', message: 'ping' },
        ] as const)
      : []),
  ],
});

const replay = (design: Design, schedule = scheduleFor(design)): Promise<ClusterReport> =>
  driveClusterModule(nodesOf(design), 'nodes', { replay: schedule });

const textOf = (report: ClusterReport): string => describeClusterReport(report).join('\n');

test('a step shows its clock and the simulated time', () => {
  const clocks = { drift: 0.2, nodes: { n2: { rate: 0.8, offsetMs: 1000 } } };
  const schedule = { nodes: 3, clocks, actions: [WAIT], steps: [{ node: 'n2', clockMs: 1080 }] };
  expect(describeSteps(schedule, { step: 0, cited: [], events: new Set() }, false)).toEqual([
    "! 1. 50 ms pass on n2's clock [time 100 ms, n2's clock 1080]",
  ]);
});

test('a failure is saved with its clocks, and passes once the lease is fixed', async () => {
  const report = await replay({ drift: 0.1 });
  expect(textOf(report)).toMatch(/^Clocks: .*10% slow.*declared drift: 10%/m);
  const file = serializeSchedule(recordedScheduleOf(report.findings[0]!, report));
  const { clocks, steps } = readRecordedSchedule(file) as Schedule;
  expect(steps![0]!.clockMs).toBe(clocks!.nodes!.n2!.offsetMs + 50);
  expect(await replay({ drift: 0.1, leaseMs: 50 }, readSchedule(file) as Schedule)).toMatchObject({
    verdict: 'conforms',
    summary: expect.stringContaining('assuming that clocks drift by at most 10%'),
    assumptions: [expect.stringContaining('at most 10%')],
    bounds: { drift: 0.1 },
  });
});

test('a finding has no clocks unless they are declared', async () => {
  expect(JSON.stringify((await replay({})).findings[0])).not.toContain('clock');
});

test.each([null, {}, { drift: 1 }, { drift: -1 }, { drift: 0, nodes: { n1: { rate: 0 } } }])(
  'a file with the clocks %j is refused',
  (clocks) => {
    expect(readRecordedSchedule(JSON.stringify({ ...scheduleFor({}), clocks }))).toMatch(
      /^"clocks/,
    );
  },
);

describe('a replay on other clocks', () => {
  test.each([
    [0.1, 0.2, 'set "clocks": {"drift": 0.2}'],
    [undefined, 0, 'set "clocks": {"drift": 0}'],
    [0.1, undefined, 'remove "clocks"'],
  ])('saved with %s, declared %s: passes only after the advice', async (saved, drift, advice) => {
    const { actions } = scheduleFor({});
    const design = { drift, leaseMs: 0 };
    const report = await replay(design, { ...scheduleFor({ drift: saved }), actions });
    expect(report.verdict).toBe('inconclusive');
    expect(report.next.join()).toContain(advice);
    expect((await replay(design, { ...scheduleFor(design), actions })).verdict).toBe('conforms');
  });

  test.each([
    [0.2, 'unsafe', 'drift of 10%, but the nodes declare 20%'],
    [undefined, 'inconclusive', 'the nodes declare no bound'],
  ])('a stale read with the bound %s is %s', async (drift, verdict, reason) => {
    expect(await replay({ drift }, scheduleFor({ drift: 0.1 }))).toMatchObject({
      verdict,
      summary: expect.stringContaining(reason),
    });
  });
});

test.each<[Design, boolean]>(
  sampleOf(2, [
    [{}, true],
    [{ asksPeer: true }, false],
    [{ drift: 0.1 }, false],
    [{ profile: 'register' }, true],
    [{ profile: 'register', asksPeer: true }, false],
    [{ profile: 'register', readValue: 'never written' }, false],
  ]),
)('a wrong read of %j suggests the declaration: %s', async (design, isSuggested) => {
  const report = await replay(design);
  expect(report.verdict).toBe('unsafe');
  expect(textOf(report).includes('without asking a peer')).toBe(isSuggested);
});
