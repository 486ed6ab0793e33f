/**
 * Buffers data in a temporary file so that it can be read again, for example the input from a pipe.
 * Requires Node.
 */

import { Buffer } from 'node:buffer';
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writingBelow } from '../../base/temp-error.js';

const CHUNK_BYTES = 64 * 1024;

/** An append-only temporary file. Its methods throw TempFolderError if it cannot be written. */
export class Spool {
  private descriptor: number | undefined;
  private folder = '';
  private size = 0;

  /** Yields the input unchanged while copying it to the file. */
  async *tee(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of input) {
      this.append(chunk);
      yield chunk;
    }
  }

  /** Appends bytes and returns the offset at which they start. */
  append(bytes: Uint8Array): number {
    const descriptor = (this.descriptor ??= this.open());
    writingBelow(tmpdir(), () => {
      for (let transferredBytes = 0; transferredBytes < bytes.length;)
        transferredBytes += writeSync(descriptor, bytes, transferredBytes);
    });
    this.size += bytes.length;
    return this.size - bytes.length;
  }

  /** Reads `length` bytes starting at `offset`. */
  readRange(offset: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    let transferredBytes = 0;
    while (transferredBytes < length) {
      const bytesRead = readSync(
        this.descriptor!,
        bytes,
        transferredBytes,
        length - transferredBytes,
        offset + transferredBytes,
      );
      if (bytesRead === 0) throw new Error('a temporary file became shorter');
      transferredBytes += bytesRead;
    }
    return bytes;
  }

  /**
   * Streams everything written so far. It uses no `ReadStream`, which would close the file when a
   * reader stops early.
   */
  async *read(): AsyncGenerator<Uint8Array> {
    for (let offset = 0; offset < this.size; offset += CHUNK_BYTES)
      yield await Promise.resolve(
        this.readRange(offset, Math.min(CHUNK_BYTES, this.size - offset)),
      );
  }

  private open(): number {
    this.folder = writingBelow(tmpdir(), () => mkdtempSync(join(tmpdir(), 'paxcheck-')));
    const descriptor = writingBelow(tmpdir(), () =>
      openSync(join(this.folder, 'input'), 'wx+', 0o600),
    );
    // Unlink the open file so that it disappears however the process ends. If the platform forbids
    // that, `remove` deletes it.
    this.deleteFolder();
    return descriptor;
  }

  private deleteFolder(): void {
    try {
      rmSync(this.folder, { recursive: true, force: true });
    } catch {
      // Ignore the failure: `remove` tries to delete the folder again after closing the file.
    }
  }

  /** Closes and deletes the temporary file. */
  remove(): void {
    if (this.descriptor === undefined) return;
    closeSync(this.descriptor);
    this.deleteFolder();
    this.descriptor = undefined;
  }
}
