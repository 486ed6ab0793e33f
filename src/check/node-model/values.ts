/**
 * Hashes and compares states and messages without building their text. As in a search, the order of
 * keys does not matter, and an undefined field is absent. values.test.ts compares this with
 * `canonicalText`.
 */

import { isFifo, keepsOneCopy, type Inbox } from '../../../model/nodes/network.js';
import { literalOf } from '../../../model/nodes/text.js';
import type { NodeEnvelope, NodeNetwork } from '../../../model/nodes/types.js';
import { hasFields, isSameJson } from '../../base/objects.js';
import type { FieldDifference } from './types.js';

/** The result has 30 bits, which V8 stores without allocating. */
function mix(hash: number, part: number): number {
  const product = Math.imul(Math.imul(hash, 0x01000193) ^ part, 0x9e3779b1);
  return (product ^ (product >>> 15)) & 0x3fffffff;
}

function hashOfText(text: string): number {
  let hash = 1;
  for (let index = 0; index < text.length; index++)
    hash = (Math.imul(hash, 257) + text.charCodeAt(index)) & 0x3fffffff;
  return hash;
}

export function hashOf(value: unknown): number {
  if (typeof value === 'number') return mix(mix(value, value / 2 ** 32), value * 2 ** 30);
  let hash = 1;
  if (typeof value === 'string') {
    hash = hashOfText(value);
  } else if (Array.isArray(value)) {
    for (const item of value) hash = mix(hash, hashOf(item));
  } else if (hasFields(value)) {
    for (const key in value)
      if (value[key] !== undefined) hash ^= mix(hashOfText(key), hashOf(value[key]));
  } else if (value === true) hash = 2;
  return hash;
}

function haveSameItems(left: readonly unknown[], right: readonly unknown[]): boolean {
  const sorted = (items: readonly unknown[]): string[] =>
    items.map((item) => literalOf(item)).sort();
  return left.length === right.length && isSameJson(sorted(left), sorted(right));
}

export function differencesOf(expected: unknown, actual: unknown, path: string): FieldDifference[] {
  if (isSameJson(expected, actual)) return [];
  const isList = Array.isArray(expected);
  if (!hasFields(expected) || !hasFields(actual) || isList !== Array.isArray(actual))
    return [{ path, expected, actual }];
  if (isList && Array.isArray(actual) && haveSameItems(expected, actual))
    return [{ path, expected, actual, isReordered: true }];
  return Object.keys({ ...expected, ...actual }).flatMap((key) =>
    differencesOf(expected[key], actual[key], isList ? `${path}[${key}]` : `${path}.${key}`),
  );
}

const textByEnvelope = new WeakMap<object, string>();

function textOf(envelope: NodeEnvelope<unknown>): string {
  if (!textByEnvelope.has(envelope)) textByEnvelope.set(envelope, literalOf(envelope.message));
  return textByEnvelope.get(envelope)!;
}

const compareText = (left: string, right: string): number =>
  left === right ? 0 : left < right ? -1 : 1;

const orderOn =
  (network: NodeNetwork) =>
  (left: NodeEnvelope<unknown>, right: NodeEnvelope<unknown>): number =>
    left.from !== right.from || isFifo(network)
      ? compareText(left.from, right.from)
      : compareText(textOf(left), textOf(right));

/** Returns the inbox that `withEnvelope` would build from these envelopes in quadratic time. */
export function inboxOf(network: NodeNetwork, envelopes: Inbox): Inbox {
  const compare = orderOn(network);
  const sorted = [...envelopes].sort(compare);
  if (!keepsOneCopy(network)) return sorted;
  return sorted.filter(
    (envelope, index) => index === 0 || compare(sorted[index - 1]!, envelope) !== 0,
  );
}

/** Like `withEnvelope`, but finds the place by binary search. */
export function inboxWith(
  network: NodeNetwork,
  inbox: Inbox,
  envelope: NodeEnvelope<unknown>,
): Inbox {
  const compare = orderOn(network);
  let [low, high] = [0, inbox.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const order = compare(inbox[middle]!, envelope);
    if (order === 0 && keepsOneCopy(network)) return inbox;
    if (order <= 0) low = middle + 1;
    else high = middle;
  }
  return inbox.slice(0, low).concat([envelope], inbox.slice(low));
}
