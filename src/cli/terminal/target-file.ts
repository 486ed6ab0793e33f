/** A file that is written bit by bit, and is there when it is whole. */
import { randomBytes } from 'node:crypto';
import { accessSync, closeSync, constants, existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { mayBeTrace } from '../../trace/files/folder.js';
import { UsageError } from './usage-error.js';

/** What is to be opened, and what it becomes: beside a file, or at the end of a link; a device or pipe is written to as it is. */
export function placeFor(file: string): { target: string; open: string } {
  const exists = existsSync(file);
  const isSpecial = exists && !statSync(file).isFile();
  // What a pipe links to has no path.
  const target = exists && !isSpecial ? realpathSync(file) : file;
  // Renaming would replace a file that its owner has locked.
  if (exists) accessSync(target, constants.W_OK);
  return {
    target,
    open: isSpecial
      ? target
      : join(dirname(target), `.paxcheck-${process.pid}-${randomBytes(4).toString('hex')}.tmp`),
  };
}

export function closeQuietly(descriptor: number): void {
  try {
    closeSync(descriptor);
  } catch {
    // It was closed already; the error that led here is the one to tell.
  }
}

/** Throws UsageError if the file is one of those that are read: a log that is written over is lost. */
export function refuseInput(option: string, file: string, inputs: readonly string[]): void {
  if (!existsSync(file)) return;
  const target = statSync(file);
  const path = realpathSync(file);
  const isInput = inputs.some((input) => {
    if (input === '-' || !target.isFile() || !existsSync(input)) return false;
    const { dev, ino, isDirectory } = ((stats) => ({
      dev: stats.dev,
      ino: stats.ino,
      isDirectory: stats.isDirectory(),
    }))(statSync(input));
    if (!isDirectory) return dev === target.dev && ino === target.ino;
    return path.startsWith(`${realpathSync(input)}${sep}`) && mayBeTrace(path);
  });
  if (isInput)
    throw new UsageError(
      `${option} ${file}: that file is one of those that are read`,
      'name another one, outside of the folders that are read: what is there would be lost',
    );
}
