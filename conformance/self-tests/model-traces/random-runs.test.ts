import { describe, expect, it } from 'vitest';
import counter from '../../../docs/examples/counter.js';
import epaxos from '../../../docs/examples/epaxos.js';
import paxosCommit from '../../../docs/examples/paxos-commit.js';
import paxosRetry from '../../../docs/examples/paxos-retry.js';
import paxosVariant from '../../../docs/examples/paxos-variant.js';
import viewstampedReplication from '../../../docs/examples/viewstamped-replication.js';
import { withSpare } from '../../../model/nodes/cluster.js';
import { clusterBehind, nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeGroup, NodeNetwork } from '../../../model/nodes/types.js';
import { randomBelow, randomSequence, type RandomNumbers } from '../../../src/base/random.js';
import { checkModelTrace } from '../../../src/check/node-model/check.js';
import type { ClusterProtocol } from '../../../src/check/node-model/invariants.js';
import { sampleOf, sampleSize } from '../../../src/testing/sample.js';
import { allowsNaively, type Logs } from './naive-search.js';

const SCALE = sampleSize(1, 10);

const NETWORKS: NodeNetwork[] = [
  'persistent',
  ...[0, 1, 2, 3, 4, 5, 6, 7].map((bits) => ({
    loss: (bits & 1) > 0,
    duplication: (bits & 2) > 0,
    reordering: (bits & 4) > 0,
  })),
];

const pick = <T>(random: RandomNumbers, items: readonly T[]): T =>
  items[randomBelow(random, items.length)]!;

/** With two messages and three states, equal messages and ambiguous lines are common. */
function randomModel(random: RandomNumbers, network: NodeNetwork) {
  const names = ['x', 'y'];
  const upToTwo = <T>(create: () => T): T[] =>
    Array.from({ length: randomBelow(random, 3) }, create);
  const send = () => ({ to: pick(random, names), message: randomBelow(random, 2) });
  const outcomes = Array.from({ length: 9 }, () =>
    upToTwo(() => ({ state: randomBelow(random, 3), send: upToTwo(send) })),
  );
  outcomes[6]!.push({ state: 1, send: [send()] });
  const peers: NodeGroup<number, number> = {
    names,
    initial: 0,
    receive: (state, message) => outcomes[2 * state + (message % 2)],
    steps: { tick: (state) => outcomes[6 + state] },
    restart: (state) => state % 2,
  };
  return nodeProtocol({ nodes: { peers }, network, crashes: 1, properties: [] });
}

const MODELS = [
  ['the counter', () => counter],
  ['EPaxos', () => epaxos({ separateBallots: true })],
  ['Paxos Commit', () => paxosCommit()],
  ['the Paxos variant', () => paxosVariant({ syncPromises: true })],
  ['Viewstamped Replication', () => viewstampedReplication({ truncate: false })],
  ...NETWORKS.flatMap((network) => [
    [`Paxos with retries on ${JSON.stringify(network)}`, () => paxosRetry({ network })],
    [
      `random models on ${JSON.stringify(network)}`,
      (random: RandomNumbers) => randomModel(random, network),
    ],
  ]),
] as unknown as [string, (random: RandomNumbers) => ClusterProtocol][];

function randomLogs(
  random: RandomNumbers,
  protocol: ClusterProtocol,
  length: number,
  hasStates = false,
): Logs {
  const { nodes } = clusterBehind(protocol)!;
  const logs: Logs = Object.fromEntries(nodes.map(({ name }) => [name, []]));
  let state = protocol.initial;
  for (let count = 0; count < length; count++) {
    const steps = protocol.next(state);
    if (steps.length === 0) break;
    const { action, next } = pick(random, steps);
    const { name, group, receive } = nodes.find((node) => node.name === action.node)!;
    const lines = logs[name]!;
    if (action.kind === 'crash') lines.push({ restart: true });
    if (action.kind === 'step' && receive === undefined) lines.push(...state.inboxes[name]!);
    if (action.kind === 'receive' || action.kind === 'duplicate')
      lines.push({ from: action.from, message: action.message });
    for (const { to, message } of action.sent)
      lines.push(...to.map((other) => ({ to: other, message })));
    if (hasStates && randomBelow(random, 4) === 0) lines.push({ state: next.nodes[group]![name] });
    state = next;
  }
  return logs;
}

const cut = (random: RandomNumbers, logs: Logs): Logs =>
  Object.fromEntries(
    Object.entries(logs).map(([node, lines]) => [
      node,
      lines.slice(0, randomBelow(random, lines.length + 1)),
    ]),
  );

/** Moves some sends behind the lines that follow them, as a send queue or a thread does. */
function delaySends(random: RandomNumbers, logs: Logs): void {
  for (const lines of Object.values(logs))
    for (let index = 1; index < lines.length; index++)
      if ('to' in lines[index - 1]! && randomBelow(random, 'from' in lines[index]! ? 2 : 6) === 0)
        lines.splice(index, 0, ...lines.splice(index - 1, 1));
}

function alter(random: RandomNumbers, logs: Logs): void {
  const lines = pick(
    random,
    Object.values(logs).filter(({ length }) => length > 0),
  );
  const [index, other] = [randomBelow(random, lines.length), randomBelow(random, lines.length)];
  const line = lines[index]!;
  const raised = JSON.stringify(line).replace(/(?<=:)\d/, (digit) => String(Number(digit) ^ 1));
  pick(random, [
    () => lines.splice(index, 1),
    () => lines.splice(other, 0, line),
    () => lines.splice(other, 0, ...lines.splice(index, 1)),
    () => lines.splice(index, 1, { restart: true }),
    () => lines.splice(index, 1, JSON.parse(raised) as typeof line),
  ])();
}

const check = (protocol: ClusterProtocol, logs: Logs, complete: boolean) =>
  checkModelTrace(
    protocol,
    Object.entries(logs).map(([node, lines]) => ({
      node,
      complete,
      batches: lines.map((data, index) => [{ file: node, line: index + 1, node, data }]),
    })),
  );

describe.each(MODELS)('traces of %s', (_, create) => {
  it('accepts random runs, also with each file cut at its end', { tags: 'long' }, async () => {
    for (let seed = 0; seed < 2 * SCALE; seed++) {
      const random = randomSequence(seed);
      const protocol = create(random);
      const whole = randomLogs(random, protocol, 60, seed % 2 === 1);
      for (const logs of [whole, cut(random, whole)]) {
        const { verdict } = await check(protocol, logs, logs === whole);
        const hasSend = Object.values(logs).some((lines) => lines.some((line) => 'to' in line));
        expect(hasSend ? ['conforms'] : ['conforms', 'inconclusive'], `seed ${seed}`).toContain(
          verdict,
        );
      }
    }
  });

  it('agrees with a global search on altered runs and late sends', { tags: 'long' }, async () => {
    const answers = new Set<boolean>();
    for (let seed = 0; seed < 12 * SCALE || answers.size < 2; seed++) {
      expect(seed, 'both answers occur').toBeLessThan(100 * SCALE);
      const random = randomSequence(seed);
      const protocol = { ...create(random), properties: [] };
      const logs = randomLogs(random, protocol, 9);
      if (Object.values(logs).flat().length === 0) continue;
      if (seed % 3 !== 0) delaySends(random, logs);
      if (seed % 3 !== 1) alter(random, logs);
      const isComplete = seed % 2 === 0;
      const isAllowed = allowsNaively(
        withSpare(clusterBehind(protocol)!, 10),
        protocol.initial,
        logs,
        isComplete,
      );
      const { verdict, gaps } = await check(protocol, logs, isComplete);
      const isMatched =
        verdict !== 'deviates' && gaps.every(({ kind }) => kind === 'nothing-exercised');
      expect(isMatched, `seed ${seed}: ${JSON.stringify(logs)}`).toBe(isAllowed);
      answers.add(isAllowed);
    }
  });
});

it('agrees with a global search on repeated messages in FIFO channels without loss', async () => {
  const peerOf = (node: string): string => (node === 'x' ? 'y' : 'x');
  const peers: NodeGroup<number, number> = {
    names: ['x', 'y'],
    initial: 0,
    receive: () => ({}),
    steps: {
      send: (_, { self }) => [0, 1].map((message) => ({ send: { to: peerOf(self), message } })),
    },
  };
  const protocol = nodeProtocol({
    nodes: { peers },
    network: { duplication: true },
    properties: [],
  }) as unknown as ClusterProtocol;
  const answers = new Set<boolean>();
  for (const seed of sampleOf(20, [...Array(100 * SCALE).keys()], 'repeats')) {
    const random = randomSequence(seed);
    const repeat = (message: number, least: number): number[] =>
      Array.from({ length: least + randomBelow(random, 2) }, () => message);
    const linesOf = (node: string): Logs[string] => {
      const sends = [...repeat(0, 2), ...repeat(1, 1), 0].map((message) => ({
        to: peerOf(node),
        message,
      }));
      const receives = [...repeat(0, 3), ...repeat(1, 1), ...repeat(0, 0)].map((message) => ({
        from: peerOf(node),
        message,
      }));
      const lines: Logs[string] = [sends.shift()!];
      while (sends.length > 0 && receives.length > 0)
        lines.push(pick<Logs[string]>(random, [sends, receives]).shift()!);
      return [...lines, ...sends, ...receives];
    };
    const logs = { x: linesOf('x'), y: linesOf('y') };
    const isAllowed = allowsNaively(clusterBehind(protocol)!, protocol.initial, logs, true);
    expect((await check(protocol, logs, true)).verdict, `seed ${seed}`).toBe(
      isAllowed ? 'conforms' : 'deviates',
    );
    answers.add(isAllowed);
  }
  expect(answers.size).toBe(2);
});
