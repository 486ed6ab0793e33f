/** Whether a cluster gets anywhere: what must stay possible, what must happen, and how a run can go on for ever without a decision. */
import type { Duel, DuelState } from '../../../model/duel.js';
import { liveSets } from '../../../model/properties/possibility.js';
import type { AcceptorSet } from '../../../model/quorum.js';
import { setsOfSize } from '../../../model/quorum.js';
import { Alone } from './duel-alone.js';
import type { DuelEdge, DuelGraph } from './duel-graph.js';
import { duelGraph, firstHopeless, wayTo } from './duel-graph.js';
import type { Lasso } from './lasso.js';
import { lassoOf } from './lasso.js';

/** A run to a state, and the state. */
export interface Way {
  readonly steps: readonly DuelEdge[];
  readonly state: DuelState;
}

/** A leader left alone with these acceptors, after this run. */
export interface Remainder extends Way {
  readonly leader: number;
  readonly alive: AcceptorSet;
}

export interface Liveness {
  readonly duel: Duel;
  /** Up to renaming of ballots and acceptors. */
  readonly states: number;
  readonly steps: number;
  /** Situations of one leader left alone, up to the same. */
  readonly situations: number;
  /** After this run nothing can decide any more; null: a decision stays possible in every state. */
  readonly hopeless: Way | null;
  /** From here a leader alone, with a quorum of each phase alive, does not always decide; null: it does, from every state. */
  readonly stuck: (Remainder & { readonly outcome: 'sometimes' | 'never' }) | null;
  /** The acceptors from the start without which nothing is ever decided: no smaller set decides. */
  readonly neededAtFirst: number;
  /** The state in which the fewest acceptors are enough for a decision. */
  readonly fewest: Remainder | null;
  /** Leaders that open a ballot only when they are refused, no message lost: a run without a decision and without an end; null if there is none. */
  readonly endless: Endless | null;
}

/** By one leader alone, or by all of them in competition. */
export interface Endless {
  readonly leaders: number;
  readonly graph: DuelGraph;
  readonly lasso: Lasso;
}

/** `duel` must have rules that only compare ballots. */
export function liveness(duel: Duel): Liveness {
  const graph = duelGraph(
    duel,
    { ...everybody(duel, duel.leaders), patient: false, crashes: true },
    true,
  );
  const hopeless = firstHopeless(graph);
  const alone = new Alone(duel);
  return {
    duel,
    states: graph.states.length,
    steps: graph.edges.length,
    hopeless: hopeless === undefined ? null : wayAndState(graph, hopeless),
    stuck: firstStuck(duel, graph, alone),
    neededAtFirst: fewestAtFirst(duel, graph, alone),
    fewest: fewestOf(duel, graph, alone),
    endless: endlessOf(duel),
    situations: alone.size,
  };
}

/** All acceptors, and so many leaders. */
const everybody = ({ quorums }: Duel, leaders: number) => ({
  leaders: Array.from({ length: leaders }, (_, leader) => leader),
  alive: (1 << quorums.acceptors) - 1,
});

/** By as few leaders as can bring it about. */
function endlessOf(duel: Duel): Endless | null {
  for (let leaders = 1; leaders <= duel.leaders; leaders++) {
    const graph = duelGraph(
      duel,
      { ...everybody(duel, leaders), patient: true, crashes: false },
      false,
    );
    const lasso = lassoOf(graph);
    if (lasso !== null) return { leaders, graph, lasso };
  }
  return null;
}

const wayAndState = (graph: DuelGraph, state: number): Way => ({
  steps: wayTo(graph, state),
  state: graph.states[state]!,
});

function firstStuck(duel: Duel, graph: DuelGraph, alone: Alone): Liveness['stuck'] {
  const sets = liveSets(duel);
  for (const [index, state] of graph.states.entries()) {
    for (let leader = 0; leader < duel.leaders; leader++) {
      for (const alive of sets) {
        const outcome = alone.outcome(state, leader, alive);
        if (outcome !== 'always') return { ...wayAndState(graph, index), leader, alive, outcome };
      }
    }
  }
  return null;
}

const fewestAtFirst = (
  { quorums: { acceptors } }: Duel,
  { states }: DuelGraph,
  alone: Alone,
): number => {
  for (let size = 0; size <= acceptors; size++)
    if (
      setsOfSize(acceptors, size).some((alive) => alone.outcome(states[0]!, 0, alive) !== 'never')
    )
      return size;
  return Infinity;
};

/** In the order of the size of the set, then of the length of the run. */
function fewestOf(duel: Duel, graph: DuelGraph, alone: Alone): Remainder | null {
  for (let size = 1; size <= duel.quorums.acceptors; size++) {
    const sets = setsOfSize(duel.quorums.acceptors, size);
    for (const [index, state] of graph.states.entries()) {
      if (state.decided) continue;
      for (let leader = 0; leader < duel.leaders; leader++) {
        const alive = sets.find((set) => alone.outcome(state, leader, set) !== 'never');
        if (alive !== undefined) return { ...wayAndState(graph, index), leader, alive };
      }
    }
  }
  return null;
}
