/** The files of `eventfd`, `timerfd_create` and `signalfd`. */

import { statusOf } from '../../network/handle.js';
import { Timeout } from '../../runtime/timers.js';
import { longs } from '../bytes.js';
import { NEVER, monotonic } from '../clock.js';
import { File, READY } from './file.js';

export class Counter extends File {
  count = 0n;
  isSemaphore = false;

  readiness(): number {
    return (this.count > 0n ? READY.in : 0) | READY.out;
  }

  override read(size: number): Buffer | number {
    if (size < 8) return statusOf('EINVAL');
    const data = Buffer.alloc(8);
    data.writeBigUInt64LE(this.isSemaphore ? 1n : this.count);
    this.count -= data.readBigUInt64LE();
    return data;
  }

  override write(data: Buffer): number {
    if (data.length < 8) return statusOf('EINVAL');
    this.count += data.readBigUInt64LE();
    this.touch();
    return 8;
  }
}

export class TimerFile extends Counter {
  clock = 0;
  private due = NEVER;
  private periodNanos = 0;
  private timer: Timeout | undefined;

  override readiness(): number {
    return super.readiness() & READY.in;
  }

  /** Returns its `struct itimerspec`. */
  describe(): Buffer {
    const left = this.due === NEVER ? 0 : Math.max(1, this.due - monotonic());
    return longs(
      ...[this.periodNanos, left].flatMap((nanos) => [Math.floor(nanos / 1e9), nanos % 1e9]),
    );
  }

  set(delayNanos: number, periodNanos: number): void {
    this.count = 0n;
    this.periodNanos = periodNanos;
    this.schedule(delayNanos);
  }

  private schedule(delayNanos: number): void {
    this.close();
    this.due = monotonic() + delayNanos;
    if (delayNanos <= 0) this.ring();
    else if (delayNanos !== NEVER)
      this.timer = new Timeout(() => this.ring(), Math.ceil(delayNanos / 1e6));
  }

  private ring(): void {
    this.schedule(this.periodNanos || NEVER);
    this.write(longs(1));
  }

  override close(): void {
    this.timer?.close();
  }
}

const SIGNAL_INFO_BYTES = 128;

export class SignalFile extends File {
  constructor(
    wake: () => void,
    flags: number,
    /** Returns a pending signal that the file is for, and takes it unless it only peeks. */
    public findSignal: (peeks: boolean) => number | undefined,
  ) {
    super(wake, flags);
  }

  readiness(): number {
    return this.findSignal(true) === undefined ? 0 : READY.in;
  }

  override read(): Buffer {
    const info = Buffer.alloc(SIGNAL_INFO_BYTES);
    info.writeUInt32LE(this.findSignal(false)!);
    return info;
  }
}
