import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ciInstallFor } from './ci-install.js';
import { initProject } from './init.js';
import { packageManagerOf } from './package-manager.js';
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
      const [job] = Object.values<{ script: string[] }>(parse(gitlab!));
      expect(job!.script.slice(1, 3)).toEqual(['corepack enable', install]);
      expect(job!.script.at(-1)).toMatch(new RegExp(`^${exec} `));
      expect(gitlab).not.toMatch(/\bnpm\b/);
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
