/**
 * Applies `mayForgetVote` to a Multi-Paxos promise that has neither a vote nor a floor in a slot. A
 * node knows that the slot is decided once it has decided or compacted it.
 */

import { allows } from '../../../model/guard.js';
import { mayForgetVote } from '../../../model/trimming/guard.js';
import { provenanceOf } from '../../trace/provenance.js';
import { isMultiPaxos } from '../../trace/wire/profiles.js';
import type { PromiseEvent, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { type CheckerContext, isComplete } from './context.js';
import { type Prerequisite, ownEvent, quorumOfVotes } from './prerequisites.js';

export interface NodeCompaction {
  /** The last slot that a snapshot or trim shows the node to know as decided. */
  readonly known: number;
  /** The last slot in which a trim can explain that the node's latest promise omits a vote. */
  readonly trimmable: number;
}

export const NO_COMPACTION: NodeCompaction = { known: -1, trimmable: Infinity };

export type Compaction = ReadonlyMap<string, NodeCompaction>;

/** A symbol survives copies of the event, and appears in no output. */
const COMPACTED_BY = Symbol('compacted by');
const KEEPS_EARLIER_VOTE = Symbol('keeps an earlier vote');
type MarkedEvent = TraceEvent & {
  readonly [COMPACTED_BY]?: readonly string[];
  readonly [KEEPS_EARLIER_VOTE]?: true;
};

export const keepsEarlierVote = (event: MarkedEvent): boolean => KEEPS_EARLIER_VOTE in event;

export const isEmptyPromise = (event: TraceEvent): boolean =>
  event.kind === 'promise' && event.votes?.length === 0 && event.floor === undefined;

export const nodesThatCompacted = (compaction: Compaction, slot: number): string[] =>
  [...compaction.keys()].filter((node) => compaction.get(node)!.known >= slot);

/** Marks an empty promise with what other slots show: who had compacted it, or that it is no trim. */
export function withCompaction(
  event: MarkedEvent,
  slot: number,
  compaction: Compaction | undefined,
): MarkedEvent {
  if (!isEmptyPromise(event)) return event;
  const { trimmable } = compaction?.get(event.at) ?? NO_COMPACTION;
  // A promise for a single slot reports no earlier one.
  if (slot > trimmable && (event as PromiseEvent).slot === undefined)
    return { ...event, [KEEPS_EARLIER_VOTE]: true };
  if (compaction === undefined || compaction.size === 0) return event;
  const nodes = nodesThatCompacted(compaction, slot);
  return nodes.length === 0 ? event : { ...event, [COMPACTED_BY]: nodes };
}

export const compactedBy = (event: MarkedEvent): readonly string[] | undefined =>
  event[COMPACTED_BY];

export const leadersIn = ({ nodes }: TraceHeader): TraceHeader['nodes'][number][] =>
  nodes.filter(({ roles }) => roles.includes('leader'));

const knowsDecision = (
  { state }: CheckerContext,
  node: string,
  compacted?: readonly string[],
): boolean => state.decisionOf(node) !== undefined || compacted?.includes(node) === true;

/** A decision without a quorum is a finding of its own. */
const mayBeChosen = (checker: CheckerContext): boolean =>
  checker.state.chosenOrDecided.length > 0 || !isComplete(checker, 'accepted');

export const isForgettable = (
  checker: CheckerContext,
  compacted?: readonly string[],
  promise?: TraceEvent,
): boolean =>
  allows(mayForgetVote, {
    keepsEarlierVote: promise !== undefined && keepsEarlierVote(promise),
    isChosen: mayBeChosen(checker),
    leadersKnow: leadersIn(checker.symbols.header).map(({ id }) =>
      knowsDecision(checker, id, compacted),
    ),
  });

/** Returns true for an empty Multi-Paxos promise whose acceptor has voted in a lower ballot. */
export function forgetsVote({ symbols, state }: CheckerContext, event: TraceEvent): boolean {
  if (event.kind !== 'promise' || !isEmptyPromise(event) || !isMultiPaxos(symbols.header))
    return false;
  const [lowestVote] = state.acceptors[symbols.acceptors.indexOf(event.at)]!.history.votes;
  return lowestVote !== undefined && lowestVote.ballot < symbols.rankOf(event.ballot);
}

const uninformedLeaders = (
  checker: CheckerContext,
  event: TraceEvent,
): TraceHeader['nodes'][number][] =>
  leadersIn(checker.symbols.header).filter(
    ({ id }) => !knowsDecision(checker, id, compactedBy(event)),
  );

/** Returns the missing events that would have allowed the acceptor to forget its vote. */
export function prerequisitesOfForgetting(
  checker: CheckerContext,
  event: TraceEvent,
): Prerequisite[] {
  if (!forgetsVote(checker, event)) return [];
  // A lossy map may lack the late votes that refilled the earlier slots.
  if (keepsEarlierVote(event))
    return provenanceOf(checker.symbols.header)?.isLossy === true
      ? [ownEvent('accepted', event.at)]
      : [];
  const leaders = uninformedLeaders(checker, event);
  if (leaders.length === 0) return mayBeChosen(checker) ? [] : quorumOfVotes(checker, undefined);
  const mayHaveDecided =
    leaders.every(({ roles }) => roles.includes('learner')) &&
    (mayBeChosen(checker) || checker.state.accepts.length === 0);
  if (!mayHaveDecided && compactedBy(event)?.includes(event.at) !== true) return [];
  const nodes = leaders.map(({ id }) => id);
  return [{ kind: 'decided', nodes, suffices: (deciders) => deciders.length === nodes.length }];
}

/** Returns the alternative to reporting the vote, if the acceptor seems to have trimmed it. */
export function floorAdvice(checker: CheckerContext, event: TraceEvent): string {
  if (keepsEarlierVote(event) && forgetsVote(checker, event))
    return ` (${event.at} reports an earlier slot, so it has not trimmed this one)`;
  const leaders = uninformedLeaders(checker, event).map(({ id }) => id);
  const seemsTrimmed =
    forgetsVote(checker, event) &&
    mayBeChosen(checker) &&
    (checker.state.decisionsByNode.length > 0 || compactedBy(event) !== undefined);
  return seemsTrimmed && leaders.length > 0
    ? `, or a "floor" above this slot (${event.at} may trim it without a floor only after ` +
        `every leader has decided it, and ${leaders.join(', ')} had not)`
    : '';
}
