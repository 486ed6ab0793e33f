// Runs the probes as ordinary processes, on two free ports of the loopback interface.

import { setTimeout as sleep } from 'node:timers/promises';
import { type Cluster, type Difference, type NodeName, play } from './cluster.js';
import { LineProcess } from './line-process.js';
import { holdFreePort } from './ports.js';

const PAUSE_MS = 50;

export async function playOnRealSockets(
  command: string[],
  folder: string,
  steps: string[],
): Promise<Difference | undefined> {
  const reserved = [await holdFreePort(), await holdFreePort()];
  for (const each of reserved) await each.release();
  const ports = reserved.map(({ port }) => String(port));
  const probes = new Map<NodeName, LineProcess>();
  const cluster: Cluster = {
    async start(node) {
      const ownPortFirst = node === 'n1' ? ports : [...ports].reverse();
      probes.set(node, new LineProcess([...command, ...ownPortFirst], folder));
    },
    kill: (node) => probes.get(node)!.kill(),
    begin: async (node, operation) => probes.get(node)!.write(operation),
    result: (node) => probes.get(node)!.read(),
    pause: () => sleep(PAUSE_MS),
  };
  try {
    return await play(cluster, steps);
  } finally {
    for (const probe of probes.values()) await probe.kill();
  }
}
