/**
 * Generates a CI job that runs the sample test written by `paxcheck init`: a workflow for GitHub,
 * or a fragment of .gitlab-ci.yml for GitLab.
 */
import { hasAnyFile, dependenciesOf } from './project.js';
import type { CiService } from './project.js';

export interface CiJob {
  readonly language: string;
  /** The project's folder. */
  readonly folder: string;
  readonly relativePath: string;
  /** The shell commands that run the generated sample test (see `Starter.run`). */
  readonly run: readonly string[];
  /** The URL from which npm installs paxcheck. */
  readonly url: string;
}

/**
 * The workflow steps that install each language's tools. GitHub's runners already have a C
 * compiler, Maven, Gradle and Rust.
 */
const GITHUB_TOOLS: Readonly<Record<string, (relativePath: string) => string>> = {
  python: () => "      - uses: actions/setup-python@v6\n        with: { python-version: '3.x' }\n",
  go: (relativePath) =>
    '      - uses: actions/setup-go@v6\n        with: { go-version-file: ' +
    `${relativePath === '.' ? '' : `${relativePath}/`}go.mod }\n`,
  java: () =>
    "      - uses: actions/setup-java@v5\n        with: { distribution: temurin, java-version: '21' }\n",
};

/**
 * The Debian packages that each language needs in the GitLab job, whose Node Docker image is based
 * on Debian.
 */
const DEBIAN_TOOLS: Readonly<Record<string, string>> = {
  python: 'python3-pytest',
  go: 'golang',
  rust: 'cargo',
  java: 'default-jdk maven',
};

/**
 * Returns the shell commands of the CI job. If paxcheck is a dependency of the project, the job
 * installs the project's dependencies; otherwise it installs paxcheck from `url`.
 */
function jobCommands({ folder, run, url }: CiJob, ...tools: string[]): string[] {
  const installCommand = hasAnyFile(folder, ['package-lock.json']) ? 'npm ci' : 'npm install';
  return [
    ...tools,
    dependenciesOf(folder).has('paxcheck') ? installCommand : `npm install --no-save "${url}"`,
    ...run.map((line) => line.replace(/^paxcheck /, 'npx --no paxcheck ')),
  ];
}

const githubWorkflow = (job: CiJob): string => `name: paxcheck
on: [push, pull_request]
permissions: { contents: read }
jobs:
  paxcheck:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
${GITHUB_TOOLS[job.language]?.(job.relativePath) ?? ''}      - run: |
${jobCommands(
  job,
  ...(job.language === 'python' ? ['pip install pytest  # and what your nodes need'] : []),
)
  .map((line) => `          ${line}\n`)
  .join('')}${job.relativePath === '.' ? '' : `        working-directory: ${job.relativePath}\n`}`;

function gitlabJob(job: CiJob): string {
  const tools = DEBIAN_TOOLS[job.language];
  const lines = jobCommands(
    job,
    ...(tools === undefined ? [] : [`apt-get update && apt-get install --yes ${tools}`]),
    ...(job.relativePath === '.' ? [] : [`cd ${job.relativePath}`]),
  );
  return `paxcheck:\n  image: node:24-trixie\n  script:\n${lines.map((line) => `    - ${line}\n`).join('')}`;
}

export const CI_JOB_GENERATORS: Readonly<Record<CiService, (job: CiJob) => string>> = {
  github: githubWorkflow,
  gitlab: gitlabJob,
};
