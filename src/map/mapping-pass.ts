/**
 * Holds what all traces of a set of log files share, such as the members and the unreadable records
 * without a trace. It keeps nothing for each trace, so its size does not depend on their number.
 */

import { increment } from '../base/counts.js';
import type { MapProvenance } from '../trace/provenance.js';
import { type FileOrder, orderFiles } from './file-order.js';
import type { LogFileName, MappedEvent, RecordResult } from './interpreter.js';
import { type LogMap, limitationsOf } from './map-file.js';
import { type Membership, MembershipTracker } from './members.js';
import type { LogRecord } from './records.js';
import { RoleTracker } from './roles.js';
import type { LineRange } from './timeline/copies.js';
import type { StepBack } from './timeline/misplaced.js';
import type { StepBackLookup } from './timeline/plan.js';
import type { ReadFile, TraceCollector, TraceEntry } from './trace-collector.js';

export interface LogFile extends LogFileName {
  readonly input: AsyncIterable<Uint8Array>;
  /** True if the file cannot be read a second time. */
  readonly isPipe?: boolean;
  readonly reopen?: () => AsyncIterable<Uint8Array>;
  /** The lines to skip, because they repeat an earlier export. */
  readonly copies?: readonly LineRange[];
}

/**
 * Summary data about one trace, such as its nodes, that is available only after all log files have
 * been read.
 */
export interface TraceFacts extends FileOrder {
  readonly key: string;
  /** The nodes that have events. */
  readonly nodes: ReadonlySet<string>;
  /** The nodes that `configure` events list as voters. */
  readonly voters: ReadonlySet<string>;
  readonly membership: Membership | undefined;
  readonly roles: RoleTracker;
  readonly provenance: MapProvenance;
}

/**
 * The event kinds without which a safety check is meaningless. If a log map declares that one of
 * these kinds is always logged, but no event of that kind occurs, the trace cannot get a passing
 * verdict.
 */
const ESSENTIAL_KINDS = ['accept', 'accepted', 'chosen', 'decided', 'executed'];

const PER_NODE_LIMITATION =
  'It expects one shared log file. These nodes have separate files, so only the order within each node was used.';

const FILE_ORDER_LIMITATION =
  'A node has several log files whose timestamps overlap or are missing. They were read one after another, so supply each line once, oldest first.';

const describeStepBack = ({ file, line, previousLine, seconds }: StepBack): string =>
  `It takes a node's lines in file order, but ${file}:${line} is dated ${seconds} s before line ${previousLine}. ` +
  'Unless the clock was set back, sort the lines by time and check again.';

export class MappingPass {
  events = 0;
  /** The log files opened so far. */
  readonly logFiles: ReadFile[] = [];
  /**
   * For each capture group name, the number of log records that could not be converted to events
   * because no line had yet supplied a value for that name.
   */
  readonly missingCaptureCounts = new Map<string, number>();
  /** The number of unreadable records for each reason, across all traces. */
  readonly unreadableCountByReason = new Map<string, number>();
  firstUnreadablePlace: string | undefined;

  /**
   * The number of unreadable log records that cannot be assigned to a particular trace, grouped by
   * the reason.
   */
  private readonly unreadableCountsWithoutTrace = new Map<string, number>();
  private firstPlaceWithoutTrace: string | undefined;
  /**
   * For each node, a `lost` event (a marker for missing lines) for the node's first unreadable log
   * record that cannot be assigned to a trace.
   */
  private readonly lostEventsWithoutTrace = new Map<string, MappedEvent>();
  private readonly loggedKinds = new Set<string>();
  private readonly roles = new RoleTracker();
  private readonly membershipTracker: MembershipTracker | undefined;

  /** `sink` receives each entry with its trace's key, in the order of the log files. */
  constructor(
    private readonly map: LogMap,
    private readonly stepBackIn: StepBackLookup,
    private readonly sink: (key: string, entry: TraceEntry) => void,
  ) {
    if (map.lines.some(({ members }) => members !== undefined))
      this.membershipTracker = new MembershipTracker();
  }

  openFile({ file, rotationPredecessor, overlaps = false }: LogFileName): void {
    this.logFiles.push({
      file,
      overlaps,
      dropLines: [],
      ...(rotationPredecessor && { rotationPredecessor }),
    });
    if (rotationPredecessor !== 'previous-file') this.membershipTracker?.endLogFile();
  }

  addResult(record: LogRecord, result: RecordResult): void {
    const {
      trace: key,
      events,
      missingCaptureName,
      unreadableReason,
      unreadablePlace,
      members,
    } = result;
    this.firstUnreadablePlace ??= unreadablePlace;
    if (key === undefined) this.firstPlaceWithoutTrace ??= unreadablePlace;
    if (members !== undefined) this.membershipTracker?.add(members);
    if (missingCaptureName !== undefined) increment(this.missingCaptureCounts, missingCaptureName);
    if (unreadableReason !== undefined) {
      increment(this.unreadableCountByReason, unreadableReason);
      if (key === undefined) increment(this.unreadableCountsWithoutTrace, unreadableReason);
    }
    if (key !== undefined) this.addEntry(key, result);
    else
      for (const gap of events)
        if (!this.lostEventsWithoutTrace.has(gap.at)) this.lostEventsWithoutTrace.set(gap.at, gap);
    if (record.parseFailure?.isDropNotice === true)
      this.logFiles.at(-1)!.dropLines.push(record.line);
  }

  /**
   * Finishes the conversion after the last log file. If no log record could be assigned to a trace,
   * creates a trace that holds only the `lost` events for unreadable records, so that the check
   * still produces a verdict.
   */
  finish(): void {
    if (this.events === 0 && this.lostEventsWithoutTrace.size > 0)
      this.addEntry('', { events: [...this.lostEventsWithoutTrace.values()] });
  }

  private addEntry(
    key: string,
    { events, unreadableReason, unreadablePlace }: Omit<TraceEntry, 'fileIndex' | 'dropCount'>,
  ): void {
    this.events += events.length;
    for (const event of events) {
      const { kind, at, slot } = event;
      this.roles.add(event);
      this.loggedKinds.add(kind);
      if (slot !== undefined) this.membershipTracker?.observeEvent(kind, at, Number(slot));
    }
    const dropCount = this.logFiles.at(-1)!.dropLines.length;
    this.sink(key, {
      fileIndex: this.logFiles.length - 1,
      dropCount,
      events,
      unreadableReason,
      unreadablePlace,
    });
  }

  /** Throws a TraceError if the trace's files cannot be ordered. */
  factsOf(key: string, collector: TraceCollector): TraceFacts {
    const { nodes, voters, hasStatedVoters, files, unreadableCountByReason } = collector;
    const { name, source } = this.map;
    const membership = this.membershipTracker?.membership();
    const counts = new Map(this.unreadableCountsWithoutTrace);
    for (const [reason, count] of unreadableCountByReason) increment(counts, reason, count);
    const firstUnreadable = collector.firstUnreadablePlace ?? this.firstPlaceWithoutTrace;
    const fileOrder = orderFiles(source, this.logFiles, collector);
    const stepBack = this.stepBackIn(key);
    const hasLostOrder = source.header.order === 'total' && fileOrder.order !== 'total';
    return {
      ...fileOrder,
      key,
      nodes,
      voters,
      membership,
      roles: this.roles,
      provenance: {
        map: name,
        ...(this.map.isBuiltIn && { isBuiltIn: true }),
        files: [
          ...(source.trace === undefined ? this.logFiles.map(({ file }) => file) : files),
        ].sort(),
        hasInferredMembers:
          source.header.nodes === undefined && (membership?.isInferred ?? !hasStatedVoters),
        isLossy: source.lossy === true,
        limits: [
          ...limitationsOf(source),
          ...(hasLostOrder ? [PER_NODE_LIMITATION] : []),
          ...(fileOrder.isGuessed ? [FILE_ORDER_LIMITATION] : []),
        ],
        ...(stepBack && { stepBack: describeStepBack(stepBack) }),
        neverLogged: ESSENTIAL_KINDS.filter(
          (kind) => source.header.complete?.includes(kind) === true && !this.loggedKinds.has(kind),
        ),
        unreadable: [...counts.keys()]
          .sort()
          .map((reason) => ({ reason, count: counts.get(reason)! })),
        ...(firstUnreadable !== undefined && { firstUnreadable }),
      },
    };
  }
}
