/** Stands for a store on UDP, without a layer's cost. Each operation takes one slot of a Paxos log. */

import type { NodeEvent, NodeTimer, SentMessage } from '../../../trace/wire/wire.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';

export interface StoreDesign {
  /** The bug: a vote does not raise the promise. */
  readonly keepsOldPromise?: true;
  /** An operation goes to the last node, and after each timeout to the one before. */
  readonly choosesLeader?: true;
  /** No message shows a value as text. */
  readonly encodesValues?: true;
}

interface Command {
  readonly client: string;
  readonly op: string;
  /** A read has none. */
  readonly value?: unknown;
}

interface Message {
  readonly type: 'request' | 'answer' | 'prepare' | 'promise' | 'accept' | 'accepted' | 'chosen';
  readonly slot?: number;
  readonly ballot?: number;
  /** The ballot of the vote that a promise reports. */
  readonly voted?: number;
  readonly command?: Command | undefined;
  readonly result?: unknown;
}

interface Acceptor {
  promised: number;
  voted: number;
  command?: Command | undefined;
}

interface Attempt {
  readonly slot: number;
  readonly ballot: number;
  readonly promises: Map<string, Message>;
  readonly voters: Set<string>;
}

const RETRY_MS = 100;
const CLIENT_TIMEOUT_MS = 1000;

const createEffects = (): { out: SentMessage[]; events: NodeEvent[]; timers: NodeTimer[] } => ({
  out: [],
  events: [],
  timers: [],
});

class Replica {
  private effects = createEffects();
  private readonly acceptors: Acceptor[] = [];
  private readonly log: Command[] = [];
  /** The requests that this node has yet to answer as their leader. */
  private readonly queue: Command[] = [];
  private attempt: Attempt | undefined;
  private round = 0;
  /** Its own clients' open operations, with the number of leaders that each has tried. */
  private readonly calls = new Map<string, { command: Command; tries: number }>();

  constructor(
    private readonly node: string,
    private readonly nodes: readonly string[],
    private readonly design: StoreDesign,
  ) {}

  propose(value: unknown, { op, does }: { op?: unknown; does?: string } = {}): Effects {
    if (does === 'compare-and-set') return { skip: { reason: 'it has only put and get' } };
    const command = { client: this.node, op: String(op), ...(does === 'write' && { value }) };
    this.calls.set(command.op, { command, tries: 0 });
    return this.fire(command.op);
  }

  fire(timer: string): Effects {
    const call = this.calls.get(timer);
    if (timer === 'retry') this.prepare();
    else if (call !== undefined) {
      const leader = this.nodes.at(-1 - (call.tries++ % this.nodes.length))!;
      const to = this.design.choosesLeader ? leader : this.node;
      this.send([to], { type: 'request', command: call.command });
      this.effects.timers.push({ id: timer, after: CLIENT_TIMEOUT_MS });
    }
    return this.takeEffects();
  }

  deliver({ datagram }: { datagram: { data: string } }, from: string): Effects {
    const text = atob(datagram.data);
    const message = JSON.parse(this.design.encodesValues ? atob(text) : text) as Message;
    const { type, command } = message;
    if (type === 'request') {
      if (this.queue.push(command!) === 1) this.prepare();
    } else if (type === 'answer') this.answer(command!, message.result);
    else if (type === 'prepare' || type === 'accept') this.vote(from, message);
    else if (type === 'chosen') this.learn(message);
    else this.count(from, message);
    return this.takeEffects();
  }

  private answer({ op, value }: Command, result: unknown): void {
    if (this.calls.delete(op))
      this.effects.events.push({
        kind: 'returned',
        op,
        ...(value === undefined && { value: result }),
      });
  }

  /** Answers the requests that are in the log, and starts a ballot for the next one. */
  private prepare(): void {
    this.attempt = undefined;
    for (let command = this.queue[0]; command !== undefined; command = this.queue[0]) {
      const applied = [...new Map(this.log.map((entry) => [entry.op, entry])).values()];
      const index = applied.findIndex(({ op }) => op === command.op);
      if (index < 0) break;
      const write = applied.slice(0, index).findLast(({ value }) => value !== undefined);
      this.send([command.client], { type: 'answer', command, result: write?.value ?? null });
      this.queue.shift();
    }
    if (this.queue.length === 0) return;
    const ballot = 10 * ++this.round + this.nodes.indexOf(this.node);
    const slot = this.log.length;
    this.attempt = { slot, ballot, promises: new Map(), voters: new Set() };
    this.send(this.nodes, { type: 'prepare', slot, ballot });
    this.effects.timers.push({ id: 'retry', after: RETRY_MS });
  }

  private vote(leader: string, { type, slot = 0, ballot = 0, command }: Message): void {
    const acceptor = (this.acceptors[slot] ??= { promised: 0, voted: 0 });
    if (ballot < acceptor.promised) return;
    if (type === 'prepare' || !this.design.keepsOldPromise) acceptor.promised = ballot;
    if (type === 'accept') Object.assign(acceptor, { voted: ballot, command });
    const reply = type === 'prepare' ? 'promise' : 'accepted';
    this.send([leader], {
      type: reply,
      slot,
      ballot,
      voted: acceptor.voted,
      command: acceptor.command,
    });
  }

  private count(from: string, message: Message): void {
    const { attempt, nodes } = this;
    if (attempt === undefined || message.ballot !== attempt.ballot) return;
    const { slot, ballot, promises, voters } = attempt;
    const majority = Math.floor(nodes.length / 2) + 1;
    if (message.type === 'accepted') {
      if (voters.add(from).size < majority) return;
      this.send(nodes, { ...message, type: 'chosen' });
      this.learn(message);
    } else if (!promises.has(from) && promises.set(from, message).size === majority) {
      const [latest] = [...promises.values()].sort((a, b) => b.voted! - a.voted!);
      this.send(nodes, { type: 'accept', slot, ballot, command: latest!.command ?? this.queue[0] });
    }
  }

  private learn({ slot, command }: Message): void {
    if (slot !== this.log.length) return;
    this.log.push(command!);
    this.prepare();
  }

  private send(recipients: readonly string[], message: Message): void {
    const text = JSON.stringify(message);
    const data = btoa(this.design.encodesValues ? btoa(text) : text);
    for (const to of recipients)
      this.effects.out.push({ to, message: { type: message.type, datagram: { data } } });
  }

  private takeEffects(): Effects {
    const { effects } = this;
    this.effects = createEffects();
    return effects;
  }
}

export const logStore = (design: StoreDesign): NodeModule => ({
  profiles: ['register'],
  complete: ['returned'],
  capabilities: { sockets: true, timers: true, crash: false },
  createNode: ({ node, nodes }) => new Replica(node, nodes, design),
});
