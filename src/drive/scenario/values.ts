/** Values by index: x, y, z, and whatever else a subject speaks of. In a log the index says the slot, too (model/slots.ts). */
import { anyOf } from '../../../model/synod.js';
import type { Value } from '../../../model/words.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import type { Profile } from '../adapter/profile.js';
import { sameJson, showValue } from '../module/token-text.js';

/** What clients ask for: x first of the subject, z later; its rivals y and z. */
export const [X, Y, Z]: readonly [Value, Value, Value] = [0, 1, 2];
const KNOWN = 3;

/** What clients send to acceptors, where they may. */
export const CLIENTS_ASK: readonly Value[] = [X, Y];

/** More than anybody speaks of: so far the values of a slot are from those of the next. */
export const VALUES_IN_SLOT = 2 ** 20;

/** What a leader proposes to let clients propose (model/fast.ts). Logs, where this is a value of the second slot, have no such ballots. */
export const ANY: Value = anyOf({ values: VALUES_IN_SLOT + 1 });

/** A value as messages tell it. Only those of a log say the slot, which is counted from 1. */
export interface Told {
  readonly slot?: number;
  readonly value: unknown;
}

/** A proposal as messages tell it: with a value, or with `any`. */
export type Proposed = Partial<Told> & { readonly any?: true };

export class Values {
  private readonly strangers: unknown[] = [];

  /** `names`: what x, y and z are called on the wire. */
  constructor(
    readonly profile: Profile = 'synod',
    private readonly names: readonly [unknown, unknown, unknown] = [
      PLAIN_NAMES.value(X),
      PLAIN_NAMES.value(Y),
      PLAIN_NAMES.value(Z),
    ],
  ) {}

  called(...names: readonly [unknown, unknown, unknown]): Values {
    return new Values(this.profile, names);
  }

  get isLog(): boolean {
    return this.profile === 'multi';
  }

  /** Clients propose in some ballots. */
  get isFast(): boolean {
    return this.profile === 'fast';
  }

  token(value: Value): unknown {
    const index = value % VALUES_IN_SLOT;
    return index < KNOWN ? this.names[index] : this.strangers[index - KNOWN];
  }

  slotOf(value: Value): number {
    return this.isLog ? Math.floor(value / VALUES_IN_SLOT) + 1 : 1;
  }

  told(value: Value): Told {
    return { ...(this.isLog && { slot: this.slotOf(value) }), value: this.token(value) };
  }

  proposed(value: Value): Proposed {
    return this.isFast && value === ANY ? { any: true } : this.told(value);
  }

  indexIn({ slot = 1, value, any }: Proposed): Value {
    return any === true ? ANY : (slot - 1) * VALUES_IN_SLOT + this.indexOf(value);
  }

  indexOf(token: unknown): Value {
    const word = [X, Y, Z].find((value) => this.token(value) === token);
    if (word !== undefined) return word;
    const text = sameJson(token);
    const same = (other: unknown): boolean => sameJson(other) === text;
    const known = [X, Y, Z].find((value) => same(this.token(value)));
    if (known !== undefined) return known;
    const place = this.strangers.findIndex(same);
    return KNOWN + (place >= 0 ? place : this.strangers.push(token) - 1);
  }

  show(value: Value): string {
    if (this.isFast && value === ANY) return 'any';
    const token = this.token(value);
    const text = value % VALUES_IN_SLOT < KNOWN ? showValue(token) : JSON.stringify(token);
    return this.isLog ? `${text} in slot ${this.slotOf(value)}` : text;
  }
}
