/**
 * What steps that are not in a log must respect, whenever they were taken: rules about what an acceptor said, as rules about
 * what it can have done before or after.
 */
import type { Guard } from '../guard.js';
import { allows } from '../guard.js';
import { EMPTY_HISTORY } from '../history.js';
import { hiddenVoteWasPossible } from './acceptor-rules.js';
import type { PromiseMessage, Vote } from '../words.js';

/** S1 and S2: the promise leaves the vote out, and rules it out from then on; its acceptor never casts it. */
export const rulesOut = (promise: PromiseMessage, vote: Vote): boolean =>
  !allows(hiddenVoteWasPossible, {
    history: { ...EMPTY_HISTORY, promises: [promise] },
    vote,
    cameLate: false,
  });

/** S1: the promise forbids the vote from then on. If the acceptor casts it at all, it does so before, and S2 asks for a report of it or a higher one. */
export const forbids = (
  promise: Pick<PromiseMessage, 'ballot'>,
  vote: Pick<Vote, 'ballot'>,
): boolean => vote.ballot < promise.ballot;

/** The rule that nothing keeps which could be before, between or after the lines of a log. */
export const someRunExplains = (
  rule: string,
): Guard<{ readonly kinds: readonly string[]; readonly isExplained: boolean }> => ({
  [rule]: {
    formula:
      'some run that keeps all rules leaves these lines, with steps in between that are not in the log',
    holds: ({ isExplained }) => isExplained,
    numbers: ({ kinds }) => `no choice of steps that may be missing (${kinds.join(', ')}) does`,
  },
});
