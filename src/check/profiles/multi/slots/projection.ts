/**
 * Projects Multi-Paxos events onto one slot, so that each slot can be checked as a single decision.
 * An event with `slot` belongs to that slot only. An event without it belongs to all slots, or to
 * those from `from` to `upto`.
 */

import type {
  AcceptedEvent,
  Index,
  PromiseEvent,
  ReportedVote,
  RestartEvent,
  TraceEvent,
} from '../../../../trace/wire/wire.js';
import type { Compaction } from '../../../rules/forgotten-votes.js';

/** The event fields that refer to slots. Each event kind has only some of these fields. */
interface SlotFields {
  readonly slot?: Index;
  readonly from?: Index;
  readonly floor?: Index;
  readonly upto?: Index;
}

interface SlotLists {
  readonly votes?: readonly { readonly slot?: Index }[];
  readonly decided?: readonly { readonly slot?: Index }[];
}

/**
 * Returns the single-decree event that a Multi-Paxos event amounts to in one slot, or null if it
 * does not affect the slot. It also returns null for a cumulative vote (`upto`), because the slots
 * that such a vote covers depend on the leader's proposals; see `CumulativeVotes`.
 */
export function projectOntoSlot(event: TraceEvent, slot: number): TraceEvent | null {
  if (event.kind === 'executed' || event.kind === 'skipped') return null;
  const { slot: eventSlot, from, floor = 0 } = event as SlotFields;
  // A restart affects all slots, but the recovered state that it reports applies only to the slot
  // in its `slot` field.
  if (event.kind === 'restart' && eventSlot !== undefined)
    return Number(eventSlot) === slot ? projectOntoOwnSlot(event) : withoutRecoveredState(event);
  if (eventSlot !== undefined) return Number(eventSlot) === slot ? projectOntoOwnSlot(event) : null;
  switch (event.kind) {
    case 'prepare':
      return Number(from ?? 0) <= slot ? withoutSlotFields(event) : null;
    case 'promise':
      return projectPromise(event, slot);
    case 'restart':
      return {
        ...withoutSlotFields(event),
        ...(event.votes !== undefined && {
          votes: projectRecoveredVotes(event.votes, slot, floor),
        }),
      } as TraceEvent;
    case 'state':
      return {
        ...withoutSlotFields(event),
        ...(event.votes !== undefined && {
          votes: projectRecoveredVotes(event.votes, slot, floor),
        }),
        decided: votesInSlot(event.decided ?? [], slot),
      } as TraceEvent;
    case 'crash':
    case 'lost':
    case 'propose':
      return event;
    default:
      return null;
  }
}

/**
 * Returns the single-decree promise that a Multi-Paxos promise amounts to in one slot. The acceptor
 * has trimmed the slots below `floor` and reports no votes for them. For a trimmed slot the result
 * keeps the `floor` field, which means that a leader must not rely on this promise.
 */
function projectPromise(event: PromiseEvent, slot: number): TraceEvent | null {
  const { from = 0, floor = 0 } = event;
  if (slot < Number(from) || slot > lastSlotOf(event)) return null;
  const votes = event.votes && votesInSlot(event.votes, slot);
  return {
    ...withoutSlotFields(event),
    ...(votes !== undefined && { votes }),
    ...((votes ?? []).length === 0 && Number(floor) > slot && { floor }),
  } as TraceEvent;
}

/** The votes and decisions of an event with a `slot` may repeat that slot. */
function projectOntoOwnSlot(event: TraceEvent): TraceEvent {
  const { votes, decided } = event as SlotLists;
  return {
    ...withoutSlotFields(event),
    ...(votes !== undefined && { votes: votes.map(withoutSlot) }),
    ...(decided !== undefined && { decided: decided.map(withoutSlot) }),
  } as TraceEvent;
}

/** Returns a multi-slot event as it applies to a covered slot that is neither named nor trimmed. */
export function projectOntoOrdinarySlot(event: TraceEvent): TraceEvent {
  return projectOntoSlot(withoutSlotFields(event), firstUnnamedSlot(event, 0))!;
}

/** Returns the last slot of a multi-slot event. Only a page of a promise has one. */
export const lastSlotOf = (event: TraceEvent): number =>
  event.kind === 'promise' ? Number(event.upto ?? Infinity) : Infinity;

const withoutSlot = <T extends { readonly slot?: Index }>({
  slot: _,
  ...entry
}: T): Omit<T, 'slot'> => entry;

const votesInSlot = <T extends { readonly slot?: Index }>(
  votes: readonly T[],
  slot: number,
): Omit<T, 'slot'>[] => votes.filter((vote) => Number(vote.slot) === slot).map(withoutSlot);

/**
 * Selects one slot's votes from the recovered votes that a `restart` or `state` event lists. An
 * empty list claims that no slot from `floor` on has a vote. Any other list says nothing about the slots that it
 * does not mention.
 */
function projectRecoveredVotes(
  votes: readonly ReportedVote[],
  slot: number,
  floor: Index,
): readonly Omit<ReportedVote, 'slot'>[] | undefined {
  const slotVotes = votesInSlot(votes, slot);
  return slotVotes.length > 0 || (votes.length === 0 && slot >= Number(floor))
    ? slotVotes
    : undefined;
}

function withoutRecoveredState(event: RestartEvent): TraceEvent {
  const { promised: _, votes: __, slot: ___, ...otherFields } = event;
  return otherFields;
}

/** Returns the event's slot if it affects exactly one. */
export const onlySlotOf = (event: TraceEvent & SlotFields): Index | undefined =>
  event.kind === 'restart' ? undefined : event.slot;

function withoutSlotFields(event: TraceEvent): TraceEvent {
  const {
    slot: _,
    from: __,
    floor: ___,
    upto: ____,
    ...otherFields
  } = event as TraceEvent & SlotFields;
  return otherFields as TraceEvent;
}

/** Returns the slots that an event names explicitly, in `slot`, `votes` or `decided`. */
export function namedSlotsOf(event: TraceEvent & SlotFields): readonly number[] {
  if (event.slot !== undefined) return [Number(event.slot)];
  const { votes = [], decided = [] } = event as SlotLists;
  return [...new Set([...votes, ...decided].map(({ slot }) => Number(slot)))];
}

/** Returns the single-slot vote that a cumulative vote (`upto`) implies. */
export const impliedVoteOf = (
  { at: nodeId, ballot, loc }: AcceptedEvent,
  value: unknown,
): TraceEvent => ({
  at: nodeId,
  kind: 'accepted',
  ballot,
  value,
  ...(loc !== undefined && { loc }),
});

/** An event that affects many slots, with its slot range. */
export interface MultiSlotEvent {
  /**
   * The event as it applies to an ordinary slot: one that the event does not mention explicitly and
   * that its sender has not trimmed.
   */
  readonly event: TraceEvent;
  readonly line: number;
  /**
   * The event affects the slots from `from` to `upto`. The sender has trimmed those below `floor`.
   */
  readonly from: number;
  readonly upto: number;
  readonly floor: number;
  /** True for a prepare whose ballot may have another leader in some slot. */
  readonly isContested?: boolean;
  readonly compaction?: Compaction;
}

/** The optional fields that bound the slot range of an event. */
export interface SlotRangeFields {
  readonly from?: Index;
  readonly floor?: Index;
}

/**
 * Returns the lowest slot such that the event has the same effect on it and on all later slots. The
 * result is at least `start`, `event.from` and `event.floor`, and above every slot that the event
 * mentions explicitly.
 */
export const firstUnnamedSlot = (event: TraceEvent & SlotRangeFields, start: number): number =>
  Math.max(
    start,
    Number(event.from ?? 0),
    Number(event.floor ?? 0),
    ...namedSlotsOf(event).map((slot) => slot + 1),
  );

/** Returns, for each event, the lowest slot that it or any later event affects. */
export function lowestAffectedSlots(events: readonly MultiSlotEvent[]): number[] {
  const lowestSlots: number[] = [];
  for (let eventIndex = events.length - 1, lowestSlot = Infinity; eventIndex >= 0; eventIndex--)
    lowestSlots[eventIndex] = lowestSlot = Math.min(lowestSlot, events[eventIndex]!.from);
  return lowestSlots;
}
