import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ciInstallFor } from './ci-install.js';
import { initProject } from './init.js';
import { installPackageManager, packageManagerOf } from './package-manager.js';
import { createProject } from './testing/projects.js';
import { initVectors } from './vectors.js';

const PACKAGE = '{"devDependencies":{"vitest":"4","paxcheck":"1"},"scripts":{"test":"vitest"}}';
const declaring = (packageManager: unknown) => ({
  'package.json': JSON.stringify({ packageManager }),
});

describe.each([
  [{ 'pnpm-lock.yaml': '' }, 'pnpm install', 'pnpm exec'],
  [{ 'yarn.lock': '# yarn lockfile v1\n' }, 'yarn install --frozen-lockfile', 'npx'],
  [{ 'yarn.lock': '\n__metadata:\n  version: 8\n' }, 'yarn install', 'yarn run'],
  [{ ...declaring('pnpm@10.0.0'), 'package-lock.json': '' }, 'pnpm install', 'pnpm exec'],
  [declaring('yarn@1.22.22'), 'yarn install --frozen-lockfile', 'npx'],
  [declaring('yarn@4.0.0'), 'yarn install', 'yarn run'],
])('a package in a workspace with %j', (files, install, exec) => {
  const createPackage = (packageJson: string) =>
    join(createProject({ '.git/config': '', ...files, 'a/b/package.json': packageJson }), 'a/b');

  it('gets CI jobs that use its package manager', { tags: 'long' }, async () => {
    const options = { dir: createPackage(PACKAGE), ci: 'gitlab' } as const;
    for (const { gitlab } of [
      await initVectors(options),
      await initProject({ ...options, what: 'logs' }),
      await initProject({ ...options, what: 'acceptor' }),
    ]) {
      const [job] = Object.values<{ before_script: string[]; script: string[] }>(parse(gitlab!));
      expect(job!.before_script.slice(0, 2)).toEqual([
        'npm install --global corepack',
        'corepack enable',
      ]);
      expect(job!.script[1]).toBe(install);
      expect(job!.script.at(-1)).toMatch(new RegExp(`^${exec} `));
      expect(job!.script.join('\n')).not.toMatch(/\bnpm\b/);
    }
  });

  it('adds a missing paxcheck with that manager', () => {
    const { command } = ciInstallFor(createPackage('{}'), 'git+https://host.example/p.git');
    expect(command).toMatch(/^(pnpm|yarn) add .* paxcheck@file:/);
  });
});

it.each([
  [{ 'pnpm-lock.yaml': '', 'a/.git/config': '' }],
  [{ '.git/config': '', 'package-lock.json': '', 'a/package.json': '{}' }],
  [{ 'a/package.json': '{"packageManager":{"toString":1}}' }],
])('falls back to npm install in folder a of %j', (files) => {
  expect(packageManagerOf(join(createProject(files), 'a')).install).toBe('npm install');
});

it.each([
  [{ 'pnpm-lock.yaml': "lockfileVersion: '6.0'\n" }, ['corepack install --global pnpm@8']],
  [{ 'pnpm-lock.yaml': "lockfileVersion: '9.0'\n" }, []],
  [{ 'yarn.lock': '__metadata:\n  version: 6\n' }, ['corepack install --global yarn@3']],
  [{ '.yarnrc.yml': '' }, ['corepack install --global yarn@4']],
  [{ ...declaring('yarn@4.0.0'), 'yarn.lock': '__metadata:\n  version: 6\n' }, []],
])('selects the version of the manager that %j needs, unless Corepack does', (files, commands) => {
  expect(installPackageManager(createProject(files)).slice(2)).toEqual(commands);
});
