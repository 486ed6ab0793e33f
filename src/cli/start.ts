/**
 * Runs the command line, turning errors into messages without stack traces and into documented exit
 * codes.
 */

import { CommanderError } from '@commander-js/extra-typings';
import { exitCodeOf } from '../base/exit-code.js';
import { goToUserFolder } from '../inputs/paths.js';
import { createProgram } from './cli.js';
import { reportFailure } from './terminal/failure.js';
import { bindToLauncher } from './terminal/interrupt.js';
import { handleOutputErrors } from './terminal/print.js';
import { reportFailedSaves } from './terminal/save-text.js';
import { printStrictNote } from './terminal/strict-note.js';
import { endUserWork, keepStrayError } from './terminal/user-work.js';

function onStrayError(error: unknown): void {
  if (!keepStrayError(error)) process.exit(reportFailure(error));
}

/** Parses the arguments, runs the named command and sets the exit code. */
export async function start(commandName: string | undefined): Promise<void> {
  handleOutputErrors();
  // Node's own exit code for an uncaught exception is 1, which means `unsafe`.
  process.on('uncaughtException', onStrayError);
  process.on('unhandledRejection', onStrayError);
  try {
    bindToLauncher();
    goToUserFolder();
    const rootCommand = await createProgram(commandName);
    await rootCommand.parseAsync();
  } catch (error) {
    process.exitCode =
      error instanceof CommanderError
        ? exitCodeOf({ error: error.exitCode === 0 ? undefined : 'usage' })
        : reportFailure(error);
  }
  reportFailedSaves();
  printStrictNote();
  await endUserWork();
}
