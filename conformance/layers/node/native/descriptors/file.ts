/** What every open file of a native process can do, be it a socket, a pipe or a timer. */

import { statusOf } from '../../network/handle.js';
import { AT_ONCE, NEVER, after } from '../clock.js';
import { type Result, Wait } from '../wait.js';

/** The bits of `poll` and `epoll`. */
export const READY = { in: 1, out: 4, error: 8, hangUp: 16, invalid: 32, readHangUp: 0x2000 };

/** Adds POLLRDNORM and POLLWRNORM, which mean the same as two other bits. */
export const withNormalBits = (readiness: number): number =>
  readiness | (readiness & READY.in ? 0x40 : 0) | (readiness & READY.out ? 0x100 : 0);

export const NONBLOCK = 0o4000;

export abstract class File {
  /** The descriptors and maps that keep it open. */
  references = 0;
  /** Grows with each event, for those who wait for edges. */
  version = 0;
  /** Its kind and rights, as `stat` tells them. */
  readonly mode: number = 0o10600;
  /** How long a blocking read waits. */
  timeoutNanos: number = NEVER;

  constructor(
    /** Tells the process that something has changed. */
    readonly wake: () => void,
    public flags = 0,
  ) {}

  abstract readiness(): number;

  /** Call it only if the file is ready. A number is an error. */
  read(_size: number, _peeks = false): Buffer | number {
    return statusOf('EBADF');
  }

  /** Returns the number of bytes that the next read could get. */
  countUnread(): number {
    return 0;
  }

  /** Returns the number of bytes, or an error. It never blocks. */
  write(_data: Buffer): number {
    return statusOf('EBADF');
  }

  close(): void {
    // Most kinds hold nothing.
  }

  touch(): void {
    this.version++;
    this.wake();
  }

  /** Does the work once the file is ready for it, or has failed. */
  when(events: number, work: () => Result, mayWait = true): Wait {
    const timeoutNanos = events & READY.in ? this.timeoutNanos : NEVER;
    const isReady = (): boolean => (this.readiness() & (events | READY.error | READY.hangUp)) !== 0;
    return new Wait(() => (isReady() ? work() : undefined), {
      due: mayWait && !(this.flags & NONBLOCK) ? after(timeoutNanos) : AT_ONCE,
      otherwise: () => statusOf('EAGAIN'),
      onSignal: timeoutNanos === NEVER ? 'restarts' : 'fails',
    });
  }
}

/** Takes the bytes of at most one write. */
export function takeFrom(inbox: Buffer[], size: number, peeks: boolean): Buffer {
  const [first = Buffer.alloc(0)] = inbox;
  if (!peeks && first.length > size) inbox[0] = first.subarray(size);
  else if (!peeks) inbox.shift();
  return first.subarray(0, size);
}
