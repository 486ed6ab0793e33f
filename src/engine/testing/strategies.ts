/**
 * Runs each strategy of the packed engine directly, because the engine finishes a small model with
 * breadth-first search before it tries another one. Threads take turns in this process, so that
 * they can explore models with custom functions, which cannot be sent to a worker.
 */

import type { Synod } from '../../../model/synod.js';
import { Search, type StrategyOutcome } from '../paxos/bfs/search.js';
import { combinePartialCounts, countShare, countStates } from '../paxos/count/count.js';
import { exploreCustomCluster } from '../paxos/custom-cluster.js';
import {
  type Exploration,
  type ExplorationPlan,
  type ExploreOptions,
  buildExploration,
} from '../paxos/engine.js';
import { planSweepLayout } from '../paxos/sweep/sweep-layout.js';
import { type SweepScheduler, Sweep } from '../paxos/sweep/sweep.js';
import { runToCompletion } from '../search-limits.js';
import { SharedPartitionGroup, allocateSearchMemory } from '../threads/shared-search.js';
import { allocateSweepMemory, joinSweep } from '../threads/shared-sweep.js';

const THREAD_IDS = [0, 1, 2];

/** Advances the generators in turn until all have finished. */
function interleave<T>(generators: readonly Generator<unknown, T>[]): T[] {
  const results = new Map<number, T>();
  while (results.size < generators.length)
    for (const [id, generator] of generators.entries()) {
      if (results.has(id)) continue;
      const iteration = generator.next();
      if (iteration.done === true) results.set(id, iteration.value);
    }
  return generators.map((_, id) => results.get(id)!);
}

/**
 * A sweep of a small model never yields, so its first thread would do all the work. This scheduler
 * yields after each layer, and lets only the last thread claim more than one bitset of a layer.
 */
function takingTurns(scheduler: SweepScheduler, id: number): SweepScheduler {
  const [claimedLayers, awaitedLayers] = [new Set<number>(), new Set<number>()];
  const isNew = (layers: Set<number>, layer: number): boolean =>
    layers.size < layers.add(layer).size;
  return {
    ...scheduler,
    claim: (layer) =>
      isNew(claimedLayers, layer) || id === THREAD_IDS.at(-1) ? scheduler.claim(layer) : null,
    isDone: (layer) => !isNew(awaitedLayers, layer) && scheduler.isDone(layer),
  };
}

const outcomeOf = (searches: readonly Search[]): StrategyOutcome => ({
  result: interleave(searches.map((search) => search.run()))[0]!,
  tallies: searches.map(({ partition }) => partition),
  filterInLevel: (keys, level) =>
    searches.flatMap(({ partition }) => partition.filterInLevel(keys, level)),
});

/** Each strategy returns null if it declines the model. */
const STRATEGIES = {
  search: ({ space, goal }) => outcomeOf([new Search({ space, goal })]),

  'threaded search': ({ space, goal }) => {
    const memory = allocateSearchMemory(
      THREAD_IDS.length,
      space.layout.words,
      goal.properties.length,
    );
    return outcomeOf(
      THREAD_IDS.map((id) => {
        const group = new SharedPartitionGroup(memory, id, 0);
        return new Search({ space, goal, group, partitionConfig: { post: group.post } });
      }),
    );
  },

  sweep: ({ space, goal }) => {
    const layout = planSweepLayout(space, Infinity);
    if (layout === null) return null;
    const sweep = new Sweep(space, goal, layout);
    return sweep.combineThreadResults([runToCompletion(sweep.run())]);
  },

  'threaded sweep': ({ space, goal }) => {
    const layout = planSweepLayout(space, Infinity);
    if (layout === null) return null;
    // Even the smallest bitsets may be split into stripes.
    const memory = allocateSweepMemory(THREAD_IDS.length, layout, 1);
    const sweeps = THREAD_IDS.map(() => new Sweep(space, goal, layout));
    return sweeps[0]!.combineThreadResults(
      interleave(
        sweeps.map((sweep, id) => sweep.run(takingTurns(joinSweep(memory, layout, id, 0), id))),
      ),
    );
  },

  count: ({ space, goal }) => runToCompletion(countStates(space, goal, Infinity)),

  'threaded count': ({ space, goal }) => {
    const shares = THREAD_IDS.map((id) => {
      let workItem = 0;
      return runToCompletion(
        countShare(space, goal, Infinity, () => ++workItem % THREAD_IDS.length === id),
      );
    });
    return shares.every((share) => share !== null) ? combinePartialCounts(space, shares) : null;
  },
} satisfies Record<string, (plan: ExplorationPlan) => StrategyOutcome | null>;

export const STRATEGY_NAMES = Object.keys(STRATEGIES) as (keyof typeof STRATEGIES)[];

/** Ends an exploration from within its strategy. */
class Abandoned extends Error {}

/** Lets `runPlan` explore a user's model behind the library's checks, or abandon it with null. */
function exploreUnlessAbandoned(
  protocol: Synod,
  options: ExploreOptions,
  runPlan: (plan: ExplorationPlan) => StrategyOutcome | null,
): Exploration | null {
  try {
    return exploreCustomCluster(protocol, options, (plan) => {
      const outcome = runPlan(plan);
      if (outcome === null) throw new Abandoned();
      return outcome;
    });
  } catch (error) {
    if (error instanceof Abandoned) return null;
    throw error;
  }
}

/**
 * Returns the result of each strategy in STRATEGY_NAMES, or null where it declines the model. The
 * strategies share one plan, which saves most of the time. If a false symmetry causes a restart,
 * each strategy starts from scratch instead, because each must detect that by itself.
 */
export function exploreWithEachStrategy(
  protocol: Synod,
  options: ExploreOptions,
): (Exploration | null)[] {
  const attempts: (Exploration | null)[][] = [];
  exploreUnlessAbandoned(protocol, options, (plan) => {
    const explorations: (Exploration | null)[] = [];
    if (attempts.push(explorations) > 1) return null;
    for (const name of STRATEGY_NAMES) {
      const outcome = STRATEGIES[name](plan);
      explorations.push(outcome && buildExploration(plan, outcome));
    }
    return null;
  });
  return attempts.length === 1
    ? attempts[0]!
    : STRATEGY_NAMES.map((name) => exploreUnlessAbandoned(protocol, options, STRATEGIES[name]));
}
