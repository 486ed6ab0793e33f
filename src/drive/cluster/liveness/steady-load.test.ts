import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../adapter/module/node.js';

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
  async (tickMs) => {
    const design = { requestRestartsTimeout: true, tickMs };
    expect((await check(design, false)).stuckNode).toBeNull();
    expect((await check(design, true)).stuckNode).toMatchObject({ isUnderLoad: true });
  },
);

test.each<Design>([
  {},
  { requestRestartsCampaign: true },
  { timeoutTicks: 800, tickMs: 100 },
  { timeoutTicks: 700, timersPerRequest: 2 },
  { timeoutTicks: 700, messagesPerRequest: 3 },
  { timeoutTicks: 100, repeatsRequests: true },
  { timeoutTicks: 100, repeatsRequests: true, tickMs: 1000 },
  { tickMs: 0 },
])('followers with %j are not blamed for the load', async (design) => {
  expect((await check(design, false)).stuckNode).toBeNull();
  expect((await check(design, true)).stuckNode).toBeNull();
});

test.each<Design>([{ tickMs: 0 }, { repeatsRequests: true }])(
  'load that overwhelms followers with %j ends, and their stall is left to other outages',
  async (design) => {
    const stuck = { ...design, timeoutTicks: Infinity };
    const { cluster } = await check(stuck, true);
    expect([cluster.hasExcusedStall, cluster.hasAbandonedLoad]).toEqual([true, true]);
    expect(cluster.performedActions.length).toBeLessThan(10_000);
    expect((await check(stuck, false)).stuckNode).not.toBeNull();
  },
);

test('a stall after a light load counts', async () => {
  const { stuckNode } = await check({ messagesPerRequest: Infinity }, true);
  expect(stuckNode?.property.name).toBe('liveness check with nodes down');
  expect(stuckNode).not.toHaveProperty('isUnderLoad');
});
