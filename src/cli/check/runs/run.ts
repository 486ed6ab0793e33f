/** One run of a cluster in memory, and the forms in which commands need it. */

import type { Trust } from '../../../check/evidence/types.js';
import {
  type CheckOptions,
  type CheckResult,
  checkNodeLogs,
  checkTrace,
  toNodeLogs,
} from '../../../check/pipeline.js';
import { type OrderedRun, mergeIntoTotalOrder } from '../../../check/run-in-order.js';
import { TraceError } from '../../../trace/parse/errors.js';
import { showJson, toPrintable } from '../../../trace/parse/show.js';
import { provenanceOf } from '../../../trace/provenance.js';
import type { Trace } from '../../../trace/trace.js';
import { withCompleteLogging } from '../../../trace/wire/fields.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import type { LineRelocator } from '../rotated.js';

/** One totally ordered trace, or all per-node traces of a run. */
export type RunTraces = readonly [Trace, ...Trace[]];

/** Skips the search for a violation's safety impact, which can take seconds. */
export const withoutImpactSearch = (): CheckOptions => ({ explorations: { left: 0 } });

export class Run {
  readonly trust: Trust;

  /** The line numbers of `traces` run on across rotated files; `relocator` converts them back. */
  constructor(
    readonly traces: RunTraces,
    private readonly relocator: LineRelocator,
    isStrict: boolean,
  ) {
    this.trust = isStrict ? 'strict' : 'log';
  }

  get header(): TraceHeader {
    return this.traces[0].header;
  }

  /** Identifies the run in a message, by the position of its first header and by its id. */
  get name(): string {
    const { file, headerLine } = this.traces[0];
    const position = this.relocator.originalPosition({ file, line: headerLine });
    const place = 'x-mapped' in this.header ? file : `${position.file}:${position.line}`;
    const { id } = this.header;
    return toPrintable(place) + (id === undefined ? '' : ` (id ${showJson(id)})`);
  }

  /** Checks the run as `paxcheck check` does. */
  async check(options: CheckOptions = {}): Promise<CheckResult> {
    if (this.header.order === 'total') return checkTrace(this.traces[0], this.trust, options);
    return this.withOriginalPositions(checkNodeLogs(toNodeLogs(this.traces), this.trust, options));
  }

  /** Returns the run as one totally ordered trace, whose positions refer to the original files. */
  async merge(): Promise<OrderedRun> {
    const [firstTrace, ...otherTraces] =
      this.trust === 'strict' ? this.traces.map(declareComplete) : this.traces;
    const { trace, isExplained } = await this.withOriginalPositions(
      mergeIntoTotalOrder([firstTrace, ...otherTraces]),
    );
    // An event count in a totally ordered header vouches for every node. The count of a per-node
    // trace does not vouch for a node whose trace is missing.
    const header = this.mayLackNode ? { ...trace.header, 'x-open-ended': true } : trace.header;
    return { trace: this.relocator.trace({ ...trace, header }), isExplained };
  }

  private get mayLackNode(): boolean {
    if (this.header.order === 'total' || this.trust === 'strict') return false;
    const nodeSets = this.traces.map(({ events }) => new Set(events.map(({ event }) => event.at)));
    return (
      nodeSets.every(({ size }) => size <= 1) &&
      this.header.nodes.some(({ id }) => !nodeSets.some((nodes) => nodes.has(id)))
    );
  }

  private async withOriginalPositions<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      throw error instanceof TraceError ? this.relocator.error(error) : error;
    }
  }
}

/** Writes the claims of `--strict` into the header, so that a trace derived from it keeps them. */
const declareComplete = (trace: Trace): Trace => ({
  ...trace,
  header: {
    ...withCompleteLogging(trace.header, provenanceOf(trace.header)?.mappedKinds),
    events: trace.events.length,
  },
});
