/** The calls that ask about the machine. Their answers are the same on every one. */

import { directory } from '../../network/addresses.js';
import { statusOf } from '../../network/handle.js';
import { fillRandomly } from '../../runtime/clock.js';
import { OWNER, STACK } from '../address-space.js';
import { ints, longs } from '../bytes.js';
import { MAX_DESCRIPTORS } from '../descriptors/table.js';
import type { Process } from '../process.js';
import { PROCESSOR } from '../x64.js';
import { type Calls, alike, give, refusing } from './common.js';

/** Libraries start a thread for each, and some need two. */
const PROCESSOR_BITS = 0b11;
const MEMORY_BYTES = 2 ** 33;
const MAX_RANDOM_BYTES = 1 << 20;
const UNLIMITED = -1;

/** The limits on the stack and on open files. Programs allocate a table of that size. */
const LIMITS = new Map([
  [3, [STACK.bytes, UNLIMITED]],
  [7, [4096, MAX_DESCRIPTORS]],
]);

const tellLimit = (process: Process, kind: number, address: number): number =>
  give(process, address, longs(...(LIMITS.get(kind | 0) ?? [UNLIMITED, UNLIMITED])));

/** The options that name a thread or tune it: PR_SET_PDEATHSIG, _DUMPABLE, _NAME and _TIMERSLACK. */
const IDLE_OPTIONS = [1, 4, 15, 29];
const GETS_NAME = 16;

/** No program sees that its standard library has done without these. */
const PROBES_OF_LIBRARY = ['clone3', 'rseq', 'statx'];

/** Libraries try these, and have another way if the kernel is too old. */
const OPTIONAL_CALLS = [
  ...['openat2', 'close_range', 'copy_file_range', 'splice'],
  ...['io_uring_setup', 'inotify_init', 'inotify_init1', 'pidfd_open', 'memfd_create'],
  ...['membarrier', 'getcpu', 'get_mempolicy', 'mbind', 'mincore', 'perf_event_open', 'capget'],
];

/** All threads take turns anyway, and no limit is enforced. */
const IDLE_CALLS = [
  ...['sched_setaffinity', 'sched_setscheduler', 'sched_setparam', 'sched_getscheduler'],
  ...['sched_get_priority_min', 'sched_get_priority_max', 'setpriority', 'ioprio_set', 'setrlimit'],
];

export const SYSTEM_CALLS: Calls = {
  ...Object.fromEntries(
    OPTIONAL_CALLS.map((name) => [
      name,
      (process: Process) => process.refuse(`the system call ${name}`, 'ENOSYS'),
    ]),
  ),
  ...alike(PROBES_OF_LIBRARY, () => statusOf('ENOSYS')),
  personality: refusing('ThreadSanitizer, or another call of `personality`. Build without it'),
  ...alike(IDLE_CALLS, () => 0),
  ...alike(['getuid', 'geteuid', 'getgid', 'getegid', 'getppid'], () => OWNER),
  ...alike(['getpgrp', 'getpgid', 'getsid', 'setsid'], ({ id }) => id),
  ...alike(['getxattr', 'lgetxattr', 'fgetxattr'], () => statusOf('EOPNOTSUPP')),
  getgroups: () => 0,
  getpriority: () => 20,
  umask: () => 0o022,
  sched_getparam: (process, _id, address) => give(process, address, ints(0)),
  sched_getaffinity: ({ child }, _id, _size, address) =>
    child.write(address, longs(PROCESSOR_BITS)),
  getrlimit: tellLimit,
  prlimit64: (process, _id, kind, _new, address) => tellLimit(process, kind, address),
  // No time passes while a program computes.
  getrusage: (process, _who, address) => give(process, address, Buffer.alloc(144)),
  times: (process, address) => give(process, address, Buffer.alloc(32)),
  sysinfo: (process, address) =>
    give(
      process,
      address,
      longs(86_400, 0, 0, 0, MEMORY_BYTES, MEMORY_BYTES / 2, 0, 0, 0, 0, 1, 0, 0, 1),
    ),
  uname(process, address) {
    const fields = ['Linux', directory().hostname, '6.1.0', '1', PROCESSOR.title, ''];
    return give(
      process,
      address,
      Buffer.concat(fields.map((text) => Buffer.concat([Buffer.from(text)], 65))),
    );
  },
  getrandom: ({ child }, address, size) =>
    child.write(address, fillRandomly(Buffer.alloc(Math.min(size, MAX_RANDOM_BYTES)))),
  prctl(process, option, address) {
    if ((option | 0) === GETS_NAME) return give(process, address, Buffer.from('paxos\0'));
    return IDLE_OPTIONS.includes(option | 0) ? 0 : statusOf('EINVAL');
  },
};
