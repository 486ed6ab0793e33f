/** What the probes have learned of the nodes. */

import type { TraceHeader } from '../../../trace/wire/wire.js';
import type { TimerRoles } from '../timers/timer-roles.js';

export interface NodeTraits {
  /** If true, a liveness phase also waits for every replica. */
  readonly catchesUp: boolean;
  /** The members that learned nothing in a run without faults, and so need not catch up. */
  readonly witnesses?: readonly string[];
  /** For the header of each trace, if values contain the clients' commands and `hello` does not say. */
  readonly verbatim?: TraceHeader['verbatim'];
  /** Set if nothing compares the decided values with the clients' commands. */
  readonly hidesValues?: true;
  /** Set once a run has been judged without one of these traits, which its settings change. */
  readonly variesWithSettings?: true;
  /** Set if the nodes report no ballot or vote, so that a bug shows only in a disagreement. */
  readonly reportsOnlyOutcomes?: true;
  /** With the capability `mayStoreNothing`, the files that the nodes write. */
  readonly writtenFiles?: readonly string[];
  /** Set if a program's nodes talk to each other before any request. */
  readonly joining?: Joining;
  /** The calm start that the largest cluster of the search has been seen to need. */
  readonly maxCalmMs?: number;
  readonly elections?: ElectionStyle;
  readonly timers: TimerRoles;
  readonly pace?: Pace;
}

export interface Joining {
  /** Nodes may join one after another, so a larger cluster gets a longer calm start. */
  readonly calmMsPerNode: number;
  /** The error of which a node dies if it cannot join. Runs with early faults then excuse errors. */
  readonly fatalError?: string;
}

export interface Pace {
  /** A request takes this many times the usual steps. */
  readonly slowness: number;
  /** True if requests are decided without a broadcast. A node then waits for each reply, or for its call to time out. */
  readonly callsOneByOne: boolean;
  /** Set if a node asks its peers twice to decide each of its requests, as it does without a stable leader. */
  readonly broadcastsTwice?: true;
  /** Set if a node that has a majority's replies goes on only after a timeout, as when it waits for all. */
  readonly needsTimeouts?: true;
  /** Set if only some nodes can win the first election, as when a view's number names its primary. */
  readonly leadsInTurn?: true;
}

export interface ElectionStyle {
  /** An election is won after this many waves that cause a broadcast. Pre-vote makes it two. */
  readonly broadcastsToWin: number;
  /** True if a new leader stays silent until it has a request. */
  readonly needsRequest: boolean;
}
