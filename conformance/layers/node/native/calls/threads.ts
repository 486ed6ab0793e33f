/** The calls on threads and futexes, and those that end a process. */

import { statusOf } from '../../network/handle.js';
import { ints, setLong } from '../bytes.js';
import { after } from '../clock.js';
import type { Call, Process } from '../process.js';
import { SPIN } from '../scheduler.js';
import { Thread } from '../thread.js';
import { ENDED, type Result, Wait } from '../wait.js';
import { FRAME, SET_THREAD_POINTER } from '../x64.js';
import { type Calls, alike, readDelay, refusing } from './common.js';

const FUTEX = { wait: 0, wake: 1, requeue: 3, compareAndRequeue: 4, waitUntil: 9, wakeSome: 10 };
const FUTEX_REALTIME = 256;
const CLOCK = { realtime: 0, monotonic: 1 };
const CLONE = {
  thread: 0x1_0000,
  setsPointer: 0x8_0000,
  tellsParent: 0x10_0000,
  clearsWord: 0x20_0000,
};

const SUBPROCESS =
  'a subprocess. Configure the program to start none, and to stay in the foreground';

function wakeAt(process: Process, address: number, most: number): number {
  const { futexes } = process;
  const queue = futexes.get(address) ?? [];
  const woken = queue.splice(0, most);
  if (queue.length === 0) futexes.delete(address);
  for (const thread of woken) thread.wokenAt = process.findStack();
  return woken.length;
}

function waitAt(process: Process, address: number, expected: number, delayNanos: number): Result {
  const { thread, child, futexes } = process;
  if (child.readInt(address) !== (expected | 0)) return statusOf('EAGAIN');
  const queue = futexes.getOrInsert(address, []);
  queue.push(thread);
  return new Wait(() => (queue.includes(thread) ? undefined : 0), {
    due: after(delayNanos),
    otherwise: () => statusOf('ETIMEDOUT'),
    onSignal: Number.isFinite(delayNanos) ? 'fails' : 'restarts',
    cancel: () => void queue.splice(queue.indexOf(thread), 1),
  });
}

const futex: Call = (process, address, operation, value, timeout) => {
  switch (operation & 127) {
    case FUTEX.wait:
      return waitAt(process, address, value, readDelay(process, timeout));
    case FUTEX.waitUntil: {
      const clock = operation & FUTEX_REALTIME ? CLOCK.realtime : CLOCK.monotonic;
      return waitAt(process, address, value, readDelay(process, timeout, { clock }));
    }
    case FUTEX.wake:
    case FUTEX.wakeSome:
      return wakeAt(process, address, value >>> 0);
    // A thread must expect to wake for nothing, so all may, instead of moving to the other futex.
    case FUTEX.requeue:
    case FUTEX.compareAndRequeue:
      return wakeAt(process, address, Infinity);
    default:
      throw process.limit('a lock with priority inheritance. Use a plain one for the test');
  }
};

const clone: Call = (process, flags, stack, parentWord, childWord, pointer) => {
  if (!(flags & CLONE.thread)) throw process.limit(SUBPROCESS);
  const { child, thread: parent } = process;
  const thread = new Thread(
    child.saveFrame(),
    flags & CLONE.setsPointer ? pointer : parent.pointer,
  );
  setLong(thread.frame, FRAME.stack, stack);
  [thread.mask, thread.clears] = [parent.mask, flags & CLONE.clearsWord ? childWord : 0];
  if (flags & CLONE.tellsParent) child.write(parentWord, ints(thread.id));
  thread.wokenAt = process.findStack();
  process.scheduler.threads.push(thread);
  return thread.id;
};

function exit(process: Process, status: number): Result {
  process.exit(status & 255);
  return 0;
}

export const THREAD_CALLS: Calls = {
  futex,
  clone,
  ...alike(['fork', 'vfork', 'execve', 'execveat'], refusing(SUBPROCESS)),
  ...alike(['wait4', 'waitid'], () => statusOf('ECHILD')),
  exit_group: exit,
  exit(process, status) {
    const { child, thread, scheduler } = process;
    if (scheduler.threads.length === 1) return exit(process, status);
    child.write(thread.clears, ints(0));
    wakeAt(process, thread.clears, Infinity);
    return ENDED;
  },
  set_tid_address({ thread }, word) {
    thread.clears = word;
    return thread.id;
  },
  // The list matters only to other processes, and to a thread that ends with a robust lock held.
  set_robust_list: () => 0,
  arch_prctl({ thread }, code, pointer) {
    if ((code | 0) !== SET_THREAD_POINTER) return statusOf('EINVAL');
    thread.pointer = pointer;
    return 0;
  },
  getpid: ({ id }) => id,
  gettid: ({ thread }) => thread.id,
  sched_yield: ({ scheduler }) => scheduler.spin(SPIN.idle, new Wait(() => 0, { isPatient: true })),
};
