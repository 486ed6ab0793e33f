/**
 * Exports a run as a trace, or exports one acceptor's inputs as a test case for an implementation.
 */

import type { Transition } from '../../../model/synod.js';
import { PLAIN_NAMES } from '../../../model/types.js';
import { traceOfExploredRun } from '../../trace/from-explored.js';
import { writeTrace } from '../../trace/write.js';
import { type Run, executeRun } from './run.js';

/** Serializes the run as an NDJSON trace for `paxcheck check`. */
export function serializeRunAsTrace(run: Run, title: string): string {
  const { protocol, start, steps } = executeRun(run);
  const transitions = steps.flatMap(({ transition }): Transition[] =>
    transition === null ? [] : [transition],
  );
  const [header, ...events] = traceOfExploredRun(protocol, { start, transitions }, { title });
  return writeTrace(header, events);
}

/**
 * Returns the inputs that one acceptor received in the first `cursor` steps, in the syntax of
 * `paxcheck drive --inputs`. Returns null if the acceptor received none or the run is of a
 * replicated log. An acceptor that has lost its disk is a new one, so its inputs begin there.
 */
export function acceptorInputs(run: Run, acceptor: number, cursor: number): string | null {
  if (run.config.slots !== undefined) return null;
  const actions = executeRun(run)
    .steps.slice(0, cursor)
    .map(({ action }) => action)
    .filter((action) => 'acceptor' in action && action.acceptor === acceptor);
  const inputs = actions
    .slice(actions.map(({ kind }) => kind).lastIndexOf('wipe') + 1)
    .flatMap((action) => {
      if (action.kind === 'promise') return [`prepare(${PLAIN_NAMES.ballot(action.ballot)})`];
      if (action.kind === 'vote')
        return [
          `accept(${PLAIN_NAMES.ballot(action.ballot)}, ` +
            (run.config.isRegister ? `v${action.ballot}` : PLAIN_NAMES.value(action.value)) +
            ')',
        ];
      return action.kind === 'crash' ? ['crash and restart'] : [];
    });
  return inputs.length === 0 ? null : inputs.join('; ');
}

/**
 * Returns the `paxcheck drive` command line that sends the given acceptor inputs to an
 * implementation.
 */
export const driveCommandFor = (inputs: string): string =>
  `paxcheck drive --inputs "${inputs}" -- ./my-adapter`;
