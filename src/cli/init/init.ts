/**
 * `paxcheck init`: writes a small working test into the user's Paxos project.
 *
 * project.ts and detect-languages.ts inspect the project folder, languages.ts defines the files for
 * each language, ci.ts generates the CI job, ci-tools.ts selects its versions, and
 * paxcheck-command.ts determines how to invoke paxcheck in the project. vectors.ts and
 * vector-starters.ts implement `--vectors`.
 */

import { existsSync } from 'node:fs';
import { join, normalize, relative } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import { protectSeparators } from '../../base/shell.js';
import { UsageError } from '../../base/usage-error.js';
import { type HelpPage, withHelp } from '../terminal/help.js';
import { collectRepeated } from '../terminal/options.js';
import { print } from '../terminal/print.js';
import { adviceWithoutTemplate, chooseLanguage } from './choose-language.js';
import { ciInstallFor } from './ci-install.js';
import { CI_JOB_GENERATORS } from './ci.js';
import { STARTER_KINDS, LANGUAGES, languagesFor, type StarterKind } from './languages.js';
import { enterFolder, localCommand } from './local-commands.js';
import { paxcheckCommandFor, powerShellAdvice, setPaxcheckVariable } from './paxcheck-command.js';
import { CI_SERVICES, repositoryOf, detectCiService, type CiService } from './project.js';
import { requirementsOf } from './requirements.js';
import type { Starter } from './starter.js';
import { withLocalLoader } from './typescript-loader.js';
import { initVectors, printVectorsResult } from './vectors.js';
import {
  filesOf,
  printFiles,
  requireProjectFolder,
  writeNewFiles,
  type WrittenFiles,
} from './write-files.js';

const CHOICE_ADVICE = "To compare the kinds of test, read paxcheck's docs/guides/choose-a-test.md.";

const HELP: HelpPage = {
  examples: [
    ["Replay the model's JSON traces in your unit tests", 'paxcheck init --vectors'],
    ['Test a program as it is, with its own sockets', 'paxcheck init --template program'],
    ['Check the promises and votes that your tests log', 'paxcheck init'],
    ['Test a node whose network and timers you can replace', 'paxcheck init --template cluster'],
    ['Test an acceptor class', 'paxcheck init --template acceptor'],
    ['Add test vectors from your own model', 'paxcheck init --vectors --module my-model.ts'],
    [
      'Set up a Go project in another folder, with a GitHub workflow',
      'paxcheck init --language go --dir ../my-service --ci github',
    ],
    ['Print a job for .gitlab-ci.yml', 'paxcheck init --ci gitlab'],
  ],
  notes: [
    '--vectors copies the test vectors to paxos-vectors/, and adds a runner, an example ' +
      'implementation and a test. JavaScript projects get the TypeScript runner, and C has none. ' +
      'Its CI job, .github/workflows/paxos-vectors.yml on GitHub, runs only that test.',
    'With --module, the vectors come from your node model, which is checked first. There is no ' +
      'example implementation, so the test fails until you fill in the adapter.',
    'The "logs" template is a trace logger and a sample test. The "acceptor" template is a sample ' +
      'acceptor with an adapter for "paxcheck drive". C and C++ have only the "acceptor" and "program" templates.',
    'The "cluster" template is a host that connects nodes to the cluster simulator, a sample node ' +
      'and a test. Its CI job, .github/workflows/paxos-cluster.yml on GitHub, runs only that test.',
    'The "program" template is an adapter, a sample and a test for "paxcheck drive --program", ' +
      'which runs a Python, Go, Java, Node, C, C++ or Rust program unedited in that simulator. It needs Linux or macOS.',
    'If an existing host, runner or logger differs from the shipped one, init says so. To replace ' +
      'it, delete that file and run init again.',
    '--ci github adds a file to .github/workflows, and --ci gitlab prints a job. With the "logs" ' +
      "template, the job runs all of the project's tests and checks their traces. The job fails if " +
      'no test other than the sample wrote a trace.',
    'The generated code reads two environment variables. PAXCHECK is the command that runs paxcheck ' +
      '(default: npx --no paxcheck). PAXCHECK_TRACES is the folder that collects the traces of all ' +
      'tests (default: a temporary folder).',
  ],
};

export const initCommand = () =>
  withHelp(
    new Command('init')
      .description(
        `Add a test to your project, with sample code and a CI job. Existing files are never changed. ${CHOICE_ADVICE}`,
      )
      .option('--vectors', 'Same as --template vectors')
      .option('--module <file>', 'With --vectors, generate them from your own node model')
      .option(
        '--param <name=value>',
        "Pass a JSON value or a string to the module's function (repeatable)",
        collectRepeated,
        [] as string[],
      )
      .addOption(
        new Option(
          '-l, --language <language>',
          "The project's language; detected if omitted",
        ).choices(Object.keys(LANGUAGES)),
      )
      .addOption(
        new Option('--template <kind>', 'What to add; "logs" is a trace logger')
          .choices([...STARTER_KINDS, 'vectors'] as const)
          .default('logs' as const),
      )
      .addOption(
        new Option(
          '--ci <service>',
          'Generate a job for this CI service; detected if omitted',
        ).choices([...CI_SERVICES, 'none'] as const),
      )
      .option('-d, --dir <folder>', "The project's folder", '.')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action(async ({ json = false, vectors = false, template, ...options }, command) => {
    if (vectors && template !== 'vectors' && command.getOptionValueSource('template') !== 'default')
      throw new UsageError(
        '--vectors cannot be combined with --template.',
        'To add both, run "paxcheck init" once with each option.',
      );
    const kind = vectors ? 'vectors' : template;
    if (options.module !== undefined && kind !== 'vectors')
      throw new UsageError(
        '--module applies only to test vectors.',
        'Add --vectors to generate test vectors from the model.',
      );
    if (options.param.length > 0 && options.module === undefined)
      throw new UsageError(
        '--param applies only to vectors from your own model.',
        'Add --vectors --module FILE, or remove the option.',
      );
    const result = await (kind === 'vectors'
      ? initVectors(options, !json)
      : initProject({ ...options, what: kind }, !json));
    if (json) {
      print(JSON.stringify({ format: 'paxcheck-init', version: 1, ...result }));
      return;
    }
    if (result.what === 'vectors') printVectorsResult(result);
    else printResult(result);
    print(`\n${CHOICE_ADVICE}`);
  });

interface InitOptions {
  readonly language?: string | undefined;
  readonly what: StarterKind;
  readonly ci?: CiService | 'none' | undefined;
  readonly dir: string;
  /** The system on which the user runs the suggested commands. */
  readonly platform?: string;
}

interface InitResult extends WrittenFiles {
  readonly language: string;
  readonly what: StarterKind;
  /** The required versions, and changes to the build that the user must make by hand. */
  readonly setup: readonly string[];
  /** The shell commands that the user should run next. */
  readonly next: readonly string[];
  /** The job to add to .gitlab-ci.yml. */
  readonly gitlab?: string;
  /** True if CI cannot download paxcheck, so that the job installs `archive`. */
  readonly missesUrl?: true;
  /** The paxcheck archive that the user must commit. One of the `next` commands creates it. */
  readonly archive?: string;
}

/** Each template's job has its own name, because an existing workflow is never replaced. */
const jobName = (kind: StarterKind): string => (kind === 'logs' ? 'paxcheck' : `paxos-${kind}`);
const workflowPath = (kind: StarterKind): string => `.github/workflows/${jobName(kind)}.yml`;

/**
 * Writes the template files (a sample test or adapter) that the project does not have yet. Throws
 * UsageError if the language is neither given nor detectable.
 */
export async function initProject(
  { language: requestedLanguage, what, ci, dir, platform = process.platform }: InitOptions,
  canPrompt = false,
): Promise<InitResult> {
  requireProjectFolder(dir);
  if (what === 'program' && platform === 'win32')
    throw new UsageError(
      'The "program" template needs Linux or macOS.',
      'Run this command in WSL, or connect the core of your program with --template cluster.',
    );
  const language = requestedLanguage ?? (await chooseLanguage(dir, what, canPrompt));
  const starter = selectStarter(language, what, dir);
  const files = filesOf(starter, dir);

  const { root, relativePath } = repositoryOf(dir);
  const ciService = ci ?? detectCiService(root) ?? 'none';
  const { command: install, archive } = ciInstallFor(dir);
  const job =
    ciService === 'none'
      ? undefined
      : CI_JOB_GENERATORS[ciService]({
          name: jobName(what),
          language,
          kind: what,
          folder: dir,
          relativePath,
          starter,
          install,
        });
  const neededArchive = job === undefined ? undefined : archive;
  if (ciService === 'github' && job !== undefined)
    files.push({ path: relative('', join(root, workflowPath(what))), text: job });

  return {
    language,
    what,
    ...writeNewFiles(files),
    setup: [...(starter.setup ?? []), ...requirementsOf(language, what, dir)],
    next: [
      ...enterFolder(dir, platform),
      ...(what === 'program' ? [] : (LANGUAGES[language]!.createBuildFile?.(dir) ?? [])),
      ...(neededArchive === undefined || existsSync(join(dir, neededArchive.file))
        ? []
        : [neededArchive.create]),
      ...listRunCommands(starter, what, dir, platform),
    ],
    ...(ciService === 'gitlab' && job !== undefined && { gitlab: job }),
    ...(neededArchive !== undefined && { missesUrl: true, archive: neededArchive.file }),
  };
}

function selectStarter(language: string, kind: StarterKind, folder: string): Starter {
  if (kind === 'acceptor') return LANGUAGES[language]!.acceptor;
  const starterFor = LANGUAGES[language]![kind];
  if (starterFor === undefined)
    throw new UsageError(
      `There is no "${kind}" template for ${language}. It exists for ${languagesFor(kind).join(', ')}.`,
      adviceWithoutTemplate(language, kind),
    );
  return starterFor(folder);
}

/** Returns the commands that run the sample, from the project's folder. */
function listRunCommands(
  { build, firstCommand, install = [], run }: Starter,
  kind: StarterKind,
  folder: string,
  platform: string,
): string[] {
  const { command, isInstalled } = paxcheckCommandFor(folder);
  const toLocal = (lines: readonly string[]): string[] =>
    lines
      .map((line) => localCommand(line, platform))
      .map((line) => withLocalLoader(line.replace(/^paxcheck(?= )/, () => command)))
      .map((line) => protectSeparators(line, platform));
  return [
    ...toLocal([build, firstCommand].filter((line) => line !== undefined)),
    ...install.map((line) => localCommand(line, platform)),
    ...(kind !== 'acceptor' && !isInstalled ? [setPaxcheckVariable(command, platform)] : []),
    ...toLocal(run),
  ];
}

const NEXT_STEP: Readonly<Record<StarterKind, string>> = {
  logs: 'The sample test traces a leader change among three nodes and checks the trace.\nCopy its logging calls into your own nodes, and trace one of your own tests.',
  acceptor: 'The sample acceptor passes. Replace its logic with calls to your own acceptor.',
  cluster:
    'The test runs "paxcheck drive --role cluster" on a sample node, which passes.\n' +
    "Replace that node with your own, as paxcheck's docs/guides/fault-injection.md describes.\n" +
    'To keep a failure as a regression test, move paxos-failure.json into paxos-schedules/.',
  program:
    '"paxcheck drive --program" runs the sample on simulated sockets, and passes. The test does the same.\n' +
    "Point the adapter at your own program, as paxcheck's docs/guides/programs.md describes.",
};

function printResult(result: InitResult): void {
  const { what, written, setup, next, gitlab, archive } = result;
  printFiles(result);
  if (gitlab !== undefined) print(`\nAdd this job to .gitlab-ci.yml:\n\n${gitlab.trimEnd()}`);
  for (const change of setup) print(`\n${change}`);
  print(`\nRun next:\n${next.map((line) => `  ${line}`).join('\n')}`);
  for (const advice of next.flatMap(powerShellAdvice)) print(`\n${advice}`);
  print(`\n${NEXT_STEP[what]}`);
  const hasNewJob =
    gitlab !== undefined || written.some((path) => path.endsWith(normalize(workflowPath(what))));
  if (hasNewJob && what === 'logs')
    print('The CI job fails until one of your own tests writes a trace.');
  if (archive !== undefined)
    print(`Commit ${archive}: the CI job installs paxcheck from that archive.`);
}
