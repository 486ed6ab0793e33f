/** Explains a run without faults that misses the goal of a property with `everyRun`. */
import { displayNodeAction, typeNameOf } from '../../../../model/nodes/text.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { Protocol } from '../../../../model/protocol.js';
import type { CalmRun, ProtocolRun } from '../../../engine/general/types.js';
import { indent } from '../../text/lines.js';
import { stepLines } from './module-run.js';

export const CALM_HEADLINES: Readonly<Record<CalmRun['end'], string>> = {
  deadEnd: 'the model can get stuck',
  cycle: 'the model has a livelock',
  bound: 'the model probably has a livelock',
};

/** What a step does, without its numbers, which grow in a duel. */
const kindOf = (action: NodeAction<unknown>): string =>
  JSON.stringify([
    action.node,
    'message' in action ? typeNameOf(action.message) : 'name' in action && action.name,
  ]);

/** The number of steps before those that repeat. A round of a duel begins as the next one would. */
export function repeatStartOf({ transitions, cycleStart, beyond }: CalmRun): number | undefined {
  if (beyond === undefined) return cycleStart;
  const start = transitions
    .map(({ action }) => action.sent.length > 0 && kindOf(action) === kindOf(beyond))
    .lastIndexOf(true);
  return start === -1 ? undefined : start;
}

/** `stepCount` is the length of the run that leads to the calm one, and `outage` a clause or ''. */
export function explainCalmRun(
  calm: CalmRun,
  stepCount: number,
  {
    name,
    spare,
    outage,
  }: { readonly name: string; readonly spare: number; readonly outage: string },
): { readonly statement: string; readonly hint: string } {
  const repeated = `Steps ${stepCount + (repeatStartOf(calm) ?? 0) + 1} to ${stepCount + calm.transitions.length}`;
  const timersHint = 'If one of these steps waits for a timer in your system, add it to "timers".';
  if (calm.end === 'deadEnd')
    return {
      statement: `Nothing more can happen${outage}, and the goal of ${name} is not reached.`,
      hint: 'Look for a timer that is not set again. If a guard only bounds the search, mark it, as in "if (!within(ballot, 3)) return;".',
    };
  if (calm.end === 'cycle')
    return {
      statement: `${repeated} can repeat for ever${outage}, and never reach the goal of ${name}. The cycle is fair: no step or message is kept waiting.`,
      hint: timersHint,
    };
  return {
    statement:
      `The goal of ${name} is not reached${outage}. Next, ${displayNodeAction(calm.beyond!)}, ` +
      `which would exceed a limit of "within" by more than the spare of ${spare}. ` +
      'This is evidence of a livelock, but no proof.',
    hint:
      `To see whether the run ends later, give the property "spare: ${2 * spare + 2}". ` +
      `If it does not, let a node wait for a timer before it retries. ${timersHint}`,
  };
}

export function calmRunLines<S, A>(
  protocol: Protocol<S, A>,
  run: ProtocolRun<S, A>,
  calm: CalmRun,
): string[] {
  const transitions = [...run.transitions, ...calm.transitions] as typeof run.transitions;
  const steps = stepLines(protocol, { start: run.start, transitions }, false).slice(
    run.transitions.length + 1,
  );
  const repeatStart = repeatStartOf(calm) ?? steps.length;
  const loss =
    calm.losesMessages && run.transitions.length > 0 ? 'The messages in flight are now lost. ' : '';
  const paragraph = (title: string, shown: readonly string[][]): string[] =>
    shown.length === 0 ? [] : ['', title, ...indent(shown.flat())];
  return [
    '',
    `${loss}From here on, there are no faults or early timers.`,
    ...indent(steps.slice(0, repeatStart).flat()),
    ...paragraph(
      calm.end === 'cycle'
        ? 'These steps repeat:'
        : 'These steps seem to repeat, with higher numbers:',
      steps.slice(repeatStart),
    ),
  ];
}
