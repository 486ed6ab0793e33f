/**
 * `paxcheck init`: something small that works, in the project of somebody who has a Paxos.
 *
 * project.ts looks at the folder, languages.ts says what it gets, ci.ts has the job for others, and paxcheck-command.ts how
 * paxcheck is started there.
 */
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { Command, Option } from '@commander-js/extra-typings';
import { print } from '../terminal/print.js';
import { inPackage } from '../terminal/shipped.js';
import { UsageError } from '../terminal/usage-error.js';
import { JOBS } from './ci.js';
import { KINDS, LANGUAGES, languagesFor, languagesIn } from './languages.js';
import type { Kind, Starter } from './languages.js';
import { commandFor, packageUrl, quoted } from './paxcheck-command.js';
import { SERVICES, repositoryOf, serviceOf } from './project.js';
import type { Service } from './project.js';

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
        .choices(KINDS)
        .default('logs' as const),
    )
    .addOption(
      new Option(
        '--ci <service>',
        'github: a workflow; gitlab: prints a job; none (default: what the repository tells)',
      ).choices([...SERVICES, 'none'] as const),
    )
    .option('-d, --dir <folder>', 'the folder of the project', '.')
    .option('--json', 'one JSON object on stdout')
    .addHelpText('after', EXAMPLES)
    .action(async ({ json = false, ...options }) => {
      const outcome = await startIn(options, !json);
      if (json) print(JSON.stringify({ format: 'paxcheck-init', version: 1, ...outcome }));
      else tell(outcome);
      if (outcome.missesUrl === true)
        console.error(
          `paxcheck: nothing here tells where others get paxcheck from: write that into the job, in the place of ${NO_URL}`,
        );
    });

interface Options {
  readonly language?: string | undefined;
  readonly what: Kind;
  readonly ci?: Service | 'none' | undefined;
  readonly dir: string;
}

interface Outcome {
  readonly language: string;
  readonly what: Kind;
  readonly written: readonly string[];
  /** Were there already. */
  readonly kept: readonly string[];
  /** Commands for the shell. */
  readonly next: readonly string[];
  /** A job for .gitlab-ci.yml. */
  readonly gitlab?: string;
  /** The job has to be told what to install. */
  readonly missesUrl?: true;
}

const NO_URL = 'git+<url of the repository of paxcheck>';

/** Writes what the project lacks. Throws UsageError if nobody tells its language. */
export async function startIn(
  { language: asked, what, ci, dir }: Options,
  mayAsk = false,
): Promise<Outcome> {
  if (!statSync(dir, { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(
      `--dir ${dir}: there is no such folder`,
      'name the folder of your project',
    );
  const language = asked ?? (await languageOf(dir, what, mayAsk));
  const starter = starterFor(language, what, dir);
  const fit = starter.fit ?? ((text: string) => text);
  const files = starter.files.map(([from, to]) => ({
    path: join(dir, to),
    text: fit(readFileSync(inPackage(`conformance/${from}`), 'utf8')),
  }));

  const { root, below } = repositoryOf(dir);
  const service = ci ?? serviceOf(root) ?? 'none';
  const job =
    service === 'none'
      ? ''
      : JOBS[service]({
          language,
          folder: dir,
          below,
          run: starter.run,
          url: packageUrl() ?? NO_URL,
        });
  if (service === 'github')
    files.push({ path: relative('', join(root, '.github/workflows/paxcheck.yml')), text: job });

  const written = files.filter(({ path, text }) => isWritten(path, text)).map(({ path }) => path);
  const kept = files.map(({ path }) => path).filter((path) => !written.includes(path));
  return {
    language,
    what,
    written,
    kept,
    next: commandsFor(starter, what, dir),
    ...(service === 'gitlab' && { gitlab: job }),
    ...(job.includes(NO_URL) && { missesUrl: true }),
  };
}

/** What the files tell; where they tell several, whoever is there is asked. */
async function languageOf(folder: string, what: Kind, mayAsk: boolean): Promise<string> {
  const found = languagesIn(folder, what);
  if (found.length === 1) return found[0]!;
  const all = languagesFor(what).join(', ');
  if (found.length === 0)
    throw new UsageError(
      `nothing in ${resolve(folder)} tells which language your Paxos is written in`,
      `name the folder of your project with --dir, or the language with --language: ${all}`,
    );
  const answer =
    mayAsk && process.stdin.isTTY && process.stdout.isTTY
      ? await ask(`In which language is your Paxos written: ${found.join(', ')}? `)
      : '';
  if (found.includes(answer)) return answer;
  throw new UsageError(
    `${resolve(folder)} has projects in ${found.join(' and ')}`,
    `say which of them with --language, such as --language ${found[0]!}`,
  );
}

/** In small letters; '' if whoever is there wants to leave. */
async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    // Ctrl-D is an error to it, Ctrl-C closes it, and then it never answers.
    const answer = await Promise.race([
      terminal.question(question).catch(() => ''),
      once(terminal, 'close').then(() => ''),
    ]);
    return answer.trim().toLowerCase();
  } finally {
    terminal.close();
  }
}

function starterFor(language: string, what: Kind, folder: string): Starter {
  const { logs, acceptor } = LANGUAGES[language]!;
  if (what === 'acceptor') return acceptor;
  if (logs === undefined)
    throw new UsageError(
      `there is no logger for ${language} to start from, but for ${languagesFor('logs').join(', ')}`,
      `paxcheck init --language ${language} --what acceptor writes an acceptor for "paxcheck drive"`,
    );
  return logs(folder);
}

/** False if there is something of that name: that stays as it is. */
function isWritten(path: string, text: string): boolean {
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

/** What to type next, from where the user stands. */
function commandsFor({ run }: Starter, what: Kind, folder: string): string[] {
  const { command, installed } = commandFor(folder);
  return [
    ...(resolve(folder) === resolve('.') ? [] : [`cd ${quoted(folder)}`]),
    ...(what === 'logs' && !installed
      ? [
          process.platform === 'win32'
            ? `$env:PAXCHECK = '${command}'`
            : `export PAXCHECK='${command}'`,
        ]
      : []),
    ...run.map((line) => withLoader(line.replace(/^paxcheck(?= )/, () => command))),
  ];
}

/** An older Node runs no TypeScript by itself. */
function withLoader(line: string): string {
  const runsTypeScript = Boolean((process.features as { typescript?: unknown }).typescript);
  // A clone has it among the sources, an installed package in dist/ only.
  const places = ['src', 'dist/src'].map((folder) =>
    inPackage(`${folder}/cli/loader/register.mjs`),
  );
  const register = places.find((place) => existsSync(place)) ?? places[0]!;
  return runsTypeScript
    ? line
    : line.replace(/ node (?=\S+\.mts$)/, () => ` node --import ${quoted(register)} `);
}

function tell({ what, written, kept, next, gitlab }: Outcome): void {
  for (const path of written) print(`written  ${path}`);
  for (const path of kept) print(`kept     ${path}: it was there already`);
  if (gitlab !== undefined) print(`\nFor .gitlab-ci.yml:\n\n${gitlab.trimEnd()}`);
  print(`\nNext:\n${next.map((line) => `  ${line}`).join('\n')}`);
  print(
    what === 'logs'
      ? 'In this test three nodes log a change of leader, and paxcheck judges it. Put your own in their place.'
      : 'This acceptor conforms. Put your own in its place.',
  );
}
