/** Helpers for output files that are written incrementally but appear only when complete. */

import { randomBytes } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  openSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';

/** Returns the descriptor of standard output or standard error, if `file` is a name for it. */
function standardDescriptorOf(file: string): number | undefined {
  if (!existsSync(file)) return undefined;
  const { dev, ino } = statSync(file, { bigint: true });
  return [1, 2].find((descriptor) => {
    const stats = fstatSync(descriptor, { bigint: true });
    return ino !== 0n && stats.dev === dev && stats.ino === ino;
  });
}

/** Returns true for an output that cannot be replaced: a device, a pipe or an open descriptor. */
export const isStream = (file: string): boolean =>
  existsSync(file) &&
  (!statSync(file).isFile() ||
    file.startsWith('/dev/fd/') ||
    standardDescriptorOf(file) !== undefined);

/**
 * Opens an output for writing in place, and returns its descriptor with a function to close it. A
 * stream keeps what it has received, even if it is redirected to a file.
 */
export function openInPlace(file: string): { descriptor: number; close: () => void } {
  // If it were opened again, this text and the report would overwrite each other.
  const standardDescriptor = standardDescriptorOf(file);
  if (standardDescriptor !== undefined)
    return { descriptor: standardDescriptor, close: () => undefined };
  const descriptor = openSync(file, isStream(file) ? 'a' : 'w');
  return { descriptor, close: () => closeSync(descriptor) };
}

/** Unlike `realpathSync`, this also follows a link to a file that does not exist yet. */
function followLinks(file: string): string {
  // For a cycle of links, `statSync` throws.
  if (statSync(file, { throwIfNoEntry: false }) !== undefined) return realpathSync(file);
  const folder = realpathSync(dirname(file));
  if (lstatSync(file, { throwIfNoEntry: false }) === undefined) return join(folder, basename(file));
  return followLinks(resolve(folder, readlinkSync(file)));
}

/**
 * Returns two paths for an output file. `target` is the final path, with links resolved.
 * `writePath` is where to write: a temporary file beside the target, or the target itself if it is
 * a stream or its folder is read-only.
 */
export function resolveOutputPaths(file: string): { target: string; writePath: string } {
  const fileExists = existsSync(file);
  // Check permissions, because renaming would replace even a read-only file.
  if (fileExists && standardDescriptorOf(file) === undefined) accessSync(file, constants.W_OK);
  if (isStream(file)) return { target: file, writePath: file };
  const target = followLinks(file);
  try {
    accessSync(dirname(target) + sep, constants.W_OK);
  } catch (error) {
    if (!fileExists) throw error;
    return { target, writePath: target };
  }
  const name = `.paxcheck-${process.pid}-${randomBytes(4).toString('hex')}.tmp`;
  return { target, writePath: join(dirname(target), name) };
}
