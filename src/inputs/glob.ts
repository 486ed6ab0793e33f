/**
 * Matches paths against `*`, `?`, `[0-9]` and `**`. Node 20 has no `fs.glob`, and tinyglobby
 * omits links to folders, whose traces would then go unchecked.
 */

import { existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { isMacMetadata } from '../base/mac-metadata.js';

export const hasWildcard = (path: string): boolean => /[*?]|\[!?[\w-]+\]/.test(path);

function translateToken(token: string): string {
  if (token === '*') return '.*';
  if (token === '?') return '.';
  return hasWildcard(token) ? token.replace('!', '^') : `\\${token}`;
}

export function nameMatcher(pattern: string, platform: string): (name: string) => boolean {
  const source = pattern.replace(/\[!?[\w-]+\]|[*?.+^$|\\(){}[\]]/g, translateToken);
  const exceptHidden = pattern.startsWith('.') ? '' : '(?!\\.)';
  try {
    const expression = new RegExp(
      `^${exceptHidden}${source}$`,
      platform === 'win32' ? 'isu' : 'su',
    );
    return (name) => expression.test(name);
  } catch {
    // A reversed range, such as [9-0], matches nothing.
    return () => false;
  }
}

const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** Returns the folder and those below it. Links are not descended, because they may form a cycle. */
const foldersFrom = (folder: string): string[] => [
  folder,
  ...matchesIn(folder, '*')
    .filter(isFolder)
    .flatMap((path) => (lstatSync(path).isSymbolicLink() ? [path] : foldersFrom(path))),
];

function matchesIn(folder: string, pattern: string): string[] {
  const literalPath = join(folder, pattern);
  if (existsSync(literalPath)) return [literalPath];
  try {
    return readdirSync(folder)
      .filter(nameMatcher(pattern, process.platform))
      .filter((name) => !isMacMetadata(name))
      .map((name) => join(folder, name));
  } catch {
    // The command then reports the path as unreadable, instead of passing without its files.
    return [literalPath];
  }
}

/** Returns the matching files and folders, sorted. A name that exists is taken literally. */
export function findMatches(pattern: string): string[] {
  if (existsSync(pattern)) return [pattern];
  const parent = dirname(pattern);
  if (parent === pattern) return [];
  const folders =
    basename(parent) === '**'
      ? findMatches(dirname(parent)).filter(isFolder).flatMap(foldersFrom)
      : findMatches(parent).filter(isFolder);
  const matches = folders.flatMap((folder) => matchesIn(folder, basename(pattern))).sort();
  return pattern.endsWith('/') || pattern.endsWith(sep) ? matches.filter(isFolder) : matches;
}
