import { describe, expect, test } from 'vitest';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import type { NodeFailure } from '../node-failure.js';
import type { ClusterFinding } from '../report/finding.js';
import { describeClusterReport } from '../report/report-text.js';
import { reportOnSuite, reportOnTwoSuites } from '../testing/reports.js';
import { runClusterSuite } from './search.js';

type Bug = 'restart' | 'commit' | 'catch-up' | 'throws' | 'invalid-event';

/** Each node decides its requests in slots of its own, and tells the others in a message of its own type. */
const logWith = (...bugs: Bug[]): NodeModule => ({
  profiles: ['multi'],
  capabilities: { crash: true },
  // A duplicate could also change a node's own decision, which violates another rule.
  links: { once: true },
  disks: 'names',
  createNode: ({ node, nodes, memory }) => {
    const disk = memory as { count?: number };
    if (bugs.includes('restart') && disk.count !== undefined) throw new Error('corrupt journal');
    disk.count ??= 0;
    let latest: unknown;
    return {
      propose: (value) => {
        const slot = nodes.length * disk.count!++ + nodes.indexOf(node) + 1;
        const type = node === 'n1' ? 'commit' : 'catch-up';
        latest = value;
        if (disk.count === 5 && bugs.includes('throws'))
          throw new Error(`slot ${slot} is too high`);
        if (disk.count === 5 && bugs.includes('invalid-event'))
          return { events: [{ kind: 'crash' }] };
        return {
          events: [{ kind: 'decided', slot, value }],
          out: nodes
            .filter((to) => to !== node)
            .map((to) => ({ to, message: { type, slot, value } })),
        };
      },
      deliver: (message) => {
        const { type, slot, value } = message as { type: Bug; slot: number; value: unknown };
        return {
          events: [
            { kind: 'decided', slot, value: bugs.includes(type) ? (latest ?? value) : value },
          ],
        };
      },
    };
  },
});

/** Decides nothing, and from its third request on promises ever lower ballots. */
const STUCK: NodeModule = {
  createNode: () => {
    let requestCount = 0;
    return {
      propose: () => ({
        events:
          ++requestCount < 3 ? [] : [{ kind: 'promise', ballot: 100 - requestCount, votes: [] }],
      }),
      deliver: () => ({}),
    };
  },
};

const drive = (module: NodeModule, options: DriveClusterOptions) =>
  driveClusterModule(module, 'log', { nodes: 2, schedules: 10, runs: 40, ...options });

async function suiteOf(module: NodeModule, options: DriveClusterOptions) {
  const { hosts, disks } = await createHarnessOf(2, module);
  return runClusterSuite(hosts, disks, { nodes: 2, schedules: 10, keepGoing: true, ...options });
}

const failureOf = (module: NodeModule, options: DriveClusterOptions = {}) =>
  drive(module, options).catch((error: unknown) => error) as Promise<NodeFailure>;

const labelsOf = ({ findings }: { findings: readonly ClusterFinding[] }) =>
  findings.map(({ rule, trigger }) => `${rule} at ${trigger}`).sort();

describe('keepGoing', () => {
  const faulty = logWith('restart', 'commit', 'catch-up', 'throws');

  test(
    'hands over each failure before it is announced, and again when it is shrunk',
    { tags: 'long' },
    async () => {
      let latest: readonly ClusterFinding[] = [];
      const countsAtNotice: number[] = [];
      await drive(faulty, {
        keepGoing: true,
        onFindings: ({ findings }) => (latest = findings),
        notify: () => countsAtNotice.push(latest.length),
      });
      expect(countsAtNotice).toEqual([1, 2, 3, 4]);
      expect(latest.map(({ actions }) => actions.length).sort()).toEqual([2, 3, 3, 5]);
    },
  );

  test(
    'finds a rarer bug in the same handler and event as one that most runs have',
    { tags: 'long' },
    async () => {
      const module: NodeModule = {
        profiles: ['multi'],
        createNode: () => {
          let hasDecided = false;
          return {
            propose(request) {
              if (hasDecided) return undefined;
              hasDecided = true;
              const isEarly = ['x', 'y', 'z'].includes(request as string);
              const decision = isEarly
                ? { slot: 1, value: request }
                : { slot: 2, value: 'made up' };
              return { events: [{ kind: 'decided', ...decision }] };
            },
            deliver: () => undefined,
          };
        },
      };
      const report = await drive(module, { keepGoing: true, runs: 200, quietSteps: 0 });
      expect(labelsOf(report)).toEqual(['agreement at request', 'validity at request']);
    },
  );

  test(
    'reports each bug once, with a shortest schedule that replays',
    { tags: 'long' },
    async () => {
      const notices: string[] = [];
      const report = await drive(faulty, { keepGoing: true, notify: (text) => notices.push(text) });
      expect(report.verdict).toBe('unsafe');
      expect(labelsOf(report)).toEqual([
        'agreement at catch-up',
        'agreement at commit',
        'assertion at request',
        'assertion at restart',
      ]);
      // A disagreement needs a request at each node and a delivery.
      expect(report.findings.map(({ actions }) => actions.length).sort()).toEqual([2, 3, 3, 5]);
      expect(notices).toHaveLength(4);
      expect(describeClusterReport(report)).toContain(
        '4 distinct failures, some of which may have the same cause:',
      );
      for (const { rule, trigger, nodes, actions, simulatedRun: run } of report.findings) {
        const replay = {
          format: 'paxcheck-schedule',
          version: 1,
          seed: 1,
          nodes,
          actions,
        } as const;
        const label = `${rule} at ${trigger}`;
        expect(labelsOf(await drive(faulty, { keepGoing: true, replay }))).toEqual([label]);
        expect(labelsOf(await drive(faulty, { keepGoing: true, run }))).toContain(label);
      }
    },
  );

  test(
    'shrinks a deviation within the liveness check of a stuck run',
    { tags: 'long' },
    async () => {
      const { findings, nondeterminism } = await drive(STUCK, { keepGoing: true, runs: 0 });
      expect(nondeterminism).toBeUndefined();
      expect(findings.map(({ severity }) => severity)).toContain('deviation');
    },
  );

  test(
    'reports an assertion that fails only after an unsafe violation',
    { tags: 'long' },
    async () => {
      // The leader of ballot 1 proposes every request, and notices that only at the fifth.
      const module: NodeModule = {
        createNode: ({ node }) => {
          const values = new Set<unknown>();
          return {
            propose: (value) => {
              if (node !== 'n1') return {};
              if (values.add(value).size === 5) throw new Error('too many proposals');
              return { events: [{ kind: 'accept', ballot: 1, value }] };
            },
            deliver: () => undefined,
          };
        },
      };
      expect(
        labelsOf(await drive(module, { keepGoing: true, nodes: 3, proposals: 30, quietSteps: 0 })),
      ).toEqual(['assertion at request', 'one-value-per-ballot at request']);
    },
  );

  test('leaves the search of correct nodes as it is', { tags: 'long' }, async () => {
    const report = await drive(logWith(), {});
    expect(report.verdict).toBe('conforms');
    expect(await drive(logWith(), { keepGoing: true })).toEqual({ ...report, keptGoing: true });
  });

  test('makes up for every run that a faulty restart ends', { tags: 'long' }, async () => {
    const { reached } = await drive(logWith('restart'), { keepGoing: true, schedules: 0 });
    expect(reached.simulatedRuns).toBeGreaterThan(40);
  });

  test('keeps its findings if the adapter breaks the protocol', { tags: 'long' }, async () => {
    const { code, report } = await failureOf(logWith('commit', 'invalid-event'), {
      keepGoing: true,
    });
    expect(code).toBe('ADAPTER_INVALID_ANSWER');
    expect(labelsOf(report!)).toEqual(['agreement at commit']);
  });
});

describe('a search that an error ends', () => {
  test('keeps the stall that it has announced', async () => {
    const idle: NodeModule = {
      ...logWith(),
      createNode: async (context) => {
        const node = await logWith('restart').createNode(context);
        return { ...node, propose: () => ({}), deliver: () => ({}) };
      },
    };
    const { report } = await failureOf(idle, { knownFailures: ['stuck'] });
    expect(labelsOf(report!)).toEqual(['assertion at restart', 'stuck at liveness check']);
  });
});

describe("Fast Paxos's suite with one more node", () => {
  /** Only n1 decides. Among four nodes, none can restart. */
  const faultyAmongFour: NodeModule = {
    ...logWith(),
    profiles: ['fast'],
    createNode: ({ nodes, memory }) => {
      const disk = memory as { hasStarted?: true; value?: unknown };
      // The first suite then keeps to three nodes.
      if (nodes.length === 5) throw new Error('too many nodes');
      if (nodes.length === 4 && disk.hasStarted) throw new Error('corrupt journal');
      disk.hasStarted = true;
      return {
        propose: (value) => ({ out: [{ to: 'n1', message: { value } }] }),
        deliver: (message) => {
          disk.value ??= (message as { value: unknown }).value;
          return { events: [{ kind: 'decided', value: disk.value }] };
        },
      };
    },
  };

  test.each([[[]], [['stuck']]])(
    'reports a failed assertion, with the known failures %j',
    { tags: 'long' },
    async (knownFailures) => {
      const options = { schedules: 10, runs: 5, knownFailures };
      const { report } = (await driveClusterModule(faultyAmongFour, 'log', options).catch(
        (error: unknown) => error,
      )) as NodeFailure;
      expect(report?.findings[0]).toMatchObject({ rule: 'assertion', nodes: 4 });
    },
  );

  test.each(sampleOf(1, [false, true]))(
    'keeps its gap behind a known unsafe failure: %s',
    async (isLossy) => {
      const disagreeing: NodeModule = {
        profiles: ['fast'],
        createNode: ({ nodes }) => ({
          start: () => ({
            events: isLossy && nodes.length === 4 ? [{ kind: 'lost', count: 1 }] : [],
          }),
          propose: (value) => ({ events: [{ kind: 'decided', value }] }),
          deliver: () => undefined,
        }),
      };
      const { verdict, gaps = [] } = await driveClusterModule(disagreeing, 'nodes', {
        schedules: 1,
        runs: 0,
        shrinkRuns: 0,
        quietSteps: 0,
        threads: 1,
        knownFailures: ['agreement', 'decision-stable'],
      });
      expect([verdict, /with 4 nodes.*were lost/.test(gaps.join())]).toEqual(['unsafe', isLossy]);
    },
  );

  test(
    'does not blame too little evidence for a finding of unknown impact',
    { tags: 'long' },
    async () => {
      const short = await suiteOf(logWith(), { runs: 0, schedules: 1 });
      const thin = { ...short, reached: { ...short.reached, evidenceRuns: 0 } };
      expect(reportOnSuite(thin).tooLittleEvidence).toBe(true);
      const combined = reportOnTwoSuites(thin, await suiteOf(logWith('restart'), { runs: 5 }));
      expect(combined.tooLittleEvidence).toBeUndefined();
      expect(combined.summary).toContain('corrupt journal');
    },
  );

  test('tells assertions at the same input apart', { tags: 'long' }, async () => {
    const suite = await suiteOf(logWith('restart'), { runs: 5 });
    const [failure] = suite.failures;
    const failing = (got: string) => ({
      ...suite,
      failures: [{ ...failure!, finding: { ...failure!.finding!, got } }],
    });
    const countWith = (got: string) =>
      reportOnTwoSuites(failing('slot 1 is empty'), failing(got)).findings.length;
    expect(countWith('slot 2 is empty')).toBe(1);
    expect(countWith('no ballot')).toBe(2);
  });
});

describe('known failures', () => {
  test('do not end the search, but the next failure does', async () => {
    const { report } = await failureOf(logWith('commit', 'throws'), {
      knownFailures: ['agreement'],
    });
    expect(labelsOf(report!)).toEqual(['agreement at commit', 'assertion at request']);
    expect(report!.bounds.random!.runs).toBeLessThan(40);
  });

  test('may be assertions', { tags: 'long' }, async () => {
    const report = await drive(logWith('restart'), { knownFailures: ['assertion'] });
    expect(report).toMatchObject({ verdict: 'deviates', bounds: { random: { runs: 40 } } });
  });
});

test('a failed assertion is a finding, whose run number repeats it', async () => {
  const { report } = await failureOf(logWith('throws'), { schedules: 0 });
  const { got, simulatedRun: run } = report!.findings[0]!;
  expect(got).toMatch(/^Error: slot \d+ is too high$/);
  const text = describeClusterReport(report!).join('\n');
  expect(text).toMatch(/^FAILED {2}log: a node in a 2-node cluster stops with an error/);
  expect(text).toContain(`--run ${run!} `);
  expect((await failureOf(logWith('throws'), { run })).report!.findings).toMatchObject([{ got }]);
});

test('the headline of a pass says if only decisions were compared', { tags: 'long' }, async () => {
  expect((await drive(logWith(), {})).summary).toContain('only decisions were compared');
});
