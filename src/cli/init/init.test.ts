import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { inPackage } from '../terminal/shipped.js';
import { startIn } from './init.js';
import { LANGUAGES } from './languages.js';
import { publicUrl } from './paxcheck-command.js';

const temp = mkdtempSync(join(tmpdir(), 'init-test-'));
afterAll(() => rmSync(temp, { recursive: true }));

/** A project with these files; those without a text are empty. */
function project(files: Readonly<Record<string, string>>): string {
  const dir = mkdtempSync(join(temp, 'project-'));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, file)), { recursive: true });
    writeFileSync(join(dir, file), text);
  }
  return dir;
}

/** What is written, seen from the project, and the last command. */
async function started(
  files: Readonly<Record<string, string>>,
  what: 'logs' | 'acceptor' = 'logs',
) {
  const dir = project(files);
  const { language, written, next } = await startIn({ dir, what });
  return [
    language,
    ...written.map((path) => relative(dir, path).replaceAll('\\', '/')),
    next.at(-1),
  ];
}

describe('paxcheck init finds the language, and where its tests are', () => {
  it.each([
    [
      { 'pyproject.toml': '' },
      ['python', 'paxos_trace.py', 'test_paxos_trace.py', 'pytest test_paxos_trace.py'],
    ],
    [
      { 'setup.py': '', 'tests/__init__.py': '' },
      [
        'python',
        'tests/paxos_trace.py',
        'tests/test_paxos_trace.py',
        'pytest tests/test_paxos_trace.py',
      ],
    ],
    [
      { 'kvlog/node.py': '', 'tests/test_log.py': '' },
      [
        'python',
        'tests/paxos_trace.py',
        'tests/test_paxos_trace.py',
        'pytest tests/test_paxos_trace.py',
      ],
    ],
    [
      { 'go.mod': 'module m', 'tools/release.py': '' },
      ['go', 'paxostrace/trace.go', 'paxostrace/trace_test.go', 'go test ./paxostrace'],
    ],
    [
      { 'Cargo.toml': '[package]\nname = "m"' },
      ['rust', 'src/paxos_trace.rs', 'tests/paxos_trace.rs', 'cargo test --test paxos_trace'],
    ],
    [
      { 'pom.xml': '<project/>' },
      [
        'java',
        'src/main/java/paxostrace/PaxosTrace.java',
        'src/test/java/paxostrace/PaxosTraceTest.java',
        'mvn test -Dtest=PaxosTraceTest',
      ],
    ],
    [
      { 'build.gradle.kts': '', gradlew: '' },
      [
        'java',
        'src/main/java/paxostrace/PaxosTrace.java',
        'src/test/java/paxostrace/PaxosTraceTest.java',
        './gradlew test --tests PaxosTraceTest',
      ],
    ],
    [
      {
        'package.json': '{"devDependencies":{"vitest":"4"}}',
        'src/log/a.test.ts': '',
        'test/data.json': '',
      },
      [
        'typescript',
        'src/paxos-trace.ts',
        'src/paxos-trace.test.ts',
        'npx vitest run src/paxos-trace.test.ts',
      ],
    ],
    [
      {
        'package.json': '{"devDependencies":{"typescript":"6","jest":"30"}}',
        'test/a.test.ts': '',
      },
      [
        'typescript',
        'test/paxos-trace.ts',
        'test/paxos-trace.test.ts',
        'npx jest test/paxos-trace.test.ts',
      ],
    ],
    [
      { 'package.json': '{}' },
      ['javascript', 'paxos-trace.mjs', 'paxos-trace-test.mjs', 'node --test paxos-trace-test.mjs'],
    ],
    [
      { 'package.json': '{"dependencies":{"paxcheck":"1"}}', 'go.mod': '' },
      ['go', 'paxostrace/trace.go', 'paxostrace/trace_test.go', 'go test ./paxostrace'],
    ],
  ])('%j', async (files, expected) => {
    expect(await started(files)).toEqual(expected);
  });

  it('with jest, the test asks jest, and imports as its compilers do', async () => {
    const dir = project({ 'package.json': '{"devDependencies":{"typescript":"6","jest":"30"}}' });
    await startIn({ dir, what: 'logs' });
    const text = readFileSync(join(dir, 'paxos-trace.test.ts'), 'utf8');
    expect(text).toContain("from '@jest/globals'");
    expect(text).not.toMatch(/vitest|\.js'/);
  });

  it.each([
    [{}, /nothing in .* tells which language/],
    [{ 'Cargo.toml': '[workspace]' }, /nothing in .* tells/],
    [{ 'go.mod': '', 'pyproject.toml': '' }, /python and go$/],
  ])('refuses %j, and says what there is', async (files, message) => {
    await expect(startIn({ dir: project(files), what: 'logs' })).rejects.toMatchObject({
      message: expect.stringMatching(message),
      hint: expect.stringContaining('--language'),
    });
  });

  it('has no logger for C, and says what there is instead', async () => {
    await expect(startIn({ dir: project({}), what: 'logs', language: 'c' })).rejects.toMatchObject({
      hint: expect.stringContaining('--what acceptor'),
    });
  });
});

describe('paxcheck init writes', () => {
  it.each(Object.keys(LANGUAGES))('the acceptor in %s', async (language) => {
    const dir = project({});
    const { written, next } = await startIn({ dir, what: 'acceptor', language });
    expect(written).toHaveLength(1);
    expect(readFileSync(written[0]!, 'utf8')).toContain('paxos-drive');
    expect(next.at(-1)).toContain(' drive -- ');
  });

  it('nothing over what is there', async () => {
    const dir = project({ 'go.mod': '', 'paxostrace/trace.go': 'package mine' });
    const { written, kept } = await startIn({ dir, what: 'logs' });
    expect([written, kept]).toEqual([
      [join(dir, 'paxostrace/trace_test.go')],
      [join(dir, 'paxostrace/trace.go')],
    ]);
    expect(readFileSync(kept[0]!, 'utf8')).toBe('package mine');
  });

  it('a command that works without paxcheck in the project, and the plain one with it', async () => {
    expect((await startIn({ dir: project({ 'go.mod': '' }), what: 'logs' })).next[1]).toMatch(
      /^(export |\$env:)PAXCHECK.*(--prefix|main\.js)/,
    );
    const { next } = await startIn({
      dir: project({ 'setup.py': '', 'node_modules/.bin/paxcheck': '' }),
      what: 'acceptor',
    });
    expect(next.slice(1)).toEqual(['npx paxcheck drive -- python3 paxcheck/acceptor.py']);
  });
});

describe('a job for CI', () => {
  it('is a workflow in the root of a repository of GitHub, which runs what the user is told to run', async () => {
    const root = project({
      '.git/config': 'url = git@github.com:me/mine.git',
      'services/log/go.mod': '',
    });
    const { written, next } = await startIn({ dir: join(root, 'services/log'), what: 'logs' });
    expect(written.map((path) => relative(root, path))).toContain(
      join('.github', 'workflows', 'paxcheck.yml'),
    );
    const { jobs } = parse(readFileSync(join(root, '.github/workflows/paxcheck.yml'), 'utf8'));
    const { run, 'working-directory': folder } = jobs.paxcheck.steps.at(-1);
    expect(folder).toBe('services/log');
    expect(run.trim().split('\n').at(-1)).toBe(next.at(-1));
    expect(jobs.paxcheck.steps).toContainEqual({
      uses: 'actions/setup-go@v6',
      with: { 'go-version-file': 'services/log/go.mod' },
    });
  });

  it('is told for GitLab, and written nowhere', async () => {
    const dir = project({
      '.gitlab-ci.yml': '',
      '.git/config': '',
      'package.json': '{"devDependencies":{"vitest":"4","paxcheck":"1"}}',
      'package-lock.json': '{}',
    });
    const { written, gitlab } = await startIn({ dir, what: 'logs' });
    expect(written).toHaveLength(2);
    expect(parse(gitlab!)).toEqual({
      paxcheck: {
        image: 'node:24-trixie',
        script: ['npm ci', 'npx vitest run paxos-trace.test.ts'],
      },
    });
  });

  it.each(
    Object.keys(LANGUAGES).flatMap((language) =>
      (['github', 'gitlab'] as const).map((ci) => [language, ci] as const),
    ),
  )('is YAML for %s and %s', async (language, ci) => {
    const dir = project({});
    const { gitlab } = await startIn({ dir, what: 'acceptor', language, ci });
    const job = parse(gitlab ?? readFileSync(join(dir, '.github/workflows/paxcheck.yml'), 'utf8'));
    expect(JSON.stringify(job)).toContain('npx --no paxcheck drive -- ');
  });

  it.each([
    ['https://github.com/me/paxcheck.git', 'git+https://github.com/me/paxcheck.git'],
    ['https://me:secret@git.example.com/a/paxcheck', 'git+https://git.example.com/a/paxcheck'],
    ['git@github.com:me/paxcheck.git', 'git+https://github.com/me/paxcheck.git'],
    [
      'ssh://git@git.example.com:2222/me/paxcheck.git',
      'git+https://git.example.com/me/paxcheck.git',
    ],
    ['/srv/paxcheck', undefined],
    ['../paxcheck.git', undefined],
    ['', undefined],
  ])('installs from where %j is, without a password', (remote, expected) => {
    expect(publicUrl(remote)).toBe(expected);
  });
});

it('every starter is in the package', () => {
  expect(readFileSync(inPackage('package.json'), 'utf8')).toContain('"conformance/starters"');
});
