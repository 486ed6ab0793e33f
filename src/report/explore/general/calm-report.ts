/** Explains a run without faults that misses the goal of a property with `everyRun`. */

import { displayNodeAction } from '../../../../model/nodes/text.js';
import type { Protocol } from '../../../../model/protocol.js';
import { plural } from '../../../base/base.js';
import type { CalmRun, ProtocolRun } from '../../../engine/general/types.js';
import { indent } from '../../text/lines.js';
import { stepLines } from './module-run.js';
import { type Period, periodOf } from './period.js';

export const CALM_HEADLINES: Readonly<Record<CalmRun['end'], string>> = {
  deadEnd: 'the model can get stuck',
  cycle: 'the model has a livelock',
  bound: 'the model probably has a livelock',
};

export const PERSISTENT_CAVEAT =
  'On the persistent network, every message keeps arriving, which can hide a livelock or cause one. ' +
  'Also try "network: { loss: true }".';

interface CalmSetting {
  readonly name: string;
  readonly spare: number;
  readonly timers: readonly string[];
  readonly isPersistent: boolean;
  /** A clause on the nodes that stay down, or ''. */
  readonly outage: string;
  /** The length of the run that leads to the calm one. */
  readonly stepCount: number;
  readonly period: Period | undefined;
}

function adviseOnRepeats(calm: CalmRun, { timers, isPersistent, period }: CalmSetting): string {
  const repeated = calm.transitions.slice(period?.start, period?.end).map(({ action }) => action);
  const [promptStep] = [calm.beyond ?? [], repeated]
    .flat()
    .flatMap((action) =>
      action.kind === 'step' && !timers.includes(action.name) ? [action.name] : [],
    );
  const advice =
    promptStep === undefined
      ? 'Look for a retry that makes no progress, or that does not wait for a timer.'
      : `If the step ${promptStep} waits for a timer in your system, add it to "timers".`;
  return isPersistent ? `${advice} ${PERSISTENT_CAVEAT}` : advice;
}

export function explainCalmRun(
  calm: CalmRun,
  setting: CalmSetting,
): { readonly statement: string; readonly hint: string } {
  const { name, spare, outage, stepCount, period } = setting;
  if (calm.end === 'deadEnd')
    return {
      statement: `Nothing more can happen${outage}, and the goal of ${name} is not reached.`,
      hint:
        'Look for a node that waits, although no timer or message will get it any further. If a ' +
        'guard only bounds the search, mark it, as in "if (!within(ballot, 3)) return;".',
    };
  if (calm.end === 'cycle')
    return {
      statement:
        `Steps ${stepCount + calm.cycleStart! + 1} to ${stepCount + calm.transitions.length} can repeat ` +
        `for ever${outage}, and never reach the goal of ${name}. The cycle is fair: no step or ` +
        'message stays possible throughout without happening.',
      hint: adviseOnRepeats(calm, setting),
    };
  const omitted = calm.transitions.length - (period?.end ?? calm.transitions.length);
  const when = omitted === 0 ? 'Next' : `After ${plural(omitted, 'more step')}`;
  return {
    statement:
      `The goal of ${name} is not reached${outage}. ${when}, ${displayNodeAction(calm.beyond!)}, ` +
      `which would exceed a limit of "within" by more than the spare of ${spare}. ` +
      'This is evidence of a livelock, but no proof.',
    hint: `To see whether the run ends later, give the property "spare: ${2 * spare + 2}". ${adviseOnRepeats(calm, setting)}`,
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
  const period = periodOf(run) ?? { start: steps.length, end: steps.length };
  const loss =
    calm.losesMessages && run.transitions.length > 0 ? 'The messages in flight are now lost. ' : '';
  const paragraph = (title: string, shown: readonly string[][]): string[] =>
    shown.length === 0 ? [] : ['', title, ...indent(shown.flat())];
  return [
    '',
    `${loss}From here on, there are no faults or early timers.`,
    ...indent(steps.slice(0, period.start).flat()),
    ...paragraph(
      calm.end === 'cycle'
        ? 'These steps repeat:'
        : 'These steps seem to repeat, with higher numbers:',
      steps.slice(period.start, period.end),
    ),
  ];
}
