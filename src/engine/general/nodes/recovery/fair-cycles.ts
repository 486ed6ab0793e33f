/** Finds weakly fair cycles in a strongly connected part of the calm runs. */

export interface Edge {
  readonly move: number;
  /** What fairness applies to: one step of one node, or the delivery of one message. */
  readonly unit: number;
  readonly to: number;
}

/** All edges of each state, including those that leave the graph. */
export type Graph = ReadonlyMap<number, readonly Edge[]>;

const edgesWithin = (graph: Graph, state: number): Edge[] =>
  graph.get(state)!.filter(({ to }) => graph.has(to));

const allows = (edges: readonly Edge[], unit: number): boolean =>
  edges.some((edge) => edge.unit === unit);

/** In a strongly connected graph, the cycle that takes every edge is as fair as any. */
export function hasFairCycle(component: Graph): boolean {
  const taken = [...component.keys()].flatMap((state) => edgesWithin(component, state));
  const [first = [], ...others] = component.values();
  const isServed = ({ unit }: Edge): boolean =>
    allows(taken, unit) || others.some((edges) => !allows(edges, unit));
  return taken.length > 0 && first.every(isServed);
}

/** Returns a short fair cycle from `start`. The component must have one. */
export function fairCycleFrom(start: number, component: Graph): Edge[] {
  const cycle: Edge[] = [];
  function extendTo(isEnd: (edge: Edge) => boolean): void {
    const arrivals = new Map<number, { readonly from: number; readonly edge: Edge } | undefined>();
    arrivals.set(cycle.at(-1)?.to ?? start, undefined);
    for (const state of arrivals.keys())
      for (const edge of edgesWithin(component, state)) {
        if (!arrivals.has(edge.to)) arrivals.set(edge.to, { from: state, edge });
        if (!isEnd(edge)) continue;
        const backwards = [edge];
        for (let step = arrivals.get(state); step !== undefined; step = arrivals.get(step.from))
          backwards.push(step.edge);
        for (const taken of backwards.reverse()) cycle.push(taken);
        return;
      }
  }
  for (const { unit } of component.get(start)!) {
    const serves = (edge: Edge): boolean =>
      edge.unit === unit || !allows(component.get(edge.to)!, unit);
    if (!cycle.some(serves)) extendTo(serves);
  }
  if (cycle.at(-1)?.to !== start) extendTo(({ to }) => to === start);
  return cycle;
}

/** Splits a graph into its strongly connected components, by Kosaraju's algorithm. */
export function componentsOf(graph: Graph): Graph[] {
  const sources = new Map([...graph.keys()].map((state): [number, number[]] => [state, []]));
  const unvisited = new Set(graph.keys());
  const finished: number[] = [];
  for (const root of unvisited) {
    unvisited.delete(root);
    const path = [{ state: root, edges: edgesWithin(graph, root) }];
    for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
      const to = last.edges.pop()?.to;
      if (to === undefined) finished.push(path.pop()!.state);
      else sources.get(to)!.push(last.state);
      if (to !== undefined && unvisited.delete(to))
        path.push({ state: to, edges: edgesWithin(graph, to) });
    }
  }
  const unassigned = new Set(finished.reverse());
  const components: Graph[] = [];
  for (const root of unassigned) {
    const members = new Set([root]);
    for (const state of members) {
      unassigned.delete(state);
      for (const source of sources.get(state)!) if (unassigned.has(source)) members.add(source);
    }
    components.push(new Map([...members].map((state) => [state, graph.get(state)!])));
  }
  return components;
}
