/** Tells the user when a command has found a deviation, and yet exits with 0. */

import { printError } from './print.js';

let pendingNote: string | undefined;

/**
 * Returns the exit code of a command that has `--strict`, and remembers whether that option would
 * change it. `sideEffect` says what else the option does in this command.
 */
export function chooseExitCode(
  exitCodeWith: (isStrict: boolean) => number,
  isStrict: boolean,
  sideEffect?: string,
): number {
  const exitCode = exitCodeWith(isStrict);
  if (exitCode !== exitCodeWith(true))
    pendingNote =
      'paxcheck: The exit code is 0. Add --strict to fail on a deviation' +
      (sideEffect === undefined ? '.' : `; it also ${sideEffect}.`);
  return exitCode;
}

/** Call this last, because a file that cannot be saved still changes the exit code. */
export function printStrictNote(): void {
  if (pendingNote !== undefined && process.exitCode === 0) printError(pendingNote);
}
