// The nodes here answer from a table, in the two forms of `wire` that the layers send.

import { describe, expect, test, vi } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { ClusterHarness } from '../harness/harness.js';
import type { TcpView } from '../run/cluster.js';
import { createPlainNetwork } from '../scripts/plain-network.js';
import { runClusterSuite } from '../search/search.js';
import { shapeIn } from './message-shape.js';
import type { NodeStep } from './network.js';
import { numberRun } from './run-id.js';
import { simulateRun } from './simulator.js';

const PYTHON = {
  connect: { tcp: 'connect', connection: '0.1', dials: true, first: 0, segments: [] },
  accept: { tcp: 'accept', connection: '0.1', dials: false },
  write: (first: number, dials = true) => ({
    ...{ tcp: 'data', connection: '0.1', dials, first },
    segments: [['', 'eA==']],
  }),
  close: { tcp: 'data', connection: '0.1', dials: true, first: 2, segments: [['close']] },
};

const GO = {
  connect: { connection: [0, 1], fromDialer: true, to: {}, parts: [{}], wantsAnswer: true },
  accept: { connection: [0, 1], received: 1 },
  write: (first: number, fromDialer = true) => ({
    ...{ connection: [0, 1], fromDialer, first: first + 1 },
    parts: [{ data: 'eA==' }],
  }),
  close: { connection: [0, 1], fromDialer: true, first: 3, parts: [{ end: 'close' }] },
};

describe.each([
  ['Python', PYTHON],
  ['Go', GO],
])("with %s's segments", (_, { connect, accept, write, close }) => {
  const WIRES: Record<string, object> = {
    connect,
    accept,
    prepare: write(0),
    promise: write(0, false),
    propose: write(1),
    'prepare again': write(0),
    close,
    probe: accept,
    datagram: { udp: 'eA==' },
  };
  const ANSWERS: Record<string, string> = {
    connect: 'accept',
    accept: 'prepare',
    prepare: 'promise',
    probe: 'probe',
  };

  async function start(view: TcpView = 'writes') {
    const received: string[] = [];
    const send = (to: string, type?: string): Effects =>
      type === undefined
        ? undefined
        : { out: [{ to, message: { type, wire: WIRES[type] ?? {} } }] };
    const module: NodeModule = {
      capabilities: { sockets: true, crash: true },
      createNode: () => ({
        propose: (type) => send('n2', type as string),
        deliver({ type }: { type: string }, from) {
          received.push(type);
          return send(from, ANSWERS[type]);
        },
      }),
    };
    const harness = await createThreeNodeHarness(module, { quietSteps: 0 });
    const cluster = await harness.createCluster();
    cluster.tcpView = view;
    const network = createPlainNetwork(harness, cluster);
    const steps: NodeStep[] = [];
    network.onStep((step) => steps.push(step));
    const lastSent = () => steps.at(-1)!.sent;
    const typesSent = () => lastSent().map(({ message }) => shapeIn(cluster, message));
    async function make(type: string) {
      await network.request('n1', { value: type });
      return lastSent()[0]!;
    }
    return { harness, cluster, network, received, typesSent, make };
  }

  test('a step passes the handshake, and shows only the write', async () => {
    const { make, received, typesSent } = await start();
    await make('connect');
    expect([received, typesSent()]).toEqual([['connect', 'accept'], ['prepare']]);
  });

  test('endless upkeep does not keep a step from ending', async () => {
    const { make, received } = await start();
    await make('probe');
    expect(received.length).toBeGreaterThan(20);
    expect(received.length).toBeLessThan(500);
  });

  test('a raw run shows every segment', async () => {
    const { make, received, typesSent } = await start('segments');
    await make('connect');
    expect([received, typesSent()]).toEqual([[], ['connect']]);
  });

  test('a connect that stands for a call is held, and then answered like its write', async () => {
    const { make, network, received, typesSent } = await start('calls');
    const call = await make('connect');
    await make('connect');
    expect([received, typesSent()]).toEqual([[], []]);
    await network.deliver(call);
    expect([received, typesSent()]).toEqual([['connect', 'accept', 'prepare'], ['promise']]);
  });

  test.each(['crashed', 'paused', 'cut off'])('upkeep for a %s node is lost', async (state) => {
    const { make, network, cluster, received } = await start();
    if (state === 'crashed') await network.perform({ do: 'crash', node: 'n2' });
    else if (state === 'paused') network.pausedNodes.add('n2');
    else await cluster.apply({ do: 'partition', groups: [['n1'], ['n2', 'n3']] });
    await make('connect');
    expect([received, cluster.inFlightCount]).toEqual([[], 0]);
  });

  test('a resent write is lost while the original is held, and passes once that is lost', async () => {
    const { make, network, received } = await start();
    const original = await make('prepare');
    await make('prepare again');
    expect(received).toEqual([]);
    network.drop(original);
    await make('prepare again');
    expect(received).toEqual(['prepare again']);
  });

  test('a close passes right after the last held write of its connection', async () => {
    const { make, network, received } = await start();
    const [first, second] = [await make('prepare'), await make('propose')];
    await make('close');
    await network.deliver(first);
    expect(received).toEqual(['prepare']);
    await network.deliver(second);
    expect(received).toEqual(['prepare', 'propose', 'close']);
  });

  test('a write arrives after the earlier ones of its connection', async () => {
    const { make, network, received } = await start();
    await make('prepare');
    await network.deliver(await make('propose'));
    expect(received).toEqual(['prepare', 'propose']);
  });

  test('only a datagram can be repeated', async () => {
    const { make, network } = await start();
    expect([network.copy(await make('datagram')), network.mayRepeat]).toEqual([
      expect.anything(),
      true,
    ]);
    expect([network.copy(await make('prepare')), network.mayRepeat]).toEqual([undefined, false]);
  });

  test('timed runs are raw, and other runs see writes or calls', async () => {
    const { harness } = await start();
    async function viewsOf(id: Parameters<typeof numberRun>[0]): Promise<Set<unknown>> {
      const views = new Set<unknown>();
      for (let index = 0; index < 10; index++) {
        const run = await simulateRun(
          harness,
          { runs: 1, sizes: [3] },
          numberRun({ ...id, index }),
        );
        views.add(run.cluster.tcpView);
      }
      return views;
    }
    expect(await viewsOf({ kind: 'timed' })).toEqual(new Set(['segments']));
    expect(await viewsOf({ kind: 'ballots' })).toEqual(new Set(['writes', 'calls']));
    expect((await harness.createCluster()).tcpView).toBe('writes');
  });

  test('the probes before a single run see writes', async () => {
    const { harness } = await start();
    const created = vi.spyOn(ClusterHarness.prototype, 'createCluster');
    await runClusterSuite(harness.hosts, harness.disks, {
      run: numberRun(),
      quietSteps: 0,
      actions: 1,
      shrinkRuns: 0,
    });
    const { tcpView } = (await created.mock.results[0]!.value) as { tcpView?: TcpView };
    created.mockRestore();
    expect(tcpView).toBe('writes');
  });
});
