import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { readSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';

const drive = (module: NodeModule, options: DriveClusterOptions = {}) =>
  driveClusterModule(module, 'nodes', { schedules: 20, runs: 0, shrinkRuns: 100, ...options });

/** Correct nodes whose adapter misreports their events. */
function misreporting(distort: (event: NodeEvent) => NodeEvent): NodeModule {
  const module = nodeModule('right');
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      const deliver = node.deliver.bind(node);
      return Object.assign(node, {
        deliver: async (message: unknown, from: string) => {
          const effects = await deliver(message, from);
          if (effects === undefined || 'skip' in effects) return effects;
          return { ...effects, events: (effects.events ?? []).map(distort) };
        },
      });
    },
  };
}

test(
  'a real bug ends in two decisions, and keeps its rule in a replay',
  { tags: 'long' },
  async () => {
    const report = await drive(nodeModule('own-value'));
    const finding = report.findings[0]!;
    const expected = {
      rule: 'accept-takes-highest-vote',
      harm: { observed: true, rule: 'agreement' },
    };
    expect(finding).toMatchObject(expected);
    const decisions = finding.events.flatMap(({ action, event }) =>
      event.kind === 'decided' ? [{ action, value: event.value }] : [],
    );
    expect(new Set(decisions.map(({ value }) => value)).size).toBe(2);
    expect(decisions.at(-1)!.action).toBe(finding.actions.length - 1);
    expect(describeClusterReport(report).join('\n')).toMatch(/\nCause: [^]*\nConfirmed: /);

    const saved = recordedScheduleOf(finding, report);
    expect(saved.failure!.harm!.step).toBe(finding.actions.length - 1);
    const replay = readSchedule(JSON.stringify(saved)) as Schedule;
    expect((await drive(nodeModule('own-value'), { replay })).findings).toMatchObject([expected]);

    // A fix may make every action after the violation impossible.
    const timeouts = replay.actions.map(() => ({ do: 'fire', node: 'n1', timer: 'gone' }) as const);
    const actions = [...replay.actions, ...timeouts];
    expect((await drive(nodeModule('right'), { replay: { ...replay, actions } })).verdict).toBe(
      'conforms',
    );
  },
);

test('a slip of the adapter stays unsafe, but is not confirmed', { tags: 'long' }, async () => {
  const report = await drive(
    misreporting((event) => (event.kind === 'promise' ? { ...event, votes: [] } : event)),
  );
  const { harm, line } = report.findings[0]!;
  expect(report.verdict).toBe('unsafe');
  expect(harm).toMatchObject({ observed: false, restsOn: expect.arrayContaining([line]) });
  expect(describeClusterReport(report)[2]).toMatch(/not seen to disagree .* \d+ longer runs/);
});

test('two values that are chosen only by the reported votes are no harm', async () => {
  const voting: NodeModule = {
    createNode: () => ({
      propose: (value) => ({
        events: [{ kind: 'accepted', ballot: value === 'x' ? 1 : 2, value }],
      }),
      deliver: () => undefined,
    }),
  };
  const actions = ['x', 'y'].flatMap((value) =>
    ['n1', 'n2'].map((node) => ({ do: 'propose', node, value }) as const),
  );
  const { findings } = await drive(voting, {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });
  expect(findings).toMatchObject([{ rule: 'agreement', harm: { observed: false, trials: 0 } }]);
});

const replayOf = (...actions: Schedule['actions']): DriveClusterOptions => ({
  replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
});
const REQUEST = { do: 'propose', node: 'n1', value: 'x' } as const;

test.each([
  ['reuses-ballot', 'unsafe'],
  ['right', 'conforms'],
] as const)('a schedule that ends at the second prepare of %s is %s', async (habit, verdict) => {
  const reboot = [
    { do: 'crash', node: 'n1' },
    { do: 'restart', node: 'n1' },
  ] as const;
  expect((await drive(nodeModule(habit), replayOf(REQUEST, ...reboot, REQUEST))).verdict).toBe(
    verdict,
  );
});

test('a second decision is harm even if nobody has proposed it', async () => {
  const module: NodeModule = {
    createNode: ({ node }) => ({
      propose: (value) => ({ events: [{ kind: 'decided', value: node === 'n1' ? value : null }] }),
      deliver: () => undefined,
    }),
  };
  const { findings } = await drive(module, replayOf(REQUEST, { ...REQUEST, node: 'n2' }));
  expect(findings[0]!.harm).toMatchObject({ observed: true, rule: 'agreement' });
});

/** Returns the harm in a run in which two nodes in turn report these events. */
async function harmIn(atFirst: NodeEvent[], atSecond: NodeEvent[], profile: 'multi' | 'single') {
  const module: NodeModule = {
    ...(profile === 'multi' && { profiles: [profile] }),
    createNode: ({ node }) => ({
      propose: () => ({ events: node === 'n1' ? atSecond : node === 'n2' ? atFirst : [] }),
      deliver: () => undefined,
    }),
  };
  const requests = [
    { ...REQUEST, node: 'n3', value: 'y' },
    { ...REQUEST, node: 'n2' },
    { ...REQUEST, node: 'n1' },
  ];
  const { findings } = await drive(module, replayOf(...requests));
  return findings[0]!.harm!;
}

const entry = (kind: string, value: unknown, fields = {}) =>
  ({ kind, slot: 1, value, ...fields }) as NodeEvent;
const decided = (value: unknown) => ({ kind: 'decided', value }) as NodeEvent;
const returned = (value: unknown) => ({ kind: 'returned', value }) as NodeEvent;

test.each(
  sampleOf(2, [
    ["one node's decided and applied", [entry('decided', 'x'), entry('applied', 'y')], []],
    ["two nodes' decided and applied", [entry('decided', 'x')], [entry('applied', 'y')]],
    ["two nodes' chosen and decided", [entry('chosen', 'x')], [entry('decided', 'y')]],
    [
      'the answers of one slot',
      [entry('decided', 'x'), entry('returned', 'x')],
      [entry('returned', 'y')],
    ],
    [
      'the requests of two proposals',
      [['a'], ['a', 'b']].map((ops) => entry('accept', 'x', { ballot: 1, ops })),
      [],
    ],
    [
      'the requests of decided and applied',
      [entry('decided', 'x', { ops: ['a'] }), entry('applied', 'x', { ops: ['a', 'b'] })],
      [],
    ],
  ]),
)('a difference between %s is no harm', async (_, atFirst, atSecond) => {
  expect(await harmIn(atFirst, atSecond, 'multi')).toMatchObject({ observed: false });
});

test.each(['decided', 'applied'])(
  'two %s events that differ after a slip are harm',
  async (kind) => {
    const inTwoForms = [entry('decided', 'x'), entry('applied', ['x']), entry(kind, 'y')];
    expect(await harmIn(inTwoForms, [], 'multi')).toMatchObject({
      observed: true,
      got: `n2 ${kind} "y" in slot 1`,
    });
  },
);

test('two decisions that list different requests are harm', async () => {
  const listing = (...ops: string[]) => [entry('decided', 'x', { ops })];
  expect(await harmIn(listing('a'), listing('a', 'b'), 'multi')).toMatchObject({
    observed: true,
    rule: 'same-commands',
  });
});

test.each([
  ['an answer and a decision', [decided('x'), returned('y')], [], false],
  ['an answer and an empty one', [decided('x'), returned('y')], [returned(null)], false],
  ['two answers', [decided('x'), returned('y')], [returned('x')], true],
])(
  'in a single decree, %s that differ are harm only if alike',
  async (_, atFirst, atSecond, observed) => {
    expect(await harmIn(atFirst, atSecond, 'single')).toMatchObject({ observed });
  },
);
