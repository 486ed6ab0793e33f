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
