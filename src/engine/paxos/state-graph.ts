/**
 * Builds the explicit state graph of a protocol within small bounds, for drawing and for export. It
 * has every reachable state and every state-changing step.
 */

import { propertiesOf } from '../../../model/properties/invariants.js';
import type { Action, Cluster, Synod } from '../../../model/synod.js';
import {
  type Graph,
  type GraphEdge,
  type GraphLimits,
  type GraphState,
  graphTooLarge,
  graphUnfinished,
  MAX_GRAPH_STATES,
} from '../general/explicit-graph.js';
import { runToCompletion } from '../search-limits.js';
import { createStateCheck } from './invariants/invariants.js';
import {
  type TabulatedState,
  type StateSpace,
  decodeCluster,
  canonicalKeyOf,
  stateFromKey,
} from './space/space.js';
import { successorsOf } from './space/successors.js';

export interface StateGraph extends Graph<Cluster, Action> {
  readonly protocol: Synod;
  /** Whether symmetry reduction was applied to acceptors and to values. */
  readonly merged: { readonly acceptors: boolean; readonly values: boolean };
}

/**
 * Builds the graph breadth first from the start state. Its states and edges match the distinct
 * states and transitions of `explore` (see state-graph.test.ts). Throws LimitError if the graph
 * exceeds a limit.
 */
export const buildStateGraph = (space: StateSpace, limits: GraphLimits = {}): StateGraph =>
  runToCompletion(searchStateGraph(space, limits));

const STATES_BETWEEN_POLLS = 256;

/** Like `buildStateGraph`, but yields regularly, so that the caller can handle signals. */
export function* searchStateGraph(
  space: StateSpace,
  { maxStates = MAX_GRAPH_STATES, maxBytes = Infinity, heap, interrupted }: GraphLimits,
): Generator<undefined, StateGraph> {
  const maxHeapBytes = maxBytes + (heap?.usedBytes() ?? 0);
  const registry = new StateRegistry(space, maxStates);
  const edges: GraphEdge<Action>[] = [];
  registry.idOf(space.start, 0);
  for (let from = 0; from < registry.states.length; from++) {
    if (from % STATES_BETWEEN_POLLS === 0) {
      yield;
      const isFull = heap !== undefined && (heap.usedBytes() > maxHeapBytes || heap.isNearlyFull());
      const limit = isFull ? 'memory' : interrupted?.();
      if (limit) throw graphUnfinished(limit);
    }
    const { sentMessages, rows } = registry.tabulatedStates[from]!;
    const level = registry.states[from]!.level + 1;
    for (const successor of successorsOf(space, sentMessages, rows))
      edges.push({ from, to: registry.idOf(successor, level), action: successor.action });
  }
  return {
    protocol: space.protocol,
    merged: space.canonicalizer.appliedSymmetries,
    states: registry.states,
    edges,
  };
}

class StateRegistry {
  readonly states: GraphState<Cluster>[] = [];
  readonly tabulatedStates: TabulatedState[] = [];
  private readonly idByStateKey = new Map<string, number>();
  private readonly invariantChecks: readonly {
    readonly name: string;
    readonly holds: ReturnType<typeof createStateCheck>;
  }[];

  constructor(
    private readonly space: StateSpace,
    private readonly maxStates: number,
  ) {
    this.invariantChecks = propertiesOf(space.protocol).flatMap((property) =>
      property.kind === 'state'
        ? [{ name: property.name, holds: createStateCheck(space, property) }]
        : [],
    );
  }

  /** Returns the id of the state's symmetry class, and assigns a new id on the first visit. */
  idOf(state: TabulatedState, level: number): number {
    const key = canonicalKeyOf(this.space, state);
    if (key === null) throw new Error('a successor is not among the reachable states');
    const keyText = key.join();
    const existingId = this.idByStateKey.get(keyText);
    if (existingId !== undefined) return existingId;
    const id = this.states.length;
    if (id >= this.maxStates) throw graphTooLarge(this.maxStates);
    this.idByStateKey.set(keyText, id);
    this.add(id, level, stateFromKey(this.space, key));
    return id;
  }

  private add(id: number, level: number, state: TabulatedState): void {
    const { sentMessages, rows } = state;
    const violatedNames = this.invariantChecks.flatMap(({ name, holds }) =>
      holds(sentMessages, rows) ? [] : [name],
    );
    this.tabulatedStates.push(state);
    this.states.push({
      id,
      level,
      state: decodeCluster(this.space, sentMessages, rows),
      broken: violatedNames,
    });
  }
}
