import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packagePath } from '../terminal/shipped.js';
import { initProject } from './init.js';
import { createProject } from './testing/projects.js';

const PROGRAM = { what: 'program', ci: 'none', platform: 'linux' } as const;

describe.each([
  {
    language: 'python',
    folder: 'paxos-program',
    files: ['paxos_adapter.py', 'sample_node.py', 'test_paxos_program.py'],
    api: 'conformance/layers/python',
  },
  {
    language: 'go',
    folder: 'paxosprogram',
    files: ['sample/adapter.go', 'sample/paxos.go', 'program_test.go', 'go.mod'],
    api: 'conformance/layers/go/paxcheck/program.go',
  },
])('the test of a $language program', ({ language, folder, files, api }) => {
  it('is an adapter, a sample and a test', async () => {
    const dir = createProject({});
    const { written, setup } = await initProject({ ...PROGRAM, dir, language });
    expect([...written].sort()).toEqual(files.map((file) => join(dir, folder, file)).sort());
    expect(setup).toEqual([
      expect.stringContaining(packagePath(api)),
      expect.stringContaining('The test needs'),
    ]);
  });

  it('suggests --program before the test, which alone runs in CI', async () => {
    const installed = `node_modules/paxcheck/${api}`;
    const dir = createProject({ 'node_modules/.bin/paxcheck': '', [installed]: '' });
    const { next, setup } = await initProject({ ...PROGRAM, dir, language });
    expect(next[1]).toBe(`npx paxcheck drive --program ${folder}/${files[0]!}`);
    expect(next.at(-1)).toContain(folder);
    expect(next.join()).not.toContain('go mod');
    expect(setup[0]!.split(/\s/)).toContain(`${installed}.`);
    const { gitlab } = await initProject({ ...PROGRAM, dir, language, ci: 'gitlab' });
    expect(gitlab).toContain('paxos-failure');
    expect(gitlab).not.toContain('--program');
  });
});

it('gives a Java program without a build tool its test, and CI the JDK that it needs', async () => {
  const dir = createProject({ 'Server.java': '' });
  const { written, setup, next, gitlab } = await initProject({ ...PROGRAM, dir, ci: 'gitlab' });
  expect(written).toContain(join(dir, 'paxos-program/PaxosAdapter.java'));
  expect(setup.at(-1)).toBe('The test needs JDK 25.');
  expect(next.at(-1)).toContain('java paxos-program/ProgramTest.java');
  expect(gitlab).toContain('image: maven:3-eclipse-temurin-25\n');
  await initProject({ ...PROGRAM, dir, ci: 'github' });
  const workflow = join(dir, '.github/workflows/paxos-program.yml');
  expect(readFileSync(workflow, 'utf8')).toContain("java-version: '25'");
});

describe.each([
  { language: 'javascript', project: { 'package.json': '{}' }, adapter: 'adapter.mjs' },
  {
    language: 'typescript',
    project: { 'package.json': '{}', 'tsconfig.json': '{}' },
    adapter: 'adapter.mts',
  },
])('the test of a $language program', ({ project, adapter }) => {
  it('is an adapter, a sample, and a test that names the adapter', async () => {
    const dir = createProject(project);
    const { written, setup } = await initProject({ ...PROGRAM, dir });
    const files = [adapter, 'program-test.mjs', 'sample-node.mjs'];
    expect(written).toEqual(files.map((file) => join(dir, 'paxos-program', file)));
    expect(readFileSync(written[1]!, 'utf8')).toContain(`'paxos-program/${adapter}'`);
    expect(setup).toEqual(['The test needs Node 26 or later.']);
  });

  it('suggests --program before the test, which alone runs in CI, without a build', async () => {
    const dir = createProject({ ...project, 'node_modules/.bin/paxcheck': '' });
    const test = 'node --test paxos-program/program-test.mjs';
    const { next } = await initProject({ ...PROGRAM, dir });
    expect(next.slice(1)).toEqual([`npx paxcheck drive --program paxos-program/${adapter}`, test]);
    const { gitlab } = await initProject({ ...PROGRAM, dir, ci: 'gitlab' });
    expect(gitlab).toContain(test);
    expect(gitlab).toContain('paxos-failure');
    expect(gitlab).not.toMatch(/--program|tsc/);
  });
});

it('asks for no newer go.mod to test a program', async () => {
  const dir = createProject({ 'go.mod': 'module m\ngo 1.12\n' });
  const { setup } = await initProject({ ...PROGRAM, dir });
  expect(setup.slice(1)).toEqual(['The test needs Go 1.26 or later.']);
});

it('refuses the test of a program on Windows', async () => {
  await expect(
    initProject({ language: 'python', platform: 'win32', dir: createProject({}), what: 'program' }),
  ).rejects.toMatchObject({
    message: expect.stringContaining('needs Linux or macOS'),
    hint: expect.stringContaining('--template cluster'),
  });
});

it.each([
  ['c', 'cc -g'],
  ['c++', 'c++ -g'],
  ['rust', 'rustc --edition 2021 -g'],
])('builds the sample in %s first, also in CI', async (language, compiler) => {
  const dir = createProject({});
  const { next, gitlab } = await initProject({ language, dir, what: 'program', ci: 'gitlab' });
  for (const script of [next.join('\n'), gitlab!])
    expect(script.slice(0, script.indexOf('node --test'))).toContain(compiler);
});
