import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { packagePath } from '../terminal/shipped.js';
import { selectTool, toolNameOf } from './ci-tools.js';
import { CI_JOB_GENERATORS } from './ci.js';
import { LANGUAGES, type TemplateKind } from './languages.js';
import { createProject } from './testing/projects.js';

type Files = Record<string, string>;

const releaseFor = (language: string, files: Files, kind: TemplateKind = 'logs'): string =>
  selectTool(toolNameOf(language), kind, createProject(files)).release;

const pyproject = (range: string) => ({
  'pyproject.toml': `[project]\nrequires-python = "${range}"\n`,
});
const pom = (body: string) => ({ 'pom.xml': `<project>${body}</project>` });
const pomFor = (release: number) =>
  pom(`<maven.compiler.release>${release}</maven.compiler.release>`);
const gradleWrapper = (version: string) => ({
  'gradle/wrapper/gradle-wrapper.properties': `distributionUrl=x/gradle-${version}-bin.zip`,
});

describe('the release of a CI job', () => {
  it.each<[string, Files, string]>([
    ['python', {}, '3.15'],
    ['python', { '.python-version': '# ours\r\n3.10.4\r\n', ...pyproject('>=3.9') }, '3.10'],
    ['python', { '.tool-versions': 'nodejs 26.1.0\npython 3.12.1\n' }, '3.12'],
    ['python', pyproject('>=3.10'), '3.15'],
    ['python', pyproject('>=3.16'), '3.16'],
    ['python', pyproject('>= 3.8, < 3.13'), '3.12'],
    ['python', pyproject('~=3.11'), '3.15'],
    ['python', pyproject('~=3.11.2'), '3.11'],
    ['python', pyproject('==3.13.*'), '3.13'],
    ['python', { 'pyproject.toml': '[tool.poetry.dependencies]\npython = "~3.12"' }, '3.12'],
    ['python', { 'pyproject.toml': '[tool.mypy]\npython_version = "3.10"' }, '3.15'],
    ['python', { 'setup.py': 'setup(python_requires=">=3.6,<3.12")' }, '3.11'],
    ['python', { Pipfile: '[requires]\npython_version = "3.11"' }, '3.11'],
    ['go', { 'go.mod': 'module m\n' }, '1.27'],
    ['go', { 'go.mod': 'go 1.22.3\n' }, '1.22'],
    ['go', { 'go.mod': 'go 1.22\ntoolchain go1.26.2\n' }, '1.26'],
    ['go', { 'go.mod': 'go 1.22\n', 'go.work': 'go 1.25\n' }, '1.25'],
    ['go', { 'go.mod': 'go 1.25\n', '.go-version': '1.22\n' }, '1.25'],
    ['rust', { 'Cargo.toml': 'rust-version = "1.85"' }, '1.100'],
    ['rust', { 'Cargo.toml': 'rust-version = "1.101"' }, '1.101'],
    ['rust', { 'mise.toml': '[tools]\nrust = "1.95.0"' }, '1.95'],
    ['java', {}, '25'],
    ['java', pomFor(21), '21'],
    ['java', pom('<!-- <release>17</release> --><source>src</source><target>21</target>'), '21'],
    ['java', pom('<a>${b}</a><b>21</b><release>${a}</release>'), '21'],
    ['java', { ...pomFor(17), '.java-version': 'temurin64-21.0.2\n' }, '21'],
    ['java', { '.sdkmanrc': 'java=21.0.5-tem\n' }, '21'],
    ['java', { 'build.gradle.kts': 'languageVersion = JavaLanguageVersion.of(21)' }, '21'],
    ['java', { 'build.gradle': 'sourceCompatibility = JavaVersion.VERSION_17' }, '17'],
    ['java', gradleWrapper('8.14.3'), '21'],
    ['java', gradleWrapper('9.1.0'), '25'],
    ['typescript', { '.nvmrc': 'v27.1.0\n' }, '27'],
    ['javascript', { 'package.json': '{"engines":{"node":">=27"}}' }, '27'],
  ])('is what a %s project with %j asks for: %s', (language, files, release) => {
    expect(releaseFor(language, files)).toBe(release);
  });

  it.each<[string, TemplateKind, Files, string]>([
    ['python', 'vectors', { '.python-version': '3.8\n' }, '3.9'],
    ['go', 'vectors', { 'go.mod': 'go 1.19\n' }, '1.21'],
    ['go', 'program', { 'go.mod': 'go 1.21\n' }, '1.26'],
    ['go', 'program', { 'go.mod': 'go 1.26\ntoolchain go1.28.0\n' }, '1.27'],
    ['go', 'cluster', { 'go.mod': 'go 1.28\n' }, '1.28'],
    ['java', 'cluster', pom('<maven.compiler.source>1.8</maven.compiler.source>'), '17'],
    ['java', 'program', pomFor(17), '25'],
    ['java', 'program', { '.java-version': '27\n' }, '25'],
    ['javascript', 'logs', { '.nvmrc': '20\n' }, '26'],
  ])('suits the %s %s template and still builds %j: %s', (language, kind, files, release) => {
    expect(releaseFor(language, files, kind)).toBe(release);
  });

  it('is one that the Go overlay is tested with', () => {
    const overlay = packagePath('conformance/starters/cluster/go/paxoscluster/repeatable/main.go');
    const tested = /testedVersions = .*/.exec(readFileSync(overlay, 'utf8'))![0].match(/1\.\d+/g)!;
    const selected = ['1.1', '1.99'].map((pin) =>
      releaseFor('go', { '.go-version': pin }, 'program'),
    );
    expect(selected).toEqual([tested[0], tested.at(-1)]);
  });

  it.each<[string, Files, string]>([
    ['python', { '.python-version': '$(touch x)\n', ...pyproject("', x: ${{ y }}") }, '3.15'],
    ['python', { '.python-version': '3.12; touch x' }, '3.12'],
    ['python', { '.python-version/x': '' }, '3.15'],
    ['java', pom('<a>${a}</a><release>${a}</release><source>${(}</source><!--'), '25'],
    ['rust', { 'rust-toolchain.toml': '[toolchain\0' }, '1.100'],
    ['javascript', { '.nvmrc': 'lts/*', 'package.json': '{"engines":' }, '26'],
  ])('takes only a number from the broken %s files %j', (language, files, release) => {
    const tool = selectTool(toolNameOf(language), 'logs', createProject(files));
    expect(tool).toMatchObject({ release, file: undefined });
  });

  it('ignores a link that leads to itself', { tags: 'needs-unix-tools' }, () => {
    const folder = createProject({});
    symlinkSync('.java-version', join(folder, '.java-version'));
    expect(selectTool('java', 'logs', folder).release).toBe('25');
  });

  it('comes from an enclosing folder, but not from outside the repository', () => {
    const root = createProject({ ...pomFor(17), 'a/.git/x': '', 'a/.nvmrc': '27', 'a/b/x': '' });
    expect(selectTool('node', 'logs', join(root, 'a/b')).file).toBe('.nvmrc');
    expect(selectTool('java', 'logs', join(root, 'a/b')).release).toBe('25');
  });
});

function jobsFor(language: string, files: Files, kind: 'logs' | 'cluster' | 'program' = 'logs') {
  const folder = createProject(files);
  const starter = LANGUAGES[language]![kind]!(folder);
  const job = { name: 'job', language, kind, folder, relativePath: '.', starter, install: 'true' };
  return {
    steps: parse(CI_JOB_GENERATORS.github(job)).jobs.job.steps,
    gitlab: parse(CI_JOB_GENERATORS.gitlab(job)).job,
  };
}

describe('a CI job', () => {
  it.each<[string, Files, object, string]>([
    ['python', pyproject('<3.11'), { 'python-version': '3.10' }, 'python:3.10'],
    ['python', { '.python-version': '3.8' }, { 'python-version': '3.9' }, 'python:3.9'],
    [
      'python',
      { '.python-version': '3.13\n' },
      { 'python-version-file': '.python-version' },
      'python:3.13',
    ],
    ['go', { 'go.mod': 'go 1.24\n' }, { 'go-version-file': 'go.mod' }, 'golang:1.24'],
    ['java', pomFor(25), { 'java-version': '25' }, 'maven:3-eclipse-temurin-25'],
    ['java', { gradlew: '', ...gradleWrapper('8.9') }, { 'java-version': '21' }, 'gradle:jdk21'],
  ])('installs the %s of %j, and Node 26', (language, files, inputs, image) => {
    const { steps, gitlab } = jobsFor(language, files);
    expect(steps.slice(1, 3)).toMatchObject([{ with: inputs }, { with: { 'node-version': '26' } }]);
    expect(gitlab.image).toBe(image);
    expect(gitlab.before_script.join()).toContain('nodejs.org/dist/latest-v26.x');
  });

  it.each<[Files, string[]]>([
    [{}, ['export RUSTUP_TOOLCHAIN=1.100']],
    [{ 'rust-toolchain': '1.70.0\n' }, ['export RUSTUP_TOOLCHAIN=1.82']],
    [{ 'rust-toolchain': '1.95.0\n' }, []],
    [{ 'rust-toolchain.toml': '[toolchain]\nchannel = "nightly-2026-11-01"\n' }, []],
  ])('lets rustup read a suitable toolchain file, given %j', (files, selection) => {
    const { steps, gitlab } = jobsFor('rust', files);
    const expected = [...selection, 'rustup toolchain install --profile minimal --no-self-update'];
    for (const script of [steps.at(-1).run.split('\n'), gitlab.script])
      expect(script.slice(0, expected.length)).toEqual(expected);
  });

  it.each<[Files, string]>([
    [{ 'requirements.txt': '', 'setup.py': '' }, 'pip install pytest -r requirements.txt -e .'],
    [{ 'pyproject.toml': '[project]\n[build-system]\n', 'uv.lock': '' }, 'uv sync '],
    [{ 'pyproject.toml': '[project]\ndependencies = ["attrs"]\n' }, 'uv sync '],
    [{ 'pyproject.toml': '[tool.poetry]\n' }, 'poetry install'],
    [{ Pipfile: '' }, 'pipenv install --dev'],
  ])('installs the Python packages of %j', (files, command) => {
    expect(jobsFor('python', files).gitlab.script).toContainEqual(expect.stringContaining(command));
  });

  it("has Maven for the cluster test of a Gradle project, and lets Maven's wrapper start", () => {
    expect(jobsFor('java', { gradlew: '' }, 'cluster').gitlab.image).toMatch(/^maven:/);
    expect(jobsFor('java', { mvnw: '' }).gitlab.before_script).toContain('unset MAVEN_CONFIG');
  });

  it('installs Corepack on GitHub too', () => {
    const { steps } = jobsFor('javascript', { 'pnpm-lock.yaml': '' });
    expect(steps.at(-2).run).toBe('npm install --global corepack\ncorepack enable\n');
  });

  it('lets no search in Go time out', () => {
    for (const kind of ['cluster', 'program'] as const)
      expect(jobsFor('go', {}, kind).gitlab.script.at(-1)).toContain(' -timeout=0 ');
  });

  it("gives a program's test more than GitLab's usual hour", () => {
    expect(jobsFor('javascript', {}, 'program').gitlab.timeout).toBe('3h');
  });
});
