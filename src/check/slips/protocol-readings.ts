/** Readings of the ballots, promises, votes and snapshots of a run. */

import type { TracedEvent } from '../../trace/trace.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import { isMultiPaxos, isWholeLog } from '../../trace/wire/profiles.js';
import { whyNotShared } from '../../trace/wire/validate.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import {
  type FailedRun,
  type Reading,
  eventsOfKind,
  placeOfDeclarations,
  rewriteEvents,
} from './reading.js';

export const nodeAndBallot = ({ at, ballot }: { at: string; ballot?: unknown }): string =>
  canonicalJson([at, ballot ?? null]);

export const ledBallots = (run: FailedRun): Set<string> =>
  new Set(eventsOfKind(run, 'prepare', 'accept').map(nodeAndBallot));

export function slotForFrom(run: FailedRun): Reading | undefined {
  const withSlot = eventsOfKind(run, 'prepare', 'promise').filter(({ slot }) => slot !== undefined);
  if (!isMultiPaxos(run.header) || withSlot.length === 0) return undefined;
  // A wider promise would omit the same vote.
  if (run.cause.rule === 'promise-reports-highest-vote') return undefined;
  return {
    events: rewriteEvents(run, (event) => {
      if (event.kind !== 'prepare' && event.kind !== 'promise') return event;
      const { slot, ...rest } = event;
      if (slot === undefined) return event;
      const votes = event.kind === 'promise' && event.votes?.map((vote) => ({ slot, ...vote }));
      return { ...rest, from: slot, ...(votes && { votes }) };
    }),
    condition: 'a promise binds its acceptor in all later slots too, and reports its votes in them',
    remedy:
      'write "from" instead of "slot" in prepare and promise events, and give each vote its "slot"',
  };
}

export function unmarkedPages(run: FailedRun): Reading | undefined {
  if (run.cause.rule !== 'promise-covers-slots') return undefined;
  const pages = Map.groupBy(eventsOfKind(run, 'promise'), nodeAndBallot);
  return {
    events: rewriteEvents(run, (event, line) => {
      if (event.kind !== 'promise' || (event.upto ?? event.slot) !== undefined) return event;
      const next = pages
        .get(nodeAndBallot(event))!
        .find(({ from }) => Number(from) > Number(event.from ?? 0));
      if (next !== undefined) return { ...event, upto: Number(next.from) - 1 };
      // The run may end before the next page.
      const slots = (event.votes ?? []).map(({ slot }) => Number(slot));
      return line === run.cause.line && slots.length > 0
        ? { ...event, upto: Math.max(...slots) }
        : event;
    }),
    condition:
      'this promise is sent in pages, and the leader waits for the page that covers a slot',
    remedy: 'end every page but the last with "upto": its last slot',
  };
}

/** A crash loses the latest writes, so this drops a cited report and all others up to the crash. */
export function reportBeforeSync(run: FailedRun): Reading | undefined {
  const { events, cause, header, adapter } = run;
  const history = events.filter(({ event, line }) => event.at === cause.at && line <= cause.line);
  const restarts = history.filter(({ event }) => event.kind === 'restart');
  const restartAfter = (start: number): TracedEvent | undefined =>
    restarts.find(({ line }) => line > start);
  const reports = history.filter(
    ({ event: { kind }, line }) =>
      (kind === 'promise' || kind === 'accepted') &&
      header.complete.includes(kind) &&
      restartAfter(line),
  );
  const first = reports.filter(({ line }) => cause.because.includes(line)).at(-1) ?? reports.at(-1);
  if (first === undefined) return undefined;
  // Such a crash loses no report. It lets the node take writes for durable that a later crash loses.
  if (adapter?.keepsWritesAround(first.line)) return undefined;
  const end = restartAfter(first.line)!.line;
  const lost = new Set(reports.filter(({ line }) => first.line <= line && line < end));
  // A leader may send its proposal before it syncs its own vote. Any other message may be a reply.
  const led = ledBallots(run);
  if (
    [...lost].some(({ event, line }) => !led.has(nodeAndBallot(event)) && adapter?.sendsAfter(line))
  )
    return undefined;
  return {
    events: events.filter((entry) => !lost.has(entry)),
    condition: `${first.event.at} crashed before it synced a ${first.event.kind === 'promise' ? 'promise' : 'vote'} that it had reported, and never sends or counts one before its sync`,
    remedy: 'report promise and accepted events only once they are synced',
  };
}

/** A node may get its own promise or vote by a local call, which is easily left unreported. */
export function unreportedOwn(kind: 'promise' | 'accepted', run: FailedRun): Reading | undefined {
  const { nodes, complete } = run.header;
  const leadersVote = nodes.every(
    ({ roles }) => !roles.includes('leader') || roles.includes('acceptor'),
  );
  if (!leadersVote || !complete.includes(kind)) return undefined;
  const led = ledBallots(run);
  if (eventsOfKind(run, kind).some((reply) => led.has(nodeAndBallot(reply)))) return undefined;
  const promised = new Set<string>();
  const withPromise = (event: TraceEvent): TraceEvent[] => {
    if (event.kind !== 'prepare' && event.kind !== 'accept') return [event];
    const isFirst = !promised.has(nodeAndBallot(event));
    promised.add(nodeAndBallot(event));
    if (event.kind === 'prepare') return [event, { ...event, kind: 'promise' }];
    return isFirst ? [{ at: event.at, kind: 'promise', ballot: event.ballot }, event] : [event];
  };
  const withVote = (event: TraceEvent): TraceEvent[] => {
    if (event.kind !== 'accept' || event.any) return [event];
    const { last: _last, quorum: _quorum, ...proposal } = event;
    return [event, { ...proposal, kind: 'accepted' }];
  };
  return {
    events: rewriteEvents(run, kind === 'promise' ? withPromise : withVote),
    condition: `a leader stores its own ${kind === 'promise' ? 'promise' : 'vote'}, and counts it toward the quorum without sending a message`,
    remedy: `report that ${kind} event too`,
  };
}

/** Returns the header with shared ballots, unless it has them already or cannot have them. */
export function asShared(header: TraceHeader): TraceHeader | undefined {
  const shared = { ...header, ballots: { ...header.ballots, shared: true } };
  return header.ballots.shared === true || whyNotShared(shared) !== undefined ? undefined : shared;
}

export function sharedBallots(run: FailedRun): Reading | undefined {
  const header = asShared(run.header);
  if (run.cause.rule !== 'ballot-owned' || header === undefined) return undefined;
  return {
    header,
    condition:
      'leaders compete for the same ballots by design, and an acceptor promises each ballot to only one of them',
    remedy: `declare "shared": true under "ballots" in ${placeOfDeclarations(run)}`,
  };
}

export function unopenedFastBallot(run: FailedRun): Reading | undefined {
  const { header, events, adapter } = run;
  if (header.fastQuorums === undefined) return undefined;
  const { compare } = ballotOrder(header);
  const [ballot] = eventsOfKind(run, 'accepted')
    .map((vote) => vote.ballot)
    .sort(compare);
  if (ballot === undefined) return undefined;
  if (eventsOfKind(run, 'prepare', 'accept').some((sent) => compare(sent.ballot, ballot) <= 0))
    return undefined;
  const at = Array.isArray(ballot)
    ? ballot[1]
    : header.nodes.find(({ roles }) => roles.includes('leader'))?.id;
  if (at === undefined) return undefined;
  const opening = { kind: 'accept', ballot, any: true } as const;
  return {
    events: [{ event: { at, ...opening }, line: events[0]!.line }, ...events],
    condition: 'the cluster starts in a fast ballot, which no message opens',
    remedy: `let ${at} report ${JSON.stringify(opening)} ${adapter ? 'when it first starts' : 'before any vote'}`,
  };
}

export function unreportedSnapshot(run: FailedRun): Reading | undefined {
  const { cause, header } = run;
  if (cause.rule !== 'applied-in-order' || !header.complete.includes('snapshot')) return undefined;
  return {
    events: rewriteEvents(run, (event, line) =>
      line === cause.line && event.kind === 'applied' && Number(event.slot) > 0
        ? [{ at: event.at, kind: 'snapshot', upto: Number(event.slot) - 1, installed: true }, event]
        : event,
    ),
    condition: 'the replica restored a snapshot that ends just before this slot',
    remedy: 'report each one as {"kind":"snapshot","upto":...,"installed":true}',
  };
}

export function historyStamp(run: FailedRun): Reading | undefined {
  if (!isWholeLog(run.header) || run.header.stamp === 'history') return undefined;
  return {
    header: { ...run.header, stamp: 'history' },
    condition: 'the nodes implement Viewstamped Replication or Sequence Paxos, and not Raft',
    remedy: `declare "stamp": "history" in ${placeOfDeclarations(run)}`,
  };
}

export function unelectedFirstBallot(run: FailedRun): Reading | undefined {
  const first = eventsOfKind(run, 'accept')[0]?.ballot;
  if (
    run.header.stamp !== 'history' ||
    run.cause.rule !== 'leader-has-quorum' ||
    typeof first !== 'number'
  )
    return undefined;
  return {
    events: rewriteEvents(run, (event) =>
      'ballot' in event && event.ballot === first ? { ...event, ballot: 0 } : event,
    ),
    condition: 'the first ballot has a fixed leader, and starts without an election',
    remedy: 'report it as ballot 0',
  };
}
