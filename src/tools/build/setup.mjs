// Runs before `npm start` and `npm test`, and installs the dependencies if they are missing or
// older than the lock file. It imports no package, and writes only to stderr because stdout belongs
// to the program.
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, statSync, utimesSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const lockFile = `${root}package-lock.json`;
const installedLockFile = `${root}node_modules/.package-lock.json`;

/** A symlinked node_modules is shared with another checkout, and `npm ci` would empty it. */
const isLink =
  lstatSync(`${root}node_modules`, { throwIfNoEntry: false })?.isSymbolicLink() ?? false;

/** Also checks for ts-node, which `npm ci --omit=dev` leaves out and the sources need to run. */
function isUpToDate() {
  return (
    existsSync(`${root}node_modules/ts-node`) &&
    existsSync(installedLockFile) &&
    statSync(installedLockFile).mtimeMs >= statSync(lockFile).mtimeMs
  );
}

function install() {
  // `--ignore-scripts` skips the build, which running from the sources does not need.
  // `--no-dry-run` overrides the option inherited from `npm pack --dry-run`.
  const options = [
    'ci',
    '--include=dev',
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
    : ['npm', options];
  return spawnSync(command, args, {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

if (existsSync(lockFile) && !isLink && !isUpToDate()) {
  process.stderr.write(
    'paxcheck: installing the dependencies in package-lock.json with npm ci (only ' +
      'when something is missing or has changed; about a minute) ...\n',
  );
  const { status, error, stdout, stderr } = install();
  if (status === 0) {
    // Without this, a lock file dated in the future would trigger an installation at every start.
    const now = new Date(Math.max(Date.now(), statSync(lockFile).mtimeMs));
    utimesSync(installedLockFile, now, now);
  } else {
    process.stderr.write(
      `${stdout ?? ''}${stderr ?? ''}paxcheck: npm ci failed (${error?.message ?? `exit code ${status}`})\n`,
    );
    process.exitCode = 1;
  }
}
