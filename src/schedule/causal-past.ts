/** Finds the steps of a run that can have influenced given steps. */

import { type NodeAction, actingNode } from './schedule.js';

interface LinkedStep {
  readonly id: number;
  readonly action: NodeAction;
  /** For an action on a message: the id of the step that sent or duplicated the message. */
  readonly origin?: number | undefined;
}

/**
 * Returns the steps at `targetIndices` and those that happened before them, in Lamport's sense: the
 * earlier steps of the same node, and the step that sent a delivered message. Losses and partitions
 * are left out, because a message that is never delivered has the same effect.
 */
export function causalPast<Step extends LinkedStep>(
  steps: readonly Step[],
  targetIndices: readonly number[],
): Step[] {
  const neededIds = new Set(targetIndices.map((index) => steps[index]?.id));
  const neededNodes = new Set<string | null>();
  const past: Step[] = [];
  for (const step of [...steps].reverse()) {
    const node = actingNode(step.action);
    if (!neededIds.has(step.id) && !neededNodes.has(node)) continue;
    past.push(step);
    if (node !== null) neededNodes.add(node);
    if (step.origin !== undefined) neededIds.add(step.origin);
  }
  return past.reverse();
}
