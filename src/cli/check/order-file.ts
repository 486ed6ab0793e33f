/**
 * Writes the output file of `check --linearize`. For each run, it contains the per-node logs merged
 * into one totally ordered trace. The events are streamed, so they need not fit in memory.
 */

import { randomBytes } from 'node:crypto';
import { closeSync, ftruncateSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Output, requireReplaceable } from '../../base/output.js';
import { openInPlace, resolveOutputPaths } from '../../base/target-file.js';
import { type FileGuard, UsageError, fileGuard } from '../../base/usage-error.js';
import type { OrderedEventConsumer } from '../../check/types/profile.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { eventLine, headerLine } from '../../trace/write.js';
import { writeWhole } from '../terminal/print.js';
import { replaceTarget } from '../terminal/save-text.js';
import { markTrace, traceKind } from '../terminal/trace-output.js';

export const LINEARIZED_TRACE = { option: '--linearize', kind: traceKind('check') };

const CHUNK_BYTES = 1 << 20;
/** The largest event count that a trace header may declare. */
const MAX_EVENTS = 2 ** 31 - 1;

export class OrderFile implements OrderedEventConsumer {
  private readonly output: Output;
  private readonly guard: FileGuard;
  private readonly target: string;
  private readonly isDeviceOrPipe: boolean;
  /**
   * The temporary file. It is beside the target, or in the system's temporary folder if the target
   * is a device or pipe.
   */
  private readonly tempPath: string;
  private readonly descriptor: number;
  private isOpen = true;
  private pendingText = '';
  /** The number of bytes written so far. */
  private bytesWritten = 0;
  private traceStartOffset = 0;
  private eventCount = 0;
  private header: TraceHeader | undefined;
  private traceCount = 0;

  /** Throws UsageError if the file cannot be written. */
  constructor(file: string) {
    this.output = { ...LINEARIZED_TRACE, file };
    this.guard = fileGuard(
      ({ code }) => `The --linearize file ${file} cannot be written (${code}).`,
      'choose a file in an existing, writable folder',
    );
    const { target, writePath } = this.guard(() => resolveOutputPaths(file));
    this.target = target;
    this.isDeviceOrPipe = writePath === target;
    this.tempPath = this.isDeviceOrPipe
      ? join(tmpdir(), `paxcheck-${process.pid}-${randomBytes(4).toString('hex')}`)
      : writePath;
    // Open the file now, so that a bad path fails before a long check instead of after it.
    this.descriptor = this.guard(() =>
      openSync(this.tempPath, 'wx+', this.isDeviceOrPipe ? 0o600 : 0o666),
    );
    // Unlink the temporary file right away; the open descriptor is enough.
    if (this.isDeviceOrPipe && process.platform !== 'win32') rmSync(this.tempPath, { force: true });
  }

  begin(header: TraceHeader): void {
    this.header = header;
    this.pendingText = '';
    this.eventCount = 0;
    this.guard(() => ftruncateSync(this.descriptor, this.traceStartOffset));
    this.bytesWritten = this.traceStartOffset;
    this.write(this.headerText(MAX_EVENTS));
  }

  event(event: TraceEvent): void {
    this.eventCount += 1;
    this.pendingText += eventLine(event);
    if (this.pendingText.length >= CHUNK_BYTES) this.flush();
  }

  /** Finishes the current trace by writing the actual event count into its header. */
  end(): void {
    this.flush();
    const reservedBytes = Buffer.byteLength(this.headerText(MAX_EVENTS)) - 1;
    const text = this.headerText(this.eventCount).trimEnd();
    this.writeAt(
      Buffer.from(text + ' '.repeat(reservedBytes - Buffer.byteLength(text))),
      this.traceStartOffset,
    );
    this.traceStartOffset = this.bytesWritten;
    this.traceCount += 1;
  }

  /**
   * Moves or copies the temporary file to the target. Throws UsageError if it cannot be written or
   * there is nothing to write.
   */
  save(): void {
    if (this.traceCount === 0)
      throw new UsageError(
        'There is nothing to linearize, because no trace has "order": "per-node".',
        'remove --linearize; these traces are already totally ordered',
      );
    this.guard(() => {
      if (this.isDeviceOrPipe) this.copyToTarget();
      this.close();
      if (!this.isDeviceOrPipe) replaceTarget(this.output, this.target, this.tempPath);
    });
    this.remove();
  }

  /** Deletes the temporary file, leaving the target unchanged. */
  remove(): void {
    this.close();
    rmSync(this.tempPath, { force: true });
  }

  private close(): void {
    if (this.isOpen) closeSync(this.descriptor);
    this.isOpen = false;
  }

  private copyToTarget(): void {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    requireReplaceable(this.output);
    const target = openInPlace(this.target);
    for (let offset = 0; offset < this.bytesWritten;) {
      const bytes = readSync(this.descriptor, chunk, 0, CHUNK_BYTES, offset);
      writeWhole(target.descriptor, chunk.subarray(0, bytes));
      offset += bytes;
    }
    target.close();
  }

  private headerText(events: number): string {
    const { events: _, ...header } = this.header!;
    const line = headerLine(events > MAX_EVENTS ? header : { ...header, events });
    return markTrace(line, 'check', this.target);
  }

  private flush(): void {
    this.write(this.pendingText);
    this.pendingText = '';
  }

  private write(text: string): void {
    const bytes = Buffer.from(text);
    this.writeAt(bytes, this.bytesWritten);
    this.bytesWritten += bytes.length;
  }

  private writeAt(bytes: Uint8Array, offset: number): void {
    this.guard(() => {
      for (let writtenBytes = 0; writtenBytes < bytes.length;)
        writtenBytes += writeSync(
          this.descriptor,
          bytes,
          writtenBytes,
          bytes.length - writtenBytes,
          offset + writtenBytes,
        );
    });
  }
}
