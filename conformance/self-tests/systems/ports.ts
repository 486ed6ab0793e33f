/** Chooses ports for servers on loopback addresses. */

import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { SystemUnavailable } from './system.js';

/**
 * Finds ports that are free on all the hosts. They lie below the ephemeral range, so that no
 * outgoing connection takes the port of a stopped server.
 */
export async function freePorts(count: number, hosts: readonly string[]): Promise<number[]> {
  const ports = new Set<number>();
  for (let attemptCount = 0; ports.size < count; attemptCount++) {
    if (attemptCount === 100)
      throw new SystemUnavailable(`found no free port on ${hosts.join(', ')}`);
    const port = randomInt(20_000, 30_000);
    const answers = await Promise.all(hosts.map((host) => isPortFree(port, host)));
    if (answers.every((isFree) => isFree)) ports.add(port);
  }
  return [...ports];
}

const isPortFree = (port: number, host: string): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
