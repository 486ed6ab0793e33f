/**
 * `paxcheck learn`: learns an acceptor's state machine, compares it with the reference acceptor,
 * and model-checks a cluster of acceptors that follow the learned machine.
 */

import { basename } from 'node:path';
import { type CommandUnknownOpts, Command } from '@commander-js/extra-typings';
import { exitCodeOf } from '../../base/exit-code.js';
import { type Output, jsonKind, markedKind } from '../../base/output.js';
import { pythonName } from '../../base/shell.js';
import { UsageError } from '../../base/usage-error.js';
import {
  type Learned,
  DriverError,
  MachineFileError,
  SUITE_DEFAULTS,
  learnModule,
  formatMachineFile,
  readMachine,
  storedAcceptor,
  learnTarget,
} from '../../drive/drive.js';
import { outcomeOfSubject } from '../../report/formats/subject-report.js';
import type { DriveTextOptions } from '../../report/text/drive-layout.js';
import { describeReadError, readTextFile } from '../../trace/files/encoding.js';
import { toPrintable } from '../../trace/parse/show.js';
import { type HelpPage, withHelp } from '../terminal/help.js';
import { parseFileName, integerParser } from '../terminal/options.js';
import { checkOutputs } from '../terminal/outputs.js';
import { printError } from '../terminal/print.js';
import { saveResult } from '../terminal/save-text.js';
import { shippedPath } from '../terminal/shipped.js';
import { chooseExitCode } from '../terminal/strict-note.js';
import { inputPathsOf } from '../terminal/wildcards.js';
import {
  type DriveOutputOptions,
  adapterFile,
  printFailure,
  printDriveOutput,
  acceptorOutput,
  reportAdapterFailure,
} from './formats.js';
import { invocationOf } from './invocation.js';
import { createAcceptorTarget } from './subject-module.js';
import {
  type CommonSuiteOptions,
  FORMAT_NOTE,
  VERDICT_EXIT_CODES,
  SUITE_OPTIONS,
  TRANSCRIPT,
  withSuiteOptions,
} from './suite-options.js';

const HELP: HelpPage = {
  commonOptions: ['--module', '--load', '--out', '--dot', '--acceptors', '--faulty', '--verbose'],
  examples: [
    [
      'Learn an acceptor and save its state machine',
      `paxcheck learn -o machine.json -- ${pythonName()} my_adapter.py`,
    ],
    [
      'Model-check the saved machine with five acceptors',
      'paxcheck learn --load machine.json -a 5',
    ],
    [
      'Model-check one such acceptor among correct ones',
      'paxcheck learn --faulty 1 -- ./my-adapter',
    ],
    [
      'Draw the state machine of an unsafe example acceptor',
      `paxcheck learn --module ${shippedPath('conformance/subjects/seed.ts')} --dot seed.dot`,
    ],
  ],
  notes: [
    'learn uses the same adapter as "paxcheck drive". It replays any counterexample on the ' +
      'implementation. If the answers differ from the state machine, the verdict is inconclusive.',
    'With --load, the file determines the numbers of ballots and values. ' +
      `${shippedPath('spec/machine-format.md')} describes the file.`,
    FORMAT_NOTE,
  ],
  exitCodes: `${VERDICT_EXIT_CODES}, 3 invalid --load file, 4 adapter failed, 5 nothing tested, 64 usage error`,
};

const defineLearnCommand = () =>
  new Command('learn')
    .description(
      "Infer an acceptor's state machine, compare it with the reference " +
        'acceptor, and model-check a cluster of such acceptors.',
    )
    .argument('[command...]', 'The command that starts the adapter, after --')
    .option(
      '--module <file>',
      'Use a JavaScript or TypeScript module that exports ' +
        'createAcceptor, instead of a command',
    )
    .option('--load <file>', 'Use a state machine saved with --out')
    .option('-o, --out <file>', 'Write the state machine as JSON', parseFileName)
    .option('--dot <file>', 'Write the state machine as a Graphviz diagram', parseFileName)
    .option(
      '-a, --acceptors <n>',
      'Acceptors in the cluster, 1 to 7',
      integerParser(1, 7),
      SUITE_DEFAULTS.acceptors,
    )
    .option(
      '--faulty <k>',
      'How many acceptors behave like yours; the rest are correct (default: all)',
      integerParser(1, 7),
    )
    .addOption(SUITE_OPTIONS.ballots)
    .addOption(SUITE_OPTIONS.values)
    .addOption(SUITE_OPTIONS.extraStates)
    .option(
      '-l, --length <n>',
      'Start with all sequences of up to n inputs',
      integerParser(1, 8),
      SUITE_DEFAULTS.length,
    )
    .addOption(SUITE_OPTIONS.restartLength)
    .addOption(SUITE_OPTIONS.seed)
    .addOption(SUITE_OPTIONS.timeout)
    .addOption(SUITE_OPTIONS.startTimeout)
    .addOption(SUITE_OPTIONS.maxStates)
    .addOption(SUITE_OPTIONS.transcript)
    .addOption(SUITE_OPTIONS.strict)
    .addOption(SUITE_OPTIONS.verbose)
    .addOption(SUITE_OPTIONS.json)
    .addOption(SUITE_OPTIONS.format);

type LearnCommandOptions = ReturnType<ReturnType<typeof defineLearnCommand>['opts']>;

const MACHINE = {
  option: '--out',
  kind: jsonKind('a state machine of "paxcheck learn"', 'paxcheck-machine'),
};
const MACHINE_DIAGRAM = {
  option: '--dot',
  kind: markedKind('a diagram', 'learn', /^digraph acceptor \{\s+\/\/ Generated by paxcheck learn/),
};

export const learnCommand = () => withHelp(defineLearnCommand(), HELP).action(runLearn);

async function runLearn(
  command: readonly string[],
  options: LearnCommandOptions,
  parsedCommand: CommandUnknownOpts,
): Promise<void> {
  checkUsage(command, options);
  checkOutputs(
    [
      { ...MACHINE, file: options.out },
      { ...MACHINE_DIAGRAM, file: options.dot },
      { ...TRANSCRIPT, file: options.transcript },
    ],
    inputPathsOf(parsedCommand),
  );
  const format = options.json === true ? 'json' : options.format;
  const outputOptions = {
    format,
    strict: options.strict === true,
    file: adapterFile(command, options.load ?? options.module),
  };
  try {
    const { report, dot } = await withSuiteOptions(options, format, (commonOptions) =>
      learnFromSource(command, options, commonOptions),
    );
    if (options.out !== undefined)
      saveIfLearned(
        { ...MACHINE, file: options.out },
        report.machine && formatMachineFile(report.machine),
      );
    if (options.dot !== undefined) saveIfLearned({ ...MACHINE_DIAGRAM, file: options.dot }, dot);
    const textOptions: DriveTextOptions = {
      verbose: options.verbose === true,
      invocation: options.load === undefined ? invocationOf(parsedCommand, command) : null,
    };
    const output = acceptorOutput(report, textOptions);
    printDriveOutput(output, outputOptions);
    process.exitCode = chooseExitCode(
      (isStrict) => exitCodeOf(outcomeOfSubject(output.subject), isStrict),
      outputOptions.strict,
    );
  } catch (error) {
    process.exitCode = reportLearnFailure(
      error,
      options.load ?? options.module ?? command[0] ?? '',
      outputOptions,
    );
  }
}

/**
 * Writes an output file. If no state machine was learned, it prints a note and leaves any existing
 * file unchanged.
 */
function saveIfLearned(output: Output, text: string | null): void {
  if (text !== null) saveResult(output, text);
  else
    printError(`paxcheck: ${output.file} was not written, because no state machine was learned.`);
}

/**
 * Reports an adapter failure or an invalid machine file, and returns the exit code. Rethrows other
 * errors.
 */
function reportLearnFailure(
  error: unknown,
  file: string,
  outputOptions: DriveOutputOptions,
): number {
  if (error instanceof DriverError) {
    reportAdapterFailure(error, outputOptions, file, 'acceptor', 'paxcheck-learn');
    return exitCodeOf({ error: 'adapter' });
  }
  if (!(error instanceof MachineFileError)) throw error;
  const { name, message, hint } = error;
  printFailure(
    { name: file, role: 'acceptor', code: name, message, lines: [`hint: ${hint}`] },
    { format: 'paxcheck-learn', version: 1, error: { name, message, hint, file } },
    [
      toPrintable(`paxcheck: Cannot load the state machine in ${file}: ${message}`),
      `  hint: ${hint}`,
    ],
    outputOptions,
  );
  return exitCodeOf({ error: 'input' });
}

function checkUsage(
  command: readonly string[],
  { module, load, acceptors, faulty }: LearnCommandOptions,
): void {
  const givenSources = [
    command.length > 0 ? ['a command'] : [],
    module === undefined ? [] : ['--module'],
    load === undefined ? [] : ['--load'],
  ].flat();
  if (givenSources.length === 0)
    throw new UsageError(
      'No acceptor to learn was given.',
      `Put the adapter command after --, for example: paxcheck learn -- ${pythonName()} my_adapter.py`,
    );
  if (givenSources.length > 1)
    throw new UsageError(
      `More than one acceptor was given: ${givenSources.join(' and ')}.`,
      'Pass only one of them.',
    );
  if (faulty !== undefined && faulty > acceptors)
    throw new UsageError(
      `--faulty ${faulty} exceeds the cluster size of ${acceptors}.`,
      `Set --faulty to at most ${acceptors}, or raise --acceptors.`,
    );
}

async function learnFromSource(
  command: readonly string[],
  { module, load, acceptors, faulty = acceptors, ...givenOptions }: LearnCommandOptions,
  commonOptions: CommonSuiteOptions,
): Promise<Learned> {
  const { length, restartLength, extraStates, ballots, values, maxStates } = givenOptions;
  const bounds = { length, restartLength, extraStates, ballots, values, maxStates };
  const options = { ...commonOptions, ...bounds, acceptors, faulty };
  if (load === undefined)
    return learnTarget(await createAcceptorTarget(command, module, options), options);
  const storedMachine = readMachine(readMachineText(load));
  return learnModule(storedAcceptor(storedMachine), basename(load), {
    ...options,
    ballots: storedMachine.alphabet.ballots,
    values: storedMachine.alphabet.values,
  });
}

const MAX_MACHINE_FILE_BYTES = 64 * 2 ** 20;

function readMachineText(file: string): string {
  try {
    return readTextFile(file, MAX_MACHINE_FILE_BYTES);
  } catch (error) {
    throw new MachineFileError(`the file is unreadable: ${describeReadError(error)}`);
  }
}
