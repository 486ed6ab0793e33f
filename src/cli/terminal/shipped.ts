/**
 * Locates files that ship with paxcheck, so that paths in help texts work wherever it is installed.
 */

import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quoteArgument } from '../../base/shell.js';

/** The folder that contains package.json, whether running from src/ or dist/. */
const PACKAGE_ROOT =
  ['../../../', '../../../../']
    .map((path) => fileURLToPath(new URL(path, import.meta.url)))
    .find((folder) => existsSync(join(folder, 'package.json'))) ?? '.';

/**
 * Returns the absolute path of a file or folder that exists both in a checkout and in the package.
 */
export const packagePath = (path: string): string => join(PACKAGE_ROOT, path);

/**
 * Returns the path of a shipped file as the user would type it from the current folder. `path` is
 * the path in a checkout; the package may have only the compiled form of a TypeScript file.
 */
export function shippedPath(path: string): string {
  const existingPath =
    [path, join('dist', path.replace(/\.ts$/, '.js'))]
      .map((name) => join(PACKAGE_ROOT, name))
      .find(existsSync) ?? path;
  const relativePath = relative('', existingPath);
  const displayPath =
    isAbsolute(relativePath) || relativePath.length < existingPath.length
      ? relativePath
      : existingPath;
  return quoteArgument(displayPath);
}

const readSpecFile = (path: string): string => readFileSync(packagePath(`spec/${path}`), 'utf8');

/** A link to the manual would be broken in the copy, so it becomes a path. */
const withoutManualLinks = (markdown: string): string =>
  markdown.replace(/\[([^\]]+)\]\(\.\.\/([^)]+)\)/g, '$1 (`$2` in the paxcheck package)');

/** The specification and the schema that accompany test vectors, by their paths in the folder. */
export const vectorSpecTexts = (): [string, string][] => [
  ['vectors.md', withoutManualLinks(readSpecFile('vectors.md'))],
  ['schema/vectors.schema.json', readSpecFile('schema/vectors.schema.json')],
];
