/** Recognizes the events that have only the usual fields, each with a value that the schema allows. */

import { isSafeJson } from '../../trace/parse/scan.js';

/** An event or a reported vote for which `hasOnlyFields` is true. Ballots are not validated. */
export interface UsualFields {
  readonly at: string;
  readonly kind: string;
  readonly ballot?: unknown;
  readonly promised?: unknown;
  readonly value?: unknown;
  readonly slot?: number;
  readonly from?: number;
  readonly floor?: number;
  readonly upto?: number;
  readonly votes?: readonly unknown[];
  readonly quorum?: readonly unknown[];
  readonly of?: 'prepare' | 'accept';
  readonly op?: string;
  readonly ops?: readonly string[];
}

/** Each field is one bit, so that a set of fields is a number. */
const [AT, KIND, BALLOT, VALUE, SLOT, FROM, FLOOR, UPTO] = [1, 2, 4, 8, 16, 32, 64, 128];
const [VOTES, OF, PROMISED, OP, DOES, EXPECTED, APPLIED] = [
  256, 512, 1024, 2048, 4096, 8192, 16384,
];
const [QUORUM, OPS, RESULT, INSTALLED, UNUSUAL] = [1 << 15, 1 << 16, 1 << 17, 1 << 18, 1 << 19];

interface FieldSets {
  readonly required: number;
  readonly optional: number;
}

const event = (required = 0, optional = 0): FieldSets => ({
  required: AT | KIND | required,
  optional,
});

export const LOG_VOTE: FieldSets = { required: SLOT | BALLOT | VALUE, optional: 0 };
/** A vote in a promise for one slot need not repeat that slot. */
export const SLOT_VOTE: FieldSets = { required: BALLOT | VALUE, optional: SLOT };
export const LOG_EVENTS: ReadonlyMap<string, FieldSets> = new Map([
  ['propose', event(VALUE, OP)],
  ['prepare', event(BALLOT, FROM | SLOT)],
  ['promise', event(BALLOT | VOTES, FROM | FLOOR | SLOT)],
  ['accept', event(BALLOT | SLOT | VALUE, QUORUM | OPS)],
  ['accepted', event(BALLOT | SLOT | VALUE, OPS)],
  ['nack', event(BALLOT | OF, SLOT | PROMISED)],
  ['chosen', event(SLOT | VALUE, BALLOT | OPS)],
  ['decided', event(SLOT | VALUE, BALLOT | OPS)],
  ['applied', event(SLOT | VALUE, OPS)],
  ['executed', event(SLOT | OP, RESULT)],
  ['skipped', event(SLOT | OP, RESULT)],
  ['returned', event(0, OP | SLOT | VALUE)],
  ['failed', event(0, OP)],
  ['unknown', event(0, OP)],
  ['read', event(0, OP | UPTO)],
  ['trim', event(UPTO)],
  ['snapshot', event(UPTO, VALUE | INSTALLED)],
  ['crash', event()],
  ['restart', event(0, PROMISED | VOTES)],
]);

export const REGISTER_VOTE: FieldSets = { required: BALLOT | VALUE, optional: 0 };
export const REGISTER_EVENTS: ReadonlyMap<string, FieldSets> = new Map([
  ['propose', event(VALUE | OP | DOES, EXPECTED)],
  ['prepare', event(BALLOT)],
  ['promise', event(BALLOT | VOTES)],
  ['accept', event(BALLOT | VALUE, QUORUM)],
  ['accepted', event(BALLOT | VALUE)],
  ['nack', event(BALLOT | OF, PROMISED)],
  ['chosen', event(VALUE, BALLOT)],
  ['decided', event(VALUE, BALLOT)],
  ['returned', event(OP, VALUE | APPLIED)],
  ['unknown', event(OP)],
  ['crash', event()],
  ['restart', event(0, PROMISED | VOTES)],
]);

/** Slots index arrays, so higher ones are left to the checker. */
const MAX_SLOT = 100_000;

/** The depth of the value of a reported vote, which is the deepest value in an event. */
const VALUE_DEPTH = 3;

const isSlot = (value: unknown): boolean =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= MAX_SLOT;

const isValue = (value: unknown): boolean =>
  typeof value === 'string' || isSafeJson(value, VALUE_DEPTH);

const isOperationId = (value: unknown): boolean =>
  typeof value === 'string' && value.length >= 1 && value.length <= 128;

function bitOf(name: string, value: unknown): number {
  switch (name) {
    case 'at':
      return AT;
    case 'kind':
      return KIND;
    case 'ballot':
      return BALLOT;
    case 'value':
      return isValue(value) ? VALUE : UNUSUAL;
    case 'slot':
      return isSlot(value) ? SLOT : UNUSUAL;
    case 'from':
      return isSlot(value) ? FROM : UNUSUAL;
    case 'floor':
      return isSlot(value) ? FLOOR : UNUSUAL;
    case 'upto':
      return isSlot(value) ? UPTO : UNUSUAL;
    case 'votes':
      return Array.isArray(value) ? VOTES : UNUSUAL;
    case 'quorum':
      return Array.isArray(value) ? QUORUM : UNUSUAL;
    case 'of':
      return value === 'prepare' || value === 'accept' ? OF : UNUSUAL;
    case 'promised':
      return PROMISED;
    case 'op':
      return isOperationId(value) ? OP : UNUSUAL;
    case 'ops':
      return Array.isArray(value) && value.every(isOperationId) ? OPS : UNUSUAL;
    case 'result':
      return isValue(value) ? RESULT : UNUSUAL;
    case 'installed':
      return typeof value === 'boolean' ? INSTALLED : UNUSUAL;
    case 'does':
      return value === 'read' || value === 'write' || value === 'compare-and-set' ? DOES : UNUSUAL;
    case 'expected':
      return isValue(value) ? EXPECTED : UNUSUAL;
    case 'applied':
      return typeof value === 'boolean' ? APPLIED : UNUSUAL;
    default:
      return UNUSUAL;
  }
}

export function hasOnlyFields(
  data: unknown,
  { required, optional }: FieldSets,
): data is UsualFields {
  if (typeof data !== 'object' || data === null) return false;
  let present = 0;
  for (const name in data) present |= bitOf(name, (data as Record<string, unknown>)[name]);
  const hasSlotAndRange = (present & SLOT) !== 0 && (present & (FROM | FLOOR)) !== 0;
  return (present & ~optional) === required && !hasSlotAndRange;
}
