/** `fs.cp`, on the layer's other calls. */

import type { CopyOptions, Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { codedError } from '../failures.js';
import { CALLS } from './calls.js';
import { type PathLike, overlay } from './overlay.js';

/** A filter gets each path as the program spelled it. */
const spell = (name: PathLike): string =>
  name instanceof URL ? fileURLToPath(name) : String(name);

const statusOf = (path: string, { dereference }: CopyOptions): Stats =>
  (dereference === true ? CALLS.stat(path) : CALLS.lstat(path)) as Stats;

const listPairs = (from: string, to: string): [from: string, to: string][] =>
  overlay()
    .list(overlay().pathOf(from))
    .map((child) => [join(from, child), join(to, child)]);

function checkPaths(from: string, to: string, source: Stats, options: CopyOptions): void {
  if (`${overlay().pathOf(to)}/`.startsWith(`${overlay().pathOf(from)}/`))
    throw codedError('ERR_FS_CP_EINVAL', `cannot copy ${from} to itself or into itself`);
  const isOntoFolder = CALLS.exists(to) ? CALLS.stat(to)!.isDirectory() : undefined;
  if (source.isDirectory() && isOntoFolder === false)
    throw codedError('ERR_FS_CP_DIR_TO_NON_DIR', `cannot overwrite ${to} with a directory`);
  if (!source.isDirectory() && isOntoFolder === true)
    throw codedError('ERR_FS_CP_NON_DIR_TO_DIR', `cannot overwrite the directory ${to}`);
  if (source.isDirectory() && options.recursive !== true)
    throw codedError('ERR_FS_EISDIR', `${from} is a directory (not copied)`);
}

function isAccepted(from: string, to: string, { filter }: CopyOptions): boolean {
  const answer: unknown = filter === undefined || filter(from, to);
  if (answer instanceof Promise)
    throw codedError('ERR_INVALID_RETURN_VALUE', 'The filter must return a boolean.', TypeError);
  return Boolean(answer);
}

export function cp(fromName: PathLike, toName: PathLike, options: CopyOptions = {}): void {
  const [from, to] = [spell(fromName), spell(toName)];
  if (!isAccepted(from, to, options)) return;
  const source = statusOf(from, options);
  checkPaths(from, to, source, options);
  const keepsTarget = options.force === false && CALLS.exists(to);
  if (keepsTarget && options.errorOnExist === true)
    throw codedError('ERR_FS_CP_EEXIST', `${to} already exists`);
  if (keepsTarget && !source.isDirectory()) return;
  if (source.isSymbolicLink()) CALLS.symlink();
  CALLS.mkdir(dirname(overlay().pathOf(to)), { recursive: true });
  if (source.isDirectory()) {
    CALLS.mkdir(to, { recursive: true, mode: source.mode });
    for (const pair of listPairs(from, to)) cp(...pair, options);
  } else {
    // Node removes the target first, so COPYFILE_EXCL among the options never fails.
    CALLS.copyFile(from, to);
  }
  if (options.preserveTimestamps === true) CALLS.utimes(to, source.atime, source.mtime);
}

/** An asynchronous `cp` awaits its filter. Returns options whose filter knows all its answers. */
export async function askFilter(
  fromName: PathLike,
  toName: PathLike,
  options: CopyOptions,
): Promise<CopyOptions> {
  const accepted = new Set<string>();
  async function ask(from: string, to: string): Promise<void> {
    if (!(await options.filter!(from, to))) return;
    accepted.add(from);
    if (options.recursive === true && CALLS.exists(from) && statusOf(from, options).isDirectory())
      for (const pair of listPairs(from, to)) await ask(...pair);
  }
  await ask(spell(fromName), spell(toName));
  return { ...options, filter: (from) => accepted.has(from) };
}
