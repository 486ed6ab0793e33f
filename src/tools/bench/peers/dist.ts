/**
 * Provides a build of the current sources, as users would get it. The benchmark measures a copy, so
 * that a concurrent build or edit cannot affect it.
 */

import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ToolError } from './tools.js';

export const REPO_ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
export const CLI_ENTRY = 'dist/src/cli/main.js';
const SOURCE_FOLDERS = ['model', 'src', 'conformance', 'spec/schema'];
const UNSHIPPED_PREFIX = join('src', 'tools') + sep;

/** Returns the file's modification time in milliseconds, or 0 if it does not exist. */
const modifiedAtMs = (file: string): number =>
  statSync(join(REPO_ROOT, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;

function latestSourceChangeMs(): number {
  const files = SOURCE_FOLDERS.flatMap((folder) =>
    readdirSync(join(REPO_ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) =>
      join(folder, file),
    ),
  );
  return Math.max(
    ...files
      .filter((file) => !file.startsWith(UNSHIPPED_PREFIX) && !file.endsWith('.test.ts'))
      .map(modifiedAtMs),
  );
}

function compileInto(folder: string): void {
  try {
    execFileSync(
      process.execPath,
      [join(REPO_ROOT, 'src/tools/build/bundle.mjs'), join(folder, 'dist')],
      {
        stdio: ['ignore', 2, 2],
      },
    );
  } catch {
    throw new ToolError('The sources do not compile. Run "npm run typecheck"');
  }
}

/**
 * Puts a built copy into the empty folder and returns its entry file. Throws ToolError if the
 * sources do not compile.
 */
export function createBuiltCopy(folder: string, log: (line: string) => void): string {
  if (modifiedAtMs(CLI_ENTRY) >= latestSourceChangeMs())
    cpSync(join(REPO_ROOT, 'dist'), join(folder, 'dist'), { recursive: true });
  else {
    log('dist/ is missing or outdated. Compiling the sources into a temporary folder ...');
    compileInto(folder);
  }
  // The copy needs package.json to load as ES modules, and the rest for what its commands read.
  cpSync(join(REPO_ROOT, 'package.json'), join(folder, 'package.json'));
  for (const name of ['node_modules', 'conformance', 'spec', 'traces'])
    symlinkSync(join(REPO_ROOT, name), join(folder, name), 'junction');
  return join(folder, CLI_ENTRY);
}
