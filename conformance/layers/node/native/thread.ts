/** A thread of a native process. All of them share one thread of the kernel. */

import type { Stack } from '../frames.js';
import type { Timeout } from '../runtime/timers.js';
import { perStart } from '../start.js';
import type { Outcome } from './child.js';
import type { Wait } from './wait.js';

const IDS_PER_START = 1000;

const ids = perStart(({ number, host, index }) => ({
  last: IDS_PER_START * (1 + number * host.nodes.length + index),
}));

export class Thread {
  readonly id: number = ++ids().last;
  /** The number of its latest system call, and what that returns once the thread goes on. */
  call = 0;
  outcome: Outcome = 0;
  wait: Wait | undefined;
  /** The program's lines that have begun the wait, if the answer is to name them. */
  waitsAt: Stack | undefined;
  /** The lines that have woken or created it, until it waits again. A pool's thread has no others. */
  wokenAt: Stack | undefined;
  timer: Timeout | undefined;
  isLate = false;
  /** The address of the word that its end clears. */
  clears = 0;
  /** Grows with each call that finds nothing to do, until the thread really waits. */
  spins = 0;
  hasReadClock = false;
  /** The signals that it blocks, as bits. */
  mask = 0n;
  /** Its mask after the next handler, if it has another one only while it waits. */
  laterMask: bigint | undefined;
  readonly signals: Set<number> = new Set<number>();
  signalStack = { base: 0, size: 0 };

  constructor(
    /** Its registers, while another thread runs. */
    public frame: Buffer,
    public pointer = 0,
  ) {}
}
