/** Helpers for output files that are written incrementally but appear only when complete. */

import { randomBytes } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { UsageError, fileGuard } from '../../base/usage-error.js';
import { mayBeTrace } from '../../trace/files/folder.js';

/** Returns the descriptor of standard output or standard error, if `file` is a name for it. */
export function standardDescriptorOf(file: string): number | undefined {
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

/** Unlike `realpathSync`, this also follows a link to a file that does not exist yet. */
function followLinks(file: string): string {
  // For a cycle of links, `statSync` throws.
  if (statSync(file, { throwIfNoEntry: false }) !== undefined) return realpathSync(file);
  if (lstatSync(file, { throwIfNoEntry: false }) === undefined) return file;
  return followLinks(resolve(realpathSync(dirname(file)), readlinkSync(file)));
}

/**
 * Returns two paths for an output file. `target` is the final path, with links resolved.
 * `writePath` is where to write: a temporary file beside the target, or the target itself if it is
 * a stream or its folder is read-only.
 */
export function resolveOutputPaths(file: string): { target: string; writePath: string } {
  const fileExists = existsSync(file);
  // Check permissions, because renaming would replace even a read-only file.
  if (fileExists) accessSync(file, constants.W_OK);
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

/**
 * Throws UsageError if the file that `option` names cannot be written, so that a bad path fails
 * before a long search instead of after it.
 */
export function assertWritable(
  option: string,
  file: string | undefined,
  expected = 'a file in an existing, writable folder',
): void {
  if (file === undefined) return;
  const describe = (reason?: string): string => `Cannot write to ${file} (${reason}).`;
  const hint = `Pass ${option} ${expected}.`;
  if (file === '') throw new UsageError(`The file name of ${option} is empty.`, hint);
  if (file.endsWith(sep) || (existsSync(file) && statSync(file).isDirectory()))
    throw new UsageError(describe('it names a folder'), hint);
  fileGuard(({ code }) => describe(code), hint)(() => resolveOutputPaths(file));
}

/**
 * Throws UsageError if the output file is also an input, because overwriting it would destroy the
 * log.
 */
export function assertNotAnInput(option: string, file: string, inputs: readonly string[]): void {
  if (!existsSync(file)) return;
  // A file's id on Windows has 64 bits, so a number would round neighbouring ids to the same value.
  const outputStats = statSync(file, { bigint: true });
  const isInput = inputs.some((input) => {
    if (input === '-' || !outputStats.isFile() || !existsSync(input)) return false;
    const stats = statSync(input, { bigint: true });
    if (!stats.isDirectory()) return stats.dev === outputStats.dev && stats.ino === outputStats.ino;
    // Only the native function corrects the case of a name, which macOS and Windows ignore.
    const path = realpathSync.native(file);
    return path.startsWith(`${realpathSync.native(input)}${sep}`) && mayBeTrace(path);
  });
  if (isInput)
    throw new UsageError(
      `${option} ${file}: the output would overwrite an input file`,
      'Choose an output file outside the input files and folders.',
    );
}
