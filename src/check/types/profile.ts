/**
 * The interface between the pipeline and a protocol family. ../profiles/profiles.ts lists the
 * implementations.
 */

import type { SourcePosition } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import type { ProgressUnit } from '../evidence/trace-start.js';
import type { Finding } from '../rules/finding.js';
import type { Analysis } from './analysis.js';
import type { WatchedCheckOptions } from './result.js';

/**
 * The inputs for checking one run. `blindSpots` tracks where events may be missing. The pipeline
 * passes each event to `blindSpots.survey`, unless the profile reads the log files itself.
 */
export interface CheckContext {
  readonly header: TraceHeader;
  readonly blindSpots: BlindSpots;
  readonly options: WatchedCheckOptions;
}

/** A trace whose events are present only if the caller has kept them. */
export type TraceInfo = Omit<Trace, 'events'> & Partial<Pick<Trace, 'events'>>;

export interface MonitorOptions {
  /**
   * True if the caller needs `push` to signal violations as they happen. Otherwise a monitor may
   * defer its checks until `diagnose`.
   */
  readonly isLive?: boolean;
  /** An object that the monitors of consecutive runs with the same header may use as a cache key. */
  readonly series?: object;
}

/** Checks the events of a trace in total order, one by one. */
export interface Monitor {
  /** Returns true if the event may have introduced a violation. */
  push(event: TraceEvent, line: number): boolean;
  /**
   * Starts the diagnosis of the events so far. It may be called repeatedly while events arrive.
   * With `expectsMore`, it leaves out the commands that a `skipped` event may still follow.
   */
  diagnose(trace: TraceInfo, expectsMore?: boolean): Diagnosis;
}

export interface Diagnosis {
  /**
   * Present if the monitor needs the trace's events a second time. The caller then reads them again
   * and passes each one to this function before calling `finish`.
   */
  readonly replay?: (event: TraceEvent, line: number) => void;
  finish(): Analysis;
}

/** One file of a per-node run. */
export interface NodeLog {
  readonly trace: Trace;
  /** Opens the file for another pass. Null if `trace` already holds the events. */
  readonly open: (() => AsyncIterable<Uint8Array>) | null;
  /**
   * For a log file that is not held in memory: true if it has a cumulative vote whose values are
   * unknown (see `isUnknownVote`).
   */
  readonly hasUnknownVotes?: boolean;
}

/** Receives the events of a run's per-node logs, in the merged order that the checker found. */
export interface OrderedEventConsumer {
  /** Called before the first event. A second call discards the events received so far. */
  readonly begin: (header: TraceHeader) => void;
  readonly event: (event: TraceEvent, place: Required<SourcePosition>) => void;
  /** True if the order need not reproduce the reported violations, which may take a second merge. */
  readonly acceptsAnyOrder?: boolean | undefined;
}

export interface CheckProfile {
  readonly unit: ProgressUnit;
  /**
   * True if the profile's monitor keeps only a few events in memory, so that it can check a trace
   * larger than memory.
   */
  readonly isStreaming: boolean;
  /**
   * True if the analysis replaces the trace's values by labels, in order to check it as
   * single-decree Paxos. Some violations appear only in the converted trace, so `shrink` minimizes
   * that trace instead of the logged one.
   */
  readonly relabelsValues: boolean;
  /**
   * Applies the profile's own rules to a totally ordered trace. It does not consider whether missing
   * events could explain a finding, and does not search for its safety impact.
   */
  findViolations(trace: Trace): readonly Finding[];
  createMonitor(context: CheckContext, options: MonitorOptions): Monitor;
  /**
   * Merges and checks per-node traces that are in memory. Throws TraceError if the traces do not
   * belong to the same run.
   */
  analyzeNodeTraces(traces: readonly Trace[], context: CheckContext): Analysis;
  /**
   * Returns the events of an `analyzeNodeTraces` result in their merged order, with their original
   * fields and values. `header` is that of the per-node traces.
   */
  orderedTraceOf(analysis: Analysis, header: TraceHeader): Trace;
  /**
   * Adds the rules on clients to an `analyzeNodeTraces` result, whose events `loggedTrace` returns.
   * Absent if the result already covers those rules.
   */
  readonly withClientRules?: (
    analysis: Analysis,
    loggedTrace: () => Trace,
    context: CheckContext,
  ) => Analysis;
  /**
   * Replaces `analyzeNodeTraces` and `orderedTraceOf` for families that merge per-node logs while
   * reading them. If the family can also join them in memory, logs that are in memory are joined.
   */
  readonly analyzeNodeLogs?: (
    logs: readonly NodeLog[],
    context: CheckContext,
    orderConsumer?: OrderedEventConsumer,
  ) => Promise<Analysis>;
}
