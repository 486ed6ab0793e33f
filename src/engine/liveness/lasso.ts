/** Runs that never end: a way to a state, and a cycle from there. */
import type { DuelEdge, DuelGraph } from './duel-graph.js';
import { wayTo } from './duel-graph.js';

/** The steps that lead to the cycle, and those of the cycle, which comes back to the same state up to renaming of ballots. */
export interface Lasso {
  readonly stem: readonly DuelEdge[];
  readonly cycle: readonly DuelEdge[];
}

/** A shortest cycle at the end of a shortest way to any, in a graph that was not merged; null if every run ends. */
export function lassoOf(graph: DuelGraph): Lasso | null {
  const after = successorsIn(graph);
  const cyclic = statesOnCycles(graph, after);
  const start = cyclic.indexOf(1);
  if (start < 0) return null;
  return { stem: wayTo(graph, start), cycle: shortestCycle(graph, after, start, cyclic) };
}

const successorsIn = ({ states, edges }: DuelGraph): number[][] => {
  const after: number[][] = states.map(() => []);
  edges.forEach(({ from }, edge) => after[from]!.push(edge));
  return after;
};

/** Marks the states that some cycle goes through: those whose strongly connected component has other states, for no step leads back at once. */
function statesOnCycles({ states, edges }: DuelGraph, after: readonly number[][]): Uint8Array {
  const component = components(states.length, (state) =>
    after[state]!.map((edge) => edges[edge]!.to),
  );
  const sizes = new Map<number, number>();
  for (const id of component) sizes.set(id, (sizes.get(id) ?? 0) + 1);
  return Uint8Array.from(component, (id) => (sizes.get(id)! > 1 ? 1 : 0));
}

/** Strongly connected components (Tarjan 1972), without recursion: for each node the number of its component. */
export function components(count: number, next: (node: number) => readonly number[]): Int32Array {
  const [component, index, low] = [
    new Int32Array(count).fill(-1),
    new Int32Array(count).fill(-1),
    new Int32Array(count),
  ];
  const stack: number[] = [];
  let [found, numbered] = [0, 0];
  for (let root = 0; root < count; root++) {
    if (index[root]! >= 0) continue;
    const calls: { readonly node: number; readonly rest: number[] }[] = [];
    const enter = (node: number): void => {
      index[node] = low[node] = numbered++;
      stack.push(node);
      calls.push({ node, rest: [...next(node)] });
    };
    enter(root);
    for (let call = calls.at(-1); call !== undefined; call = calls.at(-1)) {
      const { node, rest } = call;
      const to = rest.pop();
      if (to !== undefined) {
        if (index[to]! < 0) enter(to);
        else if (component[to]! < 0) low[node] = Math.min(low[node]!, index[to]!);
        continue;
      }
      calls.pop();
      const caller = calls.at(-1)?.node;
      if (caller !== undefined) low[caller] = Math.min(low[caller]!, low[node]!);
      if (low[node] !== index[node]) continue;
      for (let member = stack.pop()!; ; member = stack.pop()!) {
        component[member] = found;
        if (member === node) break;
      }
      found++;
    }
  }
  return component;
}

/** Breadth first from the state back to itself. */
function shortestCycle(
  { edges, states }: DuelGraph,
  after: readonly number[][],
  start: number,
  cyclic: Uint8Array,
): DuelEdge[] {
  const by = new Int32Array(states.length).fill(-1);
  const queue = [start];
  for (let at = 0; at < queue.length; at++) {
    for (const edge of after[queue[at]!]!) {
      const { to } = edges[edge]!;
      if (to === start) return [...back(edges, by, start, queue[at]!), edges[edge]!];
      if (by[to]! >= 0 || cyclic[to] === 0) continue;
      by[to] = edge;
      queue.push(to);
    }
  }
  throw new Error('a state on a cycle comes back to itself');
}

function back(edges: readonly DuelEdge[], by: Int32Array, start: number, from: number): DuelEdge[] {
  const way: DuelEdge[] = [];
  for (let state = from; state !== start; state = edges[by[state]!]!.from)
    way.unshift(edges[by[state]!]!);
  return way;
}
