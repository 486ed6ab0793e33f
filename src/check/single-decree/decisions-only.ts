/**
 * With fast ballots nothing can be inferred about missing events: a ballot has many values, and
 * only its leader's message shows that it is fast. The decisions can still be compared.
 */
import type { TraceEvent } from '../../trace/wire/wire.js';

const DECISION_KINDS: ReadonlySet<string> = new Set(['decided', 'chosen', 'returned']);

/** Keeps the decisions, without the ballot and quorum that each names. */
export function onlyDecisions<T extends { readonly event: TraceEvent }>(events: readonly T[]): T[] {
  return events
    .filter(({ event }) => DECISION_KINDS.has(event.kind))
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
