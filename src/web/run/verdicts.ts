/** Which properties a run keeps: where each was first broken, and why, in the words of the run. */
import { propertiesOf } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import type { Played, Taken } from './run.js';

export interface Verdict {
  readonly property: Property;
  /** After how many steps it was first broken; of a possibility, first shown. Null: not in this run. */
  readonly first: number | null;
  readonly because: string;
}

const known = new WeakMap<Played, readonly Verdict[]>();

/** All properties, in the order of the catalogue. */
export function verdictsOf(played: Played): readonly Verdict[] {
  const verdicts =
    known.get(played) ??
    propertiesOf(played.protocol).map((property) => verdictOf(played, property));
  known.set(played, verdicts);
  return verdicts;
}

function verdictOf(played: Played, property: Property): Verdict {
  const { protocol, start, steps } = played;
  if (property.kind !== 'step') {
    const isWanted = property.kind === 'possibility';
    if (property.holds(protocol, start) === isWanted)
      return { property, first: 0, because: isWanted ? '' : property.because(protocol, start) };
  }
  for (const [at, step] of steps.entries()) {
    const because = brokenBy(played, property, step);
    if (because !== null) return { property, first: at + 1, because };
  }
  return { property, first: null, because: '' };
}

function brokenBy(
  { protocol }: Played,
  property: Property,
  { before, after, transition }: Taken,
): string | null {
  if (transition === null) return null;
  switch (property.kind) {
    case 'step':
      return property.holds(before, transition) ? null : property.because(before, transition);
    case 'state':
      return before === after || property.holds(protocol, after)
        ? null
        : property.because(protocol, after);
    case 'possibility':
      return property.holds(protocol, after) ? '' : null;
  }
}

/** The properties that a step is the first to break, by the number of steps after it. Possibilities are none. */
export function firstBreaks(played: Played): ReadonlyMap<number, readonly string[]> {
  const breaks = new Map<number, string[]>();
  for (const { property, first } of verdictsOf(played)) {
    if (first === null || property.kind === 'possibility') continue;
    breaks.set(first, [...(breaks.get(first) ?? []), property.name]);
  }
  return breaks;
}

/** Where a property is broken first, or later than this; null if it is nowhere. */
export function nextBreak(played: Played, after: number): number | null {
  const places = [...firstBreaks(played).keys()].sort((one, other) => one - other);
  return places.find((place) => place > after) ?? places[0] ?? null;
}
