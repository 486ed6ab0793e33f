/** A whole node by the model: acceptor, leader and learner of a mutant of the catalogue, or the reference's, with messages of its own. */
import type { AcceptorMachine } from '../../model/acceptor.js';
import type { History } from '../../model/history.js';
import type { Leader } from '../../model/leader.js';
import type { Learner, Said } from '../../model/learner.js';
import type { Mutant } from '../../model/mutants/mutant.js';
import type { Quorums } from '../../model/quorum.js';
import type { Ballot, Reply, Value, Vote } from '../../model/words.js';
import type { InitCommand } from '../../src/trace/wire/wire.js';
import { referenceAcceptor } from '../../model/acceptor.js';
import { EMPTY_HISTORY, say } from '../../model/history.js';
import { proposable, referenceLeader } from '../../model/leader.js';
import { referenceLearner } from '../../model/learner.js';
import { mutantNamed } from '../../model/mutants/mutants.js';
import { majorities } from '../../model/quorum.js';
import { memoryStore } from '../../src/drive/module/model-acceptor.js';
import type { StateStore } from '../../src/drive/module/model-acceptor.js';
import { Values } from '../../src/drive/scenario/values.js';
import type { Effects, NodeModule } from '../../src/drive/module/node.js';
import { BaseNode } from './nodes/base.js';

type Message =
  | { readonly kind: 'prepare'; readonly ballot: Ballot }
  | { readonly kind: 'accept'; readonly ballot: Ballot; readonly value: unknown }
  | {
      readonly kind: 'promise';
      readonly ballot: Ballot;
      readonly vote: { readonly ballot: Ballot; readonly value: unknown } | null;
    }
  | { readonly kind: 'accepted'; readonly ballot: Ballot; readonly value: unknown }
  /** `seen`: the highest ballot that it has heard of. */
  | {
      readonly kind: 'nack';
      readonly ballot: Ballot;
      readonly of: 'prepare' | 'accept';
      readonly seen: Ballot;
    }
  /** To itself: time for the step that an acceptor takes by itself. */
  | { readonly kind: 'act' };

/** What survives a crash; `opened`: the highest ballot that it led. */
interface Disk {
  readonly acceptor: unknown;
  readonly opened: Ballot;
}

/** The decisions that a node goes by. */
interface Parts {
  readonly machine: AcceptorMachine;
  readonly leader: Leader;
  readonly learner: Learner;
  readonly quorums: Quorums;
  /** After a restart it opens its first ballot again. */
  readonly forgets: boolean;
}

/** Time to write, unless another step comes first. */
const WAIT = 100;

class ModelNode extends BaseNode<Message, Disk> {
  private readonly values = new Values();
  private acceptor: unknown;
  private opened: Ballot;
  /** The highest ballot that it has heard of. */
  private seen: Ballot = 0;
  private leading: Ballot = 0;
  private wanted: Value | undefined;
  private histories: readonly History[];
  private accepts: readonly Vote[] = [];
  private decided: readonly Value[] = [];

  constructor(
    init: InitCommand,
    private readonly parts: Parts,
    store: StateStore,
  ) {
    super(init, store);
    this.histories = init.nodes.map(() => EMPTY_HISTORY);
    const before = this.kept();
    this.acceptor =
      before === undefined ? parts.machine.initial : parts.machine.restart(before.acceptor);
    this.opened = before === undefined || parts.forgets ? 0 : before.opened;
  }

  state(): unknown {
    const { acceptor, opened, seen, leading, wanted, histories, accepts, decided } = this;
    return { acceptor, opened, seen, leading, wanted: wanted ?? null, histories, accepts, decided };
  }

  propose(value: unknown): Effects {
    return this.doing(() => {
      if (this.decided.length > 0 || this.wanted !== undefined) return;
      this.wanted = this.values.indexOf(value);
      this.open();
    });
  }

  fire(): Effects {
    return this.doing(() => {
      if (this.decided.length === 0 && this.wanted !== undefined) this.open();
    });
  }

  protected toKeep(): Disk {
    return { acceptor: this.acceptor, opened: this.opened };
  }

  protected receive(message: Message, from: string): void {
    const { machine } = this.parts;
    if (message.kind !== 'act') this.seen = Math.max(this.seen, message.ballot);
    switch (message.kind) {
      case 'prepare':
        this.take(machine.prepare(this.acceptor, message.ballot), from);
        break;
      case 'accept':
        this.take(
          machine.accept(this.acceptor, message.ballot, this.values.indexOf(message.value)),
          from,
        );
        break;
      case 'act': {
        const step = machine.act?.(this.acceptor);
        if (step !== undefined && step !== null) this.take(step, null);
        break;
      }
      case 'nack':
        this.seen = Math.max(this.seen, message.seen);
        this.hear({ kind: 'nack', ballot: message.ballot, of: message.of }, from);
        break;
      case 'promise':
        this.hear(
          {
            ...message,
            vote: message.vote && {
              ballot: message.vote.ballot,
              value: this.values.indexOf(message.vote.value),
            },
          },
          from,
        );
        break;
      case 'accepted':
        this.hear({ ...message, value: this.values.indexOf(message.value) }, from);
    }
  }

  /** What the acceptor does, and whom it tells: the leader that asked, and of votes everybody. */
  private take(
    { state, replies }: ReturnType<AcceptorMachine['prepare']>,
    asker: string | null,
  ): void {
    const { machine } = this.parts;
    const isOwn = asker === null;
    this.acceptor = state;
    for (const reply of replies) {
      if (reply.kind === 'accepted') this.broadcast(this.told(reply));
      else this.send(asker!, this.told(reply));
    }
    if (!isOwn && (machine.act?.(state) ?? null) !== null)
      this.send(this.init.node, { kind: 'act' });
  }

  /** Reports the reply as an event; the message that says it. */
  private told(reply: Reply): Message {
    const { ballot } = reply;
    switch (reply.kind) {
      case 'promise': {
        const vote = reply.vote && {
          ballot: reply.vote.ballot,
          value: this.values.token(reply.vote.value),
        };
        this.tell({ kind: 'promise', ballot, votes: vote === null ? [] : [vote] });
        return { kind: 'promise', ballot, vote };
      }
      case 'accepted': {
        const value = this.values.token(reply.value);
        this.tell({ kind: 'accepted', ballot, value });
        return { kind: 'accepted', ballot, value };
      }
      case 'nack':
        this.tell({ kind: 'nack', ballot, of: reply.of });
        return { kind: 'nack', ballot, of: reply.of, seen: this.seen };
    }
  }

  private hear(reply: Reply, from: string): void {
    const speaker = this.init.nodes.indexOf(from);
    this.histories = this.histories.map((history, index) =>
      index === speaker ? say(history, reply) : history,
    );
    this.proposeIfAllowed();
    this.learn();
  }

  /** A new ballot: above all that this node has heard of. Leaders take turns: the first of n1 is 1, of n2 2. */
  private open(): void {
    const { nodes } = this.init;
    let ballot = Math.max(this.seen, this.opened) + 1;
    while ((ballot - 1) % nodes.length !== this.me) ballot++;
    this.opened = this.leading = ballot;
    this.tell({ kind: 'prepare', ballot });
    this.broadcast({ kind: 'prepare', ballot });
    this.retryAfter(WAIT + this.me);
    this.proposeIfAllowed();
  }

  /** Its client's value, if its guard lets it; otherwise the one that it must take. Each ballot once. */
  private proposeIfAllowed(): void {
    const {
      wanted,
      leading: ballot,
      parts: { leader, quorums },
    } = this;
    if (wanted === undefined || this.accepts.some((vote) => vote.ballot === ballot)) return;
    const heard = this.histories.map((history) => leader.hears(history, ballot));
    const allowed = proposable(
      leader,
      { ballot, opened: true, proposed: [], heard, quorums },
      KNOWN_VALUES,
    );
    const value = allowed.includes(wanted) ? wanted : allowed[0];
    if (value === undefined) return;
    this.accepts = [...this.accepts, { ballot, value }];
    const quorum = this.init.nodes.filter((_, index) => heard[index]!.length > 0);
    const message = { kind: 'accept' as const, ballot, value: this.values.token(value) };
    this.tell({ ...message, ...(quorum.length > 0 && { quorum }) });
    this.broadcast(message);
    this.learn();
  }

  private learn(): void {
    const {
      accepts,
      histories,
      parts: { learner, quorums },
    } = this;
    const said: Said = { accepts, histories, quorums };
    for (const value of learner(said).filter((one) => !this.decided.includes(one))) {
      this.decided = [...this.decided, value];
      this.tell({ kind: 'decided', value: this.values.token(value) });
    }
  }
}

/** Clients ask for two of them, and a node left alone is asked for the third. */
const KNOWN_VALUES = 3;

/** Nodes with one decision made as the mutant of this id makes it; `reference`: with none. Throws if there is no such mutant. */
export function modelNode(id: string): NodeModule {
  const mutant: Partial<Mutant> | undefined = id === 'reference' ? {} : mutantNamed(id);
  if (mutant === undefined) throw new Error(`${id} is not in the catalogue`);
  const store = memoryStore();
  const {
    leader = referenceLeader,
    learner = referenceLearner,
    quorums = majorities,
    title,
  } = mutant;
  return {
    implementation: {
      name: title === undefined ? 'a node of the model' : `${id}: ${title}`,
      language: 'TypeScript',
    },
    capabilities: { crash: true, state: true, timers: true },
    values: { kind: 'word' },
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided'],
    disks: 'names',
    createNode: (init) => {
      const { length } = init.nodes;
      const machine = mutant.machine?.(init.nodes.indexOf(init.node), length) ?? referenceAcceptor;
      return new ModelNode(
        init,
        { machine, leader, learner, quorums: quorums(length), forgets: id === 'P10' },
        store,
      );
    },
  };
}
