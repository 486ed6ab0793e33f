/** Describes a replica that does not catch up. */

import { count } from '../../../base/base.js';
import { increment } from '../../../base/counts.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { Laggard } from '../progress/replica-positions.js';
import { triggerOf } from './distinct-failures.js';

const MAX_REPEATED_MESSAGES = 6;

/** `phase` has the steps of the liveness phase. Its second half shows what keeps repeating. */
export function describeLag(
  laggard: Laggard,
  phase: readonly NodeAction[],
): {
  at: string;
  laggard: Laggard;
  expected: string;
  got: string;
  lastActions: NodeAction[];
} {
  const { node, position, goal } = laggard;
  const counts = new Map<string, number>();
  const latest = new Map<string, NodeAction>();
  for (const action of phase.slice(phase.length / 2)) {
    if (action.do !== 'deliver' || (action.from !== node && action.to !== node)) continue;
    const key = `${action.from} ${action.to} ${triggerOf(action)}`;
    increment(counts, key);
    latest.set(key, action);
  }
  const repeated = [...counts].sort(([, a], [, b]) => b - a).slice(0, MAX_REPEATED_MESSAGES);
  const standing =
    position === null ? 'has reported no position since its start' : `is at position ${position}`;
  return {
    at: node,
    laggard,
    expected: `${node} reaches position ${goal}, which the cluster had when it served requests again`,
    got: `after ${count(phase.length)} steps, ${node} ${standing}${repeated.length === 0 ? ', and exchanges no messages' : ''}`,
    lastActions: repeated.map(([key]) => latest.get(key)!),
  };
}
