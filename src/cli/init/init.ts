/**
 * `paxcheck init`: writes a small working test into the user's Paxos project.
 *
 * project.ts inspects the project folder, languages.ts defines the files for each language, ci.ts
 * generates the CI job, and paxcheck-command.ts determines how to invoke paxcheck there.
 */
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { Command, Option } from '@commander-js/extra-typings';
import { print } from '../terminal/print.js';
import { packagePath } from '../terminal/shipped.js';
import { UsageError } from '../terminal/usage-error.js';
import { CI_JOB_GENERATORS } from './ci.js';
import { STARTER_KINDS, LANGUAGES, languagesFor, detectLanguages } from './languages.js';
import type { StarterKind, Starter } from './languages.js';
import { paxcheckCommandFor, packageUrl, quotePath } from './paxcheck-command.js';
import { CI_SERVICES, repositoryOf, detectCiService } from './project.js';
import type { CiService } from './project.js';

const EXAMPLES = `
Examples:
  paxcheck init                                     a logger, a test that hands its logs to "paxcheck check", and a job for CI
  paxcheck init --language go --dir ../my-service
  paxcheck init --what acceptor                     an acceptor for "paxcheck drive", to put yours in its place
  paxcheck init --ci gitlab

Languages: ${languagesFor('logs').join(', ')}; for an acceptor c, too. No file that is there is changed.`;

export const initCommand = () =>
  new Command('init')
    .description(
      'Write a test to start from into your project: your nodes log what they do, and paxcheck judges it.',
    )
    .addOption(
      new Option('-l, --language <language>', 'default: what the files there tell').choices(
        Object.keys(LANGUAGES),
      ),
    )
    .addOption(
      new Option(
        '--what <kind>',
        'logs: a logger and a test; acceptor: an adapter for "paxcheck drive"',
      )
        .choices(STARTER_KINDS)
        .default('logs' as const),
    )
    .addOption(
      new Option(
        '--ci <service>',
        'github: a workflow; gitlab: prints a job; none (default: what the repository tells)',
      ).choices([...CI_SERVICES, 'none'] as const),
    )
    .option('-d, --dir <folder>', 'the folder of the project', '.')
    .option('--json', 'one JSON object on stdout')
    .addHelpText('after', EXAMPLES)
    .action(async ({ json = false, ...options }) => {
      const result = await initProject(options, !json);
      if (json) print(JSON.stringify({ format: 'paxcheck-init', version: 1, ...result }));
      else printResult(result);
      if (result.missesUrl === true)
        console.error(
          'paxcheck: nothing here tells where others get paxcheck from: write ' +
            `that into the job, in the place of ${URL_PLACEHOLDER}`,
        );
    });

interface InitOptions {
  readonly language?: string | undefined;
  readonly what: StarterKind;
  readonly ci?: CiService | 'none' | undefined;
  readonly dir: string;
}

interface InitResult {
  readonly language: string;
  readonly what: StarterKind;
  readonly written: readonly string[];
  /** The files that already existed and were left unchanged. */
  readonly kept: readonly string[];
  /** The shell commands that the user should run next. */
  readonly next: readonly string[];
  /** The job to add to .gitlab-ci.yml. */
  readonly gitlab?: string;
  /** True if the job contains a placeholder for the URL to install paxcheck from. */
  readonly missesUrl?: true;
}

const URL_PLACEHOLDER = 'git+<url of the repository of paxcheck>';

/**
 * Writes the template files (a sample test or adapter) that the project does not have yet. Throws
 * UsageError if the language is neither given nor detectable.
 */
export async function initProject(
  { language: requestedLanguage, what, ci, dir }: InitOptions,
  canPrompt = false,
): Promise<InitResult> {
  if (!statSync(dir, { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(
      `--dir ${dir}: there is no such folder`,
      'name the folder of your project',
    );
  const language = requestedLanguage ?? (await chooseLanguage(dir, what, canPrompt));
  const starter = selectStarter(language, what, dir);
  const adaptText = starter.adaptText ?? ((text: string) => text);
  const files = starter.files.map(([sourcePath, targetPath]) => ({
    path: join(dir, targetPath),
    text: adaptText(readFileSync(packagePath(`conformance/${sourcePath}`), 'utf8')),
  }));

  const { root, relativePath } = repositoryOf(dir);
  const ciService = ci ?? detectCiService(root) ?? 'none';
  const job =
    ciService === 'none'
      ? ''
      : CI_JOB_GENERATORS[ciService]({
          language,
          folder: dir,
          relativePath,
          run: starter.run,
          url: packageUrl() ?? URL_PLACEHOLDER,
        });
  if (ciService === 'github')
    files.push({ path: relative('', join(root, '.github/workflows/paxcheck.yml')), text: job });

  const writtenPaths = files
    .filter(({ path, text }) => writeIfAbsent(path, text))
    .map(({ path }) => path);
  const existingPaths = files
    .map(({ path }) => path)
    .filter((path) => !writtenPaths.includes(path));
  return {
    language,
    what,
    written: writtenPaths,
    kept: existingPaths,
    next: listNextCommands(starter, what, dir),
    ...(ciService === 'gitlab' && { gitlab: job }),
    ...(job.includes(URL_PLACEHOLDER) && { missesUrl: true }),
  };
}

/**
 * Detects the project's language. If several languages are detected and the terminal is
 * interactive, asks the user to choose one.
 */
async function chooseLanguage(
  folder: string,
  kind: StarterKind,
  canPrompt: boolean,
): Promise<string> {
  const detectedLanguages = detectLanguages(folder, kind);
  if (detectedLanguages.length === 1) return detectedLanguages[0]!;
  const supportedLanguages = languagesFor(kind).join(', ');
  if (detectedLanguages.length === 0)
    throw new UsageError(
      `nothing in ${resolve(folder)} tells which language your Paxos is written in`,
      `name the folder of your project with --dir, or the language with --language: ${supportedLanguages}`,
    );
  const answer =
    canPrompt && process.stdin.isTTY && process.stdout.isTTY
      ? await promptUser(
          `In which language is your Paxos written: ${detectedLanguages.join(', ')}? `,
        )
      : '';
  if (detectedLanguages.includes(answer)) return answer;
  throw new UsageError(
    `${resolve(folder)} has projects in ${detectedLanguages.join(' and ')}`,
    `say which of them with --language, such as --language ${detectedLanguages[0]!}`,
  );
}

/** Prompts the user and returns the answer in lower case, or '' if the user cancels. */
async function promptUser(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    // Wait for both the answer and the closing of the readline interface. Ctrl-D rejects the
    // `question` promise, but Ctrl-C only closes the interface and leaves that promise pending
    // forever.
    const answer = await Promise.race([
      terminal.question(question).catch(() => ''),
      once(terminal, 'close').then(() => ''),
    ]);
    return answer.trim().toLowerCase();
  } finally {
    terminal.close();
  }
}

function selectStarter(language: string, kind: StarterKind, folder: string): Starter {
  const { logs, acceptor } = LANGUAGES[language]!;
  if (kind === 'acceptor') return acceptor;
  if (logs === undefined)
    throw new UsageError(
      `there is no logger for ${language} to start from, but for ${languagesFor('logs').join(', ')}`,
      `paxcheck init --language ${language} --what acceptor writes an acceptor for "paxcheck drive"`,
    );
  return logs(folder);
}

/** Creates the file and returns true, or returns false if it already exists. */
function writeIfAbsent(path: string, text: string): boolean {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx' });
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return false;
    throw new UsageError(
      `${path} cannot be written (${String(code)})`,
      'name a folder that is yours to write with --dir',
    );
  }
}

/** Returns the commands that the user should run next, from the current folder. */
function listNextCommands({ run }: Starter, kind: StarterKind, folder: string): string[] {
  const { command, isInstalled } = paxcheckCommandFor(folder);
  return [
    ...(resolve(folder) === resolve('.') ? [] : [`cd ${quotePath(folder)}`]),
    ...(kind === 'logs' && !isInstalled
      ? [
          process.platform === 'win32'
            ? `$env:PAXCHECK = '${command}'`
            : `export PAXCHECK='${command}'`,
        ]
      : []),
    ...run.map((line) => addTypeScriptLoader(line.replace(/^paxcheck(?= )/, () => command))),
  ];
}

/** Adds the TypeScript loader to a `node` command if this version of Node cannot run TypeScript. */
function addTypeScriptLoader(line: string): string {
  const runsTypeScript = Boolean((process.features as { typescript?: unknown }).typescript);
  // A checkout has the loader in src/, but an installed package has it only in dist/.
  const loaderPaths = ['src', 'dist/src'].map((folder) =>
    packagePath(`${folder}/cli/loader/register.mjs`),
  );
  const loaderPath = loaderPaths.find((path) => existsSync(path)) ?? loaderPaths[0]!;
  return runsTypeScript
    ? line
    : line.replace(/ node (?=\S+\.mts$)/, () => ` node --import ${quotePath(loaderPath)} `);
}

function printResult({
  what,
  written: writtenPaths,
  kept: existingPaths,
  next,
  gitlab,
}: InitResult): void {
  for (const path of writtenPaths) print(`written  ${path}`);
  for (const path of existingPaths) print(`kept     ${path}: it was there already`);
  if (gitlab !== undefined) print(`\nFor .gitlab-ci.yml:\n\n${gitlab.trimEnd()}`);
  print(`\nNext:\n${next.map((line) => `  ${line}`).join('\n')}`);
  print(
    what === 'logs'
      ? 'In this test three nodes log a change of leader, and paxcheck judges it. Put your own in their place.'
      : 'This acceptor conforms. Put your own in its place.',
  );
}
