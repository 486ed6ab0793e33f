/** Installs Debian packages for the tests of real systems, without starting or enabling a service. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const APT_TIMEOUT_MS = 600_000;
/** The tools that package scripts call to start or enable services. */
const SERVICE_TOOLS = [
  'deb-systemd-helper',
  'deb-systemd-invoke',
  'invoke-rc.d',
  'service',
  'systemctl',
  'update-rc.d',
];

const isInstalled = (program: string): boolean =>
  spawnSync('sh', ['-c', 'command -v "$0"', program], { stdio: 'ignore' }).status === 0;

/**
 * Installs the packages if any of the programs is missing. Returns the reason if the programs
 * cannot be installed on this machine.
 */
export function ensureInstalled(
  programs: readonly string[],
  packages: readonly string[],
): string | undefined {
  const missingPrograms = (): string[] => programs.filter((program) => !isInstalled(program));
  if (missingPrograms().length === 0) return undefined;
  if (process.getuid?.() !== 0 || !isInstalled('apt-get'))
    return `missing programs: ${missingPrograms().join(', ')}. On Debian, run: apt-get install ${packages.join(' ')}`;
  const failure = install(packages);
  return missingPrograms().length === 0
    ? undefined
    : `apt-get did not install ${missingPrograms().join(', ')}: ${failure ?? 'not in these packages'}`;
}

/** Installs the packages. Returns the reason, usually apt's last line, if that fails. */
function install(packages: readonly string[]): string | undefined {
  // Put no-op stubs of the service tools first in dpkg's PATH, so that no service starts. Unlike a
  // policy-rc.d file, the stubs affect no other installation.
  const stubFolder = mkdtempSync(join(tmpdir(), 'paxcheck-stubs-'));
  try {
    for (const tool of SERVICE_TOOLS)
      writeFileSync(join(stubFolder, tool), '#!/bin/sh\nexit 0\n', { mode: 0o755 });
    if (spawnSync(join(stubFolder, 'service')).status !== 0)
      return `programs in ${tmpdir()} cannot be run, so services could not be kept from starting`;
    const command = [
      'install',
      '--yes',
      '--no-install-recommends',
      '--no-remove',
      `--option=DPkg::Path=${stubFolder}:/usr/sbin:/usr/bin:/sbin:/bin`,
      '--option=DPkg::Lock::Timeout=120',
      ...packages,
    ];
    if (aptGet(command) === undefined) return undefined;
    aptGet(['update']);
    return aptGet(command);
  } finally {
    rmSync(stubFolder, { recursive: true });
  }
}

function aptGet(args: readonly string[]): string | undefined {
  const { status, stderr, error } = spawnSync('apt-get', args, {
    encoding: 'utf8',
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive', NEEDRESTART_SUSPEND: '1' },
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: APT_TIMEOUT_MS,
  });
  return status === 0 ? undefined : (error?.message ?? stderr.trim().split('\n').at(-1));
}
