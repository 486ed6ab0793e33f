/** Runs of the model that are chosen by numbers, such as random ones. */
import { initialCluster, successors } from '../../model/synod.js';
import type { Synod, Transition } from '../../model/synod.js';
import { traceOfRun } from '../trace/from-run.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';

/** The run in which each step is chosen by a number, as its nodes would log it; steps that change nothing are none. */
export function chosenRun(
  protocol: Synod,
  choices: readonly number[],
): [TraceHeader, ...TraceEvent[]] {
  const start = initialCluster(protocol);
  const transitions: Transition[] = [];
  for (const choice of choices) {
    const before = transitions.at(-1)?.next ?? start;
    const next = successors(protocol, before).filter(
      ({ next: after }) => JSON.stringify(after) !== JSON.stringify(before),
    );
    if (next.length === 0) break;
    transitions.push(next[choice % next.length]!);
  }
  return traceOfRun(protocol, { start, transitions });
}
