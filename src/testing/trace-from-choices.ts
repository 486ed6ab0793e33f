/**
 * Builds a trace by running the model, using a list of numbers (typically random) to pick each
 * step.
 */

import { initialCluster, successors, type Synod, type Transition } from '../../model/synod.js';
import { traceOfRun } from '../trace/from-run.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';

/**
 * Returns the trace of the run in which each number in `choices` selects one of the enabled steps
 * that change the state.
 */
export function traceFromChoices(
  protocol: Synod,
  choices: readonly number[],
): [TraceHeader, ...TraceEvent[]] {
  const start = initialCluster(protocol);
  const transitions: Transition[] = [];
  for (const choice of choices) {
    const stateBefore = transitions.at(-1)?.next ?? start;
    const changingSteps = successors(protocol, stateBefore).filter(
      ({ next: stateAfter }) => JSON.stringify(stateAfter) !== JSON.stringify(stateBefore),
    );
    if (changingSteps.length === 0) break;
    transitions.push(changingSteps[choice % changingSteps.length]!);
  }
  return traceOfRun(protocol, { start, transitions });
}
