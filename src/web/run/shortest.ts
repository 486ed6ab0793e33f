/**
 * Finds the shortest run to a goal, using the breadth-first search of `paxcheck explore`. It runs
 * in the page's worker.
 */
import { PROPERTIES } from '../../../model/properties/invariants.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { LimitError } from '../../base/base.js';
import { runTo } from '../../engine/counterexample/run.js';
import { Search } from '../../engine/bfs/search.js';
import { spaceOf } from '../../engine/space/space.js';
import { tidy } from '../../engine/counterexample/tidy.js';
import { writeAct } from './act.js';
import type { Goal } from './goal.js';
import { propertiesOf, symmetryOf } from './goal.js';
import type { Run } from './run.js';
import { clusterAt, play } from './run.js';

/** The default state limit, which takes a few seconds to reach and fits in a phone's memory. */
export const MAX_STATES = 3_000_000;

/** A search request, as plain data that can be sent to the worker. */
export interface Question {
  readonly run: Run;
  /** The number of steps of `run` after which the search starts. */
  readonly from: number;
  readonly goal: Goal;
  readonly maxStates?: number;
}

export type Outcome =
  /** The goal was reached. `actions` holds the steps from the search's start, in link notation. */
  | { readonly kind: 'found'; readonly acts: readonly string[]; readonly states: number }
  /** No run within the cluster's bounds reaches the goal. */
  | { readonly kind: 'never'; readonly states: number }
  /** The state limit was reached after all runs of up to `length` steps had been explored. */
  | { readonly kind: 'limit'; readonly states: number; readonly length: number }
  | { readonly kind: 'impossible'; readonly why: string };

export type Progress = (states: number, length: number) => void;

/** Searches for the shortest run to a goal, yielding periodically, and returns the outcome. */
export function* shortestRun(
  { run, from, goal, maxStates = MAX_STATES }: Question,
  progress: Progress = () => undefined,
): Generator<undefined, Outcome> {
  const execution = play(run);
  const start = clusterAt(execution, from);
  try {
    return yield* search(execution.protocol, start, goal, maxStates, progress);
  } catch (error) {
    if (error instanceof LimitError)
      return { kind: 'impossible', why: `${error.message}; ${error.hint}` };
    throw error;
  }
}

function* search(
  protocol: Synod,
  start: Cluster,
  goal: Goal,
  maxStates: number,
  progress: Progress,
): Generator<undefined, Outcome> {
  const properties = propertiesOf(goal, protocol);
  const stepProperties = PROPERTIES.filter((property) => property.kind === 'step');
  const space = spaceOf(protocol, symmetryOf(goal), stepProperties, start);
  const engine = new Search({
    space,
    goal: { properties, stopAt: () => true },
    limits: { maxStates, progress: ({ states, length = 0 }) => progress(states, length) },
  });
  const result = yield* engine.run();
  const [shortestFinding] = [...result.findings].sort((a, b) => a.length - b.length);
  if (shortestFinding === undefined)
    return result.complete
      ? { kind: 'never', states: result.distinct }
      : { kind: 'limit', states: result.distinct, length: result.exploredLength };
  const foundRun = tidy(
    protocol,
    runTo(space, (keys, level) => engine.part.among(keys, level), shortestFinding),
  );
  return {
    kind: 'found',
    acts: foundRun.transitions.map(({ action }) => writeAct(action)),
    states: result.distinct,
  };
}
