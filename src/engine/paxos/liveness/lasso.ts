/** Finds infinite runs as lassos: a path to a state, followed by a cycle through it. */

import { increment } from '../../../base/counts.js';
import { type DuelEdge, type DuelGraph, shortestPathTo } from './duel-graph.js';

/**
 * An infinite run: a path (the stem) that leads to a cycle. The cycle returns to its first state,
 * up to a renumbering of ballots.
 */
export interface Lasso {
  readonly stem: readonly DuelEdge[];
  readonly cycle: readonly DuelEdge[];
}

/**
 * Returns a lasso: a shortest path to a state on a cycle, and a shortest cycle through that state.
 * Returns null if every run is finite. The graph must have been built without merging symmetric
 * states.
 */
export function findLasso(graph: DuelGraph): Lasso | null {
  const outgoingEdges = outgoingEdgesOf(graph);
  const isOnCycle = statesOnCycles(graph, outgoingEdges);
  const start = isOnCycle.indexOf(1);
  if (start < 0) return null;
  return {
    stem: shortestPathTo(graph, start),
    cycle: shortestCycle(graph, outgoingEdges, start, isOnCycle),
  };
}

const outgoingEdgesOf = ({ states, edges }: DuelGraph): number[][] => {
  const outgoingEdges: number[][] = states.map(() => []);
  edges.forEach(({ from }, edge) => outgoingEdges[from]!.push(edge));
  return outgoingEdges;
};

/**
 * Marks the states that lie on a cycle. The graph has no self-loops, so a state is on a cycle
 * exactly if its strongly connected component has more than one member.
 */
function statesOnCycles(
  { states, edges }: DuelGraph,
  outgoingEdges: readonly number[][],
): Uint8Array {
  const component = stronglyConnectedComponents(states.length, (state) =>
    outgoingEdges[state]!.map((edge) => edges[edge]!.to),
  );
  const sizes = new Map<number, number>();
  for (const id of component) increment(sizes, id);
  return Uint8Array.from(component, (id) => (sizes.get(id)! > 1 ? 1 : 0));
}

/**
 * Returns each node's strongly connected component, by an iterative version of Tarjan's algorithm
 * (1972).
 */
export function stronglyConnectedComponents(
  count: number,
  successorsOf: (node: number) => readonly number[],
): Int32Array {
  const [component, index, lowLink] = [
    new Int32Array(count).fill(-1),
    new Int32Array(count).fill(-1),
    new Int32Array(count),
  ];
  const stack: number[] = [];
  let [componentCount, nextIndex] = [0, 0];
  for (let root = 0; root < count; root++) {
    if (index[root]! >= 0) continue;
    const calls: { readonly node: number; readonly pendingSuccessors: number[] }[] = [];
    const enter = (node: number): void => {
      index[node] = lowLink[node] = nextIndex++;
      stack.push(node);
      calls.push({ node, pendingSuccessors: [...successorsOf(node)] });
    };
    enter(root);
    for (let call = calls.at(-1); call !== undefined; call = calls.at(-1)) {
      const { node, pendingSuccessors } = call;
      const successor = pendingSuccessors.pop();
      if (successor !== undefined) {
        if (index[successor]! < 0) enter(successor);
        else if (component[successor]! < 0)
          lowLink[node] = Math.min(lowLink[node]!, index[successor]!);
        continue;
      }
      calls.pop();
      const caller = calls.at(-1)?.node;
      if (caller !== undefined) lowLink[caller] = Math.min(lowLink[caller]!, lowLink[node]!);
      if (lowLink[node] !== index[node]) continue;
      for (let member = stack.pop()!; ; member = stack.pop()!) {
        component[member] = componentCount;
        if (member === node) break;
      }
      componentCount++;
    }
  }
  return component;
}

/** Finds a shortest cycle through `start` by breadth-first search. */
function shortestCycle(
  { edges, states }: DuelGraph,
  outgoingEdges: readonly number[][],
  start: number,
  isOnCycle: Uint8Array,
): DuelEdge[] {
  const parentEdges = new Int32Array(states.length).fill(-1);
  const queue = [start];
  for (let queueIndex = 0; queueIndex < queue.length; queueIndex++) {
    for (const edge of outgoingEdges[queue[queueIndex]!]!) {
      const { to } = edges[edge]!;
      if (to === start)
        return [...pathFromStart(edges, parentEdges, start, queue[queueIndex]!), edges[edge]!];
      if (parentEdges[to]! >= 0 || isOnCycle[to] === 0) continue;
      parentEdges[to] = edge;
      queue.push(to);
    }
  }
  throw new Error('a state on a cycle comes back to itself');
}

function pathFromStart(
  edges: readonly DuelEdge[],
  parentEdges: Int32Array,
  start: number,
  end: number,
): DuelEdge[] {
  const path: DuelEdge[] = [];
  for (let state = end; state !== start; state = edges[parentEdges[state]!]!.from)
    path.unshift(edges[parentEdges[state]!]!);
  return path;
}
