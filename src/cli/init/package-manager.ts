/** The commands of the project's Node package manager. */

import { dirname, resolve } from 'node:path';
import { hasAnyFile, readPackageJson, readProjectFile, repositoryOf } from './project.js';

interface PackageManager {
  readonly name: 'npm' | 'pnpm' | 'yarn';
  /** Installs the project's dependencies. */
  readonly install: string;
  /** Adds the development dependency that follows, also at the root of a workspace. */
  readonly add: string;
  /** Runs the installed program that follows. */
  readonly exec: string;
  /** The major version that the lock file needs, if package.json declares none. */
  readonly major?: string | undefined;
}

const NPM: PackageManager = {
  name: 'npm',
  install: 'npm install',
  add: 'npm install --save-dev',
  exec: 'npx',
};

// In CI, pnpm and Yarn 2 or later refuse to change the lock file without being told.
const PNPM: PackageManager = {
  name: 'pnpm',
  install: 'pnpm install',
  add: 'pnpm add --save-dev --ignore-workspace-root-check',
  exec: 'pnpm exec',
};

const YARN_BERRY: PackageManager = {
  name: 'yarn',
  install: 'yarn install',
  add: 'yarn add --dev',
  exec: 'yarn run',
};

const YARN_CLASSIC: PackageManager = {
  name: 'yarn',
  install: 'yarn install --frozen-lockfile',
  add: 'yarn add --dev --ignore-workspace-root-check',
  // Its `yarn run` drops the options before a `--`.
  exec: 'npx',
};

/** The managers' last major versions that write an older format of the lock file. */
const PNPM_OF_LOCK_FORMAT: Readonly<Record<string, string>> = { 5: '7', 6: '8' };
const YARN_OF_LOCK_FORMAT: Readonly<Record<string, string>> = { 4: '2', 5: '3', 6: '3' };

function pnpmFor(lock = ''): PackageManager {
  const format = /^lockfileVersion: '?(\d+)/m.exec(lock)?.[1] ?? '';
  return { ...PNPM, major: PNPM_OF_LOCK_FORMAT[format] };
}

/** Corepack's default is Yarn 1, so a later one always needs its version. */
function yarnBerryFor(lock = ''): PackageManager {
  const format = /^__metadata:\s+version: (\d+)/m.exec(lock)?.[1] ?? '';
  return { ...YARN_BERRY, major: YARN_OF_LOCK_FORMAT[format] ?? '4' };
}

/** The `packageManager` field counts first, because a lock file may be left from another tool. */
function managerConfiguredIn(folder: string): PackageManager | undefined {
  const { packageManager } = readPackageJson(folder);
  const declared = typeof packageManager === 'string' ? packageManager : '';
  const npm = hasAnyFile(folder, ['package-lock.json']) ? { ...NPM, install: 'npm ci' } : undefined;
  if (declared.startsWith('npm@')) return npm ?? NPM;
  if (declared.startsWith('pnpm@')) return PNPM;
  if (declared.startsWith('yarn@'))
    return declared.startsWith('yarn@1.') ? YARN_CLASSIC : YARN_BERRY;
  if (hasAnyFile(folder, ['pnpm-lock.yaml', 'pnpm-workspace.yaml']))
    return pnpmFor(readProjectFile(folder, 'pnpm-lock.yaml'));
  const yarnLock = readProjectFile(folder, 'yarn.lock');
  if (hasAnyFile(folder, ['.yarnrc.yml']) || /^__metadata:/m.test(yarnLock ?? ''))
    return yarnBerryFor(yarnLock);
  return yarnLock === undefined ? npm : YARN_CLASSIC;
}

/** A package of a workspace uses the manager of an enclosing folder in its repository. */
export function packageManagerOf(folder: string): PackageManager {
  const own = managerConfiguredIn(folder);
  if (own !== undefined) return own;
  if (repositoryOf(folder).root === resolve(folder)) return NPM;
  const enclosing = packageManagerOf(dirname(resolve(folder)));
  // `npm ci` would fail in a package that the enclosing lock file does not cover.
  return enclosing.name === 'npm' ? NPM : enclosing;
}

/** Returns the commands that add the project's manager to a fresh Node, which has only npm. */
export function installPackageManager(folder: string): string[] {
  const { name, major } = packageManagerOf(folder);
  if (name === 'npm') return [];
  return [
    'npm install --global corepack',
    'corepack enable',
    ...(major === undefined ? [] : [`corepack install --global ${name}@${major}`]),
  ];
}
