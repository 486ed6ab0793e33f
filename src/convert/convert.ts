/**
 * Converts traces from and to other tools' formats. The `from-*.ts` files import ITF (Apalache,
 * Quint) and TLC counterexamples through from-states.ts. The `to-*.ts` files export traces, and
 * causes.ts supplies the causal edges for diagrams.
 *
 * This file holds what the exporters share: the list of values, syntax-safe node names and one-line
 * event descriptions.
 */

import { highestVoteAmong } from '../../model/history.js';
import { showVote } from '../../model/types.js';
import { isExactNumber } from '../base/exact-json.js';
import type { CompiledTrace } from '../check/rules/compile.js';
import { isNoBallot, translateVotes } from '../check/rules/symbol-table.js';
import { showText } from '../trace/parse/show.js';
import type { Trace } from '../trace/trace.js';
import { canonicalJson } from '../trace/wire/values.js';
import { isCommandKind } from '../trace/wire/versions.js';
import type {
  BallotToken,
  Index,
  PromisedBallot,
  PromiseVote,
  TraceEvent,
  TraceHeader,
} from '../trace/wire/wire.js';

/** The fields of a trace event that the format converters read, whatever the event's kind. */
export interface ConvertedEventFields {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
  readonly votes?: readonly PromiseVote[];
  readonly promised?: PromisedBallot;
  readonly decided?: readonly { readonly value: unknown }[];
  readonly quorum?: readonly string[];
  readonly of?: 'prepare' | 'accept';
  /** Only Multi-Paxos traces have slot fields. */
  readonly slot?: Index;
  readonly from?: Index;
  readonly upto?: Index;
  readonly does?: string;
  readonly op?: string;
  readonly ops?: readonly string[];
}

/**
 * Returns the distinct values that occur in the trace, indexed by the integer ID that the checker
 * assigns to each value.
 */
export function traceValuesOf({ trace, valueOf }: CompiledTrace): unknown[] {
  const values: unknown[] = [];
  for (const { event } of trace.events) {
    const { votes = [], decided = [] } = event as ConvertedEventFields;
    for (const { value } of [...('value' in event ? [event] : []), ...votes, ...decided])
      values[valueOf(value)] = value;
  }
  return values;
}

/**
 * Returns a distinct string for each value: the values themselves if all are strings, and otherwise
 * their canonical JSON.
 */
export const formatValues = (values: readonly unknown[]): string[] =>
  values.every((value): value is string => typeof value === 'string' && !isExactNumber(value))
    ? [...values]
    : values.map(canonicalJson);

/**
 * Returns the trace header to export. If the header declares an `events` count, the count is
 * updated to the actual number of events.
 */
export const exportHeaderOf = ({ header, events }: Trace): TraceHeader =>
  header.events === undefined ? header : { ...header, events: events.length };

/**
 * Maps each node ID to a name that is valid in the export format. An ID that `isSafe` accepts is
 * kept, and any other ID gets a unique numbered name.
 */
export function assignSafeNames(
  ids: readonly string[],
  isSafe: (id: string) => boolean,
  prefix: string,
): Map<string, string> {
  const usedIds = new Set(ids);
  let counter = 0;
  const nextUnusedName = (): string => {
    do counter += 1;
    while (usedIds.has(`${prefix}${counter}`));
    return `${prefix}${counter}`;
  };
  return new Map(ids.map((id) => [id, isSafe(id) ? id : nextUnusedName()]));
}

/** A label lists at most this many votes or requests. */
const MAX_LISTED_ITEMS = 5;

const formatList = (texts: readonly string[]): string =>
  [
    ...texts.slice(0, MAX_LISTED_ITEMS),
    ...(texts.length > MAX_LISTED_ITEMS ? [`${texts.length - MAX_LISTED_ITEMS} more`] : []),
  ].join(', ');

const formatRequests = (ops: readonly string[]): string =>
  ops.length === 0 ? 'no request' : `request${ops.length === 1 ? '' : 's'} ${formatList(ops)}`;

/** Describes an event in one short line that is safe to print on a terminal. */
export function formatEventLabel(event: TraceEvent, compiledTrace: CompiledTrace): string {
  const { ballot, value, of, votes, promised, slot, from, upto, does, op, ops } =
    event as ConvertedEventFields;
  const { names } = compiledTrace;
  const formatBallot = (token: BallotToken): string => names.ballot(compiledTrace.rankOf(token));
  const formatReportedVotes = (reportedVotes: readonly PromiseVote[]): string => {
    const formatVote = (vote: PromiseVote): string => {
      if (vote.chosen) return `${names.value(compiledTrace.valueOf(vote.value))} as chosen`;
      return vote.value === undefined
        ? `a vote in ballot ${formatBallot(vote.ballot!)}`
        : showVote(translateVotes(compiledTrace, [vote])[0]!, names);
    };
    const chosenReport = reportedVotes.find((vote) => vote.chosen && vote.slot === undefined);
    if (chosenReport !== undefined) return formatVote(chosenReport);
    const slotVoteTexts = reportedVotes.flatMap((vote) =>
      vote.slot === undefined ? [] : [`${formatVote(vote)} in slot ${vote.slot}`],
    );
    if (slotVoteTexts.length === 0)
      return showVote(highestVoteAmong(translateVotes(compiledTrace, reportedVotes)), names);
    return formatList(slotVoteTexts);
  };
  const slotTexts = [
    ...(slot === undefined ? [] : [`in slot ${slot}`]),
    ...(from === undefined ? [] : [`from slot ${from}`]),
    ...(upto === undefined ? [] : [`up to slot ${upto}`]),
  ];
  const parts = [
    [
      event.kind,
      of,
      does,
      isCommandKind(event.kind) ? op : undefined,
      ballot === undefined ? undefined : formatBallot(ballot),
      ('value' in event && does !== 'read') || 'any' in event
        ? names.value(compiledTrace.valueOf(value))
        : undefined,
      ...slotTexts,
    ]
      .filter((part) => part !== undefined)
      .join(' '),
    ...(promised === undefined
      ? []
      : [`promised ${isNoBallot(promised) ? 'none' : formatBallot(promised)}`]),
    ...(votes === undefined ? [] : [formatReportedVotes(votes)]),
    ...(ops === undefined ? [] : [formatRequests(ops)]),
  ];
  return showText(parts.join(', '));
}
