/**
 * The first pass over per-node Multi-Paxos logs: merges them and feeds the events to the streaming
 * checker.
 */

import { count, LimitError } from '../../../../base/base.js';
import { type SourcePosition, traceError } from '../../../../trace/parse/errors.js';
import { RunReader } from '../../../../trace/run-reader.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { limitOf } from '../../../evidence/limits.js';
import type { WaitChain } from '../../../ordering/linearize.js';
import { mergeNodes } from '../../../ordering/merge.js';
import { LOOKAHEAD_EVENTS } from '../../../ordering/root-causes.js';
import type { NodeLog, OrderedEventConsumer } from '../../../types/profile.js';
import type { WatchedCheckOptions } from '../../../types/result.js';
import { StreamingChecker } from '../stream/streaming-checker.js';
import type { Deadlock } from './cycles.js';
import { MultiPaxosMergePolicy } from './merge.js';
import type { OrderConstraints } from './slot-orders.js';

/** The multiplier that packs a file index and a line number into one number. */
const LINES_PER_FILE = 2 ** 40;

/**
 * Gives each line of several log files a number that is unique across the files. Traces in the same
 * file share that file's range of numbers.
 */
export class LineNumbers {
  private readonly offsetByFile: ReadonlyMap<string, number>;

  constructor(private readonly files: readonly string[]) {
    this.offsetByFile = new Map(files.map((file) => [file, files.indexOf(file) * LINES_PER_FILE]));
  }

  readonly globalLineOf = ({ file, line }: Required<SourcePosition>): number =>
    this.offsetByFile.get(file)! + line;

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

const EVENTS_PER_PROGRESS = 1000;

export interface MergeResult {
  readonly checker: StreamingChecker;
  /** The reader after the last event. */
  readonly reader: RunReader;
  readonly eventsBeforeCause: ReadonlyMap<number, WaitChain>;
  readonly deadlocks: readonly Deadlock[];
}

/** Reads, merges and checks all logs in one pass. Throws TraceError. */
export async function mergeNodeLogs(
  nodeLogs: readonly NodeLog[],
  header: TraceHeader,
  lineNumbers: LineNumbers,
  blindSpots: BlindSpots,
  { limits, onProgress }: WatchedCheckOptions,
  orderConsumer?: OrderedEventConsumer,
  constraints?: OrderConstraints,
): Promise<MergeResult> {
  const { globalLineOf } = lineNumbers;
  const checker = new StreamingChecker(header, { blindSpots, limits });
  // Without logged promises, the lowest ballot goes first, so that a leader can have seen all lower
  // votes.
  const ordersByBallot = !header.complete.includes('promise');
  const reader = new RunReader(nodeLogs, {
    maxEarlyLines: limitOf(limits, 'events'),
    linesPerNode: limitOf(limits, 'waiting-events') / header.nodes.length,
    lookahead: LOOKAHEAD_EVENTS,
  });
  const policy = new MultiPaxosMergePolicy(reader, checker, {
    ordersByBallot,
    lineOf: globalLineOf,
    constraints,
  });
  orderConsumer?.begin(header);
  try {
    for (const next of mergeNodes(policy.cursors, policy, reader.fill)) {
      if (next instanceof Promise) {
        await next;
        continue;
      }
      const { event, file, line } = next;
      const globalLine = globalLineOf(next);
      policy.record(next);
      orderConsumer?.event(event, { file, line });
      blindSpots.survey.recordEvent(event, globalLine);
      checker.feed(event, globalLine);
      if (checker.eventCount % EVENTS_PER_PROGRESS === 0)
        onProgress?.(() => `${count(checker.eventCount)} events checked`);
    }
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    throw traceError(
      'LIMIT',
      { file: nodeLogs[0]!.trace.file },
      { expected: 'traces small enough to check in memory', got: error.message, hint: error.hint },
    );
  } finally {
    await reader.close();
  }
  for (const [trace, nodes] of reader.nodesByTrace) blindSpots.addLogFile(trace, nodes);
  const { eventsBeforeCause, deadlocks } = policy;
  return { checker, reader, eventsBeforeCause, deadlocks };
}
