import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import type { ClientDeed, NodeEvent } from '../../../trace/wire/wire.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { coverageOfRun, mergeCoverage } from '../progress/coverage.js';
import { listEventGaps } from '../report/event-advice.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';

interface Design {
  readonly refuses?: readonly ClientDeed[];
  /** If true, it refuses with `unsupported`, and otherwise with `skip`. */
  readonly declares?: boolean;
  /** The operations that get an answer. The others show only as decisions, if at all. */
  readonly answers?: 'all' | 'reads' | 'none';
  readonly decides?: boolean;
  readonly complete?: string[];
  /** It ignores this operation, unless that is a compare-and-set that does not match. */
  readonly loses?: ClientDeed;
  readonly failsMismatches?: boolean;
  readonly ticks?: boolean;
  /** The only node that takes writes. */
  readonly writer?: string;
  /** What a frozen register answers to an update. */
  readonly refusal?: Effects;
}

/** A register whose nodes share one variable. If `freezes`, only its first update succeeds. */
function register(design: Design, freezes: boolean): NodeModule {
  const { refuses = [], answers = 'all', decides = false, complete = [], writer } = design;
  let [current, ballot]: [unknown, number] = [null, 0];
  const tick: Effects = design.ticks ? { timers: [{ id: 'tick', after: 10 }] } : undefined;
  return {
    profiles: ['register'],
    complete,
    createNode({ node }) {
      if (node === 'n1') [current, ballot] = [null, 0];
      return {
        start: () => tick,
        fire: () => tick,
        deliver: () => undefined,
        propose(value, { does = 'write', expected, op } = {}) {
          if (refuses.includes(does)) return { skip: { reason: 'not implemented' } };
          const applied = does === 'write' || (does !== 'read' && expected === current);
          const isMismatch = does === 'compare-and-set' && !applied;
          if (does === design.loses && !isMismatch) return undefined;
          if (isMismatch && design.failsMismatches)
            return { events: [{ kind: 'failed', op: op! }] };
          if (applied && node !== (writer ?? node)) return { skip: { reason: 'not the writer' } };
          if (applied && freezes && current !== null) return design.refusal;
          if (applied) current = value;
          const events: NodeEvent[] = [];
          if (decides) events.push({ kind: 'decided', ballot: ++ballot, value: current });
          if (answers === 'all' || (answers === 'reads' && does === 'read'))
            events.push({
              kind: 'returned',
              op: op!,
              ...(does === 'read' && { value: current }),
              ...(does === 'compare-and-set' && { applied }),
            });
          return { events };
        },
      };
    },
  };
}

/** Returns the property that fails after the client has tried to write twice. */
async function stallOf(design: Design, freezes: boolean, check: object = { write: true }) {
  const harness = await createThreeNodeHarness(register(design, freezes));
  if (design.declares)
    for (const type of design.refuses!) harness.hosts.operationTypes.delete(type);
  const update = design.refuses?.includes('write')
    ? ({ does: 'compare-and-set', expected: null } as const)
    : ({ does: 'write' } as const);
  const { stuckNode, cluster, error } = await harness.run(
    [
      ...['x', 'y'].map((value) => ({ do: 'propose', node: 'n1', value, ...update }) as const),
      { do: 'quiet', node: 'n1', steps: 50, ...check },
    ],
    'consensus',
  );
  expect(error ?? cluster.recorder.firstViolation).toBeUndefined();
  return stuckNode?.property.name;
}

test.each<Design>(
  sampleOf(2, [
    { complete: ['returned'] },
    {},
    { refuses: ['write'] },
    { refuses: ['write'], declares: true },
    { writer: 'n1' },
    { refusal: { skip: { reason: 'locked' } } },
    { answers: 'none', decides: true },
    { answers: 'reads', decides: true },
  ]),
)('a register with %j is stuck only if it answers reads alone', async (design) => {
  expect(await stallOf(design, false)).toBeUndefined();
  expect(await stallOf(design, true)).toBe('write check');
});

test.each<Design>([
  { refuses: ['write', 'compare-and-set'], complete: ['returned'] },
  { refuses: ['write', 'compare-and-set'], declares: true, complete: ['returned'] },
  { refuses: ['write', 'read'], declares: true, answers: 'none', decides: true },
  { answers: 'reads' },
])('a register with %j need not show a new value', async (design) => {
  expect(await stallOf(design, false)).toBeUndefined();
});

test('a write that is decided but never answered does not count if answers are complete', async () => {
  const design: Design = { answers: 'reads', decides: true, complete: ['returned'] };
  expect(await stallOf(design, false)).toBe('write check');
});

test.each(['n1', 'n2'])('the client finds %s, the only writer of two nodes', async (writer) => {
  const design = { writer, complete: ['returned'] };
  expect(await stallOf(design, false, { write: true, down: ['n3'] })).toBeUndefined();
});

test('a schedule of an earlier release needs no write', async () => {
  expect(await stallOf({}, true, {})).toBeUndefined();
});

test('a search finds a frozen register, and its schedule fails until that is fixed', async () => {
  const drive = (freezes: boolean, options: object) =>
    driveClusterModule(register({ complete: ['returned'] }, freezes), 'nodes', options);
  const report = await drive(true, { runs: 0, schedules: 3, shrinkRuns: 5 });
  expect(report.verdict).toBe('deviates');
  expect(report.summary).toContain('completes no further write');
  const replay = readSchedule(serializeSchedule(recordedScheduleOf(report.findings[0]!, report)));
  expect((await drive(true, { replay })).verdict).toBe('deviates');
  expect((await drive(false, { replay })).findings).toEqual([]);
});

test('a saved stall replays as a stall, however many reads stay unanswered in it', async () => {
  const actions = [{ do: 'quiet', node: 'n1', steps: 500, write: true, version: 6 }];
  const file = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions };
  const module = register({ complete: ['returned'], loses: 'read', ticks: true }, false);
  const report = await driveClusterModule(module, 'nodes', {
    replay: readSchedule(JSON.stringify(file)) as Schedule,
  });
  expect(report.verdict).toBe('deviates');
  expect(report.summary).toContain('completes no further read');
});

const EVERY_KIND = { write: true, version: 4 };

test.each<[Design, string | undefined]>(
  sampleOf(3, [
    [{ complete: ['returned'] }, undefined],
    [{ complete: ['returned'], loses: 'read' }, 'read check'],
    [{ complete: ['returned'], loses: 'compare-and-set' }, 'compare-and-set check'],
    [{ complete: ['returned'], refuses: ['read'], failsMismatches: true }, undefined],
    [{ complete: ['returned'], refuses: ['write'], failsMismatches: true }, undefined],
    [{ complete: ['returned'], refuses: ['compare-and-set'] }, undefined],
    [{ complete: ['returned'], writer: 'n2' }, undefined],
    [{ answers: 'none', decides: true }, undefined],
    [{ answers: 'reads', decides: true }, undefined],
  ]),
)('of every kind, a register with %j fails: %s', async (design, property) => {
  expect(await stallOf(design, false, EVERY_KIND)).toBe(property);
  expect(await stallOf(design, false)).toBeUndefined();
});

test.each<[Design, string | undefined]>([
  [{}, undefined],
  [{ loses: 'read' }, 'reads, but completed none'],
  [{ loses: 'compare-and-set' }, 'matching compare-and-sets, but completed none'],
  [{ refuses: ['compare-and-set'] }, undefined],
  [{ answers: 'reads' }, undefined],
  [{ answers: 'none', decides: true }, undefined],
])('after many operations, a register with %j lacks: %s', async (design, gap) => {
  const harness = await createThreeNodeHarness(register(design, false));
  const requests = [
    { does: 'write', value: 'x' },
    { does: 'read', value: null },
    { does: 'compare-and-set', value: 'y', expected: 'other' },
    { does: 'compare-and-set', value: 'z', expected: 'x' },
    { does: 'read', value: null },
  ] as const;
  const actions = requests.map((request) => ({ do: 'propose', node: 'n1', ...request }) as const);
  const reached = coverageOfRun((await harness.run(actions, 'consensus')).cluster);
  const gapsAfter = (runs: number) =>
    listEventGaps(Array.from({ length: runs }, () => reached).reduce(mergeCoverage));
  expect(gapsAfter(design.loses === 'read' ? 100 : 200)).toEqual([]);
  expect(gapsAfter(201)).toMatchObject(gap ? [{ reason: expect.stringContaining(gap) }] : []);
});

test('a register lacks an operation that its leaders skip, although no acceptor was asked', async () => {
  const nodeRoles = { n1: ['leader'], a1: ['acceptor'] };
  const module = register({ refuses: ['compare-and-set'], complete: ['returned'] }, false);
  const report = await driveClusterModule({ ...module, nodeRoles }, 'register', {
    schedules: 1,
    runs: 0,
    shrinkRuns: 0,
    quietSteps: 10,
  });
  expect(report.findings).toEqual([]);
});
