import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** A loopback port that is bound for both TCP and UDP. */
export interface HeldPort {
  port: number;
  /** The connections and datagrams that have arrived. */
  arrivals: number;
  release(): Promise<unknown>;
}

/** Two simulated nodes choose their own ports from this range, without asking the system. */
const isChosenInSimulation = (port: number) => port >= 33_000 && port < 35_000;

export async function holdFreePort(): Promise<HeldPort> {
  const tcp = createServer().listen(0, '127.0.0.1');
  await once(tcp, 'listening');
  const { port } = tcp.address() as AddressInfo;
  const udp = createSocket('udp4');
  const held = {
    port,
    arrivals: 0,
    release: () => Promise.all([once(tcp.close(), 'close'), once(udp.close(), 'close')]),
  };
  tcp.on('connection', (connection) => {
    held.arrivals++;
    connection.destroy();
  });
  udp.on('message', () => held.arrivals++);
  const isBound = await once(udp.bind(port, '127.0.0.1'), 'listening').catch(() => false);
  if (isBound !== false && !isChosenInSimulation(port)) return held;
  await held.release();
  return holdFreePort();
}
