import { expect, test } from 'vitest';
import { viewstamped } from '../../../../conformance/subjects/designs/viewstamped.js';
import { fastNode } from '../../../../conformance/subjects/fast/node.js';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { oneByOne } from '../../../../conformance/subjects/nodes/one-by-one.js';
import {
  createHarnessOf,
  createThreeNodeHarness,
  reportingOnlyDecisions,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import { RandomChoices } from '../../../base/random-choices.js';
import type { Effects, LocalNode, NodeModule } from '../../adapter/module/node.js';
import type { ClusterRun } from '../harness/harness.js';
import { splitClusterRuns } from '../scripts/split-cluster.js';
import { Network } from '../simulation/network.js';
import { NodeTime } from '../simulation/node-time.js';
import { Elections } from '../simulation/policies/elections.js';
import { Waves } from '../simulation/policies/waves.js';
import { type RunKind, numberRun } from '../simulation/run-id.js';
import { simulateRun } from '../simulation/simulator.js';
import { classifyFailure } from '../triage/failures.js';
import { learnTraits } from './probes.js';

type Step = Required<Pick<Extract<Effects, { out?: unknown }>, 'out' | 'events' | 'timers'>>;

const REPLY_KINDS = ['promise', 'accepted', 'nack'];

/** The leader gets its replies only once all have come, or their call has timed out. */
const waitingForAll = (module: NodeModule): NodeModule => ({
  ...module,
  capabilities: { crash: true },
  createNode(init) {
    const node = module.createNode(init) as Required<LocalNode>;
    const replies: [unknown, string][] = [];
    function join(all: unknown[]): Effects {
      const steps = all.map((step): Step => ({
        out: [],
        events: [],
        timers: [],
        ...(step as object),
      }));
      const out = steps.flatMap((step) => step.out);
      const timers = [...steps.flatMap((step) => step.timers)];
      if (out.length > 1) timers.push({ id: 'calls', after: 20 });
      return { out, timers, events: steps.flatMap((step) => step.events) };
    }
    const release = () =>
      join(replies.splice(0).map((reply) => structuredClone(node.deliver(...reply))));
    return {
      propose: (value) => join([node.propose(value)]),
      fire: (timer) => (timer === 'calls' ? release() : join([node.fire(timer)])),
      deliver(message: { kind: string }, from) {
        if (!REPLY_KINDS.includes(message.kind)) return join([node.deliver(message, from)]);
        return replies.push([message, from]) >= init.nodes.length ? release() : undefined;
      },
    };
  },
});

const traitsOf = async (module: NodeModule) => learnTraits(await createThreeNodeHarness(module));

test('only a leader that waits for more than a majority needs timeouts', async () => {
  const waiting = waitingForAll(nodeModule('right'));
  expect((await traitsOf(waiting)).pace).toHaveProperty('needsTimeouts', true);
  for (const eager of [nodeModule('right'), logModule(), fastNode('right'), viewstamped()])
    expect((await traitsOf(eager)).pace?.needsTimeouts).toBeUndefined();
});

test('only nodes whose view names the primary lead in turn', async () => {
  expect((await traitsOf(viewstamped())).pace).toHaveProperty('leadsInTurn', true);
  for (const module of [logModule(), waitingForAll(nodeModule('right'))])
    expect((await traitsOf(module)).pace?.leadsInTurn).toBeUndefined();
});

test('among those, a candidate is elected when the others have had their turns', async () => {
  const harness = await createThreeNodeHarness(viewstamped());
  const { timers, pace } = await learnTraits(harness);
  const cluster = await harness.createCluster();
  const time = new NodeTime(cluster, timers);
  const network = new Network(cluster, new RandomChoices(1, 0), time, () => false, 0, pace);
  const elections = new Elections(new Waves(network), { sendRequestTo: () => Promise.resolve() });
  // The next view is n2's.
  expect(await elections.elect(['n3', 'n2'])).toBe('n3');
});

/** Counts the runs for which `holds` is true, with the timeouts and without. */
async function countRuns(kind: RunKind, holds: (run: ClusterRun) => boolean): Promise<number[]> {
  const counts = [];
  for (const hasTimeouts of [true, false]) {
    const harness = await createThreeNodeHarness(waitingForAll(nodeModule('own-value')), {
      quietSteps: 0,
    });
    const traits = await learnTraits(harness);
    const { needsTimeouts: _, ...otherPace } = traits.pace!;
    harness.traits = hasTimeouts ? traits : { ...traits, pace: otherPace };
    const runs = [];
    for (let index = 0; index < 20; index++)
      runs.push(
        await simulateRun(harness, { runs: 1, sizes: [3] }, numberRun({ kind, index }), {
          stopsAt: () => false,
        }),
      );
    counts.push(runs.filter(holds).length);
  }
  return counts;
}

test('in runs of leaderships, those timeouts let its bug show', async () => {
  const [given, withheld] = await countRuns(
    'leaderships',
    (run) => classifyFailure(run) === 'consensus',
  );
  expect(given).toBeGreaterThan(withheld!);
});

test('in a contest, they let its first proposal fall short', async () => {
  const [given, withheld] = await countRuns('ballots', ({ cluster }) => {
    const kinds = cluster.recorder.events
      .map(({ kind }) => kind)
      .filter((kind) => ['accept', 'accepted', 'decided'].includes(kind));
    return kinds.slice(0, 3).join() === 'accept,accepted,accept';
  });
  expect(given).toBeGreaterThan(withheld!);
});

test.each([
  ['waits for all', waitingForAll],
  ['calls one by one', oneByOne],
])('the run with two halves lets a leader that %s go on', async (_, wrap) => {
  for (const [bug, failure] of [
    ['half', 'consensus'],
    ['right', null],
  ] as const) {
    const harness = await createHarnessOf(4, reportingOnlyDecisions(wrap(nodeModule(bug))), {
      nodes: 4,
    });
    harness.traits = await learnTraits(harness);
    const { value: run } = await splitClusterRuns(harness).next();
    expect(classifyFailure(run)).toBe(failure);
  }
});

test('nodes that report no ballots are recognized', async () => {
  const module = nodeModule('right');
  expect((await traitsOf(reportingOnlyDecisions(module))).reportsOnlyOutcomes).toBe(true);
  expect((await traitsOf(module)).reportsOnlyOutcomes).toBeUndefined();
});
