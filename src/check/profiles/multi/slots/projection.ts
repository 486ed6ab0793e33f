/**
 * Projects Multi-Paxos events onto one slot, so that each slot can be checked as a single decision.
 * An event with `slot` belongs to that slot only. An event without it belongs to all slots, or to
 * those from `from` on.
 */
import type {
  AcceptedEvent,
  Index,
  PromiseEvent,
  ReportedVote,
  RestartEvent,
  TraceEvent,
} from '../../../../trace/wire/wire.js';

/** The fields that name slots. Each event kind has only some of them. */
interface SlotFields {
  readonly slot?: Index;
  readonly from?: Index;
  readonly floor?: Index;
  readonly upto?: Index;
}

/**
 * Returns the event as one slot sees it, or null if it does not affect the slot. Cumulative votes
 * (`upto`) return null, because their slots depend on the ballot's proposals; see
 * `CumulativeVotes`.
 */
export function projectOntoSlot(event: TraceEvent, slot: number): TraceEvent | null {
  const { slot: eventSlot, from } = event as SlotFields;
  // A restart affects all slots, but the recovered state that it reports applies only to the named
  // slot.
  if (event.kind === 'restart' && eventSlot !== undefined)
    return Number(eventSlot) === slot ? withoutSlotFields(event) : withoutRecoveredState(event);
  if (eventSlot !== undefined) return Number(eventSlot) === slot ? withoutSlotFields(event) : null;
  switch (event.kind) {
    case 'prepare':
      return Number(from ?? 0) <= slot ? withoutSlotFields(event) : null;
    case 'promise':
      return projectPromise(event, slot);
    case 'restart':
      return {
        ...withoutSlotFields(event),
        ...(event.votes !== undefined && { votes: projectRecoveredVotes(event.votes, slot) }),
      } as TraceEvent;
    case 'state':
      return {
        ...withoutSlotFields(event),
        ...(event.votes !== undefined && { votes: projectRecoveredVotes(event.votes, slot) }),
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
 * Projects a promise. Slots below its floor are trimmed and report no vote, so their projection
 * keeps `floor` to show that leaders may not rely on it.
 */
function projectPromise(event: PromiseEvent, slot: number): TraceEvent | null {
  const { from = 0, floor = 0 } = event;
  if (Number(from) > slot) return null;
  const votes = event.votes && votesInSlot(event.votes, slot);
  return {
    ...withoutSlotFields(event),
    ...(votes !== undefined && { votes }),
    ...((votes ?? []).length === 0 && Number(floor) > slot && { floor }),
  };
}

const votesInSlot = <T extends { readonly slot?: Index }>(
  votes: readonly T[],
  slot: number,
): Omit<T, 'slot'>[] =>
  votes.filter((vote) => Number(vote.slot) === slot).map(({ slot: _, ...vote }) => vote);

/**
 * Projects the votes of a restart or state event. An empty list claims that no slot has a vote; any
 * other list says nothing about slots that it does not name.
 */
function projectRecoveredVotes(
  votes: readonly ReportedVote[],
  slot: number,
): readonly Omit<ReportedVote, 'slot'>[] | undefined {
  const slotVotes = votesInSlot(votes, slot);
  return slotVotes.length > 0 || votes.length === 0 ? slotVotes : undefined;
}

function withoutRecoveredState(event: RestartEvent): TraceEvent {
  const { promised: _, votes: __, slot: ___, ...rest } = event;
  return rest;
}

/** Returns the event's slot if it affects exactly one. */
export const onlySlotOf = (event: TraceEvent & SlotFields): Index | undefined =>
  event.kind === 'restart' ? undefined : event.slot;

function withoutSlotFields(event: TraceEvent): TraceEvent {
  const { slot: _, from: __, floor: ___, upto: ____, ...rest } = event as TraceEvent & SlotFields;
  return rest as TraceEvent;
}

/** Returns the slots that an event names explicitly, in `slot`, `votes` or `decided`. */
export function namedSlotsOf(event: TraceEvent & SlotFields): readonly number[] {
  if (event.slot !== undefined) return [Number(event.slot)];
  const { votes = [], decided = [] } = event as {
    votes?: readonly { slot?: Index }[];
    decided?: readonly { slot?: Index }[];
  };
  return [...new Set([...votes, ...decided].map(({ slot }) => Number(slot)))];
}

/** Returns the single-slot vote that a cumulative vote (`upto`) implies. */
export const impliedVoteOf = (
  { at: index, ballot, loc }: AcceptedEvent,
  value: unknown,
): TraceEvent => ({
  at: index,
  kind: 'accepted',
  ballot,
  value,
  ...(loc !== undefined && { loc }),
});

/** An event that affects many slots, with its slot range. */
export interface MultiSlotEvent {
  /** The event as it appears to a slot that it does not name and that is not below its floor. */
  readonly event: TraceEvent;
  readonly line: number;
  /** The event does not affect slots below `from`. Slots below `floor` see it as trimmed. */
  readonly from: number;
  readonly floor: number;
  /**
   * For a prepare: `new` if its ballot has no owner to check, `owned` if the ownership is valid in
   * all slots, and `open` if that depends on the slot.
   */
  readonly ownership?: 'new' | 'owned' | 'open' | undefined;
}

/** The optional fields that bound the slot range of an event. */
export interface SlotRangeFields {
  readonly from?: Index;
  readonly floor?: Index;
}

/**
 * Returns the first slot from `start` on beyond everything that the event names. All later slots
 * see the event identically.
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
  for (let index = events.length - 1, lowestSlot = Infinity; index >= 0; index--)
    lowestSlots[index] = lowestSlot = Math.min(lowestSlot, events[index]!.from);
  return lowestSlots;
}
