/** Turns a calm run that misses the goal into a short run of whole states. */

import type { NodeAction } from '../../../../../model/nodes/types.js';
import type { CalmRun } from '../../types.js';
import { BEYOND, type CalmGraph } from './calm-graph.js';
import type { Edge } from './fair-cycles.js';
import type { SpareModel } from './spare-model.js';

export interface CalmFailure {
  /** States from the start to a dead end, to a move beyond the spare, or to `cycle`. */
  readonly path: readonly number[];
  readonly cycle?: readonly Edge[];
}

/** A depth-first path has many needless steps, but a shortest one is worth only so much work. */
const MAX_STATES_FOR_SHORTEST = 200_000;

function shortened(graph: CalmGraph, { path, cycle }: CalmFailure): readonly number[] {
  const parents = new Map<number, number | undefined>([[path[0]!, undefined]]);
  for (const state of parents.keys()) {
    if (parents.size > MAX_STATES_FOR_SHORTEST) break;
    if (graph.isAtGoal(state)) continue;
    const edges = graph.edgesOf(state);
    const failsHere = edges.length === 0 || edges.some(({ to }) => to === BEYOND);
    if (cycle === undefined ? failsHere : state === path.at(-1)) {
      const backwards: number[] = [];
      for (let at: number | undefined = state; at !== undefined; at = parents.get(at))
        backwards.push(at);
      return backwards.reverse();
    }
    for (const { to } of edges) if (to !== BEYOND && !parents.has(to)) parents.set(to, state);
  }
  return path;
}

export function describeCalmRun(
  model: SpareModel,
  graph: CalmGraph,
  failure: CalmFailure,
): Omit<CalmRun, 'losesMessages'> {
  const path = shortened(graph, failure);
  const stem = path
    .slice(1)
    .map((to, index) => graph.edgesOf(path[index]!).find((edge) => edge.to === to)!);
  const actionOf = ({ move }: Edge): NodeAction<unknown> => model.views.actions.get(move)!;
  const transitions = [...stem, ...(failure.cycle ?? [])].map((edge) => {
    graph.table.copyInto(model.row, edge.to);
    return { action: actionOf(edge), next: model.views.stateOf(model.row) };
  });
  if (failure.cycle !== undefined) return { end: 'cycle', transitions, cycleStart: stem.length };
  const beyond = graph.edgesOf(path.at(-1)!).find(({ to }) => to === BEYOND);
  return beyond === undefined
    ? { end: 'deadEnd', transitions }
    : { end: 'bound', transitions, beyond: actionOf(beyond) };
}
