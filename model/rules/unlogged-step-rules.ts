/**
 * Constraints on steps that are missing from a trace: what an acceptor's logged promises imply
 * about votes it may have cast before or after them.
 */
import type { Guard } from '../guard.js';
import { allows } from '../guard.js';
import { EMPTY_HISTORY } from '../history.js';
import { hiddenVoteWasPossible } from './acceptor-rules.js';
import type { PromiseMessage, Vote } from '../types.js';

/**
 * Rules S1 and S2: returns true if the promise omits the vote and also forbids casting it later, so
 * the acceptor never casts it.
 */
export const promiseRulesOutVote = (promise: PromiseMessage, vote: Vote): boolean =>
  !allows(hiddenVoteWasPossible, {
    history: { ...EMPTY_HISTORY, promises: [promise] },
    vote,
    cameLate: false,
  });

/**
 * Rule S1: returns true if the vote cannot be cast after the promise. If it was cast before, S2
 * requires the promise to report it or a higher vote.
 */
export const promiseForbidsVote = (
  promise: Pick<PromiseMessage, 'ballot'>,
  vote: Pick<Vote, 'ballot'>,
): boolean => vote.ballot < promise.ballot;

/** Creates a guard for `rule` that fails when no choice of unlogged steps makes the trace valid. */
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
