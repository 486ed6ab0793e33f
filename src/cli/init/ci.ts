/** A job that runs the starter wherever the tests of a repository are run: for GitHub a workflow, for GitLab what belongs into its file. */
import { hasAny, packagesOf } from './project.js';
import type { Service } from './project.js';

export interface Job {
  readonly language: string;
  /** Where the project is, and the way there from the root of the repository. */
  readonly folder: string;
  readonly below: string;
  /** Commands, as in a Starter. */
  readonly run: readonly string[];
  /** What npm installs paxcheck from. */
  readonly url: string;
}

/** Steps of a workflow before its commands; the machines of GitHub have a C compiler, Maven, Gradle and Rust. */
const GITHUB_TOOLS: Readonly<Record<string, (below: string) => string>> = {
  python: () => "      - uses: actions/setup-python@v6\n        with: { python-version: '3.x' }\n",
  go: (below) =>
    `      - uses: actions/setup-go@v6\n        with: { go-version-file: ${below === '.' ? '' : `${below}/`}go.mod }\n`,
  java: () =>
    "      - uses: actions/setup-java@v5\n        with: { distribution: temurin, java-version: '21' }\n",
};

/** Packages of Debian, on which the images of Node are built. */
const DEBIAN_TOOLS: Readonly<Record<string, string>> = {
  python: 'python3-pytest',
  go: 'golang',
  rust: 'cargo',
  java: 'default-jdk maven',
};

/** paxcheck among the project's own packages comes with them. */
function commands({ folder, run, url }: Job, ...tools: string[]): string[] {
  const install = hasAny(folder, ['package-lock.json']) ? 'npm ci' : 'npm install';
  return [
    ...tools,
    packagesOf(folder).has('paxcheck') ? install : `npm install --no-save "${url}"`,
    ...run.map((line) => line.replace(/^paxcheck /, 'npx --no paxcheck ')),
  ];
}

const github = (job: Job): string => `name: paxcheck
on: [push, pull_request]
permissions: { contents: read }
jobs:
  paxcheck:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
${GITHUB_TOOLS[job.language]?.(job.below) ?? ''}      - run: |
${commands(
  job,
  ...(job.language === 'python' ? ['pip install pytest  # and what your nodes need'] : []),
)
  .map((line) => `          ${line}\n`)
  .join('')}${job.below === '.' ? '' : `        working-directory: ${job.below}\n`}`;

function gitlab(job: Job): string {
  const tools = DEBIAN_TOOLS[job.language];
  const lines = commands(
    job,
    ...(tools === undefined ? [] : [`apt-get update && apt-get install --yes ${tools}`]),
    ...(job.below === '.' ? [] : [`cd ${job.below}`]),
  );
  return `paxcheck:\n  image: node:24-trixie\n  script:\n${lines.map((line) => `    - ${line}\n`).join('')}`;
}

export const JOBS: Readonly<Record<Service, (job: Job) => string>> = { github, gitlab };
