/** Searches the interleavings of a log's events and of the events that its blind spots can hold. */
import type { OracleBlindSpots, Progress } from './blind-spots.js';
import type { LogEvent } from './log.js';

/** Says whether a correct completion exists. `unknown` means that the search reached its limit. */
export type CompletionOutcome = 'exists' | 'none' | 'unknown';

/** The rules of a profile as a state machine. States are compared as JSON. */
export interface CompletionRules<State> {
  readonly initial: State;
  /** Returns the states that can result from a logged event; none if it violates a rule. */
  applyLogged(state: State, event: LogEvent): State[];
  /** Returns the states that can result from one event in a blind spot. */
  applyUnlogged(state: State, progress: Progress): State[];
}

/**
 * Searches best-first, ordered by the number of unlogged events used plus the number of logged
 * events left.
 */
export function searchCompletions<State>(
  { sequences }: OracleBlindSpots,
  rules: CompletionRules<State>,
  maxStates: number,
): CompletionOutcome {
  const byCost: [State, Progress][][] = [];
  const visited = new Set<string>();
  const visit = (state: State, progress: Progress, cost: number): void => {
    const key = JSON.stringify([progress, state]);
    if (visited.has(key)) return;
    visited.add(key);
    while (byCost.length <= cost) byCost.push([]);
    byCost[cost]!.push([state, progress]);
  };
  const eventsLeft = (progress: Progress): number =>
    sequences.reduce((sum, { length }, index) => sum + length - progress[index]!, 0);

  const start = sequences.map(() => 0);
  visit(rules.initial, start, eventsLeft(start));
  while (visited.size < maxStates) {
    const cost = byCost.findIndex(({ length }) => length > 0);
    if (cost < 0) return 'none';
    const [state, progress] = byCost[cost]!.pop()!;
    if (eventsLeft(progress) === 0) return 'exists';
    for (const [index, sequence] of sequences.entries()) {
      const event = sequence[progress[index]!];
      if (event === undefined) continue;
      const advanced = progress.map((count, position) => (position === index ? count + 1 : count));
      for (const next of rules.applyLogged(state, event)) visit(next, advanced, cost - 1);
    }
    for (const next of rules.applyUnlogged(state, progress)) visit(next, progress, cost + 1);
  }
  return 'unknown';
}
