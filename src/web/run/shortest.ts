/** The shortest run to a goal, with the packed engine: of `paxcheck explore`, in a worker of the page. */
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

/** States that are looked at, at most: some seconds, and less than the memory of a phone. */
export const MAX_STATES = 3_000_000;

/** All that a worker is told: plain data. */
export interface Question {
  readonly run: Run;
  /** After how many steps of the run the search starts. */
  readonly from: number;
  readonly goal: Goal;
  readonly maxStates?: number;
}

export type Outcome =
  /** Acts from where it started, as in a link. */
  | { readonly kind: 'found'; readonly acts: readonly string[]; readonly states: number }
  /** No run within the bounds of the cluster leads there. */
  | { readonly kind: 'never'; readonly states: number }
  /** Not within so many states; every run of up to `length` steps was looked at. */
  | { readonly kind: 'limit'; readonly states: number; readonly length: number }
  | { readonly kind: 'impossible'; readonly why: string };

export type Progress = (states: number, length: number) => void;

/** Yields now and then; returns what came of it. */
export function* shortestRun(
  { run, from, goal, maxStates = MAX_STATES }: Question,
  progress: Progress = () => undefined,
): Generator<undefined, Outcome> {
  const played = play(run);
  const start = clusterAt(played, from);
  try {
    return yield* search(played.protocol, start, goal, maxStates, progress);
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
  const steps = PROPERTIES.filter((property) => property.kind === 'step');
  const space = spaceOf(protocol, symmetryOf(goal), steps, start);
  const engine = new Search({
    space,
    goal: { properties, stopAt: () => true },
    limits: { maxStates, progress: ({ states, length = 0 }) => progress(states, length) },
  });
  const result = yield* engine.run();
  const [first] = [...result.findings].sort((one, other) => one.length - other.length);
  if (first === undefined)
    return result.complete
      ? { kind: 'never', states: result.distinct }
      : { kind: 'limit', states: result.distinct, length: result.exploredLength };
  const found = tidy(
    protocol,
    runTo(space, (keys, level) => engine.part.among(keys, level), first),
  );
  return {
    kind: 'found',
    acts: found.transitions.map(({ action }) => writeAct(action)),
    states: result.distinct,
  };
}
