/** The evidence behind a verdict, as reports and JSON output show it. See spec/evidence.md. */

/**
 * How far the input is trusted to be complete.
 * - `log`: written by someone else, so it may start late, end early or lack a node.
 * - `harness`: recorded by `drive` or `createChecker`, which see the whole run.
 * - `strict`: the user asserts (`--strict`) that every non-client event was logged.
 */
export type Trust = 'log' | 'harness' | 'strict';

/** Why a node's events are interrupted: a `lost` event, a record that could not be read, or a join between rotated files. */
export type GapCause = 'lost' | 'unreadable' | 'join';

/** A part of the run that the input does not show, and that could hold events. */
export type BlindSpot =
  /** The node's log may start after the node did. `beginning` is its first slot, register ballot or log length. */
  | { readonly kind: 'open-start'; readonly node: string; readonly beginning?: string }
  /** The node's log may end before the other logs do. */
  | { readonly kind: 'open-end'; readonly node: string }
  /** The node's log is interrupted `count` times. */
  | {
      readonly kind: 'gap';
      readonly node: string;
      readonly cause: GapCause;
      readonly count: number;
    }
  /** A member of the cluster has no events in the input. */
  | { readonly kind: 'absent-member'; readonly node: string }
  /** The members were inferred from the logs, so the cluster may have one more. */
  | { readonly kind: 'unknown-member' }
  /** The kind is declared complete, but the input has no event of that kind. */
  | { readonly kind: 'never-logged'; readonly eventKind: string }
  /** The map declares that lines may be sampled or dropped anywhere. */
  | { readonly kind: 'lossy' }
  /** These kinds are not declared complete. Their events are inferred, which only reduces coverage. */
  | { readonly kind: 'inferred-events'; readonly eventKinds: readonly string[] };

/** An assumption that the check made without proof. */
export type Assumption =
  /** Values are logged as sizes, and values of equal size were taken to be equal. */
  | { readonly kind: 'equal-sizes' }
  /**
   * `events` counts the events that omit a value or a promise's report. `hasUnknownValues` is true
   * if no event gives some ballot's value.
   */
  | { readonly kind: 'omitted-fields'; readonly events: number; readonly hasUnknownValues: boolean }
  /** The cluster was taken to consist of the nodes that the logs mention. */
  | { readonly kind: 'inferred-members'; readonly nodes: readonly string[] }
  /** The logs start in mid-run, so the missing prerequisites of early events were taken to precede them. */
  | {
      readonly kind: 'excused-start';
      /** Slots (or register ballots, or log entries) below this one could not be fully checked. Absent if only phase 1 is missing. */
      readonly since?: string;
      /** Whether phase 1 of a ballot that was already running is missing. */
      readonly lacksPhase1: boolean;
    }
  /** The header's `since` excludes `slots` lower slots. */
  | { readonly kind: 'since'; readonly since: string; readonly slots: number }
  /** The lines were not in causal order, and were checked in an order that keeps each node's own. */
  | { readonly kind: 'reordered'; readonly nodes: readonly string[] }
  /** A limit that the map states under `blind`. The text is the map author's. */
  | { readonly kind: 'map-limit'; readonly text: string };

/** An event whose prerequisite is not in the input but may be in a blind spot. */
export interface UnresolvedPrerequisite {
  readonly kind: 'unresolved';
  /** The rule that the event violates if the prerequisite never happened. */
  readonly rule: string;
  /** The event's place: a line of `CheckResult.trace`, like `Finding.line`. */
  readonly line: number;
  readonly at: string | undefined;
  readonly slot?: number;
  /** The kinds of event that are missing. */
  readonly needs: readonly string[];
  readonly expected: string;
  readonly got: string;
  /** The blind spots that can hold the prerequisite. */
  readonly blindSpots: readonly BlindSpot[];
  /** How many slots or events are unresolved in this way. This entry describes the first. */
  readonly count: number;
}

/** A reason why the evidence is insufficient. Any gap rules out `conforms` and `deviates`. */
export type EvidenceGap =
  | UnresolvedPrerequisite
  /** `lost` events declare `count` missing lines. */
  | { readonly kind: 'lost-events'; readonly count: number }
  /** `count` records look like events but could not be read. `reasons` are sentences from the reader. */
  | {
      readonly kind: 'unreadable-records';
      readonly count: number;
      readonly reasons: readonly string[];
    }
  /** The map declares these kinds complete, and the whole input has none. */
  | { readonly kind: 'never-logged'; readonly eventKinds: readonly string[] }
  /** A slot is chosen in one ballot and proposed in a later one, and their values are not logged. */
  | { readonly kind: 'values-not-comparable'; readonly slot?: number }
  /** The open start excuses at least as many slots as were checked. */
  | { readonly kind: 'mostly-excused'; readonly excused: number; readonly checked: number }
  /** A trace with fast ballots lacks these kinds, so only its decisions were compared. */
  | { readonly kind: 'decisions-only'; readonly eventKinds: readonly string[] }
  /** The search for hidden events ran out of steps; see `CheckResult.explanation`. */
  | { readonly kind: 'search-limit' }
  /** `count` slots need a search for hidden events, which could not be run. */
  | { readonly kind: 'unsearched-slots'; readonly count: number }
  /** `count` suspicious slots were not examined, because there were too many. */
  | { readonly kind: 'unexamined-slots'; readonly count: number }
  /** `count` events concern slots that every acceptor had already trimmed. */
  | { readonly kind: 'trimmed-slots'; readonly count: number }
  /** No interleaving of the nodes' events is valid, although no single slot violates a rule; see `CheckResult.unexplained`. */
  | { readonly kind: 'no-valid-order' }
  /** The lines are not in causal order, and another order was not enough to check them; see `CheckResult.clocks`. */
  | { readonly kind: 'clock-skew' }

  /** The linearizability check of client operations reached its limit. */
  | { readonly kind: 'linearizability-limit' };

export interface Evidence {
  readonly trust: Trust;
  /** The files that the events came from. For mapped input, these are the original log files. */
  readonly files: readonly string[];
  /** The name of the map, if the input was read through one. */
  readonly map?: string;
  readonly blindSpots: readonly BlindSpot[];
  readonly assumptions: readonly Assumption[];
  readonly gaps: readonly EvidenceGap[];
}
