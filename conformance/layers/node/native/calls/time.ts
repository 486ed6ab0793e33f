/** The calls on clocks and timers. */

import { constants } from 'node:os';
import { Timeout } from '../../runtime/timers.js';
import { longs } from '../bytes.js';
import { NEVER, after, readClock } from '../clock.js';
import { TimerFile } from '../descriptors/counters.js';
import { NONBLOCK } from '../descriptors/file.js';
import type { Process } from '../process.js';
import { SPIN } from '../scheduler.js';
import { type Result, Wait } from '../wait.js';
import { type Calls, give, readDelay, refusing } from './common.js';

const REALTIME = 0;
const ABSOLUTE = 1;

function tellTime({ thread, scheduler }: Process, result: number): Result {
  thread.hasReadClock = true;
  return scheduler.spin(SPIN.clock, result);
}

/** `leftAt` gets what is left of the sleep if a signal ends it. */
function sleep(process: Process, nanos: number, leftAt: number): Wait {
  const due = after(Math.max(nanos, 1));
  function cancel(): void {
    const left = Math.min(Math.max(0, due - after(1)), Number.MAX_SAFE_INTEGER);
    give(process, leftAt, longs(Math.floor(left / 1e9), left % 1e9));
  }
  return new Wait(() => undefined, { due, onSignal: 'fails', cancel });
}

function setAlarm(process: Process, delayNanos: number, periodNanos: number): number {
  process.alarm?.close();
  function ring(): void {
    setAlarm(process, periodNanos, periodNanos);
    process.raise(constants.signals.SIGALRM);
  }
  if (delayNanos > 0 && delayNanos !== NEVER)
    process.alarm = new Timeout(ring, Math.ceil(delayNanos / 1e6));
  return 0;
}

export const TIME_CALLS: Calls = {
  clock_gettime: (process, clock, address) =>
    tellTime(process, give(process, address, longs(...readClock(clock)))),
  clock_getres: (process, _clock, address) => give(process, address, longs(0, 1)),
  gettimeofday(process, address) {
    const [seconds, nanos] = readClock(REALTIME);
    return tellTime(process, give(process, address, longs(seconds, Math.floor(nanos / 1000))));
  },
  time(process, address) {
    const [seconds] = readClock(REALTIME);
    give(process, address, longs(seconds));
    return tellTime(process, seconds);
  },
  nanosleep: (process, address, leftAt) => sleep(process, readDelay(process, address), leftAt),
  clock_nanosleep: (process, clock, flags, address, leftAt) =>
    flags & ABSOLUTE
      ? sleep(process, readDelay(process, address, { clock }), 0)
      : sleep(process, readDelay(process, address), leftAt),
  pause: (process) => sleep(process, NEVER, 0),

  alarm: (process, seconds) => setAlarm(process, (seconds >>> 0) * 1e9, 0),
  setitimer(process, kind, address, old) {
    const [period = 0, delay = 0] = [0, 16].map((at) =>
      readDelay(process, address + at, { unit: 1000 }),
    );
    give(process, old, Buffer.alloc(32));
    // The other kinds count processor time, of which none passes.
    return (kind | 0) === REALTIME ? setAlarm(process, delay, period) : 0;
  },
  timer_create: refusing(
    'a timer of `timer_create`. Use `timerfd_create`, or a thread that sleeps',
  ),

  timerfd_create({ files }, clock, flags) {
    const timer = new TimerFile(files.wake, flags & NONBLOCK);
    timer.clock = clock;
    return files.add(timer);
  },
  timerfd_settime(process, descriptor, flags, address, old) {
    const timer = process.files.get(descriptor, TimerFile);
    const isOff = readDelay(process, address + 16) === 0;
    const clock = flags & ABSOLUTE ? timer.clock : undefined;
    const delay = isOff ? NEVER : readDelay(process, address + 16, { clock });
    const period = readDelay(process, address);
    give(process, old, timer.describe());
    timer.set(delay, period);
    return 0;
  },
  timerfd_gettime: (process, descriptor, address) =>
    give(process, address, process.files.get(descriptor, TimerFile).describe()),
};
