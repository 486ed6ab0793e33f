/**
 * Runs the command line, turning errors into messages without stack traces and into documented exit
 * codes.
 */
import { CommanderError } from '@commander-js/extra-typings';
import { createProgram } from './cli.js';
import { exitCodeOf } from '../base/exit-code.js';
import { reportFailure } from './terminal/failure.js';
import { goToUserFolder } from '../inputs/paths.js';
import { ignoreBrokenPipes } from './terminal/print.js';
import { reportFailedSaves } from './terminal/save-text.js';

/**
 * V8 interrupt budgets: how many bytes of a function's bytecode Node 20 executes before it
 * considers optimizing the function.
 */
const INTERRUPT_BUDGET = { nodeDefault: 67_584, raised: 400_000 };

/**
 * Runs `action` with a higher V8 optimization threshold on Node 20. Much of the code of `check`,
 * `explore` and `drive` runs only briefly, so optimizing it costs Node 20 more time than it saves.
 * Later Node versions have a faster mid-tier compiler.
 *
 * V8 accepts cached code, including Node's own, only under the flags it was compiled with. The flag
 * is therefore set after modules have loaded, and restored before the cache is written.
 */
async function withDelayedOptimization(action: () => Promise<unknown>): Promise<unknown> {
  if (!process.versions.node.startsWith('20.')) return action();
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET.raised}`);
  return action().finally(() =>
    setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET.nodeDefault}`),
  );
}

/** Parses the arguments, runs the named command and sets the exit code. */
export async function start(commandName: string | undefined): Promise<void> {
  ignoreBrokenPipes();
  // Node's own exit code for an uncaught exception is 1, which means `unsafe`.
  process.on('uncaughtException', (error) => process.exit(reportFailure(error)));
  try {
    goToUserFolder();
    const rootCommand = await createProgram(commandName);
    await (['check', 'explore', 'drive'].includes(commandName ?? '')
      ? withDelayedOptimization(() => rootCommand.parseAsync())
      : rootCommand.parseAsync());
  } catch (error) {
    process.exitCode =
      error instanceof CommanderError
        ? exitCodeOf({ error: error.exitCode === 0 ? undefined : 'usage' })
        : reportFailure(error);
  }
  reportFailedSaves();
}
