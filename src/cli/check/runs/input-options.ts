/** The command-line options with which `shrink`, `web` and `convert` read and select runs. */
import { Option } from '@commander-js/extra-typings';
import { integerParser } from '../../terminal/options.js';

export interface InputOptions {
  readonly map?: string | undefined;
  readonly strict?: boolean | undefined;
  readonly id?: string | undefined;
  readonly line?: number | undefined;
}

export const INPUT_PATHS_DESCRIPTION = 'Traces, log files or folders; - for standard input';

export const INPUTS_NOTE =
  'This command accepts the same inputs as "paxcheck check": folders, gzip and zstd files, ' +
  'per-node and rotated files, traces inside log files, Jepsen histories, and log files that a ' +
  'map converts. Give all files of a run together.';

export const mapOption = () =>
  new Option('--map <map>', 'Read log files with this map file or built-in map (default: detect)');

export const strictOption = () =>
  new Option('--strict', 'Assume every non-client event was logged');

export const idOption = () => new Option('--id <id>', 'Select the run whose header has this id');

export const lineOption = () =>
  new Option('-l, --line <n>', 'Select the trace whose header is on this line').argParser(
    integerParser(1, 2 ** 31),
  );
