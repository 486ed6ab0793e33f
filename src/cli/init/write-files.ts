/** Adds files to the user's project without changing any existing file. */
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { print } from '../terminal/print.js';
import { packagePath } from '../terminal/shipped.js';
import { UsageError } from '../../base/usage-error.js';
import type { Starter } from './starter.js';

export interface NewFile {
  readonly path: string;
  readonly text: string;
}

export interface WrittenFiles {
  readonly written: readonly string[];
  /** The files that already existed and were left unchanged. */
  readonly kept: readonly string[];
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

export function writeNewFiles(files: readonly NewFile[]): WrittenFiles {
  const written = files
    .filter(({ path, text }) => writeIfAbsent(path, text))
    .map(({ path }) => path);
  return { written, kept: files.map(({ path }) => path).filter((path) => !written.includes(path)) };
}

export function printFiles({ written, kept }: WrittenFiles): void {
  for (const path of written) print(`Created  ${path}`);
  for (const path of kept) print(`Kept     ${path} (already exists)`);
}
