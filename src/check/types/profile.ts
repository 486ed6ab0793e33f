/** What a protocol family gives the pipeline. ../profiles/profiles.ts lists the implementations. */
import type { Place } from '../../trace/parse/errors.js';
import type { Skip } from '../../trace/parse/lines.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { BlindSpots, ProgressUnit } from '../evidence/blind-spots.js';
import type { Analysis } from './analysis.js';
import type { CheckOptions } from './result.js';

/** One run to check. The pipeline feeds `spots.survey`, except where a profile reads the logs itself. */
export interface CheckContext {
  readonly header: TraceHeader;
  readonly spots: BlindSpots;
  readonly options: CheckOptions;
}

/** A trace whose events are present only if the caller has kept them. */
export type TraceInfo = Omit<Trace, 'events'> & Partial<Pick<Trace, 'events'>>;

export interface MonitorOptions {
  /** True if the caller uses the result of `push`. Otherwise a monitor may defer its work. */
  readonly isLive?: boolean;
  /** An object that the monitors of consecutive runs with the same header may use as a cache key. */
  readonly series?: object;
}

/** Checks the events of a trace in total order, one by one. */
export interface Monitor {
  /** Returns true if the event may have introduced a violation. */
  push(event: TraceEvent, line: number): boolean;
  /** A fast path that takes lines directly from the bytes of a file. */
  readonly skip?: Skip;
  /** May be called repeatedly while events arrive. */
  diagnose(trace: TraceInfo): Diagnosis;
}

export interface Diagnosis {
  /** Present when the monitor needs the events a second time. The caller performs the I/O. */
  readonly replay?: (event: TraceEvent, line: number) => void;
  finish(): Analysis;
}

/** One file of a per-node run. */
export interface NodeLog {
  readonly trace: Trace;
  /** Reads the file, as often as needed. Null if `trace` holds the events. */
  readonly open: (() => AsyncIterable<Uint8Array>) | null;
  /** For a file that is not in memory: whether some event is one of `isUnknownVote`. */
  readonly hasUnknownVotes?: boolean;
}

/** Receives the events of a per-node run in the order that was found for them. */
export interface OrderTaker {
  /** Comes first. If it comes again, the earlier events are void. */
  readonly begin: (header: TraceHeader) => void;
  readonly event: (event: TraceEvent, place: Required<Place>) => void;
}

export interface CheckProfile {
  readonly unit: ProgressUnit;
  /** True if the monitor keeps few events, so that a trace may be longer than memory. */
  readonly isStreaming: boolean;
  createMonitor(context: CheckContext, options: MonitorOptions): Monitor;
  /** Orders and checks per-node traces that are in memory. Throws TraceError if they do not fit together. */
  analyzeParts(traces: readonly Trace[], context: CheckContext): Analysis;
  /** Returns the events of an analysis from `analyzeParts` as they were logged, in the order found. */
  orderOf(analysis: Analysis): Trace;
  /** Replaces both where per-node logs are merged while they are read. */
  readonly analyzeNodeLogs?: (
    logs: readonly NodeLog[],
    context: CheckContext,
    taker?: OrderTaker,
  ) => Promise<Analysis>;
}
