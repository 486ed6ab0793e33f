/** A log file that stops growing at a size limit. */

import { closeSync, writeFileSync } from 'node:fs';
import { type Output, createOutput } from '../../../base/output.js';
import { cleanUpAtExit } from '../../adapter/cleanup.js';

const BATCH_CHARS = 65_536;

/** Writes synchronously in batches, so that a slow disk cannot make a queue grow in memory. */
export class CappedFile {
  /** True if lines are missing, because of the size limit or a write error. */
  isTruncated = false;
  /** Writes the last batch and closes the file. It also runs at exit, and at most once. */
  readonly close: () => void;
  private descriptor: number | undefined;
  private batch = '';
  private byteCount = 0;

  /** `truncationNote` is the file's last line if the file reaches `maxBytes`. */
  constructor(
    output: Output,
    private readonly maxBytes: number,
    private readonly truncationNote: string,
  ) {
    const descriptor = createOutput(output);
    this.descriptor = descriptor;
    this.close = cleanUpAtExit(() => {
      this.flush();
      this.descriptor = undefined;
      closeSync(descriptor);
    });
  }

  writeLine(line: string): void {
    if (this.isTruncated) return;
    this.byteCount += Buffer.byteLength(line) + 1;
    this.isTruncated = this.byteCount > this.maxBytes;
    this.batch += `${this.isTruncated ? this.truncationNote : line}\n`;
    if (this.batch.length >= BATCH_CHARS) this.flush();
  }

  flush(): void {
    try {
      if (this.descriptor !== undefined) writeFileSync(this.descriptor, this.batch);
    } catch {
      // The verdict does not depend on this file, so a full disk must not end the run.
      this.isTruncated = true;
    }
    this.batch = '';
  }
}
