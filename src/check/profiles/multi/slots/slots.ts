/**
 * A log of many decisions, seen from one slot: an event with a slot is of that slot alone, one without is of all slots, or of those
 * from `from` on. So each slot is judged as the single decision that it is.
 */
import type {
  AcceptedEvent,
  Index,
  PromiseEvent,
  ReportedVote,
  RestartEvent,
  TraceEvent,
} from '../../../../trace/wire/wire.js';

/** The fields that name slots; an event of any kind has some of them at most. */
interface SlotFields {
  readonly slot?: Index;
  readonly from?: Index;
  readonly floor?: Index;
  readonly upto?: Index;
}

/** What the event says of this slot; null if nothing. A vote with `upto` is of the slots that its ballot proposed in: see votesUpto. */
export function eventIn(event: TraceEvent, slot: number): TraceEvent | null {
  const { slot: own, from } = event as SlotFields;
  // The node came back for all slots; what came back with it is told of one.
  if (event.kind === 'restart' && own !== undefined)
    return Number(own) === slot ? without(event) : withoutClaims(event);
  if (own !== undefined) return Number(own) === slot ? without(event) : null;
  switch (event.kind) {
    case 'prepare':
      return Number(from ?? 0) <= slot ? without(event) : null;
    case 'promise':
      return promiseIn(event, slot);
    case 'restart':
      return {
        ...without(event),
        ...(event.votes !== undefined && { votes: votesThen(event.votes, slot) }),
      } as TraceEvent;
    case 'state':
      return {
        ...without(event),
        ...(event.votes !== undefined && { votes: votesThen(event.votes, slot) }),
        decided: votesOf(event.decided ?? [], slot),
      } as TraceEvent;
    case 'crash':
    case 'lost':
    case 'propose':
      return event;
    default:
      return null;
  }
}

/** Slots below the floor are trimmed: what was voted there is not reported, and nobody may go by it. Then the floor stays. */
function promiseIn(event: PromiseEvent, slot: number): TraceEvent | null {
  const { from = 0, floor = 0 } = event;
  if (Number(from) > slot) return null;
  const votes = event.votes && votesOf(event.votes, slot);
  return {
    ...without(event),
    ...(votes !== undefined && { votes }),
    ...((votes ?? []).length === 0 && Number(floor) > slot && { floor }),
  };
}

const votesOf = <T extends { readonly slot?: Index }>(
  votes: readonly T[],
  slot: number,
): Omit<T, 'slot'>[] =>
  votes.filter((vote) => Number(vote.slot) === slot).map(({ slot: _, ...vote }) => vote);

/** An empty list says that nothing came back; another one speaks of its own slots only. */
function votesThen(
  votes: readonly ReportedVote[],
  slot: number,
): readonly Omit<ReportedVote, 'slot'>[] | undefined {
  const here = votesOf(votes, slot);
  return here.length > 0 || votes.length === 0 ? here : undefined;
}

function withoutClaims(event: RestartEvent): TraceEvent {
  const { promised: _, votes: __, slot: ___, ...rest } = event;
  return rest;
}

/** The slot that the event is of alone, if it is of one. */
export const onlySlotOf = (event: TraceEvent & SlotFields): Index | undefined =>
  event.kind === 'restart' ? undefined : event.slot;

function without(event: TraceEvent): TraceEvent {
  const { slot: _, from: __, floor: ___, upto: ____, ...rest } = event as TraceEvent & SlotFields;
  return rest as TraceEvent;
}

/** The slots that an event names: those of which it says something that it does not say of others. */
export function slotsNamed(event: TraceEvent & SlotFields): readonly number[] {
  if (event.slot !== undefined) return [Number(event.slot)];
  const { votes = [], decided = [] } = event as {
    votes?: readonly { slot?: Index }[];
    decided?: readonly { slot?: Index }[];
  };
  return [...new Set([...votes, ...decided].map(({ slot }) => Number(slot)))];
}

/** A vote in one slot, of an acceptor that voted for all that its ballot proposed up to some slot. */
export const voteIn = ({ at, ballot, loc }: AcceptedEvent, value: unknown): TraceEvent => ({
  at,
  kind: 'accepted',
  ballot,
  value,
  ...(loc !== undefined && { loc }),
});

/** An event that is of many slots, and how far it reaches. */
export interface Broad {
  /** As a slot sees it that it does not name, and that is not below its floor. */
  readonly event: TraceEvent;
  readonly line: number;
  /** It says nothing of slots below `from`; of those below `floor` something else than of the others. */
  readonly from: number;
  readonly floor: number;
  /** Of a prepare: what it asks about the owner of its ballot; 'open' if that depends on the slot. */
  readonly opening?: 'new' | 'owned' | 'open' | undefined;
}

/** How far an event reaches, as far as it says. */
export interface ReachFields {
  readonly from?: Index;
  readonly floor?: Index;
}

/** A slot from `start` on that the event is of, and does not name; all slots after it are the same to it. */
export const slotBeyond = (event: TraceEvent & ReachFields, start: number): number =>
  Math.max(
    start,
    Number(event.from ?? 0),
    Number(event.floor ?? 0),
    ...slotsNamed(event).map((slot) => slot + 1),
  );

/** For each of these the lowest slot that it or a later one is of. */
export function reachOf(broad: readonly Broad[]): number[] {
  const reach: number[] = [];
  for (let at = broad.length - 1, lowest = Infinity; at >= 0; at--)
    reach[at] = lowest = Math.min(lowest, broad[at]!.from);
  return reach;
}
