/**
 * Facts that a reader knows about its input and passes to the checker. They travel in `x-` fields
 * of the trace, which the format allows anywhere, so that they also reach worker threads.
 */
import type { TraceEvent, TraceHeader } from './wire/wire.js';

/** The `x-log` field of the header of a trace that a map produced. */
export interface MapProvenance {
  /** The map's name. */
  readonly map: string;
  /** The log files that were read for this run, in all its parts. */
  readonly files: readonly string[];
  /** True if neither the map nor a captured member list names the members. */
  readonly hasInferredMembers: boolean;
  /** True if the map declares `lossy: true`. */
  readonly isLossy: boolean;
  /** The map's `blind` list. */
  readonly limits: readonly string[];
  /** Kinds that the map declares complete and that occur nowhere in the input, under any key. */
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
