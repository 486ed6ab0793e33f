/**
 * A register on each node, whose value clients read, write and replace, and such nodes that each have one known bug (spec/registers.md): a module, and an
 * adapter when it is run: `registers/node.ts --as reads-dirty`.
 */
import { parseArgs } from 'node:util';
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import { fileStore } from '../file-store.js';
import type { StateStore } from '../../../src/drive/module/model-acceptor.js';
import { memoryStore } from '../../../src/drive/module/model-acceptor.js';
import type { ClientOperation } from '../../../src/drive/module/in-process.js';
import type { Effects, NodeModule } from '../../../src/drive/module/node.js';
import { BaseNode } from '../nodes/base.js';
import { isProgram, serveNodes } from '../../../src/drive/module/serve.js';

interface Cast {
  readonly ballot: number;
  readonly value: unknown;
}

type Message =
  | { readonly kind: 'prepare'; readonly ballot: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly vote: Cast | null }
  | ({ readonly kind: 'accept' | 'commit' } & Cast)
  | { readonly kind: 'accepted'; readonly ballot: number }
  | { readonly kind: 'nack'; readonly ballot: number; readonly promised: number };

/** What survives a crash; `opened`: the highest ballot that this node led. */
interface Disk {
  promised: number;
  vote: Cast | null;
  opened: number;
}

/** The ways to be wrong; `right` is none. */
export const REGISTER_BUGS = [
  'right',
  'prunes-promise',
  'overwrites',
  'stale-ballot',
  'reads-dirty',
  'any-value',
  'applies-twice',
] as const;
export type RegisterBug = (typeof REGISTER_BUGS)[number];

/** What correct ones may do otherwise: a read whose majority agrees decides nothing; whoever works on a request takes no other; a refusal is silence. */
export const REGISTER_HABITS = ['reads-agreed', 'busy', 'silent'] as const;
export type RegisterHabit = (typeof REGISTER_HABITS)[number];

interface Request extends ClientOperation {
  readonly value: unknown;
}

/** What comes of a request: the next value, and what its client is told. */
interface Outcome {
  readonly next: unknown;
  readonly told: { readonly value?: unknown; readonly applied?: boolean };
}

function outcomeOf({ does = 'write', value, expected }: Request, now: unknown): Outcome {
  if (does === 'write') return { next: value, told: {} };
  if (does === 'read') return { next: now, told: { value: now } };
  return now === expected
    ? { next: value, told: { applied: true } }
    : { next: now, told: { applied: false, value: now } };
}

/** What a leader remembers of the request that it works on. */
interface Lead {
  readonly request: Request;
  ballot: number;
  promises: Map<string, Cast | null>;
  votes: Set<string>;
  /** What it proposed for the request, be it in an earlier ballot. */
  proposal: (Cast & Outcome) | null;
}

class RegisterNode extends BaseNode<Message, Disk> {
  private readonly disk: Disk;
  private readonly waiting: Request[] = [];
  private lead: Lead | null = null;
  private highest = 0;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly bug: RegisterBug | RegisterHabit,
  ) {
    super(init, store);
    this.disk = { promised: 0, vote: null, opened: 0, ...this.kept() };
  }

  state(): unknown {
    const { disk, lead, waiting, highest } = this;
    return {
      disk,
      waiting,
      highest,
      lead: lead && { ...lead, promises: [...lead.promises].sort(), votes: [...lead.votes].sort() },
    };
  }

  propose(value: unknown, operation: ClientOperation = {}): Effects {
    if (this.bug === 'busy' && this.lead !== null)
      return { skip: { reason: 'it works on another request' } };
    return this.doing(() => {
      this.waiting.push({ value, ...operation });
      this.next();
    });
  }

  fire(): Effects {
    return this.doing(() => {
      if (this.lead !== null) this.open(this.lead);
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
        this.onPromise(message.ballot, message.vote, from);
        break;
      case 'accepted':
        this.onAccepted(message.ballot, from);
        break;
      case 'nack':
        this.highest = Math.max(this.highest, message.promised);
        break;
      case 'commit':
        // Whoever forgets the promise lets an older ballot in.
        if (this.bug === 'prunes-promise' && this.disk.vote?.ballot === message.ballot)
          this.disk.promised = 0;
    }
  }

  private next(): void {
    const request = this.lead === null ? this.waiting.shift() : undefined;
    if (request !== undefined)
      this.open({ request, ballot: 0, promises: new Map(), votes: new Set(), proposal: null });
  }

  private open(lead: Lead): void {
    const ballot = this.ballotAbove(this.highest, this.disk.opened, this.disk.promised);
    this.disk.opened = ballot;
    this.lead = { ...lead, ballot, promises: new Map(), votes: new Set() };
    this.tell({ kind: 'prepare', ballot });
    this.broadcast({ kind: 'prepare', ballot });
    this.retryAfter();
  }

  private onPrepare(ballot: number, from: string): void {
    const { disk } = this;
    if (ballot < disk.promised) {
      this.refuse(ballot, 'prepare', from);
      return;
    }
    const vote = disk.vote && {
      ...disk.vote,
      ballot: this.bug === 'stale-ballot' ? disk.promised : disk.vote.ballot,
    };
    disk.promised = ballot;
    this.tell({ kind: 'promise', ballot, votes: vote === null ? [] : [vote] });
    this.send(from, { kind: 'promise', ballot, vote });
  }

  private onAccept({ ballot, value }: Cast, from: string): void {
    const { disk, bug } = this;
    if (ballot < disk.promised) {
      this.refuse(ballot, 'accept', from);
      return;
    }
    if (bug !== 'overwrites') disk.promised = ballot;
    if (bug !== 'prunes-promise' || ballot >= (disk.vote?.ballot ?? 0))
      disk.vote = { ballot, value };
    this.tell({ kind: 'accepted', ballot, value });
    this.send(from, { kind: 'accepted', ballot });
  }

  private onPromise(ballot: number, vote: Cast | null, from: string): void {
    const { lead } = this;
    if (lead?.ballot !== ballot || lead.votes.size > 0 || lead.promises.size >= this.majority)
      return;
    lead.promises.set(from, vote);
    if (lead.promises.size === this.majority) this.change(lead);
  }

  private change(lead: Lead): void {
    const votes = [...lead.promises.values()]
      .filter((vote) => vote !== null)
      .sort((one, other) => other.ballot - one.ballot);
    const found = (this.bug === 'any-value' ? votes.at(-1) : votes[0]) ?? {
      ballot: 0,
      value: null,
    };
    const { request, ballot, proposal: before } = lead;
    const isAgreed = [...lead.promises.values()].every(
      (vote) => (vote?.ballot ?? 0) === found.ballot,
    );
    if (
      request.does === 'read' &&
      (this.bug === 'reads-dirty' || (this.bug === 'reads-agreed' && isAgreed))
    ) {
      this.finish({ value: found.value });
      return;
    }
    // It asked for votes before: unless its own is the latest, nobody knows whether others have seen it.
    if (before !== null && before.ballot !== found.ballot && this.bug !== 'applies-twice') {
      this.finish(null);
      return;
    }
    const outcome =
      before !== null && before.ballot === found.ballot
        ? { next: before.next, told: before.told }
        : outcomeOf(request, found.value);
    lead.proposal = { ballot, value: outcome.next, ...outcome };
    this.tell({ kind: 'accept', ballot, value: outcome.next, quorum: [...lead.promises.keys()] });
    this.broadcast({ kind: 'accept', ballot, value: outcome.next });
  }

  private onAccepted(ballot: number, from: string): void {
    const { lead } = this;
    if (lead?.ballot !== ballot || lead.proposal?.ballot !== ballot) return;
    lead.votes.add(from);
    if (lead.votes.size < this.majority) return;
    const { value, told } = lead.proposal;
    this.tell({ kind: 'decided', ballot, value });
    this.broadcast({ kind: 'commit', ballot, value });
    this.finish(told);
  }

  /** Its client is told; null: that nobody knows. */
  private finish(told: Outcome['told'] | null): void {
    const { op } = this.lead!.request;
    this.lead = null;
    if (op !== undefined)
      this.tell(told === null ? { kind: 'unknown', op } : { kind: 'returned', op, ...told });
    this.next();
  }

  private refuse(ballot: number, of: 'prepare' | 'accept', to: string): void {
    this.tell({ kind: 'nack', ballot, of, promised: this.disk.promised });
    if (this.bug === 'silent') return;
    this.send(to, { kind: 'nack', ballot, promised: this.disk.promised });
  }
}

/** The register with this bug as a module. `store`: where its disk is; default: in memory. */
export function registerModule(
  bug: RegisterBug | RegisterHabit = 'right',
  store?: StateStore,
): NodeModule {
  const disks = store ?? memoryStore();
  return {
    implementation: {
      name: bug === 'right' ? 'a register' : `a register that is wrong: ${bug}`,
      language: 'TypeScript',
    },
    capabilities: { crash: true, restart: true, state: true, timers: true },
    profiles: ['register'],
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided'],
    disks: store === undefined ? 'names' : 'folders',
    createNode: (init) => new RegisterNode(init, disks, bug),
  };
}

const right = registerModule('right', fileStore);

export const { createNode, implementation, capabilities, complete, profiles } = right;

if (isProgram(import.meta.url)) {
  const { values } = parseArgs({ options: { as: { type: 'string', default: 'right' } } });
  const bug = REGISTER_BUGS.find((name) => name === values.as);
  if (bug === undefined) throw new Error(`no register is wrong in the way ${values.as}`);
  await serveNodes(registerModule(bug, fileStore), 'node');
}
