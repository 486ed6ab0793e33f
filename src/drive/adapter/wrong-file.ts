/** Advice for someone who gives `drive` a file that it takes in another way, or not at all. */

import { quoteArgument } from '../../base/shell.js';

export const TRACE_HINT =
  'drive generates its own inputs. To test your code with JSON cases from the model, run ' +
  '"paxcheck init --vectors". To check a trace, run "paxcheck check FILE".';

export const isTraceFile = (file: string): boolean => /\.(ndjson|jsonl?)(\.gz)?$/i.test(file);

export const isScriptFile = (file: string): boolean => /\.[cm]?[jt]s$/i.test(file);

/** Returns undefined if the file's name does not show what it is. */
export function adviseOnFile(file: string): string | undefined {
  if (isTraceFile(file)) return TRACE_HINT;
  if (isScriptFile(file))
    return (
      'If the file exports createAcceptor or another factory, run ' +
      `"paxcheck drive --module ${quoteArgument(file)}". If it reads commands from stdin, ` +
      `put "node ${quoteArgument(file)}" after --.`
    );
  if (!/\.(py|go|rs|java|kt|c|cc|cpp|cs|rb)$/i.test(file)) return undefined;
  return (
    'Put the whole command that starts your adapter after --, with its interpreter or after ' +
    'compiling it. To get an adapter, run "paxcheck init --template acceptor". To test without ' +
    'one, run "paxcheck init --vectors".'
  );
}

/** A module that is started as a program ends at once, without an error or an answer. */
export function adviseOnSilentExit(command: readonly string[]): string | undefined {
  const script = command.filter(isScriptFile).at(-1);
  if (script === undefined) return undefined;
  return (
    'An adapter must keep reading commands from stdin. If the file exports createAcceptor or ' +
    `another factory instead, run "paxcheck drive --module ${quoteArgument(script)}".`
  );
}
