// Installs the dependencies if they are missing or older than the lock file. With --start, it leaves
// out the development tools, which take most of the time. It imports no package, and writes only to
// stderr because stdout belongs to the program.

import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, statSync, utimesSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));
/** The tour tests this library. The development tools include it too. */
const tourSubject = `${root}conformance/adapters/npm-paxos/`;

const LOCK_FILE = 'package-lock.json';
const INSTALLED_LOCK_FILE = 'node_modules/.package-lock.json';

/** @param {string} folder */
const isUpToDate = (folder) =>
  existsSync(folder + INSTALLED_LOCK_FILE) &&
  statSync(folder + INSTALLED_LOCK_FILE).mtimeMs >= statSync(folder + LOCK_FILE).mtimeMs;

/**
 * @param {string} folder
 * @param {string} description
 * @param {'--include=dev' | '--omit=dev'} selection
 */
function install(folder, description, selection) {
  process.stderr.write(`paxcheck: installing ${description} with npm ci ...\n`);
  // `--ignore-scripts` skips the build, which running from the sources does not need.
  // `--no-dry-run` overrides the option inherited from `npm pack --dry-run`.
  const options = [
    'ci',
    selection,
    '--prefix=.',
    '--ignore-scripts',
    '--no-dry-run',
    '--loglevel=error',
    '--no-audit',
    '--no-fund',
    '--no-progress',
  ];
  const npm = process.env.npm_execpath ?? '';
  const [command, args] = npm.endsWith('npm-cli.js')
    ? [process.execPath, [npm, ...options]]
    : process.platform === 'win32'
      ? ['cmd.exe', ['/d', '/c', 'npm', ...options]]
      : ['npm', options];
  const { status, error, stdout, stderr } = spawnSync(command, args, {
    cwd: folder,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  if (status !== 0) {
    process.stderr.write(
      `${stdout ?? ''}${stderr ?? ''}paxcheck: npm ci failed (${error?.message ?? `exit code ${status}`})\n`,
    );
    process.exit(1);
  }
  // Without this, a lock file dated in the future would trigger an installation at every start.
  const now = new Date(Math.max(Date.now(), statSync(folder + LOCK_FILE).mtimeMs + 1));
  utimesSync(folder + INSTALLED_LOCK_FILE, now, now);
}

function installMissing() {
  const hasTools = existsSync(`${root}node_modules/ts-node`);
  if (process.argv.includes('--start') && !hasTools) {
    if (!isUpToDate(root)) install(root, 'its dependencies', '--omit=dev');
    if (!isUpToDate(tourSubject)) install(tourSubject, 'a Paxos library to test', '--omit=dev');
  } else if (!hasTools || !isUpToDate(root)) {
    install(root, 'the development tools (up to a minute)', '--include=dev');
  }
}

/** A symlinked node_modules is shared with another checkout, and `npm ci` would empty it. */
const isLink =
  lstatSync(`${root}node_modules`, { throwIfNoEntry: false })?.isSymbolicLink() ?? false;

if (existsSync(root + LOCK_FILE) && !isLink) installMissing();
