/** A run of a duel, in the model with ballots that have numbers: what a lasso stands for, round after round. */
import type { Duel, DuelState } from '../../../model/duel.js';
import { initialDuel, renamed } from '../../../model/duel.js';
import type { Action, Cluster, Synod } from '../../../model/synod.js';
import { initialCluster, isEnabled, synod, take } from '../../../model/synod.js';
import type { Ballot } from '../../../model/words.js';
import type { DuelEdge, DuelGraph } from './duel-graph.js';
import type { Lasso } from './lasso.js';

export interface Replay {
  readonly protocol: Synod;
  readonly actions: readonly Action[];
  /** Before the first action, and after each of them. */
  readonly clusters: readonly Cluster[];
}

/** The stem, and so many rounds of the cycle. Throws if an action is not enabled in the model, or leads to another state: then the renaming was wrong. */
export function replay(
  duel: Duel,
  { states }: Pick<DuelGraph, 'states'>,
  { stem, cycle }: Lasso,
  rounds: number,
): Replay {
  const edges = [...stem, ...Array.from({ length: rounds }, () => cycle).flat()];
  const ballots = edges.filter(({ action }) => action.kind === 'prepare').length;
  const protocol = synod(duel.quorums.acceptors, ballots, duel.values, {
    quorums: duel.quorums,
    leader: duel.leader,
    machines: Array.from({ length: duel.quorums.acceptors }, () => duel.machine),
  });
  const clusters = [initialCluster(protocol)];
  const actions: Action[] = [];
  let real = initialDuel(duel);
  let opened = 0;
  for (const edge of edges) {
    const numbers = numbersOf(states[edge.from]!, real);
    const fresh = edge.action.kind === 'prepare' ? ++opened : 0;
    const action = concrete(edge, (ballot) => numbers.get(ballot) ?? fresh);
    if (!isEnabled(protocol, clusters.at(-1)!, action))
      throw new Error(`${JSON.stringify(action)} is not enabled`);
    const { next } = take(protocol, clusters.at(-1)!, action);
    actions.push(action);
    clusters.push(next);
    real = realised(states[edge.to]!, edge, next, real, fresh);
  }
  return { protocol, actions, clusters };
}

/** From the ballots of a state to those of the run. */
function numbersOf(state: DuelState, real: DuelState): Map<Ballot, Ballot> {
  const [from, to] = [ballotsOf(state), ballotsOf(real)];
  return new Map(from.map((ballot, index) => [ballot, to[index]!]));
}

function ballotsOf(state: DuelState): Ballot[] {
  const ballots: Ballot[] = [];
  renamed(state, (ballot) => (ballots.push(ballot), ballot));
  return ballots;
}

function concrete({ action }: DuelEdge, number: (ballot: Ballot) => Ballot): Action {
  switch (action.kind) {
    case 'prepare':
      return { kind: 'prepare', ballot: number(action.ballot) };
    case 'promise':
      return { kind: 'promise', acceptor: action.acceptor, ballot: number(action.ballot) };
    case 'accept':
      return { kind: 'accept', ballot: number(action.ballot), value: action.value };
    case 'vote':
      return {
        kind: 'vote',
        acceptor: action.acceptor,
        ballot: number(action.ballot),
        value: action.value,
      };
    case 'crash':
      return { kind: 'crash', acceptor: action.acceptor };
  }
}

/** The state after the step with the ballots of the run: what acceptors remember is read from the model, and must have the same order. */
function realised(
  after: DuelState,
  { action }: DuelEdge,
  cluster: Cluster,
  before: DuelState,
  fresh: Ballot,
): DuelState {
  const acceptors = cluster.acceptors.map(({ state }) => state as DuelState['acceptors'][number]);
  const campaigns = after.campaigns.map((campaign, leader) => {
    const known = before.campaigns[leader]!;
    const ballot = action.kind === 'prepare' && action.leader === leader ? fresh : known.ballot;
    const answers = campaign.answers.map((answer, index) => {
      if (answer === null || typeof answer === 'string') return answer;
      return cluster.acceptors[index]!.history.promises.find(
        (promise) => promise.ballot === ballot,
      )!;
    });
    return { ...campaign, ballot, answers };
  });
  const real = { acceptors, campaigns, decided: after.decided };
  const order = numbersOf(after, real);
  if (JSON.stringify(renamed(after, (ballot) => order.get(ballot)!)) !== JSON.stringify(real))
    throw new Error('the run does not come to the state that the lasso names');
  return real;
}
