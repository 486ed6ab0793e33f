/**
 * Measures the latency and throughput of the router for Maelstrom nodes, with real processes and
 * the message log file. See README.md.
 */

import { join } from 'node:path';
import { count } from '../../base/base.js';
import { createTemporaryDisks } from '../../drive/adapter/temp-folder.js';
import { MessageLog } from '../../drive/maelstrom/network/message-log.js';
import { createNetwork } from '../../drive/maelstrom/network/network.js';
import type { Network } from '../../drive/maelstrom/network/types.js';
import { cpuSeconds } from './machine.js';
import { print } from './script.js';

const NODE_COUNT = 5;
const TIMEOUT_MS = 120_000;
const MAX_MEDIAN_LATENCY_MS = 1;
const MIN_MESSAGES_PER_SECOND = 20_000;

/**
 * A node that passes tokens around a ring, with one write per message. A token carries the time of
 * its last send, which the receiver can compare because `hrtime` is the same in all processes.
 */
const RING_NODE = `
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
const latenciesMs = [];
let self, next;
const send = (dest, body) => process.stdout.write(JSON.stringify({ src: self, dest, body }) + '\\n');

require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'init') {
    self = body.node_id;
    next = body.node_ids[(body.node_ids.indexOf(self) + 1) % body.node_ids.length];
    send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  } else if (body.type === 'latencies') {
    send(src, { type: 'latencies_ok', in_reply_to: body.msg_id, latenciesMs });
  } else {
    if (body.isTimed && body.sentAtMs) latenciesMs.push(nowMs() - body.sentAtMs);
    if (body.hops === 0) send(body.client, { type: 'token_ok', in_reply_to: body.msg_id });
    else send(next, { client: src, ...body, hops: body.hops - 1, sentAtMs: nowMs() });
  }
});`;

async function ask(network: Network, node: string, body: Record<string, unknown>) {
  const reply = await network.call('c1', node, body, TIMEOUT_MS);
  if (reply === undefined) throw network.failure ?? new Error(`${node} did not answer`);
  return reply.body;
}

/** Returns true if the goal is met. The time includes both pipes and both nodes' JSON handling. */
async function measureLatency(network: Network): Promise<boolean> {
  await ask(network, 'n0', { type: 'token', hops: 5000, isTimed: true });
  const latenciesMs: number[] = [];
  for (const node of network.nodeIds)
    latenciesMs.push(
      ...((await ask(network, node, { type: 'latencies' })).latenciesMs as number[]),
    );
  latenciesMs.sort((a, b) => a - b);
  const percentile = (share: number): number =>
    latenciesMs[Math.floor(latenciesMs.length * share)]!;
  print(
    `node to node, one message in flight: median ${percentile(0.5).toFixed(2)} ms, ` +
      `99th percentile ${percentile(0.99).toFixed(2)} ms`,
  );
  return percentile(0.5) < MAX_MEDIAN_LATENCY_MS;
}

/** Returns true if the goal is met. */
async function measureThroughput(network: Network): Promise<boolean> {
  const [tokenCount, hops] = [500, 600];
  const [startMs, startCpuSeconds] = [performance.now(), cpuSeconds()];
  await Promise.all(
    Array.from({ length: tokenCount }, (_, index) =>
      ask(network, network.nodeIds[index % NODE_COUNT]!, { type: 'token', hops }),
    ),
  );
  const perSecond = (tokenCount * hops) / ((performance.now() - startMs) / 1000);
  const perCpuSecond = (tokenCount * hops) / (cpuSeconds() - startCpuSeconds);
  print(
    `${tokenCount} messages in flight: ${count(Math.round(perSecond))} messages per second, ` +
      `${count(Math.round(perCpuSecond))} per CPU second of the router`,
  );
  return perSecond >= MIN_MESSAGES_PER_SECOND;
}

const disks = createTemporaryDisks();
const log = new MessageLog(join(disks.next(), 'messages.ndjson'));
const network = createNetwork({
  command: [process.execPath, '-e', RING_NODE],
  nodeCount: NODE_COUNT,
  seed: 1,
  onMessage: (event) => log.record(event),
});
try {
  await network.start();
  const goalsMet = [await measureLatency(network), await measureThroughput(network)];
  if (goalsMet.includes(false)) {
    print(
      `Missed a goal: a median under ${MAX_MEDIAN_LATENCY_MS} ms, ` +
        `and ${count(MIN_MESSAGES_PER_SECOND)} messages per second.`,
    );
    process.exitCode = 1;
  }
} finally {
  await network.close();
  log.close();
  disks.remove();
}
