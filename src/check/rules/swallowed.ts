/** Votes that a crash may have swallowed. */
import type { History } from '../../../model/history.js';
import { hasVote } from '../../../model/history.js';
import type { Ballot, Vote } from '../../../model/words.js';
import { sameVote } from '../../../model/words.js';

/** What a crash may have swallowed: votes that were recorded, and not announced before. */
export interface Swallowed {
  /** What had been proposed by then, and was not voted for as far as is known. */
  readonly votes: readonly Vote[];
  /** Any vote up to this ballot, where proposals are not known. */
  readonly upTo: Ballot;
}

export const NOTHING_SWALLOWED: Swallowed = { votes: [], upTo: 0 };

/** What is swallowed if the acceptor stops now. `knowsProposals`: nothing was proposed but these. */
export function withSwallowed(
  { swallowed, history }: { readonly swallowed: Swallowed; readonly history: History },
  proposals: readonly Vote[],
  knowsProposals: boolean,
): Swallowed {
  const { votes, upTo } = swallowed;
  const more = knowsProposals
    ? proposals.filter(
        (vote) => !hasVote(history, vote) && !votes.some((other) => sameVote(other, vote)),
      )
    : [];
  return {
    votes: more.length === 0 ? votes : [...votes, ...more],
    upTo: knowsProposals ? upTo : Infinity,
  };
}
