/**
 * Turns the steps of a run into a plan, which leaves out what an AdaptedRun adds by itself. A trial
 * that removed such a step would only repeat the run.
 */

import { isSameJson } from '../../../base/objects.js';
import { actingNode } from '../../../schedule/schedule.js';
import type { Step } from './adapted-run.js';

/** Makes one step of the ticks that a node counts in silence and the tick at which it sends. */
export function mergeTicks(steps: readonly Step[]): Step[] {
  const plan: Step[] = [];
  const nextIndexByNode = new Map<string | null, number>();
  for (const step of [...steps].reverse()) {
    const node = actingNode(step.action);
    const index = nextIndexByNode.get(node) ?? -1;
    const next = plan[index];
    if (step.isSilent === true && next?.hasSent === true && isSameJson(step.action, next.action))
      plan[index] = { ...next, ticks: (next.ticks ?? 1) + 1 };
    else nextIndexByNode.set(node, plan.push(step) - 1);
  }
  return plan.reverse();
}
