import { expect, test } from 'vitest';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { NodeModule } from '../../adapter/module/node.js';
import type { ClusterHarness } from '../harness/harness.js';
import type { DrivenCluster } from '../run/cluster.js';
import { targetFor } from '../triage/failures.js';
import { AdaptedRun } from './adapted-run.js';
import { UserShrinkBudget } from './budget.js';
import { listOutlines } from './outline.js';
import { shrinkSchedule } from './shrink.js';
import type { Step } from './step.js';

const [TIMEOUT_TICKS, RETRY_TICKS] = [5, 40];
const TICK = { timers: [{ id: 'tick', after: 10 }] };

/**
 * n1 sends a heartbeat at each tick, and decides whatever it is asked for. A follower forwards its
 * request after 40 ticks, but gives it up after five in which it has heard no heartbeat.
 */
const forwarders: NodeModule = {
  disks: 'names',
  createNode: ({ node, nodes }) => {
    let [ticks, silence, age, request]: [number, number, number, unknown] = [0, 0, 0, undefined];
    return {
      start: () => TICK,
      propose: (value) => void ([request, age] = [value, 0]),
      deliver(message) {
        const { kind, value } = message as { kind: string; value: unknown };
        silence = 0;
        return { events: kind === 'request' ? [{ kind: 'decided', value }] : [] };
      },
      fire() {
        const beat = { kind: 'heartbeat', number: ++ticks };
        if (node === 'n1')
          return { ...TICK, out: nodes.slice(1).map((to) => ({ to, message: beat })) };
        if (++silence >= TIMEOUT_TICKS) request = undefined;
        const isDue = ++age === RETRY_TICKS && request !== undefined;
        return {
          ...TICK,
          out: isDue ? [{ to: 'n1', message: { kind: 'request', value: request } }] : [],
        };
      },
    };
  },
};

function* deliverAll(cluster: DrivenCluster): Generator<NodeAction> {
  for (let sent; (sent = cluster.oldestInFlight());)
    yield { do: 'deliver', from: sent.from, to: sent.to, message: sent.message };
}

/** The last two nodes get a request each, with much idle time before, between and after. */
function* forwardTwice(cluster: DrivenCluster): Generator<NodeAction> {
  for (const client of cluster.nodes.slice(-2))
    for (let round = 0; round < 100; round++) {
      if (round === 30) yield { do: 'propose', node: client, value: client };
      for (const node of cluster.nodes) yield { do: 'fire', node, timer: 'tick' };
      yield* deliverAll(cluster);
    }
}

async function perform(
  harness: ClusterHarness,
  steps: readonly Step[],
  matching: 'content' | 'substitute',
) {
  const adapted = new AdaptedRun(steps, matching);
  const run = await harness.run((cluster) => adapted.actionsFor(cluster), 'consensus', true);
  return { run, steps: adapted.performedSteps };
}

async function outlinesOf(harness: ClusterHarness, script: typeof forwardTwice): Promise<Step[][]> {
  const { actions } = await harness.run(script, 'consensus');
  const exact = await perform(
    harness,
    actions.map((action, id) => ({ id, action })),
    'content',
  );
  return listOutlines(exact.steps);
}

const nameOf = ({ action }: Step): string => {
  if (!('message' in action)) return action.do;
  const { kind, type } = action.message as Record<string, string>;
  return (kind ?? type)!;
};

test('an outline keeps the first heartbeats and the requests, and its run supplies the rest', async () => {
  const harness = await createHarnessOf(3, forwarders);
  const outlines = await outlinesOf(harness, forwardTwice);
  const request = ['propose', 'fire', 'request'];
  expect(outlines[0]!.map(nameOf)).toEqual([
    'fire',
    'heartbeat',
    'heartbeat',
    ...request,
    ...request,
  ]);
  for (const outline of outlines) {
    const { run } = await perform(harness, outline, 'substitute');
    expect(run.cluster.recorder.consensusViolation).toBeDefined();
  }
});

test.each([3, 5])('the idle time of %i nodes takes few trials to remove', async (nodes) => {
  const harness = await createHarnessOf(5, forwarders, { nodes: 3, shrinkRuns: 30 });
  const run = await harness.run(forwardTwice, 'consensus', false, { nodes });
  const target = targetFor({ failureKind: 'consensus', run });
  const budget = new UserShrinkBudget(harness.options, () => {});
  const { actions, cluster } = (await shrinkSchedule(harness, run, target, budget)).run;
  // For each request, a heartbeat follows every second tick: 20 times a tick, a beat and its arrival.
  expect(run.actions.length).toBeGreaterThan(800);
  expect(actions.length).toBeLessThanOrEqual(2 * (3 * 20 + 2) + 3);
  expect(cluster.nodes).toHaveLength(3);
  const replayed = await harness.run(actions, 'consensus', false, cluster.setup);
  expect([replayed.impossibleActionIndex, target.hasSameFailure(replayed)]).toEqual([null, true]);
});

/** A node dials n1 for its request, which n1 decides. Both ends then close. */
const callers: NodeModule = {
  disks: 'names',
  createNode: ({ node }) => {
    let request = '';
    const send = (to: string, type: string, tcp: string, segments: string[][] = [], first = 0) => ({
      out: [
        {
          to,
          message: {
            type,
            text: type,
            wire: { tcp, connection: '0.1', dials: node !== 'n1', first, segments },
          },
        },
      ],
    });
    return {
      propose(value) {
        request = String(value);
        return send('n1', 'connect', 'connect');
      },
      deliver(message, from) {
        const { type, wire } = message as { type: string; wire: { segments: string[][] } };
        if (type === 'connect') return send(from, 'accept', 'accept');
        if (type === 'accept') return send(from, 'write', 'data', [['', request]]);
        if (type === 'close')
          return node === 'n1' ? undefined : send(from, 'close', 'data', [['close']], 1);
        const events = [{ kind: 'decided', value: wire.segments[0]![1] }] as const;
        return { ...send(from, 'close', 'data', [['close']]), events };
      },
    };
  },
};

test('an outline has only the writes of TCP, whose run makes the connections', async () => {
  const harness = await createHarnessOf(3, callers);
  const [outline] = await outlinesOf(harness, function* (cluster) {
    for (const node of ['n2', 'n3']) {
      yield { do: 'propose', node, value: node };
      yield* deliverAll(cluster);
    }
  });
  expect(outline!.map(nameOf)).toEqual(['propose', 'write', 'propose', 'write']);
  const call = ['propose', 'connect', 'accept', 'write'];
  const { steps } = await perform(harness, outline!, 'substitute');
  expect(steps.map(nameOf)).toEqual([...call, 'close', 'close', ...call]);
  const bare = await perform(
    harness,
    outline!.map((step) => ({ ...step, routine: new Set() })),
    'substitute',
  );
  expect(bare.steps.map(nameOf)).toEqual([...call, ...call]);
});
