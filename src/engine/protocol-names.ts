/** States that differ in names only, for protocols that say which names may be exchanged. */
import type { Claim, Protocol } from '../../model/protocol.js';

/** The text that a state shares with all that the exchanges make of it, one after the other, and with no other state. */
export function classBy<S>(exchanges: readonly ((state: S) => S)[]): (state: S) => string {
  if (exchanges.length === 0) return (state) => JSON.stringify(state);
  return (state) => {
    const images = new Map([[JSON.stringify(state), state]]);
    // Grows while it is walked through.
    for (const image of images.values()) {
      for (const exchange of exchanges) {
        const other = exchange(image);
        images.set(JSON.stringify(other), other);
      }
    }
    return [...images.keys()].reduce((least, text) => (text < least ? text : least));
  };
}

/** Throws unless the same can happen, and the same holds, after each exchange. */
export function checkExchanges<S, A>(
  { next, properties, exchanges = [] }: Protocol<S, A>,
  state: S,
  classOf: (state: S) => string,
): void {
  /** What it says of the state, or of all steps out of it. */
  const holds = (claim: Claim<S, A>, of: S): boolean =>
    claim.kind === 'step' ? next(of).every((step) => claim.holds(of, step)) : claim.holds(of);
  const future = (of: S): string =>
    [...new Set(next(of).map((step) => classOf(step.next)))].sort().join('\n');
  for (const [index, exchange] of exchanges.entries()) {
    const other = exchange(state);
    const broken = properties.find((claim) => holds(claim, state) !== holds(claim, other))?.name;
    const what = broken ?? (future(state) === future(other) ? undefined : 'what can happen next');
    if (what !== undefined)
      throw new Error(
        `exchanges[${index}] exchanges names that are told apart: ${what} differs between ${JSON.stringify(state)} and ${JSON.stringify(other)}`,
      );
  }
}

/** Throws for what JSON does not tell apart: two states would be taken for one. */
export function checkPlain(state: unknown): void {
  if (!isPlain(state))
    throw new Error(
      `a state is plain data (numbers, text, lists, objects), so that states can be compared: not ${describe(state)}`,
    );
}

const isPlain = (data: unknown): boolean => {
  if (data === null || ['string', 'boolean'].includes(typeof data) || Number.isFinite(data))
    return true;
  if (Array.isArray(data)) return data.every(isPlain);
  const isObject =
    typeof data === 'object' &&
    [Object.prototype, null].includes(Object.getPrototypeOf(data) as object | null);
  return isObject && Object.values(data).every((value) => value === undefined || isPlain(value));
};

/** The part of it that is at fault. */
function describe(data: unknown): string {
  const inner =
    typeof data === 'object' && data !== null
      ? Object.entries(data).find(([, value]) => value !== undefined && !isPlain(value))
      : undefined;
  if (inner !== undefined) return `${describe(inner[1])} in ${inner[0]}`;
  return typeof data === 'object' && data !== null ? data.constructor.name : String(data);
}
