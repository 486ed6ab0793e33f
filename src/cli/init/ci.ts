/**
 * Generates the CI job of `paxcheck init`: a workflow for GitHub, or a fragment of .gitlab-ci.yml for
 * GitLab.
 */
import { posix } from 'node:path';
import { stringify } from 'yaml';
import type { Starter } from './languages.js';
import { quoteForSh } from './paxcheck-command.js';
import { hasAnyFile, readProjectFile } from './project.js';
import type { CiService } from './project.js';

export interface CiJob {
  readonly language: string;
  /** The project's folder. */
  readonly folder: string;
  /** The project's folder, relative to the root of the repository. */
  readonly relativePath: string;
  readonly starter: Starter;
  /** The shell command that installs paxcheck. */
  readonly install: string;
}

const yamlScalar = (text: string): string => stringify(text, { lineWidth: 0 }).trimEnd();

/**
 * The workflow steps that install each language's tools. GitHub's runners already have a C
 * compiler, Maven, Gradle and Rust.
 */
const GITHUB_TOOLS: Readonly<Record<string, (relativePath: string) => string>> = {
  python: () => "      - uses: actions/setup-python@v6\n        with: { python-version: '3.x' }\n",
  go: (relativePath) =>
    '      - uses: actions/setup-go@v6\n        with:\n' +
    `          go-version-file: ${yamlScalar(posix.join(relativePath, 'go.mod'))}\n`,
  java: () =>
    "      - uses: actions/setup-java@v5\n        with: { distribution: temurin, java-version: '21' }\n",
};

const aptInstall = (packages: string): string =>
  `apt-get update && apt-get install --yes ${packages}`;

/** The commands that install each language's tools in GitLab's Debian-based Node image. */
const GITLAB_TOOLS: Readonly<Record<string, readonly string[]>> = {
  python: [aptInstall('python3-venv'), 'python3 -m venv /tmp/venv && . /tmp/venv/bin/activate'],
  go: [aptInstall('golang')],
  rust: [aptInstall('cargo')],
  java: [aptInstall('default-jdk maven')],
};

function pipInstallCommand(folder: string): string {
  const isPackage =
    hasAnyFile(folder, ['setup.py']) ||
    /^\[build-system\]/m.test(readProjectFile(folder, 'pyproject.toml') ?? '');
  return [
    'pip install pytest',
    ...['requirements.txt', 'requirements-dev.txt']
      .filter((file) => hasAnyFile(folder, [file]))
      .map((file) => `-r ${file}`),
    ...(isPackage ? ['-e .'] : []),
  ].join(' ');
}

/**
 * Runs all tests and checks their traces. The sample's trace is removed first; otherwise the job
 * would pass although no test of the user's own code wrote a trace.
 */
const traceCheckCommands = (allTests: readonly string[], checkOptions: string): string[] => [
  'export PAXCHECK_TRACES="$(mktemp -d)"',
  ...allTests,
  '# Ignore the sample test. The check fails if no other test wrote a trace.',
  'rm -rf "$PAXCHECK_TRACES"/init-sample*',
  `paxcheck check ${checkOptions} "$PAXCHECK_TRACES"`,
];

function jobCommands(
  { language, folder, starter, install }: CiJob,
  checkOptions: string,
): string[] {
  const { allTests, run } = starter;
  return [
    // pip runs first, because setuptools mistakes node_modules for a Python package.
    ...(language === 'python' ? [pipInstallCommand(folder)] : []),
    install,
    ...(allTests === undefined ? run : traceCheckCommands(allTests, checkOptions)),
  ].map((line) => line.replace(/^paxcheck /, 'npx --no paxcheck '));
}

function githubWorkflow(job: CiJob): string {
  const { language, relativePath } = job;
  const script = jobCommands(job, '--strict --format github').map((line) => `          ${line}\n`);
  const workingDirectory =
    relativePath === '.' ? '' : `        working-directory: ${yamlScalar(relativePath)}\n`;
  return `name: paxcheck
on: [push, pull_request]
permissions: { contents: read }
jobs:
  paxcheck:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
${GITHUB_TOOLS[language]?.(relativePath) ?? ''}      - run: |
${script.join('')}${workingDirectory}`;
}

function gitlabJob(job: CiJob): string {
  const script = [
    ...(GITLAB_TOOLS[job.language] ?? []),
    ...(job.relativePath === '.' ? [] : [`cd ${quoteForSh(`./${job.relativePath}`)}`]),
    ...jobCommands(job, '--strict'),
  ].map((line) => (line.startsWith('#') ? `    ${line}\n` : `    - ${yamlScalar(line)}\n`));
  return `paxcheck:\n  image: node:24-trixie\n  script:\n${script.join('')}`;
}

export const CI_JOB_GENERATORS: Readonly<Record<CiService, (job: CiJob) => string>> = {
  github: githubWorkflow,
  gitlab: gitlabJob,
};
