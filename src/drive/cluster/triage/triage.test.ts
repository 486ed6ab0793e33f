import { describe, expect, test } from 'vitest';
import { type NodeBug, nodeModule } from '../../../../conformance/subjects/node.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readSchedule } from '../../../schedule/schedule-file.js';
import { type NodeAction, type Schedule, nodeIds } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import { type NodeModule, LocalClusterConnection } from '../../adapter/module/node.js';
import { withDisks } from '../../adapter/module/setup.js';
import { createTemporaryDisks } from '../../adapter/temp-folder.js';
import { driveClusterModule } from '../drive.js';
import { type ClusterRun, ClusterHarness } from '../harness/harness.js';
import { CONFIRMATION_FACTOR } from '../liveness/phase.js';
import { type ClusterOptions, CLUSTER_DEFAULTS } from '../options/options.js';
import { ShrinkTime } from '../options/shrink-time.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';
import { openHosts } from '../run/hosts.js';
import { createPlainNetwork } from '../scripts/plain-network.js';
import { reportOnFailures } from '../testing/reports.js';
import { FailureTriage } from './triage.js';

interface Habits {
  readonly links?: NodeModule['links'];
  /** Called for each request. Its result is sent with the request. */
  readonly stamp?: () => unknown;
  readonly isFaulty?: (value: unknown) => boolean;
}

/**
 * n1 gives each request the next slot and tells n2, which decides it. Removing a request therefore
 * changes all later messages. The bug: n2 decides the previous value instead of the value "last".
 */
const sequencer = ({
  links,
  stamp = () => 0,
  isFaulty = (value) => value === 'last',
}: Habits = {}): NodeModule => ({
  profiles: ['multi'],
  complete: ['decided'],
  ...(links && { links }),
  createNode: ({ node }) => {
    let slot = 0;
    let previousValue: unknown;
    return {
      propose: (value) =>
        node === 'n1'
          ? {
              out: [{ to: 'n2', message: { slot: ++slot, value, stamp: stamp() } }],
              events: [{ kind: 'decided', slot, value }],
            }
          : undefined,
      deliver: (message) => {
        const sent = message as { slot: number; value: unknown };
        const value = isFaulty(sent.value) ? (previousValue ?? sent.value) : sent.value;
        previousValue = value;
        return { events: [{ kind: 'decided', slot: sent.slot, value }] };
      },
    };
  },
});

const REQUEST_COUNT = 100;
const RUN_NUMBER = 12;

function examineRun(
  module: NodeModule,
  perform: (harness: ClusterHarness) => Promise<ClusterRun>,
  options: Partial<ClusterOptions> = {},
  progress: (text: string) => void = () => undefined,
): Promise<ClusterReport> {
  const disks = createTemporaryDisks();
  return withDisks(disks, async () => {
    const hosts = await openHosts(nodeIds(3), () => new LocalClusterConnection(module, 'nodes'));
    const harness = new ClusterHarness(hosts, disks, {
      ...CLUSTER_DEFAULTS,
      ...options,
    });
    const triage = new FailureTriage(harness, progress);
    await triage.examine(await perform(harness), RUN_NUMBER);
    await triage.reportMilderFailures();
    return reportOnFailures(harness, triage.reportedFailures, {
      nondeterminism: triage.nondeterminism,
    });
  });
}

/** Examines a run of many requests, each delivered in turn, that ends with the value "last". */
const examineLongRun = (
  module: NodeModule,
  options: Partial<ClusterOptions> = {},
): Promise<ClusterReport> =>
  examineRun(
    module,
    async (harness) => {
      const cluster = await harness.createCluster();
      for (let index = 1; index <= REQUEST_COUNT; index++) {
        const value = index === REQUEST_COUNT ? 'last' : `v${index}`;
        await cluster.apply({ do: 'propose', node: 'n1', value });
        await createPlainNetwork(harness, cluster).deliverOldest(1);
      }
      return harness.finishRun(cluster, null);
    },
    options,
  );

function replay(module: NodeModule, actions: readonly NodeAction[]): Promise<ClusterReport> {
  const schedule = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions };
  return driveClusterModule(module, 'nodes', {
    replay: readSchedule(JSON.stringify(schedule)) as Schedule,
  });
}

const textOf = (report: ClusterReport, verbose = false): string =>
  describeClusterReport(report, { verbose }).join('\n');

describe('shrinking', () => {
  test.each([{}, { fifo: true }])(
    'removes requests that change all later messages, and records an exact schedule (links %j)',
    { tags: 'long' },
    async (links) => {
      const report = await examineLongRun(sequencer({ links }));
      const { actions, shrinking } = report.findings[0]!;
      // The bug needs one earlier value, so two requests and their deliveries are the minimum.
      expect(actions).toMatchObject([
        { do: 'propose' },
        { do: 'deliver', message: { slot: 1 } },
        { do: 'propose', value: 'last' },
        { do: 'deliver', message: { slot: 2, value: 'last' } },
      ]);
      expect(shrinking).toEqual({ originalActions: 200, runs: expect.any(Number) });
      expect(report).not.toHaveProperty('nondeterminism');
      expect(await replay(sequencer({ links }), actions)).toMatchObject({ verdict: 'unsafe' });
    },
  );

  test.each([
    ['shrink-runs', { shrinkRuns: 0 }],
    ['shrink-seconds', { shrinkTime: new ShrinkTime(0) }],
    ['max-seconds', { isLate: () => true }],
  ])(
    'stays unsafe and names --%s when that limit ends shrinking',
    { tags: 'long' },
    async (limit, options) => {
      const report = await examineLongRun(sequencer(), options);
      expect(report).toMatchObject({
        verdict: 'unsafe',
        findings: [{ shrinking: { stoppedBy: limit } }],
      });
      expect(textOf(report)).toContain(`raise --${limit} for a shorter schedule`);
      expect(await replay(sequencer(), report.findings[0]!.actions)).toMatchObject({
        verdict: 'unsafe',
      });
    },
  );

  test(
    'cuts large pieces first, so that a few runs remove most of a schedule',
    { tags: 'long' },
    async () => {
      const { findings } = await examineLongRun(sequencer(), { shrinkRuns: 3 });
      expect(findings[0]!.actions.length).toBeLessThanOrEqual(40);
    },
  );

  test('stays unsafe when a node fails in a shorter schedule', { tags: 'long' }, async () => {
    let requestCount = 0;
    const stamp = (): number => {
      if (++requestCount > 2 * REQUEST_COUNT) throw new Error('out of order');
      return 0;
    };
    expect(await examineLongRun(sequencer({ stamp }), { shrinkRuns: 20 })).toMatchObject({
      verdict: 'unsafe',
      findings: [
        {
          rule: 'agreement',
          shrinking: { runs: 20 },
          differs: expect.stringContaining('out of order'),
        },
      ],
    });
  });

  test(
    'prints the seed, the run and its command, and a long schedule only with --verbose',
    { tags: 'long' },
    async () => {
      const report = await examineLongRun(sequencer(), { shrinkRuns: 0 });
      expect(textOf(report)).toContain('seed 1, run id 12');
      expect(textOf(report)).toMatch(/Reproduce: paxcheck drive --role cluster --run 12 /);
      expect(textOf(report)).toContain('200. deliver n1 -> n2');
      expect(textOf(report)).toContain('99. propose "v50"');
      expect(textOf(report, true)).toContain('99. propose "v50"');
    },
  );
});

/** Sends requests to n1 and n2 while n3 is cut off, and then runs the liveness phase. */
const afterRequests =
  (requestCount: number) =>
  async (harness: ClusterHarness): Promise<ClusterRun> => {
    const cluster = await harness.createCluster();
    for (let index = 0; index < requestCount; index++)
      await cluster.apply({ do: 'propose', node: `n${1 + (index % 2)}`, value: `v${index}` });
    await cluster.apply({ do: 'partition', groups: [['n1', 'n2'], ['n3']] });
    await createPlainNetwork(harness, cluster).deliverOldest(10);
    return harness.finishRun(cluster, 'n1');
  };

/** Examines a run with a deadline that passes as soon as the progress text names an activity. */
function examineUntil(
  activity: string,
  module: NodeModule,
  requestCount: number,
): Promise<ClusterReport> {
  let isLate = false;
  return examineRun(module, afterRequests(requestCount), { isLate: () => isLate }, (text) => {
    isLate ||= text.includes(activity);
  });
}

describe('a rule violation without impact in its run', () => {
  /** The nodes wait for a majority of promises, which is safe but less than they declare. */
  const impatient = (bug: NodeBug): NodeModule => ({
    ...nodeModule(bug),
    quorums: { kind: 'flexible', phase1: 3, phase2: 2 },
  });

  test('is harmless if no continuation violates consensus', { tags: 'long' }, async () => {
    expect((await examineRun(impatient('right'), afterRequests(2))).findings).toMatchObject([
      { rule: 'accept-has-quorum', verdict: 'deviates' },
    ]);
  });

  test.each([{}, { shrinkRuns: 0 }, { shrinkRuns: 1 }, { shrinkTime: new ShrinkTime(0) }])(
    'is unsafe if the nodes go on to disagree (limits %j)',
    { tags: 'long' },
    async (limits) => {
      const module = impatient('own-value');
      const { verdict, findings } = await examineRun(module, afterRequests(2), limits);
      expect(verdict).toBe('unsafe');
      expect(await replay(module, findings[0]!.actions)).toMatchObject({ verdict: 'unsafe' });
    },
  );

  test.each([
    ['own-value', 'unsafe'],
    ['right', 'deviates'],
  ] as const)(
    'is judged before a later assertion ends the search (%s)',
    { tags: 'long' },
    async (bug, verdict) => {
      const module = impatient(bug);
      const harness = await createThreeNodeHarness(
        {
          ...module,
          createNode: async (init) => {
            const node = await module.createNode(init);
            const propose = node.propose.bind(node);
            return Object.assign(node, {
              propose: (value: unknown) => {
                if (value === 'poison') throw new Error('poisoned');
                return propose(value);
              },
            });
          },
        },
        { shrinkRuns: 0 },
      );
      const triage = new FailureTriage(harness, () => undefined);
      await triage.examine(await afterRequests(2)(harness), RUN_NUMBER);
      await triage.examine(
        await harness.run([{ do: 'propose', node: 'n1', value: 'poison' }], 'none'),
      );
      expect(triage.reportedFailures).toMatchObject([
        { failureKind: 'error' },
        { result: { verdict } },
      ]);
    },
  );

  test.each(['shrinking', 'onwards'])(
    'has an unknown impact if the deadline passes at "%s"',
    { tags: 'long' },
    async (activity) => {
      const report = await examineUntil(activity, impatient('right'), 2);
      expect(report).toMatchObject({
        verdict: 'inconclusive',
        findings: [{ verdict: 'inconclusive' }],
      });
      expect(report).not.toHaveProperty('nondeterminism');
    },
  );
});

describe('a busy cluster that is stuck', () => {
  const echoing: NodeModule = {
    profiles: ['multi'],
    createNode: () => ({
      propose: () => ({ out: [{ to: 'n2', message: 'echo' }] }),
      deliver: (message, from) => ({ out: [{ to: from, message }] }),
    }),
  };

  test('is shrunk with only one more whole liveness phase', { tags: 'long' }, async () => {
    const { findings, bounds } = await examineRun(echoing, afterRequests(8));
    const { quietSteps } = CLUSTER_DEFAULTS;
    expect(findings).toMatchObject([
      { rule: 'stuck', actions: [{ do: 'quiet', steps: quietSteps }] },
    ]);
    expect(bounds.steps).toBeLessThan(3 * CONFIRMATION_FACTOR * quietSteps);
  });

  test(
    'stays a deterministic finding if the deadline interrupts a repetition',
    { tags: 'long' },
    async () => {
      const report = await examineUntil('shrinking', echoing, 8);
      expect(report.findings).toMatchObject([
        { rule: 'stuck', shrinking: { stoppedBy: 'max-seconds' } },
      ]);
      expect(report).not.toHaveProperty('nondeterminism');
    },
  );
});

describe('nondeterministic nodes', () => {
  test.each(
    sampleOf(1, [
      ['Math.random', () => Math.random()],
      ['a clock', () => String(process.hrtime.bigint())],
      [
        'state kept across runs',
        (
          (count) => () =>
            count++
        )(0),
      ],
    ]),
  )('reports %s although no rule is violated', async (_, stamp) => {
    const report = await driveClusterModule(sequencer({ stamp }), 'nodes', {
      schedules: 5,
      runs: 1,
      actions: 30,
      quietSteps: 0,
    });
    expect(report.findings).toEqual([]);
    expect(report.summary).toContain('the nodes are not deterministic');
    expect(textOf(report)).toMatch(/not deterministic: answer \d+ was .*"stamp"/);
  });

  test(
    'shrinks a failure although its messages differ in every run',
    { tags: 'long' },
    async () => {
      const report = await examineLongRun(sequencer({ stamp: () => Math.random() }));
      expect(report).toMatchObject({ verdict: 'unsafe', nondeterminism: expect.any(String) });
      expect(report.findings[0]!.actions).toHaveLength(4);
    },
  );

  test('keeps a violation that never recurs', { tags: 'long' }, async () => {
    let lastCount = 0;
    const isFaulty = (value: unknown): boolean => value === 'last' && ++lastCount === 1;
    expect(await examineLongRun(sequencer({ isFaulty }))).toMatchObject({
      verdict: 'unsafe',
      findings: [{ rule: 'agreement', differs: expect.any(String) }],
    });
  });
});
