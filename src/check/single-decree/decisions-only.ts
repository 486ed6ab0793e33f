/**
 * Reduces an incompletely logged Fast Paxos trace to its decisions, which can still be compared
 * with each other. Missing events cannot be inferred in Fast Paxos: a fast ballot can have many
 * values, and only its leader's message shows that it is fast.
 */

import type { TraceEvent } from '../../trace/wire/wire.js';

const KINDS_THAT_MUST_AGREE: ReadonlySet<string> = new Set(['decided', 'chosen', 'returned']);

/** Returns only the decision events, with their `ballot` and `quorum` fields removed. */
export function onlyDecisions<T extends { readonly event: TraceEvent }>(events: readonly T[]): T[] {
  return events
    .filter(({ event }) => KINDS_THAT_MUST_AGREE.has(event.kind))
    .map((item) => ({ ...item, event: withoutBallotAndQuorum(item.event) }));
}

function withoutBallotAndQuorum(event: TraceEvent): TraceEvent {
  const {
    ballot: _,
    quorum: __,
    ...decision
  } = event as TraceEvent & { readonly ballot?: unknown; readonly quorum?: unknown };
  return decision as TraceEvent;
}
