/** Tracks the votes that an acceptor may have stored but not logged before it crashed. */

import { type History, hasVote } from '../../../model/history.js';
import { type Ballot, type Vote, sameVote } from '../../../model/types.js';

/** The votes that may be unlogged because of a crash. */
export interface CrashLostVotes {
  /** The proposals sent before the crash for which the acceptor has no known vote. */
  readonly votes: readonly Vote[];
  /**
   * The highest ballot in which the acceptor may have an unlogged vote. This bound is used if the
   * trace does not show every proposal.
   */
  readonly highestPossibleBallot: Ballot;
}

export const NO_CRASH_LOST_VOTES: CrashLostVotes = { votes: [], highestPossibleBallot: 0 };

/**
 * Returns the votes that may be unlogged if the acceptor crashes now. `areProposalsKnown` is true
 * if `proposals` holds every proposal so far.
 */
export function crashLostVotesAfterCrash(
  {
    crashLostVotes,
    history,
  }: { readonly crashLostVotes: CrashLostVotes; readonly history: History },
  proposals: readonly Vote[],
  areProposalsKnown: boolean,
): CrashLostVotes {
  const { votes, highestPossibleBallot } = crashLostVotes;
  const newVotes = areProposalsKnown
    ? proposals.filter(
        (vote) =>
          !hasVote(history, vote) && !votes.some((recordedVote) => sameVote(recordedVote, vote)),
      )
    : [];
  return {
    votes: newVotes.length === 0 ? votes : [...votes, ...newVotes],
    highestPossibleBallot: areProposalsKnown ? highestPossibleBallot : Infinity,
  };
}
