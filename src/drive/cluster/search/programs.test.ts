// The search and the report of `--program`, on a module that answers as a layer does.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type NodeBug, nodeModule } from '../../../../conformance/subjects/node.js';
import { reportingOnlyDecisions } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { programDefaultsFor } from '../options/program-defaults.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';

interface Habits {
  readonly bug?: NodeBug;
  readonly caps?: NodeModule['capabilities'];
  /** Returns the error, if any, that a message of this kind causes. */
  readonly raises?: (kind: string) => string | false;
  readonly writesAt?: 'start' | 'accept';
  readonly isMute?: true;
  readonly takesOneRequest?: true;
}

function program(habits: Habits): NodeModule {
  const { bug = 'right', caps, raises, writesAt, isMute, takesOneRequest } = habits;
  const module = reportingOnlyDecisions(nodeModule(bug));
  return {
    ...module,
    implementation: { name: 'program', language: 'Python' },
    capabilities: { timers: true, crash: true, sockets: true, ...caps },
    ...(caps?.mayStoreNothing && { disks: 'folders' }),
    async createNode(init) {
      const node = await module.createNode(init);
      let requestCount = 0;
      async function finish(kind: string, step: Effects | Promise<Effects>): Promise<Effects> {
        if (kind === writesAt) writeFileSync(join(init.dir, 'state.db'), kind);
        const uncaught = raises?.(kind);
        return { ...(await step), ...(isMute && { events: [] }), ...(uncaught && { uncaught }) };
      }
      return {
        start: () => finish('start', node.start?.()),
        propose: (value) =>
          takesOneRequest && (init.node !== 'n1' || requestCount++ > 0)
            ? undefined
            : finish('request', node.propose(value)),
        deliver: (message: { kind: string }, from) =>
          finish(message.kind, node.deliver(message, from)),
        fire: (timer) => finish('timer', node.fire!(timer)),
      };
    },
  };
}

const drive = (habits: Habits, options: DriveClusterOptions = {}): Promise<ClusterReport> =>
  driveClusterModule(program(habits), 'program', {
    program: { buildWarnings: [] },
    ...{ nodes: 3, runs: 30, schedules: 0, shrinkRuns: 20 },
    ...options,
  });

function answersOf(report: ClusterReport): Record<string, string> {
  const lines = describeClusterReport(report).slice(2, 5);
  return Object.fromEntries(lines.map((line) => line.split(/: +(.*)/, 2) as [string, string]));
}

const replay = (habits: Habits, report: ClusterReport): Promise<ClusterReport> =>
  drive(habits, { replay: recordedScheduleOf(report.findings[0]!, report) });

const atAccept = (kind: string) => kind === 'accept' && 'KeyError: 3\n  at handle';

describe('an uncaught exception', () => {
  test('fails the test, but only after the whole search', async () => {
    const notices: string[] = [];
    const report = await drive({ raises: atAccept }, { notify: (text) => notices.push(text) });
    expect(describeClusterReport(report)[0]).toMatch(/^FAILED .*KeyError: 3 .*30 simulated/);
    expect(notices[0]).toMatch(/KeyError: 3.*the search continues/);
    expect(answersOf(report)).toMatchObject({
      Safety: expect.stringContaining('the nodes agreed in 30 runs'),
      Progress: 'not judged, because the program has an uncaught error',
    });
    const [{ actions, output }] = report.findings as [ClusterReport['findings'][0]];
    expect(actions.at(-1)).toMatchObject({ do: 'deliver', message: { kind: 'accept' } });
    expect(output).toContain('  at handle');
    await expect(replay({ raises: atAccept }, report)).rejects.toThrow('KeyError: 3');
    expect((await replay({}, report)).verdict).toBe('conforms');
    const misfit = { ...recordedScheduleOf(report.findings[0]!, report), clocks: { drift: 0.1 } };
    expect(answersOf(await drive({}, { replay: misfit })).Safety).toMatch(/^not tested.*not fit/);
  });

  test('hides no disagreement that follows it, in a search or a replay', async () => {
    const habits = { bug: 'own-value', raises: atAccept } as const;
    const report = await drive(habits);
    expect(report.findings.map(({ rule }) => rule)).toEqual(['agreement', 'assertion']);
    expect(report.findings[0]!.notRecorded).toBeUndefined();
    expect((await replay(habits, report)).verdict).toBe('unsafe');
  });

  test('in every size of cluster leaves the search its answer', async () => {
    const report = await driveClusterModule(program({ raises: atAccept }), 'program', {
      program: { buildWarnings: [] },
      ...{ runs: 4, schedules: 0, shrinkRuns: 20 },
    });
    expect(report).toMatchObject({ findings: [{ nodes: 3 }], reached: { simulatedRuns: 4 } });
    expect(report.next.join()).not.toMatch(/--nodes|--keep-going/);
  });

  test('is reported even if it occurs only once', async () => {
    let count = 0;
    const report = await drive({ raises: (kind) => count++ === 400 && `Error: ${kind}` });
    expect(report.findings[0]).toMatchObject({ rule: 'assertion', differs: expect.any(String) });
  });

  test('ends the test at once if the nodes have had no input', async () => {
    const raises = (kind: string) => kind === 'start' && 'IndexError';
    await expect(drive({ raises })).rejects.toMatchObject({ schedule: { actions: [] } });
  });

  test('is one of several with --keep-going', async () => {
    const raises = (kind: string) => atAccept(kind) || (kind === 'prepare' && 'TypeError: None');
    const count = async (keepGoing: boolean) =>
      (await drive({ raises }, { keepGoing, runs: 3 })).findings.length;
    expect([await count(false), await count(true)]).toEqual([1, 2]);
  });
});

describe('restarts', () => {
  const caps = { mayStoreNothing: true };

  test('begin if a node writes a file', async () => {
    const report = await drive({ caps, writesAt: 'accept' });
    expect(report.reached.restarts).toBeGreaterThan(0);
    expect(answersOf(report).Restarts).toMatch(/^nodes were restarted/);
  });

  test.each([undefined, 'start'] as const)('are left out if it writes at: %s', async (writesAt) => {
    const report = await drive({ caps, bug: 'forgets-promise', ...(writesAt && { writesAt }) });
    expect([report.verdict, report.reached.restarts]).toEqual(['conforms', 0]);
    expect(answersOf(report).Restarts).toMatch(
      /writes no file after its start; "caps": {"crash": True} forces/,
    );
  });

  test('can be ended, as a failure after one says', async () => {
    const habits = { caps, bug: 'reuses-ballot', writesAt: 'accept' } as const;
    expect(answersOf(await drive(habits, { runs: 300, shrinkRuns: 0 })).Restarts).toMatch(
      /follows one in step \d+, since the program writes state.db; .*"crash": False} ends them/,
    );
  });
});

describe('safety comes first', () => {
  test('a stall is confirmed only after the last run', async () => {
    const activities: string[] = [];
    const report = await drive(
      {},
      // So few steps leave every check unfinished.
      { quietSteps: 4, runs: 40, progress: (text) => activities.push(text) },
    );
    const lastRun = activities.findIndex((text) => text.startsWith('40 of'));
    expect(activities.findIndex((text) => text.includes('is stuck'))).toBeGreaterThan(lastRun);
    expect([lastRun > 0, report.reached.simulatedRuns]).toEqual([true, 40]);
  });

  test('a program that gives up has still agreed', async () => {
    expect(
      answersOf(await drive({ bug: 'never-retries', takesOneRequest: true }, { runs: 60 })),
    ).toMatchObject({
      Safety: expect.stringMatching(/^the nodes agreed in 60 runs with lost, late and repeated/),
      Progress: expect.stringMatching(/^stuck.*; no node sends a message or sets a timer/),
    });
  });

  test('a test that time ends before its last run is inconclusive', async () => {
    let isLate = false;
    const progress = (text: string) => void (isLate ||= text.startsWith('29 of'));
    const report = await drive({}, { progress, isLate: (share = 1) => isLate && share < 1 });
    expect(report).toMatchObject({ verdict: 'inconclusive', reached: { simulatedRuns: 29 } });
    // All its runs fit into two minutes, so fewer are no remedy.
    expect(report.next.join()).toMatch(/omit --max-seconds or raise it well above that\.(?! With)/);
  });

  test('an adapter that shows no decision is told so after 20 runs', async () => {
    const report = await drive({ isMute: true }, { runs: 600, quietSteps: 5 });
    expect([report.tested, report.reached.simulatedRuns]).toEqual([false, 20]);
    expect(answersOf(report).Safety).toMatch(/^not tested/);
  });

  test('nodes that stay busy without a decision have their last steps shown', async () => {
    const report = await drive({ isMute: true }, { runs: 600, quietSteps: 5 });
    const text = describeClusterReport(report).join('\n');
    expect(text).toMatch(/^INCONCLUSIVE.*Ends in:/s);
    expect(text).not.toContain('--max-seconds');
  });

  test('it hears so before the first run, and only one stall is confirmed', async () => {
    const texts: string[] = [];
    const note = (text: string): void => void texts.push(text);
    const options = { quietSteps: 5, schedules: 5, notify: note, progress: note };
    const { findings } = await drive({ isMute: true }, options);
    const [warning, firstRun] = ['check the adapter', 'scripted'].map((words) =>
      texts.findIndex((text) => text.includes(words)),
    );
    expect([warning! >= 0, warning! < firstRun!]).toEqual([true, true]);
    expect(findings).toMatchObject([
      { actions: [{ do: 'quiet' }], shrinking: { originalActions: 1 } },
    ]);
  });

  test.each([{}, { isMute: true, raises: atAccept }] as const)(
    'a program with the habits %j gets no such warning',
    async (habits) => {
      const notices: string[] = [];
      await drive(habits, { runs: 1, notify: (text) => notices.push(text) });
      expect(notices.join()).not.toContain('check the adapter');
    },
  );

  test('an adapter without decisions is told so even if time runs out first', async () => {
    const caps = { mayStoreNothing: true };
    const report = await drive({ isMute: true, caps }, { isLate: () => true });
    expect(report.next.join()).toMatch(/--max-seconds.*hands each request to the program/);
    expect(answersOf(report).Restarts).toBe('not tested');
  });

  test('an exception that prevents every decision heads the report', async () => {
    let isLate = false;
    const options = { isLate: () => isLate, notify: () => void (isLate = true) };
    const report = await drive({ isMute: true, raises: atAccept }, options);
    expect(describeClusterReport(report)[0]).toMatch(/^FAILED .*KeyError: 3/);
  });
});

test('a pass fits in a dozen lines, and --verbose adds the counts', async () => {
  const report = await drive({}, { program: { buildWarnings: ['It is built without cgo.'] } });
  const brief = describeClusterReport(report);
  expect(brief.length).toBeLessThanOrEqual(12);
  expect(brief).toContain('Assumed:   It is built without cgo.');
  expect(brief.join('\n')).not.toMatch(/^(Checked|Reached)|never exercised/m);
  expect(describeClusterReport(report, { verbose: true }).join('\n')).toMatch(/never exercised/);
});

test.each([
  [{}, { runs: 600, schedules: 120 }],
  [{ runs: 10 }, { runs: 10, schedules: 20 }],
  [{ schedules: 0 }, { runs: 600, schedules: 0 }],
])('the limits %j become %j', (given, limits) => {
  expect(programDefaultsFor(given)).toEqual(limits);
});
