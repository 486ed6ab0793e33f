/** Random runs in the model itself, for logs whose acceptors have too many states for a table: slower for each step, and with nothing to wait for. */
import { promisesOf } from '../../model/properties/invariants.js';
import type { Property } from '../../model/properties/properties.js';
import type { Action, Cluster, Synod, Transition } from '../../model/synod.js';
import { actionsOf, initialCluster, isEnabled, take } from '../../model/synod.js';
import type { RandomNumbers } from '../base/random.js';
import { below, randomNumbers } from '../base/random.js';
import type { WalkOptions, Walked } from './walked.js';

/** States are kept as text here. */
const MAX_DISTINCT = 50_000;

export function walkInModel(
  protocol: Synod,
  properties: readonly Property[],
  options: WalkOptions,
): Walked {
  const { runs, depth, seed, exhaust, maxDistinct = MAX_DISTINCT, interrupted, progress } = options;
  const all = actionsOf(protocol);
  // Whether a crash can change anything is known only once one has.
  const taken = new Map(all.filter(({ kind }) => kind !== 'crash').map((action) => [action, 0]));
  const found = new Map<Property, { walk: number; actions: readonly Action[] }>();
  const seen = new Set<string>();
  const counts = { walks: 0, steps: 0, longest: 0, limit: null as Walked['limit'] };
  const isOver = (): boolean =>
    (counts.limit ??= interrupted?.() ?? null) !== null ||
    (exhaust !== true && [...found.keys()].some(({ name }) => promisesOf(protocol).includes(name)));
  const look = (
    cluster: Cluster,
    path: readonly Action[],
    last?: readonly [Cluster, Transition],
  ): void => {
    if (seen.size < maxDistinct) seen.add(JSON.stringify(cluster));
    const shows = (property: Property): boolean =>
      property.kind === 'step'
        ? last !== undefined && !property.holds(...last)
        : property.holds(protocol, cluster) === (property.kind === 'possibility');
    for (const property of properties)
      if (!found.has(property) && shows(property))
        found.set(property, { walk: counts.walks, actions: [...path] });
  };
  while (counts.walks < runs && !isOver()) {
    const random = randomNumbers(seed, ++counts.walks);
    const path: Action[] = [];
    let cluster = initialCluster(protocol);
    look(cluster, path);
    while (path.length < depth && !isOver()) {
      const step = anyChange(protocol, cluster, all, random);
      if (step === null) break;
      path.push(step.action);
      taken.set(step.action, (taken.get(step.action) ?? 0) + 1);
      look(step.next, path, [cluster, step]);
      cluster = step.next;
    }
    counts.steps += path.length;
    counts.longest = Math.max(counts.longest, path.length);
    progress?.({ ...counts, distinct: seen.size });
  }
  return {
    ...counts,
    found,
    taken,
    distinct: { count: seen.size, exact: seen.size < maxDistinct },
  };
}

/** One of the steps that change the state, each as likely; null if there is none. */
function anyChange(
  protocol: Synod,
  cluster: Cluster,
  actions: readonly Action[],
  random: RandomNumbers,
): Transition | null {
  for (const left = [...actions]; left.length > 0;) {
    const action = left.splice(below(random, left.length), 1)[0]!;
    if (!isEnabled(protocol, cluster, action)) continue;
    const step = take(protocol, cluster, action);
    const concerned = ({ prepares, accepts, acceptors }: Cluster): string =>
      JSON.stringify('acceptor' in action ? acceptors[action.acceptor] : [prepares, accepts]);
    if (concerned(step.next) !== concerned(cluster)) return step;
  }
  return null;
}
