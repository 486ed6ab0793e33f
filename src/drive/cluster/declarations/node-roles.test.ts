import { describe, expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import {
  createThreeNodeHarness,
  withoutSearchForHarm,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import {
  type NodeRoles,
  LAYOUTS,
  separateRoles,
} from '../../../../conformance/subjects/separate-roles.js';
import type { Schedule } from '../../../schedule/schedule.js';
import type { HelloAnswer, InitCommand } from '../../../trace/wire/wire.js';
import type { Connection } from '../../adapter/connection.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { describeClusterReport } from '../report/report-text.js';
import { openHosts } from '../run/hosts.js';
import { createPlainNetwork } from '../scripts/plain-network.js';
import { Waves } from '../simulation/policies/waves.js';
import { Layout } from './layout.js';

const SHORT = { schedules: 1, runs: 0, shrinkRuns: 0 };
const TEXTBOOK = separateRoles({ profile: 'synod', nodeRoles: LAYOUTS.textbook });
const PAIR: NodeRoles = { p1: ['leader'], a1: ['acceptor'] };

const drive = (module: NodeModule, options: DriveClusterOptions = {}) =>
  driveClusterModule(module, 'nodes', { ...SHORT, ...options });

const many = (count: number, role: string): object =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${role}${index}`, [role]]));

describe('a declaration is refused', () => {
  test.each([
    [
      'with a name that is no word',
      { nodeRoles: { ...PAIR, '../x': ['learner'] } },
      'invalid node name "../x"',
    ],
    [
      'with a number for a name',
      { nodeRoles: { ...PAIR, 1: ['learner'] } },
      'invalid node name "1"',
    ],
    ['with names that differ in case', { nodeRoles: { ...PAIR, P1: ['leader'] } }, 'only in case'],
    ['without a leader', { nodeRoles: { a1: ['acceptor'] } }, 'no leader'],
    ['without an acceptor', { nodeRoles: { p1: ['leader'] } }, 'no acceptor'],
    ['with an unknown role', { nodeRoles: { ...PAIR, p2: ['proposer'] } }, 'leader'],
    [
      'with eight acceptors',
      { nodeRoles: { ...PAIR, ...many(7, 'acceptor') } },
      '9 nodes with 8 acceptors',
    ],
    [
      'with thirteen nodes',
      { nodeRoles: { ...PAIR, ...many(11, 'learner') } },
      '13 nodes with 1 acceptor',
    ],
    ['with whole logs', { profiles: ['whole-log'] }, '"nodeRoles" and the profile "whole-log"'],
    ['with operator commands', { commands: ['add'] }, '"nodeRoles" and operator "commands"'],
    ['with spares', { spares: 1 }, '"nodeRoles" and "spares"'],
    [
      'with quorums of other nodes than the acceptors',
      { quorums: { kind: 'flexible', phase1: 4, phase2: 4 } },
      'quorums are invalid for the "nodeRoles"',
    ],
  ])('%s', async (_, fields, text) => {
    await expect(drive({ ...TEXTBOOK, ...fields } as NodeModule)).rejects.toThrow(text);
  });
});

describe('the declaration fixes the size', () => {
  test.each([undefined, 7])('with --nodes %s, and a pass says so', async (nodes) => {
    const report = await drive(TEXTBOOK, { ...(nodes && { nodes }), runs: 2 });
    expect([report.verdict, report.bounds.nodes, report.bounds.halves]).toEqual([
      'conforms',
      7,
      undefined,
    ]);
    expect(report.notChecked.join()).toMatch(/other cluster sizes.*"nodeRoles"/);
  });

  test('another --nodes is an error', async () => {
    await expect(drive(TEXTBOOK, { nodes: 3 })).rejects.toThrow(
      '"nodeRoles" lists 7 nodes, but --nodes is 3',
    );
  });

  const schedule: Schedule = {
    format: 'paxcheck-schedule',
    version: 1,
    nodes: 2,
    seed: 1,
    actions: [],
  };
  test.each([
    [undefined, 'the nodes n1, n2, but'],
    [['a1', 'p1'], 'the nodes a1, p1, but'],
  ])('a schedule with the names %j is not replayed', async (names, text) => {
    const module = separateRoles({ profile: 'synod', nodeRoles: PAIR });
    await expect(
      drive(module, { replay: { ...schedule, ...(names && { names }) } }),
    ).rejects.toThrow(text);
  });
});

test('the leaders own the pair ballots', async () => {
  const owners = new Set<string>();
  const createNode = (init: InitCommand) => {
    owners.add(JSON.stringify(init.ballots));
    return { propose: () => undefined, deliver: () => undefined };
  };
  await drive({ nodeRoles: LAYOUTS.textbook, ballots: { kind: 'pair' }, createNode });
  expect([...owners]).toEqual(['{"kind":"pair","owners":["p1","p2"]}']);
});

test.each([
  [{ kind: 'decided', value: 'x' }, 'needs the role "learner", but p1 has only "leader"'],
  [
    { kind: 'promise', ballot: 1, votes: [] },
    'needs the role "acceptor", but p1 has only "leader"',
  ],
  [{ kind: 'state', promised: 1 }, 'needs the role "acceptor", but p1 has only "leader"'],
])('a leader that reports %j is told of both roles', async (event, text) => {
  const createNode = () => ({
    propose: () => ({ events: [{ ...event }] }),
    deliver: () => undefined,
  });
  await expect(drive({ nodeRoles: PAIR, createNode })).rejects.toThrow(text);
});

describe('an adapter with one process for each node', () => {
  function open(rolesAt: (start: number) => NodeRoles) {
    const started: string[] = [];
    const connect = (node: string) =>
      ({
        start: () =>
          Promise.resolve({
            roles: ['node'],
            nodeRoles: rolesAt(started.push(node)),
          } as unknown as HelloAnswer),
        close: () => Promise.resolve(),
      }) as Connection;
    return openHosts(['n1', 'n2', 'n3'], connect).then(() => started);
  }

  test('is started again under the declared names', async () => {
    expect(await open(() => PAIR)).toEqual(['n1', 'p1', 'a1']);
  });

  test('must not change their order', async () => {
    const reversed = Object.fromEntries(Object.entries(PAIR).reverse());
    await expect(open((start) => (start % 2 === 1 ? PAIR : reversed))).rejects.toThrow(
      'declares p1, a1 in "nodeRoles", but at its next start a1, p1',
    );
  });
});

describe('nodes that do not declare their roles', () => {
  const ROLES: NodeRoles = {
    n1: ['leader', 'learner'],
    n2: ['leader', 'learner'],
    n3: ['acceptor'],
    n4: ['acceptor'],
    n5: ['acceptor'],
  };
  const declared = separateRoles({ profile: 'synod', nodeRoles: ROLES });
  const { nodeRoles: _, ...undeclared } = declared;

  test('are first told who voted and what to declare, which helps', { tags: 'long' }, async () => {
    const report = await drive(undeclared, { nodes: 5, shrinkRuns: 30 });
    const hints = describeClusterReport(report).filter((line) => line.includes('Hint'));
    expect(hints).toEqual([
      expect.stringMatching(/only n3, n4 and n5 ever voted.*export nodeRoles/),
    ]);
    expect(describeClusterReport(report)[2]).toBe(hints[0]);
    expect(report.findings[0]!.slips).toBeUndefined();
    expect((await drive(declared, { runs: 2 })).verdict).toBe('conforms');
  });
});

test.each([3, 5])(
  '%i whole nodes that omit their own votes are told of that, and not of roles',
  async (nodes) => {
    const whole = nodeModule('right');
    const createNode: NodeModule['createNode'] = async (init) => {
      const node = await whole.createNode(init);
      const ownBallots = new Set<unknown>();
      const omitOwn = (effects: Effects): Effects => {
        if (effects === undefined || 'skip' in effects) return effects;
        const { events = [] } = effects;
        for (const { kind, ballot } of events) if (kind === 'prepare') ownBallots.add(ballot);
        const isOwn = ({ kind, ballot }: (typeof events)[number]): boolean =>
          (kind === 'promise' || kind === 'accepted') && ownBallots.has(ballot);
        return { ...effects, events: events.filter((event) => !isOwn(event)) };
      };
      return {
        propose: async (value) => omitOwn(await node.propose(value)),
        deliver: async (message, from) => omitOwn(await node.deliver(message, from)),
        fire: async (timer) => omitOwn(await node.fire!(timer)),
      };
    };
    const capabilities = { crash: true };
    const report = await drive(
      { ...whole, capabilities, createNode },
      { nodes, runs: 1, ...withoutSearchForHarm() },
    );
    expect(report.undeclaredRoles).toBeUndefined();
    expect(report.findings[0]!.slips![0]!.id).toBe('unreported-own-promise');
  },
);

test.each([
  [['l1'], true],
  [['a1'], false],
])('a stall without %j is told that other roles have outages too: %s', async (down, isTold) => {
  const createNode = () => ({ propose: () => undefined, deliver: () => undefined });
  const names = Object.keys(LAYOUTS.textbook);
  const replay: Schedule = {
    format: 'paxcheck-schedule',
    version: 1,
    nodes: names.length,
    names,
    seed: 1,
    actions: [{ do: 'quiet', node: 'p1', steps: 5, down }],
  };
  const { findings, next } = await drive({ nodeRoles: LAYOUTS.textbook, createNode }, { replay });
  expect(findings[0]!.rule).toBe('stuck');
  expect(next.join().includes('distinguished learner')).toBe(isTold);
});

/** Every message goes to the node `relay`, which passes it on. */
function throughRelay(module: NodeModule): NodeModule {
  type Wrapped = { from: string; to: string; message: never };
  return {
    ...module,
    async createNode(init) {
      if (init.node === 'relay')
        return {
          propose: () => undefined,
          deliver: (wrapped: Wrapped) => ({ out: [{ to: wrapped.to, message: wrapped }] }),
          fire: () => undefined,
        };
      const node = await module.createNode(init);
      async function wrap(step: Effects | Promise<Effects>): Promise<Effects> {
        const effects = (await step) as { out?: { to: string }[] } | undefined;
        const out = effects?.out?.map((sent) => ({
          to: 'relay',
          message: { ...sent, from: init.node },
        }));
        return { ...effects, out: out ?? [] };
      }
      return {
        start: () => wrap(node.start?.()),
        propose: (value) => wrap(node.propose(value)),
        deliver: ({ message, from }: Wrapped) => wrap(node.deliver(message, from)),
        fire: (timer) => wrap(node.fire?.(timer)),
      };
    },
  };
}

test('a group decides through a relay, which all groups share', async () => {
  const nodeRoles: NodeRoles = { ...LAYOUTS.textbook, relay: [] };
  const module = throughRelay(separateRoles({ profile: 'synod', nodeRoles }));
  const harness = await createThreeNodeHarness(module, { nodes: Object.keys(nodeRoles).length });
  const network = createPlainNetwork(harness, await harness.createCluster());
  const waves = new Waves(network);
  await network.perform({ do: 'propose', node: 'p1', value: 'x' });
  await waves.spread(['p1', 'a1', 'a2'], 20);
  expect(network.cluster.recorder.events.some(({ kind }) => kind === 'decided')).toBe(true);
});

test('a node without a role, such as a relay, is accepted, and needed in every outage', async () => {
  const nodeRoles: NodeRoles = { ...LAYOUTS.textbook, relay: [] };
  const layout = new Layout({ nodeRoles } as HelloAnswer, Object.keys(nodeRoles));
  expect([layout.worksWithout(['a1']), layout.worksWithout(['a1', 'relay'])]).toEqual([
    true,
    false,
  ]);
  const report = await drive(separateRoles({ profile: 'synod', nodeRoles }), { runs: 2 });
  expect(report.verdict).toBe('conforms');
});
