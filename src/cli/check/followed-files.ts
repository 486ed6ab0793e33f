/** Tells whether followed log files have changed, and whether they have only grown. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { listLogFiles } from '../../inputs/mapped.js';

interface FileState {
  readonly file: string;
  readonly size: number;
  readonly modifiedNs: bigint;
}

/** Both maps have a key for each file that survives renaming. */
export type FileStates = ReadonlyMap<string, FileState>;
export type FileContents = ReadonlyMap<string, { readonly size: number; readonly digest: string }>;

export async function statesOf(paths: readonly string[]): Promise<FileStates> {
  const states = new Map<string, FileState>();
  for (const file of listLogFiles(paths)) {
    const stats = await stat(file, { bigint: true }).catch(() => null);
    if (stats === null) continue;
    const { dev, ino, size, mtimeNs } = stats;
    states.set(`${dev} ${ino}`, { file, size: Number(size), modifiedNs: mtimeNs });
  }
  return states;
}

/** Returns a digest of the first `size` bytes, or of as many as can be read. */
async function digestOf(file: string, size: number): Promise<string> {
  const hash = createHash('sha1');
  try {
    for await (const chunk of createReadStream(file, { end: size - 1 }))
      hash.update(chunk as Buffer);
  } catch {
    // A file that has just been removed counts as empty.
  }
  return hash.digest('hex');
}

export async function contentsOf(states: FileStates): Promise<FileContents> {
  const contents = new Map<string, { size: number; digest: string }>();
  for (const [identity, { file, size }] of states)
    if (size > 0) contents.set(identity, { size, digest: await digestOf(file, size) });
  return contents;
}

/** Returns true unless each file still begins with its earlier contents. */
export async function hasLostLines(earlier: FileContents, now: FileStates): Promise<boolean> {
  for (const [identity, { size, digest }] of earlier) {
    const state = now.get(identity);
    if (state === undefined || (await digestOf(state.file, size)) !== digest) return true;
  }
  return false;
}
