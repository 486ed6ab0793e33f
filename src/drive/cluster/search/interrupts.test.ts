import { expect, onTestFinished, test, vi } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { describeHarm } from '../report/failure-text.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';
import { buildFinding } from '../triage/build-finding.js';
import { withShorterRun } from '../triage/failure-shrinker.js';
import { judgeFailure } from '../triage/failures.js';

/** Returns the report that a signal would give once the progress line matches `stage`. */
async function interruptAt(stage: RegExp, module: NodeModule, options: DriveClusterOptions = {}) {
  let refresh: (signal: string) => ClusterReport;
  let report: ClusterReport | undefined;
  const search = driveClusterModule(module, 'node', {
    schedules: 2,
    runs: 3,
    quietSteps: 30,
    ...options,
    onFindings: (_, given) => (refresh = given),
    progress(text) {
      if (!stage.test(text)) return;
      report = refresh('SIGINT');
      throw new Error('interrupted');
    },
  });
  await expect(search).rejects.toThrow('interrupted');
  return report!;
}

test.each([
  [/probing 4/, 0],
  [/^1 of/, 1],
])(
  'a search at %s has a report, which is no pass',
  { tags: 'long' },
  async (stage, simulatedRuns) =>
    expect(await interruptAt(stage, nodeModule('right'))).toMatchObject({
      verdict: 'inconclusive',
      summary: 'no violations so far; the test was interrupted by SIGINT',
      reached: { simulatedRuns },
    }),
);

test('a slow probe shows its steps', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 100));
  onTestFinished(() => clock.mockRestore());
  const lines: string[] = [];
  await driveClusterModule(nodeModule('right'), 'node', {
    nodes: 3,
    runs: 0,
    schedules: 0,
    progress: (text) => lines.push(text),
  });
  expect(lines).toContainEqual(expect.stringMatching(/^probing .* \(\d+ steps\)$/));
});

test('a suspected stall has a schedule, whose replay confirms it', { tags: 'long' }, async () => {
  const spin = () => ({ out: [{ to: 'n1', message: 'again' }] });
  const busy: NodeModule = { createNode: () => ({ propose: spin, deliver: spin }) };
  const report = await interruptAt(/busy cluster/, busy, { nodes: 3, runs: 0 });
  expect(describeClusterReport(report).join('\n')).toMatch(
    /may be stuck[^]*! \d+\. liveness check/,
  );
  const replay = report.suspectedStalls!.schedule;
  expect((await driveClusterModule(busy, 'node', { replay })).findings).toMatchObject([
    { rule: 'stuck' },
  ]);
});

test.each(['minority', 'own-value'] as const)(
  '%s keeps the schedule that shrinking has reached',
  { tags: 'long' },
  async (bug) => {
    const { verdict, findings } = await interruptAt(/trial 4/, nodeModule(bug), {
      nodes: 3,
      schedules: 20,
    });
    const { actions, shrinking } = findings[0]!.shortRun ?? findings[0]!;
    expect([verdict, shrinking?.stoppedBy]).toEqual(['unsafe', 'interrupt']);
    expect(actions.length).toBeLessThan(shrinking!.originalActions);
  },
);

test('a violation is kept while its impact is examined', async () => {
  const events = [
    { kind: 'promise', ballot: 2, votes: [] },
    { kind: 'accepted', ballot: 1, value: 'x' },
  ] as const;
  const module: NodeModule = {
    createNode: () => ({ propose: () => ({ events }), deliver: () => ({}) }),
  };
  const { findings } = await interruptAt(/can break safety|shrinking/, module, { nodes: 3 });
  expect(findings).toHaveLength(1);
});

test('a failure in the probe of four nodes is kept, and claims no number of runs', async () => {
  const right = nodeModule('right');
  const fail = (): never => {
    throw new Error('four nodes');
  };
  const report = await interruptAt(/probing 3/, {
    ...right,
    createNode: (init) =>
      init.nodes.length === 4 ? { propose: fail, deliver: fail } : right.createNode(init),
  });
  expect(describeClusterReport(report)[0]).toMatch(
    /4-node cluster .*four nodes; the test was interrupted by SIGINT$/,
  );
});

test('a failure is named before it is shrunk', async () => {
  const notices: string[] = [];
  const options = { nodes: 3, schedules: 20, notify: (text: string) => notices.push(text) };
  await interruptAt(/trial 1\b/, nodeModule('invents'), options);
  expect(notices.at(-1)).toMatch(/^n\d violates validity: expected .* Now shortening the run/);
});

test('an unsafe failure keeps a shorter run that is not yet known to be unsafe', async () => {
  const vote = { kind: 'accepted', ballot: 1, value: 'x' } as const;
  const events = [{ kind: 'promise', ballot: 2, votes: [] }, vote] as const;
  const harness = await createThreeNodeHarness({
    createNode: () => ({ propose: () => ({ events }), deliver: () => ({}) }),
  });
  const request = { do: 'propose', node: 'n1', value: 'x' } as const;
  const failureOf = async (...actions: (typeof request)[]) =>
    ({ failureKind: 'safety', run: await harness.run(actions, 'none') }) as const;
  const judged = judgeFailure(await failureOf(request, request), { maxStates: 1 });
  const unsafe = { ...judged, result: { ...judged.result, verdict: 'unsafe' as const } };
  const kept = withShorterRun(unsafe, await failureOf(request), { maxStates: 1 });
  expect(kept.result.verdict).toBe('unsafe');
  expect(kept.shortRun?.result.verdict).not.toBe('unsafe');
  expect(kept.shortRun?.run.actions).toEqual([request]);

  const finding = buildFinding({ ...kept, rerunDifference: null }, harness);
  const { shortRun: _, ...alone } = finding;
  expect(describeHarm(finding)[1]).toMatch(/^The verdict rests .*\) of a longer run/);
  expect(describeHarm(alone)[1]).toMatch(/^The verdict rests .*\)\.$/);
});

test('a stall is announced at the run that raises the suspicion, and the search goes on', async () => {
  const spin = () => ({ out: [{ to: 'n1', message: 'again' }] });
  const busy: NodeModule = { createNode: () => ({ propose: spin, deliver: spin }) };
  const runsAtAnnouncements: number[] = [];
  const { reached } = await driveClusterModule(busy, 'node', {
    nodes: 3,
    schedules: 0,
    runs: 4,
    actions: 10,
    quietSteps: 30,
    shrinkRuns: 0,
    onFindings: (report) => {
      if (report.findings.length > 0) runsAtAnnouncements.push(report.reached.simulatedRuns);
    },
  });
  expect([runsAtAnnouncements[0], reached.simulatedRuns]).toEqual([1, 4]);
});
