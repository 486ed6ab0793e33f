// Debian 12's wine cannot start Node 26, so this installs Debian 13's into a temporary folder.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

// debootstrap cannot install into a path with a space.
const root = mkdtempSync(join(tmpdir(), 'paxcheck-debian-'));
process.on('exit', () => rmSync(root, { recursive: true, force: true }));

/** Returns false if that fails, as it does without root. Its mounts end with their namespace. */
export function installWine() {
  const script = `debootstrap --variant=minbase trixie "$0" &&
    chroot "$0" apt-get install --yes --no-install-recommends wine wine64`;
  const { status } = spawnSync('unshare', ['--mount', 'sh', '-c', script, root], {
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
    stdio: 'ignore',
  });
  return status === 0;
}

/**
 * Runs a program of that Debian. Only its /usr is replaced, so all other paths keep their meaning.
 * @param {string[]} command
 * @param {import('node:child_process').SpawnSyncOptions} options
 */
export function runInDebian(command, options) {
  const script = 'mount --bind "$0/usr" /usr && exec "$@"';
  return spawnSync('unshare', ['--mount', 'sh', '-c', script, root, ...command], options);
}
