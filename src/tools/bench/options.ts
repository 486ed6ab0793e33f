/** The options of `npm run bench`. */
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { CLI_ENTRY } from './peers/dist.js';
import { resolveUserPath } from './peers/files.js';

export interface BenchOptions {
  readonly quick: boolean;
  readonly runs: number;
  readonly maxSeconds: number;
  readonly text: 'packed' | 'faithful' | 'both';
  readonly only?: 'peers' | 'commands' | 'micro';
  readonly beside?: string;
  readonly tlc?: string;
  readonly json?: string;
  readonly against?: string;
}

const HELP_EXAMPLES = `
Examples:
  npm run bench -- --quick                        is everything there, does everybody count right? Half a minute
  npm run bench -- --json before.json             all bounds, three runs each, kept for later
  npm run bench -- --against before.json          the same, and what has changed since
  npm run bench -- --beside ../before             in turn with another checkout: for machines whose speed varies
  npm run bench -- --only micro --runs 9          the inner loops only
  npm run bench -- --tlc ~/tla2tools.jar          with TLC, which is never part of this project

Counts come before times: who counts other states than the right ones is reported as wrong, and not compared.
Exit codes: 0 done, 1 somebody counts wrong or fails, 2 somebody ran out of time, 3 bad input, 64 wrong usage`;

export const parsePositiveInteger = (text: string): number => {
  if (!/^[1-9]\d{0,5}$/.test(text))
    throw new InvalidArgumentError('Expected a whole number above 0.');
  return Number(text);
};

const existingFile = (text: string): string => {
  const file = resolveUserPath(text);
  if (!existsSync(file)) throw new InvalidArgumentError('There is no such file.');
  return file;
};

const builtCheckout = (text: string): string => {
  const folder = resolveUserPath(text);
  if (!existsSync(join(folder, CLI_ENTRY)))
    throw new InvalidArgumentError(`It has no ${CLI_ENTRY}: run "npm ci && npm run build" there.`);
  return folder;
};

/** Checks that the output file is writable now, instead of failing after hours of measuring. */
const writableFile = (text: string): string => {
  const file = resolveUserPath(text);
  try {
    accessSync(existsSync(file) ? file : dirname(file), constants.W_OK);
  } catch {
    throw new InvalidArgumentError('It cannot be written.');
  }
  return file;
};

const DEFAULT_RUNS = 3;

/**
 * Parses the arguments. Throws CommanderError, with exit code 0 for --help and non-zero for wrong
 * usage.
 */
export function parseBenchOptions(args: readonly string[]): BenchOptions {
  const command = new Command('npm run bench --')
    .description(
      'Measure the explorer beside Stateright, rumur, spin, TLC and a search by ' +
        'hand in C, on the same model, and its inner loops.',
    )
    .option('--quick', 'small bounds, one run each')
    .option(
      '--runs <n>',
      'runs of each program, in turn; the median counts (default: 3, with --quick 1)',
      parsePositiveInteger,
    )
    .addOption(
      new Option('--only <part>', 'one part only').choices(['peers', 'commands', 'micro'] as const),
    )
    .addOption(
      new Option(
        '--text <kind>',
        "the peers' model: packed by hand, or with every variable of Paxos.tla",
      )
        .choices(['packed', 'faithful', 'both'] as const)
        .default('packed' as const),
    )
    .option('--max-seconds <s>', 'end a run that takes longer', parsePositiveInteger, 900)
    .option(
      '--tlc <file>',
      'tla2tools.jar (default: TLA2TOOLS_JAR, or tla2tools.jar in the current folder)',
      existingFile,
    )
    .option(
      '--json <file>',
      'keep the results, in the format "paxcheck-bench" version 1',
      writableFile,
    )
    .option('--against <file>', 'compare with results that were kept', existingFile)
    .option(
      '--beside <folder>',
      'another checkout, built, that takes turns with this one',
      builtCheckout,
    )
    .addHelpText('after', HELP_EXAMPLES)
    .allowExcessArguments(false)
    .exitOverride();
  const {
    quick = false,
    runs,
    ...otherOptions
  } = command.parse([...args], { from: 'user' }).opts();
  return { ...otherOptions, quick, runs: runs ?? (quick ? 1 : DEFAULT_RUNS) };
}
