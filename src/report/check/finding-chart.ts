/**
 * Selects the events for a finding's sequence chart: the violating event, the events that it
 * contradicts, the messages that they answer, and the latest events of their nodes.
 */
import type { Finding } from '../../check/rules/finding.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { BallotToken, Index, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { indexOfLine, latestEventsOfNode, tracedEventAt } from './event-lookup.js';

export interface ChartRow extends TracedEvent {
  /** `wrong` is the violating event, `core` an event that it contradicts, and `context` any other. */
  readonly role: 'wrong' | 'core' | 'context';
  /** The number of events omitted between the previous row and this one. */
  readonly omittedBefore: number;
  /** The indexes of the earlier rows whose messages this event answers. */
  readonly answeredRows: readonly number[];
}

export interface FindingChart {
  readonly lanes: readonly string[];
  readonly rows: readonly ChartRow[];
  /** The number of contradicted lines that the chart does not show. */
  readonly omittedRelatedLines: number;
}

const MAX_RELATED_LINES = 24;
const MAX_ROWS = 40;
/** The maximum number of preceding events shown for each node involved. */
const MAX_CONTEXT_EVENTS = 2;
/** Limits how far a backward search for the message that an event answers goes. */
const MAX_SCANNED_EVENTS = 20_000;

/** Returns the chart of a finding, or null if its line is not an event or was not retained. */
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
    omittedBefore: countOmittedBefore(trace, rows, index),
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
 * Returns the messages that an event answers: the latest from each node for a quorum event, and
 * otherwise only the latest.
 */
function findAnsweredMessages(
  trace: Trace,
  { line, event }: TracedEvent,
  isAnswerTo: AnswerMatcher,
): TracedEvent[] {
  const latestByNode = new Map<string, TracedEvent>();
  const end = indexOfLine(trace, line);
  for (let index = end - 1; index >= 0 && index > end - MAX_SCANNED_EVENTS; index--) {
    const earlier = trace.events[index]!;
    if (latestByNode.has(earlier.event.at) || !isAnswerTo(event, earlier.event)) continue;
    latestByNode.set(earlier.event.at, earlier);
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
    .flatMap((earlier, row) => (isAnswerTo(event, earlier.event) ? [row] : []));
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
 * Tests whether `event` appears to answer the message sent by `earlier`. This heuristic only draws
 * arrows and never affects a verdict.
 */
type AnswerMatcher = (
  event: TraceEvent & CommonEventFields,
  earlier: TraceEvent & CommonEventFields,
) => boolean;

function createAnswerMatcher(header: TraceHeader): AnswerMatcher {
  const { key } = ballotOrder(header);
  const hasSameBallot = (event: CommonEventFields, earlier: CommonEventFields): boolean =>
    event.ballot === undefined ||
    (earlier.ballot !== undefined && key(event.ballot) === key(earlier.ballot));
  const hasSameSlot = (event: CommonEventFields, earlier: CommonEventFields): boolean =>
    event.slot === undefined ||
    earlier.slot === undefined ||
    String(event.slot) === String(earlier.slot);
  const hasSameValue = (event: CommonEventFields, earlier: CommonEventFields): boolean =>
    canonicalJson(event.value ?? null) === canonicalJson(earlier.value ?? null);
  return (event, earlier) => {
    if (event.cause !== undefined)
      return (
        event.cause.at === earlier.at &&
        earlier.i !== undefined &&
        String(event.cause.i) === String(earlier.i)
      );
    if (
      earlier.kind !== answeredMessageKind(event) ||
      !hasSameBallot(event, earlier) ||
      !hasSameSlot(event, earlier)
    )
      return false;
    return (
      (event.kind === 'accept' || hasSameValue(event, earlier)) &&
      (event.quorum?.includes(earlier.at) ?? true)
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
