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
  readonly only?: 'peers' | 'models' | 'reduction' | 'sets' | 'commands' | 'micro';
  readonly beside?: string;
  readonly json?: string;
  readonly against?: string;
}

const HELP_EXAMPLES = `
Examples:
  npm run bench -- --quick                 Check the tools and their state counts on small bounds
  npm run bench -- --json before.json      Run every workload three times and save the results
  npm run bench -- --against before.json   Compare with saved results
  npm run bench -- --beside ../before      Alternate with another checkout, to cancel out machine noise
  npm run bench -- --only models           Compare only the custom models with Stateright
  npm run bench -- --only reduction        Compare custom models with and without --reduce
  npm run bench -- --only sets             Compare searches on sets of states with Stateright
  npm run bench -- --only micro --runs 9   Time only the inner loops

A tool that reports a wrong state count is marked as wrong, and its time is not compared.
Exit codes: 0 done, 1 wrong count or failure, 2 timeout, 3 bad input, 64 usage error.`;

export const parsePositiveInteger = (text: string): number => {
  if (!/^[1-9]\d{0,8}$/.test(text))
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
    throw new InvalidArgumentError(
      `The folder has no ${CLI_ENTRY}: run "npm ci && npm run build" there.`,
    );
  return folder;
};

/** Checks that the output file is writable now, instead of failing after hours of measuring. */
const writableFile = (text: string): string => {
  const file = resolveUserPath(text);
  try {
    accessSync(existsSync(file) ? file : dirname(file), constants.W_OK);
  } catch {
    throw new InvalidArgumentError('The file cannot be written.');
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
      'Benchmark the model checker against Stateright on the same model, and time its inner loops.',
    )
    .option('--quick', 'Use small bounds and one run per program')
    .option(
      '--runs <n>',
      'Run each program n times and report the median (default: 3, with --quick 1)',
      parsePositiveInteger,
    )
    .addOption(
      new Option('--only <part>', 'Run only this part').choices([
        'peers',
        'models',
        'reduction',
        'sets',
        'commands',
        'micro',
      ] as const),
    )
    .addOption(
      new Option(
        '--text <kind>',
        'Give Stateright a bit-packed model, or one with every variable of Paxos.tla',
      )
        .choices(['packed', 'faithful', 'both'] as const)
        .default('packed' as const),
    )
    .option('--max-seconds <s>', 'Stop a run after this many seconds', parsePositiveInteger, 900)
    .option(
      '--json <file>',
      'Save the results in the format "paxcheck-bench" version 1',
      writableFile,
    )
    .option('--against <file>', 'Compare with saved results', existingFile)
    .option('--beside <folder>', 'Alternate runs with another built checkout', builtCheckout)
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
