/**
 * A complete node built from the model's acceptor, leader and learner, either the reference ones or
 * a mutant's. It uses its own message format.
 */

import { type AcceptorMachine, referenceAcceptor } from '../../model/acceptor.js';
import { type History, EMPTY_HISTORY, addReply } from '../../model/history.js';
import { type Leader, proposable, referenceLeader } from '../../model/leader.js';
import { type Learner, type MessageHistory, referenceLearner } from '../../model/learner.js';
import type { Mutant } from '../../model/mutants/mutant.js';
import { mutantNamed } from '../../model/mutants/mutants.js';
import { type Quorums, majorities } from '../../model/quorum.js';
import type { Ballot, Reply, Value, Vote } from '../../model/types.js';
import {
  createMemoryStore,
  type StateStore,
} from '../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../src/drive/adapter/module/node.js';
import { ValueTable } from '../../src/drive/leader-learner/scenario/values.js';
import type { InitCommand } from '../../src/trace/wire/wire.js';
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
  /** `seen` is the highest ballot that the sender has seen. */
  | {
      readonly kind: 'nack';
      readonly ballot: Ballot;
      readonly of: 'prepare' | 'accept';
      readonly seen: Ballot;
    }
  /**
   * A message that a node sends to itself so that its acceptor performs pending work, such as a
   * delayed disk write.
   */
  | { readonly kind: 'act' };

/** The state that survives a crash. `opened` is the highest ballot that the node has led. */
interface Disk {
  readonly acceptor: unknown;
  readonly opened: Ballot;
}

/** The model components that define a node's behaviour. */
interface NodeParts {
  readonly machine: AcceptorMachine;
  readonly leader: Leader;
  readonly learner: Learner;
  readonly quorums: Quorums;
  /** If true, the node starts again from its first ballot after a restart. */
  readonly forgetsBallot: boolean;
}

/** The base delay of the retry timer. */
const RETRY_DELAY = 100;

class ModelNode extends BaseNode<Message, Disk> {
  private readonly values = new ValueTable();
  private acceptor: unknown;
  private lastStartedBallot: Ballot;
  /** The highest ballot that the node has seen. */
  private highestSeenBallot: Ballot = 0;
  private currentBallot: Ballot = 0;
  private clientValue: Value | undefined;
  private histories: readonly History[];
  private accepts: readonly Vote[] = [];
  private decidedValues: readonly Value[] = [];

  constructor(
    init: InitCommand,
    private readonly components: NodeParts,
    store: StateStore,
  ) {
    super(init, store);
    this.histories = init.nodes.map(() => EMPTY_HISTORY);
    const savedState = this.loadSavedState();
    this.acceptor =
      savedState === undefined
        ? components.machine.initial
        : components.machine.restart(savedState.acceptor);
    this.lastStartedBallot =
      savedState === undefined || components.forgetsBallot ? 0 : savedState.opened;
  }

  state(): unknown {
    const {
      acceptor,
      lastStartedBallot,
      highestSeenBallot,
      currentBallot,
      clientValue,
      histories,
      accepts,
      decidedValues,
    } = this;
    return {
      acceptor,
      opened: lastStartedBallot,
      seen: highestSeenBallot,
      leading: currentBallot,
      wanted: clientValue ?? null,
      histories,
      accepts,
      decided: decidedValues,
    };
  }

  propose(value: unknown): Effects {
    return this.runStep(() => {
      if (this.decidedValues.length > 0 || this.clientValue !== undefined) return;
      this.clientValue = this.values.indexOf(value);
      this.startBallot();
    });
  }

  fire(): Effects {
    return this.runStep(() => {
      if (this.decidedValues.length === 0 && this.clientValue !== undefined) this.startBallot();
    });
  }

  protected durableState(): Disk {
    return { acceptor: this.acceptor, opened: this.lastStartedBallot };
  }

  protected receive(message: Message, from: string): void {
    const { machine } = this.components;
    if (message.kind !== 'act')
      this.highestSeenBallot = Math.max(this.highestSeenBallot, message.ballot);
    switch (message.kind) {
      case 'prepare':
        this.applyAcceptorStep(machine.prepare(this.acceptor, message.ballot), from);
        break;
      case 'accept':
        this.applyAcceptorStep(
          machine.accept(this.acceptor, message.ballot, this.values.indexOf(message.value)),
          from,
        );
        break;
      case 'act': {
        const step = machine.act?.(this.acceptor);
        if (step !== undefined && step !== null) this.applyAcceptorStep(step, null);
        break;
      }
      case 'nack':
        this.highestSeenBallot = Math.max(this.highestSeenBallot, message.seen);
        this.receiveReply({ kind: 'nack', ballot: message.ballot, of: message.of }, from);
        break;
      case 'promise':
        this.receiveReply(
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
        this.receiveReply({ ...message, value: this.values.indexOf(message.value) }, from);
    }
  }

  /**
   * Applies an acceptor step and sends its replies: votes to all nodes, and other replies to the
   * requester.
   */
  private applyAcceptorStep(
    { state, replies }: ReturnType<AcceptorMachine['prepare']>,
    requester: string | null,
  ): void {
    const { machine } = this.components;
    const isInternalStep = requester === null;
    this.acceptor = state;
    for (const reply of replies) {
      if (reply.kind === 'accepted') this.broadcast(this.logReply(reply));
      else this.send(requester!, this.logReply(reply));
    }
    if (!isInternalStep && (machine.act?.(state) ?? null) !== null)
      this.send(this.init.node, { kind: 'act' });
  }

  /** Logs the reply as an event and returns the message to send. */
  private logReply(reply: Reply): Message {
    const { ballot } = reply;
    switch (reply.kind) {
      case 'promise': {
        const vote = reply.vote && {
          ballot: reply.vote.ballot,
          value: this.values.toWireValue(reply.vote.value),
        };
        this.logEvent({ kind: 'promise', ballot, votes: vote === null ? [] : [vote] });
        return { kind: 'promise', ballot, vote };
      }
      case 'accepted': {
        const value = this.values.toWireValue(reply.value);
        this.logEvent({ kind: 'accepted', ballot, value });
        return { kind: 'accepted', ballot, value };
      }
      case 'nack':
        this.logEvent({ kind: 'nack', ballot, of: reply.of });
        return { kind: 'nack', ballot, of: reply.of, seen: this.highestSeenBallot };
    }
  }

  private receiveReply(reply: Reply, from: string): void {
    const senderIndex = this.init.nodes.indexOf(from);
    this.histories = this.histories.map((history, index) =>
      index === senderIndex ? addReply(history, reply) : history,
    );
    this.proposeIfAllowed();
    this.learn();
  }

  /**
   * Starts a ballot higher than every ballot that this node has seen. Ballots are assigned
   * round-robin: n1 owns 1, n2 owns 2, and so on.
   */
  private startBallot(): void {
    const { nodes } = this.init;
    let ballot = Math.max(this.highestSeenBallot, this.lastStartedBallot) + 1;
    while ((ballot - 1) % nodes.length !== this.nodeIndex) ballot++;
    this.lastStartedBallot = this.currentBallot = ballot;
    this.logEvent({ kind: 'prepare', ballot });
    this.broadcast({ kind: 'prepare', ballot });
    this.retryAfter(RETRY_DELAY + this.nodeIndex);
    this.proposeIfAllowed();
  }

  /**
   * Sends a proposal if the model's leader rule allows one and this ballot has none yet. It
   * proposes the client's value if that is allowed, and otherwise the reported value that the
   * leader must adopt.
   */
  private proposeIfAllowed(): void {
    const {
      clientValue,
      currentBallot: ballot,
      components: { leader, quorums },
    } = this;
    if (clientValue === undefined || this.accepts.some((vote) => vote.ballot === ballot)) return;
    const heard = this.histories.map((history) => leader.hears(history, ballot));
    const allowedValues = proposable(
      leader,
      { ballot, opened: true, proposed: [], heard, quorums },
      VALUE_COUNT,
    );
    const value = allowedValues.includes(clientValue) ? clientValue : allowedValues[0];
    if (value === undefined) return;
    this.accepts = [...this.accepts, { ballot, value }];
    const quorum = this.init.nodes.filter((_, index) => heard[index]!.length > 0);
    const message = { kind: 'accept' as const, ballot, value: this.values.toWireValue(value) };
    this.logEvent({ ...message, ...(quorum.length > 0 && { quorum }) });
    this.broadcast(message);
    this.learn();
  }

  private learn(): void {
    const {
      accepts,
      histories,
      components: { learner, quorums },
    } = this;
    const messages: MessageHistory = { accepts, histories, quorums };
    for (const value of learner(messages).filter(
      (candidate) => !this.decidedValues.includes(candidate),
    )) {
      this.decidedValues = [...this.decidedValues, value];
      this.logEvent({ kind: 'decided', value: this.values.toWireValue(value) });
    }
  }
}

/**
 * The most distinct values in a single-decree run, which has up to six requests. The leader would
 * replace any further value by one that no client has requested.
 */
const VALUE_COUNT = 6;

/**
 * Creates nodes with the bug of the given mutant, or correct nodes for `reference`. Throws if the
 * mutant is unknown.
 */
export function modelNode(id: string): NodeModule {
  const mutant: Partial<Mutant> | undefined = id === 'reference' ? {} : mutantNamed(id);
  if (mutant === undefined) throw new Error(`${id} is not in the catalogue`);
  const store = createMemoryStore();
  const {
    leader = referenceLeader,
    learner = referenceLearner,
    quorums = majorities,
    title,
  } = mutant;
  return {
    implementation: {
      name: title === undefined ? 'the reference node' : `${id}: ${title}`,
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
        { machine, leader, learner, quorums: quorums(length), forgetsBallot: id === 'P10' },
        store,
      );
    },
  };
}
