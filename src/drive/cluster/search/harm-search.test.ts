import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import type { ClusterOptions } from '../options/options.js';
import { describeClusterReport } from '../report/report-text.js';
import { reportOnFailures } from '../testing/reports.js';
import { judgeFailure } from '../triage/failures.js';
import { isUnconfirmed } from '../triage/harm.js';
import { FailureTriage } from '../triage/triage.js';
import { searchForHarm } from './harm-search.js';

const promise = (ballot: number): NodeEvent => ({ kind: 'promise', ballot, votes: [] });
const vote = (ballot: number, value: string): NodeEvent => ({ kind: 'accepted', ballot, value });
const decision = (value: string): NodeEvent => ({ kind: 'decided', value });

const EVENTS_BY_REQUEST: Readonly<Record<string, NodeEvent[]>> = {
  'breaks-promise': [promise(2), vote(1, 'x')],
  'hides-vote': [vote(1, 'x'), promise(2)],
  disagrees: [decision('x'), decision('y')],
};

/** Each request or timer names the events that the node reports. */
const scripted: NodeModule = {
  complete: ['promise', 'accepted'],
  createNode: () => ({
    propose: (value) => ({
      events: EVENTS_BY_REQUEST[value as string] ?? [],
      timers: value === 'x' ? [{ id: 'breaks-promise', after: 1 }] : [],
    }),
    fire: (timer) => ({ events: EVENTS_BY_REQUEST[timer]! }),
    deliver: () => undefined,
  }),
};

const request = (value: string) => ({ do: 'propose', node: 'n1', value }) as const;
const TIMEOUT = { do: 'fire', node: 'n1', timer: 'breaks-promise' } as const;
type Action = ReturnType<typeof request> | typeof TIMEOUT;

/** Finds a broken promise of unknown impact, and then a harmful run that begins with `cause`. */
async function confirm(cause: Action | null, options: Partial<ClusterOptions> = {}, padding = 0) {
  let isLate = true;
  const harness = await createThreeNodeHarness(scripted, {
    shrinkRuns: 0,
    maxStates: 1,
    isLate: () => isLate,
    ...options,
  });
  const runOf = (...actions: Action[]) =>
    harness.run([request('x'), request('y'), ...actions], 'none');
  const runCountsAtChange: number[] = [];
  const triage = new FailureTriage(
    harness,
    () => undefined,
    undefined,
    () => runCountsAtChange.push(harness.statistics.runCount),
  );
  await triage.examine(await runOf(request('breaks-promise')));
  await triage.reportMilderFailures();
  isLate = false;
  const idle = Array.from({ length: padding }, () => request('y'));
  const run = cause === null ? undefined : await runOf(cause, ...idle, request('disagrees'));
  const { runCount } = harness.statistics;
  await triage.confirmHarm(() => Promise.resolve({ harmlessRuns: 7, run }));
  const report = reportOnFailures(harness, triage.reportedFailures);
  return { report, isStoredAtOnce: runCountsAtChange.includes(runCount) };
}

const findingsAfter = async (...input: Parameters<typeof confirm>) =>
  (await confirm(...input)).report.findings;

const UNKNOWN = { rule: 'promise-kept', trigger: 'request', verdict: 'inconclusive' };
const CONFIRMED = { verdict: 'unsafe', harm: { observed: true, rule: 'agreement' } };

test('an unknown impact stays unknown if no harm is found', async () =>
  expect(await findingsAfter(null)).toMatchObject([
    { ...UNKNOWN, harm: { observed: false, searchedRuns: 7 } },
  ]));

test('a harmful run replaces the finding of its own rule', async () =>
  expect(await findingsAfter(TIMEOUT)).toMatchObject([{ rule: 'promise-kept', ...CONFIRMED }]));

test('a harmful run that begins with another rule is listed first', async () =>
  expect(await findingsAfter(request('hides-vote'))).toMatchObject([
    { rule: 'promise-reports-highest-vote', ...CONFIRMED },
    UNKNOWN,
  ]));

test('with keepGoing, a harmful run replaces no finding with another trigger', async () =>
  expect(await findingsAfter(TIMEOUT, { keepGoing: true })).toMatchObject([
    { rule: 'promise-kept', trigger: 'timer', ...CONFIRMED },
    UNKNOWN,
  ]));

test('harm is stored before any further run', async () =>
  expect((await confirm(TIMEOUT)).isStoredAtOnce).toBe(true));

test('a long harmful run leaves the short schedule in the report', async () => {
  const { report } = await confirm(request('breaks-promise'), {}, 60);
  const invocation = { boundArguments: [], adapterArguments: [], scheduleFile: 'a.json' };
  const text = describeClusterReport(report, { invocation }).join('\n');
  expect(report.findings).toMatchObject([CONFIRMED]);
  expect(report.summary).toMatch(/promise-kept, and the cluster then violates agreement$/);
  expect(text).toMatch(/Confirmed: .* step 64 of a longer run/);
  expect(text).not.toMatch(/ 4\. propose|Not confirmed/);
  expect(text).toMatch(/--replay a-short.json\n.*--replay a.json/);
});

test.each([
  ['is short', request('breaks-promise'), 20],
  ['has another trigger', TIMEOUT, 60],
])('a harmful run that %s is shown itself', { tags: 'long' }, async (_, cause, padding) =>
  expect((await findingsAfter(cause, {}, padding))[0]).not.toHaveProperty('shortRun'),
);

test.each([
  [0, { kind: 'decided', upto: 1 }],
  [3, { kind: 'applied', slot: 1, value: null }],
])('%i runs of whole-log nodes that report %j count as harmless', async (harmlessRuns, event) => {
  const harness = await createThreeNodeHarness(
    {
      profiles: ['whole-log'],
      noop: null,
      capabilities: { crash: true },
      createNode: () => ({
        start: () => ({ events: [event] }),
        propose: () => undefined,
        deliver: () => undefined,
      }),
    },
    { quietSteps: 0 },
  );
  const bounds = { runs: 3, sizes: [3], actions: 200 };
  expect(await searchForHarm(harness, bounds, {}, () => undefined)).toEqual({ harmlessRuns });
});

/**
 * Each decision names the wrong ballot, which is harmless. The harm comes later: after three
 * restarts, a node that is told the decision alters it.
 */
function withHarmBehindDeviation(): NodeModule {
  const right = nodeModule('right');
  return {
    ...right,
    capabilities: { crash: true },
    async createNode(init) {
      const node = await right.createNode(init);
      const disk = init.memory as { starts?: number };
      disk.starts = (disk.starts ?? 0) + 1;
      const isWornOut = disk.starts > 3;
      const misreporting = (effects: unknown, isTold: boolean): Effects => {
        const { events = [] } = effects as { events?: NodeEvent[] };
        for (const event of events.filter(({ kind }) => kind === 'decided'))
          Object.assign(event, isWornOut && isTold ? { value: 'other' } : { ballot: 999 });
        return effects as Effects;
      };
      return {
        propose: (value) => node.propose(value),
        fire: (timer) => node.fire!(timer),
        deliver: (message, from) =>
          misreporting(
            node.deliver(message, from),
            (message as { kind: string }).kind === 'decide',
          ),
      };
    },
  };
}

test.each([true, false])(
  'harm behind a harmless violation is unsafe (outcomes only: %s)',
  { tags: 'long' },
  async (outcomesOnly) => {
    const options = { outcomesOnly, nodes: 3, schedules: 2, runs: 100, shrinkRuns: 0 };
    const { verdict } = await driveClusterModule(withHarmBehindDeviation(), 'node', options);
    expect(verdict).toBe('unsafe');
  },
);

test('harm is also sought after a violation that seems harmless', async () => {
  const harness = await createThreeNodeHarness(scripted, { shrinkRuns: 0 });
  const run = await harness.run([request('x'), request('breaks-promise')], 'none');
  const failure = judgeFailure({ failureKind: 'safety', run }, {});
  const result = { ...failure.result, verdict: 'deviates' as const };
  expect(isUnconfirmed({ ...failure, result, rerunDifference: null })).toBe(true);
});
