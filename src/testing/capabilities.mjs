// A test that cannot run on every machine names what it needs, as in `{ tags: 'needs-symlinks' }`.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';

/** Windows refuses without a privilege, and wine reports success but creates nothing. */
function canCreateSymlink() {
  const folder = mkdtempSync(join(tmpdir(), 'symlink-probe-'));
  try {
    symlinkSync('target', join(folder, 'link'));
    return readlinkSync(join(folder, 'link')) === 'target';
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const isUnix = () => process.platform !== 'win32';

/** @type {Record<string, () => boolean>} */
const PROBES = {
  symlinks: canCreateSymlink,
  // Wine shows the host's device at this path, but cannot use it as one.
  'dev-null': () => isUnix() && existsSync('/dev/null'),
  // The superuser ignores file modes, and Windows has no mode that forbids reading.
  permissions: () => isUnix() && process.getuid?.() !== 0,
  // On Windows, sending a signal kills the process without calling its handlers.
  signals: isUnix,
  // Git for Windows has a shell too, but Node cannot use its named pipes or process ids.
  'unix-tools': () => isUnix() && spawnSync('sh', ['-c', 'exit']).status === 0,
};

/** @param {() => boolean} probe */
function succeeds(probe) {
  try {
    return probe();
  } catch {
    return false;
  }
}

/** Returns a Vitest tag for each capability, which skips its tests if this machine lacks it. */
export const capabilityTags = (probes = PROBES) =>
  Object.entries(probes).map(([capability, probe]) => ({
    name: `needs-${capability}`,
    // `skip: false` would override a test's other tags.
    ...(!succeeds(probe) && { skip: true, meta: { missingCapability: capability } }),
  }));
