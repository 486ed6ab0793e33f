/** The options shared by `drive` and `learn`: test bounds, timeouts and output settings. */
import { Option } from '@commander-js/extra-typings';
import { SUITE_DEFAULTS } from '../../drive/drive.js';
import { FORMAT_HELP } from './formats.js';
import { DRIVE_FORMATS, parsePositive, integerParser } from '../terminal/options.js';

const { restartLength, ballots, values, seed, maxStates } = SUITE_DEFAULTS;

export const SUITE_OPTIONS = {
  restartLength: new Option(
    '--restart-length <n>',
    'the same for sequences with a restart, where a restart is a new process',
  )
    .argParser(integerParser(3, 6))
    .default(restartLength),
  ballots: new Option('-b, --ballots <n>', 'number of ballots, 2 to 5')
    .argParser(integerParser(2, 5))
    .default(ballots),
  values: new Option('-v, --values <n>', 'number of values, 1 to 3')
    .argParser(integerParser(1, 3))
    .default(values),
  seed: new Option('--seed <n>', 'of the random walks, and for the adapter')
    .argParser(integerParser(0, 2 ** 31 - 1))
    .default(seed),
  timeout: new Option('--timeout <s>', 'seconds for an answer').argParser(parsePositive).default(2),
  startTimeout: new Option('--start-timeout <s>', 'seconds for the answers to hello and init')
    .argParser(parsePositive)
    .default(10),
  maxStates: new Option('--max-states <n>', 'give up exploring a cluster after so many states')
    .argParser(integerParser(1, 4_000_000_000))
    .default(maxStates),
  transcript: new Option('--transcript <file>', 'write every command and answer'),
  strict: new Option('--strict', 'exit 1 for "deviates", too'),
  json: new Option('--json', 'the same as --format json'),
  format: new Option('-f, --format <format>', FORMAT_HELP)
    .choices(DRIVE_FORMATS)
    .default('text' as const),
} as const;
