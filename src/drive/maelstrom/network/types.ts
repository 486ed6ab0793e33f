/**
 * The interface of a network of Maelstrom nodes: the node processes, the router between them and
 * the built-in services. It knows nothing of workloads or fault plans. `createNetwork` (network.ts)
 * implements it, and `MessageLog` (message-log.ts) stores its messages.
 */

import type { DriverError } from '../../adapter/error.js';

/** A parsed message body. Integers above 2^53 are rounded here, but not in the relayed text. */
export type MessageBody = Readonly<Record<string, unknown>>;

export interface Message {
  /**
   * The node, client or service that really sent the message. It differs from `src` if a node
   * forwards a request under the client's name.
   */
  readonly from: string;
  readonly src: string;
  readonly dest: string;
  readonly body: MessageBody;
  /** The body exactly as it was sent. */
  readonly bodyText: string;
  /** The line as it was sent, without its line ending. */
  readonly text: string;
  readonly sentAtMs: number;
}

/** A delay in milliseconds (0 delivers at once), `drop`, or `hold` until `releaseHeld`. */
export type LinkDecision = number | 'drop' | 'hold';

/**
 * Decides what happens to a message from one node to another, when it is sent. A list of decisions
 * duplicates the message. Messages from a node to itself, and those to or from a client or a
 * service, are always delivered at once.
 */
export type LinkPolicy = (message: Message) => LinkDecision | readonly LinkDecision[];

/**
 * What happened to a message. A `held` message has a second event when it is released.
 *
 * - `delivered`: queued for the destination's stdin, or handled by a client or service
 * - `dropped`, `held`: by the link policy
 * - `node-down`: the destination had been killed
 * - `overflow`: lost because the destination does not read, or too many messages are in flight
 * - `unknown-destination`: no node, client or service has this name
 * - `unexpected-reply`: no client call was waiting for it, so it is late, repeated or misnumbered
 * - `unsupported`: the service does not know the request's type and, as in Maelstrom, ignores it
 */
export type MessageFate =
  | 'delivered'
  | 'dropped'
  | 'held'
  | 'node-down'
  | 'overflow'
  | 'unknown-destination'
  | 'unexpected-reply'
  | 'unsupported';

export interface MessageEvent {
  readonly message: Message;
  readonly fate: MessageFate;
  /** When the message met this fate. */
  readonly atMs: number;
}

/** A message event as the message log keeps it in memory. It is plain JSON. */
export interface LoggedMessage {
  readonly sentAtMs: number;
  readonly atMs: number;
  readonly from: string;
  readonly dest: string;
  readonly fate: MessageFate;
  /** The body's `type`, if it is a string. */
  readonly type?: string;
  /** The body as it was sent. A long body is cut and ends in an ellipsis. */
  readonly body: string;
}

export interface NetworkOptions {
  /** The node's program and its arguments. */
  readonly command: readonly string[];
  /** The nodes are named n0, n1 and so on. */
  readonly nodeCount: number;
  /** Seeds the random choices of the `seq-kv` and `lww-kv` services. */
  readonly seed: number;
  /** The clock for all times in messages and events. Default: `performance.now`. */
  readonly nowMs?: () => number;
  /** How long a node may take to answer `init`. Default: 10000, as in Maelstrom. */
  readonly initTimeoutMs?: number | undefined;
  /** Default: deliver every message at once. */
  readonly linkPolicy?: LinkPolicy;
  /** Called once a message has met its fate. Pass the event to `MessageLog.record`. */
  readonly onMessage?: (event: MessageEvent) => void;
  /** Called for each line that a node writes to stderr. */
  readonly onStderrLine?: (node: string, line: string) => void;
  /** Each node's stderr is written to `NODE.log` in this folder, after a line that marks the file. */
  readonly stderrFolder?: string | undefined;
  /** Wraps the creation of each such file. By default, a failure ends the run. */
  readonly guardWrite?: ((file: string, write: () => void) => void) | undefined;
  /** Overrides for the limits in limits.ts. */
  readonly limits?: Partial<NetworkLimits>;
}

export interface NetworkLimits {
  /** A longer line on stdout or stderr stops the run. */
  readonly lineBytes: number;
  /** More output in one period stops the run: on all nodes' stdout, or on one node's stderr. */
  readonly outputLinesPerPeriod: number;
  readonly outputBytesPerPeriod: number;
  readonly floodPeriodMs: number;
  /** Messages for a node are lost while this much of its input is unread. */
  readonly unreadBytes: number;
  /** Delayed and held messages are lost while this much is in flight. */
  readonly inFlightBytes: number;
  /** A node that makes the services store more stops the run. */
  readonly serviceBytes: number;
  /** A node's stderr file ends with a note at this size. */
  readonly stderrFileBytes: number;
}

export interface Network {
  readonly nodeIds: readonly string[];
  /**
   * Resolves, and never rejects, when a node exits, floods its output or prints something that is
   * not a message. The network then routes nothing more, and all calls end without a reply.
   */
  readonly failed: Promise<DriverError>;
  /** The error of `failed`, once there is one. */
  readonly failure: DriverError | undefined;
  /** Starts the nodes and waits for every `init_ok`. Throws DriverError. Always call `close`. */
  start(): Promise<void>;
  /**
   * Sends a request from `client` (c1, c2 and so on; c0 sends `init`) with the client's next
   * `msg_id`. Resolves to the first reply from any node, whatever its type, or to undefined after
   * the timeout, a failure or `close`. Never rejects.
   */
  call(
    client: string,
    node: string,
    body: MessageBody,
    timeoutMs: number,
  ): Promise<Message | undefined>;
  /** Delivers the held messages now, without asking the link policy. Returns their number. */
  releaseHeld(order: 'oldest-first' | 'newest-first'): number;
  /** Suspends the node's processes with SIGSTOP. Its messages queue up. */
  pause(node: string): void;
  resume(node: string): void;
  /** Kills the node's processes with SIGKILL. Its messages are lost until `restart`. */
  kill(node: string): Promise<void>;
  /** Starts a killed node and waits for its `init_ok`. Never rejects: see `failed`. */
  restart(node: string): Promise<void>;
  /** Ends all processes, timers and calls. Safe to call repeatedly. It can still set `failure`. */
  close(): Promise<void>;
}
