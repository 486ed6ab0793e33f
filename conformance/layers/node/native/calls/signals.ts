/** The calls on signals. A process can send them only to itself. */

import { statusOf } from '../../network/handle.js';
import { ints, getLong, longs } from '../bytes.js';
import { UNCHANGED } from '../child.js';
import { after } from '../clock.js';
import { SignalFile } from '../descriptors/counters.js';
import { NONBLOCK } from '../descriptors/file.js';
import type { Call, Process } from '../process.js';
import { ACTION_BYTES } from '../signals.js';
import type { Thread } from '../thread.js';
import { Wait } from '../wait.js';
import { type Calls, give, readDelay } from './common.js';

const MAX_SIGNAL = 64;
const NO_STACK = 2;

const readSet = ({ child }: Process, address: number): bigint =>
  child.read(address, 8).readBigUInt64LE();

const bytesOfSet = (set: bigint): Buffer => Buffer.from(BigUint64Array.of(set).buffer);

function send(process: Process, signal: number, thread?: Thread): number {
  if (signal < 0 || signal > MAX_SIGNAL) return statusOf('EINVAL');
  if (signal > 0) process.raise(signal, thread);
  return 0;
}

function sendToThread(process: Process, id: number, signal: number): number {
  const thread = process.scheduler.threads.find((each) => each.id === (id | 0));
  return thread === undefined ? statusOf('ESRCH') : send(process, signal | 0, thread);
}

function take({ signals, thread }: Process, set: bigint, peeks = false): number | undefined {
  const signal = signals.find(thread, set);
  if (signal !== undefined && !peeks) signals.remove(thread, signal);
  return signal;
}

const signalfd4: Call = (process, descriptor, address, _size, flags) => {
  const { files } = process;
  const set = readSet(process, address);
  const findSignal = (peeks: boolean): number | undefined => take(process, set, peeks);
  if ((descriptor | 0) === -1)
    return files.add(new SignalFile(files.wake, flags & NONBLOCK, findSignal));
  files.get(descriptor, SignalFile).findSignal = findSignal;
  return descriptor | 0;
};

export const SIGNAL_CALLS: Calls = {
  rt_sigaction(process, signal, address, old) {
    const { actions } = process.signals;
    const action = address === 0 ? undefined : process.child.read(address, ACTION_BYTES);
    give(process, old, actions.get(signal | 0) ?? Buffer.alloc(ACTION_BYTES));
    if (action !== undefined) actions.set(signal | 0, action);
    return 0;
  },
  rt_sigprocmask(process, how, address, old) {
    const { mask } = process.thread;
    if (address !== 0) {
      const set = readSet(process, address);
      const changed = [mask | set, mask & ~set, set][how | 0];
      if (changed === undefined) return statusOf('EINVAL');
      process.thread.mask = changed;
    }
    return give(process, old, bytesOfSet(mask));
  },
  rt_sigreturn({ signals, thread }) {
    signals.leaveHandler(thread);
    return UNCHANGED;
  },
  sigaltstack(process, address, old) {
    const { thread, child } = process;
    const { base, size } = thread.signalStack;
    if (address !== 0) {
      const given = child.read(address, 24);
      const isOff = given.readInt32LE(8) === NO_STACK;
      thread.signalStack = isOff
        ? { base: 0, size: 0 }
        : { base: getLong(given), size: getLong(given, 16) };
    }
    return give(process, old, longs(base, size === 0 ? NO_STACK : 0, size));
  },
  kill(process, id, signal) {
    if ((id | 0) === process.id) return send(process, signal | 0);
    // A program may ask whether the process of a stale pid file still exists.
    if ((signal | 0) === 0) return statusOf('ESRCH');
    throw process.limit('a signal to another process');
  },
  tkill: sendToThread,
  tgkill(process, group, id, signal) {
    if ((group | 0) !== process.id) throw process.limit('a signal to another process');
    return sendToThread(process, id, signal);
  },
  rt_sigsuspend(process, address) {
    const { thread } = process;
    [thread.laterMask, thread.mask] = [thread.mask, readSet(process, address)];
    return new Wait(() => undefined, { onSignal: 'fails' });
  },
  rt_sigtimedwait(process, address, infoAt, timeout) {
    const set = readSet(process, address);
    function attempt(): number | undefined {
      const signal = take(process, set);
      if (signal !== undefined) give(process, infoAt, ints(signal, 0, 0));
      return signal;
    }
    const due = after(readDelay(process, timeout));
    return new Wait(attempt, { due, otherwise: () => statusOf('EAGAIN'), onSignal: 'fails' });
  },
  signalfd4,
};
