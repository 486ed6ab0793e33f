/** Readings of a Multi-Paxos promise that reports less than it covers. */

import { isMultiPaxos } from '../../trace/wire/profiles.js';
import type { PromiseEvent } from '../../trace/wire/wire.js';
import { type EntryFields, isDecisionKind } from '../clients/verbatim.js';
import { nodeAndBallot } from './protocol-readings.js';
import { type FailedRun, type Reading, type Run, eventsOfKind, rewriteEvents } from './reading.js';

/** What a node has logged in a slot. */
interface Entry {
  readonly slot: number;
  readonly decidedValue: unknown;
  readonly precedesRestart: boolean;
}

type Omissions = ReadonlyMap<PromiseEvent, readonly Entry[]>;

const REPORT_RULES = ['promise-covers-slots', 'promise-reports-highest-vote'];

function covers(promise: PromiseEvent, slot: number): boolean {
  const first = Math.max(Number(promise.slot ?? promise.from ?? 0), Number(promise.floor ?? 0));
  return first <= slot && slot <= Number(promise.slot ?? promise.upto ?? Infinity);
}

const reportedSlotsOf = (promise: PromiseEvent): number[] =>
  (promise.votes ?? []).map(({ slot = promise.slot }) => Number(slot));

/** Returns the entries that each promise covers, but that none of its pages reports. */
function findOmissions(run: Run): Omissions {
  const pages = Map.groupBy(eventsOfKind(run, 'promise'), nodeAndBallot);
  const omissions = new Map<PromiseEvent, Entry[]>();
  for (const history of Map.groupBy(run.events, ({ event }) => event.at).values()) {
    const entries = new Map<number, Entry>();
    for (const { event } of history)
      if (event.kind === 'restart')
        for (const [slot, entry] of entries) entries.set(slot, { ...entry, precedesRestart: true });
      else if (event.kind === 'accepted' || isDecisionKind(event.kind)) {
        const fields = event as EntryFields;
        const slot = Number(fields.slot ?? fields.upto);
        const isDecided = event.kind !== 'accepted' && fields.value !== undefined;
        const decidedValue = isDecided ? fields.value : entries.get(slot)?.decidedValue;
        entries.set(slot, { slot, decidedValue, precedesRestart: false });
      } else if (event.kind === 'promise' && event.votes !== undefined) {
        const reported = new Set(pages.get(nodeAndBallot(event))!.flatMap(reportedSlotsOf));
        const omitted = [...entries.values()].filter(
          ({ slot }) => covers(event, slot) && !reported.has(slot),
        );
        if (omitted.length > 0) omissions.set(event, omitted);
      }
  }
  return omissions;
}

/** A design shows in every promise, so this returns undefined unless `correct` fits them all. */
function correctPromises(
  run: FailedRun,
  correct: (promise: PromiseEvent, omitted: readonly Entry[]) => PromiseEvent | undefined,
): Reading['events'] {
  if (!isMultiPaxos(run.header) || !REPORT_RULES.includes(run.cause.rule)) return undefined;
  const omissions = [...findOmissions(run)];
  // Nodes that omit only such entries have more likely lost them.
  if (omissions.every(([, omitted]) => omitted.every(({ precedesRestart }) => precedesRestart)))
    return undefined;
  const corrected = new Map(
    omissions.map(([promise, omitted]) => [promise, correct(promise, omitted)]),
  );
  if ([...corrected.values()].includes(undefined)) return undefined;
  return rewriteEvents(run, (event) =>
    event.kind === 'promise' ? (corrected.get(event) ?? event) : event,
  );
}

/** A `from` would mend such a promise, but not the leader that counts it in lower slots. */
function wholeLogAdvice(run: Run): string {
  const reportsOnlyEnds = eventsOfKind(run, 'promise').every(
    ({ slot, votes = [] }) => slot === undefined && votes.length <= 1,
  );
  return reportsOnlyEnds
    ? '. But if an election compares only the last ballot and slot of each node, as when nodes keep only their newest state, declare the profile "whole-log" instead, and report its events (spec/whole-logs.md)'
    : '';
}

export function decisionsBesidePromise(run: FailedRun): Reading | undefined {
  const events = correctPromises(run, (promise, omitted) => {
    if (omitted.some(({ decidedValue }) => decidedValue === undefined)) return undefined;
    const decisions = omitted.map(({ slot, decidedValue }) => ({
      slot,
      value: decidedValue,
      chosen: true as const,
    }));
    return { ...promise, votes: [...promise.votes!, ...decisions] };
  });
  return (
    events && {
      events,
      condition:
        'the reply that holds a promise also tells the leader which slots are decided, and the leader proposes nothing new in them',
      remedy:
        'add each decision to the promise\'s "votes" as {"slot":...,"value":...,"chosen":true}, or set its "from" to the next slot if the reply gives only an index' +
        wholeLogAdvice(run),
    }
  );
}

export function promiseOfLogEnd(run: FailedRun): Reading | undefined {
  const events = correctPromises(run, (promise, omitted) => {
    const from = Math.max(...omitted.map(({ slot }) => slot)) + 1;
    const omitsPrefix = reportedSlotsOf(promise).every((slot) => slot >= from);
    return omitsPrefix && covers(promise, from) ? { ...promise, from } : undefined;
  });
  return (
    events && {
      events,
      condition:
        'a promise tells the leader where its unreported entries end, and the leader counts it only in later slots',
      remedy:
        'set the promise\'s "from" to the first slot after those entries' + wholeLogAdvice(run),
    }
  );
}
