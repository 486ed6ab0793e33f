/**
 * Finds the shortest run to a goal, using the breadth-first search of `paxcheck explore`. It runs
 * in the page's worker.
 */

import { PROPERTIES } from '../../../model/properties/invariants.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { LimitError } from '../../base/base.js';
import { Search } from '../../engine/paxos/bfs/search.js';
import { reorderForReading } from '../../engine/paxos/counterexample/reorder.js';
import { buildCounterexample } from '../../engine/paxos/counterexample/run.js';
import { buildStateSpace } from '../../engine/paxos/space/space.js';
import { normalizeConfig } from './config.js';
import { type SearchGoal, goalProperties, symmetryForGoal } from './goal.js';
import { serializeRunAction } from './run-action.js';
import { type Run, clusterAt, executeRun } from './run.js';

/**
 * The default limit on explored states. A search takes a few seconds to reach the limit, and the
 * states fit in a phone's memory.
 */
export const MAX_SEARCH_STATES = 3_000_000;

/** The number of ballots to try if a cluster is too large to search. Most bugs need no more. */
const FALLBACK_BALLOTS = 2;

/** A request to search for a shortest run, as plain data that can be sent to the web worker. */
export interface SearchRequest {
  readonly run: Run;
  /** The number of steps of `run` after which the search starts. */
  readonly from: number;
  readonly goal: SearchGoal;
  readonly maxStates?: number;
}

export type SearchOutcome =
  /**
   * The search reached its goal. `actions` holds the steps from the search's starting state, in the
   * compact notation that URLs use. `ballots` is set if the search used fewer than the cluster has.
   */
  | {
      readonly kind: 'found';
      readonly actions: readonly string[];
      readonly states: number;
      readonly ballots?: number;
    }
  /** No run within the cluster's bounds reaches the goal. */
  | { readonly kind: 'never'; readonly states: number }
  /** The state limit was reached after all runs of up to `length` steps had been explored. */
  | { readonly kind: 'limit'; readonly states: number; readonly length: number }
  | { readonly kind: 'impossible'; readonly reason: string };

export type ProgressCallback = (states: number, length: number) => void;

/** Searches for the shortest run to a goal, yielding periodically, and returns the outcome. */
export function* findShortestRun(
  { run, from, goal, maxStates = MAX_SEARCH_STATES }: SearchRequest,
  onProgress: ProgressCallback = () => undefined,
): Generator<undefined, SearchOutcome> {
  const execution = executeRun(run);
  const start = clusterAt(execution, from);
  try {
    return yield* search(execution.protocol, start, goal, maxStates, onProgress);
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    const { ballots, origin, isRegister, slots } = run.config;
    if (
      ballots > FALLBACK_BALLOTS &&
      from === 0 &&
      origin === undefined &&
      goal.kind !== 'enabled'
    ) {
      const config = normalizeConfig({ ...run.config, ballots: FALLBACK_BALLOTS });
      const request: SearchRequest = { run: { config, actions: [] }, from, goal, maxStates };
      const outcome = yield* findShortestRun(request, onProgress);
      if (outcome.kind === 'found') return { ...outcome, ballots: FALLBACK_BALLOTS };
    }
    // Only single-decree Paxos has a control for the number of values.
    const hint = isRegister || slots !== undefined ? 'Use fewer ballots.' : error.hint;
    return { kind: 'impossible', reason: `${error.message} ${hint}` };
  }
}

function* search(
  protocol: Synod,
  start: Cluster,
  goal: SearchGoal,
  maxStates: number,
  onProgress: ProgressCallback,
): Generator<undefined, SearchOutcome> {
  const properties = goalProperties(goal, protocol);
  const stepProperties = PROPERTIES.filter((property) => property.kind === 'step');
  const space = buildStateSpace(protocol, symmetryForGoal(goal), stepProperties, start);
  const engine = new Search({
    space,
    goal: { properties, shouldStopAt: () => true },
    limits: { maxStates, progress: ({ states, length = 0 }) => onProgress(states, length) },
  });
  const result = yield* engine.run();
  const [shortestFinding] = [...result.findings].sort((a, b) => a.length - b.length);
  if (shortestFinding === undefined)
    return result.complete
      ? { kind: 'never', states: result.distinct }
      : { kind: 'limit', states: result.distinct, length: result.exploredLength };
  const foundRun = reorderForReading(
    protocol,
    buildCounterexample(
      space,
      (keys, level) => engine.partition.filterInLevel(keys, level),
      shortestFinding,
    ),
  );
  return {
    kind: 'found',
    actions: foundRun.transitions.map(({ action }) => serializeRunAction(action)),
    states: result.distinct,
  };
}
