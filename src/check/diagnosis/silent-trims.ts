/** Finds the empty promises that say nothing about unlogged votes, because these may be trimmed. */

import { allows } from '../../../model/guard.js';
import { mayForgetVote } from '../../../model/trimming/guard.js';
import type { Trace } from '../../trace/trace.js';
import { votesWithBallot } from '../../trace/wire/promise-votes.js';
import type { BallotToken, PromiseEvent, TraceEvent } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { LEARNING_KINDS } from '../rules/awaited-decisions.js';
import {
  compactedBy,
  isEmptyPromise,
  keepsEarlierVote,
  leadersIn,
} from '../rules/forgotten-votes.js';

/**
 * Returns the lines of these promises in a slot's trace. With `mayLackDecisions`, it is enough that
 * the acceptor itself knows the decision, or may have learned it before the trace starts.
 */
export function silentTrimLines(
  { header, events }: Trace,
  visibility: { readonly spots: BlindSpots; readonly slot?: number } | undefined,
  mayLackDecisions: boolean,
): number[] {
  if (visibility?.slot === undefined) return [];
  const { slot, spots } = visibility;
  const isEarlySlot = slot <= spots.latestSlot;
  const deciders = new Set<string>();
  const lines: number[] = [];
  for (const [position, { event, line }] of events.entries()) {
    if (LEARNING_KINDS.has(event.kind)) deciders.add(event.at);
    if (event.kind !== 'promise' || !isEmptyPromise(event) || keepsEarlierVote(event)) continue;
    const knows = (node: string): boolean =>
      deciders.has(node) || compactedBy(event)?.includes(node) === true;
    const leadersKnow = leadersIn(header).map(({ id }) => knows(id));
    const mayBeTrimmedBeforeStart = (): boolean =>
      isEarlySlot &&
      !events.slice(position).some((later) => showsVoteBelow(later.event, event, spots));
    if (
      allows(mayForgetVote, { isChosen: true, leadersKnow }) ||
      (mayLackDecisions && (knows(event.at) || mayBeTrimmedBeforeStart()))
    )
      lines.push(line);
  }
  return lines;
}

function ballotsVotedIn(event: TraceEvent): BallotToken[] {
  if (event.kind === 'accepted') return [event.ballot];
  return 'votes' in event ? votesWithBallot(event.votes ?? []).map(({ ballot }) => ballot) : [];
}

/** An acceptor that has trimmed its vote can neither resend nor report it. */
const showsVoteBelow = (
  event: TraceEvent,
  promise: PromiseEvent,
  { survey }: BlindSpots,
): boolean =>
  event.at === promise.at &&
  ballotsVotedIn(event).some((ballot) => survey.compareBallots(ballot, promise.ballot) < 0);

/**
 * A possible trim prevents blame, but only a plausible one allows a pass: the acceptor or every
 * leader knew the decision before the promise on this line, and no leader still works on the slot.
 */
export function isPlausibleTrim(
  { header, events }: Trace,
  line: number,
  { spots, slot = Infinity }: { readonly spots: BlindSpots; readonly slot?: number },
): boolean {
  const position = events.findIndex((each) => each.line === line);
  const promise = events[position]?.event;
  if (promise?.kind !== 'promise') return true;
  const leaders = leadersIn(header).map(({ id }) => id);
  const informed = new Set(compactedBy(promise));
  const preparers = new Set<string>();
  for (const [index, { event }] of events.entries()) {
    if (index > position && showsVoteBelow(event, promise, spots)) return false;
    const isOrdered = spots.isTotalOrder || event.at === promise.at;
    const isUndecidedLeader = leaders.includes(event.at) && !informed.has(event.at);
    if (LEARNING_KINDS.has(event.kind)) {
      if (index < position || !isOrdered) informed.add(event.at);
      else if (isUndecidedLeader) return false;
    } else if (event.kind === 'prepare') {
      preparers.add(event.at);
    } else if (isUndecidedLeader && (event.kind === 'accept' || event.kind === 'accepted')) {
      const mayFollow = index > position || !isOrdered;
      if (mayFollow && spots.survey.compareBallots(event.ballot, promise.ballot) >= 0) return false;
    }
  }
  const knows = (node: string): boolean => informed.has(node);
  if (leaders.every(knows) || [promise.at, ...preparers].every(knows)) return true;

  // A leader also shows its knowledge if it hears of no vote at all, and still begins above the slot.
  const { nodes } = spots.survey;
  return (
    nodes.get(promise.at)?.start.hadNeverVoted === true &&
    preparers.size > 0 &&
    [...preparers].every((node) => (nodes.get(node)?.start.firstProposedSlot ?? -1) > slot)
  );
}

/** Gives the promises on these lines a floor, which marks the slot as trimmed. */
export function withFloorsAt(trace: Trace, lines: readonly number[]): Trace {
  if (lines.length === 0) return trace;
  const lineSet = new Set(lines);
  const events = trace.events.map(({ event, line }) => ({
    event: event.kind === 'promise' && lineSet.has(line) ? { ...event, floor: 1 } : event,
    line,
  }));
  return { ...trace, events };
}
