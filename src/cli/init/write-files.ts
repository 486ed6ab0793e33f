/** Adds files to the user's project without changing any existing file. */

import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../../base/usage-error.js';
import { print } from '../terminal/print.js';
import { packagePath } from '../terminal/shipped.js';
import {
  describeDifference,
  differenceOf,
  isLibraryTemplate,
  type DifferingFile,
} from './library-files.js';
import { readProjectFile } from './project.js';
import type { Starter } from './starter.js';

export interface NewFile {
  readonly path: string;
  readonly text: string;
  readonly isLibrary?: boolean;
}

export interface WrittenFiles {
  readonly written: readonly string[];
  /** The files that already existed and were left unchanged. */
  readonly kept: readonly string[];
  /** The kept hosts, runners and loggers that differ from the shipped ones. */
  readonly differing: readonly DifferingFile[];
}

export function requireProjectFolder(dir: string): void {
  if (!statSync(dir, { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(
      `The folder ${dir} does not exist.`,
      "Pass your project's folder to --dir.",
    );
}

/** Reads the starter's templates, and gives each its path in the project. */
export const filesOf = ({ files, adaptText = (text) => text }: Starter, dir: string): NewFile[] =>
  files.map(([sourcePath, targetPath]) => ({
    path: join(dir, targetPath),
    text: adaptText(readFileSync(packagePath(`conformance/${sourcePath}`), 'utf8')),
    isLibrary: isLibraryTemplate(sourcePath),
  }));

/** Creates the file and returns true, or returns false if it already exists. */
function writeIfAbsent(path: string, text: string): boolean {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx' });
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return false;
    throw new UsageError(
      `Cannot write ${path} (${String(code)}).`,
      'Pass a writable folder to --dir.',
    );
  }
}

function compareWithKept({ path, text }: NewFile): DifferingFile[] {
  const reason = differenceOf(readProjectFile('', path) ?? '', text);
  return reason === undefined ? [] : [{ path, reason }];
}

export function writeNewFiles(files: readonly NewFile[]): WrittenFiles {
  const written = files
    .filter(({ path, text }) => writeIfAbsent(path, text))
    .map(({ path }) => path);
  const kept = files.filter(({ path }) => !written.includes(path));
  return {
    written,
    kept: kept.map(({ path }) => path),
    differing: kept.filter(({ isLibrary }) => isLibrary === true).flatMap(compareWithKept),
  };
}

export function printFiles({ written, kept, differing }: WrittenFiles): void {
  for (const path of written) print(`Created  ${path}`);
  for (const path of kept) print(`Kept     ${path} (already exists)`);
  for (const file of differing) print(`\n${describeDifference(file)}`);
}
