/** What every whole node here has in common: one step at a time, saved before any of it is told, and others to talk to. */
import type {
  InitCommand,
  NodeEvent,
  NodeTimer,
  SentMessage,
} from '../../../src/trace/wire/wire.js';
import type { StateStore } from '../../../src/drive/module/model-acceptor.js';
import type { Effects, LocalNode } from '../../../src/drive/module/node.js';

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

  /** What survives a crash. */
  protected abstract toKeep(): Disk;

  deliver(given: unknown, from: string): Effects {
    return this.doing(() => this.receive(given as Message, from));
  }

  /** What it kept before a crash; undefined if this is its first start. */
  protected kept(): Disk | undefined {
    return this.store.load(this.init.dir) as Disk | undefined;
  }

  protected doing(work: () => void): Effects {
    this.effects = { out: [], events: [], timers: [] };
    work();
    this.store.save(this.init.dir, this.toKeep());
    return this.effects;
  }

  protected get me(): number {
    return this.init.nodes.indexOf(this.init.node);
  }

  protected get majority(): number {
    return Math.floor(this.init.nodes.length / 2) + 1;
  }

  /** A ballot of its own above all of these: ballots of n nodes take turns. */
  protected ballotAbove(...others: readonly number[]): number {
    const { length } = this.init.nodes;
    return (Math.floor(Math.max(...others) / length) + 1) * length + this.me;
  }

  /** Time to open another ballot, unless this one decides first; not the same for all, or they would outbid each other. */
  protected retryAfter(after = 100 + 10 * this.me): void {
    this.effects.timers.push({ id: 'retry', after });
  }

  protected tell(event: NodeEvent): void {
    this.effects.events.push(event);
  }

  protected send(to: string, message: Message): void {
    this.effects.out.push({ to, message });
  }

  protected broadcast(message: Message): void {
    for (const node of this.init.nodes) this.send(node, message);
  }
}
