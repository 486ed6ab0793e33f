/**
 * Predicts from a failing run what becomes of a shorter plan, because most trials would only show
 * that a message is missing. The nodes may send other messages than they did, so a prediction can be
 * wrong. That costs a shorter schedule, and never a verdict.
 */

import { actingNode } from '../../../schedule/schedule.js';
import type { Matching } from './matching.js';
import { type SentMessage, type Step, START, linkOf, routeOf } from './step.js';

export class Forecast {
  private readonly sentByOrigin: ReadonlyMap<number, readonly SentMessage[]>;
  /** For each step, the request, timer or restart with which its chain of messages begins. */
  private readonly rootIds = new Map<number, number>();

  constructor(
    private readonly steps: readonly Step[],
    sentMessages: readonly SentMessage[],
  ) {
    this.sentByOrigin = Map.groupBy(sentMessages, ({ origin }) => origin);
    for (const { id, origin = START } of steps)
      this.rootIds.set(id, this.rootIds.get(origin) ?? id);
  }

  /** Returns the ids of the steps that are not kept, or will find neither their message nor a substitute. */
  findLostSteps(keptSteps: readonly Step[], matching: Matching): Set<number> {
    const keptIds = new Set(keptSteps.map(({ id }) => id));
    const usedMessages = new Set(
      keptSteps.flatMap(({ action, origin }) =>
        'message' in action ? `${linkOf(action)} ${origin}` : [],
      ),
    );
    const lostIds = new Set<number>();
    const spareCounts = new Map<string, number>();
    const addSparesOf = (origin: number): void => {
      if (matching === 'origin') return;
      for (const message of this.sentByOrigin.get(origin) ?? []) {
        if (usedMessages.has(`${linkOf(message)} ${origin}`)) continue;
        const key = routeOf(message);
        spareCounts.set(key, (spareCounts.get(key) ?? 0) + 1);
      }
    };
    const takeMessage = ({ action, origin = START }: Step): boolean => {
      if (!('message' in action) || !lostIds.has(origin)) return true;
      const key = routeOf(action);
      const count = spareCounts.get(key) ?? 0;
      spareCounts.set(key, Math.max(0, count - 1));
      return count > 0;
    };
    addSparesOf(START);
    for (const step of this.steps)
      if (keptIds.has(step.id) && takeMessage(step)) addSparesOf(step.id);
      else lostIds.add(step.id);
    return lostIds;
  }

  /**
   * Returns true if a needed step is lost, but not its whole chain. A failure may do without a whole
   * ballot or request, even if it needs every step of one that has begun.
   */
  breaksChain(lostIds: ReadonlySet<number>, neededIds: ReadonlySet<number>): boolean {
    return [...neededIds].some((id) => lostIds.has(id) && !lostIds.has(this.rootIds.get(id)!));
  }
}

/** Returns a key that is equal for plans that differ only in which of several equal ticks they keep. */
export function keyOfPlan(steps: readonly Step[]): string {
  const origins = new Set(steps.map(({ origin }) => origin));
  return JSON.stringify(
    steps.map(({ id, action, ticks }) =>
      'message' in action || origins.has(id) ? [id, actingNode(action)] : [action, ticks],
    ),
  );
}
