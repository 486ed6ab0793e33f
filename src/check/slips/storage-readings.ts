/** Readings of promises that a storage hook has logged, which sees writes and not replies. */

import type { TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { AcceptedEvent, PromiseEvent, TraceEvent } from '../../trace/wire/wire.js';
import { ledBallots, nodeAndBallot } from './protocol-readings.js';
import { type FailedRun, type Reading, type Run, eventsOfKind, rewriteEvents } from './reading.js';

const ballotAndSlot = ({ ballot, slot }: Pick<PromiseEvent, 'ballot' | 'slot'>): string =>
  canonicalJson([ballot, slot ?? null]);

/** Replaces each write by a reply to its ballot's prepare, once both have happened. */
function withRepliesFor(writes: ReadonlySet<TraceEvent>, run: Run): TracedEvent[] {
  const prepares = new Map<string, TraceEvent & { kind: 'prepare' }>();
  const unanswered = new Map<string, PromiseEvent>();
  return rewriteEvents(run, (event) => {
    if (event.kind === 'prepare') prepares.set(ballotAndSlot(event), event);
    else if (event.kind === 'promise' && writes.has(event)) unanswered.set(event.at, event);
    else return event;
    const rewritten: TraceEvent[] = writes.has(event) ? [] : [event];
    for (const [at, write] of unanswered) {
      const prepare = prepares.get(ballotAndSlot(write));
      if (prepare === undefined) continue;
      rewritten.push({ ...write, ...(prepare.from !== undefined && { from: prepare.from }) });
      unanswered.delete(at);
    }
    return rewritten;
  });
}

export function storedBallot(run: FailedRun): Reading | undefined {
  if (run.cause.rule !== 'promise-has-prepare') return undefined;
  const led = ledBallots(run);
  const ofFollowers = eventsOfKind(run, 'promise').filter((each) => !led.has(nodeAndBallot(each)));
  const writes = new Set<TraceEvent>(
    ofFollowers.filter(({ from, votes }) => from === undefined && votes === undefined),
  );
  const logsReplies = writes.size < ofFollowers.length;
  return {
    events: logsReplies
      ? run.events.filter(({ event }) => !writes.has(event))
      : withRepliesFor(writes, run),
    condition:
      'a promise without "from" or "votes" only records that the node stored a new ballot, as after a prepare or a heartbeat',
    remedy:
      'report that write only for a ballot that the node leads, and otherwise report the reply to the prepare, with its "votes" and any "from"',
  };
}

const reportsVote = (promise: PromiseEvent, vote: AcceptedEvent): boolean =>
  (promise.votes ?? []).some(
    ({ ballot, slot = promise.slot }) =>
      slot === vote.slot && canonicalJson(ballot ?? null) === canonicalJson(vote.ballot),
  );

/** Maps each vote to its node's latest promise, if that has already reported it. */
function findLateVotes({ events }: Run): Map<TracedEvent, TracedEvent> {
  const latestPromises = new Map<string, TracedEvent>();
  const lateVotes = new Map<TracedEvent, TracedEvent>();
  for (const traced of events) {
    const { event } = traced;
    const promise = latestPromises.get(event.at);
    if (event.kind === 'promise') latestPromises.set(event.at, traced);
    else if (event.kind === 'restart') latestPromises.delete(event.at);
    else if (event.kind === 'accepted' && promise?.event.kind === 'promise')
      if (reportsVote(promise.event, event)) lateVotes.set(traced, promise);
  }
  return lateVotes;
}

export function promiseBeforeVote(run: FailedRun): Reading | undefined {
  const lateVotes = findLateVotes(run);
  if (![...lateVotes].flat().some(({ line }) => line === run.cause.line)) return undefined;
  const votesByPromise = Map.groupBy([...lateVotes.keys()], (vote) => lateVotes.get(vote));
  return {
    events: run.events
      .filter((traced) => !lateVotes.has(traced))
      .flatMap((traced) => [
        ...(votesByPromise.get(traced) ?? []).map(({ event }) => ({ event, line: traced.line })),
        traced,
      ]),
    condition: 'one write both raises the promise and stores the vote that the promise reports',
    remedy: 'report its accepted event first, and then its promise',
  };
}
