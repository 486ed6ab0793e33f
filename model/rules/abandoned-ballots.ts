/**
 * Says when a register's leader can skip phase 1 after a timeout without harm to any client.
 *
 * A leader *abandons* a ballot by telling its client that the outcome is unknown, so that no client
 * is ever answered from that ballot. Some leaders then keep the ballot's promises, and derive their
 * next proposal from the same value as before. A quorum may still vote in the abandoned ballot, so
 * the next proposal can overwrite a chosen update and violate NoLostUpdate.
 *
 * A client can learn of the abandoned update only through a higher ballot that derives from it. If
 * that ballot lies above the next proposal, its phase 1 finds that proposal or prevents its choice,
 * as usual. Only a ballot in between can reveal the update and then be overwritten.
 * abandoned-ballots.test.ts checks this by exploration.
 */

/** A proposal that relies on the promises for an earlier ballot of the same leader. */
export interface KeptPromises {
  /** True if the leader has abandoned the earlier ballot. */
  readonly isAbandoned: boolean;
  /** True if some leader can use a ballot between the earlier ballot and the proposal's. */
  readonly hasBallotBetween: boolean;
}

/** Returns true if no update that a client has observed can be lost. */
export const keepsObservedUpdates = ({ isAbandoned, hasBallotBetween }: KeptPromises): boolean =>
  isAbandoned && !hasBallotBetween;
