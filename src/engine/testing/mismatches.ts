/** Compares an exploration of the engine with the naive search. */

import { isDeepStrictEqual } from 'node:util';
import { propertiesOf, safetyPropertyNames } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import { type Synod, initialCluster, successors } from '../../../model/synod.js';
import type { Run } from '../paxos/counterexample/run.js';
import type { Exploration, ExploreOptions, PropertyResult } from '../paxos/engine.js';
import type { NaiveResult } from './naive-search.js';

/** An exploration to run. Any `properties` must include the safety ones, which are always checked. */
export interface Question {
  readonly protocol: Synod;
  readonly options: ExploreOptions;
  readonly naive: NaiveResult;
}

const differs = (what: string, actual: unknown, expected: unknown): string[] =>
  actual === expected ? [] : [`${what}: expected ${String(expected)}, got ${String(actual)}`];

/** Returns a description of each difference. */
export function findMismatches(question: Question, exploration: Exploration): string[] {
  const { protocol, options, naive } = question;
  // The reduction cannot check this property, as its documentation says.
  const checkable = (options.properties ?? propertiesOf(protocol)).filter(
    ({ name }) =>
      options.reduce !== true ||
      name !== 'FreshBallotDecides' ||
      exploration.properties.some((result) => result.name === name && result.holds !== null),
  );
  const failing = checkable.filter(
    (property) => naive.shortestLengths.has(property) !== (property.kind === 'possibility'),
  );
  const isUnsafe = failing.some(({ name }) => safetyPropertyNames(protocol).includes(name));
  const verdict = isUnsafe ? 'unsafe' : failing.length > 0 ? 'deviates' : 'conforms';
  return [
    ...differs('verdict', exploration.verdict, verdict),
    ...(options.exhaust === true || !isUnsafe
      ? differs('complete', exploration.complete, true)
      : []),
    ...countMismatches(question, exploration),
    ...checkable.flatMap((property) => {
      const result = exploration.properties.find(({ name }) => name === property.name);
      if (result === undefined) return [`${property.name}: no result`];
      if (result.holds === null && !exploration.complete) return [];
      return [
        ...differs(property.name, result.holds, !failing.includes(property)),
        ...counterexampleMismatches(question, property, result),
      ];
    }),
  ];
}

function countMismatches(
  { options: { symmetry, reduce }, naive }: Question,
  { merged, distinct, depth, complete }: Exploration,
): string[] {
  const orbits = naive.orbitsByLevel(merged);
  const statesIn = (levels: number): number => orbits.slice(0, levels).reduce((a, b) => a + b, 0);
  const unrequested = (['acceptors', 'values'] as const)
    .filter((names) => merged[names] && symmetry !== names && symmetry !== 'full')
    .map((names) => `${names} were merged without being requested`);
  if (reduce === true)
    return distinct > statesIn(Infinity) ? ['the reduction added states'] : unrequested;
  return [
    ...unrequested,
    ...differs('states', distinct, statesIn(complete ? Infinity : depth)),
    ...(complete ? differs('depth', depth, orbits.length) : []),
  ];
}

function counterexampleMismatches(
  { protocol, options, naive }: Question,
  property: Property,
  { name, holds, run }: PropertyResult,
): string[] {
  if (holds !== false || property.kind === 'possibility') return [];
  if (run === undefined) return [`${name}: no counterexample`];
  return [
    // A reduced counterexample need not be a shortest one.
    ...(options.reduce === true
      ? []
      : differs(`${name} length`, run.transitions.length, naive.shortestLengths.get(property))),
    ...differs(`${name} replay`, replay(protocol, property, run), 'violation'),
  ];
}

/** Takes the run's actions in the model, and says how the run ends. */
function replay(protocol: Synod, property: Property, { start, transitions }: Run): string {
  let state = initialCluster(protocol);
  if (!isDeepStrictEqual(start, state)) return 'a wrong start state';
  let isLastStepViolation = false;
  for (const [index, transition] of transitions.entries()) {
    const step = successors(protocol, state).find(({ action }) =>
      isDeepStrictEqual(action, transition.action),
    );
    if (step === undefined) return `a disabled action at step ${index + 1}`;
    if (!isDeepStrictEqual(step, transition)) return `a wrong state or reply at step ${index + 1}`;
    isLastStepViolation = property.kind === 'step' && !property.holds(state, step);
    state = step.next;
  }
  const isViolation =
    property.kind === 'step' ? isLastStepViolation : !property.holds(protocol, state);
  return isViolation ? 'violation' : 'no violation';
}
