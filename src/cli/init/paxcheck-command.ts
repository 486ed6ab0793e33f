/** Determines how to invoke paxcheck from the user's project, both locally and in CI. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { packagePath } from '../terminal/shipped.js';

/** Returns true if `npx --no paxcheck` would find an installation in this folder or above. */
function isInstalled(folder: string): boolean {
  const parentFolder = dirname(folder);
  return (
    existsSync(join(folder, 'node_modules/.bin/paxcheck')) ||
    (parentFolder !== folder && isInstalled(parentFolder))
  );
}

/** Quotes a path for the shell if it contains special characters. */
export const quotePath = (path: string): string =>
  /^[\w./\\:@+-]+$/.test(path) ? path : JSON.stringify(path);

/** Returns a shell command that starts paxcheck from this folder. */
export function paxcheckCommandFor(folder: string): { command: string; isInstalled: boolean } {
  if (isInstalled(resolve(folder))) return { command: 'npx paxcheck', isInstalled: true };
  const compiledMain = packagePath('dist/src/cli/main.js');
  const isCheckout = existsSync(packagePath('src/cli/main.ts'));
  return {
    command: isCheckout
      ? `npm --prefix ${quotePath(resolve(packagePath('.')))} start --silent --`
      : `node ${quotePath(compiledMain)}`,
    isInstalled: false,
  };
}

/**
 * Returns the URL from which npm can install paxcheck, which is the git remote `origin` of this
 * checkout. Returns undefined if that remote is missing or is not a network URL.
 */
export function packageUrl(): string | undefined {
  if (!existsSync(packagePath('.git'))) return undefined;
  const { status, stdout } = spawnSync(
    'git',
    ['-C', packagePath('.'), 'remote', 'get-url', 'origin'],
    { encoding: 'utf8' },
  );
  return status === 0 ? publicUrl(stdout.trim()) : undefined;
}

/**
 * Converts a git remote to an npm URL without user name or password, because the URL is written
 * into shared files.
 */
export function publicUrl(remote: string): string | undefined {
  const [, host, path] =
    /^(?:https?:\/\/|ssh:\/\/)?(?:[^@/]*@)?([\w.-]+\.[a-z]+)(?::\d+)?[:/]([\w./~-]+)$/i.exec(
      remote,
    ) ?? [];
  return host === undefined ? undefined : `git+https://${host}/${path!}`;
}
