import { describe, expect, test } from 'vitest';
import { readSchedule, serializeSchedule } from '../../schedule/schedule-file.js';
import type { Schedule } from '../../schedule/schedule.js';
import type { DriveCaps } from '../../trace/wire/wire.js';
import { withDisks } from '../adapter/module/setup.js';
import { createTemporaryDisks } from '../adapter/temp-folder.js';
import { replaySchedule } from './replay/replay.js';
import { recordedScheduleOf } from './report/recorded-schedule.js';
import { describeClusterReport } from './report/report-text.js';
import type { ClusterReport } from './report/report.js';
import { runClusterSuite } from './search/search.js';
import { type Bug, hostStateFileProgram } from './testing/state-file-program.js';

const program = { buildWarnings: [] };

function search(bugs: Bug[], runs: number, caps: DriveCaps = {}, shrinkRuns = 200) {
  const disks = createTemporaryDisks();
  const options = { program, nodes: 3, runs, schedules: 0, shrinkRuns };
  return withDisks(disks, () => runClusterSuite(hostStateFileProgram(bugs, caps), disks, options));
}

function replay(bugs: Bug[], schedule: Schedule, caps: DriveCaps = {}) {
  const disks = createTemporaryDisks();
  const hosts = hostStateFileProgram(bugs, caps);
  return withDisks(disks, () => replaySchedule(hosts, disks, schedule, { program }));
}

const textOf = (report: ClusterReport) =>
  describeClusterReport(report).join(' ').replaceAll(/\s+/g, ' ');

const faultsIn = ({ findings }: ClusterReport) => [
  ...new Set(findings[0]!.steps!.flatMap(({ met = [] }) => met.map(({ fault }) => fault))),
];

const saved = (report: ClusterReport) =>
  readSchedule(serializeSchedule(recordedScheduleOf(report.findings[0]!, report))) as Schedule;

/** n1 and n2 decide "x". Then n2 crashes, and n3 asks n2 before it proposes "y". */
function scheduleWith(crash: object): Schedule {
  const round = (leader: string, ballot: number, value: string) => [
    { do: 'propose', node: leader, value },
    ...[
      ['prepare', 'promise'],
      ['accept', 'accepted'],
    ].flatMap(([request, reply]) =>
      [leader, 'n2'].flatMap((node) => [
        { do: 'deliver', from: leader, to: node, message: { type: request, ballot } },
        { do: 'deliver', from: node, to: leader, message: { type: reply, ballot } },
      ]),
    ),
    { do: 'deliver', from: leader, to: leader, message: { type: 'chosen', ballot } },
  ];
  const actions = [
    ...round('n1', 10, 'x'),
    { do: 'crash', node: 'n2', ...crash },
    { do: 'restart', node: 'n2' },
    ...round('n3', 12, 'y'),
  ];
  return { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions } as Schedule;
}

describe('a replayed crash', () => {
  test('keeps every write unless it is a power failure', async () => {
    expect((await replay(['no-sync'], scheduleWith({}))).verdict).toBe('conforms');
  });

  test.each<[Bug[], loses: string, verdict: string]>([
    [['no-sync'], 'unsynced', 'unsafe'],
    [['no-sync'], 'contents', 'unsafe'],
    [['no-folder-sync'], 'unsynced', 'unsafe'],
    [['no-folder-sync'], 'contents', 'conforms'],
    [[], 'unsynced', 'conforms'],
    [[], 'contents', 'conforms'],
  ])('with the bugs %j, that loses %s, is %s', async (bugs, loses, verdict) => {
    expect((await replay(bugs, scheduleWith({ loses }))).verdict).toBe(verdict);
  });

  test('names the line that lacks a sync, the fix, and then the declaration', async () => {
    const text = textOf(await replay(['no-sync'], scheduleWith({ loses: 'unsynced' })));
    expect(text).toContain(
      'Fault: n2 lost data in a power failure: state.json was written at node.py:21, and never synced (step 11)',
    );
    expect(text).toMatch(/sync the file that it wrote.*"caps": \{"powerFailures": False\}/);
  });

  test('is not run if the adapter rules it out, and does not pass', async () => {
    const schedule = scheduleWith({ loses: 'unsynced' });
    const report = await replay(['no-sync'], schedule, { powerFailures: false });
    expect(report.verdict).toBe('inconclusive');
    expect(report.summary).toContain('rules out with "powerFailures"');
  });

  test.each([
    [{ loses: 'all' }, '"loses" is "all"; expected one of unsynced, contents'],
    [{ do: 'restart', loses: 'unsynced' }, 'only a crash can have "loses"'],
    [{ faults: { join: true } }, 'a "crash" action cannot have "faults"'],
    [{ do: 'fire', timer: 't', faults: { pause: 0 } }, '"faults" may have only'],
    [{ do: 'fire', timer: 't', faults: { constructor: true } }, '"faults" may have only'],
  ])('is refused with %j', (crash, problem) => {
    expect(readSchedule(serializeSchedule(scheduleWith(crash)))).toContain(problem);
  });
});

describe('a search', { tags: 'long', timeout: 120_000 }, () => {
  test('passes the correct program, and names the faults that it met and did not', async () => {
    const report = await search([], 150);
    expect(report.verdict).toBe('conforms');
    expect(textOf(report)).toMatch(
      /also met kills between file operations, power failures, refused connections and paused threads.*Untested: overlapping requests, joined reads and split reads/,
    );
  });

  test.each<[Bug, runs: number, fault: string]>([
    ['no-sync', 150, 'powerFailure'],
    ['in-place', 600, 'kill'],
    ['no-lock', 600, 'pause'],
    ['failed-send', 600, 'refusal'],
  ])('finds %s in %i runs, keeps only the fault %s, and saves it', async (bug, runs, fault) => {
    const report = await search([bug], runs);
    expect([report.verdict, faultsIn(report)]).toEqual(['unsafe', [fault]]);
    expect((await replay([bug], saved(report))).verdict).toBe('unsafe');
    expect((await replay([], saved(report))).findings).toEqual([]);
  });

  test('finds a reply that is sent before its vote is synced', async () => {
    const report = await search(['early-reply'], 150);
    expect(report.verdict).toBe('unsafe');
    expect((await replay([], saved(report))).findings).toEqual([]);
  });

  test('prefers a failure without a power failure, even one that comes later', async () => {
    const first = await search(['no-sync'], 40, {}, 0);
    const report = await search(['no-sync', 'no-lock'], 600, {}, 0);
    expect(faultsIn(first)).toContain('powerFailure');
    expect(faultsIn(report)).toEqual(['pause']);
    expect(report.reached.simulatedRuns).toBeGreaterThan(40);
  });

  test('spares a program that assumes no power failure, and says so', async () => {
    const report = await search(['no-sync'], 150, { powerFailures: false });
    expect(textOf(report)).toMatch(/^CONFORMS .*assuming that the power never fails/);
  });
});
