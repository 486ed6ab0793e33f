/** What a wrong line can cost in logs that are adopted as a whole. */
import type { WholeCost } from '../../check/types/result.js';
import { plural } from '../../base/base.js';
import { numberedSteps } from '../text/run.js';
import { stepsOfCost } from '../text/whole-run.js';

type Run = Extract<WholeCost, { kind: 'disagreement' }>;

export const NO_COST = 'whatever follows, with everybody correct from here on, chosen logs agree';

export const lossText = ({ run: { transitions } }: Run): string =>
  transitions.length === 0
    ? 'two logs are chosen or decided already that differ'
    : `with everybody correct from here on, ${plural(transitions.length, 'more action')} ${transitions.length === 1 ? 'chooses' : 'choose'} two logs that differ`;

export function describeWholeCost(cost: WholeCost): string[] {
  if (cost.kind === 'none') return [`    cost      none: ${NO_COST}`];
  if (cost.kind === 'unknown') return [`    cost      not known: ${cost.reason}`];
  const steps = stepsOfCost(cost);
  return [
    `    cost      agreement: ${lossText(cost)}${steps.length === 0 ? '' : ':'}`,
    ...numberedSteps(steps).map((line) => `      ${line}`),
  ];
}

export function wholeCostJson(cost: WholeCost): object {
  if (cost.kind !== 'disagreement') return cost;
  const { run, names } = cost;
  const { acceptors, leaders } = run.transitions.at(-1)?.next ?? run.start;
  const actions = run.transitions.map(({ action }) => ({
    ...action,
    ballot: names.ballot(action.ballot),
  }));
  return {
    kind: cost.kind,
    breaks: 'agreement',
    bounds: { acceptors: acceptors.length, ballots: leaders.length },
    length: actions.length,
    actions,
    text: numberedSteps(stepsOfCost(cost)),
  };
}
