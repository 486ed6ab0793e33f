/** Runs the command line, with exit codes that scripts can trust, and errors without a stack trace. */
import { CommanderError } from '@commander-js/extra-typings';
import { program } from './cli.js';
import { EXIT } from './terminal/exit-code.js';
import { reportFailure } from './terminal/failure.js';
import { goToUserFolder } from './terminal/paths.js';
import { outliveReaders } from './terminal/print.js';

/** How much of a function Node 20 runs before it thinks of optimizing it. */
const BUDGET = { usual: 67_584, ours: 400_000 };

/**
 * Much of what explores or drives runs for a moment only. Node 20 optimizes it at once, which takes longer than it saves; later versions have a quick compiler for it.
 * Compiled code is taken only under the flags that it was kept with, Node's own too: so the flag is set after loading, and set back before anything is kept.
 */
async function optimizingLater(act: () => Promise<unknown>): Promise<unknown> {
  if (!process.versions.node.startsWith('20.')) return act();
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString(`--interrupt-budget=${BUDGET.ours}`);
  return act().finally(() => setFlagsFromString(`--interrupt-budget=${BUDGET.usual}`));
}

/** `asked`: the name of the command. */
export async function start(asked: string | undefined): Promise<void> {
  outliveReaders();
  try {
    goToUserFolder();
    const root = await program(asked);
    await (asked === 'explore' || asked === 'drive'
      ? optimizingLater(() => root.parseAsync())
      : root.parseAsync());
  } catch (error) {
    process.exitCode =
      error instanceof CommanderError
        ? error.exitCode === 0
          ? EXIT.conforms
          : EXIT.usage
        : reportFailure(error);
  }
}
