import { describe, expect, test } from 'vitest';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { RandomChoices } from '../../../../base/random-choices.js';
import { sampleOf } from '../../../../testing/sample.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { UNWATCHED } from '../../timers/timer-roles.js';
import { Clients, SCRIPTED_CLIENTS } from '../clients.js';
import { Network } from '../network.js';
import { NodeTime } from '../node-time.js';
import { Stage } from '../policies/stage.js';
import { raceLease } from './lease-takeovers.js';

const DRIFT = 0.05;
const BUGS = ['no margin', 'from the reply', 'forgets its grant'] as const;

/**
 * Only a lease, around a log that the nodes share. By default their one timer is much longer than a
 * grant, so none is due while two leases overlap.
 */
function leaseOf(
  grantMs: number,
  bug?: (typeof BUGS)[number] | 'one grant renews',
  timerMs = 3 * grantMs,
): NodeModule {
  const leaseMs = bug === 'no margin' ? grantMs : (grantMs * (1 - DRIFT)) / (1 + DRIFT);
  const timers = [{ id: 'ask', after: timerMs }];
  let lastSlot = 0;
  return {
    profiles: ['multi'],
    capabilities: { crash: true, reads: true },
    clocks: { drift: DRIFT },
    disks: 'names',
    createNode({ node, nodes, now = 0 }) {
      let given = { to: '', until: bug === 'forgets its grant' ? 0 : now + grantMs };
      let [endMs, upto] = [0, 0];
      const lastAsked = new Map<string, number>();
      const grant = (to: string): boolean => {
        if (to !== given.to && now < given.until) return false;
        given = { to, until: now + grantMs };
        return true;
      };
      const ask = () =>
        grant(node)
          ? nodes.filter((to) => to !== node).map((to) => ({ to, message: ['ask', now] }))
          : [];
      return {
        setTime: (time) => void (now = time),
        start: () => ({ timers }),
        fire: () => ({ out: ask(), timers }),
        deliver(message, from) {
          const [type, askedAt] = message as [string, number];
          if (type === 'ask')
            return { out: grant(from) ? [{ to: from, message: ['grant', askedAt] }] : [] };
          const grants = [...lastAsked.set(from, askedAt).values()].filter((at) => at >= askedAt);
          const isQuorum = 1 + grants.length > nodes.length / 2;
          if (!isQuorum && !(bug === 'one grant renews' && now < endMs)) return undefined;
          [endMs, upto] = [(bug === 'from the reply' ? now : askedAt) + leaseMs, lastSlot];
          return undefined;
        },
        propose(value, { op, does } = {}) {
          if (now >= endMs) return { out: does === 'read' ? [] : ask() };
          if (does === 'read') return { events: [{ kind: 'read', op, upto }] };
          const slot = (upto = ++lastSlot);
          return {
            events: [
              { kind: 'decided', slot, value, ops: [op] },
              { kind: 'returned', op, slot },
            ],
          };
        },
      };
    },
  };
}

async function findViolation(module: NodeModule, nodes = 3): Promise<string | undefined> {
  const harness = await createHarnessOf(nodes, module);
  for (let seed = 1; seed <= 20; seed++) {
    const cluster = await harness.createCluster({ seed, nodes });
    const random = new RandomChoices(seed, 1);
    const network = new Network(cluster, random, new NodeTime(cluster, UNWATCHED), () => false);
    const limits = { proposals: Infinity, values: Infinity };
    const clients = new Clients(harness, network, random.pickEach(SCRIPTED_CLIENTS), limits);
    await raceLease(new Stage(network, clients, harness.traits));
    if (cluster.recorder.firstViolation === undefined) continue;
    const replay = await harness.run(cluster.performedActions, 'rule', false, cluster.setup);
    return replay.cluster.recorder.firstViolation?.rule ?? 'not replayed';
  }
  return undefined;
}

describe.each([300, 10_000])('with grants of %i ms', (grantMs) => {
  test.each(sampleOf(1, BUGS))('a lease fails: %s', async (bug) =>
    expect(await findViolation(leaseOf(grantMs, bug))).toBe('read-is-fresh'),
  );

  test('a lease with the exact margin passes', { tags: 'long' }, async () =>
    expect(await findViolation(leaseOf(grantMs))).toBeUndefined(),
  );
});

test('a lease from the reply fails even if it ignores replies that outlast it', async () => {
  const module = leaseOf(300, 'from the reply');
  const createNode: NodeModule['createNode'] = async (init) => {
    const node = await module.createNode(init);
    let now = 0;
    return {
      ...node,
      setTime: (time) => node.setTime!((now = time)),
      deliver(message, from) {
        const [type, askedAt] = message as [string, number];
        return type === 'ask' || now - askedAt < 200 ? node.deliver(message, from) : undefined;
      },
    };
  };
  expect(await findViolation({ ...module, createNode })).toBe('read-is-fresh');
});

test('a renewal that reaches two of five nodes must not count', { tags: 'long' }, async () => {
  expect(await findViolation(leaseOf(300, 'one grant renews', 100), 5)).toBe('read-is-fresh');
  expect(await findViolation(leaseOf(300, undefined, 100), 5)).toBeUndefined();
});

/** n1 leads after a wait, and grants leases to its followers. A write waits for each, or for its lease. */
function followerLeasesOf(bug?: (typeof BUGS)[number]): NodeModule {
  const grantMs = bug === 'no margin' ? 1000 : (1000 * (1 + DRIFT)) / (1 - DRIFT);
  const timers = [{ id: 'beat', after: 400 }];
  /** Shared, to spare the messages that announce a commit. */
  let committed = 0;
  return {
    profiles: ['multi'],
    capabilities: { reads: true },
    clocks: { drift: DRIFT },
    createNode({ node, nodes, now = 0 }) {
      const readyMs = now + 3000;
      const holders = new Map<string, { slot: number; until: number }>();
      const ops: unknown[] = [];
      let [slot, endMs] = [0, 0];
      committed = 0;
      const beat = () => ({ out: nodes.map((to) => ({ to, message: ['beat', ops.length] })) });
      function commit() {
        const known = [...holders.values()].map((held) =>
          now < held.until ? held.slot : Infinity,
        );
        return ops.slice(committed, Math.min(...known)).flatMap((op) => [
          { kind: 'decided' as const, slot: ++committed, value: 'x', ops: [op] },
          { kind: 'returned' as const, slot: committed, op },
        ]);
      }
      return {
        setTime: (time) => void (now = time),
        start: () => ({ timers: node === 'n1' ? timers : [] }),
        fire: () => ({ ...beat(), timers }),
        deliver(message, from) {
          const [type, upto, askedAt] = message as [string, number, number];
          const reply = (...body: unknown[]) => ({ out: [{ to: from, message: body }] });
          slot = Math.max(slot, upto);
          if (type === 'beat') return reply('ask', slot, now);
          if (type === 'grant') endMs = (bug === 'from the reply' ? now : askedAt) + 1000;
          if (type === 'grant' || now < readyMs) return undefined;
          holders.set(from, { slot: upto, until: now + grantMs });
          return { ...reply('grant', ops.length, askedAt), events: commit() };
        },
        propose(_, { op, does } = {}) {
          if (does === 'read')
            return {
              events: now < endMs && slot <= committed ? [{ kind: 'read', op, upto: slot }] : [],
            };
          if (node !== 'n1') return undefined;
          ops.push(op);
          return beat();
        },
      };
    },
  };
}

test.each([
  ['no margin', 'read-is-fresh'],
  ['from the reply', 'read-is-fresh'],
  [undefined, undefined],
] as const)("a follower's lease with the bug %s violates %s", { tags: 'long' }, async (bug, rule) =>
  expect(await findViolation(followerLeasesOf(bug))).toBe(rule),
);

/** A successor waits for ten leases, and only decides no-ops meanwhile. The nodes share their log. */
function patientLeaseOf(bug?: 'renews alone' | 'from the reply'): NodeModule {
  const timers = [{ id: 'beat', after: 400 }];
  let [lastBallot, lastSlot] = [0, 0];
  return {
    profiles: ['multi'],
    noop: null,
    capabilities: { reads: true },
    clocks: { drift: DRIFT },
    createNode({ node, nodes, now = 0 }) {
      let [leader, ballot, heardMs, endMs, upto] = ['', 0, now, 0, 0];
      [lastBallot, lastSlot] = [0, 0];
      return {
        setTime: (time) => void (now = time),
        start: () => ({ timers }),
        fire() {
          if (leader !== node && (lastBallot === 0 || now > heardMs + 10_000))
            [leader, ballot, endMs] = [node, ++lastBallot, 0];
          const message = ['beat', ballot, now];
          return { timers, out: leader === node ? nodes.map((to) => ({ to, message })) : [] };
        },
        deliver(message, from) {
          const [type, itsBallot, sentMs, slot] = message as [string, number, number, number];
          if (itsBallot < ballot) return undefined;
          if (type === 'beat') {
            if (!['', node, from].includes(leader) && now < heardMs + 2000) return undefined;
            [leader, ballot, heardMs] = [from, itsBallot, now];
            return { out: [{ to: from, message: ['ack', ballot, sentMs, lastSlot] }] };
          }
          if (from !== node) upto = Math.max(upto, slot);
          if (from !== node || (bug === 'renews alone' && endMs > 0))
            endMs = (bug === 'from the reply' ? now : sentMs) + 1000;
          return undefined;
        },
        propose(value, { op, does } = {}) {
          const holds = leader === node && now < endMs;
          if (does === 'read') return { events: holds ? [{ kind: 'read', op, upto }] : [] };
          const slot = ++lastSlot;
          if (!holds) return { events: [{ kind: 'decided', slot, value: null, ops: [] }] };
          upto = slot;
          return {
            events: [
              { kind: 'decided', slot, value, ops: [op] },
              { kind: 'returned', op, slot },
            ],
          };
        },
      };
    },
  };
}

test.each([
  ['renews alone', 'read-is-fresh'],
  ['from the reply', 'read-is-fresh'],
  [undefined, undefined],
] as const)(
  'with a patient successor, the bug %s violates %s',
  { tags: 'long' },
  async (bug, rule) => expect(await findViolation(patientLeaseOf(bug))).toBe(rule),
);
