/** Symmetry reduction and state validation for generic protocols (see protocol.ts). */
import type { ProtocolProperty, Protocol } from '../../model/protocol.js';

/**
 * Returns a function that maps a state to the key of its symmetry class: the smallest JSON text in
 * its orbit under the given generators.
 */
export function createSymmetryKey<S>(
  exchanges: readonly ((state: S) => S)[],
): (state: S) => string {
  if (exchanges.length === 0) return (state) => JSON.stringify(state);
  return (state) => {
    const images = new Map([[JSON.stringify(state), state]]);
    // `images` grows during the iteration, until it holds every permutation of the state.
    for (const image of images.values()) {
      for (const permute of exchanges) {
        const permutedState = permute(image);
        images.set(JSON.stringify(permutedState), permutedState);
      }
    }
    return [...images.keys()].reduce((smallestText, text) =>
      text < smallestText ? text : smallestText,
    );
  };
}

/** Throws unless each symmetry generator preserves the properties and successors of `state`. */
export function assertSymmetries<S, A>(
  { next, properties, exchanges = [] }: Protocol<S, A>,
  state: S,
  symmetryKeyOf: (state: S) => string,
): void {
  /** Evaluates the property on a state or, for a step invariant, on all of its outgoing steps. */
  const holds = (property: ProtocolProperty<S, A>, subjectState: S): boolean =>
    property.kind === 'step'
      ? next(subjectState).every((step) => property.holds(subjectState, step))
      : property.holds(subjectState);
  const successorKeys = (subjectState: S): string =>
    [...new Set(next(subjectState).map((step) => symmetryKeyOf(step.next)))].sort().join('\n');
  for (const [index, permute] of exchanges.entries()) {
    const image = permute(state);
    const differingProperty = properties.find(
      (property) => holds(property, state) !== holds(property, image),
    )?.name;
    const difference =
      differingProperty ??
      (successorKeys(state) === successorKeys(image) ? undefined : 'the set of successor states');
    if (difference !== undefined)
      throw new Error(
        `exchanges[${index}] is not a symmetry: ${difference} differs ` +
          `between ${JSON.stringify(state)} and ${JSON.stringify(image)}`,
      );
  }
}

/** Throws unless the state is plain JSON data. Otherwise distinct states could get the same key. */
export function assertPlainData(state: unknown): void {
  if (!isPlainData(state))
    throw new Error(
      'A state must be plain data (numbers, strings, arrays and objects), ' +
        `not ${describeNonPlainPart(state)}.`,
    );
}

const isPlainData = (data: unknown): boolean => {
  if (data === null || ['string', 'boolean'].includes(typeof data) || Number.isFinite(data))
    return true;
  if (Array.isArray(data)) return data.every(isPlainData);
  const isObject =
    typeof data === 'object' &&
    [Object.prototype, null].includes(Object.getPrototypeOf(data) as object | null);
  return (
    isObject && Object.values(data).every((value) => value === undefined || isPlainData(value))
  );
};

/** Describes the part of `data` that is not plain JSON. */
function describeNonPlainPart(data: unknown): string {
  const offendingEntry =
    typeof data === 'object' && data !== null
      ? Object.entries(data).find(([, value]) => value !== undefined && !isPlainData(value))
      : undefined;
  if (offendingEntry !== undefined)
    return `${describeNonPlainPart(offendingEntry[1])} in ${offendingEntry[0]}`;
  return typeof data === 'object' && data !== null ? data.constructor.name : String(data);
}
