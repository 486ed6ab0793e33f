/** Gives a replica a network, timers, a clock, random numbers and a disk that needs syncing. */

import type { ClientOperation } from '../../../src/drive/adapter/module/in-process.js';
import type { Effects, LocalNode, LocalNodeInit } from '../../../src/drive/adapter/module/node.js';
import type { NodeEvent, NodeSync, NodeTimer, SentMessage } from '../../../src/trace/wire/wire.js';

export const PAXOS_EVENTS = ['prepare', 'promise', 'accept', 'accepted'];

/** Turns a table of message bodies by type into a union of messages. */
export type MessageOf<Bodies> = {
  [Type in keyof Bodies]: { type: Type } & Bodies[Type];
}[keyof Bodies];

export interface Replica<Message> {
  onRequest(value: unknown, operation: ClientOperation): void;
  onMessage(sender: string, message: Message): void;
  /** Returns false to refuse the operator's command. */
  onCommand?(name: string, target: string): boolean;
}

export interface Output {
  out: SentMessage[];
  events: NodeEvent[];
  timers: NodeTimer[];
}

type JsonByKey = Record<string, string | undefined>;

/** What survives a crash. */
type Memory = { disk: JsonByKey; nowMs: number; randomState: number };

export class Host<Message> implements LocalNode {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly index: number;
  readonly majority: number;
  private readonly memory: Memory;
  private readonly timers = new Map<string, { action: () => void; dueMs: number }>();
  private readonly messagesToSelf: Message[] = [];
  private unsyncedWrites: JsonByKey = {};
  /** What each sync of the latest step has overwritten. */
  private undoLog: JsonByKey[] = [];
  private output!: Output & { syncs: NodeSync[]; unsynced?: boolean; refused?: boolean };
  private replica!: Replica<Message>;

  constructor(
    { node, nodes, seed, memory, now }: LocalNodeInit,
    private readonly reportedKinds: readonly string[],
    private readonly createReplica: (host: Host<Message>) => Replica<Message>,
  ) {
    this.id = node;
    this.nodes = nodes;
    this.index = nodes.indexOf(node);
    this.majority = Math.floor(nodes.length / 2) + 1;
    const randomState = (seed % 100_000) * 7919 + 104_729 * Number(node.slice(1)) ** 3;
    memory!.host ??= { disk: {}, nowMs: 0, randomState } satisfies Memory;
    this.memory = memory!.host as Memory;
    if (now !== undefined) this.setTime(now);
  }

  // Called by the replica

  get nowMs(): number {
    return this.memory.nowMs;
  }

  random(): number {
    const modulus = 2 ** 31 - 1;
    this.memory.randomState = (this.memory.randomState * 48_271) % modulus;
    return this.memory.randomState / modulus;
  }

  send(to: string, message: Message): void {
    if (to === this.id) this.messagesToSelf.push(message);
    else this.output.out.push({ to, message });
  }

  broadcast(message: Message): void {
    for (const node of this.nodes) this.send(node, message);
  }

  report(kind: string, fields: object): void {
    if (this.reportedKinds.includes(kind)) this.output.events.push({ kind, ...fields });
  }

  setTimer(id: string, delayMs: number, action: () => void): void {
    const after = Math.ceil(delayMs);
    this.timers.set(id, { action, dueMs: this.nowMs + after });
    this.output.timers = [...this.output.timers.filter((timer) => timer.id !== id), { id, after }];
  }

  syncedKeys(): string[] {
    const { disk } = this.memory;
    return Object.keys(disk).filter((key) => disk[key] !== undefined);
  }

  read(key: string | number): unknown {
    const text = this.unsyncedWrites[key] ?? this.memory.disk[key];
    return text === undefined ? undefined : JSON.parse(text);
  }

  write(key: string | number, value: unknown): void {
    this.unsyncedWrites[key] = JSON.stringify(value);
  }

  sync(): void {
    const keys = Object.keys(this.unsyncedWrites);
    if (keys.length === 0) return;
    const { out, events, syncs } = this.output;
    syncs.push({ out: out.length, events: events.length, keys });
    this.undoLog.push(Object.fromEntries(keys.map((key) => [key, this.memory.disk[key]])));
    this.keepWrites();
  }

  // Called by paxcheck

  start(): Effects {
    return this.step(() => {
      this.replica = this.createReplica(this);
    });
  }

  propose(value: unknown, operation: ClientOperation = {}): Effects {
    return this.step(() => this.replica.onRequest(value, operation));
  }

  deliver(message: unknown, sender: string): Effects {
    return this.step(() => this.replica.onMessage(sender, message as Message));
  }

  operate(name: string, target: string): Effects {
    return this.step(() => {
      this.output.refused = !this.replica.onCommand?.(name, target);
    });
  }

  fire(timer: string): Effects {
    const { action, dueMs } = this.timers.get(timer)!;
    this.setTime(Math.max(this.nowMs, dueMs));
    return this.step(action);
  }

  setTime(nowMs: number): void {
    this.memory.nowMs = nowMs;
  }

  crashBeforeSync(sync: number): void {
    Object.assign(this.memory.disk, ...this.undoLog.slice(sync - 1).reverse());
  }

  keepWrites(): void {
    Object.assign(this.memory.disk, this.unsyncedWrites);
    this.unsyncedWrites = {};
  }

  private step(action: () => void): Effects {
    this.output = { out: [], events: [], timers: [], syncs: [] };
    this.undoLog = [];
    action();
    while (this.messagesToSelf.length > 0)
      this.replica.onMessage(this.id, this.messagesToSelf.shift()!);
    if (Object.keys(this.unsyncedWrites).length > 0) this.output.unsynced = true;
    return this.output;
  }
}
