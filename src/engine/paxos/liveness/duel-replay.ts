/**
 * Replays a lasso (a path followed by a cycle) in the concrete model, with ever higher ballot
 * numbers, to confirm that it represents a real infinite run.
 */

import {
  type Duel,
  type DuelState,
  initialDuel,
  mapBallots,
} from '../../../../model/liveness/dueling-leaders.js';
import {
  type Action,
  type Cluster,
  type Synod,
  initialCluster,
  isEnabled,
  synod,
  take,
} from '../../../../model/synod.js';
import type { Ballot } from '../../../../model/types.js';
import type { DuelEdge, DuelGraph } from './duel-graph.js';
import type { Lasso } from './lasso.js';

export interface LassoReplay {
  readonly protocol: Synod;
  readonly actions: readonly Action[];
  /** The state before the first action and after each action. */
  readonly clusters: readonly Cluster[];
}

/**
 * Replays the lasso's stem and `rounds` repetitions of its cycle. Throws if an action is not
 * enabled or leads to an unexpected state, which would mean that renumbering ballots was unsound.
 */
export function replayLasso(
  duel: Duel,
  { states }: Pick<DuelGraph, 'states'>,
  { stem, cycle }: Lasso,
  rounds: number,
): LassoReplay {
  const edges = [...stem, ...Array.from({ length: rounds }, () => cycle).flat()];
  const ballots = edges.filter(({ action }) => action.kind === 'prepare').length;
  const protocol = synod(duel.quorums.acceptors, ballots, duel.values, {
    quorums: duel.quorums,
    leader: duel.leader,
    machines: Array.from({ length: duel.quorums.acceptors }, () => duel.machine),
  });
  const clusters = [initialCluster(protocol)];
  const actions: Action[] = [];
  let concreteState = initialDuel(duel);
  let openedBallotCount = 0;
  for (const edge of edges) {
    const ballotMap = mapToConcreteBallots(states[edge.from]!, concreteState);
    const newBallot = edge.action.kind === 'prepare' ? ++openedBallotCount : 0;
    const action = toModelAction(edge, (ballot) => ballotMap.get(ballot) ?? newBallot);
    if (!isEnabled(protocol, clusters.at(-1)!, action))
      throw new Error(`${JSON.stringify(action)} is not enabled`);
    const { next } = take(protocol, clusters.at(-1)!, action);
    actions.push(action);
    clusters.push(next);
    concreteState = concretizeState(states[edge.to]!, edge, next, concreteState, newBallot);
  }
  return { protocol, actions, clusters };
}

/**
 * Maps the renumbered ballots of a state in the liveness graph to the actual ballot numbers in the
 * replayed run.
 */
function mapToConcreteBallots(state: DuelState, concreteState: DuelState): Map<Ballot, Ballot> {
  const [normalizedBallots, concreteBallots] = [ballotsOf(state), ballotsOf(concreteState)];
  return new Map(normalizedBallots.map((ballot, index) => [ballot, concreteBallots[index]!]));
}

function ballotsOf(state: DuelState): Ballot[] {
  const ballots: Ballot[] = [];
  mapBallots(state, (ballot) => (ballots.push(ballot), ballot));
  return ballots;
}

function toModelAction({ action }: DuelEdge, toConcreteBallot: (ballot: Ballot) => Ballot): Action {
  switch (action.kind) {
    case 'prepare':
      return { kind: 'prepare', ballot: toConcreteBallot(action.ballot) };
    case 'promise':
      return {
        kind: 'promise',
        acceptor: action.acceptor,
        ballot: toConcreteBallot(action.ballot),
      };
    case 'accept':
      return { kind: 'accept', ballot: toConcreteBallot(action.ballot), value: action.value };
    case 'vote':
      return {
        kind: 'vote',
        acceptor: action.acceptor,
        ballot: toConcreteBallot(action.ballot),
        value: action.value,
      };
    case 'crash':
      return { kind: 'crash', acceptor: action.acceptor };
  }
}

/**
 * Returns the state after a step, with the concrete ballot numbers of the replayed model. Throws
 * unless these ballots are in the same order as the normalized ballots of `graphState`.
 */
function concretizeState(
  graphState: DuelState,
  { action }: DuelEdge,
  cluster: Cluster,
  previousState: DuelState,
  newBallot: Ballot,
): DuelState {
  const acceptors = cluster.acceptors.map(({ state }) => state as DuelState['acceptors'][number]);
  const attempts = graphState.attempts.map((attempt, leader) => {
    const previousAttempt = previousState.attempts[leader]!;
    const ballot =
      action.kind === 'prepare' && action.leader === leader ? newBallot : previousAttempt.ballot;
    const answers = attempt.answers.map((reply, index) => {
      if (reply === null || typeof reply === 'string') return reply;
      return cluster.acceptors[index]!.history.promises.find(
        (promise) => promise.ballot === ballot,
      )!;
    });
    return { ...attempt, ballot, answers };
  });
  const concreteState = { acceptors, attempts, decided: graphState.decided };
  const ballotMap = mapToConcreteBallots(graphState, concreteState);
  if (
    JSON.stringify(mapBallots(graphState, (ballot) => ballotMap.get(ballot)!)) !==
    JSON.stringify(concreteState)
  )
    throw new Error('the run does not come to the state that the lasso names');
  return concreteState;
}
