/** Helpers for output files that are written incrementally but appear only when complete. */
import { randomBytes } from 'node:crypto';
import { accessSync, closeSync, constants, existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { mayBeTrace } from '../../trace/files/folder.js';
import { UsageError } from '../../base/usage-error.js';

/**
 * Returns two paths for an output file. `target` is the final path, with links resolved.
 * `writePath` is where to write: a temporary file beside the target, or the target itself if it is
 * a device or pipe.
 */
export function resolveOutputPaths(file: string): { target: string; writePath: string } {
  const fileExists = existsSync(file);
  const isDeviceOrPipe = fileExists && !statSync(file).isFile();
  // A pipe has no real path to resolve.
  const target = fileExists && !isDeviceOrPipe ? realpathSync(file) : file;
  // Check permissions, because renaming would replace even a read-only file.
  if (fileExists) accessSync(target, constants.W_OK);
  return {
    target,
    writePath: isDeviceOrPipe
      ? target
      : join(dirname(target), `.paxcheck-${process.pid}-${randomBytes(4).toString('hex')}.tmp`),
  };
}

export function closeQuietly(descriptor: number): void {
  try {
    closeSync(descriptor);
  } catch {
    // The descriptor was already closed. The caller's original error is the one to report.
  }
}

/**
 * Throws UsageError if the output file is also an input, because overwriting it would destroy the
 * log.
 */
export function assertNotAnInput(option: string, file: string, inputs: readonly string[]): void {
  if (!existsSync(file)) return;
  const outputStats = statSync(file);
  const path = realpathSync(file);
  const isInput = inputs.some((input) => {
    if (input === '-' || !outputStats.isFile() || !existsSync(input)) return false;
    const stats = statSync(input);
    if (!stats.isDirectory()) return stats.dev === outputStats.dev && stats.ino === outputStats.ino;
    return path.startsWith(`${realpathSync(input)}${sep}`) && mayBeTrace(path);
  });
  if (isInput)
    throw new UsageError(
      `${option} ${file}: the output would overwrite an input file`,
      'Choose an output file outside the input files and folders.',
    );
}
