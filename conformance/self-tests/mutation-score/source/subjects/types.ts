/** The interface of the implementations in this folder, which are mutated as whole files. */

export type Vote = { slot: number; ballot: number; value: string };

export type Prepare = { kind: 'prepare'; ballot: number };
export type Accept = { kind: 'accept' } & Vote;
export type Promised = { kind: 'promise'; ballot: number; votes: Vote[]; floor?: number };
export type Accepted = { kind: 'accepted' } & Vote;
export type Nack = { kind: 'nack'; ballot: number; of: 'prepare' | 'accept'; promised: number };
export type Chosen = { kind: 'chosen'; slot: number; value: string };
export type Message = Prepare | Accept | Promised | Accepted | Nack | Chosen;

/** `nodes` are the acceptors. Ballot b belongs to `leaders[(b - 1) % leaders.length]`. */
export type Membership = { node: string; nodes: readonly string[]; leaders: readonly string[] };

/** Stable storage. It holds only text, so that no object in memory survives a crash. */
export type Disk = Map<string, string>;

/** Each method returns the messages to send. A reply goes to the sender, and a request to all. */
export interface Process {
  propose(value: string): Message[];
  timeout(): Message[];
  deliver(message: Message, from: string): Message[];
}

/** Starts a process, or restarts it if the disk was used before. */
export type Start = (membership: Membership, disk: Disk) => Process;

/** The environment of a whole node. Its effects take place when the node's handler returns. */
export interface Host<NodeMessage, Saved> {
  readonly id: string;
  /** All nodes, in the same order everywhere. `peers` omits this node. */
  readonly nodes: readonly string[];
  readonly peers: readonly string[];
  readonly noop: string;
  send(to: string, message: NodeMessage): void;
  /** Sets or resets a timer, which fires once. An election timeout lasts several heartbeats. */
  setTimer(timer: Timer): void;
  /** Reports the decision at a 0-based index of the replicated log. */
  decide(index: number, value: string): void;
  /** Writes fields to stable storage. Arrays are copied, but their items must be immutable. */
  save(fields: Partial<Saved>): void;
  load(defaults: Saved): Saved;
}

export type Timer = 'election' | 'heartbeat';

export interface WholeNode<NodeMessage> {
  propose(value: string): void;
  deliver(message: NodeMessage, from: string): void;
  fire(timer: Timer): void;
}

/** Starts or restarts a whole node. */
export type StartNode = (host: Host<unknown, object>) => WholeNode<unknown>;
