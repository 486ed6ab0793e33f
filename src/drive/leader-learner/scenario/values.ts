/**
 * Maps values to indexes: x, y, z and any others that the implementation mentions. In Multi-Paxos
 * the index also encodes the slot (model/slots.ts).
 */

import { fastAnyValue } from '../../../../model/synod.js';
import { type Value, PLAIN_NAMES } from '../../../../model/types.js';
import { jsonValueKey, formatWireValue } from '../../adapter/module/token-text.js';
import { type DriveProfile, driveProfileNamed } from '../../adapter/profiles.js';

/**
 * The indexes of the proposed values x, y and z. Clients ask the leader under test for x and later
 * z; competing leaders propose y and z.
 */
export const [X, Y, Z]: readonly [Value, Value, Value] = [0, 1, 2];
const NAMED_VALUE_COUNT = 3;

/** The values that clients send directly to acceptors in fast ballots. */
export const FAST_CLIENT_VALUES: readonly Value[] = [X, Y];

/**
 * The size of each slot's range of value indexes. It exceeds the number of values that any test
 * uses.
 */
export const VALUES_IN_SLOT = 2 ** 20;

/**
 * The index of the Fast Paxos "any" value, which opens a fast ballot (model/fast.ts). In
 * Multi-Paxos this index would denote a value of slot 2, but Multi-Paxos tests have no fast
 * ballots.
 */
export const ANY_VALUE: Value = fastAnyValue({ values: VALUES_IN_SLOT + 1 });

/**
 * A value as it appears in wire messages. Only Multi-Paxos messages have a slot, numbered from 1.
 */
export interface WireValue {
  readonly slot?: number;
  readonly value: unknown;
}

/** A proposal as it appears in wire messages: a value or `any`. */
export type WireProposal = Partial<WireValue> & { readonly any?: true };

export class ValueTable {
  private readonly extraValues: unknown[] = [];
  private readonly indexByKey: Map<string, Value>;

  /** `names` gives the wire values of x, y and z. */
  constructor(
    readonly profile: DriveProfile = driveProfileNamed(),
    private readonly names: readonly [unknown, unknown, unknown] = [
      PLAIN_NAMES.value(X),
      PLAIN_NAMES.value(Y),
      PLAIN_NAMES.value(Z),
    ],
  ) {
    this.indexByKey = new Map([Z, Y, X].map((value) => [jsonValueKey(names[value]), value]));
  }

  copyWithWireValues(...names: readonly [unknown, unknown, unknown]): ValueTable {
    return new ValueTable(this.profile, names);
  }

  get isMultiPaxos(): boolean {
    return this.profile.hasSlots;
  }

  /** True for Fast Paxos, where clients propose directly in some ballots. */
  get isFast(): boolean {
    return this.profile.hasFastBallots;
  }

  toWireValue(value: Value): unknown {
    const index = value % VALUES_IN_SLOT;
    return index < NAMED_VALUE_COUNT
      ? this.names[index]
      : this.extraValues[index - NAMED_VALUE_COUNT];
  }

  slotOf(value: Value): number {
    return this.isMultiPaxos ? Math.floor(value / VALUES_IN_SLOT) + 1 : 1;
  }

  encodeValue(value: Value): WireValue {
    return {
      ...(this.isMultiPaxos && { slot: this.slotOf(value) }),
      value: this.toWireValue(value),
    };
  }

  encodeProposal(value: Value): WireProposal {
    return this.isFast && value === ANY_VALUE ? { any: true } : this.encodeValue(value);
  }

  decodeProposal({ slot = 1, value, any }: WireProposal): Value {
    return any === true ? ANY_VALUE : (slot - 1) * VALUES_IN_SLOT + this.indexOf(value);
  }

  indexOf(token: unknown): Value {
    const namedValue = this.names.indexOf(token);
    if (namedValue >= 0) return namedValue;
    const key = jsonValueKey(token);
    if (!this.indexByKey.has(key))
      this.indexByKey.set(key, NAMED_VALUE_COUNT + this.extraValues.push(token) - 1);
    return this.indexByKey.get(key)!;
  }

  format(value: Value): string {
    if (this.isFast && value === ANY_VALUE) return 'any';
    const token = this.toWireValue(value);
    const key =
      value % VALUES_IN_SLOT < NAMED_VALUE_COUNT ? formatWireValue(token) : JSON.stringify(token);
    return this.isMultiPaxos ? `${key} in slot ${this.slotOf(value)}` : key;
  }
}
