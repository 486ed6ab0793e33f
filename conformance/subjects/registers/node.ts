/**
 * A complete node of a replicated register with read, write and compare-and-set, and one optional
 * known bug (spec/registers.md). It can be imported as a module or run as an adapter, such as
 * `registers/node.ts --as reads-dirty`.
 */
import { parseArgs } from 'node:util';
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import { fileStore } from '../file-store.js';
import type { StateStore } from '../../../src/drive/module/model-acceptor.js';
import { memoryStore } from '../../../src/drive/module/model-acceptor.js';
import type { ClientOperation } from '../../../src/drive/module/in-process.js';
import type { Effects, NodeModule } from '../../../src/drive/module/node.js';
import type { Cast, Phase1Message, SingleDisk } from '../nodes/single.js';
import { OneVoteNode } from '../nodes/single.js';
import { isProgram, serveNodes } from '../../../src/drive/module/serve.js';

type Message =
  | Phase1Message<Cast>
  | ({ readonly kind: 'accept' | 'commit' } & Cast)
  | { readonly kind: 'accepted'; readonly ballot: number };

/** The selectable bugs. `right` selects the correct node. */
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

/**
 * The correct variants. `reads-agreed` skips phase 2 for a read if the majority agrees, `busy`
 * takes one request at a time, and `silent` sends no nacks.
 */
export const REGISTER_HABITS = ['reads-agreed', 'busy', 'silent'] as const;
export type RegisterHabit = (typeof REGISTER_HABITS)[number];

interface Request extends ClientOperation {
  readonly value: unknown;
}

/** The result of a request: the register's next value and the client's response. */
interface Outcome {
  readonly nextValue: unknown;
  readonly response: { readonly value?: unknown; readonly applied?: boolean };
}

function outcomeOf({ does = 'write', value, expected }: Request, currentValue: unknown): Outcome {
  if (does === 'write') return { nextValue: value, response: {} };
  if (does === 'read') return { nextValue: currentValue, response: { value: currentValue } };
  return currentValue === expected
    ? { nextValue: value, response: { applied: true } }
    : { nextValue: currentValue, response: { applied: false, value: currentValue } };
}

/** A leader's state for its current request. */
interface LeaderState {
  readonly request: Request;
  ballot: number;
  promises: Map<string, Cast | null>;
  votes: Set<string>;
  /** The proposal for this request, possibly from an earlier ballot. */
  proposal: (Cast & Outcome) | null;
}

class RegisterNode extends OneVoteNode<Message> {
  private readonly waiting: Request[] = [];
  private lead: LeaderState | null = null;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly bug: RegisterBug | RegisterHabit,
  ) {
    super(init, store);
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
      this.startNextRequest();
    });
  }

  fire(): Effects {
    return this.doing(() => {
      if (this.lead !== null) this.open(this.lead);
    });
  }

  protected toKeep(): SingleDisk<Cast> {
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
        // Forgetting the promise lets an older ballot succeed.
        if (this.bug === 'prunes-promise' && this.disk.vote?.ballot === message.ballot)
          this.disk.promised = 0;
    }
  }

  private startNextRequest(): void {
    const request = this.lead === null ? this.waiting.shift() : undefined;
    if (request !== undefined)
      this.open({ request, ballot: 0, promises: new Map(), votes: new Set(), proposal: null });
  }

  private open(lead: LeaderState): void {
    const ballot = this.ballotAbove(this.highest, this.disk.opened, this.disk.promised);
    this.disk.opened = ballot;
    this.lead = { ...lead, ballot, promises: new Map(), votes: new Set() };
    this.sendPrepare(ballot);
  }

  protected override voteToReport(): Cast | null {
    const { vote, promised } = this.disk;
    return vote && { ...vote, ballot: this.bug === 'stale-ballot' ? promised : vote.ballot };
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

  private change(lead: LeaderState): void {
    const votes = [...lead.promises.values()]
      .filter((vote) => vote !== null)
      .sort((a, b) => b.ballot - a.ballot);
    const adoptedVote = (this.bug === 'any-value' ? votes.at(-1) : votes[0]) ?? {
      ballot: 0,
      value: null,
    };
    const { request, ballot, proposal: earlierProposal } = lead;
    const doReportsAgree = [...lead.promises.values()].every(
      (vote) => (vote?.ballot ?? 0) === adoptedVote.ballot,
    );
    if (
      request.does === 'read' &&
      (this.bug === 'reads-dirty' || (this.bug === 'reads-agreed' && doReportsAgree))
    ) {
      this.finish({ value: adoptedVote.value });
      return;
    }
    // The request was proposed before. Unless that proposal is the highest vote, it is unknown
    // whether it took effect.
    if (
      earlierProposal !== null &&
      earlierProposal.ballot !== adoptedVote.ballot &&
      this.bug !== 'applies-twice'
    ) {
      this.finish(null);
      return;
    }
    const outcome =
      earlierProposal !== null && earlierProposal.ballot === adoptedVote.ballot
        ? { nextValue: earlierProposal.nextValue, response: earlierProposal.response }
        : outcomeOf(request, adoptedVote.value);
    lead.proposal = { ballot, value: outcome.nextValue, ...outcome };
    this.tell({
      kind: 'accept',
      ballot,
      value: outcome.nextValue,
      quorum: [...lead.promises.keys()],
    });
    this.broadcast({ kind: 'accept', ballot, value: outcome.nextValue });
  }

  private onAccepted(ballot: number, from: string): void {
    const { lead } = this;
    if (lead?.ballot !== ballot || lead.proposal?.ballot !== ballot) return;
    lead.votes.add(from);
    if (lead.votes.size < this.majority) return;
    const { value, response } = lead.proposal;
    this.tell({ kind: 'decided', ballot, value });
    this.broadcast({ kind: 'commit', ballot, value });
    this.finish(response);
  }

  /** Responds to the client and starts the next request. Null means that the outcome is unknown. */
  private finish(response: Outcome['response'] | null): void {
    const { op } = this.lead!.request;
    this.lead = null;
    if (op !== undefined)
      this.tell(
        response === null ? { kind: 'unknown', op } : { kind: 'returned', op, ...response },
      );
    this.startNextRequest();
  }

  protected override sendsNacks(): boolean {
    return this.bug !== 'silent';
  }
}

/**
 * Returns a module of register nodes with the given bug. Without `store`, their disks are kept in
 * memory.
 */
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

const correctModule = registerModule('right', fileStore);

export const { createNode, implementation, capabilities, complete, profiles } = correctModule;

if (isProgram(import.meta.url)) {
  const { values } = parseArgs({ options: { as: { type: 'string', default: 'right' } } });
  const bug = REGISTER_BUGS.find((name) => name === values.as);
  if (bug === undefined) throw new Error(`no register is wrong in the way ${values.as}`);
  await serveNodes(registerModule(bug, fileStore), 'node');
}
