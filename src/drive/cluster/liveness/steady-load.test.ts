import { expect, onTestFinished, test, vi } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { LivenessCheck } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { ClusterHarness } from '../harness/harness.js';
import { coverageLines } from '../report/coverage-text.js';
import { DrivenCluster } from '../run/cluster.js';
import { StuckSuspects } from '../search/stuck-suspects.js';

interface Design {
  readonly timeoutTicks?: number;
  readonly tickMs?: number;
  /** The bug. */
  readonly requestRestartsTimeout?: boolean;
  /** Each tick sends every open request to the leader again. */
  readonly repeatsRequests?: boolean;
  readonly timersPerRequest?: number;
  /** A new leader needs this many messages for each open request before it serves any. */
  readonly messagesPerRequest?: number;
  /** Each request makes a candidate start over, as with duelling proposers. */
  readonly requestRestartsCampaign?: boolean;
}

/** n1 is the lost leader. After its timeout, n2 greets n3, and leads from two ticks later. */
const followers = ({ timeoutTicks = 10, tickMs = 10, ...design }: Design): NodeModule => ({
  profiles: ['multi'],
  disks: 'names',
  createNode({ node }) {
    const timers = [{ id: 'tick', after: tickMs }];
    let [ticks, requests, slot, backlog] = [0, 0, 0, 0];
    const copies = (length: number, to: string) =>
      Array.from({ length }, (_, message) => ({ to, message }));
    return {
      start: () => ({ timers }),
      deliver: (_message, from) =>
        node === 'n3' || --backlog > 0 ? { out: copies(1, from) } : undefined,
      fire(id) {
        if (id !== 'tick') return undefined;
        if (++ticks !== timeoutTicks || node !== 'n2')
          return { timers, out: copies(design.repeatsRequests ? requests : 0, 'n1') };
        backlog = requests * (design.messagesPerRequest ?? 0);
        return { timers, out: copies(1, 'n3') };
      },
      propose(value) {
        if (node === 'n2' && ticks > timeoutTicks + 1 && backlog <= 0)
          return { events: [{ kind: 'decided', slot: ++slot, value }] };
        if (ticks >= timeoutTicks) {
          if (design.requestRestartsCampaign) ticks = timeoutTicks;
          return undefined;
        }
        if (design.requestRestartsTimeout) ticks = 0;
        requests++;
        return {
          out: copies(1, 'n1'),
          timers: Array.from({ length: design.timersPerRequest ?? 0 }, (_, index) => ({
            id: `${requests}.${index}`,
            after: tickMs,
          })),
        };
      },
    };
  },
});

/** The limit is 2,000 steps, or 1,000 ticks at each survivor. */
async function check(design: Design, load: boolean) {
  const harness = await createThreeNodeHarness(followers(design));
  const quiet = { do: 'quiet', node: 'n2', steps: 50, down: ['n1'], load } as const;
  const run = await harness.run([quiet], 'consensus');
  expect(run.error ?? run.cluster.recorder.firstViolation).toBeUndefined();
  return run;
}

test.each([5, 10, 100])(
  'only load shows that requests restart a timeout, at %i ms a tick',
  { tags: 'long' },
  async (tickMs) => {
    const design = { requestRestartsTimeout: true, tickMs };
    expect((await check(design, false)).stuckNode).toBeNull();
    expect((await check(design, true)).stuckNode).toMatchObject({ isUnderLoad: true });
  },
);

test.each<Design>(
  sampleOf(2, [
    {},
    { requestRestartsCampaign: true },
    { timeoutTicks: 800, tickMs: 100 },
    { timeoutTicks: 700, timersPerRequest: 2 },
    { timeoutTicks: 700, messagesPerRequest: 3 },
    { timeoutTicks: 100, repeatsRequests: true },
    { timeoutTicks: 100, repeatsRequests: true, tickMs: 1000 },
    { tickMs: 0 },
  ]),
)('followers with %j are not blamed for the load', async (design) => {
  expect((await check(design, false)).stuckNode).toBeNull();
  expect((await check(design, true)).stuckNode).toBeNull();
});

test.each<Design>([{ tickMs: 0 }, { repeatsRequests: true }])(
  'load that overwhelms followers with %j ends, and their stall is left to other outages',
  async (design) => {
    const stuck = { ...design, timeoutTicks: Infinity };
    const { cluster } = await check(stuck, true);
    expect(cluster.phaseResults).toEqual([{ kind: 'excused', by: 'load', wasLoadTooHeavy: true }]);
    expect(cluster.performedActions.length).toBeLessThan(10_000);
    expect((await check(stuck, false)).stuckNode).not.toBeNull();
  },
);

test('a stall after a light load counts', async () => {
  const { stuckNode } = await check({ messagesPerRequest: Infinity }, true);
  expect(stuckNode?.property.name).toBe('liveness check with nodes down');
  expect(stuckNode).not.toHaveProperty('isUnderLoad');
});

const OUTAGE = { do: 'quiet', node: 'n2', steps: 10, down: ['n1'], load: true } as const;
const BACKLOG = { timeoutTicks: 60, messagesPerRequest: Infinity };

const replay = (design: Design, actions: LivenessCheck[]) =>
  driveClusterModule(followers(design), 'followers', {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });

const NO_QUORUM = { ...OUTAGE, down: ['n1', 'n2'], node: 'n3', sudden: true, load: false };

test.each(
  sampleOf(1, [
    ['load', BACKLOG, OUTAGE],
    ['members', {}, NO_QUORUM],
  ]),
)('a replay does not pass on a stall that the %s excused', async (excuse, design, outage) => {
  const report = await replay(design, [outage]);
  expect(report).toMatchObject({ verdict: 'inconclusive', replay: { excusedStall: excuse } });
  expect(report.summary).toMatch(/^the cluster stalls/);
  expect(report.notChecked.join()).toContain('recovery from some stalls');
  expect(coverageLines(report)).toContain('1 liveness check; 1 stall excused');
});

test.each([
  ['isRunningOutOfTime', true, 'a liveness check of the schedule'],
  ['inFlightCount', Infinity, 'they grew too large'],
] as const)(
  'a replay names a check that %s ends, and passes only on a later one',
  async (limit, value, note) => {
    const getter = vi.spyOn(DrivenCluster.prototype, limit, 'get');
    onTestFinished(() => getter.mockRestore());
    for (const checks of [[OUTAGE], [OUTAGE, OUTAGE]]) {
      getter.mockReturnValueOnce(value);
      const report = await replay({ timeoutTicks: 60 }, checks);
      expect(report.summary.includes('its last liveness check')).toBe(checks.length === 1);
      expect(report.verdict).toBe(checks.length === 1 ? 'inconclusive' : 'conforms');
      expect(report.notChecked.join()).toContain(note);
    }
  },
);

test('a replay passes if its last check recovers, and counts the earlier stall', async () => {
  const report = await replay({ timeoutTicks: 60 }, [NO_QUORUM, OUTAGE]);
  expect(report.verdict).toBe('conforms');
  expect(coverageLines(report)).toContain('2 liveness checks; 1 stall excused');
});

test.each([false, true])(
  'a search counts each excused stall (postponed: %s)',
  async (postponesConfirmation) => {
    const { hosts, disks, options } = await createThreeNodeHarness(followers(BACKLOG), {
      quietSteps: 10,
    });
    const harness = new ClusterHarness(hosts, disks, options, { postponesConfirmation });
    const suspects = new StuckSuspects(harness, () => undefined);
    for (let count = 0; count < 2; count++) {
      const run = await harness.checkLiveness(await harness.createCluster(), [OUTAGE]);
      expect(suspects.setAside(run, undefined)).toBe(postponesConfirmation);
      if (suspects.hasPending) await suspects.checkNext(1);
    }
    expect(harness.reached.unjudgedChecks).toEqual({ load: 2 });
  },
);
