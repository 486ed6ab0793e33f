/** Prints errors for users: what is wrong, where, and what to do next. */
import { CheckpointError } from '../../engine/threads/errors.js';
import { ModelError } from '../../engine/general/model-error.js';
import { LimitError } from '../../base/base.js';
import { TempFolderError } from '../../base/temp-error.js';
import { TraceError, describeError } from '../../trace/parse/errors.js';
import { escapeWorkflowCommands } from '../../report/text/terminal.js';
import { EXIT } from './exit-code.js';
import { UsageError } from './usage-error.js';

/** Errors can quote log text, which a CI runner must not take for a command. */
const printSafely = (text: string): void => console.error(escapeWorkflowCommands(text));

function printError(error: Error & { readonly hint: string }, exitCode: number): number {
  printSafely(`paxcheck: ${error.message}\n  hint: ${error.hint}`);
  return exitCode;
}

/** Prints the error to stderr and returns the exit code for it. */
export function reportFailure(error: unknown): number {
  if (error instanceof TraceError) {
    printSafely(describeError(error));
    return EXIT.badInput;
  }
  if (error instanceof UsageError) return printError(error, EXIT.usage);
  if (error instanceof ModelError) return printError(error, EXIT.badInput);
  if (error instanceof LimitError) return printError(error, EXIT.inconclusive);
  if (error instanceof CheckpointError)
    return printError(error, error.code === 'NOT_WRITABLE' ? EXIT.usage : EXIT.badInput);
  if (error instanceof TempFolderError)
    return printError(error, error.isFull ? EXIT.inconclusive : EXIT.usage);
  console.error(
    'paxcheck: An internal error occurred. Please report it, with this stack trace:\n' +
      (error instanceof Error ? (error.stack ?? error.message) : String(error)),
  );
  return EXIT.inconclusive;
}
