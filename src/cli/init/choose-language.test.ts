import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import { initProject } from './init.js';
import { createProject } from './testing/projects.js';
import { initVectors } from './vectors.js';

const ONLY_PAXCHECK = { 'package.json': '{"devDependencies":{"paxcheck":"1"}}' };

const projectWith = (names: readonly string[], files = {}): string =>
  createProject({ ...files, ...Object.fromEntries(names.map((name) => [name, ''])) });

const fiveFiles = (extension: string): string[] =>
  ['acceptor', 'leader', 'learner', 'log', 'main'].map((name) => `src/paxos/${name}${extension}`);

describe.each([
  ['init', (dir: string) => initProject({ dir, what: 'logs' })],
  ['init --vectors', (dir: string) => initVectors({ dir })],
])('%s', (_, init) => {
  it.each([[{}], [ONLY_PAXCHECK]])('creates a module for Go code beside %j', async (files) => {
    const { language, next } = await init(projectWith([...fiveFiles('.go'), 'plot.py'], files));
    expect([language, next[1]]).toEqual(['go', 'go mod init paxos']);
  });

  it('works in a git worktree, whose .git is a file', async () => {
    expect((await init(projectWith(['.git', 'go.mod', 'paxos.go']))).language).toBe('go');
  });

  it('uses the Go module that encloses the folder, also in CI', async () => {
    const root = projectWith(['.git/config', '.github/x', 'paxos/paxos.go'], {
      'go.mod': 'go 1.24\n',
    });
    const { language, next, written } = await init(join(root, 'paxos'));
    expect(language).toBe('go');
    expect(next.join('\n')).not.toContain('go mod init');
    expect(readFileSync(written.at(-1)!, 'utf8')).toContain('go-version-file: go.mod\n');
  });

  it.each(
    sampleOf(1, [
      [['pyproject.toml', ...fiveFiles('.py'), 'speedups.c'], 'python'],
      [['node.py', '.venv/a.c', 'env/lib/site-packages/b.c', 'node_modules/c/d.js'], 'python'],
      [['go.mod', ...fiveFiles('.c')], 'go'],
      [['paxos.mjs'], 'javascript'],
      [['paxos.mjs', '._old.py', '__MACOSX/old.c'], 'javascript'],
    ]),
  )('takes %j for %s', async (names, language) => {
    expect(await init(projectWith(names))).toMatchObject({ language });
  });

  it.each(
    sampleOf(3, [
      [['CMakeLists.txt', 'scripts/plot.py'], /^There is no .* for c\./],
      [['Makefile', ...fiveFiles('.c'), 'scripts/plot.py'], /^There is no .* for c\./],
      [['Makefile', 'paxos.c', 'test.py'], /several languages: python, c\./],
      [['requirements.txt', ...fiveFiles('.c')], /several languages: python, c\./],
      [[...fiveFiles('.cpp'), 'plot.py'], /^There is no .* for c\+\+\./],
      [['rebar.config', 'src/paxos.erl'], /is written in erlang, which init does not support/],
      [['src/go.mod', 'src/paxos/paxos.go'], /go code in .* is built in a subfolder/],
      [[...fiveFiles('.java'), 'run.py'], /java code in .* has no pom\.xml/],
      [['paxos.rs'], /rust code in .* has no Cargo\.toml/],
    ]),
  )('writes nothing into %j, with or without an installed paxcheck', async (names, message) => {
    for (const dir of [projectWith(names), projectWith(names, ONLY_PAXCHECK)]) {
      const before = readdirSync(dir);
      await expect(init(dir)).rejects.toThrow(message);
      expect(readdirSync(dir)).toEqual(before);
    }
  });
});

it.each(['CMakeLists.txt', 'paxos.cpp'])('points a project with %s to drive', async (file) => {
  const dir = projectWith([file]);
  const error = { hint: expect.stringMatching(/--language c\S* --template program.*acceptor/) };
  await expect(initVectors({ dir })).rejects.toMatchObject(error);
  await expect(initProject({ dir, what: 'logs' })).rejects.toMatchObject(error);
  await expect(initProject({ dir, what: 'cluster' })).rejects.toMatchObject(error);
  expect((await initProject({ dir, what: 'acceptor', language: 'c' })).written).toHaveLength(1);
});

it('offers the C acceptor to a project that has only a Makefile', async () => {
  const dir = projectWith(['Makefile', 'paxos.c']);
  expect(await initProject({ dir, what: 'acceptor' })).toMatchObject({ language: 'c' });
});

it('offers the Java host to a Scala project', async () => {
  const dir = projectWith(['build.sbt', 'Paxos.scala']);
  await expect(initProject({ dir, what: 'cluster' })).rejects.toMatchObject({
    hint: expect.stringContaining('--language java --template cluster'),
  });
  expect((await initProject({ dir, what: 'cluster', language: 'java' })).written).not.toEqual([]);
});

it.each([
  [[], true],
  [['paxos.mjs'], false],
])('says why it takes %j for JavaScript: %s', async (names, saysWhy) => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await initProject({ dir: projectWith(names, ONLY_PAXCHECK), what: 'cluster' }, true);
  const printed = log.mock.calls.join();
  log.mockRestore();
  expect(printed.includes('because the folder has a package.json')).toBe(saysWhy);
});

it.each(
  sampleOf(1, [
    ['paxos.ts', 'typescript'],
    ['paxos.js', 'javascript'],
    ['paxos.py', 'python'],
  ]),
)('does not take its own files for a second language beside %s', async (file, language) => {
  const dir = projectWith([file], ONLY_PAXCHECK);
  await initProject({ dir, what: 'cluster', language: 'java' });
  expect(await initVectors({ dir })).toMatchObject({ language });
  for (const what of ['cluster', 'logs', 'acceptor'] as const)
    expect(await initProject({ dir, what })).toMatchObject({ language });
});

it('keeps the language of its own files in a project without other code', async () => {
  const dir = projectWith([], ONLY_PAXCHECK);
  await initProject({ dir, what: 'logs', language: 'python' });
  expect(await initProject({ dir, what: 'cluster' })).toMatchObject({ language: 'python' });
});
