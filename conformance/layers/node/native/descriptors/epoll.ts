/** The file of `epoll_create`. */

import { File, READY, withNormalBits } from './file.js';

const [ONE_SHOT, EDGE] = [1 << 30, 1 << 31];

interface Watch {
  readonly file: File;
  /** The program's `struct epoll_event`, which begins with the events that it wants. */
  readonly given: Buffer;
  /** The file's version at the latest event, which is Infinity once a single shot is spent. */
  seen: number;
}

export class Epoll extends File {
  private readonly watches = new Map<number, Watch>();

  readiness(): number {
    return this.collect(1, true).length > 0 ? READY.in : 0;
  }

  has(descriptor: number, file: File): boolean {
    return this.watches.get(descriptor)?.file === file;
  }

  set(descriptor: number, file: File, given: Buffer): void {
    this.watches.set(descriptor, { file, given, seen: -1 });
    this.touch();
  }

  delete(descriptor: number): void {
    this.watches.delete(descriptor);
  }

  /** Returns the `struct epoll_event` of each file that is ready. */
  collect(most: number, peeks = false): Buffer[] {
    const found = new Map<number, Watch>();
    const events: Buffer[] = [];
    for (const [descriptor, watch] of this.watches) {
      const { file, given, seen } = watch;
      const wanted = given.readInt32LE();
      if (file.references === 0) this.watches.delete(descriptor);
      if (file.references === 0 || seen === Infinity || (wanted & EDGE && seen === file.version))
        continue;
      const ready = withNormalBits(file.readiness()) & (wanted | READY.error | READY.hangUp);
      if (ready === 0) continue;
      const event = Buffer.from(given);
      event.writeInt32LE(ready);
      found.set(descriptor, watch);
      if (events.push(event) === most) break;
    }
    for (const [descriptor, watch] of peeks ? [] : found) {
      watch.seen = watch.given.readInt32LE() & ONE_SHOT ? Infinity : watch.file.version;
      // As in the kernel, it goes last, so that a file which stays ready starves no other.
      this.watches.delete(descriptor);
      this.watches.set(descriptor, watch);
    }
    return events;
  }
}
