/**
 * Memoises the calls of a node model's handlers. `receive` runs once for a local state and a message.
 * A step runs once for a local state, and again for each inbox only if it reads the inbox.
 */

import type { Cluster } from '../../../../model/nodes/cluster.js';
import {
  receiveEffects,
  restartEffects,
  stepEffects,
  type Effect,
} from '../../../../model/nodes/local-steps.js';
import type { Inbox } from '../../../../model/nodes/network.js';
import { literalOf } from '../../../../model/nodes/text.js';
import type { NodeEnvelope } from '../../../../model/nodes/types.js';
import { quoteState } from '../plain-data.js';
import { notDeterministic } from '../properties.js';
import { ABSENT, IntList, PairMap } from '../tables.js';
import { EffectLists, type NumberedEffect } from './effects.js';
import { EMPTY_INBOX, type InboxIds } from './inboxes.js';
import type { CallLog, RecordedCall } from './orders/recorded-call.js';
import type { ValueIds } from './values.js';

/** One handler of one node. After the local state, it may read an inbox or an envelope. */
interface Handler {
  readonly id: number;
  readonly node: number;
  readonly subject: string;
  readonly takesInbox: boolean;
  hasReadInbox: boolean;
  hasBroadcast: boolean;
  run(local: unknown): Effect[];
  /** The id of the effects for a local state and the id of the argument, or `NOT_READ`. */
  readonly results: PairMap;
}

/** The columns of a call. */
const HANDLER = 0;
const LOCAL = 1;
const ARGUMENT = 2;
const EFFECTS = 3;
const CALL_WIDTH = 4;

/** Stands for the id of an argument that the handler did not read. */
const NOT_READ = 2 ** 31 - 1;

/** This many first calls get the slow checks, and then one call in this many. */
const SAMPLE_INTERVAL = 128;

export class HandlerCalls implements CallLog {
  readonly isSample = false;
  private readonly calls = new IntList();
  private readonly effects: EffectLists;
  private readonly handlers: Handler[] = [];
  private readonly steps: Map<string, Handler>[];
  private readonly receivers: Handler[];
  private readonly restarts: Handler[];
  /** Returns the running handler's inbox or envelope. */
  private readArgument: () => unknown = refuseNewRead;

  constructor(
    cluster: Cluster,
    private readonly locals: readonly ValueIds<unknown>[],
    private readonly inboxes: InboxIds,
    private readonly onInboxRead?: (node: number) => void,
  ) {
    this.effects = new EffectLists(cluster, locals, inboxes.envelopes);
    const add = (
      node: number,
      title: string,
      takesInbox: boolean,
      run: Handler['run'],
    ): Handler => {
      const subject = `${title} of ${cluster.nodes[node]!.name}`;
      const id = this.handlers.length;
      return (this.handlers[id] = {
        id,
        node,
        subject,
        takesInbox,
        hasReadInbox: false,
        hasBroadcast: false,
        run,
        results: new PairMap(),
      });
    };
    const readInbox = (): Inbox => this.readArgument() as Inbox;
    const readEnvelope = (): NodeEnvelope<unknown> => this.readArgument() as NodeEnvelope<unknown>;
    this.steps = cluster.nodes.map((definition, node) => {
      // An object with a getter is slow to create, so all calls share one.
      const context = Object.freeze({
        self: definition.name,
        within: definition.bounds.within,
        choose: definition.bounds.choose,
        get inbox() {
          return readInbox();
        },
      });
      const stepOf = (name: string): Handler =>
        add(node, `Step ${name}`, true, (local) =>
          stepEffects(cluster, definition, name, local, context),
        );
      return new Map(Object.keys(definition.steps ?? {}).map((name) => [name, stepOf(name)]));
    });
    this.receivers = cluster.nodes.map((definition, node) =>
      add(node, 'The receive handler', false, (local) =>
        receiveEffects(cluster, definition, local, readEnvelope()),
      ),
    );
    this.restarts = cluster.nodes.map((definition, node) =>
      add(node, 'The restart handler', false, (local) => restartEffects(definition, local)),
    );
  }

  get bytes(): number {
    return this.handlers.reduce(
      (sum, { results }) => sum + results.bytes,
      this.calls.items.byteLength,
    );
  }

  step(node: number, name: string, local: number, inbox: number): readonly NumberedEffect[] {
    const handler = this.steps[node]!.get(name)!;
    return this.lookUp(handler, local, NOT_READ) ?? this.call(handler, local, inbox);
  }

  /** Returns undefined if the step reads its inbox in this local state. */
  stepWithoutInbox(
    node: number,
    name: string,
    local: number,
  ): readonly NumberedEffect[] | undefined {
    const handler = this.steps[node]!.get(name)!;
    const known = this.lookUp(handler, local, NOT_READ);
    if (known !== undefined) return known;
    let readCount = 0;
    this.readArgument = () => {
      readCount++;
      throw new Error('The step will be called again, with an inbox.');
    };
    try {
      handler.run(this.locals[node]!.values[local]);
    } catch (error) {
      if (readCount === 0) throw error;
    }
    if (readCount > 0) return undefined;
    this.call(handler, local, EMPTY_INBOX, true);
    return this.lookUp(handler, local, NOT_READ);
  }

  /** Like `step`, for the search on sets. It has dropped no message, so `onInboxRead` need not know. */
  stepOnWholeInbox(
    node: number,
    name: string,
    local: number,
    inbox: number,
  ): readonly NumberedEffect[] {
    return this.call(this.steps[node]!.get(name)!, local, inbox, true);
  }

  receive(node: number, local: number, envelope: number): readonly NumberedEffect[] {
    const handler = this.receivers[node]!;
    return this.lookUp(handler, local, envelope) ?? this.call(handler, local, envelope);
  }

  /**
   * True if receiving the message would neither change the state nor send anything. No run may bring
   * the two together, so a reaction is not numbered, and an exception only counts as a reaction.
   */
  ignores(node: number, local: number, envelope: number): boolean {
    const handler = this.receivers[node]!;
    const locals = this.locals[node]!;
    const isIdle = ({ local: state, sent }: Effect): boolean =>
      sent.length === 0 && locals.isVariantOf(local, state);
    this.readArgument = () => this.inboxes.envelopes.values[envelope];
    let isIgnored: boolean;
    try {
      isIgnored = handler.run(locals.values[local]).every(isIdle);
    } catch {
      isIgnored = false;
    }
    // The search relies on this call, so it gets the usual checks and the comparison of key orders.
    if (isIgnored) this.receive(node, local, envelope);
    else locals.assertIntact(local, handler.subject);
    return isIgnored;
  }

  restart(node: number, local: number): readonly NumberedEffect[] {
    const handler = this.restarts[node]!;
    return this.lookUp(handler, local, NOT_READ) ?? this.call(handler, local, NOT_READ);
  }

  hasReadInbox(node: number, name: string): boolean {
    return this.steps[node]!.get(name)!.hasReadInbox;
  }

  hasBroadcastInStep(node: number): boolean {
    return [...this.steps[node]!.values()].some(({ hasBroadcast }) => hasBroadcast);
  }

  hasBroadcastInReceive(node: number): boolean {
    return this.receivers[node]!.hasBroadcast;
  }

  get callCount(): number {
    return this.calls.length / CALL_WIDTH;
  }

  readsInbox(index: number): boolean {
    const { takesInbox } = this.handlers[this.cellOf(index, HANDLER)]!;
    return takesInbox && this.cellOf(index, ARGUMENT) !== NOT_READ;
  }

  callAt(index: number): RecordedCall {
    const { inboxes, effects } = this;
    const handler = this.handlers[this.cellOf(index, HANDLER)]!;
    const { node, subject, takesInbox } = handler;
    const argument = this.cellOf(index, ARGUMENT);
    const args = [this.locals[node]!.argumentOf(this.cellOf(index, LOCAL))];
    if (argument !== NOT_READ)
      args.push((takesInbox ? inboxes : inboxes.envelopes).argumentOf(argument));
    return {
      subject,
      args,
      hasSameResult: ([state, value]) => {
        this.readArgument = () => value ?? refuseNewRead();
        const otherId = effects.idOf(node, handler.run(state));
        return effects.areAlike(node, this.cellOf(index, EFFECTS), otherId);
      },
    };
  }

  private cellOf(index: number, column: number): number {
    return this.calls.items[index * CALL_WIDTH + column]!;
  }

  private lookUp(
    { results }: Handler,
    local: number,
    argument: number,
  ): readonly NumberedEffect[] | undefined {
    const id = results.get(local, argument);
    return id === ABSENT ? undefined : this.effects.lists[id];
  }

  private call(
    handler: Handler,
    local: number,
    offered: number,
    isForSets = false,
  ): readonly NumberedEffect[] {
    const { inboxes, callCount } = this;
    const { node, subject, takesInbox } = handler;
    const locals = this.locals[node]!;
    const state = locals.values[local];
    let argument = NOT_READ;
    this.readArgument = () => {
      argument = offered;
      if (takesInbox && !isForSets) this.onInboxRead?.(node);
      return takesInbox ? inboxes.lend(offered) : inboxes.envelopes.values[offered];
    };
    const result = handler.run(state);
    const isSampled = callCount < SAMPLE_INTERVAL || callCount % SAMPLE_INTERVAL === 0;
    // Calls that read an inbox are very many. The order comparison checks all values once more.
    const hasReadInbox = takesInbox && argument !== NOT_READ;
    if (isSampled || !hasReadInbox) locals.assertIntact(local, subject);
    if (takesInbox) inboxes.assertIntact(subject);
    else if (argument !== NOT_READ) inboxes.envelopes.assertIntact(argument, subject);
    if (isSampled && literalOf(result) !== literalOf(handler.run(state)))
      throw notDeterministic(`${subject} gave different results for ${quoteState(state)}`);
    if (isSampled) inboxes.assertIntact(subject);
    const id = this.effects.idOf(node, result, local, isForSets && hasReadInbox && !isSampled);
    // Only one view has this local state and inbox, and the view keeps its own moves.
    if (hasReadInbox) handler.hasReadInbox = true;
    else handler.results.add(local, argument, id);
    this.calls.push(handler.id, local, argument, id);
    const effects = this.effects.lists[id]!;
    handler.hasBroadcast ||= effects.some(isBroadcast);
    return effects;
  }
}

const isBroadcast = ({ sends }: NumberedEffect): boolean =>
  sends.some(({ receiver }) => receiver !== sends[0]!.receiver);

/** The order comparison takes an exception for a different result. */
function refuseNewRead(): never {
  throw new Error('The step read its inbox only for another order of keys.');
}
