/**
 * Viewstamped Replication with a disk, view changes, state transfer and a client table. The nodes take
 * turns as primary, so the node that first times out is often not the one that is elected.
 */

import type { ClientOperation } from '../../../src/drive/adapter/module/in-process.js';
import type {
  Effects,
  LocalNode,
  LocalNodeInit,
  NodeModule,
} from '../../../src/drive/adapter/module/node.js';
import type { MessageOf, Output } from './host.js';

/** A primary counts an acknowledgement from its own earlier view, which has come late or was kept. */
type Bug = 'old-ack' | 'kept-acks';

interface Entry {
  readonly value: unknown;
  readonly op: ClientOperation['op'];
}

interface Offer {
  readonly log: readonly Entry[];
  /** The last view in which the node's status was normal. */
  readonly normalView: number;
  readonly commit: number;
}

type Disk = Omit<Offer, 'commit'> & { readonly view: number };
type State = Omit<Offer, 'normalView'>;

type Body = MessageOf<{
  request: { entry: Entry };
  prepare: { length: number; entry: Entry; commit: number };
  commit: { length: number; commit: number };
  prepareOk: { length: number };
  getState: object;
  newState: State;
  startView: State;
  startViewChange: object;
  doViewChange: Offer;
}>;

type Message = Body & { readonly view: number };

class ViewstampedNode implements LocalNode {
  private view: number;
  private normalView: number;
  private log: readonly Entry[];
  private commit = 0;
  private joined = new Set<string>();
  private offers = new Map<string, Offer>();
  /** The length of the log that each backup has acknowledged in this view. */
  private lengths = new Map<string, number>();
  private readonly executed = new Set<Entry['op']>();
  private readonly waiting = new Set<Entry['op']>();
  private readonly majority: number;
  private output!: Output;

  constructor(
    private readonly init: LocalNodeInit,
    private readonly bug?: Bug,
  ) {
    const disk = (init.memory!.disk ?? { view: 0, normalView: 0, log: [] }) as Disk;
    ({ view: this.view, normalView: this.normalView, log: this.log } = disk);
    this.majority = Math.floor(init.nodes.length / 2) + 1;
  }

  start(): Effects {
    return this.step(() => this.setTimer());
  }

  propose(value: unknown, { op }: ClientOperation = {}): Effects {
    return this.step(() => {
      this.waiting.add(op);
      if (this.executed.has(op)) this.answer(op);
      else if (this.primary === this.init.node) this.append({ value, op });
      else this.send(this.primary, { type: 'request', entry: { value, op } });
    });
  }

  deliver(message: unknown, from: string): Effects {
    return this.step(() => this.receive(message as Message, from));
  }

  fire(timer: string): Effects {
    return this.step(() => {
      if (timer === 'silence' && !this.leads) this.changeView(this.view + 1);
      if (timer !== 'idle' || !this.leads) return;
      this.broadcast({ type: 'commit', length: this.log.length, commit: this.commit });
      this.setTimer();
    });
  }

  private step(action: () => void): Effects {
    this.output = { out: [], events: [], timers: [] };
    action();
    const { view, normalView, log } = this;
    this.init.memory!.disk = { view, normalView, log } satisfies Disk;
    return this.output;
  }

  private get primary(): string {
    return this.init.nodes[this.view % this.init.nodes.length]!;
  }

  private get isNormal(): boolean {
    return this.view === this.normalView;
  }

  private get leads(): boolean {
    return this.isNormal && this.primary === this.init.node;
  }

  private get offer(): Offer {
    return { log: this.log, normalView: this.normalView, commit: this.commit };
  }

  private send(to: string, body: Body): void {
    this.output.out.push({ to, message: { ...body, view: this.view } });
  }

  private broadcast(body: Body): void {
    for (const node of this.init.nodes) if (node !== this.init.node) this.send(node, body);
  }

  private setTimer(): void {
    const { nodes, node } = this.init;
    this.output.timers.push(
      this.leads
        ? { id: 'idle', after: 50 }
        : { id: 'silence', after: 200 + 30 * nodes.indexOf(node) },
    );
  }

  private receive(message: Message, from: string): void {
    const isLater = message.view > this.view;
    const isSame = message.view === this.view;
    switch (message.type) {
      case 'request':
        this.append(message.entry);
        break;
      case 'prepare':
      case 'commit':
        if (this.follows(message.view, from)) this.onPrimarysMessage(message, from);
        break;
      case 'prepareOk':
        if (this.leads && (isSame || this.bug === 'old-ack')) this.count(from, message.length);
        break;
      case 'getState':
        if (this.leads) this.send(from, { type: 'newState', log: this.log, commit: this.commit });
        break;
      case 'newState':
        if (isLater || (isSame && (!this.isNormal || message.log.length > this.log.length)))
          this.adopt(message.view, message);
        break;
      case 'startView':
        if (isLater || (isSame && !this.isNormal)) this.adopt(message.view, message);
        break;
      case 'startViewChange':
      case 'doViewChange':
        if (isLater) this.changeView(message.view);
        if (message.view !== this.view || this.isNormal) break;
        if (message.type === 'doViewChange') this.onOffer(from, message);
        else this.onJoin(from);
    }
  }

  private append(entry: Entry): void {
    if (!this.leads) return;
    this.log = [...this.log, entry];
    this.broadcast({ type: 'prepare', length: this.log.length, entry, commit: this.commit });
  }

  /** Returns true if this backup works in that view. If the view is new to it, it asks for the state. */
  private follows(view: number, primary: string): boolean {
    const isCurrent = view === this.view && this.isNormal;
    if (isCurrent) this.setTimer();
    else if (view >= this.view) this.send(primary, { type: 'getState' });
    return isCurrent;
  }

  private onPrimarysMessage(message: Body & { type: 'prepare' | 'commit' }, from: string): void {
    if (message.type === 'prepare' && message.length === this.log.length + 1)
      this.log = [...this.log, message.entry];
    if (message.length > this.log.length) {
      this.send(from, { type: 'getState' });
      return;
    }
    this.execute(message.commit);
    if (message.type === 'prepare' || message.commit < this.log.length)
      this.send(from, { type: 'prepareOk', length: this.log.length });
  }

  private count(backup: string, length: number): void {
    this.lengths.set(backup, Math.max(this.lengths.get(backup) ?? 0, length));
    this.execute([...this.lengths.values()].sort((a, b) => b - a)[this.majority - 2] ?? 0);
  }

  private execute(lastSlot: number): void {
    while (this.commit < Math.min(lastSlot, this.log.length)) {
      const { value, op } = this.log[this.commit]!;
      const slot = ++this.commit;
      this.report('decided', { slot, value, ops: [op] });
      this.report(this.executed.has(op) ? 'skipped' : 'executed', { slot, op });
      this.executed.add(op);
      this.answer(op);
    }
  }

  private answer(op: Entry['op']): void {
    if (this.waiting.delete(op)) this.report('returned', { op });
  }

  private report(kind: string, fields: object): void {
    this.output.events.push({ kind, ...fields });
  }

  private changeView(view: number): void {
    this.view = view;
    this.joined = new Set([this.init.node]);
    this.offers = new Map();
    this.broadcast({ type: 'startViewChange' });
    this.setTimer();
  }

  private onJoin(node: string): void {
    if (this.joined.has(node)) return;
    if (this.joined.add(node).size === this.majority && this.primary !== this.init.node)
      this.send(this.primary, { type: 'doViewChange', ...this.offer });
  }

  private onOffer(node: string, offer: Offer): void {
    this.offers.set(node, offer).set(this.init.node, this.offer);
    if (this.offers.size < this.majority) return;
    const offers = [...this.offers.values()].sort(
      (a, b) => b.normalView - a.normalView || b.log.length - a.log.length,
    );
    this.log = offers[0]!.log;
    this.normalView = this.view;
    if (this.bug !== 'kept-acks') this.lengths = new Map();
    this.execute(Math.max(...offers.map(({ commit }) => commit)));
    this.broadcast({ type: 'startView', log: this.log, commit: this.commit });
    this.setTimer();
  }

  private adopt(view: number, { log, commit }: State): void {
    this.view = this.normalView = view;
    this.log = log;
    this.execute(commit);
    this.send(this.primary, { type: 'prepareOk', length: log.length });
    this.setTimer();
  }
}

export const viewstamped = (bug?: Bug): NodeModule => ({
  profiles: ['multi'],
  capabilities: { crash: true, requests: true },
  disks: 'names',
  complete: ['decided', 'executed', 'skipped', 'returned'],
  createNode: (init) => new ViewstampedNode(init, bug),
});
