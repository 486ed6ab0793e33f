/**
 * Formats the safety consequences of a rule violation in a trace of a Raft-style protocol, in which
 * a new leader adopts an entire log.
 */
import type { WholeLogImpact } from '../../check/types/result.js';
import { plural } from '../../base/base.js';
import { formatNumberedSteps } from '../text/run.js';
import { describeWholeLogSteps } from '../text/whole-log-run.js';

type Disagreement = Extract<WholeLogImpact, { kind: 'disagreement' }>;

export const NO_WHOLE_LOG_IMPACT =
  'whatever follows, with everybody correct from here on, chosen logs agree';

export const describeWholeLogDisagreement = ({ run: { transitions } }: Disagreement): string =>
  transitions.length === 0
    ? 'two logs are chosen or decided already that differ'
    : `with everybody correct from here on, ${plural(transitions.length, 'more action')} ` +
      `${transitions.length === 1 ? 'chooses' : 'choose'} two logs that differ`;

export function describeWholeLogImpact(impact: WholeLogImpact): string[] {
  if (impact.kind === 'none') return [`    cost      none: ${NO_WHOLE_LOG_IMPACT}`];
  if (impact.kind === 'unknown') return [`    cost      not known: ${impact.reason}`];
  const steps = describeWholeLogSteps(impact);
  return [
    `    cost      agreement: ${describeWholeLogDisagreement(impact)}${steps.length === 0 ? '' : ':'}`,
    ...formatNumberedSteps(steps).map((line) => `      ${line}`),
  ];
}

export function wholeLogImpactJson(impact: WholeLogImpact): object {
  if (impact.kind !== 'disagreement') return impact;
  const { run, names } = impact;
  const { acceptors, leaders } = run.transitions.at(-1)?.next ?? run.start;
  const actions = run.transitions.map(({ action }) => ({
    ...action,
    ballot: names.ballot(action.ballot),
  }));
  return {
    kind: impact.kind,
    breaks: 'agreement',
    bounds: { acceptors: acceptors.length, ballots: leaders.length },
    length: actions.length,
    actions,
    text: formatNumberedSteps(describeWholeLogSteps(impact)),
  };
}
