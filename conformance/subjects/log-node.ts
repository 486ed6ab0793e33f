/** A correct node of a replicated log: one promise for all slots, and a no-op where nobody voted below a slot that has a vote. */
import type { InitCommand } from '../../src/trace/wire/wire.js';
import type { StateStore } from '../../src/drive/module/model-acceptor.js';
import { memoryStore } from '../../src/drive/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../src/drive/module/node.js';
import { BaseNode } from './nodes/base.js';

interface Cast {
  readonly slot: number;
  readonly ballot: number;
  readonly value: unknown;
}

type Message =
  | { readonly kind: 'prepare'; readonly ballot: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly votes: readonly Cast[] }
  | ({ readonly kind: 'accept' } & Cast)
  | { readonly kind: 'accepted'; readonly ballot: number; readonly slot: number }
  | { readonly kind: 'nack'; readonly promised: number }
  | { readonly kind: 'decide'; readonly slot: number; readonly value: unknown };

/** What survives a crash: the last vote in each slot, too. */
interface Disk {
  promised: number;
  opened: number;
  votes: readonly Cast[];
}

interface Proposal {
  readonly value: unknown;
  readonly voters: Set<string>;
}

interface Lead {
  readonly ballot: number;
  /** What clients asked for and is not proposed yet. */
  waiting: unknown[];
  readonly promises: Map<string, readonly Cast[]>;
  /** By slot; null before a quorum has promised. */
  proposals: Map<number, Proposal> | null;
}

/** Does nothing, and nobody has to ask for it. */
const NOOP = null;

interface LogOptions {
  /** A new leader proposes a no-op before what clients ask for. */
  readonly beginsWithNoop?: boolean;
}

class LogNode extends BaseNode<Message, Disk> {
  private readonly disk: Disk;
  private readonly isRestart: boolean;
  private lead: Lead | null = null;
  private readonly decided = new Map<number, unknown>();
  private highest = 0;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly options: LogOptions,
  ) {
    super(init, store);
    const before = this.kept();
    this.isRestart = before !== undefined;
    this.disk = { promised: 0, opened: 0, votes: [], ...before };
  }

  start(): Effects {
    const { promised, votes } = this.disk;
    return this.doing(() => {
      if (this.isRestart)
        this.tell({ kind: 'restart', promised: promised === 0 ? [] : promised, votes });
    });
  }

  state(): unknown {
    const { disk, lead, decided, highest } = this;
    const proposals = [...(lead?.proposals ?? [])].map(([slot, { value, voters }]) => [
      slot,
      value,
      [...voters].sort(),
    ]);
    return {
      disk,
      highest,
      decided: [...decided].sort(),
      lead: lead && {
        ...lead,
        promises: [...lead.promises].sort(),
        proposals: lead.proposals && proposals,
      },
    };
  }

  propose(value: unknown): Effects {
    return this.doing(() => {
      if (this.lead === null) this.open([value]);
      else {
        this.lead.waiting.push(value);
        this.proposeWaiting();
      }
    });
  }

  /** Somebody else leads, or messages were lost: a new ballot for what is not decided. */
  fire(): Effects {
    return this.doing(() => {
      const { lead } = this;
      if (lead === null) return;
      const open = [...(lead.proposals ?? [])]
        .filter(([slot, { value }]) => !this.decided.has(slot) && value !== NOOP)
        .map(([, { value }]) => value);
      if (open.length + lead.waiting.length > 0) this.open([...open, ...lead.waiting]);
    });
  }

  protected toKeep(): Disk {
    return { ...this.disk };
  }

  protected receive(message: Message, from: string): void {
    switch (message.kind) {
      case 'prepare':
        this.onPrepare(message.ballot, from);
        break;
      case 'accept':
        this.onAccept(message, from);
        break;
      case 'promise':
        this.onPromise(message.ballot, message.votes, from);
        break;
      case 'accepted':
        this.onAccepted(message.ballot, message.slot, from);
        break;
      case 'nack':
        this.highest = Math.max(this.highest, message.promised);
        break;
      case 'decide':
        this.learn(message.slot, message.value);
    }
  }

  /** A new ballot for all slots. */
  private open(waiting: unknown[]): void {
    const ballot = this.ballotAbove(this.highest, this.disk.opened, this.disk.promised);
    this.disk.opened = ballot;
    this.lead = { ballot, waiting, promises: new Map(), proposals: null };
    this.tell({ kind: 'prepare', ballot });
    this.broadcast({ kind: 'prepare', ballot });
    this.retryAfter();
  }

  private onPrepare(ballot: number, from: string): void {
    if (this.refuses(ballot, 'prepare', from)) return;
    const { votes } = this.disk;
    this.tell({ kind: 'promise', ballot, votes });
    this.send(from, { kind: 'promise', ballot, votes });
  }

  private onAccept({ slot, ballot, value }: Cast, from: string): void {
    if (this.refuses(ballot, 'accept', from)) return;
    this.disk.votes = [
      ...this.disk.votes.filter((vote) => vote.slot !== slot),
      { slot, ballot, value },
    ].sort((one, other) => one.slot - other.slot);
    this.tell({ kind: 'accepted', slot, ballot, value });
    this.send(from, { kind: 'accepted', slot, ballot });
  }

  /** True if it has promised a higher ballot; otherwise this is what it promises. */
  private refuses(ballot: number, of: 'prepare' | 'accept', asker: string): boolean {
    const { promised } = this.disk;
    this.disk.promised = Math.max(promised, ballot);
    if (ballot >= promised) return false;
    this.tell({ kind: 'nack', ballot, of, promised });
    this.send(asker, { kind: 'nack', promised });
    return true;
  }

  /** With a quorum: in each slot up to the last one reported the value of its highest vote, then what clients wait for. */
  private onPromise(ballot: number, votes: readonly Cast[], from: string): void {
    const { lead } = this;
    if (lead?.ballot !== ballot || lead.proposals !== null) return;
    lead.promises.set(from, votes);
    if (lead.promises.size < this.majority) return;
    lead.proposals = new Map();
    const reported = [...lead.promises.values()]
      .flat()
      .sort((one, other) => other.ballot - one.ballot);
    const last = Math.max(0, ...reported.map(({ slot }) => slot));
    for (let slot = 1; slot <= last; slot++)
      this.proposeAt(slot, (reported.find((vote) => vote.slot === slot) ?? { value: NOOP }).value);
    if (this.options.beginsWithNoop === true) lead.waiting.unshift(NOOP);
    this.proposeWaiting();
  }

  private proposeWaiting(): void {
    const { lead } = this;
    if (!lead?.proposals) return;
    for (const value of lead.waiting) this.proposeAt(lead.proposals.size + 1, value);
    lead.waiting = [];
    this.retryAfter();
  }

  private proposeAt(slot: number, value: unknown): void {
    const { ballot, promises, proposals } = this.lead!;
    proposals!.set(slot, { value, voters: new Set() });
    this.tell({ kind: 'accept', slot, ballot, value, quorum: [...promises.keys()] });
    this.broadcast({ kind: 'accept', slot, ballot, value });
  }

  private onAccepted(ballot: number, slot: number, from: string): void {
    const proposal = this.lead?.ballot === ballot ? this.lead.proposals?.get(slot) : undefined;
    if (proposal === undefined || this.decided.has(slot)) return;
    proposal.voters.add(from);
    if (proposal.voters.size < this.majority) return;
    this.learn(slot, proposal.value);
    this.broadcast({ kind: 'decide', slot, value: proposal.value });
  }

  private learn(slot: number, value: unknown): void {
    if (this.decided.has(slot)) return;
    this.decided.set(slot, value);
    this.tell({ kind: 'decided', slot, value });
  }
}

export function logModule(options: LogOptions = {}): NodeModule {
  const disks = memoryStore();
  return {
    implementation: { name: 'a node of a log', language: 'TypeScript' },
    capabilities: { crash: true, state: true, timers: true },
    profiles: ['multi'],
    noop: NOOP,
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided'],
    disks: 'names',
    createNode: (init) => new LogNode(init, disks, options),
  };
}
