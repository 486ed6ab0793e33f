import { describe, expect, test } from 'vitest';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { withResends } from '../../../../conformance/subjects/nodes/resending.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import {
  TIMER_HABITS,
  combined,
  encoded,
  housekeeping,
  oneTick,
} from '../../../../conformance/subjects/nodes/timer-habits.js';
import { sampleOf } from '../../../testing/sample.js';
import type { LocalNode, NodeModule } from '../../adapter/module/node.js';
import { findKind, listKinds } from '../timers/timer-kinds.js';
import type { PendingTimer } from '../timers/timers.js';
import { watchTimers } from './timer-probe.js';

const watch = async (module: NodeModule) => watchTimers(await createThreeNodeHarness(module));
const timerOf = (timer: string, afterMs: number) =>
  ({ node: 'n1', timer, afterMs }) as PendingTimer;
const ROLES = ['isTimeout', 'isHeartbeat', 'isDeferredWork', 'polls', 'isHousekeeping'] as const;

async function rolesOf(module: NodeModule, delaysById: Record<string, number>): Promise<string[]> {
  const { kinds } = (await watch(module))!;
  return Object.entries(delaysById).map(([id, afterMs]) =>
    ROLES.filter((role) => Boolean(findKind(kinds, timerOf(id, afterMs))?.[role])).join(),
  );
}

describe.each([
  ['single-decree Paxos', () => nodeModule('right'), { retry: 110 }],
  ['Multi-Paxos', () => logModule(), { retry: 110 }],
  ['Raft that reports only decisions', () => raftModule('right'), { election: 200 }],
])('%s', (_, create, timeout) => {
  test.each(
    sampleOf(1, [
      ['an outbox', { flush: 1 }, 'isDeferredWork'],
      ['group commit', { sync: 5 }, 'isDeferredWork'],
      ['housekeeping that sends', { metrics: 10_000 }, 'isHousekeeping'],
      ['a polled outbox', { poll: 5 }, 'polls,isHousekeeping'],
    ] as const),
  )('tells its timeout from %s', async (habit, timer, role) => {
    expect(await rolesOf(TIMER_HABITS[habit](create()), { ...timeout, ...timer })).toEqual([
      'isTimeout',
      role,
    ]);
  });
});

test('tells timers apart by their delays if no id repeats', { tags: 'long' }, async () => {
  const module = TIMER_HABITS['slow chains with numbered ids'](raftModule('right'));
  expect(await rolesOf(module, { 901: 100, 902: 500, 903: 5000, 904: 27_000, 905: 1e6 })).toEqual([
    'isDeferredWork',
    'isDeferredWork',
    'isHeartbeat',
    'isTimeout',
    'isHousekeeping',
  ]);
});

test('gives one tick every role, and knows the messages that mean nothing', async () => {
  const habit = combined(
    housekeeping({ id: 'ping', after: 40 }, true),
    TIMER_HABITS['an outbox'],
    oneTick(5),
  );
  const { kinds, chatterShapes } = (await watch(habit(raftModule('right'))))!;
  expect(kinds).toMatchObject([
    { isTimeout: true, isHeartbeat: true, polls: { onlyRequests: false } },
  ]);
  expect(chatterShapes).toHaveLength(1);
});

test.each(
  sampleOf(2, [
    ['one tick', oneTick(5)],
    ['a polled outbox', TIMER_HABITS['a polled outbox']],
    ['a tick that polls', combined(TIMER_HABITS['an outbox'], oneTick(5))],
    ['silent housekeeping', housekeeping({ id: 'poll', after: 2 }, false)],
  ] as const),
)('learns the same roles of %s if ticks share an action', async (_, habit) => {
  for (const module of [habit(raftModule('right')), habit(logModule())]) {
    const seen = [];
    for (const ticks of [false, true]) {
      const capabilities = { ...module.capabilities, ticks };
      const harness = await createThreeNodeHarness({ ...module, capabilities });
      const { kinds } = (await watchTimers(harness))!;
      seen.push({
        roles: kinds.map((kind) => [kind.name, ROLES.filter((role) => Boolean(kind[role]))]),
        actionCount: harness.latestSchedule.actions.length,
      });
    }
    expect(seen[1]!.roles).toEqual(seen[0]!.roles);
    expect(seen[1]!.actionCount).toBeLessThan(seen[0]!.actionCount);
  }
});

test('tells the timers apart although all messages look alike', async () => {
  const habit = combined(
    TIMER_HABITS['frequent housekeeping'],
    TIMER_HABITS['housekeeping that sends'],
    encoded,
  );
  const timers = { election: 200, heartbeat: 50, ping: 20, metrics: 10_000 };
  expect(await rolesOf(habit(raftModule('right')), timers)).toEqual([
    'isTimeout',
    'isHeartbeat',
    'isHousekeeping',
    'isHousekeeping',
  ]);
});

test('where nothing shows a campaign, any timer may start one', async () => {
  const habit = combined(TIMER_HABITS['frequent housekeeping'], oneTick(20), encoded);
  expect(await rolesOf(habit(raftModule('right')), { tick: 20 })).toEqual([
    'isTimeout,isHeartbeat',
  ]);
});

test('a frequent timer does not hide a slow election', { tags: 'long' }, async () => {
  const habit = combined(
    TIMER_HABITS['delays times 100'],
    TIMER_HABITS['frequent housekeeping'],
    TIMER_HABITS['an outbox'],
  );
  const timers = { election: 20_000, heartbeat: 5000, flush: 1 };
  expect(await rolesOf(habit(raftModule('right')), timers)).toEqual([
    'isTimeout',
    'isHeartbeat',
    'isDeferredWork',
  ]);
});

test('a resend that nothing waits for is no deferred work', async () => {
  expect(await rolesOf(withResends(logModule()), { resend: 15 })).toEqual(['isTimeout']);
});

/** n1 decides alone, with the given handlers. */
const logOf = (n1: (decide: (value: unknown) => object) => Partial<LocalNode>): NodeModule => ({
  profiles: ['multi'],
  disks: 'names',
  createNode({ node }) {
    let slot = 0;
    const decide = (value: unknown) => ({ events: [{ kind: 'decided', slot: ++slot, value }] });
    return { propose: () => undefined, deliver: () => undefined, ...(node === 'n1' && n1(decide)) };
  },
});

test('every link of a chain is deferred work, but not a timer that gives up on the request', async () => {
  const module = logOf((decide) => {
    let waiting: unknown;
    return {
      propose(value) {
        waiting = value;
        return {
          timers: [
            { id: 'batch', after: 10 },
            { id: 'deadline', after: 900 },
          ],
        };
      },
      fire(id) {
        if (id === 'deadline') return { out: [{ to: 'n2', message: 'expired' }] };
        return id === 'batch' ? { timers: [{ id: 'sync' }] } : decide(waiting);
      },
    };
  });
  const roles = await rolesOf(module, { batch: 10, sync: 0, deadline: 900 });
  expect(roles.map((role) => role === 'isDeferredWork')).toEqual([true, true, false]);
});

test('a heartbeat that carries the requests polls for those only', async () => {
  const timers = [{ id: 'beat', after: 50 }];
  const module = logOf((decide) => {
    const waiting: unknown[] = [];
    return {
      start: () => ({ timers }),
      propose: (value) => void waiting.push(value),
      fire: () => ({
        timers,
        out: [{ to: 'n2', message: 'beat' }],
        ...(waiting.length > 0 && decide(waiting.pop())),
      }),
    };
  });
  expect((await watch(module))!.kinds).toMatchObject([
    { isHeartbeat: true, polls: { withinMs: 50, onlyRequests: true } },
  ]);
});

test('a loop that sleeps after each reply is no deferred work, because it never ends', async () => {
  const timers = [{ id: 'sleep', after: 50 }];
  const module = logOf((decide) => {
    const waiting: unknown[] = [];
    return {
      start: () => ({ timers }),
      propose: (value) => void waiting.push(value),
      deliver: () => ({ timers }),
      fire: () => ({
        out: [{ to: 'n1', message: 'call' }],
        ...(waiting.length > 0 && decide(waiting.pop())),
      }),
    };
  });
  expect(await rolesOf(module, { sleep: 50 })).toEqual([
    expect.stringMatching(/isHeartbeat,polls$/),
  ]);
});

test('housekeeping is no timeout, although a host runs the overdue election timer with it', async () => {
  const delays: Record<string, number> = { election: 100, metrics: 450 };
  const module: NodeModule = {
    ...logOf(() => ({})),
    createNode({ node }) {
      const dueTimes = { ...delays };
      let count = 0;
      return {
        start: () => ({ timers: Object.entries(delays).map(([id, after]) => ({ id, after })) }),
        propose: (value) => ({ events: [{ kind: 'decided', slot: ++count, value }] }),
        deliver: () => undefined,
        fire(id) {
          const nowMs = dueTimes[id]!;
          const timers = [{ id, after: delays[id]! }];
          const campaigns = id === 'election' || dueTimes.election! < nowMs;
          dueTimes[id] = nowMs + delays[id]!;
          if (!campaigns) return { timers };
          return {
            timers,
            out: [{ to: node, message: 'prepare' }],
            events: [{ kind: 'prepare', ballot: ++count }],
          };
        },
      };
    },
  };
  expect(await rolesOf(module, delays)).toEqual(['isTimeout', 'isHousekeeping']);
});

test('a slow retry is a timeout, although resends come first', async () => {
  const timers = [
    { id: 'resend', after: 10 },
    { id: 'retry', after: 1000 },
  ];
  const module = logOf((decide) => {
    let waiting: unknown;
    const out = [{ to: 'n1', message: 'prepare' }];
    return {
      propose(value) {
        waiting = value;
        return { out, timers };
      },
      deliver() {
        const decision = decide(waiting);
        waiting = undefined;
        return decision;
      },
      fire: (id) =>
        waiting === undefined ? {} : { out, timers: timers.filter((timer) => timer.id === id) },
    };
  });
  expect(await rolesOf(module, { retry: 1000 })).toEqual(['isTimeout']);
});

test.each([
  ['only once', Infinity, 0],
  ['again and again', 5, 1],
])(
  'the questions of a node that campaigns alone %s are chatter only if it needs no reply',
  async (_, ticksPerCampaign, chatterCount) => {
    const timers = [{ id: 'tick', after: 100 }];
    const module: NodeModule = {
      ...logOf(() => ({})),
      createNode() {
        let [ticks, slot] = [0, 0];
        return {
          start: () => ({ timers }),
          propose: (value) => ({ events: [{ kind: 'decided', slot: ++slot, value }] }),
          deliver: () => undefined,
          fire() {
            const kind = ticks++ % ticksPerCampaign === 0 ? 'prepare' : 'ask';
            return {
              timers,
              out: [{ to: 'n2', message: { kind } }],
              events: kind === 'prepare' ? [{ kind, ballot: ticks }] : [],
            };
          },
        };
      },
    };
    expect((await watch(module))!.chatterShapes).toHaveLength(chatterCount);
  },
);

/** n3 leads from the start. The others forward requests, and campaign if they miss its heartbeats. */
const forwardingLog = (recipients: readonly string[], outboxMs?: number): NodeModule => ({
  profiles: ['multi'],
  disks: 'names',
  createNode({ node, nodes }) {
    const timers = [node === 'n3' ? { id: 'beat', after: 50 } : { id: 'election', after: 300 }];
    const send = (type: string, targets: readonly string[], value?: unknown) =>
      targets.filter((to) => to !== node).map((to) => ({ to, message: { type, value } }));
    let slot = 0;
    let waiting: unknown;
    const decide = (value: unknown) => ({ events: [{ kind: 'decided', slot: ++slot, value }] });
    const forward = () => ({
      out: send('forward', recipients, waiting),
      timers: [{ id: 'resend', after: 120 }],
    });
    return {
      start: () => ({ timers }),
      propose(value) {
        if (node === 'n3') return decide(value);
        waiting = value;
        return outboxMs === undefined ? forward() : { timers: [{ id: 'resend', after: outboxMs }] };
      },
      deliver({ type, value }: { type: string; value: unknown }, from) {
        if (type === 'done') waiting = undefined;
        if (type === 'forward' && node === 'n3')
          return { ...decide(value), out: send('done', [from]) };
        return type === 'beat' ? { timers } : undefined;
      },
      fire(id) {
        if (id === 'resend') return waiting === undefined ? {} : forward();
        return { timers, out: send(id === 'beat' ? 'beat' : 'elect', nodes) };
      },
    };
  },
});

test.each([
  ['to the leader', ['n3'], undefined, false],
  ['through an outbox', ['n3'], 120, false],
  ['to all nodes', ['n2', 'n3'], undefined, true],
])(
  'a request that is forwarded %s does not hide the election timer',
  async (_, recipients, outboxMs, isResendTimeout) => {
    const [election, resend] = await rolesOf(forwardingLog(recipients, outboxMs), {
      election: 300,
      resend: 120,
    });
    expect(election).toBe('isTimeout');
    expect(resend!.includes('isTimeout')).toBe(isResendTimeout);
  },
);

test('stops before a back-off overflows', async () => {
  let after = 100;
  const module = logOf((decide) => ({
    propose: (value) => ({ ...decide(value), timers: [{ id: 'retry', after: (after = 100) }] }),
    fire: () => ({ timers: [{ id: 'retry', after: (after *= 2) }] }),
  }));
  await watch(module);
  expect(after).toBeLessThan(2 ** 31);
});

test('learns nothing from nodes that complete no request', async () => {
  expect(await watch(logOf(() => ({})))).toBeUndefined();
});

test('random ids share a kind, and an id without a number keeps its own at any delay', () => {
  const kinds = listKinds([
    [timerOf('k3xq', 200), timerOf('b7z', 310), timerOf('tick', 10), timerOf('tick', 250)],
  ]);
  const nameFor = (id: string, afterMs: number) => findKind(kinds, timerOf(id, afterMs))?.name;
  expect([nameFor('w9w', 250), nameFor('tick', 9000), nameFor('w9w', 10)]).toEqual([
    '',
    'tick',
    undefined,
  ]);
});

/** The tick sends a request, and retries it in a new ballot if no answer comes in time. */
const retryingTick = (retryTicks: number): NodeModule => ({
  profiles: ['multi'],
  createNode({ node }) {
    const timers = [{ id: 'tick', after: 10 }];
    let [ballot, slot, ticksLeft] = [0, 0, Infinity];
    let value: unknown;
    return {
      start: () => ({ timers }),
      propose(request) {
        value = request;
        return { out: [{ to: node, message: { type: 'queue', ballot } }] };
      },
      fire() {
        if (--ticksLeft > 0) return { timers };
        ticksLeft = retryTicks;
        return { timers, out: [{ to: 'n2', message: { type: 'ask', ballot: ++ballot } }] };
      },
      deliver(message, to) {
        const received = message as { type: string; ballot: number };
        if (received.type === 'ask')
          return { out: ['wait', 'grant'].map((type) => ({ to, message: { ...received, type } })) };
        if (received.ballot !== ballot) return undefined;
        if (received.type === 'wait') ticksLeft = slot === 0 ? Infinity : retryTicks;
        if (received.type === 'queue') ticksLeft = 3;
        if (received.type !== 'grant') return undefined;
        ticksLeft = Infinity;
        return { events: [{ kind: 'decided', slot: ++slot, value }] };
      },
    };
  },
});

test(
  'a tick is not taken for deferred work if its early retries starve the requests',
  { tags: 'long' },
  async () => {
    expect((await rolesOf(retryingTick(20), { tick: 10 }))[0]).toContain('polls');
    expect((await rolesOf(retryingTick(2), { tick: 10 }))[0]).not.toContain('polls');
  },
);

test('gives up on a timer that only keeps connections alive, by the number of its segments', async () => {
  const module = logModule();
  const keepAlives = Array.from({ length: 20 }, (_, connection) => ({
    to: 'n2',
    message: { type: 'keep-alive', wire: { tcp: 'retry', connection } },
  }));
  const timers = [{ id: 'keep-alive', after: 15_000 }];
  let segmentCount = 0;
  const roles = await watch({
    ...module,
    capabilities: { ...module.capabilities, sockets: true },
    async createNode(init) {
      const node = await module.createNode(init);
      return {
        start: () => ({ timers: init.node === 'n1' ? timers : [] }),
        propose: (value) => node.propose(value),
        fire: (timer) => (timer === 'keep-alive' ? { out: keepAlives, timers } : node.fire!(timer)),
        deliver(message: object, from) {
          if (!('wire' in message)) return node.deliver(message, from);
          segmentCount++;
          return undefined;
        },
      };
    },
  });
  expect(findKind(roles!.kinds, timerOf('keep-alive', 15_000))?.isHousekeeping).toBe(true);
  expect(segmentCount).toBeLessThan(500);
});

test("gives up sooner on a program's timer that polls in silence for minutes", async () => {
  async function countSteps(sockets: boolean): Promise<number> {
    const module = housekeeping({ id: 'poll', after: 1000 }, false)(nodeModule('right'));
    const harness = await createThreeNodeHarness({
      ...module,
      capabilities: { ...module.capabilities, sockets },
    });
    await watchTimers(harness);
    return harness.latestSchedule.actions.length;
  }
  expect(await countSteps(true)).toBeLessThan(300);
  expect(await countSteps(false)).toBeGreaterThan(2400);
});
