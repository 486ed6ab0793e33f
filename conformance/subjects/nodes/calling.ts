/**
 * A Paxos node whose leader is written as blocking calls, each with a timeout. It runs both phases
 * for each slot, and reports only its decisions.
 */

import {
  type StateStore,
  createMemoryStore,
} from '../../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../../src/drive/adapter/module/node.js';
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import { BaseNode } from './base.js';
import type { NodeVote } from './single-decree.js';

export interface CallingDesign {
  readonly calls: 'one by one' | 'all at once';
  readonly waitsFor: 'a majority' | 'all';
  readonly ownAcceptor: 'local' | 'remote';
  readonly decides: 'one value' | 'a log';
  /** What becomes of the promise that a vote implies. Only `saved` is correct. */
  readonly impliedPromise: 'saved' | 'not saved' | 'not made';
}

type Request = { readonly slot: number; readonly ballot: number } & (
  | { readonly kind: 'prepare' }
  | { readonly kind: 'accept'; readonly value: unknown }
);

interface Reply {
  readonly kind: 'reply';
  readonly request: Request;
  readonly promised: number;
  readonly vote: NodeVote | null;
}

interface Disk {
  opened: number;
  promised: number;
  votes: Readonly<Record<number, NodeVote>>;
}

/** A blocked thread, which resumes with a reply and its sender, or with null after a timeout. */
type Thread<Result> = Generator<undefined, Result, readonly [Reply, string] | null>;

class CallingNode extends BaseNode<Request | Reply, Disk> {
  private readonly disk: Disk;
  private promised: number;
  private highestSeenBallot = 0;
  private slot = 1;
  private thread: Thread<void> | undefined;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly design: CallingDesign,
  ) {
    super(init, store);
    this.disk = { opened: 0, promised: 0, votes: {}, ...this.loadSavedState() };
    this.promised = this.disk.promised;
  }

  propose(value: unknown): Effects {
    return this.runStep(() => {
      if (this.thread !== undefined) return;
      this.thread = this.lead(value);
      this.thread.next(null);
    });
  }

  fire(): Effects {
    return this.runStep(() => this.thread?.next(null));
  }

  protected durableState(): Disk {
    return { ...this.disk };
  }

  protected receive(message: Request | Reply, from: string): void {
    if (message.kind === 'reply') this.thread?.next([message, from]);
    else this.send(from, this.serve(message));
  }

  private serve(request: Request): Reply {
    const { disk, design } = this;
    const { kind, slot, ballot } = request;
    if (ballot >= this.promised) {
      const promise = kind === 'prepare' ? 'saved' : design.impliedPromise;
      if (promise !== 'not made') this.promised = ballot;
      if (promise === 'saved') disk.promised = ballot;
      if (kind === 'accept')
        disk.votes = { ...disk.votes, [slot]: { ballot, value: request.value } };
    }
    return { kind: 'reply', request, promised: this.promised, vote: disk.votes[slot] ?? null };
  }

  private *lead(ownValue: unknown): Thread<void> {
    for (;;) {
      const { slot, disk } = this;
      const ballot = this.ballotAbove(disk.opened, this.promised, this.highestSeenBallot);
      disk.opened = ballot;
      const promises = yield* this.ask({ kind: 'prepare', slot, ballot });
      if (promises.length < this.majority) continue;
      const votes = promises.flatMap(({ vote }) => vote ?? []).sort((a, b) => b.ballot - a.ballot);
      const value = votes[0]?.value ?? ownValue;
      const voters = yield* this.ask({ kind: 'accept', slot, ballot, value });
      if (voters.length < this.majority) continue;
      const hasLog = this.design.decides === 'a log';
      this.logEvent({ kind: 'decided', value, ...(hasLog && { slot: this.slot++ }) });
      this.thread = undefined;
      return;
    }
  }

  /** Returns the replies that grant the request. */
  private *ask(request: Request): Thread<Reply[]> {
    const { design, init } = this;
    const replies = new Map<string, Reply>();
    const grants = (): Reply[] =>
      [...replies.values()].filter(({ promised }) => promised <= request.ballot);
    if (design.ownAcceptor === 'local') replies.set(init.node, this.serve(request));
    const callees = init.nodes.filter((node) => !replies.has(node));
    for (const batch of design.calls === 'one by one' ? callees.map((node) => [node]) : [callees]) {
      for (const node of batch) this.send(node, request);
      this.retryAfter();
      while (batch.some((node) => !replies.has(node))) {
        const input = yield;
        if (input === null) break;
        const [reply, from] = input;
        this.highestSeenBallot = Math.max(this.highestSeenBallot, reply.promised);
        if (reply.request.kind === request.kind && reply.request.ballot === request.ballot)
          replies.set(from, reply);
        if (design.waitsFor === 'a majority' && grants().length >= this.majority) return grants();
      }
    }
    return grants();
  }
}

export function callingModule(design: CallingDesign): NodeModule {
  const disks = createMemoryStore();
  return {
    ...(design.decides === 'a log' && { profiles: ['multi'] }),
    capabilities: { crash: true },
    complete: ['decided'],
    disks: 'names',
    createNode: (init) => new CallingNode(init, disks, design),
  };
}
