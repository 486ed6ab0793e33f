/**
 * Constraints on steps that are missing from a trace: what an acceptor's logged promises imply
 * about votes it may have cast before or after them.
 */

import { type Guard, allows } from '../guard.js';
import { EMPTY_HISTORY } from '../history.js';
import type { PromiseMessage, Vote } from '../types.js';
import { hiddenVoteWasPossible } from './acceptor-rules.js';

/**
 * Returns true if the promise proves that the acceptor never casts the vote: the promise does not
 * report the vote (rule S2 of spec/synod.md) and forbids casting it later (rule S1).
 */
export const promiseRulesOutVote = (promise: PromiseMessage, vote: Vote): boolean =>
  !allows(hiddenVoteWasPossible, {
    history: { ...EMPTY_HISTORY, promises: [promise] },
    vote,
    cameLate: false,
  });

/**
 * Returns true if the vote cannot be cast after the promise (rule S1 of spec/synod.md). If the vote
 * was cast before the promise, the promise must report it or a higher vote (rule S2).
 */
export const promiseForbidsVote = (
  promise: Pick<PromiseMessage, 'ballot'>,
  vote: Pick<Vote, 'ballot'>,
): boolean => vote.ballot < promise.ballot;

/**
 * Creates a check for `rule` on incomplete traces. The check fails if the trace is invalid whatever
 * the unlogged steps were.
 */
export const someRunExplains = (
  rule: string,
): Guard<{ readonly kinds: readonly string[]; readonly isExplained: boolean }> => ({
  [rule]: {
    formula: 'some correct run produces these events, possibly with unlogged steps in between',
    holds: ({ isExplained }) => isExplained,
    numbers: ({ kinds }) =>
      `no combination of unlogged steps ${kinds.length === 0 ? '' : `(${kinds.join(', ')}) `}explains these events`,
  },
});
