import { beforeAll, describe, expect, test } from 'vitest';
import type { LogBug } from '../../../../conformance/subjects/log-designs.js';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { DriverError } from '../../adapter/error.js';
import { createMemoryStore } from '../../adapter/module/model-acceptor.js';
import type { LocalNodeInit, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import type { NodeFailure } from '../node-failure.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';
import { numberRun } from '../simulation/run-id.js';
import { simulateRun } from '../simulation/simulator.js';
import { AskedSettings, KnownChoices } from './asked-settings.js';

const drive = (module: NodeModule, options = {}) =>
  driveClusterModule(module, 'nodes', {
    nodes: 3,
    runs: 100,
    schedules: 1,
    threads: 1,
    shrinkRuns: 100,
    ...options,
  });

const failureOf = (module: NodeModule, options = {}) =>
  drive(module, options).catch((error: unknown) => error) as Promise<NodeFailure>;

const throughFile = (schedule: Schedule) => readSchedule(serializeSchedule(schedule)) as Schedule;

/** Multi-Paxos nodes, whose default interval is too long for any run to trim. */
function trimming(bug?: LogBug, intervals = [10_000, 2]): NodeModule {
  const disks = createMemoryStore();
  return {
    ...logModule(),
    createNode(init) {
      init.choose!('unused', [...Array(50).keys()]);
      const trimInterval = init.choose!('trimInterval', intervals);
      const design = { trimsOwnDecisions: true, trimInterval, ...(bug && { bug }) };
      return logModule(design, null, disks).createNode(init);
    },
  };
}

function withHook(step: 'start' | 'propose', hook: (init: LocalNodeInit) => unknown): NodeModule {
  const module = logModule();
  return {
    ...module,
    async createNode(init) {
      const node = await module.createNode(init);
      const handle = node[step]!.bind(node);
      return Object.assign(node, {
        [step](value: unknown) {
          hook(init);
          return handle(value);
        },
      });
    },
  };
}

test(
  'simulated runs have their own seeds, and three in four draw settings',
  { tags: 'long' },
  async () => {
    const harness = await createThreeNodeHarness(logModule(), { quietSteps: 0 });
    const setupOf = async (run: number) =>
      (await simulateRun(harness, { runs: 1, sizes: [3], actions: 0 }, run)).cluster.setup;
    const setups = [];
    for (let index = 0; index < 1000; index++) setups.push(await setupOf(numberRun({ index })));
    expect(new Set(setups.map(({ seed }) => seed)).size).toBe(1000);
    expect(setups.filter(({ settings }) => settings).length / 1000).toBeCloseTo(0.75, 1);
    expect(await setupOf(numberRun({ isCrashFree: true }))).toEqual(setups[0]);
  },
);

test('a setting cannot differ between nodes', () =>
  expect(drive(withHook('start', ({ choose, node }) => choose!('id', [node])))).rejects.toThrow(
    'n2 chose the setting id = "n2" in a run with id = "n1"',
  ));

test('the draw is saved only if a node has died without reporting its settings', () => {
  const settings = new AskedSettings(
    { nodes: 3, seed: 1, settings: { seed: 7 } },
    new KnownChoices(),
  );
  settings.note('n1', [{ name: 'batch', value: 2, index: 1 }]);
  expect(settings.pinnedSetup.settings).toEqual({ chosen: { batch: 2 } });
  settings.noteFailure(new DriverError('ADAPTER_EXITED', 'exited'));
  expect(settings.pinnedSetup.settings).toEqual({ chosen: { batch: 2 }, seed: 7 });
});

test.each([null, [], { seed: -1 }, { chosen: 1 }, { batch: 2 }])(
  'the saved settings %j are refused',
  (settings) => {
    const schedule = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions: [] };
    expect(readSchedule(JSON.stringify({ ...schedule, settings }))).toMatch(/^"settings"/);
  },
);

describe('a bug that needs a setting', { tags: 'long' }, () => {
  let report: ClusterReport;
  let replay: Schedule;
  beforeAll(async () => {
    report = await drive(trimming('ignores-floor'));
    replay = throughFile(recordedScheduleOf(report.findings[0]!, report));
  });

  test('is reported with only that setting changed', () => {
    expect(describeClusterReport(report).join('\n')).toMatch(
      /^UNSAFE.*Settings: unused = 0 \(default\), trimInterval = 2\./s,
    );
    expect(report.nondeterminism).toBeUndefined();
    expect(report.findings[0]).toMatchObject({ harm: { observed: true } });
    expect(report.findings[0]!.notRecorded).toBeUndefined();
  });

  test('recurs in its run, and in a replay with other choices, until it is fixed', async () => {
    const run = report.findings[0]!.simulatedRun;
    expect((await drive(trimming('ignores-floor'), { run, shrinkRuns: 0 })).verdict).toBe('unsafe');
    expect((await drive(trimming('ignores-floor', [900, 800, 2]), { replay })).verdict).toBe(
      'unsafe',
    );
    expect((await drive(trimming(), { replay })).verdict).toBe('conforms');
  });

  test.each([
    [/trimInterval = 2, which the nodes no longer offer/, trimming('ignores-floor', [900]), {}],
    [/no longer ask for/, logModule(), {}],
    [/failed before it reported a setting/, trimming(), { settings: { seed: 1 } }],
  ])('does not pass a replay that says %s', async (reason, module, changes) => {
    const { verdict, summary } = await drive(module, { replay: { ...replay, ...changes } });
    expect(verdict).toBe('inconclusive');
    expect(summary).toMatch(reason);
  });
});

describe('a search', { tags: 'long' }, () => {
  test('that passes lists the values that it tested', async () => {
    const text = describeClusterReport(await drive(trimming(), { runs: 20 })).join('\n');
    expect(text).toMatch(/^CONFORMS.*setting trimInterval: 2 in \d+ runs, 10000 in \d+ runs/s);
    expect(text).not.toMatch(/vary-the-settings|not deterministic/);
  });

  test.each(['start', 'propose'] as const)('saves the setting on which %s fails', async (step) => {
    const ask = ({ choose }: LocalNodeInit) => choose!('batch', [8, 1]);
    const module = withHook(step, (init) => expect(ask(init)).toBe(8));
    const replay = throughFile((await failureOf(module)).schedule);
    expect(replay.settings).toEqual({ chosen: { batch: 1 } });
    expect(replay.actions).toHaveLength(step === 'start' ? 0 : 1);
    await expect(drive(module, { replay })).rejects.toThrow('expected 1 to be 8');
    expect((await drive(withHook(step, ask), { replay })).verdict).toBe('conforms');
  });

  test('confirms a busy stall with the settings of its run', async () => {
    const module = logModule();
    const spin = () => ({ timers: [{ id: 'retry', after: 10 }] });
    const createNode = (init: LocalNodeInit) =>
      init.choose!('window', [8, 0]) > 0
        ? module.createNode(init)
        : { propose: spin, deliver: spin, fire: spin, state: () => null };
    const { findings } = await drive({ ...module, createNode }, { runs: 20, quietSteps: 200 });
    expect(findings).toMatchObject([{ rule: 'stuck', settings: { chosen: { window: 0 } } }]);
  });

  test('saves the node seed that a failure needs', async () => {
    const module = withHook('propose', ({ seed }) => expect(seed).toBeLessThan(100));
    const report = (await failureOf(module)).report!;
    const replay = throughFile(recordedScheduleOf(report.findings[0]!, report));
    expect(replay).not.toHaveProperty('settings');
    expect(report.findings[0]!.notRecorded).toBeUndefined();
    await expect(drive(module, { replay })).rejects.toThrow('less than 100');
  });
});

test('a replay needs a default value only while the nodes ask for its setting', async () => {
  const failing = withHook('propose', ({ choose }) => expect(choose!('batch', [8, 1])).toBe(1));
  const replay = throughFile((await failureOf(failing)).schedule);
  expect((await drive(logModule(), { replay })).verdict).toBe('conforms');
  const changed = withHook('propose', ({ choose }) => choose!('batch', [1]));
  expect((await drive(changed, { replay })).summary).toContain('no longer offer');
  expect(readSchedule(JSON.stringify({ ...replay, defaultSettings: 1 }))).toContain(
    'list of names',
  );
});

describe('choices that are equal as JSON', () => {
  const [careful, hasty] = [{ flush: () => true }, { flush: () => false }];
  const choosing = (step: 'start' | 'propose', choices: readonly unknown[]) =>
    withHook(step, ({ choose }) => expect(choose!('policy', choices)).not.toBe(hasty));
  /** Earlier releases saved only the value. */
  const replay: Schedule = {
    format: 'paxcheck-schedule',
    version: 1,
    nodes: 3,
    seed: 1,
    settings: { chosen: { policy: {} } },
    actions: [{ do: 'propose', node: 'n1', value: 'x' }],
  };

  test.each([
    ['start', [careful, hasty], '1 and 2'],
    ['propose', [careful, hasty], '1 and 2'],
    ['propose', [0, careful, hasty, 3, 4], '2 and 3'],
    ['propose', [0, careful, 2, hasty, 4], '2 and 4'],
    ['propose', [0, careful, 2, 3, hasty], '2 and 5'],
  ] as const)('keep a replay from passing, if %s asks for %j', async (step, choices, positions) => {
    const { verdict, summary } = await drive(choosing(step, choices), { replay });
    expect(verdict).toBe('inconclusive');
    expect(summary).toContain(`policy = {}, but choices ${positions} both have that JSON`);
  });

  test.each([
    ['the value is unique', [0, careful, 2, 2], {}],
    ['it had the default', [careful, hasty], { defaultSettings: ['policy'] }],
  ])('let a replay pass if %s', async (_, choices, changes) => {
    const report = await drive(choosing('start', choices), { replay: { ...replay, ...changes } });
    expect(report.verdict).toBe('conforms');
  });

  test('are saved as their draw, and shrunk', { tags: 'long' }, async () => {
    const module = choosing('propose', [careful, hasty]);
    const saved = throughFile((await failureOf(module, { runs: 10 })).schedule);
    expect(saved.actions).toHaveLength(1);
    await expect(drive(module, { replay: saved })).rejects.toThrow('not to be');
  });
});
