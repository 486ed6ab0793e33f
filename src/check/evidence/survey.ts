/**
 * Collects, while events are read, the facts needed to tell which parts of the run the input does
 * not show. Memory use grows only with the number of gaps in the log files.
 */
import { gapCauseOf } from '../../trace/provenance.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { LogStart } from './log-start.js';
import type { GapCause } from './types.js';

/** A stretch of missing lines in one node's events. */
export interface Gap {
  readonly cause: GapCause;
  /** The gap's position among the node's own events. */
  readonly index: number;
  /**
   * The line numbers of the node's events just before and after the gap. They are meaningful only
   * in a totally ordered trace.
   */
  readonly previousLine: number;
  nextLine: number;
}

export interface NodeSurvey {
  readonly start: LogStart;
  readonly gaps: Gap[];
  lastLine: number;
  /** The gaps in the node's log file that come after its latest event so far. */
  trailingGaps: Gap[];
}

/** Returns the position of an event among those of its node. Traces in total order may have no `i`. */
export const indexOf = (event: TraceEvent, line: number): number => Number(event.i ?? line);

const BYTE_SIZE_PATTERN = /^\d+ ?(?:bytes?|octets?|[kKMG]i?B|B)$/;

export class Survey {
  readonly kinds = new Set<string>();
  readonly nodes = new Map<string, NodeSurvey>();
  /**
   * The starting point of the trace as a whole, which applies to every node if the trace is totally
   * ordered.
   */
  readonly traceStart: LogStart;
  /** The number of missing lines, by cause. */
  readonly missingLineCounts: Record<GapCause, number> = { lost: 0, unreadable: 0, join: 0 };
  hasGaps = false;
  /**
   * True if every logged value is only a size, such as "412 bytes". Undefined until a value has
   * been seen.
   */
  areValuesSizes: boolean | undefined;
  readonly compareBallots: (a: BallotToken, b: BallotToken) => number;

  constructor(header: TraceHeader) {
    const order = ballotOrder(header);
    this.compareBallots = (a, b) => order.compare(a, b);
    this.traceStart = new LogStart(this.compareBallots);
  }

  /**
   * Records one event. Each node's events must arrive in that node's order. Repeats of an event in
   * later slots may be skipped.
   */
  recordEvent(event: TraceEvent, line: number): void {
    this.kinds.add(event.kind);
    const node = this.nodes.get(event.at) ?? this.addNode(event.at);
    if (event.kind === 'lost') {
      const cause = gapCauseOf(event);
      const index = indexOf(event, line);
      const gap = { cause, index, previousLine: node.lastLine, nextLine: Infinity };
      node.gaps.push(gap);
      node.trailingGaps.push(gap);
      this.hasGaps = true;
      this.missingLineCounts[cause] += Number(event.count ?? 1);
      return;
    }
    node.lastLine = line;
    if (node.trailingGaps.length > 0) {
      for (const gap of node.trailingGaps) gap.nextLine = line;
      node.trailingGaps = [];
    }
    if (!node.start.isEstimateFinal) node.start.recordEvent(event);
    if (!this.traceStart.isEstimateFinal) this.traceStart.recordEvent(event);
    if (this.areValuesSizes !== false && 'value' in event && event.value !== undefined)
      this.areValuesSizes = typeof event.value === 'string' && BYTE_SIZE_PATTERN.test(event.value);
  }

  private addNode(id: string): NodeSurvey {
    const node = {
      start: new LogStart(this.compareBallots),
      gaps: [],
      lastLine: 0,
      trailingGaps: [],
    };
    this.nodes.set(id, node);
    return node;
  }
}
