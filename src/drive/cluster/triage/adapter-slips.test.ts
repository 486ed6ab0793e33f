import { expect, test } from 'vitest';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import type { BallotToken, NodeEvent, SentMessage } from '../../../trace/wire/wire.js';
import { createMemoryStore } from '../../adapter/module/model-acceptor.js';
import type { Effects, LocalNode, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';

type Step = Exclude<Effects, undefined | { skip: unknown }>;

const drive = (module: NodeModule, runs: number) =>
  driveClusterModule(module, 'node', { schedules: 5, runs, shrinkRuns: 30 });

const mapSteps = (node: LocalNode, change: (step: Step) => Step): LocalNode => ({
  propose: (...input) => change(node.propose(...input) as Step),
  deliver: (...input) => change(node.deliver(...input) as Step),
  fire: (timer) => change(node.fire!(timer) as Step),
});

const wrap = (module: NodeModule, change: (node: LocalNode) => LocalNode): NodeModule => ({
  ...module,
  capabilities: { crash: true, timers: true },
  createNode: (init) => change(module.createNode(init) as LocalNode),
});

const mapEvents = (module: NodeModule, change: (event: NodeEvent) => NodeEvent | NodeEvent[]) =>
  wrap(module, (node) =>
    mapSteps(node, (step) => ({ ...step, events: step.events!.flatMap(change) })),
  );

/** Syncs a vote in a later step, and holds back these outputs until then. */
function syncingLater(...heldBack: ('events' | 'out')[]): NodeModule {
  const disks = createMemoryStore();
  return {
    ...wrap(logModule(), (node) => node),
    createNode(init) {
      let save = (): void => undefined;
      let held: { events: NodeEvent[]; out: SentMessage[] } | undefined;
      const buffer: typeof disks = {
        ...disks,
        save: (...write) => void (save = () => disks.save(...write)),
      };
      const node = mapSteps(logModule({}, null, buffer).createNode(init) as LocalNode, (step) => {
        const { events = [], out = [], timers = [] } = step;
        if (held === undefined && events.every(({ kind }) => kind !== 'accepted')) {
          save();
          return step;
        }
        held ??= { events: [], out: [] };
        if (heldBack.includes('events')) held.events.push(...events);
        if (heldBack.includes('out')) held.out.push(...out);
        return {
          events: heldBack.includes('events') ? [] : events,
          out: heldBack.includes('out') ? [] : out,
          timers: [...timers, { id: 'sync', after: 1 }],
        };
      });
      const sync = (): Effects => {
        const released = held;
        held = undefined;
        save();
        return released;
      };
      return { ...node, fire: (timer) => (timer === 'sync' ? sync() : node.fire!(timer)) };
    },
  };
}

const batching = (): NodeModule =>
  wrap(logModule(), (node) => ({
    ...mapSteps(node, (step) => step),
    propose: (value, request) => node.propose([{ value, op: request?.op ?? null }]),
  }));

const listingOps = (): NodeModule => ({
  ...mapEvents(batching(), (event) =>
    Array.isArray(event.value) && event.kind !== 'accepted'
      ? { ...event, ops: event.value.map(({ op }: { op: string }) => op) }
      : event,
  ),
  capabilities: { crash: true, timers: true, requests: true },
});

const fromFirstGap = logModule({ preparesFromFirstGap: true, beginsWithNoop: true });
const { noop: _noop, ...withoutNoop } = logModule({ beginsWithNoop: true });

test.each([
  [
    'slot-for-from',
    mapEvents(fromFirstGap, ({ from, ...event }) => ({
      ...event,
      ...(from !== undefined && { slot: from }),
    })),
    fromFirstGap,
  ],
  ['report-before-sync', syncingLater('out'), syncingLater('out', 'events')],
  ['undeclared-batch', batching(), listingOps()],
  ['undeclared-noop', withoutNoop, { ...withoutNoop, noop: null }],
])(
  'a correct node is told of %s, and conforms without it',
  { tags: 'long' },
  async (id, slipping, corrected) => {
    const { verdict, findings } = await drive(slipping, 100);
    expect(verdict).toBe('unsafe');
    expect(findings[0]!.slips).toMatchObject([{ id }]);
    expect(findings[0]!.check.slice(0, 10).join()).toContain(findings[0]!.slips![0]!.remedy);
    expect((await drive(corrected, 20)).verdict).toBe('conforms');
  },
);

test('a node that replies before its sync is offered no excuse', { tags: 'long' }, async () => {
  const { verdict, findings } = await drive(syncingLater(), 100);
  expect(verdict).toBe('unsafe');
  expect(findings[0]!.slips).toBeUndefined();
});

const PROMISE = { do: 'propose', node: 'n1', value: 'x' } as const;
const reboot = (node: string, keeps?: 'writes'): NodeAction[] => [
  { do: 'crash', node, ...(keeps && { keeps }) },
  { do: 'restart', node },
];

test.each(
  sampleOf(2, [
    ['no crash keeps its writes', [PROMISE, ...reboot('n1')], true],
    ['the next crash does', [PROMISE, ...reboot('n1', 'writes'), ...reboot('n1')], false],
    ['the crash before does', [...reboot('n1', 'writes'), PROMISE, ...reboot('n1')], false],
    ['only a later crash does', [PROMISE, ...reboot('n1'), ...reboot('n1', 'writes')], true],
    [
      'only an earlier crash does',
      [...reboot('n1', 'writes'), ...reboot('n1'), PROMISE, ...reboot('n1')],
      true,
    ],
    ["another node's crash does", [...reboot('n2', 'writes'), PROMISE, ...reboot('n1')], true],
  ]),
)('judges whether a lost promise may be misreported if %s', async (_, start, mayBeSlip) => {
  const forgetful: NodeModule = {
    capabilities: { crash: true, syncs: true, unsynced: true },
    complete: ['promise', 'accepted'],
    createNode: () => ({
      propose: (value) => ({
        events: [
          value === 'x'
            ? { kind: 'promise', ballot: 2, votes: [] }
            : { kind: 'accepted', ballot: 1, value },
        ],
      }),
      deliver: () => undefined,
      keepWrites: () => undefined,
    }),
  };
  const actions = [...start, { ...PROMISE, value: 'y' }];
  const { findings } = await driveClusterModule(forgetful, 'node', {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });
  expect(findings[0]!.rule).toBe('promise-kept');
  expect(findings[0]!.slips?.[0]?.id).toBe(mayBeSlip ? 'report-before-sync' : undefined);
});

type Report = readonly [node: string, ...events: NodeEvent[]];

/** Replays a run in which each request makes its node report the next events. */
function replayReports(reports: readonly Report[], declarations: Partial<NodeModule> = {}) {
  const module: NodeModule = {
    complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
    ...declarations,
    createNode: () => ({
      propose: (value) => ({ events: reports[Number(value)]!.slice(1) as NodeEvent[] }),
      deliver: () => undefined,
    }),
  };
  const actions = reports.map(([node], index) => ({ ...PROMISE, node, value: String(index) }));
  return driveClusterModule(module, 'node', {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });
}

const elect = (leader: string, ballot: BallotToken): Report[] => [
  [leader, { kind: 'prepare', ballot }, { kind: 'promise', ballot, votes: [] }],
  ['n3', { kind: 'promise', ballot, votes: [] }],
];
const vote = (ballot: BallotToken): NodeEvent => ({ kind: 'accepted', ballot, value: '0' });
const propose = (ballot: BallotToken): Report => [
  'n1',
  { ...vote(ballot), kind: 'accept' },
  vote(ballot),
];
const tie = (first: BallotToken, second: BallotToken): Report[] => [
  ...elect('n2', first),
  ...elect('n1', second),
  propose(second),
  ['n3', vote(second)],
];
const pack = (uuid: bigint): string => String(2n ** 128n + uuid);
const PROPOSED = [...elect('n1', 1), propose(1)];
const RECORD: NodeEvent = { kind: 'promise', ballot: 1, votes: [{ ballot: 1, value: '0' }] };
const WRITE: NodeEvent = { kind: 'promise', ballot: 1 };

test.each<[string, Partial<NodeModule>, Report[], Report[], Report[]]>(
  sampleOf(1, [
    [
      'owner-order',
      { ballots: { kind: 'pair' } },
      tie([1, 'n2'], [1, 'n1']),
      tie(pack(1n), pack(2n)),
      tie(pack(2n), pack(1n)),
    ],
    [
      'promise-before-vote',
      {},
      [...PROPOSED, ['n2', RECORD, vote(1)]],
      [...PROPOSED, ['n2', vote(1), RECORD]],
      [...elect('n1', 1), ['n2', vote(1), RECORD]],
    ],
    [
      'stored-ballot',
      {},
      [['n1', WRITE], ['n3', WRITE], ...PROPOSED],
      [['n1', WRITE], ...PROPOSED],
      [...elect('n2', 1), ['n1', { ...WRITE, ballot: 2 }], propose(2)],
    ],
  ]),
)(
  'a replay is told of %s, whose remedy spares only a correct node',
  async (id, declarations, misreported, corrected, faulty) => {
    const { findings } = await replayReports(misreported, declarations);
    expect(findings[0]!.slips).toMatchObject([{ id }]);
    expect((await replayReports(corrected)).verdict).toBe('conforms');
    expect((await replayReports(faulty)).findings).not.toEqual([]);
  },
);

test('a replay is told to open its first fast ballot', { tags: 'long' }, async () => {
  const votes = ['n1', 'n2', 'n3'].map((node): Report => [node, vote(1)]);
  const { findings } = await replayReports(votes, { profiles: ['fast'] });
  expect(findings[0]!.slips).toMatchObject([{ id: 'unopened-fast-ballot' }]);
  const opening: Report = ['n1', { kind: 'accept', ballot: 1, any: true }];
  expect((await replayReports([opening, ...votes], { profiles: ['fast'] })).verdict).toBe(
    'conforms',
  );
});
