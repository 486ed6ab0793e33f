/** The paths that are no files. What a program writes to one is no state, and no crash affects it. */

import { dirname, resolve } from 'node:path';
import { limit } from '../failures.js';
import { systemError } from '../network/handle.js';
import { real } from '../real.js';
import { fillRandomly } from '../runtime/clock.js';
import { overlay } from './overlay.js';

const { fs } = real;

/** Both functions return the number of bytes. */
export interface Device {
  read(into: Uint8Array): number;
  write(data: Uint8Array): number;
}

const discard = (data: Uint8Array): number => data.length;
const readZeros = (into: Uint8Array): number => into.fill(0).length;
const RANDOM: Device = { read: (into) => fillRandomly(into).length, write: discard };

/** A number is the descriptor of a standard stream. */
const DEVICES = new Map<string, Device | number>([
  ['/dev/null', { read: () => 0, write: discard }],
  ['/dev/zero', { read: readZeros, write: discard }],
  ['/dev/full', { read: readZeros, write: failToWrite }],
  ['/dev/random', RANDOM],
  ['/dev/urandom', RANDOM],
  ['/dev/tty', 1],
  ...['stdin', 'stdout', 'stderr'].flatMap((name, descriptor) =>
    [`/dev/${name}`, `/dev/fd/${descriptor}`, `/proc/self/fd/${descriptor}`].map(
      (path) => [path, descriptor] as const,
    ),
  ),
]);

function failToWrite(): never {
  throw systemError('ENOSPC', 'write');
}

/** Follows links, as from a log file to /dev/null. Returns undefined for a file or folder. */
export function findDevice(path: string): Device | number | undefined {
  const device = DEVICES.get(path);
  if (device !== undefined || !overlay().hasOld(path)) return device;
  const status = fs.lstatSync(path);
  if (status.isFile() || status.isDirectory()) return undefined;
  if (status.isSymbolicLink())
    return findDevice(resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path)));
  throw limit(`the device or pipe ${path}. Configure the program to use a file or /dev/null`);
}
