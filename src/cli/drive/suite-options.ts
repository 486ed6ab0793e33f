/** The options shared by `drive` and `learn`: test bounds, timeouts and output settings. */

import { Option } from '@commander-js/extra-typings';
import { requireReplaceable } from '../../base/output.js';
import { openInPlace } from '../../base/target-file.js';
import { fileGuard } from '../../base/usage-error.js';
import { SUITE_DEFAULTS, limitModuleCalls, strayModuleError } from '../../drive/drive.js';
import { toPrintable } from '../../trace/parse/show.js';
import { stopHandlingInterrupts } from '../terminal/interrupt.js';
import {
  type DriveFormat,
  DRIVE_FORMATS,
  parsePositive,
  integerParser,
} from '../terminal/options.js';
import { printError, writeWhole } from '../terminal/print.js';
import { createProgressLine } from '../terminal/progress.js';
import { hasFailedToSave, tryWriting } from '../terminal/save-text.js';
import { unlessUserCodeFails } from '../terminal/user-work.js';

const { restartLength, extraStates, ballots, values, seed, maxStates } = SUITE_DEFAULTS;

export const SUITE_OPTIONS = {
  restartLength: new Option(
    '--restart-length <n>',
    'Length of the sequences that restart the adapter process, 3 to 6',
  )
    .argParser(integerParser(3, 6))
    .default(restartLength),
  extraStates: new Option(
    '--extra-states <n>',
    'Also detect bugs that need up to n more states than the learned state machine, 0 to 2',
  )
    .argParser(integerParser(0, 2))
    .default(extraStates),
  ballots: new Option('-b, --ballots <n>', 'Number of ballots, 2 to 5')
    .argParser(integerParser(2, 5))
    .default(ballots),
  values: new Option('-v, --values <n>', 'Number of values, 1 to 3')
    .argParser(integerParser(1, 3))
    .default(values),
  seed: new Option('--seed <n>', 'Seed for the random tests and the adapter')
    .argParser(integerParser(0, 2 ** 31 - 1))
    .default(seed),
  timeout: new Option('--timeout <s>', 'Seconds to wait for each answer')
    .argParser(parsePositive)
    .default(2),
  startTimeout: new Option(
    '--start-timeout <s>',
    'Seconds to wait for the answers to hello and init',
  )
    .argParser(parsePositive)
    .default(10),
  maxStates: new Option('--max-states <n>', 'Stop model checking after this many states')
    .argParser(integerParser(1, 4_000_000_000))
    .default(maxStates),
  transcript: new Option('--transcript <file>', 'Record every command and answer in a file'),
  strict: new Option('--strict', 'Exit with 1 for any violation'),
  verbose: new Option('--verbose', 'Show all violations, the rule table and statistics'),
  json: new Option('--json', 'Same as --format json'),
  format: new Option('-f, --format <format>', 'Output format')
    .choices(DRIVE_FORMATS)
    .default('text' as const),
} as const;

export const FORMAT_NOTE =
  'Formats: json prints one object. junit, sarif and github are for CI systems. html is a ' +
  'self-contained page. badge is an SVG image, and badge-json is input for a badge service.';

export const VERDICT_EXIT_CODES =
  '0 conforms or deviates harmlessly, 1 unsafe, stuck or a violated safety rule (with --strict, ' +
  'any violation), 2 inconclusive';

/** The settings that every suite takes. The timeouts are in milliseconds. */
export interface CommonSuiteOptions {
  readonly seed: number;
  readonly timeout: number;
  readonly startTimeout: number;
  readonly transcript?: (line: string) => void;
  readonly progress: (phase: string) => void;
  /** Shows a line that stays on the screen. */
  readonly notify: (text: string) => void;
}

/** Runs a suite with the command line's seed, timeouts and transcript, and shows its progress. */
export async function withSuiteOptions<T>(
  options: Readonly<Record<'seed' | 'timeout' | 'startTimeout', number> & { transcript?: string }>,
  format: DriveFormat,
  runSuite: (commonOptions: CommonSuiteOptions) => Promise<T>,
): Promise<T> {
  const progressLine = createProgressLine(format !== 'text');
  const transcript = options.transcript === undefined ? null : openTranscript(options.transcript);
  // Any call of a module may be the one that starts something slow.
  limitModuleCalls(Math.max(options.timeout, options.startTimeout) * 1000);
  try {
    const suite = runSuite({
      seed: options.seed,
      timeout: options.timeout * 1000,
      startTimeout: options.startTimeout * 1000,
      progress: (phase) => progressLine.update(() => phase),
      notify: (text) => {
        progressLine.clear();
        if (format === 'text') printError(`paxcheck: ${toPrintable(text)}`);
      },
      ...(transcript !== null && { transcript: transcript.writeLine }),
    });
    return await unlessUserCodeFails(suite, strayModuleError);
  } finally {
    progressLine.clear();
    transcript?.close();
    stopHandlingInterrupts();
  }
}

export const TRANSCRIPT = {
  option: '--transcript',
  kind: {
    description: 'a transcript of paxcheck',
    matchesStart: (text: string) => /^\{"command":\{"id":\d+,"command":"/.test(text),
  },
};

function openTranscript(file: string): { writeLine: (line: string) => void; close: () => void } {
  requireReplaceable({ ...TRANSCRIPT, file });
  const { descriptor, close } = fileGuard(
    ({ message }) => `Cannot write the transcript to ${file}: ${message}`,
    'Pass --transcript a file in an existing, writable folder.',
  )(() => openInPlace(file));
  return {
    writeLine: (line) => {
      if (!hasFailedToSave(file)) tryWriting(file, () => writeWhole(descriptor, `${line}\n`));
    },
    close,
  };
}
