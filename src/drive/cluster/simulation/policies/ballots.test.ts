import { describe, expect, test } from 'vitest';
import { instances } from '../../../../../conformance/subjects/designs/instances.js';
import { fastNode } from '../../../../../conformance/subjects/fast/node.js';
import { nodeModule } from '../../../../../conformance/subjects/node.js';
import { oneByOne } from '../../../../../conformance/subjects/nodes/one-by-one.js';
import {
  createHarnessOf,
  reportingOnlyDecisions,
} from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { registerModule } from '../../../../../conformance/subjects/registers/node.js';
import { sampleOf } from '../../../../testing/sample.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { driveClusterModule } from '../../drive.js';
import type { SimulationBounds } from '../../options/options.js';
import { learnTraits } from '../../probes/probes.js';
import { searchForVerdict } from '../../testing/pinned-bugs.js';
import { classifyFailure } from '../../triage/failures.js';
import { numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';

const runNumberAt = (index: number): number => numberRun({ kind: 'ballots', index });

async function simulateRuns(module: NodeModule, limits: Partial<SimulationBounds> = {}) {
  const bounds = { runs: 2, sizes: [3, 5], ...limits };
  const harness = await createHarnessOf(Math.max(...bounds.sizes), module, {
    nodes: bounds.sizes[0]!,
  });
  harness.traits = await learnTraits(harness);
  const runs = [];
  for (let index = 0; index < bounds.runs; index++)
    runs.push(await simulateRun(harness, bounds, runNumberAt(index)));
  return { harness, runs };
}

describe.each([
  ['a single-decree node', () => nodeModule('right')],
  ['a Fast Paxos node', () => fastNode('right')],
  ['a register', () => registerModule()],
  ['a register that calls one by one', () => oneByOne(registerModule())],
  ['a log with a prepare for each slot', () => instances()],
])('%s', (_, create) => {
  test.for([{}, { fifo: true }, { once: true }])(
    'decides and conforms in runs that replay (links %j)',
    { tags: 'long' },
    async (links) => {
      const { harness, runs } = await simulateRuns({ ...create(), links });
      for (const run of runs) {
        expect(classifyFailure(run)).toBeNull();
        expect(run.cluster.recorder.events.map(({ kind }) => kind)).toContain('decided');
        const replay = await harness.run(run.actions, 'none', false, run.cluster.setup);
        expect(replay.impossibleActionIndex).toBeNull();
      }
    },
  );
});

test.each(sampleOf(1, [1, 2, 4]))('a correct cluster of %i nodes conforms', async (size) => {
  const { runs } = await simulateRuns(nodeModule('right'), { sizes: [size] });
  expect(runs.map((run) => [run.cluster.nodes.length, classifyFailure(run)])).toEqual([
    [size, null],
    [size, null],
  ]);
});

test(
  'restarts and duplicates happen only where the nodes allow them',
  { tags: 'long' },
  async () => {
    const faultsOf = async (declared: Partial<NodeModule>): Promise<string[]> => {
      const { runs } = await simulateRuns({ ...nodeModule('right'), ...declared }, { runs: 6 });
      const kinds = runs.flatMap(({ actions }) => actions.map((action): string => action.do));
      return ['crash', 'duplicate'].filter((kind) => kinds.includes(kind));
    };
    expect(await faultsOf({})).toEqual(['crash', 'duplicate']);
    expect(await faultsOf({ capabilities: { timers: true }, links: { once: true } })).toEqual([]);
  },
);

test.for(['late-promise', 'counts-twice'] as const)(
  'the bug %s is found by its decisions, shrunk and replayed [agreement]',
  { tags: 'long' },
  async (bug) => {
    const module = reportingOnlyDecisions(nodeModule(bug));
    const { verdict, findings } = await searchForVerdict('unsafe', {
      faulty: () => module,
      kind: 'ballots',
      options: { shrinkRuns: 300 },
    });
    const { rule, nodes, seed, actions } = findings[0]!;
    expect([verdict, rule]).toEqual(['unsafe', 'agreement']);
    expect(actions.length).toBeLessThan(50);
    const replay = { format: 'paxcheck-schedule', version: 1, nodes, seed, actions } as const;
    expect((await driveClusterModule(module, 'nodes', { replay })).verdict).toBe('unsafe');
  },
);

test('a node that pings its peers gets requests too', async () => {
  const timers = [{ id: 'ping', after: 500 }];
  const { runs } = await simulateRuns(
    {
      complete: ['decided'],
      capabilities: { timers: true },
      disks: 'names',
      createNode: ({ node, nodes }) => ({
        start: () => ({ timers }),
        fire: () => ({
          timers,
          out: nodes.filter((to) => to !== node).map((to) => ({ to, message: 'ping' })),
        }),
        deliver: () => undefined,
        propose: () => undefined,
      }),
    },
    { runs: 4 },
  );
  for (const { cluster } of runs) expect(cluster.proposalCount).toBeGreaterThan(0);
});

test('a first ballot may be overtaken before it proposes', async () => {
  const harness = await createHarnessOf(3, nodeModule('right'), { quietSteps: 0 });
  harness.traits = await learnTraits(harness);
  let overtaken = 0;
  for (let index = 0; index < 60; index++) {
    const { cluster } = await simulateRun(harness, { runs: 1, sizes: [3] }, runNumberAt(index));
    const events = cluster.recorder.events as readonly { kind: string; ballot?: number }[];
    const { ballot } = events.find(({ kind }) => kind === 'prepare')!;
    const proposals = events.filter(({ kind }) => kind === 'accept');
    if (proposals.findIndex((event) => event.ballot === ballot) > 0) overtaken++;
  }
  expect(overtaken).toBeGreaterThan(0);
});

test.each(sampleOf(1, [1, 2, 3]))(
  'contests catch a proposer that forgets its ballot, seed %i [ballot-owned]',
  async (seed) => {
    const harness = await createHarnessOf(3, nodeModule('reuses-ballot'), { seed });
    let rule: string | undefined;
    for (let index = 0; index < 100 && rule === undefined; index++) {
      const { cluster } = await simulateRun(harness, { runs: 100, sizes: [3] }, runNumberAt(index));
      rule = cluster.recorder.firstViolation?.rule;
    }
    expect(rule).toBe('ballot-owned');
  },
);
