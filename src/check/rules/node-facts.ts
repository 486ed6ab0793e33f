import { type Ballot, NO_BALLOT } from '../../../model/types.js';

/**
 * The leader of a ballot. `at` is its node id, and `node` names its incarnation (see
 * `NodeFacts.incarnationOf`).
 */
export interface BallotOwner {
  readonly ballot: Ballot;
  readonly node: string;
  readonly at: string;
  /** Set for a node that prepared a shared ballot. It owns the ballot only if it proposes in it. */
  readonly isCandidate?: true;
  /**
   * An acceptor that repeated its promise while this was the only candidate in a reconstructed
   * order. A rival's prepare that is merged later may still have come first.
   */
  readonly repeater?: number;
}

/** The crashes and restarts of nodes, which all slots share. */
export class NodeFacts {
  /** The line of the crash, for each node that is down. */
  readonly crashLineByNode = new Map<string, number>();
  readonly restarts = new Map<string, number>();
  /**
   * The kinds of event that the header declares fully logged, but that may be missing from now on
   * because the trace reported lost events.
   */
  readonly lostKinds = new Set<string>();

  /**
   * Returns a name for the node's current incarnation. A restarted leader counts as a different
   * leader, because it may have forgotten its proposals.
   */
  incarnationOf(nodeId: string): string {
    const restarts = this.restarts.get(nodeId) ?? 0;
    return restarts === 0 ? nodeId : `${nodeId} after restart ${restarts}`;
  }
}

export const highestLedBallot = (owners: readonly BallotOwner[], node: string): Ballot =>
  owners.reduce(
    (highest, { at, ballot }) => (at === node ? Math.max(highest, ballot) : highest),
    NO_BALLOT,
  );
