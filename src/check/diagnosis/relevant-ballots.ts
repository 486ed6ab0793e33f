/**
 * Removes old ballots from a cluster's state, so that the length of a trace does not limit the
 * search for a counterexample. The caller passes the values that are already chosen to the search
 * separately, so the votes that chose them are not needed. relevant-ballots.slow.test.ts compares the
 * outcome with the search from the full state.
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import {
  type AcceptorSet,
  type Quorums,
  includesQuorum,
  membersOf,
  quorumsIn,
  setOf,
} from '../../../model/quorum.js';
import type { Cluster } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/types.js';

export interface ClusterWithDecisions {
  readonly cluster: Cluster;
  readonly decided: readonly Value[];
}

const acceptorStatesOf = ({ acceptors }: Cluster): AcceptorState[] =>
  acceptors.map(({ state }) => state as AcceptorState);

/**
 * Returns a ballot b such that no new vote below b can influence a leader. Either every acceptor
 * has promised at least b, or every phase 1 quorum has an acceptor that will report a vote in b or
 * higher.
 */
export function relevantBallotFloor(cluster: Cluster, { phase1 }: Quorums): Ballot {
  const states = acceptorStatesOf(cluster);
  const reportedBallots = states.map(({ promised, vote }) => Math.min(promised, vote?.ballot ?? 0));
  const highestReportedBallot = (quorum: AcceptorSet): Ballot =>
    Math.max(...membersOf(quorum).map((member) => reportedBallots[member]!));
  return Math.max(
    Math.min(...states.map(({ promised }) => promised)),
    Math.min(...phase1.map(highestReportedBallot)),
  );
}

/**
 * Drops the ballots that lie below `relevantBallotFloor` and can no longer choose a new value.
 * Dropping these ballots hides no counterexample.
 */
export function withoutSettledBallots<M extends ClusterWithDecisions>(
  startState: M,
  quorums: Quorums,
): M {
  const { cluster, decided } = startState;
  const floor = relevantBallotFloor(cluster, quorums);
  const mayChoose = (ballot: Ballot): boolean => {
    const proposals = cluster.accepts.filter((accept) => accept.ballot === ballot);
    if (proposals.length > 0 && proposals.every(({ value }) => decided.includes(value)))
      return false;
    const voters = cluster.acceptors.flatMap(({ state, history }, acceptor) =>
      (state as AcceptorState).promised <= ballot ||
      history.votes.some((vote) => vote.ballot === ballot)
        ? [acceptor]
        : [],
    );
    return includesQuorum(quorumsIn(quorums, ballot).phase2, setOf(voters));
  };
  return restrictToBallots(
    startState,
    ballotsOf(cluster).filter((ballot) => ballot >= floor || mayChoose(ballot)),
  );
}

/**
 * Keeps only the `count` highest ballots. Every run from the reduced state is also possible from
 * the full state, but the reverse does not hold.
 */
export const withLatestBallots = <M extends ClusterWithDecisions>(
  startState: M,
  count: number,
): M => restrictToBallots(startState, ballotsOf(startState.cluster).slice(-count));

function ballotsOf({ prepares, accepts, acceptors }: Cluster): Ballot[] {
  const messages = [
    ...accepts,
    ...acceptors.flatMap(({ history }) => [...history.promises, ...history.votes]),
  ];
  return [...new Set([...prepares, ...messages.map(({ ballot }) => ballot)])].sort((a, b) => a - b);
}

/**
 * Restricts the state to the messages of the given ballots. Also keeps the proposals and votes
 * of any ballot that an acceptor's state or a retained promise refers to.
 */
function restrictToBallots<M extends ClusterWithDecisions>(
  startState: M,
  ballots: readonly Ballot[],
): M {
  const { cluster } = startState;
  const proposedBallots = new Set(cluster.accepts.map(({ ballot }) => ballot));
  // A leader that has proposed no longer needs its promises.
  const phase1Ballots = new Set(ballots.filter((ballot) => !proposedBallots.has(ballot)));
  const promises = cluster.acceptors.map(({ history }) =>
    history.promises.filter(({ ballot }) => phase1Ballots.has(ballot)),
  );
  const heldBallots = [...acceptorStatesOf(cluster), ...promises.flat()].flatMap(
    ({ vote }) => vote?.ballot ?? [],
  );
  const retainedBallots = new Set([
    ...ballots,
    ...heldBallots,
    ...acceptorStatesOf(cluster).map(({ promised }) => promised),
  ]);
  return {
    ...startState,
    cluster: {
      ...cluster,
      prepares: cluster.prepares.filter((ballot) => retainedBallots.has(ballot)),
      accepts: cluster.accepts.filter(({ ballot }) => retainedBallots.has(ballot)),
      acceptors: cluster.acceptors.map(({ state, history }, acceptor) => ({
        state,
        history: {
          ...history,
          promises: promises[acceptor]!,
          votes: history.votes.filter(({ ballot }) => retainedBallots.has(ballot)),
        },
      })),
    },
  };
}
