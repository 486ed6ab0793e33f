/** Formats the safety impact of a violation in a whole-log trace. */
import type { WholeCost } from '../../check/types/result.js';
import { plural } from '../../base/base.js';
import { numberedSteps } from '../text/run.js';
import { stepsOfCost } from '../text/whole-run.js';

type Disagreement = Extract<WholeCost, { kind: 'disagreement' }>;

export const NO_COST = 'whatever follows, with everybody correct from here on, chosen logs agree';

export const lossText = ({ run: { transitions } }: Disagreement): string =>
  transitions.length === 0
    ? 'two logs are chosen or decided already that differ'
    : `with everybody correct from here on, ${plural(transitions.length, 'more action')} ${transitions.length === 1 ? 'chooses' : 'choose'} two logs that differ`;

export function describeWholeCost(impact: WholeCost): string[] {
  if (impact.kind === 'none') return [`    cost      none: ${NO_COST}`];
  if (impact.kind === 'unknown') return [`    cost      not known: ${impact.reason}`];
  const steps = stepsOfCost(impact);
  return [
    `    cost      agreement: ${lossText(impact)}${steps.length === 0 ? '' : ':'}`,
    ...numberedSteps(steps).map((line) => `      ${line}`),
  ];
}

export function wholeCostJson(impact: WholeCost): object {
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
    text: numberedSteps(stepsOfCost(impact)),
  };
}
