/** The signals that a process sends to itself. The kernel knows nothing of the program's handlers. */

import { constants } from 'node:os';
import { getLong, ints, longs, setLong } from './bytes.js';
import type { Child } from './child.js';
import type { Thread } from './thread.js';
import { FRAME, RED_ZONE } from './x64.js';

const IGNORED_BY_DEFAULT = /^SIG(CHLD|CONT|URG|WINCH)$/;
const [DEFAULT, IGNORE] = [0, 1];
const [ON_STACK, RESTARTS, NO_DEFER, RESETS] = [0x800_0000, 0x1000_0000, 0x4000_0000, 0x8000_0000];

/** The code with which a handler learns that a thread has sent its signal. */
const FROM_THREAD = -6;

export const ACTION_BYTES = 32;

export const nameOfSignal = (signal: number): string =>
  Object.entries(constants.signals).find(([, each]) => each === signal)?.[0] ?? `signal ${signal}`;

export const bitOf = (signal: number): bigint => 1n << BigInt(signal - 1);

export class Signals {
  /** Each is a `struct sigaction`: the handler, flags, the address that it returns to, and a mask. */
  readonly actions: Map<number, Buffer> = new Map<number, Buffer>();
  /** Those that any thread may take. */
  readonly pending: Set<number> = new Set<number>();

  constructor(private readonly child: Child) {}

  private handlerOf(signal: number): number {
    const action = this.actions.get(signal);
    return action === undefined ? DEFAULT : getLong(action);
  }

  hasHandler(signal: number): boolean {
    return this.handlerOf(signal) > IGNORE;
  }

  restartsCalls(signal: number): boolean {
    return this.hasHandler(signal) && (this.actions.get(signal)!.readUInt32LE(8) & RESTARTS) !== 0;
  }

  /** Returns a pending signal among these bits. */
  find(thread: Thread, bits: bigint): number | undefined {
    if (thread.signals.size + this.pending.size === 0) return undefined;
    return [...thread.signals, ...this.pending].find((signal) => (bitOf(signal) & bits) !== 0n);
  }

  remove(thread: Thread, signal: number): void {
    if (!thread.signals.delete(signal)) this.pending.delete(signal);
  }

  /** Returns the signal that the thread takes as it goes on, and forgets those that have no effect. */
  nextFor(thread: Thread): number | undefined {
    for (let signal; (signal = this.find(thread, ~thread.mask)) !== undefined;) {
      const handler = this.handlerOf(signal);
      const isIgnored =
        handler === DEFAULT ? IGNORED_BY_DEFAULT.test(nameOfSignal(signal)) : handler === IGNORE;
      if (!isIgnored) return signal;
      this.remove(thread, signal);
    }
    return undefined;
  }

  /** Keeps the frame on the thread's stack, and calls the handler. A fault's frame says what has happened. */
  enterHandler(thread: Thread, signal: number, frame: Buffer, isFault: boolean): void {
    const { child } = this;
    const action = this.actions.get(signal)!;
    const flags = action.readUInt32LE(8);
    const { base, size } = thread.signalStack;
    const stack = getLong(frame, FRAME.stack);
    const changesStack =
      (flags & ON_STACK) !== 0 && size > 0 && (stack < base || stack > base + size);
    const lowest = (changesStack ? base + size : stack - RED_ZONE) - frame.length;
    // It keeps the alignment that the kernel has given it.
    const address = lowest - ((((lowest - child.frame) % 64) + 64) % 64);
    const kept = Buffer.from(frame);
    setLong(kept, FRAME.floats, getLong(frame, FRAME.floats) - child.frame + address);
    kept.writeBigUInt64LE(thread.laterMask ?? thread.mask, FRAME.mask);
    if (!isFault) ints(signal, 0, FROM_THREAD, 0, thread.id, 0, 0, 0).copy(kept, FRAME.info);
    child.write(address - 8, Buffer.concat([longs(getLong(action, 16)), kept]));
    setLong(frame, FRAME.instruction, getLong(action));
    setLong(frame, FRAME.stack, address - 8);
    setLong(frame, FRAME.first, signal);
    setLong(frame, FRAME.second, address + FRAME.info);
    setLong(frame, FRAME.third, address);
    child.restoreFrame(frame);
    thread.mask |= action.readBigUInt64LE(24) | (flags & NO_DEFER ? 0n : bitOf(signal));
    thread.laterMask = undefined;
    if (flags & RESETS) this.actions.delete(signal);
  }

  /** Goes on where the signal came, with the registers as the handler has left them. */
  leaveHandler(thread: Thread): void {
    const { child } = this;
    const frame = child.saveFrame();
    const kept = child.read(getLong(frame, FRAME.stack), frame.length);
    kept.copy(frame, FRAME.registers, FRAME.registers, FRAME.floats);
    kept.copy(frame, FRAME.infoEnd, FRAME.infoEnd);
    thread.mask = kept.readBigUInt64LE(FRAME.mask);
    child.restoreFrame(frame);
  }
}
