/** How paxcheck is started in a project of somebody else's, here and where its tests are run for everybody. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { inPackage } from '../terminal/shipped.js';

/** What `npx --no paxcheck` starts, it finds in this folder or above. */
function isInstalled(folder: string): boolean {
  const above = dirname(folder);
  return (
    existsSync(join(folder, 'node_modules/.bin/paxcheck')) ||
    (above !== folder && isInstalled(above))
  );
}

/** As a shell takes it. */
export const quoted = (path: string): string =>
  /^[\w./\\:@+-]+$/.test(path) ? path : JSON.stringify(path);

/** A command for the shell that works in this folder. */
export function commandFor(folder: string): { command: string; installed: boolean } {
  if (isInstalled(resolve(folder))) return { command: 'npx paxcheck', installed: true };
  const compiled = inPackage('dist/src/cli/main.js');
  const isCheckout = existsSync(inPackage('src/cli/main.ts'));
  return {
    command: isCheckout
      ? `npm --prefix ${quoted(resolve(inPackage('.')))} start --silent --`
      : `node ${quoted(compiled)}`,
    installed: false,
  };
}

/** What npm can install paxcheck from: where this checkout was cloned from. Undefined if that is nowhere that others reach. */
export function packageUrl(): string | undefined {
  if (!existsSync(inPackage('.git'))) return undefined;
  const { status, stdout } = spawnSync(
    'git',
    ['-C', inPackage('.'), 'remote', 'get-url', 'origin'],
    { encoding: 'utf8' },
  );
  return status === 0 ? publicUrl(stdout.trim()) : undefined;
}

/** Without a name and a password that may be in it: it is written into files that others read. */
export function publicUrl(remote: string): string | undefined {
  const [, host, path] =
    /^(?:https?:\/\/|ssh:\/\/)?(?:[^@/]*@)?([\w.-]+\.[a-z]+)(?::\d+)?[:/]([\w./~-]+)$/i.exec(
      remote,
    ) ?? [];
  return host === undefined ? undefined : `git+https://${host}/${path!}`;
}
