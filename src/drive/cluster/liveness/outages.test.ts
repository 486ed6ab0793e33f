import { describe, expect, test } from 'vitest';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { Layout } from '../declarations/layout.js';
import { OwnValues } from '../recording/own-values.js';
import type { TraceRecorder } from '../recording/trace-recorder.js';
import type { DrivenCluster } from '../run/cluster.js';
import { Membership } from '../run/membership.js';
import {
  actionsBeforeOutage,
  findLeader,
  firstClientOf,
  listOutages,
  stallCounts,
} from './outages.js';

const NODES = ['n1', 'n2', 'n3'];

function clusterOf(events: object[], fields: object = {}, header = {}): DrivenCluster {
  const { nodes = NODES, hello } = fields as { nodes?: string[]; hello?: HelloAnswer };
  const layout = new Layout(hello ?? ({} as HelloAnswer), nodes);
  const profile = driveProfileOf({ profiles: ['multi'] });
  const recorder = { events, profile, header, ownValues: new OwnValues() };
  const cluster = {
    nodes,
    layout,
    profile,
    recorder,
    membership: new Membership(
      recorder as unknown as Pick<TraceRecorder, 'events' | 'header' | 'profile'>,
      hello === undefined ? NODES : layout.acceptors,
      hello?.quorums,
    ),
    completeKinds: ['accepted', 'decided'],
    commandNames: ['add'],
    knowsMembers: true,
    takenCommands: [],
    ...fields,
  };
  return cluster as unknown as DrivenCluster;
}

const PHASE = { needsMembers: false, finishedChanges: 0 };

const isBinding = (down: string[], ...run: Parameters<typeof clusterOf>): boolean =>
  stallCounts(clusterOf(...run), { ...PHASE, down, sudden: true });

const served = (slot: number, nodes = NODES): object[] => [
  { at: 'n1', kind: 'propose', value: slot },
  ...nodes.map((at) => ({ at, kind: 'decided', slot, value: slot })),
];
const RESTART = { at: 'n2', kind: 'restart' };

test('a majority must make progress, unless the members are unknown', () => {
  expect(isBinding(['n3'], [])).toBe(true);
  expect(isBinding(['n2', 'n3'], [])).toBe(false);
  expect(isBinding(['n3'], [], { knowsMembers: false })).toBe(false);
});

test('a restarted node counts once it has voted', () => {
  expect(isBinding(['n3'], [RESTART, ...served(1)])).toBe(false);
  expect(isBinding(['n2'], [RESTART])).toBe(true);
  expect(isBinding(['n3'], [RESTART, { at: 'n2', kind: 'accepted' }])).toBe(true);
});

test('without votes, a restarted node counts once it has learned a later request', () => {
  const fields = { completeKinds: ['decided'] };
  expect(isBinding(['n3'], [RESTART, ...served(1)], fields)).toBe(true);
  expect(isBinding(['n3'], [RESTART, ...served(1, ['n1', 'n3'])], fields)).toBe(false);
});

test('after a command, a node counts once it has learned two later requests', () => {
  const fields = { lastCommandEventCount: 0 };
  const events = [...served(1), ...served(2, ['n1', 'n2'])];
  expect(isBinding(['n3'], served(1), fields)).toBe(false);
  expect(isBinding(['n3'], events, fields)).toBe(true);
  expect(isBinding(['n1'], events, fields)).toBe(false);
});

test('a change is unfinished until its first slot is decided', () => {
  const change = { at: 'n1', kind: 'configure', epoch: 1, from: 3, members: ['n1', 'n2'] };
  const events = [change, ...served(1), ...served(2)];
  expect(isBinding(['n3'], events)).toBe(false);
  expect(isBinding(['n3'], [...events, ...served(3)])).toBe(true);
  expect(isBinding(['n3'], [...events, ...served(3)], { commandNames: [] })).toBe(false);
});

const changeTo = (members: string[], nodes = members): object[] =>
  nodes.map((at) => ({ at, kind: 'configure', epoch: 1, from: 1, members }));

test('requests before a change do not show that a node knows of it', () =>
  expect(isBinding(['n3'], [...served(1), ...served(2), ...changeTo(['n1', 'n2'])])).toBe(false));

test('a crashed node does not count', () =>
  expect(isBinding(['n3'], [{ at: 'n2', kind: 'crash' }])).toBe(false));

test('Fast Paxos may need a fast quorum', () => {
  const fastQuorums = { kind: 'flexible', phase1: 2, phase2: 3 };
  expect(isBinding(['n3'], [], {}, { fastQuorums })).toBe(false);
});

test('a prepared outage needs a quorum of members that know of the last change', () => {
  const counts = (down: string[], finishedChanges: number, nodes?: string[], fields = {}) =>
    stallCounts(clusterOf(changeTo(['n1', 'n2'], nodes), fields), {
      ...PHASE,
      down,
      finishedChanges,
    });
  expect(counts(['n3'], 1)).toBe(true);
  expect(counts(['n2'], 1)).toBe(false);
  expect(counts(['n3'], 0)).toBe(false);
  expect(counts(['n3'], 1, ['n1'])).toBe(false);
  expect(counts(['n2'], 0, ['n1'], { commandNames: [] })).toBe(true);
});

test('a hidden change excuses every stall but that of the whole cluster', () => {
  const fields = {
    takenCommands: ['add'],
    lastCommandEventCount: 0,
    performedActions: [{ do: 'operate' }],
  };
  const hiding = clusterOf([], { ...fields, cutSteps: { mayHide: () => true } });
  const reporting = clusterOf([], { ...fields, cutSteps: { mayHide: () => false } });
  expect(stallCounts(hiding, PHASE)).toBe(true);
  for (const phase of [{ needsMembers: true }, { down: ['n3'] }]) {
    expect(stallCounts(hiding, { ...PHASE, ...phase })).toBe(false);
    expect(stallCounts(reporting, { ...PHASE, ...phase })).toBe(true);
  }
});

test.each([{ do: 'crash' }, { do: 'fire', crashBeforeSync: 1 }])(
  '%j precedes a prepared outage only with a change',
  (crash) => {
    const performedActions = [{ do: 'fire' }, { do: 'operate' }, crash, { do: 'restart' }];
    const fields = { performedActions, takenCommands: ['add'] };
    expect(actionsBeforeOutage(clusterOf([], fields), 1)).toHaveLength(1);
    expect(actionsBeforeOutage(clusterOf([], fields), 4)).toHaveLength(2);
    expect(actionsBeforeOutage(clusterOf(changeTo(['n1']), fields), 1)).toHaveLength(4);
  },
);

test('outages are the largest minorities of the members, if possible wanted ones', () => {
  const nodes = [...NODES, 'n4', 'n5'];
  const withSpares = clusterOf([], { nodes });
  expect(listOutages(withSpares, () => false)).toEqual([['n1'], ['n2'], ['n3']]);
  expect(listOutages(withSpares, (down) => down.includes('n2'))).toEqual([['n2']]);
  expect(listOutages(clusterOf(changeTo(nodes), { nodes }), () => true)).toHaveLength(10);
});

test('the leader is the last proposer, or else the busiest sender', () => {
  const performedActions = ['n1', 'n3', 'n3'].map((from) => ({ do: 'deliver', from }));
  const proposals = ['n1', 'n2'].map((at) => ({ at, kind: 'accept' }));
  expect(findLeader(clusterOf(proposals, { performedActions }))).toBe('n2');
  expect(findLeader(clusterOf([], { performedActions }))).toBe('n3');
});

test('one informed node with no doubtful crash since the first command shows the members', () => {
  const events = [...served(1), ...served(2, ['n1', 'n2'])];
  const afterCrashes = (crashed: string[], step: number) =>
    isBinding(['n3'], events, {
      takenCommands: ['add'],
      lastCommandEventCount: 0,
      performedActions: [{ do: 'crash' }, { do: 'operate' }, { do: 'crash' }],
      cutSteps: {
        mayHide: (_: string, node: string, first: number) =>
          crashed.includes(node) && step >= first,
      },
    });
  expect(afterCrashes(['n1', 'n2'], 2)).toBe(false);
  expect(afterCrashes(['n1', 'n3'], 2)).toBe(true);
  expect(afterCrashes(NODES, 0)).toBe(true);
});

test('requests before a command do not show that a node has got past it', () => {
  const events = [...served(1), ...served(2)];
  expect(isBinding(['n3'], events, { lastCommandEventCount: events.length })).toBe(false);
});

test('without slots, only a vote shows that a node has recovered', () => {
  const profile = { ...driveProfileOf({ profiles: ['multi'] }), hasSlots: false };
  expect(isBinding(['n3'], [RESTART, ...served(1)], { profile, completeKinds: [] })).toBe(false);
});

test('no crash precedes a prepared outage after a change that no command has caused', () => {
  const cluster = clusterOf(changeTo(['n1']), { performedActions: [{ do: 'crash' }] });
  expect(actionsBeforeOutage(cluster, 1)).toEqual([]);
});

describe('with separate roles', () => {
  const nodeRoles = {
    p1: ['leader'],
    p2: ['leader'],
    a1: ['acceptor'],
    a2: ['acceptor'],
    a3: ['acceptor'],
    l1: ['learner'],
  };
  const fields = { nodes: Object.keys(nodeRoles), hello: { nodeRoles }, commandNames: [] };

  test('an outage takes one of three acceptors, at most one of two leaders, and no only learner', () => {
    const outages = listOutages(clusterOf([], fields), () => true).map((down) => down.join(' '));
    const expected = ['', 'p1 ', 'p2 '].flatMap((leader) =>
      ['a1', 'a2', 'a3'].map((acceptor) => leader + acceptor),
    );
    expect(outages.sort()).toEqual(expected.sort());
  });

  test.each([
    [['p1', 'a1'], [], true],
    [['p1', 'p2'], [], false],
    [['l1'], [], false],
    [['a1', 'a2'], [], false],
    [['p1', 'a1'], [{ at: 'p2', kind: 'restart' }], true],
    [['p1', 'a1'], [{ at: 'a2', kind: 'restart' }], false],
  ])('a stall without %j, after %j, counts: %s', (down, events, counts) => {
    expect(isBinding(down, events, fields)).toBe(counts);
  });

  test('a check first asks a reachable node that takes requests', () => {
    const cluster = clusterOf([], fields);
    expect(firstClientOf(cluster, { node: 'p2' })).toBe('p2');
    expect(['p1', 'p2']).toContain(firstClientOf(cluster, { node: 'a1' }));
    for (const node of ['a1', 'a2', 'p2'])
      expect(firstClientOf(cluster, { node, down: ['p2'] })).toBe('p1');
  });
});

test('without roles, a node that is in no declared quorum is never cut off', () => {
  const pairs = [
    ['n2', 'n3'],
    ['n2', 'n4'],
    ['n3', 'n4'],
  ];
  const quorums = { kind: 'sets', phase1: pairs, phase2: pairs };
  const fields = { nodes: [...NODES, 'n4'], hello: { quorums }, commandNames: [] };
  expect(listOutages(clusterOf([], fields), () => true)).toEqual([['n2'], ['n3'], ['n4']]);
  for (const sudden of [true, undefined] as const) {
    const counts = (down: string[]) =>
      stallCounts(clusterOf([], fields), { ...PHASE, down, ...(sudden && { sudden }) });
    expect([counts(['n1']), counts(['n2'])]).toEqual([false, true]);
  }
});
