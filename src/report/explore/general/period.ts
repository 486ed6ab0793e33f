/** Finds the steps that repeat in a livelock. */

import { typeNameOf } from '../../../../model/nodes/text.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { ClusterRun } from '../../../engine/general/nodes/recovery/stuck-run.js';
import type { ProtocolRun } from '../../../engine/general/types.js';

/** A range of a calm run's transitions, from `start` up to but excluding `end`. */
export interface Period {
  readonly start: number;
  readonly end: number;
}

/** What a step does, without its numbers, which grow in a duel. */
const kindOf = (action: NodeAction<unknown>): string =>
  JSON.stringify([
    action.node,
    'message' in action ? typeNameOf(action.message) : 'name' in action && action.name,
  ]);

/** The scripts of `linearizable` are finite, so a call's result is never part of a period. */
const endsCall = (action: NodeAction<unknown>): boolean =>
  [...action.sent, action].some(
    (part) => 'message' in part && typeNameOf(part.message) === 'return',
  );

const hasFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

const withoutNumbers = (value: unknown): string => String(value).replaceAll(/-?\d+/g, '0');

/** Ignores numbers, and entries that only one side has, as in a table by ballot. */
const looksAlike = (left: unknown, right: unknown): boolean =>
  hasFields(left) && hasFields(right)
    ? Object.keys(left).every((key) => !(key in right) || looksAlike(left[key], right[key]))
    : !hasFields(left) && !hasFields(right) && withoutNumbers(left) === withoutNumbers(right);

/**
 * A cycle is its own period. A run that exceeds a bound has no equal states, so its period is a
 * guess: the latest whole rounds after which the nodes look as before. Each round begins with a step
 * like the one that exceeds the bound.
 */
export function periodOf<S, A>(run: ProtocolRun<S, A>): Period | undefined {
  const { transitions, cycleStart, beyond } = run.calm!;
  const { length } = transitions;
  if (cycleStart !== undefined) return { start: cycleStart, end: length };
  if (beyond === undefined) return undefined;
  const stem = run as ClusterRun;
  const states = [
    stem.transitions.at(-1)?.next ?? stem.start,
    ...transitions.map(({ next }) => next),
  ];
  const latestFirst = transitions
    .flatMap(({ action }, index) =>
      action.sent.length > 0 && kindOf(action) === kindOf(beyond) ? [index] : [],
    )
    .reverse();
  const isPeriod = (start: number, end: number): boolean =>
    start < end &&
    looksAlike(states[start]!.nodes, states[end]!.nodes) &&
    !transitions.slice(start, end).some(({ action }) => endsCall(action));
  // The final round is the last resort: it needs no successor, so a rival may drop out in it.
  for (const end of [...latestFirst, length]) {
    const start = latestFirst.find((index) => isPeriod(index, end));
    if (start !== undefined) return { start, end };
  }
  return undefined;
}
