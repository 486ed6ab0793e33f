/** One node of a node model as a state machine, whose inputs and answers are numbered. */
import type { Cluster, ClusterNode } from '../../../../../model/nodes/cluster.js';
import { isFifo } from '../../../../../model/nodes/network.js';
import type { Inbox } from '../../../../../model/nodes/network.js';
import { CRASH, causeOf, DUPLICATE, idOf, RECEIVE, STEP, tagOf } from '../causes.js';
import type { NumberedEffect } from '../effects.js';
import { EMPTY_INBOX } from '../inboxes.js';
import { ABSENT, PairMap } from '../tables.js';
import type { Views } from '../views.js';
import { INBOX } from '../views.js';

export type NodeInput =
  | { readonly command: 'deliver'; readonly from: string; readonly message: unknown }
  | { readonly command: 'step'; readonly name: string; readonly inbox?: Inbox }
  | { readonly command: 'restart' };

export interface SentMessage {
  readonly to: string;
  readonly message: unknown;
}

/** An *answer* is the list of messages that the node sends for one input. */
export interface MachineOutcome {
  readonly local: number;
  readonly answer: number;
}

export interface MachineResponse {
  /** In the handler's order. An ignored message or a disabled step has one silent outcome. */
  readonly outcomes: readonly MachineOutcome[];
  /** Equal for two responses exactly if they allow the same answers. */
  readonly answersKey: string;
}

export const SILENCE = 0;

export class NodeMachine {
  readonly definition: ClusterNode;
  readonly stepCauses: readonly number[];
  /** The messages of each answer. */
  readonly answers: (readonly SentMessage[])[] = [[]];
  private readonly stepNames: readonly string[];
  private readonly stepsThatReadInbox: readonly boolean[];
  private readonly answerIds = new Map([['', SILENCE]]);
  private readonly inputs: { readonly cause: number; readonly inbox: number }[] = [];
  private readonly inputIds = new PairMap();
  private readonly responses: (MachineResponse | undefined)[] = [];
  private readonly responseIds = new PairMap();

  /** The search must be complete, because only then is it known which steps read the inbox. */
  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    readonly node: number,
  ) {
    this.definition = cluster.nodes[node]!;
    this.stepNames = Object.keys(this.definition.steps ?? {});
    this.stepCauses = this.stepNames.map((_, index) => causeOf(STEP, index));
    this.stepsThatReadInbox = this.stepNames.map((name) => views.calls.hasReadInbox(node, name));
  }

  /** Returns the same id for local states that differ only in the order of keys. */
  classOf(local: number): number {
    return this.views.locals[this.node]!.firstEqualIdOf(local);
  }

  readsInbox(cause: number): boolean {
    return tagOf(cause) === STEP && this.stepsThatReadInbox[idOf(cause)]!;
  }

  /** Returns the input that has this cause in the view. A node cannot see that a copy remains. */
  inputAt(view: number, moveCause: number): number {
    const cause = tagOf(moveCause) === DUPLICATE ? causeOf(RECEIVE, idOf(moveCause)) : moveCause;
    const inbox = this.readsInbox(cause) ? this.views.table.items[view + INBOX]! : EMPTY_INBOX;
    const known = this.inputIds.get(cause, inbox);
    if (known !== ABSENT) return known;
    return this.inputIds.add(cause, inbox, this.inputs.push({ cause, inbox }) - 1);
  }

  causeOfInput(input: number): number {
    return this.inputs[input]!.cause;
  }

  describeInput(input: number): NodeInput {
    const { inboxes } = this.views;
    const { cause, inbox } = this.inputs[input]!;
    if (tagOf(cause) === CRASH) return { command: 'restart' };
    if (tagOf(cause) !== STEP)
      return { command: 'deliver', ...inboxes.envelopes.values[idOf(cause)]! };
    const step = { command: 'step', name: this.stepNames[idOf(cause)]! } as const;
    return this.readsInbox(cause) ? { ...step, inbox: inboxes.valueOf(inbox) } : step;
  }

  /** Returns undefined if the handler throws, which it may do for a pair that no run contains. */
  respond(local: number, input: number): MachineResponse | undefined {
    const known = this.responseIds.get(local, input);
    if (known !== ABSENT) return this.responses[known];
    const response = this.learnResponse(local, input);
    this.responseIds.add(local, input, this.responses.push(response) - 1);
    return response;
  }

  /** The order of messages matters only within a FIFO channel. */
  answerOf(sends: NumberedEffect['sends']): number {
    const { envelopes } = this.views.inboxes;
    const keepsOrder = isFifo(this.cluster.network);
    const pairs = sends
      .map(({ receiver, envelope }) => [receiver, envelopes.firstEqualIdOf(envelope)] as const)
      .sort((a, b) => a[0] - b[0] || (keepsOrder ? 0 : a[1] - b[1]));
    const key = pairs.join(' ');
    if (!this.answerIds.has(key)) {
      const messages = pairs.map(([receiver, envelope]) => ({
        to: this.cluster.nodes[receiver]!.name,
        message: envelopes.values[envelope]!.message,
      }));
      this.answerIds.set(key, this.answers.push(messages) - 1);
    }
    return this.answerIds.get(key)!;
  }

  private learnResponse(local: number, input: number): MachineResponse | undefined {
    let effects: readonly NumberedEffect[];
    try {
      effects = this.effectsOf(local, input);
    } catch {
      return undefined;
    }
    const outcomes = effects.map((effect) => ({
      local: effect.local,
      answer: this.answerOf(effect.sends),
    }));
    if (outcomes.length === 0) outcomes.push({ local, answer: SILENCE });
    const answers = new Set(outcomes.map(({ answer }) => answer));
    return { outcomes, answersKey: [...answers].sort((a, b) => a - b).join() };
  }

  private effectsOf(local: number, input: number): readonly NumberedEffect[] {
    const { calls } = this.views;
    const { cause, inbox } = this.inputs[input]!;
    if (tagOf(cause) === CRASH) return calls.restart(this.node, local);
    if (tagOf(cause) !== STEP) return calls.receive(this.node, local, idOf(cause));
    return calls.step(this.node, this.stepNames[idOf(cause)]!, local, inbox);
  }
}
