import { writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import {
  createHarnessOf,
  withoutSearchForHarm,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readRecordedSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import { type Schedule, cutOf } from '../../../schedule/schedule.js';
import { sampleSize } from '../../../testing/sample.js';
import { type StateStore, createMemoryStore } from '../../adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';
import { searchForVerdict } from '../testing/pinned-bugs.js';
import { readingsOf } from './cut-steps.js';

type Disk = Record<string, unknown>;
type Subject = (store: StateStore) => NodeModule;

interface Storage {
  /** What precedes the step's syncs. */
  readonly first?: 'reports' | 'messages';
  /** If given, a first sync leaves this state, and a second completes the step. */
  readonly halfway?: (before: Disk, after: Disk) => Disk;
}

/** Spreads the atomic steps of a node over syncs. */
function withStorage(subject: Subject, { first, halfway }: Storage): NodeModule {
  const store = createMemoryStore();
  const module = subject(store);
  return {
    ...module,
    capabilities: { ...module.capabilities, state: false, syncs: true },
    async createNode(init) {
      const node = await module.createNode(init);
      const load = () => structuredClone(store.load(init.dir)) as Disk | undefined;
      let disks: Disk[] = [];
      const step = async (handle: () => Effects | Promise<Effects>): Promise<Effects> => {
        const before = load();
        const effects = await handle();
        disks = [];
        if (!before || !effects || 'skip' in effects) return effects;
        if (JSON.stringify(before) === JSON.stringify(store.load(init.dir))) return effects;
        disks = halfway ? [before, halfway(before, load()!)] : [before];
        const syncs = disks.map((_, index) => ({
          out: first === 'messages' ? effects.out!.length : 0,
          events: first === 'reports' ? effects.events!.length : 0,
          keys: [`${effects.events!.at(-1)?.kind} ${['first', 'second'][index]}`],
        }));
        return { ...effects, syncs };
      };
      return {
        start: () => node.start?.(),
        propose: (...input) => step(() => node.propose(...input)),
        deliver: (...input) => step(() => node.deliver(...input)),
        fire: (timer) => step(() => node.fire!(timer)),
        crashBeforeSync: (sync) => store.save(init.dir, disks[sync - 1] ?? load()),
      };
    },
  };
}

const singleDecree: Subject = (store) => nodeModule('right', store);
const trimmingLog: Subject = (store) => logModule({ trimsOwnDecisions: true }, null, store);
const raft: Subject = (store) => raftModule('right', { profile: 'whole-log' }, store);

const SHORT = { runs: 100, schedules: 1, nodes: 3, threads: 1 };
const drive = (module: NodeModule, options = {}) =>
  driveClusterModule(module, 'nodes', { ...SHORT, ...options });

async function expectPass(module: NodeModule): Promise<void> {
  const report = await drive(module, { runs: sampleSize(60, 600), shrinkRuns: 0 });
  expect(report.verdict, describeClusterReport(report).join('\n')).toBe('conforms');
  expect(report.reached.faults.crashesWithinSteps).toBeGreaterThan(10);
}

describe('the readings of a cut step', () => {
  test('begin with the literal one, and may keep proposals without their votes', () => {
    const readings = readingsOf(['accept', 'accepted', 'accept', 'accepted'], 3);
    expect(readings[0]).toEqual([0, 1, 2]);
    expect(readings).toHaveLength(9);
    expect(readings).toContainEqual([0, 2]);
  });

  test('neither take back a reply to a client nor invent one', () =>
    expect(readingsOf(['returned', 'accepted', 'returned'], 1)).toEqual([[0], [0, 1]]));
});

describe.each([
  ['single-decree Paxos', singleDecree],
  ['Multi-Paxos', trimmingLog],
  ['Raft', raft],
])('crashes within the steps of %s', { tags: 'long' }, (_, subject) => {
  const isAffordable = process.env.PAXCHECK_SLOW !== undefined || subject === singleDecree;

  test('spare a node that reports before it syncs', () =>
    expectPass(withStorage(subject, { first: 'reports' })));

  test.runIf(isAffordable)('spare a node that has synced what it could not report', () =>
    expectPass(withStorage(subject, { halfway: (_before, after) => after })),
  );

  test.runIf(isAffordable)('spare a node that stores its promise one sync before its vote', () =>
    expectPass(
      withStorage(subject, {
        halfway: (before, { promised, term, votedFor }) => ({
          ...before,
          promised,
          term,
          votedFor,
        }),
      }),
    ),
  );

  test.runIf(isAffordable)('expose a node that replies, syncs and then reports', async () => {
    const report = await drive(withStorage(subject, { first: 'messages' }), {
      shrinkRuns: 0,
      runs: 300,
      ...withoutSearchForHarm(),
    });
    expect(report.verdict).toBe('unsafe');
  });
});

test.each(process.env.PAXCHECK_SLOW ? [0, 1] : [1])(
  'a Raft follower may truncate its log and store %i entries before the rest',
  { tags: 'long' },
  (count) =>
    expectPass(
      withStorage(raft, {
        halfway(before, after) {
          const [old, log] = [before.log, after.log] as [object[], object[]];
          const common = log.findIndex(
            (entry, at) => JSON.stringify(entry) !== JSON.stringify(old[at]),
          );
          return { ...after, log: common < 0 ? log : log.slice(0, common + count) };
        },
      }),
    ),
);

test(
  'votes that are trimmed before the snapshot is stored are shrunk, shown and replayed',
  { tags: 'long' },
  async () => {
    const trimsFirst = () =>
      withStorage(trimmingLog, {
        halfway: (before, after) => ({ ...after, trimmedUpto: before.trimmedUpto }),
      });
    const report = await searchForVerdict('unsafe', {
      faulty: trimsFirst,
      kind: 'deposed',
      options: { ...SHORT, actions: 150, quietSteps: 0 },
      skipsHarm: true,
    });
    const finding = report.findings[0]!;
    expect(finding.actions.flatMap((action) => cutOf(action) ?? [])).toEqual([2]);
    expect(finding.actions.length).toBeLessThan(30);
    expect(finding.notRecorded).toBeUndefined();
    expect(describeClusterReport(report).join('\n')).toMatch(
      /just before sync 2\n.*crash: "trim first"\n.*lost writes: "trim second"/,
    );

    const replay = readRecordedSchedule(
      serializeSchedule(recordedScheduleOf(finding, report)),
    ) as Schedule;
    const verdictOf = async (module: NodeModule) => (await drive(module, { replay })).verdict;
    expect(await verdictOf(trimsFirst())).toBe('unsafe');
    expect(await verdictOf(withStorage(trimmingLog, {}))).toBe('conforms');
    expect(await verdictOf(trimmingLog(createMemoryStore()))).toBe('inconclusive');
  },
);

test('no step of a node with real files is cut', { tags: 'long' }, async () => {
  const module = withStorage(singleDecree, { first: 'messages' });
  const report = await drive(
    {
      ...module,
      disks: 'folders',
      createNode(init) {
        writeFileSync(`${init.dir}/journal`, '');
        return module.createNode(init);
      },
    },
    { runs: 20 },
  );
  expect(report.reached.faults).not.toHaveProperty('crashesWithinSteps');
  expect(report.notChecked.join()).toContain('crashes within a step');
});

test('a search keeps a sync after a message to the sender alone, and its schedule says so', async () => {
  const crashes: number[] = [];
  const module: NodeModule = {
    capabilities: { crash: true, syncs: true },
    disks: 'names',
    createNode: () => ({
      propose: () => ({ out: [{ to: 'n2', message: 'ask' }] }),
      deliver: (_, to) => ({
        out: [{ to, message: 'answer' }],
        events: [{ kind: 'promise', ballot: 1, votes: [] }],
        syncs: [{ out: 1, events: 1 }],
      }),
      crashBeforeSync: (sync) => void crashes.push(sync),
    }),
  };
  const plain: Schedule['actions'] = [
    { do: 'propose', node: 'n1', value: 'x' },
    { do: 'deliver', from: 'n1', to: 'n2', message: 'ask' },
    { do: 'crash', node: 'n2' },
  ];
  const harness = await createHarnessOf(3, module);
  const { actions: recorded } = await harness.run(plain, 'none');
  expect(crashes.splice(0)).toEqual([2]);
  const replaying = await createHarnessOf(3, module, {}, { followsSavedRun: true });
  await replaying.run(recorded, 'none');
  expect(crashes.splice(0)).toEqual([2]);
  await replaying.run(plain, 'none');
  expect(crashes).toEqual([]);
});

describe('a replayed step that reports votes before their sync', () => {
  async function replay(votes: number, actions: Schedule['actions']) {
    const crashes: number[] = [];
    const module = trimmingLog(createMemoryStore());
    const events = [
      { kind: 'prepare', ballot: 1 },
      { kind: 'promise', ballot: 1, votes: [] },
      ...Array.from({ length: votes }, (_, slot) =>
        ['accept', 'accepted'].map((kind) => ({ kind, slot: slot + 1, ballot: 1, value: 'x' })),
      ).flat(),
    ];
    const report = await drive(
      {
        ...module,
        capabilities: { ...module.capabilities, state: false, syncs: true },
        createNode: () => ({
          propose: () => ({ events, syncs: [{ out: 0, events: events.length }] }),
          deliver: () => ({}),
          crashBeforeSync: (sync) => void crashes.push(sync),
        }),
      },
      { replay: { format: 'paxcheck-schedule', version: 1, nodes: 1, seed: 1, actions } },
    );
    return { crashes, text: describeClusterReport(report).join(' ') };
  }
  const request = { do: 'propose', node: 'n1', value: 'x' } as const;

  test('keeps that sync in a crash after the step', async () =>
    expect((await replay(1, [request, { do: 'crash', node: 'n1' }])).crashes).toEqual([2]));

  test('is cut even if it has more readings than a search allows', async () =>
    expect((await replay(12, [{ ...request, crashBeforeSync: 1 }])).crashes).toEqual([1]));

  test('says so if it cannot be cut', async () => {
    const { text } = await replay(100, [{ ...request, crashBeforeSync: 1 }]);
    expect(text).toMatch(/^INCONCLUSIVE.*too many events to be cut/);
    expect(text).not.toContain('crashes within steps 1');
  });
});
