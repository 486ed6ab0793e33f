/**
 * The base class of test nodes that combine leader, acceptor and learner. A node handles one input
 * at a time, and saves its state before it emits the resulting messages and trace events.
 */

import type { StateStore } from '../../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, LocalNode } from '../../../src/drive/adapter/module/node.js';
import type {
  InitCommand,
  NodeEvent,
  NodeTimer,
  SentMessage,
} from '../../../src/trace/wire/wire.js';

export abstract class BaseNode<Message, Disk extends object> implements LocalNode {
  private effects: { out: SentMessage[]; events: NodeEvent[]; timers: NodeTimer[] } = {
    out: [],
    events: [],
    timers: [],
  };

  constructor(
    protected readonly init: InitCommand,
    private readonly store: StateStore,
  ) {}

  abstract propose(value: unknown): Effects;

  protected abstract receive(message: Message, from: string): void;

  /** Returns the state that must survive a crash. */
  protected abstract durableState(): Disk;

  deliver(message: unknown, from: string): Effects {
    return this.runStep(() => this.receive(message as Message, from));
  }

  /** Returns the state saved before a crash, or undefined on the first start. */
  protected loadSavedState(): Disk | undefined {
    return this.store.load(this.init.dir) as Disk | undefined;
  }

  protected runStep(stepBody: () => void): Effects {
    this.effects = { out: [], events: [], timers: [] };
    stepBody();
    this.store.save(this.init.dir, this.durableState());
    return this.effects;
  }

  protected get nodeIndex(): number {
    return this.init.nodes.indexOf(this.init.node);
  }

  protected get majority(): number {
    return Math.floor(this.init.nodes.length / 2) + 1;
  }

  /**
   * Returns a ballot that this node owns, above all given ballots. Ballots are assigned
   * round-robin.
   */
  protected ballotAbove(...ballots: readonly number[]): number {
    const { length } = this.init.nodes;
    return (Math.floor(Math.max(...ballots) / length) + 1) * length + this.nodeIndex;
  }

  /**
   * Sets the timer for starting another ballot. The default delay differs between nodes, so that
   * they do not keep preempting each other.
   */
  protected retryAfter(delay = 100 + 10 * this.nodeIndex): void {
    this.setTimer('retry', delay);
  }

  /** Sets a timer, or resets it if it is pending. */
  protected setTimer(id: string, delayMs: number): void {
    this.effects.timers = [
      ...this.effects.timers.filter((timer) => timer.id !== id),
      { id, after: delayMs },
    ];
  }

  protected logEvent(event: NodeEvent): void {
    this.effects.events.push(event);
  }

  protected send(to: string, message: Message): void {
    this.effects.out.push({ to, message });
  }

  protected broadcast(message: Message): void {
    for (const node of this.init.nodes) this.send(node, message);
  }
}
