/** Names resolve without DNS, and a port that the system chooses tells its node. */

import { isIP } from 'node:net';
import { type Program, NOBODY } from '../../../../src/program.js';
import { limit } from '../failures.js';
import { current, perStart } from '../start.js';

/** A host is spelled as the program named it. A Unix socket has its path, and the port 0. */
export type Address = readonly [host: string, port: number];

const FIRST_FREE_PORT = 61_001;
const FREE_PORT_COUNT = 4500;
const LOOPBACK = '127.0.0.1';

/** Each name that has been resolved, by its address, which is the same in every process. */
const names = new Map<string, string>();

export const directory = perStart(() => ({
  hostname: 'localhost',
  nodeOf: (() => NOBODY) as Program['nodeOf'],
  portCount: 0,
}));

export function resolveName(name: string, family: 4 | 6 = 4): string {
  if (isIP(name) !== 0) return name;
  if (name === '' || name === 'localhost') return family === 4 ? LOOPBACK : '::1';
  let hash = 0x811c9dc5; // FNV-1a
  for (const byte of Buffer.from(name)) hash = Math.imul(hash ^ byte, 0x01000193);
  const ipv4 = `10.${(hash >>> 16) & 255}.${(hash >>> 8) & 255}.${1 + ((hash >>> 0) % 254)}`;
  const ip = family === 4 ? ipv4 : `::ffff:${ipv4}`;
  names.set(ip, name);
  return ip;
}

export const nameOf = (ip: string): string => names.get(ip) ?? ip;

export const isGroup = (ip: string): boolean => /^(22[4-9]|23\d)\.|\.255$|^ff..:/i.test(ip);

const isWildcard = (ip: string): boolean => ip === '0.0.0.0' || ip === '::';

/** Where a socket is bound, and with which of its options. */
export interface Binding {
  readonly address: Address;
  readonly isIpv6Only: boolean;
  readonly sharesPort: boolean;
}

function covers({ address: [own], isIpv6Only }: Binding, host: string): boolean {
  const ip = resolveName(host);
  if (!isWildcard(own)) return own === ip;
  return isIP(ip) === isIP(own) || (own === '::' && !isIpv6Only);
}

/** True if the system would refuse the second of these with EADDRINUSE. */
export const collide = (one: Binding, other: Binding): boolean =>
  one.address[1] === other.address[1] &&
  !(one.sharesPort && other.sharesPort) &&
  (covers(one, other.address[0]) || covers(other, one.address[0]));

/** Chooses among the sockets at one port. A node answers to any host that `nodeOf` gives it. */
export const chooseSocket = <Socket extends { readonly binding: Binding }>(
  sockets: readonly Socket[],
  host: string,
): Socket | undefined => sockets.find(({ binding }) => covers(binding, host)) ?? sockets[0];

/** Returns the name under which a peer sees a socket that is bound to `ip`. */
export const sourceOf = (ip = '0.0.0.0'): string =>
  isWildcard(ip) || isGroup(ip) ? directory().hostname : nameOf(ip);

/** Fills in the object that Node passes to a handle's `getsockname`. */
export function describeAddress(out: object, [host, port]: Address): number {
  const address = port === 0 ? host : resolveName(host);
  Object.assign(out, { address, family: isIP(address) === 6 ? 'IPv6' : 'IPv4', port });
  return 0;
}

const countPortsPerNode = (): number => Math.floor(FREE_PORT_COUNT / current().host.nodes.length);

export function takeFreePort(isTaken: (port: number) => boolean = () => false): number {
  const count = countPortsPerNode();
  for (let tries = 0; tries < count; tries++) {
    const port = FIRST_FREE_PORT + current().index * count + (directory().portCount++ % count);
    if (!isTaken(port)) return port;
  }
  throw limit(`more than ${count} bound sockets at one node. Close those that are done`);
}

/** Returns undefined if the adapter says that nobody listens there. */
export function findNode([host, port]: Address): string | undefined {
  const { nodes } = current().host;
  const chooser = nodes[Math.floor((port - FIRST_FREE_PORT) / countPortsPerNode())];
  const found = chooser ?? directory().nodeOf(host, port);
  const node = typeof found === 'number' ? nodes[found] : found;
  if (node === NOBODY) return undefined;
  if (node !== undefined && nodes.includes(node)) return node;
  throw limit(
    `the address ${host}:${port}, for which \`nodeOf\` names none of the ${nodes.length} nodes. ` +
      'Correct `nodeOf`, or give --nodes if the program expects a certain number',
  );
}
