/**
 * Writes the output file of `check --linearize`: the event order found for each run, one trace
 * after another. The events are streamed, so they need not fit in memory.
 */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  ftruncateSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OrderTaker } from '../../check/types/profile.js';

import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { eventLine, headerLine } from '../../trace/write.js';
import { placeFor } from '../terminal/target-file.js';
import { UsageError } from '../terminal/usage-error.js';

const CHUNK_BYTES = 1 << 20;
/** The largest event count that a trace header may declare. */
const MAX_EVENTS = 2 ** 31 - 1;

export class OrderFile implements OrderTaker {
  private readonly target: string;
  private readonly isSpecial: boolean;
  /**
   * The temporary file. It is beside the target, or in the system's temporary folder if the target
   * is a device or pipe.
   */
  private readonly draft: string;
  private readonly descriptor: number;
  private isOpen = true;
  private text = '';
  /** The number of bytes written so far. */
  private length = 0;
  private start = 0;
  private events = 0;
  private header: TraceHeader | undefined;
  private traces = 0;

  /** Throws UsageError if the file cannot be written. */
  constructor(private readonly file: string) {
    const { target, open } = this.orUsage(() => placeFor(file));
    this.target = target;
    this.isSpecial = open === target;
    if (this.isSpecial && statSync(target).isDirectory()) throw this.notWritable('EISDIR');
    this.draft = this.isSpecial
      ? join(tmpdir(), `paxcheck-${process.pid}-${randomBytes(4).toString('hex')}`)
      : open;
    // Open the file now, so that a bad path fails before a long check instead of after it.
    this.descriptor = this.orUsage(() =>
      openSync(this.draft, 'wx+', this.isSpecial ? 0o600 : 0o666),
    );
    // Unlink the temporary file right away; the open descriptor is enough.
    if (this.isSpecial && process.platform !== 'win32') rmSync(this.draft, { force: true });
  }

  begin(header: TraceHeader): void {
    this.header = header;
    this.text = '';
    this.events = 0;
    this.orUsage(() => ftruncateSync(this.descriptor, this.start));
    this.length = this.start;
    this.write(this.headerText(MAX_EVENTS));
  }

  event(event: TraceEvent): void {
    this.events += 1;
    this.text += eventLine(event);
    if (this.text.length >= CHUNK_BYTES) this.flush();
  }

  /** Finishes the current trace by writing the actual event count into its header. */
  end(): void {
    this.flush();
    const reservedBytes = Buffer.byteLength(this.headerText(MAX_EVENTS)) - 1;
    const text = this.headerText(this.events).trimEnd();
    this.put(Buffer.from(text + ' '.repeat(reservedBytes - Buffer.byteLength(text))), this.start);
    this.start = this.length;
    this.traces += 1;
  }

  /**
   * Moves or copies the temporary file to the target. Throws UsageError if it cannot be written or
   * there is nothing to write.
   */
  save(): void {
    if (this.traces === 0)
      throw new UsageError(
        'there is no order to write: none of the traces has "order": "per-node"',
        'leave --linearize out; the lines of the others are in real order already',
      );
    this.orUsage(() => {
      if (this.isSpecial) this.copy();
      this.close();
      if (!this.isSpecial) renameSync(this.draft, this.target);
    });
    this.remove();
  }

  /** Deletes the temporary file, leaving the target unchanged. */
  remove(): void {
    this.close();
    rmSync(this.draft, { force: true });
  }

  private close(): void {
    if (this.isOpen) closeSync(this.descriptor);
    this.isOpen = false;
  }

  private copy(): void {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const targetDescriptor = openSync(this.target, 'w');
    for (let offset = 0; offset < this.length;) {
      const bytes = readSync(this.descriptor, chunk, 0, CHUNK_BYTES, offset);
      writeFileSync(targetDescriptor, chunk.subarray(0, bytes));
      offset += bytes;
    }
    closeSync(targetDescriptor);
  }

  private headerText(events: number): string {
    const { events: _, ...header } = this.header!;
    return headerLine(events > MAX_EVENTS ? header : { ...header, events });
  }

  private flush(): void {
    this.write(this.text);
    this.text = '';
  }

  private write(text: string): void {
    const bytes = Buffer.from(text);
    this.put(bytes, this.length);
    this.length += bytes.length;
  }

  private put(bytes: Uint8Array, offset: number): void {
    this.orUsage(() => {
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

  private orUsage<T>(action: () => T): T {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof Error && 'code' in error)) throw error;
      throw this.notWritable(String(error.code));
    }
  }

  private notWritable(code: string): UsageError {
    return new UsageError(
      `--linearize ${this.file}: that file cannot be written (${code})`,
      'name a file in a folder that exists and is yours to write',
    );
  }
}
