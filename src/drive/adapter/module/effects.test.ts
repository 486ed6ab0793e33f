import { expect, test } from 'vitest';
import type { NodeRequest } from '../connection.js';
import {
  type Effects,
  type LocalNodeInit,
  type NodeModule,
  LocalClusterConnection,
} from './node.js';

const DELIVERY: NodeRequest = { command: 'deliver', from: 'n1', message: { list: [1] } };

const init = (connection: LocalClusterConnection, node: string, dir: string): Promise<unknown> =>
  connection.call({
    command: 'init',
    node,
    nodes: ['n1', 'n2'],
    role: 'node',
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    dir,
    seed: 1,
  });

async function connect(deliver: (message: unknown) => unknown): Promise<LocalClusterConnection> {
  const module: NodeModule = {
    createNode: () => ({
      propose: () => undefined,
      deliver: (message) => deliver(message) as Effects,
    }),
  };
  const connection = new LocalClusterConnection(module, 'the module');
  await init(connection, 'n1', 'disk');
  return connection;
}

const outcomeOf = (answer: unknown): Promise<unknown> =>
  Promise.resolve(answer).catch((error: unknown) => (error as Error).message.split('\n')[0]);

const ITEMS = {
  out: [
    ...[{}, null, { a: undefined }, undefined, 1n, () => 1].map((message) => ({
      to: 'n1',
      message,
    })),
    ...['n9', '', 1].map((to) => ({ to, message: 1 })),
    { to: 'n1', message: 1, extra: 1 },
  ],
  events: [
    { kind: 'trim', upto: 1 },
    { kind: 1 },
    {},
    { kind: 'a', at: 'n1' },
    { kind: 'a', at: 1 },
  ],
  timers: [
    ...[undefined, 0, 1.5, -1, NaN, Infinity, '1'].map((after) => ({ id: 't', after })),
    ...['', 'x'.repeat(128), 'x'.repeat(129), 1].map((id) => ({ id })),
    { id: 't', extra: 1 },
  ],
};
const EFFECTS: unknown[] = [
  ...[undefined, null, 1, [], {}, { extra: [] }, { skip: { reason: 'busy' } }],
  { out: [DELIVERY, DELIVERY, 1, DELIVERY].map((message) => ({ to: 'n1', message })) },
  Promise.resolve({ timers: [{ id: 't' }] }),
  ...Object.entries(ITEMS).flatMap(([field, items]) =>
    [undefined, null, [], [null], [[]], ...items.map((item) => [item])].map((list) => ({
      [field]: list,
    })),
  ),
];

test('a direct call gives the same answer or error as a command', async () => {
  const fail = (): never => {
    throw new Error('broken');
  };
  for (const deliver of [fail, ...EFFECTS.map((effects) => () => effects)])
    expect(await outcomeOf((await connect(deliver)).callNode('n1', DELIVERY))).toEqual(
      await outcomeOf((await connect(deliver)).call({ ...DELIVERY, node: 'n1' })),
    );
});

test('a node may mutate the messages and events that it received and returned', async () => {
  let list: number[] = [];
  const connection = await connect((message) => {
    ({ list } = message as { list: number[] });
    list.push(2);
    return { out: [{ to: 'n1', message }], events: [{ kind: 'decided', value: list }] };
  });
  const answer = connection.callNode('n1', DELIVERY);
  list.push(3);
  expect(answer).toMatchObject({
    out: [{ message: { list: [1, 2] } }],
    events: [{ value: [1, 2] }],
  });
  expect(DELIVERY).toMatchObject({ message: { list: [1] } });
});

test('init.memory survives a crash, and is new for each node and run', async () => {
  const startCounts: number[] = [];
  const createNode = ({ memory = {} }: LocalNodeInit) => {
    startCounts.push((memory.starts = Number(memory.starts ?? 0) + 1));
    return { propose: () => undefined, deliver: () => undefined };
  };
  const connection = new LocalClusterConnection({ createNode }, 'the module');
  await init(connection, 'n1', 'run-1/n1');
  await init(connection, 'n2', 'run-1/n2');
  await connection.call({ command: 'crash', node: 'n1' });
  await init(connection, 'n1', 'run-1/n1');
  await init(connection, 'n1', 'run-2/n1');
  expect(startCounts).toEqual([1, 1, 2, 1]);
});
