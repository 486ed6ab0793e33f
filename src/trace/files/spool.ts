/** What has to be read again and is nowhere else, such as what comes from a pipe: put aside on disk. Needs Node. */
import { Buffer } from 'node:buffer';
import {
  closeSync,
  createReadStream,
  mkdtempSync,
  openSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writingBelow } from '../../base/temp-error.js';

/** Throws TempFolderError if there is no room for it. */
export class Spool {
  private descriptor: number | undefined;
  private folder = '';
  private size = 0;

  /** The input as it is. */
  async *through(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of input) {
      this.add(chunk);
      yield chunk;
    }
  }

  /** Where these bytes begin among all. */
  add(bytes: Uint8Array): number {
    const descriptor = (this.descriptor ??= this.open());
    writingBelow(tmpdir(), () => {
      for (let done = 0; done < bytes.length;) done += writeSync(descriptor, bytes, done);
    });
    this.size += bytes.length;
    return this.size - bytes.length;
  }

  /** So many bytes from a place on. */
  piece(from: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    let done = 0;
    while (done < length) {
      const read = readSync(this.descriptor!, bytes, done, length - done, from + done);
      if (read === 0) throw new Error('a temporary file became shorter');
      done += read;
    }
    return bytes;
  }

  /** What has come so far. */
  read(): AsyncIterable<Uint8Array> {
    this.descriptor ??= this.open();
    return createReadStream('', { fd: this.descriptor, start: 0, autoClose: false });
  }

  private open(): number {
    this.folder = writingBelow(tmpdir(), () => mkdtempSync(join(tmpdir(), 'paxcheck-')));
    const descriptor = writingBelow(tmpdir(), () =>
      openSync(join(this.folder, 'input'), 'wx+', 0o600),
    );
    // It has no name any more, and is gone when this process is, however it ends. Where that cannot be, it is gone when it is done with.
    this.erase();
    return descriptor;
  }

  private erase(): void {
    try {
      rmSync(this.folder, { recursive: true, force: true });
    } catch {
      // It is removed later.
    }
  }

  /** After that there is no copy any more. */
  remove(): void {
    if (this.descriptor === undefined) return;
    closeSync(this.descriptor);
    this.erase();
    this.descriptor = undefined;
  }
}
