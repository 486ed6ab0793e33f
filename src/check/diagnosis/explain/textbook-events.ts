/** The search knows only proposals that are sent, and entries that are votes. */

import { type Vote, sameVote } from '../../../../model/types.js';
import { derivedFrom } from '../../../trace/logged-event.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { PromiseVote, TraceEvent } from '../../../trace/wire/wire.js';
import { checkEvent } from '../../rules/check-event.js';
import type { CompiledTrace } from '../../rules/compile.js';
import { type CheckerContext, createCheckerContext } from '../../rules/context.js';
import { mayBeStored, sourceIfStored } from '../../rules/stored-entries.js';
import { translateVotes } from '../../rules/symbol-table.js';

/**
 * Adds the proposals that leaders' own votes stand for, and removes the stored entries. With
 * `isLenient`, it also removes the votes that may be stored entries.
 */
export function textbookEvents(
  compiledTrace: CompiledTrace,
  events: readonly TracedEvent[],
  isLenient = false,
): readonly TracedEvent[] {
  const { header, acceptors } = compiledTrace;
  if (header.nodes.every(({ roles }) => roles.length === 1)) return events;
  const checker = createCheckerContext(compiledTrace);
  const result: TracedEvent[] = [];
  const crashPositions = new Map<string, number>();
  for (const { event, line } of events) {
    const { at, kind } = event;
    const acceptor = acceptors.indexOf(at);
    const [entry] = kind === 'accepted' ? translateVotes(compiledTrace, [event]) : [];
    if (
      entry &&
      (sourceIfStored(checker, at, entry) || (isLenient && mayBeStored(checker, at, entry)))
    ) {
      checker.state.store(acceptor, entry);
      continue;
    }
    if (
      kind === 'crash' ||
      (kind === 'restart' && checker.state.acceptors[acceptor]?.isDown !== true)
    )
      crashPositions.set(at, line);
    const onOwnProposal = (vote: Vote): void => {
      // A vote that only a report reveals was cast before the crash.
      const position =
        kind === 'accepted' || !compiledTrace.isComplete('accepted')
          ? -1
          : result.findIndex((each) => each.line === crashPositions.get(at));
      const proposal = { event: proposalOf(compiledTrace, event, vote), line };
      result.splice(position < 0 ? result.length : position, 0, proposal);
    };
    checkEvent({ ...checker, onOwnProposal }, event, line);
    result.push({ event: derivedFrom(event, withoutStoredEntries(checker, event)), line });
  }
  return result;
}

function proposalOf(compiledTrace: CompiledTrace, event: TraceEvent, vote: Vote): TraceEvent {
  const entries: readonly PromiseVote[] = 'votes' in event ? event.votes : [event as PromiseVote];
  const { ballot, value } = entries.find((entry) =>
    sameVote(translateVotes(compiledTrace, [entry])[0] ?? null, vote),
  )!;
  return derivedFrom(event, { at: event.at, kind: 'accept', ballot: ballot!, value });
}

/** A stored decision is reported as chosen. The search reads any other entry as a substitute. */
function withoutStoredEntries({ symbols, state }: CheckerContext, event: TraceEvent): TraceEvent {
  if (event.kind !== 'promise' && event.kind !== 'restart' && event.kind !== 'state') return event;
  const acceptor = symbols.acceptors.indexOf(event.at);
  const isStored = (report: PromiseVote): boolean =>
    translateVotes(symbols, [report]).some((entry) => state.hasStored(acceptor, entry));
  if (event.votes?.some(isStored) !== true) return event;
  if (event.kind !== 'promise') {
    const { votes: _votes, ...otherFields } = event;
    return otherFields;
  }
  const votes = event.votes.map((report) =>
    isStored(report) && state.chosenOrDecided.includes(symbols.valueOf(report.value))
      ? { ...report, chosen: true as const }
      : report,
  );
  return { ...event, votes };
}
