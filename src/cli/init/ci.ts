/**
 * Generates the CI job of `paxcheck init`: a workflow for GitHub, or a fragment of .gitlab-ci.yml for
 * GitLab.
 */

import { stringify } from 'yaml';
import { quoteForSh } from '../../base/shell.js';
import {
  addNodeToImage,
  githubSetupSteps,
  gitlabImage,
  installRust,
  selectTool,
  toolNameOf,
  type Tool,
} from './ci-tools.js';
import type { TemplateKind } from './languages.js';
import { installPackageManager, packageManagerOf } from './package-manager.js';
import type { CiService } from './project.js';
import { installPythonPackages } from './python-packages.js';
import { addVitest, type Starter } from './starter.js';
import { withCiLoader } from './typescript-loader.js';

interface Project {
  readonly language: string;
  readonly kind: TemplateKind;
  /** The project's folder. */
  readonly folder: string;
  /** The project's folder, relative to the root of the repository. */
  readonly relativePath: string;
  readonly starter: Starter;
}

export interface CiJob extends Project {
  readonly name: string;
  /** The shell command that installs paxcheck. */
  readonly install: string;
}

/** What a job does, on either service. */
interface Plan {
  readonly name: string;
  readonly relativePath: string;
  /** The tool of the project's language. */
  readonly tool: Tool;
  /** Node, if the job needs it beside that tool. */
  readonly extraNode: Tool | undefined;
  /** The shell commands that add a package manager to Node. */
  readonly setup: readonly string[];
  /** The shell commands to run in the project's folder. */
  readonly commands: readonly string[];
  /** True if the test is a search, which may take long, and saves the schedule of a failure. */
  readonly isSearch: boolean;
}

/**
 * Runs all tests and checks their traces. The sample's trace is removed first; otherwise the job
 * would pass although no test of the user's own code wrote a trace.
 */
const traceCheckCommands = (allTests: readonly string[], checkOptions: string): string[] => [
  'PAXCHECK_TRACES="$(mktemp -d)"',
  'export PAXCHECK_TRACES',
  ...allTests,
  '# Ignore the sample test. The check fails if no other test wrote a trace.',
  'rm -rf "$PAXCHECK_TRACES"/init-sample*',
  `paxcheck check ${checkOptions} "$PAXCHECK_TRACES"`,
];

/** This must precede the installation of paxcheck, which npm would otherwise remove as unsaved. */
const addMissingVitest = (folder: string, { install = [] }: Starter): string[] =>
  install.includes(addVitest(folder))
    ? [`grep -q '"vitest":' package.json || ${addVitest(folder)}`]
    : [];

function jobCommands({ folder, starter, install }: CiJob, checkOptions: string): string[] {
  const { allTests, build, run } = starter;
  const { exec } = packageManagerOf(folder);
  const paxcheck = exec === 'npx' ? 'npx --no paxcheck' : `${exec} paxcheck`;
  const node = exec === 'yarn run' ? 'yarn node' : 'node';
  return [
    ...addMissingVitest(folder, starter),
    install,
    ...(exec === 'npx' ? [] : [`export PAXCHECK='${paxcheck}'`]),
    ...(build === undefined ? [] : [build]),
    ...(allTests === undefined ? run : traceCheckCommands(allTests, checkOptions)),
  ]
    .flatMap((line) => withCiLoader(line, node))
    .map((line) => line.replace(/^paxcheck /, `${paxcheck} `));
}

function planJob(name: string, project: Project, tests: readonly string[]): Plan {
  const { language, kind, folder, relativePath } = project;
  const tool = selectTool(toolNameOf(language), kind, folder);
  const needsNode = tool.name === 'node' || kind !== 'vectors';
  return {
    name,
    relativePath,
    tool,
    extraNode: needsNode && tool.name !== 'node' ? selectTool('node', kind, folder) : undefined,
    setup: needsNode ? installPackageManager(folder) : [],
    commands: [
      // pip runs before npm, because setuptools mistakes node_modules for a Python package.
      ...(tool.name === 'python' ? installPythonPackages(folder) : []),
      ...(tool.name === 'rust' ? installRust(tool) : []),
      ...tests,
    ],
    isSearch: kind === 'cluster' || kind === 'program',
  };
}

/** Each language's test saves the schedule in its own working directory. */
const SAVED_SCHEDULES = '**/paxos-failure*.json';

/** A search that is cancelled or times out may have saved a failure too. */
const GITHUB_UPLOAD = {
  uses: 'actions/upload-artifact@v7',
  if: 'failure() || cancelled()',
  with: { name: 'paxos-failure', path: SAVED_SCHEDULES, 'if-no-files-found': 'ignore' },
};

/** Later runners lack Python 3.9. This one also has Maven 3.10, Gradle and rustup. */
const GITHUB_RUNNER = 'ubuntu-24.04';

const scriptOf = (commands: readonly string[]): string => `${commands.join('\n')}\n`;

function githubWorkflow(plan: Plan): string {
  const { name, relativePath, tool, extraNode, setup, commands, isSearch } = plan;
  const steps = [
    { uses: 'actions/checkout@v7' },
    ...githubSetupSteps(tool),
    ...(extraNode === undefined ? [] : githubSetupSteps(extraNode)),
    ...(setup.length === 0 ? [] : [{ run: scriptOf(setup) }]),
    { run: scriptOf(commands), ...(relativePath !== '.' && { 'working-directory': relativePath }) },
    ...(isSearch ? [GITHUB_UPLOAD] : []),
  ];
  const workflow = {
    name,
    on: ['push', 'pull_request'],
    permissions: { contents: 'read' },
    jobs: { [name]: { 'runs-on': GITHUB_RUNNER, steps } },
  };
  return stringify(workflow, { lineWidth: 0, singleQuote: true });
}

/** GitLab's default of one hour may cut a search short. Its shared runners allow three. */
const GITLAB_SEARCH_SETTINGS = `  timeout: 3h
  artifacts:
    when: on_failure
    paths: ['${SAVED_SCHEDULES}']
`;

/** Returns text as a YAML scalar on one line. */
const yamlScalar = (text: string): string =>
  text.includes('\n') ? JSON.stringify(text) : stringify(text, { lineWidth: 0 }).trimEnd();

function gitlabScript(key: string, commands: readonly string[]): string {
  const lines = commands.map((line) =>
    line.startsWith('#') ? `    ${line}\n` : `    - ${yamlScalar(line)}\n`,
  );
  return lines.length === 0 ? '' : `  ${key}:\n${lines.join('')}`;
}

function gitlabJob(plan: Plan): string {
  const { name, relativePath, tool, extraNode, setup, commands, isSearch } = plan;
  const usesMavenWrapper = commands.some((line) => line.startsWith('./mvnw '));
  return [
    `${name}:\n  image: ${gitlabImage(tool, commands)}\n`,
    gitlabScript('before_script', [
      ...(extraNode === undefined ? [] : addNodeToImage(tool, extraNode)),
      ...setup,
      // Maven's image puts a folder into this variable, which older wrappers pass on as a goal.
      ...(usesMavenWrapper ? ['unset MAVEN_CONFIG'] : []),
    ]),
    gitlabScript('script', [
      ...(relativePath === '.' ? [] : [`cd ${quoteForSh(`./${relativePath}`)}`]),
      ...commands,
    ]),
    isSearch ? GITLAB_SEARCH_SETTINGS : '',
  ].join('');
}

export const CI_JOB_GENERATORS: Readonly<Record<CiService, (job: CiJob) => string>> = {
  github: (job) =>
    githubWorkflow(planJob(job.name, job, jobCommands(job, '--strict --format github'))),
  gitlab: (job) => gitlabJob(planJob(job.name, job, jobCommands(job, '--strict'))),
};

function planVectorJob(project: Project): Plan {
  const { language, folder, starter } = project;
  const install =
    toolNameOf(language) === 'node'
      ? [...addMissingVitest(folder, starter), packageManagerOf(folder).install]
      : [];
  return planJob('paxos-vectors', project, [...install, ...starter.run]);
}

/** These jobs replay the test vectors with the project's own tools, and never install paxcheck. */
export const VECTOR_JOB_GENERATORS: Readonly<Record<CiService, (job: Project) => string>> = {
  github: (project) => githubWorkflow(planVectorJob(project)),
  gitlab: (project) => gitlabJob(planVectorJob(project)),
};
