/**
 * Maps values to indexes: x, y, z and any others that the implementation mentions. In Multi-Paxos
 * the index also encodes the slot (model/slots.ts).
 */
import { anyOf } from '../../../model/synod.js';
import type { Value } from '../../../model/words.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import type { DriveProfile } from '../adapter/profiles.js';
import { driveProfileNamed } from '../adapter/profiles.js';
import { sameJson, showValue } from '../module/token-text.js';

/**
 * The proposed values. Clients ask the leader under test for x and later z; rivals propose y and z.
 */
export const [X, Y, Z]: readonly [Value, Value, Value] = [0, 1, 2];
const NAMED_VALUE_COUNT = 3;

/** The values that clients send directly to acceptors in fast ballots. */
export const CLIENTS_ASK: readonly Value[] = [X, Y];

/**
 * The size of each slot's range of value indexes. It exceeds the number of values that any test
 * uses.
 */
export const VALUES_IN_SLOT = 2 ** 20;

/**
 * The "any" value, which opens a fast ballot (model/fast.ts). Its index would belong to slot 2, but
 * Multi-Paxos has no fast ballots here.
 */
export const ANY: Value = anyOf({ values: VALUES_IN_SLOT + 1 });

/**
 * A value as it appears in wire messages. Only Multi-Paxos messages have a slot, numbered from 1.
 */
export interface Told {
  readonly slot?: number;
  readonly value: unknown;
}

/** A proposal as it appears in wire messages: a value or `any`. */
export type Proposed = Partial<Told> & { readonly any?: true };

export class Values {
  private readonly strangers: unknown[] = [];

  /** `names` gives the wire values of x, y and z. */
  constructor(
    readonly profile: DriveProfile = driveProfileNamed(),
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
    return this.profile.hasSlots;
  }

  /** True for Fast Paxos, where clients propose directly in some ballots. */
  get isFast(): boolean {
    return this.profile.hasFastBallots;
  }

  token(value: Value): unknown {
    const index = value % VALUES_IN_SLOT;
    return index < NAMED_VALUE_COUNT
      ? this.names[index]
      : this.strangers[index - NAMED_VALUE_COUNT];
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
    const identicalValue = [X, Y, Z].find((value) => this.token(value) === token);
    if (identicalValue !== undefined) return identicalValue;
    const key = sameJson(token);
    const isEqual = (other: unknown): boolean => sameJson(other) === key;
    const equalValue = [X, Y, Z].find((value) => isEqual(this.token(value)));
    if (equalValue !== undefined) return equalValue;
    const extraIndex = this.strangers.findIndex(isEqual);
    return NAMED_VALUE_COUNT + (extraIndex >= 0 ? extraIndex : this.strangers.push(token) - 1);
  }

  show(value: Value): string {
    if (this.isFast && value === ANY) return 'any';
    const token = this.token(value);
    const key =
      value % VALUES_IN_SLOT < NAMED_VALUE_COUNT ? showValue(token) : JSON.stringify(token);
    return this.isLog ? `${key} in slot ${this.slotOf(value)}` : key;
  }
}
