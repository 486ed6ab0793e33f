/** Numbers the results of handlers. A step that reads its inbox has many calls but few results. */

import type { Cluster } from '../../../../model/nodes/cluster.js';
import type { Effect } from '../../../../model/nodes/local-steps.js';
import { isFifo } from '../../../../model/nodes/network.js';
import type { NodeEnvelope } from '../../../../model/nodes/types.js';
import { ABSENT, PairMap } from '../tables.js';
import type { ValueIds } from './values.js';

export interface NumberedEffect {
  readonly local: number;
  readonly sent: Effect['sent'];
  readonly sends: readonly { readonly receiver: number; readonly envelope: number }[];
}

/** A result is spelled as a sequence of numbers, whose two lowest bits say what each one is. */
const LOCAL_TAG = 0;
const ENVELOPE_TAG = 1;
const RECEIVER_TAG = 2;
const NO_EFFECTS = 0;

const idIn = <T>(ids: ValueIds<T>, value: T, mayRecur: boolean): number =>
  mayRecur ? ids.idOfRecurring(value) : ids.idOf(value);

export class EffectLists {
  /** Sparse, because each beginning of a result's sequence has an id too. */
  readonly lists: (readonly NumberedEffect[] | undefined)[] = [[]];
  private readonly extended = new PairMap();
  /** The latest result's numbers. Few results are new, and only those need objects. */
  private readonly spelled: number[] = [];
  private spelledCount = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly locals: readonly ValueIds<unknown>[],
    private readonly envelopes: ValueIds<NodeEnvelope<unknown>>,
  ) {}

  /**
   * `current` is the id of the local state that the handler was given, if that is known.
   * For `mayRecur`, see `ValueIds.idOfRecurring`.
   */
  idOf(
    node: number,
    effects: readonly Effect[],
    current: number = ABSENT,
    mayRecur = false,
  ): number {
    if (effects.length === 0) return NO_EFFECTS;
    const { indexByName, nodes } = this.cluster;
    const locals = this.locals[node]!;
    const from = nodes[node]!.name;
    const currentState = current === ABSENT ? undefined : locals.values[current];
    let id = NO_EFFECTS;
    this.spelledCount = 0;
    for (const { local: state, sent } of effects) {
      const local = state === currentState ? current : idIn(locals, state, mayRecur);
      id = this.extend(id, local, LOCAL_TAG);
      for (const { to, message } of sent) {
        id = this.extend(id, idIn(this.envelopes, { from, message }, mayRecur), ENVELOPE_TAG);
        for (const name of to) id = this.extend(id, indexByName.get(name)!, RECEIVER_TAG);
      }
    }
    this.lists[id] ??= this.numbered(effects);
    return id;
  }

  /** Ignores the order of keys, of outcomes, and of messages unless they share a FIFO channel. */
  areAlike(node: number, id: number, otherId: number): boolean {
    if (id === otherId) return true;
    const { envelopes } = this;
    const keepsOrder = isFifo(this.cluster.network);
    const textOf = ({ local, sends }: NumberedEffect): string => {
      const pairs = sends
        .map(({ receiver, envelope }) => [receiver, envelopes.firstEqualIdOf(envelope)] as const)
        .sort((a, b) => a[0] - b[0] || (keepsOrder ? 0 : a[1] - b[1]));
      return `${this.locals[node]!.firstEqualIdOf(local)} ${pairs.join(' ')}`;
    };
    const texts = new Set(this.lists[id]!.map(textOf));
    const otherTexts = new Set(this.lists[otherId]!.map(textOf));
    return texts.size === otherTexts.size && [...texts].every((text) => otherTexts.has(text));
  }

  /** Takes the result that has just been spelled. */
  private numbered(effects: readonly Effect[]): NumberedEffect[] {
    let position = 0;
    const next = (): number => this.spelled[position++]!;
    return effects.map(({ sent }) => {
      const local = next();
      const sends: NumberedEffect['sends'][number][] = [];
      for (const { to } of sent) {
        const envelope = next();
        sends.push(...to.map(() => ({ receiver: next(), envelope })));
      }
      return { local, sent, sends };
    });
  }

  private extend(prefix: number, value: number, tag: number): number {
    this.spelled[this.spelledCount++] = value;
    const symbol = 4 * value + tag;
    const known = this.extended.get(prefix, symbol);
    if (known !== ABSENT) return known;
    return this.extended.add(prefix, symbol, this.lists.push(undefined) - 1);
  }
}
