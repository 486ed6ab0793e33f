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

/** The `packageManager` field counts first, because a lock file may be left from another tool. */
function managerConfiguredIn(folder: string): PackageManager | undefined {
  const { packageManager } = readPackageJson(folder);
  const declared = typeof packageManager === 'string' ? packageManager : '';
  const npm = hasAnyFile(folder, ['package-lock.json']) ? { ...NPM, install: 'npm ci' } : undefined;
  if (declared.startsWith('npm@')) return npm ?? NPM;
  if (declared.startsWith('pnpm@')) return PNPM;
  if (declared.startsWith('yarn@'))
    return declared.startsWith('yarn@1.') ? YARN_CLASSIC : YARN_BERRY;
  if (hasAnyFile(folder, ['pnpm-lock.yaml', 'pnpm-workspace.yaml'])) return PNPM;
  if (hasAnyFile(folder, ['.yarnrc.yml'])) return YARN_BERRY;
  const yarnLock = readProjectFile(folder, 'yarn.lock');
  if (yarnLock === undefined) return npm;
  return /^__metadata:/m.test(yarnLock) ? YARN_BERRY : YARN_CLASSIC;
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
