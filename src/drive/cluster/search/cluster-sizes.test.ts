import { expect, test } from 'vitest';
import { fastNode } from '../../../../conformance/subjects/fast/node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { NodeFailure } from '../node-failure.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';
import { numberRun } from '../simulation/run-id.js';

const SMALL_BUDGET = { schedules: 2, runs: 0, shrinkRuns: 0, actions: 40, quietSteps: 0 };

/** Also returns every size at which a node was started. */
async function drive(module: NodeModule, options: DriveClusterOptions = {}) {
  const sizes = new Set<number>();
  const createNode: NodeModule['createNode'] = (init) => {
    sizes.add(init.nodes.length);
    return module.createNode(init);
  };
  const report = await driveClusterModule({ ...module, createNode }, 'node', {
    ...SMALL_BUDGET,
    ...options,
  });
  return { report, sizes: [...sizes].sort() };
}

const namingNodes = (lines: readonly string[]): string[] =>
  lines.filter((line) => line.includes('--nodes'));

test(
  '--nodes tests only that size, and lists even sizes as untested',
  { tags: 'long' },
  async () => {
    const { report, sizes } = await drive(nodeModule('half'), { nodes: 3 });
    expect([report.verdict, sizes]).toEqual(['conforms', [3]]);
    expect(namingNodes(report.notChecked)).toEqual([expect.stringMatching(/^even .* --nodes 4/)]);
  },
);

test.each([
  [{ runs: 12 }, [3, 4, 5], '3, 4 and 5 nodes'],
  [{ nodes: 5 }, [5], '5 nodes'],
])(
  'with %j, the text names the tested sizes %j',
  { tags: 'long' },
  async (options, tested, text) => {
    const { report, sizes } = await drive(nodeModule('right'), options);
    expect(sizes).toEqual(tested);
    expect(describeClusterReport(report).join('\n')).toContain(`Checked:   ${text}, `);
  },
);

test(
  'the default finds a bug at an even size, names --nodes, and replays it',
  { tags: 'long' },
  async () => {
    const early: ClusterReport[] = [];
    const { report } = await drive(nodeModule('half'), {
      onFindings: (found) => early.push(found),
    });
    expect(report).toMatchObject({ verdict: 'unsafe', bounds: { nodes: 4 } });
    for (const { next } of [report, early.find(({ findings }) => findings.length > 0)!])
      expect(namingNodes(next)).toEqual([expect.stringMatching(/4 nodes.* --nodes 3\.$/)]);
    const replay = recordedScheduleOf(report.findings[0]!, report);
    expect((await drive(nodeModule('half'), { nodes: 3, replay })).report.verdict).toBe('unsafe');
  },
);

test('an exception among three nodes does not hide an unconfirmed violation among four', async () => {
  const module: NodeModule = {
    createNode: ({ nodes }) => ({
      propose: () => {
        if (nodes.length === 3) throw new Error('three nodes');
        return { events: [{ kind: 'decided', value: 'unproposed' }] };
      },
      deliver: () => undefined,
    }),
  };
  await expect(drive(module)).rejects.toMatchObject({
    report: {
      verdict: 'unsafe',
      findings: [
        { rule: 'validity', nodes: 4 },
        { rule: 'assertion', nodes: 3 },
      ],
    },
  });
});

test('a failure of three nodes gets no advice to test three, although four fail otherwise', async () => {
  const module: NodeModule = {
    createNode: ({ nodes }) => ({
      propose: () => {
        if (nodes.length === 4) throw new Error('four nodes');
        return { events: [{ kind: 'decided', value: 'unproposed' }] };
      },
      deliver: () => undefined,
    }),
  };
  const { findings, next } = (await drive(module, { keepGoing: true })).report;
  expect(findings).toMatchObject([
    { rule: 'validity', nodes: 3 },
    { rule: 'assertion', nodes: 4 },
  ]);
  expect(namingNodes(next)).toEqual([]);
});

test('--nodes 4 finds that bug too, and says nothing about sizes', async () => {
  const { report } = await drive(nodeModule('half'), { nodes: 4 });
  expect(report.verdict).toBe('unsafe');
  expect(namingNodes([...report.next, ...report.notChecked])).toEqual([]);
});

test.each<[string, NodeModule, DriveClusterOptions]>([
  ['the default', nodeModule('right'), {}],
  [
    'a test of declared quorums',
    { ...nodeModule('right'), quorums: { kind: 'flexible', phase1: 2, phase2: 2 } },
    { nodes: 3 },
  ],
])('%s advises no even size', async (_, module, options) => {
  expect(namingNodes((await drive(module, options)).report.notChecked)).toEqual([]);
});

test.each([
  [3, ['even', 'fast']],
  [5, ['even']],
])('Fast Paxos with --nodes %i says what that size cannot show', async (nodes, gaps) => {
  const { report, sizes } = await drive(fastNode('right'), { nodes });
  expect(sizes).toEqual([nodes]);
  expect(namingNodes(report.notChecked).map((line) => line.split(' ')[0])).toEqual(gaps);
});

test('--nodes 3 keeps even an even run at three nodes', async () => {
  const run = numberRun({ isEven: true });
  const { report, sizes } = await drive(nodeModule('right'), { nodes: 3, runs: 1, run });
  expect([sizes, namingNodes(report.notChecked).length]).toEqual([[3], 1]);
});

/** Among four nodes, the node throws at every request, or else only at a restart. */
function failingAmongFour(atRequests: boolean): NodeModule {
  const module = fastNode('right');
  const started = new WeakSet();
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      if (init.nodes.length !== 4) return node;
      const refuse = (): never => {
        throw new Error('four nodes');
      };
      const disk = init.memory as object;
      if (started.has(disk)) refuse();
      started.add(disk);
      return atRequests ? Object.assign(node, { propose: refuse }) : node;
    },
  };
}

/** Returns the options of the first run that restarts a node in Fast Paxos's second suite. */
async function findFailingRun(): Promise<DriveClusterOptions> {
  for (let index = 0; index < 50; index++) {
    const options = { runs: 1, run: numberRun({ kind: 'leaderships', index }), actions: 200 };
    try {
      await drive(failingAmongFour(false), options);
    } catch (error) {
      if (error instanceof NodeFailure) return options;
      throw error;
    }
  }
  throw new Error('No run restarts one of four nodes');
}

test("--run K repeats a failure of Fast Paxos's second suite", async () => {
  const options = await findFailingRun();
  await expect(drive(failingAmongFour(false), options)).rejects.toMatchObject({
    report: {
      findings: [{ rule: 'assertion', nodes: 4, simulatedRun: options.run }],
      next: expect.arrayContaining([expect.stringContaining('use --nodes 3.')]),
    },
  });
});

test.each([false, true])(
  '--nodes 3, which that report advises, keeps the run at three nodes (requests fail: %s)',
  async (atRequests) => {
    const options = { ...(await findFailingRun()), nodes: 3 };
    const { report, sizes } = await drive(failingAmongFour(atRequests), options);
    expect([report.findings, sizes]).toEqual([[], [3]]);
  },
);

/** A program whose nodes greet each other. Returns how many runs it has started at each size. */
async function countStarts(options: DriveClusterOptions, failingSize?: number) {
  const module = nodeModule('right');
  const starts: Record<number, number> = {};
  const createNode: NodeModule['createNode'] = async (init) => {
    const size = init.nodes.length;
    if (init.node === 'n1') starts[size] = (starts[size] ?? 0) + 1;
    const node = await module.createNode(init);
    return {
      start: () => ({ out: [{ to: 'n1', message: { kind: 'hello' } }] }),
      propose(value) {
        if (size === failingSize) throw new Error(`${size} nodes`);
        return node.propose(value);
      },
      deliver: (message: { kind: string }, from) =>
        message.kind === 'hello' ? undefined : node.deliver(message, from),
      fire: (timer) => node.fire!(timer),
    };
  };
  const program = { ...module, capabilities: { timers: true, sockets: true }, createNode };
  await drive(program, { program: { buildWarnings: [] }, ...options });
  return starts;
}

test('a program is probed only at its usual size, and only once', async () => {
  const [usual, withHalves] = [await countStarts({ nodes: 3 }), await countStarts({})];
  // Each of the two runs with equal halves is repeated, to test determinism.
  expect(withHalves).toEqual({ 3: usual[3], 4: 4 });
});

test.each([3, 4])('a program that fails only among %i nodes is reported there', async (nodes) => {
  await expect(countStarts({}, nodes)).rejects.toMatchObject({
    report: { findings: [{ rule: 'assertion', nodes }] },
  });
});
