/** Recognises the names of one file, so that its events are read only once. */

import { lstatSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/**
 * Returns the same text for every spelling of a path, and every symbolic link to it. Hard links stay
 * distinct, because tools that save space make them of different nodes' equal files.
 */
export function identityOf(path: string): string {
  try {
    return path === '-' ? path : realpathSync.native(path);
  } catch {
    // Whoever opens the path reports the error.
    return path;
  }
}

function countLinks(path: string): number {
  if (dirname(path) === path) return 0;
  try {
    return Number(lstatSync(path).isSymbolicLink()) + countLinks(dirname(path));
  } catch {
    return 0;
  }
}

/**
 * Takes the files of each argument, and returns each file once, in order of first mention. Names
 * identify nodes and rotated files, so `n1.log` is preferred to a link `current.log`, and then the
 * spelling of the longest listing, which the file's neighbours share.
 */
export function uniqueFiles(listings: readonly (readonly string[])[]): string[] {
  const mentions = listings.flatMap((files) => files.map((file) => ({ file, size: files.length })));
  return [...Map.groupBy(mentions, ({ file }) => identityOf(file)).values()].map(
    (names) =>
      [...names].sort(
        (a, b) => countLinks(resolve(a.file)) - countLinks(resolve(b.file)) || b.size - a.size,
      )[0]!.file,
  );
}

/** Returns the skipped files that were not read under another name. */
export function unreadFiles<T extends { readonly file: string }>(
  skipped: readonly T[],
  read: readonly { readonly file: string }[],
): T[] {
  if (skipped.length === 0) return [];
  const identities = new Set(read.map(({ file }) => identityOf(file)));
  return skipped.filter(({ file }) => !identities.has(identityOf(file)));
}
