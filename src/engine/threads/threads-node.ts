/**
 * Runs an exploration on one or more threads without blocking the event loop. The search is divided
 * by state hash and can write checkpoints; the sweep is divided by bitset, and counting by work
 * item.
 */
import { counting } from '../count/count.js';
import { countingWith } from './count-node.js';
import type { HandOver } from './hand-over.js';
import { handOver } from './hand-over.js';
import type { Exploration, Plan, Sweeping } from '../engine.js';
import { exploring, explorationOf, maySweep, orOutOfMemory, planOf } from '../engine.js';
import type { Recipe } from '../recipe.js';
import { optionsOf, protocolOf } from '../recipe.js';
import type { Explored } from '../bfs/search.js';
import { Workers, inSlices } from './workers-node.js';
import { isLong } from './worth.js';
import type { ThreadOptions } from './thread-options.js';
import { DEFAULT_SOLO_STATES } from './thread-options.js';
import { SearchCoordinator } from './search-node.js';
import { sweepWithWorkers } from './sweep-node.js';

/**
 * Explores the configured model. Throws LimitError if the bounds are too large, and CheckpointError
 * if a checkpoint cannot be used.
 */
export async function exploreRecipe(
  config: Recipe,
  options: ThreadOptions,
): Promise<Exploration & { readonly threads: number }> {
  const workers = new Workers(config);
  try {
    if (isLong(config) && maySweep(options)) workers.start(options.threads - 1);
    const plan = planOf(protocolOf(config), optionsOf(config));
    return {
      ...explorationOf(plan, await exploreWithWorkers(workers, config, plan, options)),
      threads: workers.threads,
    };
  } finally {
    await workers.end();
  }
}

async function exploreWithWorkers(
  workers: Workers,
  config: Recipe,
  plan: Plan,
  options: ThreadOptions,
): Promise<Explored> {
  const {
    threads,
    checkpoint,
    interrupted,
    progress,
    alone: soloStates = DEFAULT_SOLO_STATES,
  } = options;
  const coordinator = new SearchCoordinator(workers, config, plan, options);
  if (checkpoint !== undefined) return coordinator.run();
  if (threads === 1) return inSlices(exploring(plan, options, { count: counting }), workers);
  const isEager = options.alone !== undefined;
  let [isSwept, isLarge] = [maySweep(options), false];
  let snapshot: HandOver | undefined;
  const soloOptions: ThreadOptions = {
    ...options,
    interrupted: () => interrupted?.() ?? (snapshot === undefined ? null : 'states'),
    progress: (current) => {
      if (!isSwept && current.states > soloStates / 2) workers.start(threads - 1);
      isLarge = !isSwept && current.states > soloStates;
      progress?.(current);
    },
  };
  function* trySweep(): ReturnType<Sweeping> {
    const sweepResult = yield* sweepWithWorkers(workers, plan, soloOptions);
    isSwept = sweepResult !== null;
    return sweepResult;
  }
  const rounds = exploring(plan, soloOptions, {
    count: countingWith(workers, threads, isEager),
    sweeping: trySweep,
    wantsToSave: () => isLarge && (isEager || workers.areReady),
    save: (search) => {
      if (isEager || isGrowing(search.levels))
        snapshot = orOutOfMemory(() => handOver(search)) ?? undefined;
    },
  });
  try {
    const outcome = await inSlices(rounds, workers);
    return snapshot !== undefined && outcome.result.limit === 'states'
      ? await coordinator.run(snapshot)
      : outcome;
  } catch (error) {
    throw await workers.causeOf(error);
  }
}

/** Once levels shrink, finishing alone is faster than copying all states to the other threads. */
const isGrowing = (levels: readonly number[]): boolean => levels.at(-1)! > (levels.at(-2) ?? 0);
