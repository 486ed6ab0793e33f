/**
 * When no node's next event is valid, one of them must be taken anyway, and gets the blame. A node
 * that only waits for another blocked node is not at fault. The candidates are the nodes that wait
 * for nothing in any log, and those on a cycle that nothing outside the cycle can break: the sinks
 * of the wait-for graph's strongly connected components.
 */
import { canonicalJson } from '../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';

/** `waitsFor`: whether the first node's next event needs an event that is still ahead in the second node's log. */
export function rootCauses<Node>(
  blocked: readonly Node[],
  waitsFor: (waiting: Node, other: Node) => boolean,
): Node[] {
  if (blocked.length === 1) return [...blocked];
  const reachable = new Map(
    blocked.map((node) => [
      node,
      new Set(blocked.filter((other) => other !== node && waitsFor(node, other))),
    ]),
  );
  // A set's iterator also visits the members that are added during the iteration.
  for (const reached of reachable.values())
    for (const node of reached) for (const next of reachable.get(node)!) reached.add(next);
  return blocked.filter((node) =>
    [...reachable.get(node)!].every((other) => reachable.get(other)!.has(node)),
  );
}

/** The number of events ahead in each log that are searched for a prerequisite. */
export const LOOKAHEAD_EVENTS = 1000;

/** The fields by which an event names a message. An omitted value or slot matches any. */
interface Named {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
  readonly slot?: number | string;
}

const sameBallot = (one: Named, other: Named): boolean =>
  one.ballot !== undefined &&
  (one.ballot === other.ballot || String(one.ballot) === String(other.ballot));

const sameSlot = (one: Named, other: Named): boolean =>
  one.slot === undefined || other.slot === undefined || Number(one.slot) === Number(other.slot);

const sameValue = ({ value: one }: Named, { value: other }: Named): boolean =>
  one === undefined ||
  other === undefined ||
  one === other ||
  canonicalJson(one) === canonicalJson(other);

const proposes = (later: TraceEvent & Named, vote: Named): boolean =>
  later.kind === 'accept' &&
  sameSlot(vote, later) &&
  sameBallot(vote, later) &&
  sameValue(vote, later);

/** True if the later event is of a sort that the first one may be waiting for. */
export function needsEvent(event: TraceEvent & Named, later: TraceEvent & Named): boolean {
  if (event.cause?.at === later.at && String(event.cause.i) === String(later.i)) return true;
  if (!sameSlot(event, later)) return false;
  switch (event.kind) {
    case 'promise':
      if (later.kind === 'accepted') return Number(later.slot ?? 0) < Number(event.floor ?? 0);
      return (
        (later.kind === 'prepare' && sameBallot(event, later)) ||
        (event.votes ?? []).some((vote) => proposes(later, vote))
      );
    case 'restart':
    case 'state':
      return (event.votes ?? []).some((vote) => proposes(later, vote));
    case 'nack':
      return later.kind === event.of && sameBallot(event, later);
    case 'accept':
      return (later.kind === 'promise' || later.kind === 'prepare') && sameBallot(event, later);
    case 'accepted':
      return proposes(later, event);
    case 'chosen':
    case 'decided':
    case 'returned':
    case 'applied':
      if (later.kind === 'propose') return event.value !== undefined && sameValue(event, later);
      if (later.kind !== 'accepted' && later.kind !== 'accept') return false;
      return (event.ballot === undefined || sameBallot(event, later)) && sameValue(event, later);
    default:
      return false;
  }
}
