/** Replaces a fault of a machine by the ordinary steps that it may merely have stood for. */

import {
  type MachineFault,
  listFaults,
  lossOf,
  withFaults,
  withoutFault,
} from '../../../schedule/machine-faults.js';
import { type NodeAction, actingNode, cutOf } from '../../../schedule/schedule.js';
import { PAUSE_TIMER } from '../machine/machines.js';
import { withCrashesAfterSteps } from './plan.js';
import type { Step } from './step.js';

/** `step` has lost its fault already, unless that is a kill. */
type Replacement = (steps: readonly Step[], step: Step) => readonly Step[];

const unchanged: Replacement = (steps) => steps;

const crashAfter: Replacement = (steps, step) =>
  withCrashesAfterSteps(steps, (each) => each === step);

const crashInstead: Replacement = (steps, step) => {
  const crash: NodeAction = { do: 'crash', node: actingNode(step.action)! };
  const action = withFaults(crash, { loses: lossOf(step.action) });
  return steps.with(steps.indexOf(step), { id: step.id, action });
};

/** The paused thread does all its work where the pause began, or where it ended. */
const runAt =
  (place: 'start' | 'end'): Replacement =>
  (steps, step) => {
    const node = actingNode(step.action);
    const end = steps
      .slice(steps.indexOf(step) + 1)
      .find(
        ({ action }) =>
          action.do === 'fire' && action.node === node && action.timer === PAUSE_TIMER,
      );
    if (end === undefined) return steps;
    const [kept, removed] = place === 'start' ? [step, end] : [end, step];
    return steps
      .filter((each) => each !== removed)
      .map((each) => (each === kept ? step : each))
      .map((each) => (each.origin === end.id ? { ...each, origin: step.id } : each));
  };

const timeOut: Replacement = (steps, step) =>
  steps.with(steps.indexOf(step), { ...step, timesOut: true });

const REPLACEMENTS: Readonly<Partial<Record<MachineFault, readonly Replacement[]>>> = {
  kill: [crashAfter, crashInstead],
  pause: [runAt('start'), runAt('end')],
  refusal: [unchanged, timeOut],
};

export const faultsAt = ({ action }: Step): MachineFault[] => [
  ...listFaults(action),
  ...(cutOf(action) === undefined ? [] : ['kill' as const]),
];

/** Lists the plans in which the step with this id, or else every step, does without the fault. */
export function listMilderPlans(
  steps: readonly Step[],
  fault: MachineFault,
  onlyId?: number,
): (readonly Step[])[] {
  const hasFault = (step: Step): boolean =>
    step.id === (onlyId ?? step.id) && faultsAt(step).includes(fault);
  const ids = steps.filter(hasFault).map(({ id }) => id);
  if (ids.length === 0) return [];
  return (REPLACEMENTS[fault] ?? [unchanged]).map((replace) =>
    ids.reduce((plan, id) => {
      const index = plan.findIndex((step) => step.id === id);
      // The end of one pause may have been the start of another.
      if (index < 0) return plan;
      const step = { ...plan[index]!, action: withoutFault(plan[index]!.action, fault) };
      return replace(plan.with(index, step), step);
    }, steps),
  );
}
