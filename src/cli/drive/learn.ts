/**
 * `paxcheck learn`: learns an acceptor's state machine, compares it with the reference acceptor,
 * and model-checks a cluster of acceptors that follow the learned machine.
 */
import { basename } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import type { DriveOptions, Learned } from '../../drive/drive.js';
import {
  DriverError,
  MachineFileError,
  SUITE_DEFAULTS,
  describeLearned,
  learnCommandLine,
  learnModule,
  loadModule,
  formatMachineFile,
  readMachine,
  storedAcceptor,
} from '../../drive/drive.js';
import { exitCodeForReport, reportAdapterFailure, openTranscript } from './drive.js';
import type { DriveOutputOptions } from './formats.js';
import {
  adapterFile,
  finishFormat,
  createFormatter,
  printDriveOutput,
  subjectReport,
} from './formats.js';
import { readTextFile } from '../../trace/files/encoding.js';
import { EXIT } from '../terminal/exit-code.js';
import { parseFileName, integerParser } from '../terminal/options.js';
import { print } from '../terminal/print.js';
import { createProgressLine } from '../terminal/progress.js';
import { saveText } from '../terminal/save-text.js';
import { formatExamples, shippedPath } from '../terminal/shipped.js';
import { paintVerdict } from '../terminal/terminal.js';
import { SUITE_OPTIONS } from './suite-options.js';
import { UsageError } from '../terminal/usage-error.js';
import { prepareSubjectModule } from './subject-module.js';

const EXAMPLES = `
Examples:
${formatExamples(
  [
    `paxcheck learn -- python3 ${shippedPath('conformance/adapters/python/acceptor.py')}`,
    'its machine, dialect and differences from the reference',
  ],
  [
    `paxcheck learn --module ${shippedPath('conformance/subjects/seed.ts')} --dot seed.dot`,
    "the blog post's acceptor as a picture: dot -Tsvg seed.dot",
  ],
  [
    'paxcheck learn -o machine.json -- ./my-adapter',
    `the machine as a file: ${shippedPath('spec/machine-format.md')}`,
  ],
  ['paxcheck learn --load machine.json -a 5', 'such a file, in a larger cluster'],
  ['paxcheck learn --faulty 1 -- ./my-adapter', 'one of it among correct acceptors'],
)}

The adapter is that of "paxcheck drive". The cluster's run to two chosen values, if there is one, is given to the
implementation again: it must answer as its machine does, or else the verdict is inconclusive.`;

interface AcceptorSource {
  readonly module?: string | undefined;
  readonly load?: string | undefined;
}

const defineLearnCommand = () =>
  new Command('learn')
    .description(
      "Learn an acceptor's machine, say how it differs from the reference, and explore a cluster of it.",
    )
    .argument('[command...]', 'the command that starts the adapter, after --')
    .option(
      '--module <file>',
      'a JavaScript or TypeScript module that exports createAcceptor, instead of a command',
    )
    .option(
      '--load <file>',
      'a machine that -o wrote, instead of a command; ballots and values are those of the file',
    )
    .option('-o, --out <file>', 'write the machine as JSON', parseFileName)
    .option('--dot <file>', 'write the machine for Graphviz', parseFileName)
    .option(
      '-a, --acceptors <n>',
      'acceptors of the cluster, 1 to 7',
      integerParser(1, 7),
      SUITE_DEFAULTS.acceptors,
    )
    .option(
      '--faulty <k>',
      'so many of them are like this one, the others correct; all, unless told',
      integerParser(1, 7),
    )
    .addOption(SUITE_OPTIONS.ballots)
    .addOption(SUITE_OPTIONS.values)
    .option(
      '--extra-states <n>',
      'find whatever has up to n states more than the machine learned, 0 to 2',
      integerParser(0, 2),
      SUITE_DEFAULTS.extraStates,
    )
    .option(
      '-l, --length <n>',
      'begin with all sequences of up to n inputs',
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
    .addOption(SUITE_OPTIONS.json)
    .addOption(SUITE_OPTIONS.format)
    .addHelpText('after', EXAMPLES);

type LearnCommandOptions = ReturnType<ReturnType<typeof defineLearnCommand>['opts']>;

export const learnCommand = () => defineLearnCommand().action(runLearn);

async function runLearn(command: readonly string[], options: LearnCommandOptions): Promise<void> {
  checkUsage(command, options, options.acceptors, options.faulty);
  const format = options.json === true ? 'json' : options.format;
  const outputOptions = {
    format,
    strict: options.strict === true,
    file: adapterFile(command, options.load ?? options.module),
  };
  const progressLine = createProgressLine(format !== 'text');
  const transcript = options.transcript === undefined ? null : openTranscript(options.transcript);
  try {
    const { report, dot } = await learnFromSource(command, options, {
      ...toDriveOptions(options),
      progress: (phase) => progressLine.update(() => phase),
      ...(transcript && { transcript: transcript.write }),
    });
    progressLine.clear();
    if (options.out !== undefined)
      saveIfLearned(options.out, report.machine && formatMachineFile(report.machine));
    if (options.dot !== undefined) saveIfLearned(options.dot, dot);
    const subject = subjectReport({ ...report, format: 'paxcheck-drive' }, describeLearned(report));
    printDriveOutput(
      { report, subject, text: () => describeLearned(report, { paint: paintVerdict }) },
      outputOptions,
    );
    process.exitCode = exitCodeForReport(report, options.strict === true);
  } catch (error) {
    progressLine.clear();
    process.exitCode = reportLearnFailure(
      error,
      options.load ?? options.module ?? command[0] ?? '',
      outputOptions,
    );
  } finally {
    transcript?.close();
  }
}

function toDriveOptions(options: LearnCommandOptions): DriveOptions {
  const { length, restartLength, extraStates, ballots, values, seed, maxStates, acceptors } =
    options;
  return {
    length,
    restartLength,
    extraStates,
    ballots,
    values,
    seed,
    maxStates,
    acceptors,
    faulty: options.faulty ?? acceptors,
    timeout: options.timeout * 1000,
    startTimeout: options.startTimeout * 1000,
  };
}

/**
 * Writes an output file. If no state machine was learned, it prints a note and leaves any existing
 * file unchanged.
 */
function saveIfLearned(file: string, text: string | null): void {
  if (text !== null) saveText(file, text);
  else console.error(`paxcheck: ${file} was not written: no machine was learned`);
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
    return EXIT.adapterFailed;
  }
  if (!(error instanceof MachineFileError)) throw error;
  const { name, message, hint } = error;
  const { format } = outputOptions;
  const formatter = createFormatter(outputOptions);
  if (formatter !== null) {
    print(
      formatter.failure({
        name: file,
        role: 'acceptor',
        code: name,
        message,
        lines: [`hint: ${hint}`],
      }),
    );
    finishFormat(formatter);
  }
  if (format === 'json')
    print(
      JSON.stringify({
        format: 'paxcheck-learn',
        version: 1,
        error: { name, message, hint, file },
      }),
    );
  else console.error(`${file}: ${name}: ${message}\n  hint: ${hint}`);
  return EXIT.badInput;
}

function checkUsage(
  command: readonly string[],
  { module, load }: AcceptorSource,
  acceptorCount: number,
  faultyCount: number | undefined,
): void {
  const givenSources = [
    command.length > 0 ? ['a command'] : [],
    module === undefined ? [] : ['--module'],
    load === undefined ? [] : ['--load'],
  ].flat();
  if (givenSources.length === 0)
    throw new UsageError(
      'there is nothing to learn',
      'for example: paxcheck learn -- python3 my_adapter.py',
    );
  if (givenSources.length > 1)
    throw new UsageError(`${givenSources.join(' and ')} were given`, 'give one of them');
  if (faultyCount !== undefined && faultyCount > acceptorCount)
    throw new UsageError(
      `--faulty ${faultyCount} of ${acceptorCount} acceptors`,
      `give at most ${acceptorCount}, or more --acceptors`,
    );
}

async function learnFromSource(
  command: readonly string[],
  { module, load }: AcceptorSource,
  options: DriveOptions,
): Promise<Learned> {
  if (load !== undefined) {
    const storedMachine = readMachine(readMachineText(load));
    const { ballots, values } = storedMachine.alphabet;
    return learnModule(storedAcceptor(storedMachine), basename(load), {
      ...options,
      ballots,
      values,
    });
  }
  if (module === undefined) return learnCommandLine(command, options);
  const { path, name } = await prepareSubjectModule(module);
  return learnModule(await loadModule(path), name, options);
}

const MAX_MACHINE_FILE_BYTES = 64 * 2 ** 20;

function readMachineText(file: string): string {
  try {
    return readTextFile(file, MAX_MACHINE_FILE_BYTES);
  } catch (error) {
    throw new MachineFileError(
      `cannot be read: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
}
