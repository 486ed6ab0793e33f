/**
 * Metadata about where a trace came from, which the input readers pass to the checker. It is stored
 * in the trace's `x-` extension fields, so that it also reaches worker threads.
 */

import type { TraceEvent, TraceHeader } from './wire/wire.js';

/**
 * The `x-log` header field, which describes how a log map produced the trace from an
 * implementation's own log files.
 */
export interface MapProvenance {
  /** The name of the log map that converted the log files to a trace. */
  readonly map: string;
  /** Set if the map is built in, so that the user controls neither it nor what the system logs. */
  readonly isBuiltIn?: true;
  /** The log files that were read for this run, across all nodes. */
  readonly files: readonly string[];
  /**
   * True if the cluster's members were inferred from the events, because neither the log map nor
   * the log files list them.
   */
  readonly hasInferredMembers: boolean;
  /**
   * The nodes that the header lists as acceptors although they never promise or vote, and the map
   * declares no `quorums`. They are never all of the acceptors.
   */
  readonly unknownAcceptors?: readonly string[];
  /**
   * True if the log map declares `lossy: true`, meaning that lines may be missing anywhere in the
   * log files.
   */
  readonly isLossy: boolean;
  /**
   * The log map's own description of what cannot be checked from these log files, taken from its
   * `blind` field.
   */
  readonly limits: readonly string[];
  /** Describes the first place where a node's lines are read against their timestamps. */
  readonly stepBack?: string;
  /**
   * The event kinds that the log map declares to be always logged, but that never occur in the
   * input.
   */
  readonly neverLogged: readonly string[];
  /**
   * The log records that matched a map rule but could not be converted to events, grouped by the
   * reason.
   */
  readonly unreadable: readonly { readonly reason: string; readonly count: number }[];
  /** The place of the trace's first such record, or else of the first whose trace is unknown. */
  readonly firstUnreadable?: string;
  /** The event kinds that the map's rules can put into a trace, except its `partial` ones. */
  readonly mappedKinds?: readonly string[];
  /**
   * Present if the map takes the reports of promises from the leaders' log files, and those do not
   * suffice. `requires` is the log setting that the map needs.
   */
  readonly missingReplies?: {
    readonly reasons: readonly { readonly reason: string; readonly count: number }[];
    readonly requires?: string;
  };
  /** Describes each place that is a violation under one reading of the log files, but not all. */
  readonly ambiguities?: readonly string[];
}

export const provenanceOf = (header: TraceHeader): MapProvenance | undefined =>
  (header as { readonly 'x-log'?: MapProvenance })['x-log'];

/** The `x-history` header field, which marks a trace as one register of a client history. */
export interface HistoryProvenance extends Pick<MapProvenance, 'unreadable'> {
  /** Set if no client saw a write in any register, so that a store that keeps nothing would pass. */
  readonly lacksObservedWrite?: true;
  /** Set if this register has compare-and-set operations, but none succeeded in any register. */
  readonly lacksAppliedCas?: true;
  /** Set if the user or the history states the initial value. */
  readonly isInitialStated?: true;
  /** The initial value, if it was inferred and the verdict may depend on it. */
  readonly assumedInitial?: 0 | null;
}

export const historyProvenanceOf = (header: TraceHeader): HistoryProvenance | undefined =>
  (header as { readonly 'x-history'?: HistoryProvenance })['x-history'];

/**
 * Returns the reason for a `lost` event, which marks possibly missing lines. The reason is
 * `unreadable` if paxcheck inserted the event for a log record that it cannot read. It is `join` if
 * paxcheck inserted the event between two rotated files.
 */
export function gapCauseOf(event: TraceEvent): 'lost' | 'unreadable' | 'join' {
  const cause = (event as { readonly 'x-gap'?: unknown })['x-gap'];
  return cause === 'unreadable' || cause === 'join' ? cause : 'lost';
}
