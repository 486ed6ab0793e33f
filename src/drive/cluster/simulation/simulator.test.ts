import { describe, expect, it, vi } from 'vitest';
import { nodeIds } from '../../../schedule/schedule.js';
import { type NodeModule, LocalClusterConnection } from '../../adapter/module/node.js';
import { createNameOnlyDisks } from '../../adapter/temp-folder.js';
import { type ClusterRun, ClusterHarness } from '../harness/harness.js';
import { type ClusterOptions, CLUSTER_DEFAULTS, simulationBoundsFor } from '../options/options.js';
import { DrivenCluster } from '../run/cluster.js';
import { openHosts } from '../run/hosts.js';
import { runNumberOf } from './mix.js';
import { type RunKind, numberRun, parseRunNumber } from './run-id.js';
import { simulateRun } from './simulator.js';

/** Nodes that broadcast a rising number on each request and timer. They never decide. */
const chatteringNodes = (declarations: Partial<NodeModule> = {}): NodeModule => {
  let counter = 0;
  return {
    profiles: ['multi'],
    capabilities: { crash: true },
    disks: 'names',
    ...declarations,
    createNode: ({ node, nodes }) => {
      const broadcast = () => ({
        out: nodes.filter((to) => to !== node).map((to) => ({ to, message: ++counter })),
        timers: [{ id: 'tick', after: 50 }],
      });
      return { start: broadcast, propose: broadcast, fire: broadcast, deliver: () => undefined };
    },
  };
};

async function createHarness(
  module: NodeModule,
  options: Partial<ClusterOptions> = {},
): Promise<ClusterHarness> {
  const hosts = await openHosts(nodeIds(5), () => new LocalClusterConnection(module, 'nodes'));
  return new ClusterHarness(hosts, createNameOnlyDisks(), {
    ...CLUSTER_DEFAULTS,
    quietSteps: 0,
    ...options,
  });
}

async function simulateRunsFrom(
  kind: RunKind,
  harness: ClusterHarness,
  options: Partial<ClusterOptions> = {},
): Promise<ClusterRun[]> {
  const bounds = simulationBoundsFor({ actions: 200, ...options }, [3, 5]);
  const runs = [];
  for (let index = 0; index < 30; index++)
    runs.push(await simulateRun(harness, bounds, numberRun({ kind, index })));
  for (const run of runs) harness.count(run);
  return runs;
}

/** Returns how each delivered number compares with the earlier ones on its link. */
function deliveryOrders(runs: readonly ClusterRun[]): string[] {
  const orders = new Set<string>();
  for (const { actions } of runs) {
    const numbersByLink = new Map<string, number[]>();
    for (const action of actions) {
      if (action.do !== 'deliver') continue;
      const [link, number] = [`${action.from} ${action.to}`, action.message as number];
      const earlier = numbersByLink.get(link) ?? [];
      if (earlier.includes(number)) orders.add('repeated');
      if (number < Math.max(...earlier)) orders.add('overtaken');
      numbersByLink.set(link, [...earlier, number]);
    }
  }
  return [...orders].sort();
}

const countActions = ({ actions }: ClusterRun, kind: string): number =>
  actions.filter((action) => action.do === kind).length;

const range = (first: number, length: number): number[] =>
  Array.from({ length }, (_, index) => first + index);

it('gives a search each run once', () => {
  const firstRuns = (kind: RunKind, count: number, isEven = false): number[] =>
    range(0, count).map((index) => numberRun({ kind, index, isEven }));
  expect(new Set(range(0, 170).map((index) => runNumberOf(index)))).toEqual(
    new Set([
      ...firstRuns('timed', 20),
      ...firstRuns('rolling', 20),
      ...firstRuns('leaderships', 10),
      ...firstRuns('aimed', 55),
      ...firstRuns('overtaking', 10),
      ...firstRuns('deposed', 20),
      ...firstRuns('laggard', 10),
      ...firstRuns('rivals', 10),
      ...firstRuns('timed', 3, true),
      ...firstRuns('leaderships', 6, true),
      ...firstRuns('aimed', 6, true),
    ]),
  );
});

it.each([2, 4, 5, 8, 16])('gives each of %i shards every kind of run', (shardCount) => {
  const pairs = range(0, 600).map(
    (index) => `${index % shardCount} ${parseRunNumber(runNumberOf(index)).kind}`,
  );
  expect(new Set(pairs).size).toBe(8 * shardCount);
});

it(
  'gives an even size at least one run in eight, but only if the bounds have it',
  { tags: 'long' },
  async () => {
    const harness = await createHarness(chatteringNodes());
    const countEvenRuns = async (further: { evenSize?: number }): Promise<number> => {
      const bounds = { ...simulationBoundsFor({ actions: 1 }, [3, 5]), ...further };
      let count = 0;
      for (const runNumber of range(0, 160).map((index) => runNumberOf(index))) {
        const { cluster } = await simulateRun(harness, bounds, runNumber);
        if (cluster.nodes.length === 4) count++;
      }
      return count;
    };
    expect(await countEvenRuns({ evenSize: 4 })).toBeGreaterThanOrEqual(20);
    expect(await countEvenRuns({})).toBe(0);
  },
);

describe.each<[string, RunKind, string[]]>([
  ['timed runs', 'timed', ['drops', 'partitions', 'oneWayPartitions', 'pauses']],
  ['runs of short leaderships', 'leaderships', []],
  ['aimed runs', 'aimed', []],
])('the simulator of %s', (_, kind, ownFaults) => {
  const simulateRuns = simulateRunsFrom.bind(null, kind);
  const bounds = simulationBoundsFor({ actions: 200 }, [3, 5]);
  const actionsOf = async (seed: number, index: number) =>
    (
      await simulateRun(
        await createHarness(chatteringNodes(), { seed }),
        bounds,
        numberRun({ kind, index }),
      )
    ).actions;

  it('derives a run from the seed and the run number', async () => {
    const actions = await actionsOf(1, 7);
    expect(await actionsOf(1, 7)).toEqual(actions);
    expect(await actionsOf(2, 7)).not.toEqual(actions);
    expect(await actionsOf(1, 8)).not.toEqual(actions);
  });

  it.each([{}, { fifo: true }])(
    'records schedules that replay (links %j)',
    { tags: 'long' },
    async (links) => {
      for (let index = 0; index < 8; index++) {
        const run = await simulateRun(
          await createHarness(chatteringNodes({ links })),
          bounds,
          numberRun({ kind, index }),
        );
        const harness = await createHarness(chatteringNodes({ links }));
        const replay = await harness.run(run.actions, 'none', false, run.cluster.setup);
        expect(replay.impossibleActionIndex).toBeNull();
        expect(replay.cluster.answers).toEqual(run.cluster.answers);
      }
    },
  );

  it.each([
    [{}, ['overtaken', 'repeated']],
    [{ fifo: true }, ['repeated']],
    [{ once: true }, ['overtaken']],
    [{ fifo: true, once: true }, []],
  ])('with links %j delivers messages that are %j', { tags: 'long' }, async (links, expected) => {
    const runs = await simulateRuns(await createHarness(chatteringNodes({ links })));
    expect(deliveryOrders(runs)).toEqual(expected);
  });

  it('tries no delivery that a FIFO link would refuse', { tags: 'long' }, async () => {
    const apply = vi.spyOn(DrivenCluster.prototype, 'applyToMessage');
    await simulateRuns(await createHarness(chatteringNodes({ links: { fifo: true } })));
    const outcomes = new Set(apply.mock.results.map(({ value }): unknown => value));
    apply.mockRestore();
    expect([...outcomes]).toEqual([true]);
  });

  it('uses every kind of fault and both cluster sizes', { tags: 'long' }, async () => {
    const harness = await createHarness(chatteringNodes());
    const runs = await simulateRuns(harness);
    expect(new Set(runs.map(({ cluster }) => cluster.nodes.length))).toEqual(new Set([3, 5]));
    for (const action of ['duplicate', 'crash', 'restart'])
      expect(
        runs.some((run) => countActions(run, action) > 0),
        action,
      ).toBe(true);
    for (const fault of [...ownFaults, 'delays', 'earlyTimers'])
      expect(harness.reached.faults[fault], fault).toBeGreaterThan(0);
  });

  it('keeps to explicit bounds', async () => {
    const harness = await createHarness(chatteringNodes());
    const runs = await simulateRuns(harness, { actions: 150, proposals: 2, crashes: 1 });
    expect(Math.max(...runs.map(({ actions }) => actions.length))).toBe(150);
    expect(Math.max(...runs.map((run) => countActions(run, 'propose')))).toBe(2);
    expect(Math.max(...runs.map((run) => countActions(run, 'crash')))).toBe(1);
  });

  it('crashes no node that cannot recover', async () => {
    const runs = await simulateRuns(await createHarness(chatteringNodes({ capabilities: {} })));
    expect(runs.filter((run) => countActions(run, 'crash') > 0)).toEqual([]);
  });

  it(
    'ends a run whose events keep doubling, without an adapter error',
    { tags: 'long' },
    async () => {
      let count = 2000;
      const harness = await createHarness({
        profiles: ['multi'],
        createNode: () => ({
          propose: () => ({
            events: Array.from({ length: (count *= 2) }, () => ({
              kind: 'decided',
              slot: 1,
              value: 'x',
            })),
          }),
          deliver: () => undefined,
        }),
      });
      const { cluster } = await simulateRun(harness, bounds, numberRun({ kind }));
      expect(cluster.proposalCount).toBe(4);
    },
  );

  it('stops at the step that violates agreement', async () => {
    const harness = await createHarness({
      createNode: () => ({
        propose: (value) => ({ events: [{ kind: 'decided', value }] }),
        deliver: () => undefined,
      }),
    });
    const { actions, cluster } = await simulateRun(harness, bounds, numberRun({ kind }));
    expect(cluster.recorder.stepOf(cluster.recorder.consensusViolation!)).toBe(actions.length - 1);
  });
});
