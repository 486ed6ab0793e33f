/**
 * Facts that a reader knows about its input and passes to the checker. They travel in `x-` fields
 * of the trace, which the format allows anywhere, so that they also reach worker threads.
 */
import type { TraceEvent, TraceHeader } from './wire/wire.js';

/**
 * The `x-log` header field, which describes how a log map produced the trace from an
 * implementation's own log files.
 */
export interface MapProvenance {
  /** The name of the log map that converted the log files to a trace. */
  readonly map: string;
  /** The log files that were read for this run, in all its parts. */
  readonly files: readonly string[];
  /**
   * True if the cluster's members were inferred from the events, because neither the log map nor
   * the log files list them.
   */
  readonly hasInferredMembers: boolean;
  /**
   * True if the log map declares `lossy: true`, meaning that lines may be missing anywhere in the
   * log files.
   */
  readonly isLossy: boolean;
  /** The limitations that the log map declares in its `blind` field. */
  readonly limits: readonly string[];
  /**
   * The kinds of event that the log map declares fully logged but that occur in none of the input's
   * traces.
   */
  readonly neverLogged: readonly string[];
  /** Records that matched the map but could not be read, grouped by a sentence that says why. */
  readonly unreadable: readonly { readonly reason: string; readonly count: number }[];
}

export const provenanceOf = (header: TraceHeader): MapProvenance | undefined =>
  (header as { readonly 'x-log'?: MapProvenance })['x-log'];

/**
 * Why a `lost` event is in a trace. A reader inserts one with `"x-gap": "unreadable"` for a record
 * that it cannot read, and one with `"x-gap": "join"` and `"count": 0` between two rotated files.
 */
export function gapCauseOf(event: TraceEvent): 'lost' | 'unreadable' | 'join' {
  const cause = (event as { readonly 'x-gap'?: unknown })['x-gap'];
  return cause === 'unreadable' || cause === 'join' ? cause : 'lost';
}
