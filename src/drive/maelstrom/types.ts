/**
 * The options and the result of a test of Maelstrom nodes. The result is plain JSON. A time named
 * `...Ms` counts milliseconds from the start of the whole run, unless it is a duration.
 */

import type { Limits } from '../../check/evidence/limits.js';
import type { StderrTraceSummary } from './stderr-trace.js';

export type MaelstromFaultKind =
  | 'isolate'
  | 'mute'
  | 'deafen'
  | 'split'
  | 'cut-links'
  | 'pause'
  | 'loss'
  | 'delay'
  | 'stale-messages'
  | 'leader-churn'
  | 'duplicate'
  | 'crash';

export interface MaelstromOptions {
  /** Fixes the fault plan and the clients' choices, but not the nodes' own timing. */
  readonly seed?: number | undefined;
  /** The size of every cluster. By default, one round has three nodes and one has five. */
  readonly nodeCount?: number | undefined;
  /** The duration of all rounds together, in seconds. */
  readonly timeLimit?: number | undefined;
  /** The approximate number of requests per second, from all clients together. */
  readonly rate?: number | undefined;
  /** The most requests that await a reply at once: a number, or a multiple of the nodes (`2n`). */
  readonly concurrency?: number | string | undefined;
  /** The number of keys in use at once. By default, it alternates between few and many. */
  readonly keyCount?: number | undefined;
  /** The delay of each message between nodes when no fault is active, in milliseconds. */
  readonly latency?: number | undefined;
  /**
   * Fault kinds with commas: `isolate,pause` for only these, `+duplicate,+crash` to add to the
   * defaults, `-pause` to remove from them, or `none`. `partition` stands for Maelstrom's nemesis.
   */
  readonly faults?: string | undefined;
  /** How long a client waits for a reply, in milliseconds. */
  readonly timeoutMs?: number | undefined;
  /** How long a node may take to answer `init`, in milliseconds. */
  readonly startTimeoutMs?: number | undefined;
  /** The folder for the saved files. The default is a new folder in the system's temp folder. */
  readonly out?: string | undefined;
  readonly limits?: Limits | undefined;
  /** Called about once a second. */
  readonly onProgress?: ((progress: MaelstromProgress) => void) | undefined;
  /** Receives the result so far after each round, once there is a violation. */
  readonly onFindings?: (result: MaelstromResult) => void;
  /** Wraps the writes to the history and the creation of stderr files. By default, a failure ends the run. */
  readonly guardWrite?: (file: string, write: () => void) => void;
}

export interface MaelstromProgress {
  readonly elapsedMs: number;
  readonly timeLimitMs: number;
  /** Counts from 1. */
  readonly round: number;
  readonly nodeCount: number;
  readonly activeFault: MaelstromFaultKind | null;
  readonly counts: OperationCounts;
}

/** Every finished operation is in exactly one count. */
export interface OperationCounts {
  /** Answered with `read_ok`, `write_ok` or `cas_ok`, or a read answered with error 20. */
  readonly succeeded: number;
  /** Answered with a definite error. */
  readonly failed: number;
  /** Not answered in time. */
  readonly timedOut: number;
  /** Answered with an indefinite error, or with a reply that does not fit the request. */
  readonly indefinite: number;
}

export interface MaelstromOperation {
  /** The line of the invocation in the history file. */
  readonly line: number;
  /** The line of the completion in the history file. Null while the operation is pending. */
  readonly endLine: number | null;
  /** The `src` and the `msg_id` of the request. */
  readonly client: string;
  readonly messageId: number;
  /** The node that received the request. */
  readonly node: string;
  readonly type: 'read' | 'write' | 'cas';
  readonly key: number;
  /** The value that a write or cas writes, or that a read returned. Null means a missing key. */
  readonly value: unknown;
  /** The value that a cas expects. */
  readonly from?: number;
  /** As in Jepsen: `fail` did not take effect, and `info` may take effect at any later time. */
  readonly outcome: 'ok' | 'fail' | 'info';
  /** The reply's error. Absent after a timeout. */
  readonly error?: { readonly code: number; readonly text?: string };
  readonly startMs: number;
  readonly endMs: number | null;
}

export interface MaelstromFault {
  readonly kind: MaelstromFaultKind;
  /** The nodes at which the fault is aimed. Empty if it affects all links alike. */
  readonly nodes: readonly string[];
  /** A phrase such as `n1 is cut off from n0, n2`. */
  readonly description: string;
  readonly startMs: number;
  /** Null if the run stopped while the fault was active. */
  readonly endMs: number | null;
  /** The operations that began while the fault was active. */
  readonly during: OperationCounts;
  /** The operations that began after the fault healed and before the next fault or round. */
  readonly afterHealing: OperationCounts;
}

/** One fresh cluster. */
export interface MaelstromRound {
  /** Counts from 1. */
  readonly round: number;
  readonly nodes: readonly string[];
  readonly startMs: number;
  readonly endMs: number;
  readonly counts: OperationCounts;
  readonly beforeFaults: OperationCounts;
  readonly faults: readonly MaelstromFault[];
  /** True if operations succeeded before the round's first fault, and none after it healed. */
  readonly servedOnlyBeforeFaults: boolean;
  /** The stderr file of each node. */
  readonly stderrFiles: Readonly<Record<string, string>>;
}

export interface MaelstromMessage {
  readonly timeMs: number;
  /** The process or client that sent the message, whatever its `src` says. */
  readonly from: string;
  readonly to: string;
  /** What the network did with the message, such as `delivered` or `dropped`. */
  readonly fate: string;
  /** The message as JSON text, shortened if it is long. */
  readonly text: string;
  /** The time in transit. Set only on the late messages that may have caused the violation. */
  readonly delayMs?: number;
  /** Set only on the phase 1 replies that may have caused the violation. */
  readonly phase1Reply?: true;
}

export interface MaelstromViolation {
  readonly round: number;
  readonly key: number;
  /** The few operations that no order explains. The last is the first impossible reply. */
  readonly operations: readonly MaelstromOperation[];
  /** The other operations on the key in that period, by invocation, for a timeline. */
  readonly otherOperations: readonly MaelstromOperation[];
  /** The faults that were active during these operations, or else the last one before them. */
  readonly faults: readonly MaelstromFault[];
  /** The requests and replies of `operations` and the messages around them, in time order. */
  readonly messages: readonly MaelstromMessage[];
}

/** Replies that were not judged, because Maelstrom's clients would not accept them either. */
export interface IrregularReplies {
  /** Replies to a request that had timed out or was answered already. */
  readonly lateOrRepeated: number;
  /** Replies whose type does not fit the request. The operation counts as indefinite. */
  readonly malformed: number;
  readonly firstMalformed?: string;
}

export interface MaelstromResult {
  readonly subject: 'maelstrom';
  readonly command: readonly string[];
  readonly seed: number;
  /** False if the successful operations prove nothing, and no violation was found. */
  readonly tested: boolean;
  /** Why the verdict is `inconclusive`, as sentences that say what to do next. */
  readonly gaps: readonly string[];
  /** What a reader must know about any verdict, such as a type of request that never succeeded. */
  readonly caveats: readonly string[];
  readonly durationMs: number;
  readonly faultKinds: readonly MaelstromFaultKind[];
  readonly counts: OperationCounts;
  readonly keysChecked: number;
  readonly messageCount: number;
  readonly irregularReplies: IrregularReplies;
  readonly rounds: readonly MaelstromRound[];
  readonly violation: MaelstromViolation | null;
  /** The check of the paxos-trace events on the nodes' stderr. Absent if there were none. */
  readonly traces?: StderrTraceSummary;
  readonly files: {
    readonly folder: string;
    /** All rounds in Jepsen's EDN format. No two rounds share a key. */
    readonly history: string;
    readonly messages: string;
  };
}
