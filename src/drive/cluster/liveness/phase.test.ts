import { describe, expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeEvent, NodeTimer } from '../../../trace/wire/wire.js';
import type { Effects, LocalNode, NodeModule } from '../../adapter/module/node.js';
import type { StuckNode } from './phase.js';

/** Runs the actions and then a liveness phase that starts at n1. */
async function stuckAfter(
  module: NodeModule,
  actions: readonly NodeAction[] = [],
): Promise<StuckNode | null> {
  const harness = await createThreeNodeHarness(module);
  const run = await harness.run([...actions, { do: 'quiet', node: 'n1', steps: 50 }], 'consensus');
  expect(run.impossibleActionIndex).toBeNull();
  expect(run.cluster.recorder.firstViolation).toBeUndefined();
  return run.stuckNode;
}

const IDLE: LocalNode = { propose: () => undefined, deliver: () => undefined };

/** A replicated log whose nodes are idle, except for what `create` returns. */
const logOf = (create: (node: string) => Partial<LocalNode>): NodeModule => ({
  profiles: ['multi'],
  noop: 'noop',
  capabilities: { crash: true },
  disks: 'names',
  createNode: ({ node }) => ({ ...IDLE, ...create(node) }),
});

const decision = (slot: number, value: unknown): NodeEvent => ({ kind: 'decided', slot, value });
const request = (node: string, value = 'x'): NodeAction => ({ do: 'propose', node, value });

/** Decides every request, but neither applies nor answers it. */
function onlyDeciding(): NodeModule {
  let slot = 0;
  return logOf(() => ({
    propose: (value) => ({
      events: [decision(++slot, value)],
      timers: [{ id: 'idle', after: 10 }],
    }),
    fire: () => undefined,
  }));
}

/** Every node ticks. Only n3 serves requests, once `timer` has fired there `firings` times. */
const electedBy = (timer: NodeTimer, firings: number, tick: NodeTimer): NodeModule =>
  logOf((node) => {
    let [firingCount, slot] = [0, 0];
    return {
      start: () => ({ timers: node === 'n3' ? [tick, timer] : [tick] }),
      fire: (id) => {
        if (id === timer.id) firingCount++;
        return { timers: [id === timer.id ? timer : tick] };
      },
      propose: (value) => (firingCount >= firings ? { events: [decision(++slot, value)] } : {}),
    };
  });

/** Rewrites the timers of correct single-decree nodes. */
function withTimers(rewrite: (timer: NodeTimer) => NodeTimer): NodeModule {
  const module = nodeModule('right');
  const rewriteAll = (effects: Effects): Effects =>
    effects === undefined || 'skip' in effects
      ? effects
      : { ...effects, timers: (effects.timers ?? []).map(rewrite) };
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      return {
        propose: async (value) => rewriteAll(await node.propose(value)),
        deliver: async (message, from) => rewriteAll(await node.deliver(message, from)),
        fire: async (timer) => rewriteAll(await node.fire!(timer)),
      };
    },
  };
}

describe('a healthy cluster is not stuck', () => {
  const [tick, election] = [
    { id: 'tick', after: 10 },
    { id: 'election', after: 150 },
  ];

  test('if its adapter lists `skipped` and `snapshot`, but reports neither', async () => {
    expect(await stuckAfter({ ...onlyDeciding(), complete: ['skipped', 'snapshot'] })).toBeNull();
  });

  test.each<[string, NodeTimer, number, NodeTimer]>([
    ["another node's timer elects a leader, which alone takes requests", election, 1, tick],
    ['the election takes several times the steps of the phase', { id: 'e', after: 10 }, 100, tick],
    ['a back-off lasts a million ticks', { id: 'e', after: 10_000_000 }, 1, tick],
    ['no timer has a delay', { id: 'e' }, 20, { id: 'tick' }],
    ['a tick without a delay runs beside a timer with one', election, 2, { id: 'tick' }],
  ])('%s', async (_, timer, firings, tickTimer) => {
    expect(await stuckAfter(electedBy(timer, firings, tickTimer))).toBeNull();
  });

  test('messages circulate forever while a request waits for a timer', async () => {
    const module = logOf((node) => {
      let waiting: unknown;
      const token = { out: [{ to: node, message: 'token' }] };
      return {
        start: () => token,
        deliver: () => token,
        propose: (value) => {
          waiting ??= value;
          return { timers: [election] };
        },
        fire: () => ({ events: [decision(Number(node.slice(1)), waiting)] }),
      };
    });
    expect(await stuckAfter(module)).toBeNull();
  });

  test.each<[string, (timer: NodeTimer) => NodeTimer]>([
    ['equal timeouts', ({ id }) => ({ id, after: 100 })],
    ['timers without a delay', ({ id }) => ({ id })],
  ])('three proposers compete with %s', async (_, rewrite) => {
    const harness = await createThreeNodeHarness(withTimers(rewrite));
    const cluster = await harness.createCluster();
    for (const node of cluster.nodes) await cluster.apply({ do: 'propose', node, value: node });
    await cluster.dropAllMessages();
    const { stuckNode } = await harness.finishRun(cluster, 'n1');
    expect(stuckNode).toBeNull();
    expect(cluster.recorder.events.map(({ kind }) => kind)).toContain('decided');
  });

  test('two proposers preempt each other at once whenever messages arrive in order', async () => {
    // n3 is the only acceptor. It decides a request whose prepare was the last to arrive.
    const module = logOf((node) => {
      let [promisedTo, slot] = ['', 0];
      const send = (to: string, kind: string, value: unknown): Effects => ({
        out: [{ to, message: [kind, value] }],
      });
      let isProposing = false;
      return {
        propose: (value) => {
          if (node === 'n3' || isProposing) return undefined;
          isProposing = true;
          return send('n3', 'prepare', value);
        },
        deliver: (message, from) => {
          const [kind, value] = message as [string, unknown];
          if (kind === 'promise') return send(from, 'accept', value);
          if (kind === 'nack') return send(from, 'prepare', value);
          if (kind === 'accept')
            return from === promisedTo
              ? { events: [decision(++slot, value)] }
              : send(from, 'nack', value);
          promisedTo = from;
          return send(from, 'promise', value);
        },
      };
    });
    const prepare = { from: 'n2', to: 'n3', message: ['prepare', 'x'] };
    const promise = { from: 'n3', to: 'n2', message: ['promise', 'x'] };
    const duel: NodeAction[] = [request('n2'), { do: 'deliver', ...prepare }];
    expect(await stuckAfter(module, duel)).toBeNull();
    expect(await stuckAfter(module, [...duel, { do: 'deliver', ...promise }])).toBeNull();
  });
});

describe('a cluster is stuck', () => {
  const busy = (events: () => NodeEvent[]): Partial<LocalNode> => ({
    start: () => ({ timers: [{ id: 'tick', after: 10 }] }),
    fire: () => ({ events: events(), timers: [{ id: 'tick', after: 10 }] }),
  });

  test('if every node ignores its client', async () => {
    expect(await stuckAfter(logOf(() => ({})))).toMatchObject({
      node: 'n1',
      reason: expect.stringContaining('no node sends a message'),
    });
  });

  test.each(
    sampleOf<[string, (slot: number) => NodeEvent]>(1, [
      ['an old decision is reported again', () => decision(1, 'z')],
      ['an old request is decided in new slots', (slot) => decision(slot, 'z')],
      ['only no-ops are decided', (slot) => decision(slot, 'noop')],
    ]),
  )('if %s', async (_, eventAt) => {
    const module = logOf((node) => {
      let slot = 0;
      return node === 'n2' ? busy(() => [eventAt(++slot)]) : {};
    });
    // The liveness phase would propose "z" first if that value were new.
    expect(
      await stuckAfter(module, [request('n2', 'z'), { do: 'crash', node: 'n2' }]),
    ).toMatchObject({ reason: expect.stringContaining('stay busy') });
  });

  test('if new requests are decided behind a gap, and `applied` is complete', async () => {
    let slot = 0;
    const module = logOf(() => ({
      propose: (value) => ({
        events:
          ++slot === 1
            ? [decision(1, value), { kind: 'applied', slot, value }]
            : [decision(slot + 1, value)],
        timers: [{ id: 'idle', after: 10 }],
      }),
      fire: () => undefined,
    }));
    expect(await stuckAfter(module, [request('n1')])).toBeNull();
    slot = 0;
    expect(await stuckAfter({ ...module, complete: ['applied'] }, [request('n1')])).toMatchObject({
      reason: expect.stringContaining('no node applied or answered'),
    });
  });

  test('if `applied` is complete, but never reported', async () => {
    expect(await stuckAfter({ ...onlyDeciding(), complete: ['applied'] })).toMatchObject({
      reason: expect.stringContaining('no node applied or answered'),
    });
  });

  test('if a register answers only a request from before the faults ended', async () => {
    const module: NodeModule = {
      profiles: ['register'],
      createNode: ({ node }) => {
        const answers: NodeEvent[] = [{ kind: 'returned', op: '1' }];
        return { ...IDLE, ...(node === 'n1' && busy(() => answers.splice(0))) };
      },
    };
    expect(
      await stuckAfter(module, [{ do: 'propose', node: 'n1', value: 'x', does: 'write' }]),
    ).not.toBeNull();
  });

  test('in a schedule of an earlier release, if a preempted proposer never retries', async () => {
    const actions: NodeAction[] = [request('n2'), { do: 'crash', node: 'n2' }];
    expect(await stuckAfter(nodeModule('never-retries'), actions)).toMatchObject({ node: 'n1' });
    expect(await stuckAfter(nodeModule('right'), actions)).toBeNull();
  });
});

/** Nodes that campaign when a request arrives, and append one entry as they win. */
function electingOnDemand(design: 'leads on' | 'always campaigns' | 'only a no-op'): NodeModule {
  let [ballot, length, leader] = [0, 0, ''];
  return {
    profiles: ['whole-log'],
    complete: ['accept'],
    createNode: ({ node }) => ({
      ...IDLE,
      propose() {
        const isLeading = node === leader && design !== 'always campaigns';
        if (isLeading && design === 'only a no-op') return { timers: [{ id: 'idle', after: 10 }] };
        if (!isLeading) [ballot, leader] = [ballot + 1, node];
        const events = [
          { kind: 'accept', ballot, upto: ++length },
          { kind: 'decided', upto: length },
        ] as const;
        return { events, timers: [{ id: 'idle', after: 10 }] };
      },
      fire: () => undefined,
    }),
  };
}

describe('a whole log that elects on demand', () => {
  test('completes the second request to its leader', async () =>
    expect(await stuckAfter(electingOnDemand('leads on'))).toBeNull());

  test.each(['always campaigns', 'only a no-op'] as const)(
    'is asked for applied events if every entry may be a no-op: %s',
    { tags: 'long' },
    async (design) =>
      expect((await stuckAfter(electingOnDemand(design)))?.reason).toContain('"applied"'),
  );
});

describe('with separate roles', () => {
  const nodeRoles = {
    p1: ['leader'],
    p2: ['leader'],
    a1: ['acceptor'],
    l1: ['learner'],
    l2: ['learner'],
  };

  async function stuckIn(module: NodeModule, actions: readonly NodeAction[]): Promise<boolean> {
    const harness = await createThreeNodeHarness(module);
    const run = await harness.run(actions, 'consensus');
    expect(run.impossibleActionIndex).toBeNull();
    expect(run.cluster.recorder.firstViolation).toBeUndefined();
    return run.stuckNode !== null;
  }

  test.each([
    ['deliver', [], false],
    ['deliver', ['l1'], false],
    ['drop', [], true],
  ] as const)(
    'a leader stops after one message. If we %s it and cut off %j, it is stuck: %s',
    async (fate, down, isStuck) => {
      const createNode = (): LocalNode => {
        let hasSent = false;
        return {
          propose(message) {
            const out = hasSent ? [] : [{ to: 'l1', message }];
            hasSent = true;
            return { out };
          },
          deliver: (value) => ({ events: [{ kind: 'decided', value }] }),
        };
      };
      const { p2: _, ...oneLeader } = nodeRoles;
      const actions: NodeAction[] = [
        request('p1'),
        { do: fate, from: 'p1', to: 'l1', message: 'x' },
        { do: 'quiet', node: 'p1', steps: 50, down },
      ];
      expect(await stuckIn({ nodeRoles: oneLeader, createNode }, actions)).toBe(isStuck);
    },
  );

  test('each leader behind a client gets its turn with the faster links', async () => {
    const arrivals: string[] = [];
    const toAll = (nodes: string[]): Effects => ({
      out: nodes.map((to) => ({ to, message: 'm' })),
    });
    const createNode: NodeModule['createNode'] = ({ node }) => ({
      propose: () => toAll(['p1', 'p2']),
      deliver: (_, from) => (node === 'a1' ? void arrivals.push(from) : toAll(['a1'])),
    });
    const module = { nodeRoles: { ...nodeRoles, c1: ['client'] }, createNode };
    await stuckIn(module, [{ do: 'quiet', node: 'c1', steps: 50 }]);
    // The client sends to p1 first, so only faster links let p2 overtake it.
    const winners = arrivals.filter((_, index) => index % 2 === 0);
    expect(winners.slice(0, 4)).toEqual(['p1', 'p1', 'p1', 'p2']);
  });
});
