/**
 * Random walks that call the model directly, for replicated logs whose acceptors have too many
 * states to tabulate. Each step is slower than in random-walk.ts, but there is no start-up cost.
 */
import { safetyPropertyNames } from '../../model/properties/invariants.js';
import type { Property } from '../../model/properties/properties.js';
import type { Action, Cluster, Synod, Transition } from '../../model/synod.js';
import { actionsOf, initialCluster, isEnabled, take } from '../../model/synod.js';
import type { RandomNumbers } from '../base/random.js';
import { randomBelow, randomNumbers } from '../base/random.js';
import type { WalkOptions, RawWalkResult } from './walk-types.js';

/**
 * The default maximum number of distinct states to count. The limit is low because this walker
 * stores states as JSON strings.
 */
const MAX_DISTINCT_STATES = 50_000;

export function walkInModel(
  protocol: Synod,
  properties: readonly Property[],
  options: WalkOptions,
): RawWalkResult {
  const {
    runs,
    depth,
    seed,
    exhaust,
    maxDistinct = MAX_DISTINCT_STATES,
    interrupted,
    progress,
  } = options;
  const allActions = actionsOf(protocol);
  // Counts how often the random walks take each action. A crash action is added only when a walk
  // first takes it, because in some models a crash never changes the state.
  const timesTaken = new Map(
    allActions.filter(({ kind }) => kind !== 'crash').map((action) => [action, 0]),
  );
  const firstFindings = new Map<Property, { walk: number; actions: readonly Action[] }>();
  const visitedStates = new Set<string>();
  const counts = { walks: 0, steps: 0, longest: 0, limit: null as RawWalkResult['limit'] };
  const shouldStop = (): boolean =>
    (counts.limit ??= interrupted?.() ?? null) !== null ||
    (exhaust !== true &&
      [...firstFindings.keys()].some(({ name }) => safetyPropertyNames(protocol).includes(name)));
  const checkState = (
    cluster: Cluster,
    path: readonly Action[],
    lastStep?: readonly [Cluster, Transition],
  ): void => {
    if (visitedStates.size < maxDistinct) visitedStates.add(JSON.stringify(cluster));
    const isFinding = (property: Property): boolean =>
      property.kind === 'step'
        ? lastStep !== undefined && !property.holds(...lastStep)
        : property.holds(protocol, cluster) === (property.kind === 'possibility');
    for (const property of properties)
      if (!firstFindings.has(property) && isFinding(property))
        firstFindings.set(property, { walk: counts.walks, actions: [...path] });
  };
  while (counts.walks < runs && !shouldStop()) {
    const random = randomNumbers(seed, ++counts.walks);
    const path: Action[] = [];
    let cluster = initialCluster(protocol);
    checkState(cluster, path);
    while (path.length < depth && !shouldStop()) {
      const step = pickRandomStep(protocol, cluster, allActions, random);
      if (step === null) break;
      path.push(step.action);
      timesTaken.set(step.action, (timesTaken.get(step.action) ?? 0) + 1);
      checkState(step.next, path, [cluster, step]);
      cluster = step.next;
    }
    counts.steps += path.length;
    counts.longest = Math.max(counts.longest, path.length);
    progress?.({ ...counts, distinct: visitedStates.size });
  }
  return {
    ...counts,
    firstFindings,
    timesTaken,
    distinct: { count: visitedStates.size, exact: visitedStates.size < maxDistinct },
  };
}

/** Picks a state-changing step uniformly at random, or returns null if there is none. */
function pickRandomStep(
  protocol: Synod,
  cluster: Cluster,
  actions: readonly Action[],
  random: RandomNumbers,
): Transition | null {
  for (const candidates = [...actions]; candidates.length > 0;) {
    const action = candidates.splice(randomBelow(random, candidates.length), 1)[0]!;
    if (!isEnabled(protocol, cluster, action)) continue;
    const step = take(protocol, cluster, action);
    const serializeAffectedPart = ({ prepares, accepts, acceptors }: Cluster): string =>
      JSON.stringify('acceptor' in action ? acceptors[action.acceptor] : [prepares, accepts]);
    if (serializeAffectedPart(step.next) !== serializeAffectedPart(cluster)) return step;
  }
  return null;
}
