/** A write through a shared map makes no system call, so such files are compared with what they were. */

import * as descriptors from '../../files/descriptors.js';
import { journal } from '../../files/journal.js';
import { perStart } from '../../start.js';
import { PAGE } from '../x64.js';
import type { DiskFile } from './disk-file.js';

/** Comparing a larger file would take too long. All of the node's files then count as synced. */
const MAX_COMPARED_BYTES = 16 << 20;

const ZEROS = Buffer.alloc(PAGE);

interface Watched {
  /** What the journal knows of it. */
  content: Buffer;
  readonly ranges: { readonly from: number; readonly to: number }[];
}

const watched = perStart(() => new Map<DiskFile, Watched>());

const contentOf = (file: DiskFile): Buffer =>
  file.readAt(Math.min(file.size, MAX_COMPARED_BYTES), 0);

/** The file stays open for as long as its node runs. */
export function watchMap(file: DiskFile, from: number, bytes: number): void {
  file.references++;
  const { ranges } = watched().getOrInsertComputed(file, () => ({
    content: contentOf(file),
    ranges: [],
  }));
  ranges.push({ from, to: from + bytes });
}

/** Call it before each output and each change to a file, and when the program rests. */
export function listMappedWrites(): void {
  for (const [file, known] of watched()) {
    const path = descriptors.pathOf(file.descriptor, 'write');
    if (path === undefined) continue;
    if (file.size > MAX_COMPARED_BYTES) {
      journal().addUnlisted();
      continue;
    }
    const content = contentOf(file);
    for (let offset = 0; offset < content.length; offset += PAGE) {
      const page = content.subarray(offset, offset + PAGE);
      const old = offset < known.content.length ? known.content.subarray(offset) : ZEROS;
      if (!page.equals(old.subarray(0, page.length)))
        journal().add('write', path, { offset, data: page.toString('base64') });
    }
    known.content = content;
  }
}

/** Syncs the whole file that is mapped there. A map that is not watched cannot have changed its file. */
export function syncMap(address: number): void {
  for (const [file, { ranges }] of watched())
    if (ranges.some(({ from, to }) => from <= address && address < to))
      descriptors.sync(file.descriptor);
}
