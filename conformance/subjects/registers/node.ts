/**
 * A complete node of a replicated register with read, write and compare-and-set, and one optional
 * known bug (spec/registers.md). It can be imported as a module or run as an adapter, such as
 * `registers/node.ts --as reads-dirty`.
 */

import { parseArgs } from 'node:util';
import type { ClientOperation } from '../../../src/drive/adapter/module/in-process.js';
import {
  type StateStore,
  createMemoryStore,
} from '../../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../../src/drive/adapter/module/node.js';
import { isEntryScript, serveNodes } from '../../../src/drive/adapter/module/serve.js';
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import { fileStore } from '../file-store.js';
import {
  type NodeVote,
  type Phase1Message,
  type SingleDecreeDisk,
  OneVoteNode,
} from '../nodes/single-decree.js';

type Message =
  | Phase1Message<NodeVote>
  | ({ readonly kind: 'accept' | 'commit' } & NodeVote)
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
 * The IDs of the correct register variants. `reads-agreed` skips phase 2 for a read if all promises
 * in the quorum report the same vote. `busy` takes one request at a time, and `silent` sends no
 * nacks.
 */
export const REGISTER_VARIANT_IDS = ['reads-agreed', 'busy', 'silent'] as const;
export type RegisterVariantId = (typeof REGISTER_VARIANT_IDS)[number];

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
  promises: Map<string, NodeVote | null>;
  votes: Set<string>;
  /**
   * The proposal that the leader sent for the current client request, possibly in an earlier
   * ballot, or null if it has sent none.
   */
  proposal: (NodeVote & Outcome) | null;
}

class RegisterNode extends OneVoteNode<Message> {
  private readonly waitingRequests: Request[] = [];
  private leaderState: LeaderState | null = null;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly bug: RegisterBug | RegisterVariantId,
  ) {
    super(init, store);
  }

  state(): unknown {
    const { disk, leaderState, waitingRequests, highestSeenBallot } = this;
    return {
      disk,
      waiting: waitingRequests,
      highest: highestSeenBallot,
      lead: leaderState && {
        ...leaderState,
        promises: [...leaderState.promises].sort(),
        votes: [...leaderState.votes].sort(),
      },
    };
  }

  propose(value: unknown, operation: ClientOperation = {}): Effects {
    if (this.bug === 'busy' && this.leaderState !== null)
      return { skip: { reason: 'the node is busy with another request' } };
    return this.runStep(() => {
      this.waitingRequests.push({ value, ...operation });
      this.startNextRequest();
    });
  }

  fire(): Effects {
    return this.runStep(() => {
      if (this.leaderState !== null) this.startBallot(this.leaderState);
    });
  }

  protected durableState(): SingleDecreeDisk<NodeVote> {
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
        this.highestSeenBallot = Math.max(this.highestSeenBallot, message.promised);
        break;
      case 'commit':
        // The bug `prunes-promise` forgets the promise on commit, which lets an older ballot
        // succeed.
        if (this.bug === 'prunes-promise' && this.disk.vote?.ballot === message.ballot)
          this.disk.promised = 0;
    }
  }

  private startNextRequest(): void {
    const request = this.leaderState === null ? this.waitingRequests.shift() : undefined;
    if (request !== undefined)
      this.startBallot({
        request,
        ballot: 0,
        promises: new Map(),
        votes: new Set(),
        proposal: null,
      });
  }

  private startBallot(currentLeaderState: LeaderState): void {
    const ballot = this.ballotAbove(this.highestSeenBallot, this.disk.opened, this.disk.promised);
    this.disk.opened = ballot;
    this.leaderState = { ...currentLeaderState, ballot, promises: new Map(), votes: new Set() };
    this.sendPrepare(ballot);
  }

  protected override voteToReport(): NodeVote | null {
    const { vote, promised } = this.disk;
    return vote && { ...vote, ballot: this.bug === 'stale-ballot' ? promised : vote.ballot };
  }

  private onAccept({ ballot, value }: NodeVote, from: string): void {
    const { disk, bug } = this;
    if (ballot < disk.promised) {
      this.refuse(ballot, 'accept', from);
      return;
    }
    if (bug !== 'overwrites') disk.promised = ballot;
    if (bug !== 'prunes-promise' || ballot >= (disk.vote?.ballot ?? 0))
      disk.vote = { ballot, value };
    this.logEvent({ kind: 'accepted', ballot, value });
    this.send(from, { kind: 'accepted', ballot });
  }

  private onPromise(ballot: number, vote: NodeVote | null, from: string): void {
    const { leaderState } = this;
    if (
      leaderState?.ballot !== ballot ||
      leaderState.votes.size > 0 ||
      leaderState.promises.size >= this.majority
    )
      return;
    leaderState.promises.set(from, vote);
    if (leaderState.promises.size === this.majority) this.proposeUpdate(leaderState);
  }

  private proposeUpdate(currentLeaderState: LeaderState): void {
    const votes = [...currentLeaderState.promises.values()]
      .filter((vote) => vote !== null)
      .sort((a, b) => b.ballot - a.ballot);
    const adoptedVote = (this.bug === 'any-value' ? votes.at(-1) : votes[0]) ?? {
      ballot: 0,
      value: null,
    };
    const { request, ballot, proposal: earlierProposal } = currentLeaderState;
    const doReportsAgree = [...currentLeaderState.promises.values()].every(
      (vote) => (vote?.ballot ?? 0) === adoptedVote.ballot,
    );
    if (
      request.does === 'read' &&
      (this.bug === 'reads-dirty' || (this.bug === 'reads-agreed' && doReportsAgree))
    ) {
      this.finish({ value: adoptedVote.value });
      return;
    }
    // This request was already proposed in an earlier ballot. Unless that proposal is the highest
    // reported vote, the leader cannot know whether the request took effect.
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
    currentLeaderState.proposal = { ballot, value: outcome.nextValue, ...outcome };
    this.logEvent({
      kind: 'accept',
      ballot,
      value: outcome.nextValue,
      quorum: [...currentLeaderState.promises.keys()],
    });
    this.broadcast({ kind: 'accept', ballot, value: outcome.nextValue });
  }

  private onAccepted(ballot: number, from: string): void {
    const { leaderState } = this;
    if (leaderState?.ballot !== ballot || leaderState.proposal?.ballot !== ballot) return;
    leaderState.votes.add(from);
    if (leaderState.votes.size < this.majority) return;
    const { value, response } = leaderState.proposal;
    this.logEvent({ kind: 'decided', ballot, value });
    this.broadcast({ kind: 'commit', ballot, value });
    this.finish(response);
  }

  /** Responds to the client and starts the next request. Null means that the outcome is unknown. */
  private finish(response: Outcome['response'] | null): void {
    const { op } = this.leaderState!.request;
    this.leaderState = null;
    if (op !== undefined)
      this.logEvent(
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
  bug: RegisterBug | RegisterVariantId = 'right',
  store?: StateStore,
): NodeModule {
  const disks = store ?? createMemoryStore();
  return {
    implementation: {
      name: bug === 'right' ? 'a register' : `buggy register ${bug}`,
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

if (isEntryScript(import.meta.url)) {
  const { values } = parseArgs({ options: { as: { type: 'string', default: 'right' } } });
  const bug = REGISTER_BUGS.find((name) => name === values.as);
  if (bug === undefined) throw new Error(`Unknown register bug: ${values.as}`);
  await serveNodes(registerModule(bug, fileStore), 'node');
}
