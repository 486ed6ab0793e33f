/**
 * Memoises the calls of a node model's handlers. `receive` runs once for a local state and a message.
 * A step runs once for a local state, and again for each inbox only if it reads the inbox.
 */
import type { Cluster } from '../../../model/nodes/cluster.js';
import { receiveEffects, restartEffects, stepEffects } from '../../../model/nodes/local-steps.js';
import type { Effect } from '../../../model/nodes/local-steps.js';
import { isFifo } from '../../../model/nodes/network.js';
import type { Inbox } from '../../../model/nodes/network.js';
import { literalOf } from '../../../model/nodes/text.js';
import type { NodeEnvelope } from '../../../model/nodes/types.js';
import { quoteState } from '../general/plain-data.js';
import { notDeterministic } from '../general/properties.js';
import type { InboxIds } from './inboxes.js';
import type { CallLog, RecordedCall } from './orders/recorded-call.js';
import { ABSENT, PairMap } from './tables.js';
import type { ValueIds } from './values.js';

export interface NumberedEffect {
  readonly local: number;
  readonly sent: Effect['sent'];
  readonly sends: readonly { readonly receiver: number; readonly envelope: number }[];
}

/** One handler of one node. Its second argument is an inbox or an envelope. */
interface Handler {
  readonly node: number;
  readonly subject: string;
  readonly takesInbox: boolean;
  run(local: unknown, argument: () => unknown): Effect[];
  /** The index in `calls` for a local state and the id of the argument, or `NOT_READ`. */
  readonly callIndices: PairMap;
  readonly results: Map<string, readonly NumberedEffect[]>;
}

interface Call {
  readonly handler: Handler;
  readonly local: number;
  readonly argument: number;
  readonly effects: readonly NumberedEffect[];
}

/** Stands for the id of an argument that the handler did not read. */
const NOT_READ = 2 ** 31 - 1;
const NO_EFFECTS: readonly NumberedEffect[] = [];

/** A handler runs twice in this many first calls, and then in one call of this many. */
const DETERMINISM_SAMPLE_INTERVAL = 128;

export class HandlerCalls implements CallLog {
  readonly isSample = false;
  private readonly calls: Call[] = [];
  private readonly steps: Map<string, Handler>[];
  private readonly receivers: Handler[];
  private readonly restarts: Handler[];

  constructor(
    private readonly cluster: Cluster,
    private readonly locals: readonly ValueIds<unknown>[],
    private readonly inboxes: InboxIds,
  ) {
    const handlerOf = (
      node: number,
      title: string,
      takesInbox: boolean,
      run: Handler['run'],
    ): Handler => ({
      node,
      subject: `${title} of ${cluster.nodes[node]!.name}`,
      takesInbox,
      run,
      callIndices: new PairMap(),
      results: new Map(),
    });
    this.steps = cluster.nodes.map((definition, node) => {
      const stepOf = (name: string): Handler =>
        handlerOf(node, `Step ${name}`, true, (local, readInbox) =>
          stepEffects(cluster, definition, name, local, contextOf(definition.name, readInbox)),
        );
      return new Map(Object.keys(definition.steps ?? {}).map((name) => [name, stepOf(name)]));
    });
    this.receivers = cluster.nodes.map((definition, node) =>
      handlerOf(node, 'The receive handler', false, (local, readEnvelope) =>
        receiveEffects(cluster, definition, local, readEnvelope() as NodeEnvelope<unknown>),
      ),
    );
    this.restarts = cluster.nodes.map((definition, node) =>
      handlerOf(node, 'The restart handler', false, (local) => restartEffects(definition, local)),
    );
  }

  step(node: number, name: string, local: number, inbox: number): readonly NumberedEffect[] {
    const handler = this.steps[node]!.get(name)!;
    return this.lookUp(handler, local, NOT_READ) ?? this.call(handler, local, inbox);
  }

  receive(node: number, local: number, envelope: number): readonly NumberedEffect[] {
    const handler = this.receivers[node]!;
    return this.lookUp(handler, local, envelope) ?? this.call(handler, local, envelope);
  }

  restart(node: number, local: number): readonly NumberedEffect[] {
    const handler = this.restarts[node]!;
    return this.lookUp(handler, local, NOT_READ) ?? this.call(handler, local, NOT_READ);
  }

  get callCount(): number {
    return this.calls.length;
  }

  readsInbox(index: number): boolean {
    const { handler, argument } = this.calls[index]!;
    return handler.takesInbox && argument !== NOT_READ;
  }

  callAt(index: number): RecordedCall {
    const { inboxes } = this;
    const { handler, local, argument, effects } = this.calls[index]!;
    const { node, subject, takesInbox } = handler;
    const args = [this.locals[node]!.argumentOf(local)];
    if (argument !== NOT_READ)
      args.push((takesInbox ? inboxes : inboxes.envelopes).argumentOf(argument));
    return {
      subject,
      args,
      hasSameResult: ([state, value]) => {
        const others = handler.run(state, () => value ?? refuseNewRead());
        return this.areAlike(node, effects, this.numberEffects(node, others));
      },
    };
  }

  private lookUp(
    { callIndices }: Handler,
    local: number,
    argument: number,
  ): readonly NumberedEffect[] | undefined {
    const index = callIndices.get(local, argument);
    return index === ABSENT ? undefined : this.calls[index]!.effects;
  }

  private call(handler: Handler, local: number, offered: number): readonly NumberedEffect[] {
    const { inboxes, calls } = this;
    const { node, subject, takesInbox } = handler;
    const locals = this.locals[node]!;
    const state = locals.values[local];
    let argument = NOT_READ;
    const run = (): Effect[] => {
      const result = handler.run(state, () => {
        argument = offered;
        return takesInbox ? inboxes.lend(offered) : inboxes.envelopes.values[offered];
      });
      locals.assertIntact(local, subject);
      if (takesInbox) inboxes.assertIntact(subject);
      else if (argument !== NOT_READ) inboxes.envelopes.assertIntact(argument, subject);
      return result;
    };
    const result = run();
    const count = calls.length;
    const isSampled =
      count < DETERMINISM_SAMPLE_INTERVAL || count % DETERMINISM_SAMPLE_INTERVAL === 0;
    if (isSampled && literalOf(result) !== literalOf(run()))
      throw notDeterministic(`${subject} gave different results for ${quoteState(state)}`);
    const effects = this.shared(handler, this.numberEffects(node, result, local));
    // Only one view has this local state and inbox, and the view keeps its own moves.
    if (!takesInbox || argument === NOT_READ) handler.callIndices.add(local, argument, count);
    calls.push({ handler, local, argument, effects });
    return effects;
  }

  /** A step that reads the inbox has few results but very many calls, so equal results share a list. */
  private shared(
    { results }: Handler,
    effects: readonly NumberedEffect[],
  ): readonly NumberedEffect[] {
    if (effects === NO_EFFECTS) return effects;
    let key = '';
    for (const { local, sent, sends } of effects) {
      key += `;${local}`;
      for (const { to } of sent) key += `/${to.length}`;
      for (const { receiver, envelope } of sends) key += `,${receiver}:${envelope}`;
    }
    if (!results.has(key)) results.set(key, effects);
    return results.get(key)!;
  }

  private numberEffects(
    node: number,
    effects: readonly Effect[],
    knownLocal = ABSENT,
  ): readonly NumberedEffect[] {
    if (effects.length === 0) return NO_EFFECTS;
    const { indexByName, nodes } = this.cluster;
    const locals = this.locals[node]!;
    const knownState = knownLocal === ABSENT ? undefined : locals.values[knownLocal];
    return effects.map(({ local, sent }) => ({
      local: local === knownState ? knownLocal : locals.idOf(local),
      sent,
      sends: sent.flatMap(({ to, message }) => {
        const envelope = this.inboxes.envelopes.idOf({ from: nodes[node]!.name, message });
        return to.map((name) => ({ receiver: indexByName.get(name)!, envelope }));
      }),
    }));
  }

  /** Ignores the order of outcomes, and that of messages unless they share a FIFO channel. */
  private areAlike(
    node: number,
    effects: readonly NumberedEffect[],
    others: readonly NumberedEffect[],
  ): boolean {
    if (effects === others) return true;
    const { envelopes } = this.inboxes;
    const keepsOrder = isFifo(this.cluster.network);
    const textOf = ({ local, sends }: NumberedEffect): string => {
      const pairs = sends
        .map(({ receiver, envelope }) => [receiver, envelopes.firstEqualIdOf(envelope)] as const)
        .sort((a, b) => a[0] - b[0] || (keepsOrder ? 0 : a[1] - b[1]));
      return `${this.locals[node]!.firstEqualIdOf(local)} ${pairs.join(' ')}`;
    };
    const texts = new Set(effects.map(textOf));
    const otherTexts = new Set(others.map(textOf));
    return texts.size === otherTexts.size && [...texts].every((text) => otherTexts.has(text));
  }
}

const contextOf = (self: string, readInbox: () => unknown): { self: string; inbox: Inbox } => ({
  self,
  get inbox() {
    return readInbox() as Inbox;
  },
});

/** The order comparison takes an exception for a different result. */
function refuseNewRead(): never {
  throw new Error('The step read its inbox only for another order of keys.');
}
