/** The file of `check --linearize`: the orders that were found, one trace after the other. They need not fit into memory. */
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

const CHUNK = 1 << 20;
/** The largest that a header may announce. */
const MAX_EVENTS = 2 ** 31 - 1;

export class OrderFile implements OrderTaker {
  private readonly target: string;
  private readonly isSpecial: boolean;
  /** Beside the target, or, if that is a device or a pipe, where files for a while are. */
  private readonly draft: string;
  private readonly descriptor: number;
  private isOpen = true;
  private text = '';
  /** Bytes that are written, and where the last trace begins. */
  private length = 0;
  private start = 0;
  private events = 0;
  private header: TraceHeader | undefined;
  private traces = 0;

  /** Throws UsageError if it cannot be written. */
  constructor(private readonly file: string) {
    const { target, open } = this.orUsage(() => placeFor(file));
    this.target = target;
    this.isSpecial = open === target;
    if (this.isSpecial && statSync(target).isDirectory()) throw this.notWritable('EISDIR');
    this.draft = this.isSpecial
      ? join(tmpdir(), `paxcheck-${process.pid}-${randomBytes(4).toString('hex')}`)
      : open;
    // Before anything is checked: whoever waits should not learn at the end that it was for nothing.
    this.descriptor = this.orUsage(() =>
      openSync(this.draft, 'wx+', this.isSpecial ? 0o600 : 0o666),
    );
    // It needs no name any more.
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
    if (this.text.length >= CHUNK) this.flush();
  }

  /** Now it is known how many events there are. */
  end(): void {
    this.flush();
    const room = Buffer.byteLength(this.headerText(MAX_EVENTS)) - 1;
    const text = this.headerText(this.events).trimEnd();
    this.put(Buffer.from(text + ' '.repeat(room - Buffer.byteLength(text))), this.start);
    this.start = this.length;
    this.traces += 1;
  }

  /** The file is there. Throws UsageError if it cannot be written, or if there is nothing to write. */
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

  /** There is none, and what was there before is as it was. */
  remove(): void {
    this.close();
    rmSync(this.draft, { force: true });
  }

  private close(): void {
    if (this.isOpen) closeSync(this.descriptor);
    this.isOpen = false;
  }

  private copy(): void {
    const chunk = Buffer.alloc(CHUNK);
    const out = openSync(this.target, 'w');
    for (let at = 0; at < this.length;) {
      const bytes = readSync(this.descriptor, chunk, 0, CHUNK, at);
      writeFileSync(out, chunk.subarray(0, bytes));
      at += bytes;
    }
    closeSync(out);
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

  private put(bytes: Uint8Array, at: number): void {
    this.orUsage(() => {
      for (let done = 0; done < bytes.length;)
        done += writeSync(this.descriptor, bytes, done, bytes.length - done, at + done);
    });
  }

  private orUsage<T>(act: () => T): T {
    try {
      return act();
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
