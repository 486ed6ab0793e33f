/** What can be taken away from a run: a trace, and what one acceptor was sent as a case for an implementation. */
import { PLAIN_NAMES } from '../../../model/words.js';
import type { Transition } from '../../../model/synod.js';
import { traceOfRun } from '../../trace/from-run.js';
import { writeTrace } from '../../trace/write.js';
import type { Run } from './run.js';
import { play } from './run.js';

/** The run as NDJSON, for `paxcheck check`. */
export function traceText(run: Run, title: string): string {
  const { protocol, start, steps } = play(run);
  const transitions = steps.flatMap(({ transition }): Transition[] =>
    transition === null ? [] : [transition],
  );
  const [header, ...events] = traceOfRun(protocol, { start, transitions }, { title });
  return writeTrace(header, events);
}

/** What this acceptor was given up to here, as `paxcheck drive --inputs` takes it; null if it was given nothing, or has a log. */
export function inputsOf(run: Run, acceptor: number, cursor: number): string | null {
  if (run.config.slots !== undefined) return null;
  const inputs = play(run)
    .steps.slice(0, cursor)
    .flatMap(({ act }) => {
      if (!('acceptor' in act) || act.acceptor !== acceptor) return [];
      if (act.kind === 'promise') return [`prepare(${PLAIN_NAMES.ballot(act.ballot)})`];
      if (act.kind === 'vote')
        return [
          `accept(${PLAIN_NAMES.ballot(act.ballot)}, ${run.config.isRegister ? `v${act.ballot}` : PLAIN_NAMES.value(act.value)})`,
        ];
      return act.kind === 'crash' ? ['crash and restart'] : [];
    });
  return inputs.length === 0 ? null : inputs.join('; ');
}

/** The command that gives it to an implementation. */
export const caseCommand = (inputs: string): string =>
  `paxcheck drive --inputs "${inputs}" -- ./my-adapter`;
