/**
 * Selects the events for a finding's sequence chart: the violating event, the earlier events that
 * it contradicts, the messages that triggered those events, and the latest events of the nodes
 * involved.
 */

import type { Finding } from '../../check/rules/finding.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { BallotToken, Index, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { asQuoted, indexOfLine, latestEventsOfNode, tracedEventAt } from './event-lookup.js';

export interface ChartRow extends TracedEvent {
  /**
   * The event's role in the chart: `wrong` for the violating event, `core` for an event that the
   * violating event contradicts, and `context` for all other events.
   */
  readonly role: 'wrong' | 'core' | 'context';
  /**
   * The number of trace events that the sequence chart omits between the previous displayed event
   * and this one.
   */
  readonly precedingOmittedEventCount: number;
  /** The positions in the sequence chart of the earlier messages to which this event replies. */
  readonly answeredRows: readonly number[];
}

export interface FindingChart {
  readonly lanes: readonly string[];
  readonly rows: readonly ChartRow[];
  /**
   * The number of related trace lines (those that the violating event contradicts) that are left
   * out of the chart.
   */
  readonly omittedRelatedLines: number;
}

const MAX_RELATED_LINES = 24;
const MAX_ROWS = 40;
/**
 * The maximum number of earlier events that the chart shows as context for each node involved in
 * the violation.
 */
const MAX_CONTEXT_EVENTS = 2;
/**
 * The maximum number of events to scan when searching backwards for the message to which an event
 * replies.
 */
const MAX_SCANNED_EVENTS = 20_000;

/**
 * Returns the sequence chart of a finding. Returns null if the finding's line is not an event, or
 * if the checker no longer holds that event in memory.
 */
export function buildFindingChart(trace: Trace, { line, because }: Finding): FindingChart | null {
  const [violatingEvent, ...relatedEvents] = [line, ...because.slice(-MAX_RELATED_LINES)].flatMap(
    (eventLine) => tracedEventAt(trace, eventLine) ?? [],
  );
  if (violatingEvent?.line !== line) return null;
  const roleByLine = new Map<number, ChartRow['role']>([
    ...relatedEvents.map((entry) => [entry.line, 'core'] as const),
    [line, 'wrong'],
  ]);
  const involvedNodes = [
    ...new Set([violatingEvent, ...relatedEvents].map(({ event }) => event.at)),
  ];
  const isAnswerTo = createAnswerMatcher(trace.header);
  const answeredMessages = [violatingEvent, ...relatedEvents].flatMap((entry) =>
    findAnsweredMessages(trace, entry, isAnswerTo),
  );
  const recentEvents = involvedNodes.flatMap((node) =>
    latestEventsOfNode(trace, node, line, MAX_CONTEXT_EVENTS),
  );
  const eventsByLine = new Map(
    [violatingEvent, ...relatedEvents, ...answeredMessages, ...recentEvents]
      .slice(0, MAX_ROWS)
      .map((entry) => [entry.line, entry]),
  );
  const rows = [...eventsByLine.values()].sort((a, b) => a.line - b.line);
  const chartRows = rows.map((row, index): ChartRow => ({
    ...row,
    role: roleByLine.get(row.line) ?? 'context',
    precedingOmittedEventCount: countOmittedBefore(trace, rows, index),
    answeredRows: findAnsweredRows(rows, index, isAnswerTo),
  }));
  const nodes = new Set(rows.map(({ event }) => event.at));
  return {
    lanes: trace.header.nodes.map(({ id }) => id).filter((id) => nodes.has(id)),
    rows: chartRows,
    omittedRelatedLines: because.length - relatedEvents.length,
  };
}

function countOmittedBefore(trace: Trace, rows: readonly TracedEvent[], index: number): number {
  const previousIndex = index === 0 ? -1 : indexOfLine(trace, rows[index - 1]!.line);
  return indexOfLine(trace, rows[index]!.line) - previousIndex - 1;
}

/**
 * Returns the earlier messages to which an event responds. For an event that needs a quorum, these
 * are the latest matching message from each node. For other events, it is the single latest
 * matching message.
 */
function findAnsweredMessages(
  trace: Trace,
  { line, event }: TracedEvent,
  isAnswerTo: AnswerMatcher,
): TracedEvent[] {
  const latestByNode = new Map<string, TracedEvent>();
  const end = indexOfLine(trace, line);
  for (let index = end - 1; index >= 0 && index > end - MAX_SCANNED_EVENTS; index--) {
    const earlierEntry = asQuoted(trace.events[index]!);
    if (latestByNode.has(earlierEntry.event.at) || !isAnswerTo(event, earlierEntry.event)) continue;
    latestByNode.set(earlierEntry.event.at, earlierEntry);
    if (!isQuorumEvent(event)) break;
  }
  return [...latestByNode.values()];
}

function findAnsweredRows(
  rows: readonly TracedEvent[],
  index: number,
  isAnswerTo: AnswerMatcher,
): number[] {
  const { event } = rows[index]!;
  const matchingRows = rows
    .slice(0, index)
    .flatMap((earlierEntry, row) => (isAnswerTo(event, earlierEntry.event) ? [row] : []));
  return isQuorumEvent(event) ? matchingRows : matchingRows.slice(-1);
}

/**
 * Returns true if the event responds to messages from a quorum of nodes rather than from one node.
 */
const isQuorumEvent = ({ kind }: TraceEvent): boolean =>
  kind === 'accept' || kind === 'chosen' || kind === 'decided';

/** The optional fields that several event kinds share. */
interface CommonEventFields {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
  readonly slot?: Index;
  readonly quorum?: readonly string[];
}

/**
 * Tests whether `event` appears to be a response to the message sent by `earlierEvent`. This
 * heuristic is used only to draw charts and never affects a verdict.
 */
type AnswerMatcher = (
  event: TraceEvent & CommonEventFields,
  earlierEvent: TraceEvent & CommonEventFields,
) => boolean;

function createAnswerMatcher(header: TraceHeader): AnswerMatcher {
  const { key } = ballotOrder(header);
  const hasSameBallot = (event: CommonEventFields, earlierEvent: CommonEventFields): boolean =>
    event.ballot === undefined ||
    (earlierEvent.ballot !== undefined && key(event.ballot) === key(earlierEvent.ballot));
  const hasSameSlot = (event: CommonEventFields, earlierEvent: CommonEventFields): boolean =>
    event.slot === undefined ||
    earlierEvent.slot === undefined ||
    String(event.slot) === String(earlierEvent.slot);
  const hasSameValue = (event: CommonEventFields, earlierEvent: CommonEventFields): boolean =>
    event.value === undefined ||
    earlierEvent.value === undefined ||
    canonicalJson(event.value) === canonicalJson(earlierEvent.value);
  return (event, earlierEvent) => {
    if (event.cause !== undefined)
      return (
        event.cause.at === earlierEvent.at &&
        earlierEvent.i !== undefined &&
        String(event.cause.i) === String(earlierEvent.i)
      );
    if (
      earlierEvent.kind !== answeredMessageKind(event) ||
      !hasSameBallot(event, earlierEvent) ||
      !hasSameSlot(event, earlierEvent)
    )
      return false;
    return (
      (event.kind === 'accept' || hasSameValue(event, earlierEvent)) &&
      (event.quorum?.includes(earlierEvent.at) ?? true)
    );
  };
}

/** Returns the kind of message that an event answers, if any. */
function answeredMessageKind(event: TraceEvent): TraceEvent['kind'] | undefined {
  switch (event.kind) {
    case 'promise':
      return 'prepare';
    case 'nack':
      return event.of;
    case 'accept':
      return 'promise';
    case 'accepted':
      return 'accept';
    case 'chosen':
    case 'decided':
      return 'accepted';
    default:
      return undefined;
  }
}
