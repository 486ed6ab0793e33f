/** The types of a model that is written as nodes and messages. See `nodeProtocol`. */

import type { ProtocolProperty } from '../protocol.js';

/** A message for one node, or for each of several nodes. */
export interface NodeSend<M> {
  readonly to: string | readonly string[];
  readonly message: M;
}

/** The effect of one atomic step of a node. */
export interface NodeOutcome<L, M> {
  /** The node's new local state. Default: unchanged. */
  readonly state?: L;
  readonly send?: NodeSend<M> | readonly NodeSend<M>[];
}

/**
 * The result of a handler: one outcome, a list of alternatives that are all explored, or
 * `undefined` if the step is not enabled.
 */
export type NodeOutcomes<L, M> = NodeOutcome<L, M> | readonly NodeOutcome<L, M>[] | undefined;

export interface NodeEnvelope<M> {
  readonly from: string;
  readonly message: M;
}

/** What every handler is given. */
export interface NodeContext<M = unknown> {
  readonly self: string;
  /**
   * Tests `amount <= limit` for a limit that only keeps the search finite, as in
   * `if (!within(ballot, 3)) return;`. An implementation need not have the limit, and paxcheck
   * raises it where it looks beyond the search.
   */
  readonly within: (amount: number, limit: number) => boolean;
  /**
   * Lists the values of a free choice, such as a ballot or a client's command. A search tries
   * `domain`. A trace check also tries the first value that `read` finds in the messages that the
   * node sends next, so the handler must still refuse a value that the protocol forbids.
   */
  readonly choose: <T>(
    domain: readonly T[] | (() => readonly T[]),
    read: (message: M, to: string) => T | undefined,
  ) => readonly T[];
}

/**
 * Nodes that run the same code, with local states of type `L` and messages of type `M`. Both are
 * plain data. A handler must depend only on its arguments, and must not modify them.
 *
 * If the handlers call `within` or `choose`, pass `NodeContext<M>` as `Context`. The default leaves
 * them out, so that code that calls a handler directly need not supply them.
 */
export interface NodeGroup<L, M, Context = Pick<NodeContext, 'self'>> {
  /** The names of the nodes, unique in the whole model. */
  readonly names: readonly string[];
  readonly initial: L;
  /** Handles a message. If the result is `undefined`, the node ignores the message. */
  readonly receive?: (
    state: L,
    message: M,
    context: Context & { readonly from: string },
  ) => NodeOutcomes<L, M>;
  /**
   * The steps that a node may take at any time, such as timeouts, by name. `inbox` holds the
   * messages that the network has for the node.
   */
  readonly steps?: Readonly<
    Record<
      string,
      (
        state: L,
        context: Context & { readonly inbox: readonly NodeEnvelope<M>[] },
      ) => NodeOutcomes<L, M>
    >
  >;
  /** Returns the local state after a crash and restart. Without it, these nodes never crash. */
  readonly restart?: (state: L, context: Context) => L;
  /**
   * Declares the nodes interchangeable, for symmetry reduction. Exchanging two nodes renames every
   * string and object key that equals one of their names.
   */
  readonly symmetric?: boolean;
}

/**
 * `persistent`: as in TLA+ specifications, a message stays in the inbox forever, so it can arrive
 * late, repeatedly or never. Otherwise delivery consumes a message, and each pair of nodes has a
 * reliable FIFO channel, except for the faults that are switched on.
 */
export type NodeNetwork =
  | 'persistent'
  | { readonly loss?: boolean; readonly duplication?: boolean; readonly reordering?: boolean };

/** A global state. `Locals` maps the name of each group to the type of its local states. */
export interface NodeState<Locals, M> {
  /** The local states, by group and then by node name. */
  readonly nodes: { readonly [G in keyof Locals]: Readonly<Record<string, Locals[G]>> };
  /** The messages that the network has for each node, sorted by sender. */
  readonly inboxes: Readonly<Record<string, readonly NodeEnvelope<M>[]>>;
  /** The number of crashes so far. */
  readonly crashes: number;
}

/** A `duplicate` is a `receive` that leaves a copy of the message in a consuming network. */
export type NodeAction<M> = {
  readonly node: string;
  readonly sent: readonly { readonly to: readonly string[]; readonly message: M }[];
} & (
  | { readonly kind: 'step'; readonly name: string }
  | ({ readonly kind: 'receive' | 'duplicate' | 'lose' } & NodeEnvelope<M>)
  | { readonly kind: 'crash' }
);

/** Lets TypeScript infer the message type, which it does not infer through a mapped type. */
type ReceiversOf<M> = Readonly<
  Record<
    string,
    {
      readonly names: readonly string[];
      readonly receive?: (state: never, message: M, context: never) => unknown;
      // Without these, a group that is written inline would have excess properties.
      readonly initial?: unknown;
      readonly steps?: unknown;
      readonly restart?: unknown;
      readonly symmetric?: unknown;
    }
  >
>;

export interface NodeModel<Locals, M, Context = Pick<NodeContext, 'self'>> {
  readonly nodes: {
    readonly [G in keyof Locals]: NodeGroup<Locals[G], M, Context>;
  } & ReceiversOf<M>;
  /** Default: `persistent`. */
  readonly network?: NodeNetwork;
  /** The greatest number of crashes in a run, over all nodes. Default: 0. */
  readonly crashes?: number;
  readonly properties: readonly ProtocolProperty<NodeState<Locals, M>, NodeAction<M>>[];
}
