/**
 * Searches for a correct run that contains a log's events, by interleaving them with unlogged
 * events wherever the log may be missing some.
 */

import type { OracleBlindSpots, Progress } from './blind-spots.js';
import type { LogEvent } from './log.js';

/**
 * Says whether unlogged events can complete the log to a correct run. `unknown` means that the
 * search reached its state limit.
 */
export type CompletionOutcome = 'exists' | 'none' | 'unknown';

/** The rules of a profile as a state machine. States are compared as JSON. */
export interface CompletionRules<State> {
  readonly initial: State;
  /** Returns the states that can result from a logged event; none if it violates a rule. */
  applyLogged(state: State, event: LogEvent): State[];
  /**
   * Returns the states that can result from one unlogged event, at a point where the log may be
   * missing events.
   */
  applyUnlogged(state: State, progress: Progress): State[];
}

/**
 * Searches for a way to complete the log to a correct run. The search is best-first; a state's cost
 * is the number of unlogged events added plus the number of logged events left.
 */
export function searchCompletions<State>(
  { sequences }: OracleBlindSpots,
  rules: CompletionRules<State>,
  maxStates: number,
): CompletionOutcome {
  const statesByCost: [State, Progress][][] = [];
  const visitedKeys = new Set<string>();
  const visit = (state: State, progress: Progress, cost: number): void => {
    const key = JSON.stringify([progress, state]);
    if (visitedKeys.has(key)) return;
    visitedKeys.add(key);
    while (statesByCost.length <= cost) statesByCost.push([]);
    statesByCost[cost]!.push([state, progress]);
  };
  const eventsLeft = (progress: Progress): number =>
    sequences.reduce((sum, { length }, index) => sum + length - progress[index]!, 0);

  const initialProgress = sequences.map(() => 0);
  visit(rules.initial, initialProgress, eventsLeft(initialProgress));
  while (visitedKeys.size < maxStates) {
    const cost = statesByCost.findIndex(({ length }) => length > 0);
    if (cost < 0) return 'none';
    const [state, progress] = statesByCost[cost]!.pop()!;
    if (eventsLeft(progress) === 0) return 'exists';
    for (const [index, sequence] of sequences.entries()) {
      const event = sequence[progress[index]!];
      if (event === undefined) continue;
      const nextProgress = progress.map((count, position) =>
        position === index ? count + 1 : count,
      );
      for (const nextState of rules.applyLogged(state, event))
        visit(nextState, nextProgress, cost - 1);
    }
    for (const nextState of rules.applyUnlogged(state, progress))
      visit(nextState, progress, cost + 1);
  }
  return 'unknown';
}
