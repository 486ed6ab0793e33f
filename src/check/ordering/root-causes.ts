/**
 * Chooses which node to blame when per-node log files cannot be merged because every node's next
 * event lacks a prerequisite. A node that only waits for another blocked node is not at fault. The
 * candidates are the sink components of the wait-for graph: nodes whose prerequisite is in no log
 * file, and cycles of nodes that wait only for each other.
 */

import type { NodeCursor } from '../../trace/node-cursor.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import { eventOf } from './merge.js';

/**
 * Returns the blocked nodes that may be at fault. `needs` tells whether the first node's next
 * event needs an event that is still ahead in the second node's log.
 */
export function rootCauses<Node>(
  blockedNodes: readonly Node[],
  needs: (waitingNode: Node, otherNode: Node) => boolean,
): Node[] {
  if (blockedNodes.length === 1) return [...blockedNodes];
  const reachableByNode = new Map(
    blockedNodes.map((node) => [
      node,
      new Set(blockedNodes.filter((otherNode) => otherNode !== node && needs(node, otherNode))),
    ]),
  );
  // A set's iterator also visits the members that are added during the iteration.
  for (const reachedNodes of reachableByNode.values())
    for (const node of reachedNodes)
      for (const nextNode of reachableByNode.get(node)!) reachedNodes.add(nextNode);
  return blockedNodes.filter((node) =>
    [...reachableByNode.get(node)!].every((otherNode) => reachableByNode.get(otherNode)!.has(node)),
  );
}

/** The number of events ahead in each log that are searched for a prerequisite. */
export const LOOKAHEAD_EVENTS = 1000;

/** Returns true if a prerequisite of the first node's next event may be ahead at the second node. */
export function waitsFor(cursor: NodeCursor, otherCursor: NodeCursor): boolean {
  const event = eventOf(cursor);
  return otherCursor.upcoming(LOOKAHEAD_EVENTS).some((later) => needsEvent(event, later.event));
}

/** A leader mostly sends within this many events what it has stored. */
const SEND_DELAY_EVENTS = 16;

/**
 * Finds a blocked node whose next event is a write to its storage, and answers no message. That is
 * the last resort, because the message may still be ahead at another node. `isWrite` tells whether
 * the event is valid as a write, and `isSettled` whether its slot has a chosen value.
 */
export function findWriter(
  blockedCursors: readonly NodeCursor[],
  isWrite: (cursor: NodeCursor) => boolean,
  isSettled: (event: TraceEvent) => boolean,
): NodeCursor | undefined {
  const writers = blockedCursors.filter(isWrite);
  const sendsWithin = (count: number) => (cursor: NodeCursor) =>
    cursor.upcoming(count).some(({ event }) => isRequestFor(eventOf(cursor), event));
  const isIndependent = (cursor: NodeCursor): boolean =>
    blockedCursors.every((other) => other === cursor || !waitsFor(cursor, other));
  // A decision may be stored under a ballot whose leader needs a later event of the same node.
  const precedesProposal = (cursor: NodeCursor): boolean =>
    eventOf(cursor).kind === 'accepted' &&
    isSettled(eventOf(cursor)) &&
    rootCauses(blockedCursors, waitsFor).includes(cursor);
  return (
    writers.find(sendsWithin(SEND_DELAY_EVENTS)) ??
    writers.find(sendsWithin(LOOKAHEAD_EVENTS)) ??
    writers.find(isIndependent) ??
    writers.find(precedesProposal)
  );
}

const isRequestFor = (answer: TraceEvent & MessageFields, event: TraceEvent): boolean =>
  answer.kind === 'promise'
    ? event.kind === 'prepare' && sameBallot(answer, event) && sameSlot(answer, event)
    : proposes(event, answer);

export const isDecision = ({ kind }: TraceEvent): boolean =>
  kind === 'chosen' || kind === 'decided' || kind === 'applied' || kind === 'returned';

/** The fields by which an event names a message. An omitted value or slot matches any. */
interface MessageFields {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
  readonly slot?: number | string;
}

const sameBallot = (a: MessageFields, b: MessageFields): boolean =>
  a.ballot !== undefined && (a.ballot === b.ballot || String(a.ballot) === String(b.ballot));

const sameSlot = (a: MessageFields, b: MessageFields): boolean =>
  a.slot === undefined || b.slot === undefined || Number(a.slot) === Number(b.slot);

/** The lookahead compares the same values at every deadlock. */
const jsonByValue = new WeakMap<object, string>();

function jsonOf(value: object | null): string {
  if (value === null) return 'null';
  if (!jsonByValue.has(value)) jsonByValue.set(value, canonicalJson(value));
  return jsonByValue.get(value)!;
}

const sameValue = ({ value: a }: MessageFields, { value: b }: MessageFields): boolean =>
  a === undefined ||
  b === undefined ||
  a === b ||
  (typeof a === 'object' && typeof b === 'object' && jsonOf(a) === jsonOf(b));

const proposes = (candidate: TraceEvent & MessageFields, vote: MessageFields): boolean =>
  candidate.kind === 'accept' &&
  sameSlot(vote, candidate) &&
  sameBallot(vote, candidate) &&
  sameValue(vote, candidate);

/** Returns true if `candidate` may be a prerequisite of `event`. */
export function needsEvent(
  event: TraceEvent & MessageFields,
  candidate: TraceEvent & MessageFields,
): boolean {
  if (event.cause?.at === candidate.at && String(event.cause.i) === String(candidate.i))
    return true;
  if (!sameSlot(event, candidate)) return false;
  switch (event.kind) {
    case 'promise':
      if (candidate.kind === 'accepted')
        return (
          Number(candidate.slot ?? 0) < Number(event.floor ?? 0) ||
          (event.votes ?? []).some(
            (vote) => vote.chosen && sameSlot(vote, candidate) && sameValue(vote, candidate),
          )
        );
      return (
        (candidate.kind === 'prepare' && sameBallot(event, candidate)) ||
        (event.votes ?? []).some((vote) => proposes(candidate, vote))
      );
    case 'restart':
    case 'state':
      return (event.votes ?? []).some((vote) => proposes(candidate, vote));
    case 'nack':
      return candidate.kind === event.of && sameBallot(event, candidate);
    case 'snapshot':
    case 'read':
      return candidate.kind === 'accepted' && Number(candidate.slot ?? 0) <= Number(event.upto);
    case 'accept':
      if (candidate.kind === 'propose')
        return (
          event.slot !== undefined &&
          (sameValue(event, candidate) || event.ops?.includes(candidate.op ?? '') === true)
        );
      return (
        (candidate.kind === 'promise' || candidate.kind === 'prepare') &&
        sameBallot(event, candidate)
      );
    case 'accepted':
      return proposes(candidate, event);
    case 'chosen':
    case 'decided':
    case 'returned':
    case 'applied':
    case 'executed':
    case 'skipped':
      if (candidate.kind === 'propose')
        return event.value !== undefined && sameValue(event, candidate);
      if (candidate.kind !== 'accepted' && candidate.kind !== 'accept') return false;
      if (
        candidate.kind === 'accepted' &&
        event.kind === 'chosen' &&
        event.quorum?.includes(candidate.at) === false
      )
        return false;
      return (
        (event.ballot === undefined || sameBallot(event, candidate)) && sameValue(event, candidate)
      );
    default:
      return false;
  }
}
