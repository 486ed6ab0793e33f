/**
 * Turns the steps of a run into a plan, which leaves out what an AdaptedRun adds by itself. A trial
 * that removed such a step would only repeat the run.
 */

import { isSameJson } from '../../../base/objects.js';
import { lossOf, withFaults } from '../../../schedule/machine-faults.js';
import { type NodeAction, actingNode, ticksOf, withTicks } from '../../../schedule/schedule.js';
import type { PerformedStep, Step } from './step.js';

/** Moves the crash within each of the chosen steps to just after that step. */
export function withCrashesAfterSteps(
  steps: readonly Step[],
  isChosen: (step: Step) => boolean,
): Step[] {
  let unusedId = steps.reduce((unused, step) => Math.max(unused, step.id + 1), 0);
  return steps.flatMap((step): Step[] => {
    if (!isChosen(step) || !('crashBeforeSync' in step.action)) return [step];
    const { crashBeforeSync: _, ...action } = step.action;
    const crash: NodeAction = { do: 'crash', node: actingNode(action)! };
    return [
      { ...step, action: withFaults(action, { loses: undefined }) },
      { id: unusedId++, action: withFaults(crash, { loses: lossOf(action) }) },
    ];
  });
}

/** Makes one step of the ticks that a node counts in silence and the tick at which it sends. */
export function mergeTicks(steps: readonly PerformedStep[]): Step[] {
  const plan: PerformedStep[] = [];
  const nextIndexByNode = new Map<string | null, number>();
  for (const step of [...steps].reverse()) {
    const node = actingNode(step.action);
    const index = nextIndexByNode.get(node) ?? -1;
    const next = plan[index];
    const isSilent = step.action.do === 'fire' && !step.hasSent && !step.hasEffects;
    if (
      isSilent &&
      next?.hasSent &&
      isSameJson(withTicks(step.action, 1), withTicks(next.action, 1))
    )
      plan[index] = { ...next, ticks: (next.ticks ?? ticksOf(next.action)) + ticksOf(step.action) };
    else nextIndexByNode.set(node, plan.push(step) - 1);
  }
  return plan.reverse();
}
