/** The input and the result of checking a trace against a node model. */

import type { ClusterState } from '../../../model/nodes/exchanges.js';
import type { NodeAction } from '../../../model/nodes/types.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { ProtocolRun } from '../../engine/general/types.js';

/** One line of a trace. It has exactly one of `from`, `to`, `restart`, `state` and `step`. */
export interface ModelLine {
  readonly from?: string;
  readonly to?: string | readonly string[];
  readonly message?: unknown;
  /** With `from`: the message has reached the node's inbox, but has not been handled. */
  readonly queued?: boolean;
  readonly restart?: true;
  readonly state?: unknown;
  readonly step?: string;
}

export interface ModelEvent {
  readonly file: string;
  readonly line: number;
  readonly node: string;
  readonly data: ModelLine;
}

/** What a file declares about each node that has lines in it. */
export interface ModelDeclarations {
  /** The node ran before its first line. It is followed from its first `state` line. */
  readonly lateStart?: boolean;
  /** The node sent nothing after its last line. */
  readonly complete?: boolean;
  /** The node may restart without a `restart` line. */
  readonly unloggedRestarts?: boolean;
  /** The steps that the node never takes without a `step` line. */
  readonly loggedSteps?: readonly string[];
}

export interface ModelSource extends ModelDeclarations {
  /** The node of all events, if known. The file is then read only as that node advances. */
  readonly node?: string | undefined;
  readonly batches: AsyncIterable<readonly ModelEvent[]> | Iterable<readonly ModelEvent[]>;
}

export interface ModelCheckOptions {
  /** The greatest number of local states that one node may be in. Default: 2,000. */
  readonly maxCandidates?: number | undefined;
}

export interface ModelSend {
  readonly to: string;
  readonly message: unknown;
}

/** `path` is like `message.vote.ballot`, `state.log[2]` or `to`. An absent field is `undefined`. */
export interface FieldDifference {
  readonly path: string;
  readonly expected: unknown;
  readonly actual: unknown;
  /** Present if the two are arrays that differ only in order. */
  readonly isReordered?: true;
}

export interface ModelMismatch {
  readonly kind:
    | 'unexpected-send'
    | 'missing-send'
    | 'wrong-state'
    | 'disabled-step'
    | 'unexpected-restart'
    | 'never-sent'
    | 'out-of-order';
  readonly event: ModelEvent;
  /** The node's last receives, restarts and logged steps before `event`, oldest first. */
  readonly lastInputs: readonly ModelEvent[];
  /** The node's state in the model. Of `candidates` possible states, it fits the line best. */
  readonly state: unknown;
  readonly candidates: number;
  /** What the model would send or, for a refused delivery, the closest message in the network. */
  readonly expected: readonly ModelSend[];
  readonly difference?: FieldDifference | undefined;
  /** For a missing send, the most similar later one. `difference` then describes that line. */
  readonly similarSend?: ModelEvent | undefined;
  /** For an unexpected send, true if the node has steps that it need not log. */
  readonly hasUnloggedSteps?: boolean;
  /** For a refused delivery, true if the node has received this message before. */
  readonly isRepeat?: boolean;
}

/** A reason for `inconclusive`. `message` and `remedy` are sentences. */
export interface ModelGap {
  readonly kind:
    | 'nothing-exercised'
    | 'late-start'
    | 'too-many-candidates'
    | 'memory-limit'
    | 'endless-choice'
    | 'distant-choice'
    | 'ambiguous-sends'
    | 'overtaken-step'
    | 'unsent-messages'
    | 'unknown-inbox'
    | 'unlogged-sender';
  readonly event?: ModelEvent;
  readonly message: string;
  readonly remedy: string;
}

/** Counts for one group of nodes. Messages are counted by type, and every step is listed. */
export interface GroupCoverage {
  readonly group: string;
  readonly steps: Readonly<Record<string, number>>;
  readonly received: Readonly<Record<string, number>>;
  readonly sent: Readonly<Record<string, number>>;
  readonly restarts: number;
}

export interface ModelCheckResult {
  readonly verdict: Verdict;
  /** The number of lines read. Reading stops soon after a mismatch or violation. */
  readonly events: number;
  /** The number of the model's steps in the causal order that was checked. */
  readonly steps: number;
  readonly peakCandidates: number;
  /** Present if the verdict is `deviates`. */
  readonly mismatch?: ModelMismatch;
  /** Present if the verdict is `unsafe`. */
  readonly violation?: { readonly invariant: string; readonly event: ModelEvent };
  readonly gaps: readonly ModelGap[];
  /** The last steps up to a mismatch or violation, with the line of each. */
  readonly run?: ProtocolRun<ClusterState, NodeAction<unknown>> & {
    readonly omittedSteps: number;
    readonly events: readonly ModelEvent[];
  };
  readonly coverage: readonly GroupCoverage[];
  /**
   * For each invariant, the number of steps after which it was evaluated, and the first line at which
   * it was left out, because it reads long inboxes or the state of a node whose lines have ended.
   */
  readonly invariants: readonly {
    readonly name: string;
    readonly evaluations: number;
    readonly firstSkippedAt?: ModelEvent | undefined;
  }[];
  /** The line from which the global state was unknown, so that invariants saw only the logged nodes. */
  readonly invariantsStoppedAt?: ModelEvent | undefined;
  readonly unloggedNodes: readonly string[];
  /** The receives that were taken on trust, because the send may lie outside the sender's lines. */
  readonly unconfirmed: { readonly count: number; readonly first?: ModelEvent | undefined };
}
