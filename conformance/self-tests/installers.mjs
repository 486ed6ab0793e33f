// Installs third-party packages beside their adapters in conformance/adapters, at locked versions.

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/**
 * @typedef {object} Installer
 * @property {Record<string, string | null>} tools The Debian package of each required program.
 * @property {[string, ...string[]]} command Runs in the adapter's folder.
 */

export const ADAPTERS = fileURLToPath(new URL('../adapters/', import.meta.url));

/** @type {Installer['command']} On Windows, npm is a batch file. */
const NPM = process.platform === 'win32' ? ['cmd', '/c', 'npm'] : ['npm'];

/** @type {Installer} */
const npmInstall = {
  tools: {},
  command: [...NPM, 'ci', '--ignore-scripts', '--no-audit', '--no-fund'],
};

/** @type {Installer} */
export const cargoBuild = {
  tools: { cargo: 'cargo' },
  command: ['cargo', 'build', '--locked', '--target-dir', 'build'],
};

/** @returns {Installer} */
export const pipInstall = (requirements = 'requirements.txt', target = 'build') => ({
  tools: { python3: 'python3-pip' },
  command: [
    'python3',
    '-m',
    'pip',
    'install',
    '--quiet',
    '--no-deps',
    '--require-hashes',
    '--upgrade',
    '--target',
    target,
    '-r',
    requirements,
  ],
});

/** @type {(...flags: string[]) => Installer} */
export const goBuild = (...flags) => ({
  // Debian's Go is older than the version that etcd's library requires.
  tools: { go: null },
  command: ['go', 'build', '-buildvcs=false', ...flags, '.'],
});

/** The packages of `npm run test:subjects`, by their adapter's folder. */
export const SUBJECTS = {
  'npm-paxos': npmInstall,
  gryadka: { ...npmInstall, tools: { 'redis-server': 'redis-server' } },
  'composable-paxos': pipInstall(),
  'essential-paxos': pipInstall(),
  konsensus: pipInstall(),
  'pypi-paxos': pipInstall(),
  omnipaxos: cargoBuild,
  'tikv-raft': cargoBuild,
  'etcd-raft': goBuild('-tags', 'with_tla', '-o', 'build/etcd-raft-trace'),
  'hashicorp-raft': /** @type {Installer} */ ({ ...goBuild(), command: ['sh', 'build.sh'] }),
};

/** @type {(command: string, ...args: string[]) => boolean} */
const succeeds = (command, ...args) => spawnSync(command, args, { stdio: 'ignore' }).status === 0;
/** @param {string} tool */
const canRun = (tool) => succeeds(tool, '--version') || succeeds(tool, 'version');

/**
 * Returns true if the tool runs. In CI, tries to install a missing tool from Debian first.
 * @param {string} tool
 * @param {string | null} debianPackage
 */
function ensureTool(tool, debianPackage) {
  if (canRun(tool)) return true;
  if (debianPackage === null || process.env.CI !== 'true' || process.getuid?.() !== 0) return false;
  const aptInstall = () =>
    succeeds('apt-get', 'install', '--yes', '--no-install-recommends', debianPackage);
  return (aptInstall() || (succeeds('apt-get', 'update') && aptInstall())) && canRun(tool);
}

/**
 * Returns the reason for a failure, or null on success.
 * @param {string} folder
 * @param {Installer} installer
 */
export function install(folder, { tools, command }) {
  for (const [tool, debianPackage] of Object.entries(tools))
    if (!ensureTool(tool, debianPackage))
      return debianPackage === null
        ? `no ${tool}; get its current version from its makers`
        : `no ${tool}; on Debian: apt-get install ${debianPackage}`;
  const [program, ...args] = command;
  const { status, stderr, error } = spawnSync(program, args, {
    cwd: `${ADAPTERS}${folder}`,
    encoding: 'utf8',
    timeout: 300_000,
  });
  if (status === 0) return null;
  const lastLine = (stderr || String(error ?? 'failed')).trim().split('\n').at(-1);
  return `${command.join(' ')} in conformance/adapters/${folder}: ${lastLine}`;
}
