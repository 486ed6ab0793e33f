/** Builds the checkout and earlier commits. */

import { execFileSync, execSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundled } from '../../../src/testing/bundled.mjs';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

export interface Build {
  readonly name: string;
  readonly root: string;
  readonly dist: string;
  /** The file that caches its outcomes. The checkout has none. */
  readonly cacheFile?: string;
}

const git = (args: string[], env = process.env): string =>
  execFileSync('git', args, { cwd: ROOT, env, encoding: 'utf8', stdio: 'pipe' }).trim();

/** Inside Git's folder, the files survive `npm ci`, and no linter or test runner finds them. */
export const cacheFolder = (): string =>
  resolve(ROOT, git(['rev-parse', '--git-common-dir']), 'paxcheck', 'compare');

export function findCommit(name: string): string | undefined {
  try {
    return git(['rev-parse', '--verify', '--end-of-options', `${name}^{commit}`]);
  } catch {
    return undefined;
  }
}

/** Returns a text that changes with the tracked files of these paths. */
export const stateOf = (...paths: string[]): string =>
  git(['ls-files', '--stage', ...paths]) + git(['diff', '--', ...paths]);

function bundle(checkout: string, dist: string): void {
  execFileSync(process.execPath, [join(checkout, 'src/tools/build/bundle.mjs'), dist], {
    stdio: 'inherit',
  });
}

export function buildCheckout(): Build {
  const dist = bundled('');
  process.once('exit', () => rmSync(dist, { recursive: true, force: true }));
  bundle(ROOT, dist);
  return { name: 'the checkout', root: ROOT, dist };
}

function installPackages(checkout: string): void {
  const lockOf = (folder: string): string =>
    readFileSync(join(folder, 'package-lock.json'), 'utf8');
  if (lockOf(checkout) === lockOf(ROOT))
    symlinkSync(join(ROOT, 'node_modules'), join(checkout, 'node_modules'), 'junction');
  else execSync('npm ci --ignore-scripts --include=dev', { cwd: checkout, stdio: 'inherit' });
}

export function buildCommit(commit: string): Build {
  const checkout = join(cacheFolder(), commit);
  const dist = join(checkout, 'dist');
  if (!existsSync(dist)) {
    rmSync(checkout, { recursive: true, force: true });
    mkdirSync(checkout, { recursive: true });
    const env = { ...process.env, GIT_INDEX_FILE: join(checkout, '.index') };
    git(['read-tree', commit], env);
    git(['checkout-index', '--all', `--prefix=${checkout}/`], env);
    installPackages(checkout);
    // An interrupted build must not look finished.
    bundle(checkout, `${dist}-partial`);
    renameSync(`${dist}-partial`, dist);
  }
  return { name: commit.slice(0, 7), root: checkout, dist, cacheFile: `${checkout}.ndjson` };
}
