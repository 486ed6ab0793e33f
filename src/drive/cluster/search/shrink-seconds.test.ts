import { expect, onTestFinished, test, vi } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import type { ClusterOptions } from '../options/options.js';
import { ShrinkTime } from '../options/shrink-time.js';
import { describeClusterReport } from '../report/report-text.js';
import { reportOnFailures } from '../testing/reports.js';
import { findingIdOf } from '../triage/failures.js';
import { FailureTriage } from '../triage/triage.js';
import { searchForHarm } from './harm-search.js';

const EVENTS_BY_REQUEST: Readonly<Record<string, NodeEvent[]>> = {
  'breaks-promise': [
    { kind: 'promise', ballot: 2, votes: [] },
    { kind: 'accepted', ballot: 1, value: 'x' },
  ],
  disagrees: [
    { kind: 'decided', value: 'x' },
    { kind: 'decided', value: 'y' },
  ],
};

/** A request makes the node report the events of its name, but only after all of these. */
const PRELUDE = ['x', 'y', ...Array.from({ length: 40 }, (_, index) => `v${index}`)];

/** Returns nodes on whose clock each run takes a second. */
function createSlowNodes() {
  const clock = { seconds: 0 };
  const module: NodeModule = {
    complete: ['promise', 'accepted'],
    createNode: ({ node }) => {
      let requestCount = 0;
      if (node === 'n1') clock.seconds++;
      return {
        propose: (value) => ({
          events: requestCount++ < PRELUDE.length ? [] : (EVENTS_BY_REQUEST[value as string] ?? []),
        }),
        deliver: () => undefined,
      };
    },
  };
  return { clock, module };
}

/** Examines one run for each list of requests. */
async function examine(
  runs: readonly (readonly string[])[],
  options: Partial<ClusterOptions> = {},
  limitSeconds?: number,
) {
  const { clock, module } = createSlowNodes();
  const time = new ShrinkTime(limitSeconds, () => 1000 * clock.seconds);
  const harness = await createThreeNodeHarness(module, { shrinkTime: time, ...options });
  const triage = new FailureTriage(harness, () => undefined, { runs: 1, sizes: [3], actions: 50 });
  const request = (value: string): NodeAction => ({ do: 'propose', node: 'n1', value });
  for (const values of runs)
    await triage.examine(await harness.run([...PRELUDE, ...values].map(request), 'none'));
  await triage.reportLateViolation();
  return { clock, time, harness, triage };
}

const FULL_SEARCH_SECONDS = 1000;

/** Returns the failure after a search for harm that finds none, and the time of that search. */
async function searchInVain(options: Partial<ClusterOptions>, limitSeconds?: number) {
  const { clock, time, triage } = await examine([['breaks-promise']], options, limitSeconds);
  let seconds = 0;
  await triage.confirmHarm(() => {
    for (; seconds < FULL_SEARCH_SECONDS && !time.isUp(); seconds++) clock.seconds++;
    return Promise.resolve({ harmlessRuns: seconds });
  });
  return { seconds, failure: triage.reportedFailures[0]!, totalSeconds: clock.seconds };
}

test('shrinking and the search for harm share the time of an unsafe verdict', async () => {
  const { seconds, failure, totalSeconds } = await searchInVain({});
  expect(failure).toMatchObject({
    result: { verdict: 'unsafe' },
    shrinking: { stoppedBy: 'shrink-seconds' },
    isHarmSearchCutShort: true,
  });
  expect(failure.harmlessTrials).toBeGreaterThan(0);
  expect(seconds).toBe(0);
  // One run has found the failure, and one has checked that it recurs.
  expect(totalSeconds).toBe(20 + 2);
});

test('the report names the limit that has ended the search for harm', async () => {
  const { harness, triage } = await examine([['breaks-promise']], {}, 0);
  const report = reportOnFailures(harness, triage.reportedFailures);
  expect(describeClusterReport(report).join('\n')).toMatch(
    /Not confirmed.*\s+The search for harm stopped .* raise --shrink-seconds/,
  );
});

test('the search for harm gets the time that shrinking has left', async () => {
  const { seconds, failure, totalSeconds } = await searchInVain({}, 900);
  expect(failure).toMatchObject({ searchedRuns: seconds, isHarmSearchCutShort: true });
  expect(failure.shrinking).not.toHaveProperty('stoppedBy');
  expect(totalSeconds).toBe(900 + 1);
});

test.each([
  ['the impact is unknown', { maxStates: 1 }],
  ['the unsafe failure is known', { knownFailures: ['promise-kept'] }],
])('the search for harm keeps its runs if %s', async (_, options) =>
  expect((await searchInVain(options, 0)).seconds).toBe(FULL_SEARCH_SECONDS),
);

test('the runs of the search for harm end with the time', async () => {
  const { clock, time, harness } = await examine([], { quietSteps: 0 }, 0);
  const search = (): Promise<unknown> =>
    searchForHarm(harness, { runs: 600, sizes: [3], actions: 20 }, {}, () => undefined);
  await time.spend(1, search);
  const probeSeconds = clock.seconds;
  await search();
  expect(clock.seconds - probeSeconds).toBeGreaterThanOrEqual(probeSeconds + 10);
});

test('with keepGoing, the first failure leaves time for the next', async () => {
  const { triage, clock } = await examine([['disagrees'], ['breaks-promise']], { keepGoing: true });
  const shrinkings = triage.reportedFailures.map(({ shrinking }) => shrinking!);
  expect(shrinkings.map(({ runs }) => runs > 2)).toEqual([true, true]);
  expect(clock.seconds).toBeLessThan(30);
});

test('the shrinking that tells whether a failure is known keeps its runs', async () => {
  const options = { knownFailures: ['promise-kept'] };
  const { triage } = await examine([['breaks-promise', 'disagrees']], options, 0);
  const [failure] = triage.reportedFailures;
  expect(findingIdOf(failure!)).toBe('promise-kept');
  expect(failure!.shrinking!.runs).toBeGreaterThan(0);
});

test('that shrinking goes on until the time limit, before which the test could still pass', async () => {
  const options = { knownFailures: ['promise-kept'], isLate: (timeShare = 1) => timeShare < 1 };
  const { triage } = await examine([['breaks-promise', 'disagrees']], options, 0);
  expect(triage.reportedFailures[0]!.shrinking!.runs).toBeGreaterThan(0);
});

test.each([
  [undefined, 'shrink-seconds'],
  [Infinity, undefined],
])('with shrinkSeconds %s, shrinking a module is stopped by %s', async (shrinkSeconds, limit) => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const module: NodeModule = {
    createNode: () => ({
      propose: (value) => ({ events: [{ kind: 'decided', value }] }),
      deliver: () => undefined,
    }),
  };
  const { verdict, findings } = await driveClusterModule(module, 'nodes', {
    nodes: 3,
    runs: 1,
    shrinkSeconds,
    onFindings: ({ findings: found }) => {
      // Only after the find does time pass, and then at every look at the clock.
      if (found.length > 0) clock.mockImplementation(() => (nowMs += 10_000));
    },
  });
  expect([verdict, findings[0]!.shrinking!.stoppedBy]).toEqual(['unsafe', limit]);
});
