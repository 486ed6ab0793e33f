/**
 * A promise that omits its reported vote is dropped if that vote cannot be inferred. This module
 * detects when dropping such promises would hide a violation that does not depend on the reported
 * vote.
 */

import { includesQuorum } from '../../../model/quorum.js';
import type { Trace } from '../../trace/trace.js';
import type { StateEvent, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { type CompiledTrace, compileTrace } from '../rules/compile.js';
import { notationOf } from '../rules/reports.js';
import { isNoBallot } from '../rules/symbol-table.js';

/**
 * Returns true if a proposal lacks a quorum of promises, or an acceptor votes, promises or restarts
 * below a ballot that it has promised. Each node's events must be in that node's order.
 */
export function needsPromises(header: TraceHeader, events: readonly TraceEvent[]): boolean {
  const tracedEvents = events.map((event, line) => ({ event, line }));
  const compiledTrace = compileTrace({
    file: '',
    header,
    headerLine: 0,
    warnings: [],
    events: tracedEvents,
  });
  return (
    (compiledTrace.isComplete('promise') && lacksQuorum(compiledTrace, events)) ||
    goesBelowPromise(compiledTrace, events)
  );
}

/** Returns true if a proposal lacks a quorum, and a promise reports a vote in the previous ballot. */
export function mayEndPhase1Early(trace: Trace): boolean {
  const events = trace.events.map(({ event }) => event);
  const reportsPreviousBallot = (event: TraceEvent): boolean =>
    event.kind === 'promise' &&
    event.votes?.some((vote) => notationOf(trace.header, event.ballot, vote) === 'previous') ===
      true;
  return events.some(reportsPreviousBallot) && lacksQuorum(compileTrace(trace), events);
}

function lacksQuorum(
  { header, isInOrder, acceptors, quorums, rankOf, needsPhase1 }: CompiledTrace,
  events: readonly TraceEvent[],
): boolean {
  // Without a real order across nodes, any promise may have preceded the proposal, so all promises
  // are processed first.
  const orderedEvents =
    header.order === 'total' && isInOrder
      ? events
      : [...events.filter(({ kind }) => kind === 'promise'), ...events];
  const promisersByBallot = new Map<number, number>();
  return orderedEvents.some((event) => {
    if (event.kind !== 'promise' && event.kind !== 'accept' && event.kind !== 'accepted')
      return false;
    const ballot = rankOf(event.ballot);
    const promisers = promisersByBallot.get(ballot) ?? 0;
    if (event.kind !== 'promise')
      return needsPhase1(ballot) && !includesQuorum(quorums.phase1, promisers);
    promisersByBallot.set(ballot, promisers | (1 << acceptors.indexOf(event.at)));
    return false;
  });
}

/** Returns the promise that a node claims to hold in a `restart` or `state` event, if it says. */
export function promiseStatedIn(event: TraceEvent, header: TraceHeader): StateEvent['promised'] {
  if (event.kind !== 'restart' && event.kind !== 'state') return undefined;
  const losesState = event.kind === 'restart' && header.durable === 'none';
  const { promised = losesState ? [] : undefined } = event;
  return promised;
}

function goesBelowPromise(
  { header, rankOf, isComplete }: CompiledTrace,
  events: readonly TraceEvent[],
): boolean {
  const highestPromises = new Map<string, number>();
  const answers = new Set<string>();
  return events.some((event) => {
    const highestPromisedBallot = highestPromises.get(event.at) ?? 0;
    const promised = promiseStatedIn(event, header);
    if (promised !== undefined)
      return (isNoBallot(promised) ? 0 : rankOf(promised)) < highestPromisedBallot;
    if (event.kind !== 'promise' && event.kind !== 'accepted') return false;
    const ballot = rankOf(event.ballot);
    if (event.kind === 'promise')
      highestPromises.set(event.at, Math.max(highestPromisedBallot, ballot));
    const key = `${event.kind} ${ballot} ${event.at}`;
    const isNew = !answers.has(key) && isComplete(event.kind);
    answers.add(key);
    return isNew && ballot < highestPromisedBallot;
  });
}
