// Runs the probes as ordinary processes.

import { setTimeout as sleep } from 'node:timers/promises';
import { type Cluster, type Difference, type NodeName, play } from './cluster.js';
import { LineProcess } from './line-process.js';
import { holdFreePort } from './ports.js';

const PAUSE_MS = 50;

export async function withRealCluster<T>(
  command: string[],
  folder: string,
  ports: string[],
  use: (cluster: Cluster) => Promise<T>,
): Promise<T> {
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
    return await use(cluster);
  } finally {
    for (const probe of probes.values()) await probe.kill();
  }
}

/** Plays the steps on two free ports of the loopback interface. */
export async function playOnRealSockets(
  command: string[],
  folder: string,
  steps: string[],
): Promise<Difference | undefined> {
  const reserved = [await holdFreePort(), await holdFreePort()];
  for (const each of reserved) await each.release();
  const ports = reserved.map(({ port }) => String(port));
  return withRealCluster(command, folder, ports, (cluster) => play(cluster, steps));
}
