/** The calls that wait for any of several files. */

import { statusOf } from '../../network/handle.js';
import { longs } from '../bytes.js';
import { NEVER, after, monotonic } from '../clock.js';
import { SeekableFile } from '../descriptors/disk-file.js';
import { Epoll } from '../descriptors/epoll.js';
import { READY, withNormalBits } from '../descriptors/file.js';
import { MAX_DESCRIPTORS } from '../descriptors/table.js';
import type { Call, Process } from '../process.js';
import { SPIN } from '../scheduler.js';
import { type Result, Wait } from '../wait.js';
import { EPOLL_EVENT_BYTES } from '../x64.js';
import { type Calls, alike, give, readDelay } from './common.js';

const nanosOf = (ms: number): number => ((ms | 0) < 0 ? NEVER : (ms | 0) * 1e6);

/** `look` counts the files that are ready, and `tell` writes what it has found for the program. */
function waitForAny(
  { scheduler }: Process,
  due: number,
  look: () => number,
  tell: () => void,
): Wait {
  function attempt(): Result | undefined {
    const count = look();
    if (count === 0) return undefined;
    tell();
    return scheduler.spin(SPIN.ready, count);
  }
  function otherwise(): number {
    tell();
    return 0;
  }
  return new Wait(attempt, { due, otherwise, onSignal: 'fails' });
}

function poll(process: Process, address: number, count: number, delayNanos: number): Result {
  if (count >>> 0 > MAX_DESCRIPTORS) return statusOf('EINVAL');
  const list = process.child.read(address, 8 * (count >>> 0));
  function look(): number {
    let found = 0;
    for (let at = 0; at < list.length; at += 8) {
      const descriptor = list.readInt32LE(at);
      const wanted = list.readUInt16LE(at + 4) | READY.error | READY.hangUp | READY.invalid;
      const readiness =
        descriptor < 0 ? 0 : (process.files.find(descriptor)?.readiness() ?? READY.invalid);
      list.writeUInt16LE(withNormalBits(readiness) & wanted, at + 6);
      if (list.readUInt16LE(at + 6) !== 0) found++;
    }
    return found;
  }
  return waitForAny(process, after(delayNanos), look, () => give(process, address, list));
}

/** The events for which each of the three sets of `select` waits. No data is ever urgent. */
const SELECTED = [READY.in | READY.hangUp | READY.error, READY.out | READY.error, 0];

const selecting =
  (unit: number): Call =>
  (process, given, reads, writes, errors, timeout) => {
    const count = Math.max(0, Math.min(given | 0, MAX_DESCRIPTORS));
    // The kernel clears whole words.
    const bytes = 8 * Math.ceil(count / 64);
    const sets = [reads, writes, errors].map((address, kind) => {
      const bits = address === 0 ? Buffer.alloc(bytes) : process.child.read(address, bytes);
      const descriptors = Array.from({ length: count }, (_, index) => index).filter(
        (descriptor) => bits[descriptor >> 3]! & (1 << (descriptor & 7)),
      );
      const files = descriptors.map((descriptor) => ({
        descriptor,
        file: process.files.get(descriptor),
      }));
      return {
        address,
        listReady: () => files.filter(({ file }) => file.readiness() & SELECTED[kind]!),
      };
    });
    const due = after(readDelay(process, timeout, { unit }));
    function tell(): void {
      for (const { address, listReady } of sets) {
        const bits = Buffer.alloc(bytes);
        for (const { descriptor } of listReady()) bits[descriptor >> 3]! |= 1 << (descriptor & 7);
        give(process, address, bits);
      }
      const left = process.thread.isLate ? 0 : Math.max(0, due - monotonic());
      if (due !== NEVER)
        give(process, timeout, longs(Math.floor(left / 1e9), Math.floor((left % 1e9) / unit)));
    }
    return waitForAny(
      process,
      due,
      () => sets.flatMap(({ listReady }) => listReady()).length,
      tell,
    );
  };

function waitForEvents(
  process: Process,
  descriptor: number,
  address: number,
  most: number,
  delayNanos: number,
): Result {
  const epoll = process.files.get(descriptor, Epoll);
  if ((most | 0) <= 0) return statusOf('EINVAL');
  let events: Buffer[] = [];
  const look = (): number => (events = epoll.collect(most | 0)).length;
  return waitForAny(process, after(delayNanos), look, () =>
    give(process, address, Buffer.concat(events)),
  );
}

const EPOLL = { add: 1, delete: 2 };

const changeWatch: Call = ({ files, child }, descriptor, operation, target, address) => {
  const [epoll, file] = [files.get(descriptor, Epoll), files.get(target)];
  if (file instanceof SeekableFile) return statusOf('EPERM');
  const adds = (operation | 0) === EPOLL.add;
  if (epoll.has(target | 0, file) === adds) return statusOf(adds ? 'EEXIST' : 'ENOENT');
  if ((operation | 0) === EPOLL.delete) epoll.delete(target | 0);
  else epoll.set(target | 0, file, child.read(address, EPOLL_EVENT_BYTES));
  return 0;
};

export const POLLING_CALLS: Calls = {
  poll: (process, address, count, ms) => poll(process, address, count, nanosOf(ms)),
  ppoll: (process, address, count, timeout) =>
    poll(process, address, count, readDelay(process, timeout)),
  select: selecting(1000),
  pselect6: selecting(1),
  ...alike(['epoll_create', 'epoll_create1'], ({ files }) => files.add(new Epoll(files.wake))),
  epoll_ctl: changeWatch,
  ...alike(['epoll_wait', 'epoll_pwait'], (process, descriptor, address, most, ms) =>
    waitForEvents(process, descriptor, address, most, nanosOf(ms)),
  ),
  epoll_pwait2: (process, descriptor, address, most, timeout) =>
    waitForEvents(process, descriptor, address, most, readDelay(process, timeout)),
};
