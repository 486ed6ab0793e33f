/**
 * The symmetries of the built-in protocols. Records the protocols whose symmetries the test suite verifies, so that the model checker
 * need not verify them again. The record holds the functions themselves: a copy of the protocol with
 * another step function, property or exchange is not covered.
 */

import type { Protocol } from '../protocol.js';

/** Maps a protocol's `next` to the exchanges and `holds` functions that belong to it. */
const provenFunctions = new WeakMap<object, ReadonlySet<unknown>>();

const functionsOf = <S, A>({ exchanges = [], properties }: Protocol<S, A>): unknown[] => [
  ...exchanges,
  ...properties.map(({ holds }) => holds),
];

export function withProvenSymmetry<S, A>(protocol: Protocol<S, A>): Protocol<S, A> {
  provenFunctions.set(protocol.next, new Set(functionsOf(protocol)));
  return protocol;
}

export function hasProvenSymmetry<S, A>(protocol: Protocol<S, A>): boolean {
  const functions = provenFunctions.get(protocol.next);
  return functions !== undefined && functionsOf(protocol).every((own) => functions.has(own));
}
