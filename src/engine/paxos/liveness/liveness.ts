/**
 * Checks the liveness of the model with unbounded ballots.
 *
 * The rules only compare ballots, so ballots are renumbered after every step and the state graph is
 * finite (see model/liveness/dueling-leaders.ts). Three questions are answered on it: whether a decision
 * stays reachable from every state (backward reachability); whether a leader left alone with a live
 * quorum always decides (solo-leader.ts); and whether competing leaders can run forever without
 * deciding (a lasso, found through strongly connected components). Each analysis is linear in the
 * size of its graph. liveness.slow.test.ts replays lassos in the concrete model, and checks that
 * renumbering changes no step.
 */

import {
  type Duel,
  type DuelState,
  renumberBallots,
} from '../../../../model/liveness/dueling-leaders.js';
import { liveSets } from '../../../../model/properties/possibility.js';
import { type AcceptorSet, setsOfSize } from '../../../../model/quorum.js';
import { type TaskProgress, ITEMS_PER_REPORT, runToCompletion } from '../../search-limits.js';
import {
  type DuelEdge,
  type DuelGraph,
  duelStateKey,
  findUndecidableState,
  searchDuelGraph,
  shortestPathTo,
} from './duel-graph.js';
import { type Lasso, findLasso } from './lasso.js';
import { SoloLeaderAnalysis } from './solo-leader.js';

/** A run and the state in which it ends. */
export interface DuelRun {
  readonly steps: readonly DuelEdge[];
  readonly state: DuelState;
}

/**
 * A run after which every node has failed, except one leader (`leader`) and a set of acceptors
 * (`liveAcceptors`).
 */
export interface SoloLeaderRun extends DuelRun {
  readonly leader: number;
  readonly liveAcceptors: AcceptorSet;
}

export interface LivenessResult {
  readonly duel: Duel;
  /** The number of states, up to renumbering ballots and permuting acceptors. */
  readonly states: number;
  readonly steps: number;
  /** The number of distinct states explored in which only one leader is still active. */
  readonly situations: number;
  /**
   * A run after which no decision is possible, or null if a decision is reachable from every state.
   */
  readonly undecidableRun: DuelRun | null;
  /**
   * A run after which a lone leader with live quorums for both phases does not always decide, or
   * null if there is none.
   */
  readonly stuck: (SoloLeaderRun & { readonly outcome: 'sometimes' | 'never' }) | null;
  /**
   * The smallest number of live acceptors with which a decision is possible from the initial state.
   */
  readonly minAcceptorsFromStart: number;
  /**
   * A run to an undecided state that needs the fewest live acceptors to reach a decision, together
   * with those acceptors.
   */
  readonly fewestAcceptorsRun: SoloLeaderRun | null;
  /**
   * An infinite run that never decides, even though no message is lost and leaders retry only when
   * rejected. Null if there is no such run.
   */
  readonly livelock: Livelock | null;
}

/** An infinite undecided run, and the number of leaders that take part in it. */
export interface Livelock {
  readonly leaders: number;
  readonly graph: DuelGraph;
  readonly lasso: Lasso;
}

/** The results of a check that may have been stopped. Those that are still open are absent. */
export type PartialLiveness = Pick<LivenessResult, 'duel'> & Partial<LivenessResult>;

/**
 * Runs all liveness checks. The rules of `duel` must only compare ballots. `onResults` receives
 * what is known so far, for a caller that may stop early.
 */
export function* searchLiveness(
  duel: Duel,
  onResults?: (results: PartialLiveness) => void,
): Generator<TaskProgress, LivenessResult> {
  const graph = yield* searchDuelGraph(
    duel,
    { ...allAlive(duel, duel.leaders), retriesOnlyWhenRefused: false, allowsCrashes: true },
    true,
  );
  const undecidableState = findUndecidableState(graph);
  const reachability = {
    duel,
    states: graph.states.length,
    steps: graph.edges.length,
    undecidableRun: undecidableState === undefined ? null : runToState(graph, undecidableState),
  };
  onResults?.(reachability);
  const soloAnalysis = new SoloLeaderAnalysis(duel);
  const stuck = yield* findStuckLeader(duel, graph, soloAnalysis);
  onResults?.({ ...reachability, stuck, situations: soloAnalysis.size });
  return {
    ...reachability,
    stuck,
    minAcceptorsFromStart: findMinAcceptorsFromStart(duel, graph, soloAnalysis),
    fewestAcceptorsRun: yield* findSmallestDecidingSet(duel, graph, soloAnalysis),
    livelock: yield* findLivelock(duel),
    situations: soloAnalysis.size,
  };
}

export const checkLiveness = (duel: Duel): LivenessResult => runToCompletion(searchLiveness(duel));

/** Returns an environment with all acceptors alive and this many active leaders. */
const allAlive = ({ quorums }: Duel, leaders: number) => ({
  leaders: Array.from({ length: leaders }, (_, leader) => leader),
  alive: (1 << quorums.acceptors) - 1,
});

/** Finds a livelock with as few leaders as possible. */
function* findLivelock(duel: Duel): Generator<TaskProgress, Livelock | null> {
  for (let leaders = 1; leaders <= duel.leaders; leaders++) {
    const graph = yield* searchDuelGraph(
      duel,
      { ...allAlive(duel, leaders), retriesOnlyWhenRefused: true, allowsCrashes: false },
      false,
      'searching states for a livelock',
    );
    const lasso = findLasso(graph);
    if (lasso !== null) return { leaders, graph, lasso };
  }
  return null;
}

const runToState = (graph: DuelGraph, state: number): DuelRun => ({
  steps: shortestPathTo(graph, state),
  state: graph.states[state]!,
});

function* findStuckLeader(
  duel: Duel,
  graph: DuelGraph,
  soloAnalysis: SoloLeaderAnalysis,
): Generator<TaskProgress, LivenessResult['stuck']> {
  const acceptorSets = liveSets(duel);
  const checkedKeys = Array.from({ length: duel.leaders }, () => new Set<string>());
  for (const [index, state] of graph.states.entries()) {
    if (index % ITEMS_PER_REPORT === 0)
      yield {
        task: 'running a single leader from each state',
        doneCount: index,
        totalCount: graph.states.length,
      };
    for (let leader = 0; leader < duel.leaders; leader++) {
      // Many states differ only in the other leaders, which take no more steps.
      const view = renumberBallots({ ...state, attempts: [state.attempts[leader]!] });
      const key = duelStateKey(view, false);
      if (checkedKeys[leader]!.has(key)) continue;
      checkedKeys[leader]!.add(key);
      for (const liveAcceptors of acceptorSets) {
        const outcome = soloAnalysis.outcome(state, leader, liveAcceptors);
        if (outcome !== 'always')
          return { ...runToState(graph, index), leader, liveAcceptors, outcome };
      }
    }
  }
  return null;
}

const findMinAcceptorsFromStart = (
  { quorums: { acceptors } }: Duel,
  { states }: DuelGraph,
  soloAnalysis: SoloLeaderAnalysis,
): number => {
  for (let size = 0; size <= acceptors; size++)
    if (
      setsOfSize(acceptors, size).some(
        (alive) => soloAnalysis.outcome(states[0]!, 0, alive) !== 'never',
      )
    )
      return size;
  return Infinity;
};

/**
 * Finds the smallest set of live acceptors that can decide from some state, preferring shorter
 * runs.
 */
function* findSmallestDecidingSet(
  duel: Duel,
  graph: DuelGraph,
  soloAnalysis: SoloLeaderAnalysis,
): Generator<TaskProgress, SoloLeaderRun | null> {
  for (let size = 1; size <= duel.quorums.acceptors; size++) {
    const acceptorSets = setsOfSize(duel.quorums.acceptors, size);
    for (const [index, state] of graph.states.entries()) {
      if (index % ITEMS_PER_REPORT === 0)
        yield {
          task: 'trying fewer acceptors from each state',
          doneCount: index,
          totalCount: graph.states.length,
        };
      if (state.decided) continue;
      for (let leader = 0; leader < duel.leaders; leader++) {
        const liveAcceptors = acceptorSets.find(
          (set) => soloAnalysis.outcome(state, leader, set) !== 'never',
        );
        if (liveAcceptors !== undefined)
          return { ...runToState(graph, index), leader, liveAcceptors };
      }
    }
  }
  return null;
}
