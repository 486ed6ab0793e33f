/**
 * A breadth-first search over plain cluster states, as the reference for differential.test.ts. It
 * shares only the model's definitions with the engine, so it must import nothing from src/.
 */

import type { Property } from '../../../model/properties/properties.js';
import { slotOf } from '../../../model/slots.js';
import {
  type Acceptor,
  type Cluster,
  type Synod,
  initialCluster,
  successors,
} from '../../../model/synod.js';
import { permutationsOf } from '../../../model/util/lists.js';

export interface NaiveResult {
  /** The reachable states, by their distance from the initial state. */
  readonly levels: readonly (readonly Cluster[])[];
  /** The length of the shortest counterexample or witness of each property that has one. */
  readonly shortestLengths: ReadonlyMap<Property, number>;
  /** Counts the states of each level, with states that are permutations of each other as one. */
  readonly orbitsByLevel: (merged: MergedNames) => readonly number[];
}

interface MergedNames {
  readonly acceptors: boolean;
  readonly values: boolean;
}

function cached<K, V>(compute: (key: K) => V): (key: K) => V {
  const cache = new Map<K, V>();
  return (key) => {
    if (!cache.has(key)) cache.set(key, compute(key));
    return cache.get(key)!;
  };
}

/** Explores every reachable state. Returns null if there are more than `maxStates`. */
export function searchNaively(
  protocol: Synod,
  properties: readonly Property[],
  maxStates: number,
): NaiveResult | null {
  const textOf = cached((part: object) => JSON.stringify(part));
  const keyOf = ({ prepares, accepts, acceptors }: Cluster): string =>
    [prepares, accepts, ...acceptors].map(textOf).join();
  const levels: Cluster[][] = [];
  const shortestLengths = new Map<Property, number>();
  let level = [initialCluster(protocol)];
  const seenKeys = new Set(level.map(keyOf));
  while (level.length > 0) {
    const nextLevel: Cluster[] = [];
    for (const state of level) {
      const steps = successors(protocol, state);
      for (const property of properties) {
        if (shortestLengths.has(property)) continue;
        if (property.kind === 'step') {
          if (steps.some((step) => !property.holds(state, step)))
            shortestLengths.set(property, levels.length + 1);
        } else if (property.holds(protocol, state) === (property.kind === 'possibility'))
          shortestLengths.set(property, levels.length);
      }
      for (const { next } of steps)
        if (seenKeys.size < seenKeys.add(keyOf(next)).size) nextLevel.push(next);
      if (seenKeys.size > maxStates) return null;
    }
    levels.push(level);
    level = nextLevel;
  }
  const counts = new Map<string, number[]>();
  return {
    levels,
    shortestLengths,
    orbitsByLevel: (merged) => {
      const key = `${merged.acceptors} ${merged.values}`;
      if (!counts.has(key)) counts.set(key, countOrbits(protocol, levels, merged));
      return counts.get(key)!;
    },
  };
}

/** Identifies each state with the smallest of its texts under all the permutations. */
function countOrbits(
  protocol: Synod,
  levels: NaiveResult['levels'],
  merged: MergedNames,
): number[] {
  if (!merged.acceptors && !merged.values) return levels.map((level) => level.length);
  const values = Array.from({ length: protocol.values }, (_, value) => value);
  const describers = (merged.values ? permutationsOf(values) : [values])
    .filter((images) =>
      images.every((image, value) => slotOf(protocol, image) === slotOf(protocol, value)),
    )
    .map((images) => createDescriber(protocol, images, merged.acceptors));
  const orbitOf = (state: Cluster): string => describers.map((text) => text(state)).sort()[0]!;
  return levels.map((level) => new Set(level.map(orbitOf)).size);
}

function createDescriber(
  { machines }: Synod,
  valueImages: readonly number[],
  ignoresAcceptorOrder: boolean,
): (state: Cluster) => string {
  const renamed = (data: unknown): string =>
    JSON.stringify(data).replace(
      /"value":(\d+)/g,
      (text, value: string) => `"value":${valueImages[Number(value)] ?? text}`,
    );
  const setText = cached((messages: readonly unknown[]) => messages.map(renamed).sort().join());
  const acceptorText = cached(({ state, history: { promises, votes, nacks } }: Acceptor) =>
    [renamed(state), ...[promises, votes, nacks].map(setText)].join('/'),
  );
  return ({ prepares, accepts, acceptors }) => {
    // Only acceptors that run the same machine are interchangeable.
    const texts = acceptors.map(
      (acceptor, index) => `${machines.indexOf(machines[index]!)}:${acceptorText(acceptor)}`,
    );
    if (ignoresAcceptorOrder) texts.sort();
    return [setText(prepares), setText(accepts), ...texts].join('|');
  };
}
