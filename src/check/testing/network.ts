/** Schedules a simulated cluster: reorders, drops and duplicates messages, and crashes nodes. */

import { type LogEvent, type NodeId, NODES } from './log.js';
import type { Random } from './random.js';

export const MUTANTS = [
  'votes-below-promise',
  'promise-omits-vote',
  'restart-forgets',
  'leader-ignores-reports',
  'leader-skips-quorum',
  'decides-on-one-vote',
  'votes-for-unproposed',
] as const;
export type Mutant = (typeof MUTANTS)[number];

export interface RunOptions {
  readonly seed: number;
  readonly steps: number;
  readonly ballots: number;
  /** The number of slots in `multi`, or of entries in `whole-log`. */
  readonly slots: number;
  /**
   * Nodes log their writes to storage: a leader's own promise and vote before its messages, fetched
   * decisions, and entries taken from promises. `whole-log` ignores this option.
   */
  readonly logsWrites?: boolean;
  /** The bug to inject into every node, if any. */
  readonly mutant?: Mutant;
}

/** The steps that a node takes without receiving a message. */
export interface Protocol {
  startBallot(node: NodeId, ballot: number): void;
  /** Proposes the next value if the node leads a ballot. */
  propose(node: NodeId): void;
  /** Drops volatile state, and returns the fields of the `restart` event. */
  recover(node: NodeId): Partial<LogEvent>;
}

interface Message {
  readonly to: NodeId;
  readonly receive: () => void;
}

export class Network {
  readonly events: LogEvent[] = [];
  private readonly inFlight: Message[] = [];
  private readonly crashedNodes = new Set<NodeId>();

  constructor(private readonly random: Random) {}

  log(event: LogEvent): void {
    this.events.push(event);
  }

  send(to: NodeId, receive: () => void): void {
    this.inFlight.push({ to, receive });
  }

  /** Sends a message to all recipients. One copy is often dropped, so that quorums differ. */
  broadcast(receive: (node: NodeId) => void, recipients: readonly NodeId[] = NODES): void {
    const droppedRecipient = this.random.percentChance(40) ? this.random.pick(NODES) : undefined;
    for (const node of recipients)
      if (node !== droppedRecipient) this.send(node, () => receive(node));
  }

  isDown(node: NodeId): boolean {
    return this.crashedNodes.has(node);
  }

  crash(node: NodeId): void {
    this.crashedNodes.add(node);
    this.log({ at: node, kind: 'crash' });
  }

  run(protocol: Protocol, { steps, ballots }: RunOptions): void {
    const { random } = this;
    let ballot = 0;
    for (let step = 0; step < steps; step++) {
      const node = random.pick(NODES);
      const electionChance = ballot === 0 ? 100 : this.inFlight.length === 0 ? 25 : 2;
      if (this.crashedNodes.has(node) && random.percentChance(60)) {
        this.crashedNodes.delete(node);
        this.log({ at: node, kind: 'restart', ...protocol.recover(node) });
      } else if (this.crashedNodes.has(node)) this.deliver();
      else if (ballot < ballots && random.percentChance(electionChance))
        protocol.startBallot(node, ++ballot);
      else if (this.inFlight.length > 0 && random.percentChance(2)) this.crash(node);
      else if (this.inFlight.length === 0 || random.percentChance(25)) protocol.propose(node);
      else this.deliver();
    }
  }

  private deliver(): void {
    const index = this.random.intBelow(this.inFlight.length);
    const message = this.inFlight[index];
    if (message === undefined || this.crashedNodes.has(message.to)) return;
    const isDuplicated = this.random.percentChance(10);
    if (!isDuplicated) this.inFlight.splice(index, 1);
    message.receive();
  }
}
