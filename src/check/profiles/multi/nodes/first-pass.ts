/**
 * The first pass over per-node Multi-Paxos logs: merges them and feeds the events to the streaming
 * checker.
 */
import type { Limits } from '../../../evidence/limits.js';
import { LimitError } from '../../../../base/base.js';
import type { SourcePosition } from '../../../../trace/parse/errors.js';
import { traceError } from '../../../../trace/parse/errors.js';
import type { LineSkipper } from '../../../../trace/parse/lines.js';
import { BufferedPart, PartReader } from '../../../../trace/part-reader.js';

import type { BallotToken, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { OrderConstraints } from './slot-orders.js';
import type { NodeLog, OrderedEventConsumer } from '../../../types/profile.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { WaitChain } from '../../../ordering/linearize.js';
import { RepeatedLineFastPath } from '../stream/fast-path.js';
import { StreamingChecker } from '../stream/streaming-checker.js';
import type { Deadlock } from './cycles.js';
import type { AwaitedCause } from './merge.js';
import { NodeLogMerger } from './merge.js';
import { BallotRanks } from '../slots/ranks.js';

/** The multiplier that packs a file index and a line number into one number. */
const LINES_PER_FILE = 2 ** 40;

/**
 * Gives each line of several log files a number that is unique across the files. Traces in the same
 * file share that file's range of numbers.
 */
export class LineNumbers {
  private readonly fileIndexByLog: readonly number[];

  constructor(private readonly files: readonly string[]) {
    this.fileIndexByLog = files.map((file) => files.indexOf(file));
  }

  readonly globalLineOf = (logIndex: number, line: number): number =>
    this.fileIndexByLog[logIndex]! * LINES_PER_FILE + line;

  readonly globalLineOfPosition = ({ file, line }: Required<SourcePosition>): number =>
    this.files.indexOf(file) * LINES_PER_FILE + line;

  readonly sourcePositionOf = (lineNumber: number): Required<SourcePosition> => ({
    file: this.files[Math.floor(lineNumber / LINES_PER_FILE)]!,
    line: lineNumber % LINES_PER_FILE,
  });
}

/**
 * Returns true if the event is a cumulative vote (one vote for all slots up to `upto`) whose values
 * are unknown, because the trace does not log every proposal.
 */
export const isUnknownVote = (event: TraceEvent, { complete }: TraceHeader): boolean =>
  event.kind === 'accepted' && event.upto !== undefined && !complete.includes('accept');

/**
 * Returns the header for the merged per-node logs. If any log has cumulative votes for unknown
 * values, the header no longer declares votes complete.
 */
export function mergedHeaderOf(nodeLogs: readonly NodeLog[]): TraceHeader {
  const { header } = nodeLogs[0]!.trace;
  const hasUnknownVotes = nodeLogs.some(
    (logIndex) =>
      logIndex.hasUnknownVotes ??
      logIndex.trace.events.some(({ event }) => isUnknownVote(event, header)),
  );
  const complete = header.complete.filter((kind) => kind !== 'accepted' || !hasUnknownVotes);
  return { ...header, order: 'total', linearized: true, complete };
}

export interface MergeResult {
  readonly checker: StreamingChecker;
  /** The index of each node's last event. */
  readonly lastEventIndexByNode: ReadonlyMap<string, string>;
  /**
   * The events that the merge had to place before their own cause (the event named in their `cause`
   * field), keyed by line number. Only the first few are stored.
   */
  readonly eventsBeforeCause: ReadonlyMap<number, WaitChain>;
  /** The first deadlocks in which several nodes were blocked. */
  readonly deadlocks: readonly Deadlock[];
}

/**
 * The minimum trace length, in events, for using the fast path that consumes repetitive lines
 * without parsing them. It does not pay off in shorter traces.
 */
const MIN_FAST_PATH_EVENTS = 500;
/** The maximum number of events that are reported as preceding their cause. */
const MAX_REPORTED_EARLY_EVENTS = 50;
/** A trace that starts in mid-run has a deadlock for each missing prerequisite. */
const MAX_RECORDED_DEADLOCKS = 20_000;

/** Reads, merges and checks all logs in one pass. Throws TraceError. */
export async function mergeNodeLogs(
  nodeLogs: readonly NodeLog[],
  header: TraceHeader,
  lineNumbers: LineNumbers,
  blindSpots: BlindSpots,
  orderConsumer?: OrderedEventConsumer,
  constraints?: OrderConstraints,
  limits?: Limits,
): Promise<MergeResult> {
  const checker = new StreamingChecker(header, { blindSpots, limits });
  const ranks = new BallotRanks(header);
  const eventsBeforeCause = new Map<number, WaitChain>();
  const deadlocks: Deadlock[] = [];

  orderConsumer?.begin(header);
  const files = nodeLogs.map(({ trace }) => trace.file);
  const rankOf = header.complete.includes('promise')
    ? null
    : (event: TraceEvent & { readonly ballot?: BallotToken }) =>
        event.ballot === undefined ? 0 : ranks.rankOf(event.ballot);
  // The fast path skips events without parsing them, so it cannot be used when the caller needs the
  // merged events.
  const fastPath =
    rankOf === null && orderConsumer === undefined && constraints === undefined
      ? new RepeatedLineFastPath(checker, null, {
          isNext: (at, index) => merger.isNext(at, index),
          skipNext: (at) => merger.skipNext(at),
        })
      : null;
  const readers = nodeLogs.map(({ trace, open }, logIndex) => {
    if (open === null) return new BufferedPart(trace.file, trace);
    // Lines cannot be skipped if the header declares an event count, because the reader must see
    // every event to verify it.
    const lineSkipper: LineSkipper | undefined =
      trace.header.events === undefined && fastPath !== null
        ? (bytes, start, line) =>
            checker.eventCount < MIN_FAST_PATH_EVENTS
              ? null
              : fastPath.skip(bytes, start, lineNumbers.globalLineOf(logIndex, line))
        : undefined;
    return new PartReader(trace.file, trace.headerLine, open(), lineSkipper);
  });
  const merger: NodeLogMerger = new NodeLogMerger(readers, header.nodes, {
    isReady: (event, level) => checker.isReady(event, level),
    feed: ({ event, line, isIgnored }, logIndex) => {
      if (isIgnored) return;
      orderConsumer?.event(event, { file: files[logIndex]!, line });
      blindSpots.survey.recordEvent(event, lineNumbers.globalLineOf(logIndex, line));
      checker.feed(event, lineNumbers.globalLineOf(logIndex, line));
      fastPath?.registerTemplate(event, lineNumbers.globalLineOf(logIndex, line));
    },
    onForcedMerge: ({ line }, logIndex, cause) => {
      if (cause !== null && eventsBeforeCause.size < MAX_REPORTED_EARLY_EVENTS)
        eventsBeforeCause.set(lineNumbers.globalLineOf(logIndex, line), describeWait(cause, files));
    },
    onDeadlock: (heads) => {
      if (heads.length > 1 && deadlocks.length < MAX_RECORDED_DEADLOCKS)
        deadlocks.push(
          heads.map(({ line: { event, line }, part }) => ({ event, line, file: files[part]! })),
        );
    },
    rankOf,
    compare: (a, b) => compareByBallotAndSlot(ranks, a, b),
    lineOf: lineNumbers.globalLineOf,
    limits,
    ...(constraints !== undefined && { constraints }),
  });
  try {
    await merger.run();
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    throw traceError(
      'LIMIT',
      { file: files[0]! },
      { expected: 'traces small enough to check in memory', got: error.message, hint: error.hint },
    );
  }
  for (const [logIndex, { trace }] of nodeLogs.entries())
    blindSpots.addLogFile(trace, [...readers[logIndex]!.queues.keys()]);
  return { checker, lastEventIndexByNode: merger.lastEventIndices(), eventsBeforeCause, deadlocks };
}

type SortableEvent = TraceEvent & {
  readonly ballot?: BallotToken;
  readonly slot?: number | string;
};

/** Compares two events by ballot, then by slot, where both have these fields. */
function compareByBallotAndSlot(ranks: BallotRanks, a: SortableEvent, b: SortableEvent): number {
  const ballotOrder =
    a.ballot === undefined || b.ballot === undefined
      ? 0
      : ranks.rankOf(a.ballot) - ranks.rankOf(b.ballot);
  return (
    ballotOrder ||
    (a.slot === undefined || b.slot === undefined ? 0 : Number(a.slot) - Number(b.slot))
  );
}

function describeWait(cause: Exclude<AwaitedCause, null>, files: readonly string[]): WaitChain {
  if (cause.next === undefined) return [];
  const {
    line: { event, line },
    part: logIndex,
  } = cause.next;
  return [
    { how: cause.isNext ? 'needed' : 'earlier', file: files[logIndex]!, line, kind: event.kind },
  ];
}
