/** Decides which signals end paxcheck. */

import { constants, lstatSync } from 'node:fs';

/** On Linux, the mode of this link tells how the file was opened. */
function isInputWriteOnly(): boolean {
  try {
    return (lstatSync('/proc/self/fd/0').mode & constants.S_IRUSR) === 0;
  } catch {
    return false;
  }
}

/**
 * Node forgets at its start that `nohup` has told it to ignore SIGHUP. Two signs remain: bash and
 * zsh put the command into `_`, and GNU's `nohup` replaces a terminal by a write-only input.
 */
export const isUnderNohup: boolean = (process.env._ ?? '').endsWith('/nohup') || isInputWriteOnly();

export const ENDING_SIGNALS: readonly NodeJS.Signals[] = isUnderNohup
  ? ['SIGINT', 'SIGTERM']
  : ['SIGINT', 'SIGTERM', 'SIGHUP'];
