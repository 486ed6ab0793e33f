/** The limits that keep a misbehaving node from exhausting memory, disk or time. */

import { count } from '../../../base/base.js';
import { increment } from '../../../base/counts.js';
import type { NetworkLimits } from './types.js';

export const MIB = 2 ** 20;

export const NETWORK_LIMITS: NetworkLimits = {
  lineBytes: 16 * MIB,
  outputLinesPerPeriod: 400_000,
  outputBytesPerPeriod: 512 * MIB,
  floodPeriodMs: 10_000,
  unreadBytes: 16 * MIB,
  inFlightBytes: 64 * MIB,
  serviceBytes: 128 * MIB,
  stderrFileBytes: 64 * MIB,
};

/** Roughly the memory that a stored message or key takes in addition to its text. */
export const ENTRY_OVERHEAD_BYTES = 400;

export const formatBytes = (bytes: number): string =>
  bytes % MIB === 0 ? `${count(bytes / MIB)} MiB` : `${count(bytes)} bytes`;

interface Flood<Writer> {
  /** Such as `more than 512 MiB within 10 s`. */
  readonly amount: string;
  /** The writer of the most bytes in the period. */
  readonly mainWriter: Writer;
}

/** Measures the combined output of one or more writers against the flood limits. */
export class FloodMeter<Writer> {
  private periodStartMs = -Infinity;
  private lineCount = 0;
  private byteCount = 0;
  private readonly bytesByWriter = new Map<Writer, number>();

  constructor(private readonly limits: NetworkLimits) {}

  /** Counts output. Returns undefined while it is within the limits. */
  add(writer: Writer, lines: number, bytes: number, nowMs: number): Flood<Writer> | undefined {
    const { floodPeriodMs, outputLinesPerPeriod, outputBytesPerPeriod } = this.limits;
    if (nowMs - this.periodStartMs >= floodPeriodMs) {
      this.periodStartMs = nowMs;
      this.lineCount = 0;
      this.byteCount = 0;
      this.bytesByWriter.clear();
    }
    this.lineCount += lines;
    this.byteCount += bytes;
    increment(this.bytesByWriter, writer, bytes);
    if (this.lineCount > outputLinesPerPeriod)
      return this.floodOver(`${count(outputLinesPerPeriod)} lines`);
    if (this.byteCount > outputBytesPerPeriod)
      return this.floodOver(formatBytes(outputBytesPerPeriod));
    return undefined;
  }

  private floodOver(limit: string): Flood<Writer> {
    const [mainWriter] = [...this.bytesByWriter].sort(([, a], [, b]) => b - a)[0]!;
    return {
      amount: `more than ${limit} within ${this.limits.floodPeriodMs / 1000} s`,
      mainWriter,
    };
  }
}
