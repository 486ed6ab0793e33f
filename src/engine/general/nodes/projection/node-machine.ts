/** One node of a node model as a state machine, whose inputs and answers are numbered. */

import type { Cluster, ClusterNode } from '../../../../../model/nodes/cluster.js';
import { isFifo } from '../../../../../model/nodes/network.js';
import { ABSENT, PairMap } from '../../tables.js';
import { CRASH, causeOf, DUPLICATE, idOf, LOSE, RECEIVE, STEP, tagOf } from '../causes.js';
import { type NumberedEffect, EffectLists } from '../effects.js';
import { EMPTY_INBOX } from '../inboxes.js';
import { type Views, INBOX, LOCAL } from '../views.js';
import { type NodeInput, liftedEffects } from './lifted-call.js';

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
  /** The same, and the further outcomes that only a search bound excludes. */
  readonly allowed: readonly MachineOutcome[];
  /** Equal for two responses exactly if they allow the same answers. */
  readonly answersKey: string;
}

export const SILENCE = 0;

/** The model's response is due to a search bound, so an implementation need not give it. */
const AT_BOUND = 'at-bound';
type Lookup = MachineResponse | typeof AT_BOUND | undefined;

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
  private readonly responses: Lookup[] = [];
  private readonly responseIds = new PairMap();
  private readonly liftedLists: EffectLists;

  /**
   * The runs must be complete, because only then is it known which steps read the inbox. `allViews`
   * has the views of all runs behind one file, in which a step's input must always have one form.
   */
  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    readonly node: number,
    allViews: readonly Views[],
  ) {
    this.definition = cluster.nodes[node]!;
    this.stepNames = Object.keys(this.definition.steps ?? {});
    this.stepCauses = this.stepNames.map((_, index) => causeOf(STEP, index));
    this.stepsThatReadInbox = this.stepNames.map((name) =>
      allViews.some(({ calls }) => calls.hasReadInbox(node, name)),
    );
    this.liftedLists = new EffectLists(cluster, views.locals, views.inboxes.envelopes);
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

  /**
   * Returns undefined at a bound, and if the handler throws, which it may do for a pair that no run
   * contains.
   */
  respond(local: number, input: number): MachineResponse | undefined {
    const response = this.lookUp(local, input);
    return response === AT_BOUND ? undefined : response;
  }

  isAtBound(local: number, input: number): boolean {
    return this.lookUp(local, input) === AT_BOUND;
  }

  isCauseAtBound(view: number, cause: number): boolean {
    if (this.definition.bounds.timesMet === 0 || tagOf(cause) === LOSE) return false;
    return this.isAtBound(this.views.table.items[view + LOCAL]!, this.inputAt(view, cause));
  }

  private lookUp(local: number, input: number): Lookup {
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

  private learnResponse(local: number, input: number): Lookup {
    let effects: readonly NumberedEffect[];
    try {
      effects = this.effectsOf(local, input);
    } catch {
      return undefined;
    }
    const outcomes = this.outcomesOf(local, effects);
    let allowed = outcomes;
    if (this.definition.bounds.timesMet > 0) {
      allowed = this.liftedOutcomes(local, input);
      const keyOf = (outcome: MachineOutcome): string =>
        `${this.classOf(outcome.local)} ${outcome.answer}`;
      const allowedKeys = new Set(allowed.map(keyOf));
      if (!outcomes.every((outcome) => allowedKeys.has(keyOf(outcome)))) return AT_BOUND;
    }
    const answers = new Set(allowed.map(({ answer }) => answer));
    return { outcomes, allowed, answersKey: [...answers].sort((a, b) => a - b).join() };
  }

  private outcomesOf(local: number, effects: readonly NumberedEffect[]): MachineOutcome[] {
    if (effects.length === 0) return [{ local, answer: SILENCE }];
    return effects.map((effect) => ({ local: effect.local, answer: this.answerOf(effect.sends) }));
  }

  /** Returns no outcome if they are unknown. */
  private liftedOutcomes(local: number, input: number): MachineOutcome[] {
    const { liftedLists, node } = this;
    const state = this.views.locals[node]!.values[local];
    const effects = liftedEffects(this.cluster, this.definition, state, this.describeInput(input));
    if (effects === undefined) return [];
    return this.outcomesOf(local, liftedLists.lists[liftedLists.idOf(node, effects, local)]!);
  }

  private effectsOf(local: number, input: number): readonly NumberedEffect[] {
    const { calls } = this.views;
    const { cause, inbox } = this.inputs[input]!;
    if (tagOf(cause) === CRASH) return calls.restart(this.node, local);
    if (tagOf(cause) !== STEP) return calls.receive(this.node, local, idOf(cause));
    return calls.step(this.node, this.stepNames[idOf(cause)]!, local, inbox);
  }
}
