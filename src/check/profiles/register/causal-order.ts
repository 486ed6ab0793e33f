/** Interleaves the nodes' events of a register so that every message is sent before it is used. */

import { includesQuorum, setOf } from '../../../../model/quorum.js';
import { type PartEvent, NodeCursor } from '../../../trace/node-cursor.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { type MergePolicy, eventOf, mergeNodes } from '../../ordering/merge.js';
import type { CompiledTrace } from '../../rules/compile.js';

/** Returns the events of a run in each node's order, and in the total order if there is one. */
export function eventsInNodeOrder(traces: readonly Trace[]): TracedEvent[] {
  const events = traces.flatMap((trace) => trace.events);
  return traces[0]!.header.order === 'total'
    ? events
    : events.sort((a, b) => Number(a.event.i) - Number(b.event.i));
}

/**
 * Yields the events, which must be in each node's order. An event for which `mustWait` is true is
 * delayed until no other node can continue.
 */
export function* inCausalOrder(
  events: readonly TraceEvent[],
  { rankOf, acceptors, quorums, isComplete }: CompiledTrace,
  mustWait: (event: TraceEvent) => boolean,
): Generator<TraceEvent> {
  const keysInBallot = ({ kind, at }: TraceEvent, ballot: number): string[] =>
    ['', at].map((node) => `${kind} ${ballot} ${node}`);
  const keysOf = (event: TraceEvent): string[] => [
    `${event.i} of ${event.at}`,
    ...('ballot' in event ? keysInBallot(event, rankOf(event.ballot)) : []),
  ];
  const loggedKeys = new Set(events.flatMap(keysOf));
  const pendingKeys = new Set(loggedKeys);
  const isEnabled = (event: TraceEvent): boolean => {
    if (event.cause && pendingKeys.has(`${event.cause.i} of ${event.cause.at}`)) return false;
    if (!('ballot' in event) || event.kind === 'snapshot') return true;
    const ballot = rankOf(event.ballot);
    // A leader may store its own promise or vote before it sends the request.
    const awaits = (request: string): boolean =>
      pendingKeys.has(`${request} ${ballot} `) &&
      !pendingKeys.has(`${request} ${ballot} ${event.at}`);
    if (event.kind === 'promise') return !awaits('prepare');
    if (event.kind === 'accepted') {
      if (awaits('accept')) return false;
      const request = `accept ${ballot} `;
      const isProposal = loggedKeys.has(request) ? pendingKeys.has(request) : isComplete('accept');
      if (!isProposal) return true;
    }
    if (event.kind === 'prepare' || event.kind === 'nack') return true;
    const [kind, phase] =
      event.kind === 'accept' || event.kind === 'accepted'
        ? ['promise', quorums.phase1]
        : ['accepted', quorums.phase2];
    const keyOf = (node: string): string => `${kind} ${ballot} ${node}`;
    const isQuorum = (nodes: readonly string[]): boolean =>
      includesQuorum(phase, setOf(nodes.map((node) => acceptors.indexOf(node))));
    const namedQuorum = event.kind === 'accepted' ? undefined : event.quorum;
    const senders = (namedQuorum ?? acceptors).filter((node) => loggedKeys.has(keyOf(node)));
    return !isQuorum(senders) || isQuorum(senders.filter((node) => !pendingKeys.has(keyOf(node))));
  };
  const eventsByNode = new Map(events.map(({ at }) => [at, [] as PartEvent[]]));
  // No report cites a line through this order.
  for (const event of events) eventsByNode.get(event.at)!.push({ event, file: '', line: 0 });
  const cursors = [...eventsByNode].map(([node, nodeEvents]) => new NodeCursor(node, nodeEvents));
  const policy: MergePolicy = {
    prioritize: (activeCursors) => activeCursors,
    isReady: (cursor) => isEnabled(eventOf(cursor)) && !mustWait(eventOf(cursor)),
    chooseWhenBlocked: (blockedCursors) =>
      blockedCursors.find((cursor) => isEnabled(eventOf(cursor))) ?? blockedCursors[0],
  };
  for (const { event } of mergeNodes(cursors, policy)) {
    for (const key of keysOf(event)) pendingKeys.delete(key);
    yield event;
  }
}
