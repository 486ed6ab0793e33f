/** Describes the state that an acceptor lost in a crash or discarded voluntarily. */

import { type Names, type Vote, NO_BALLOT, showVote } from '../../../model/types.js';

interface ReferenceVariables {
  readonly promised: number;
  readonly vote: Vote | null;
}

const hasReferenceVariables = (state: unknown): state is ReferenceVariables =>
  typeof state === 'object' && state !== null && 'promised' in state && 'vote' in state;

/**
 * Describes what an acceptor lost in a restart. A mutant's state can have any shape, so details are
 * given only if the state has the reference acceptor's `promised` and `vote` fields.
 */
export function describeRestart(stateBefore: unknown, stateAfter: unknown, names: Names): string {
  if (JSON.stringify(stateBefore) === JSON.stringify(stateAfter))
    return 'restarts with its state intact';
  const lossText = describeLostState(stateBefore, stateAfter, names);
  return lossText === null
    ? 'restarts with some state lost'
    : `restarts ${lossText || 'without its unfinished work'}`;
}

/**
 * Describes how an acceptor's promise and vote differ between two states. Returns an empty string
 * if neither changed, and null if a state has no `promised` and `vote` fields.
 */
export function describeLostState(
  stateBefore: unknown,
  stateAfter: unknown,
  names: Names,
  { lost, changed } = { lost: 'without', changed: 'with' },
): string | null {
  if (!hasReferenceVariables(stateBefore) || !hasReferenceVariables(stateAfter)) return null;
  return [
    ...(stateBefore.promised === stateAfter.promised
      ? []
      : [
          stateAfter.promised === NO_BALLOT
            ? `${lost} its promise`
            : `${changed} promise ${names.ballot(stateAfter.promised)} instead of ${names.ballot(stateBefore.promised)}`,
        ]),
    ...(showVote(stateBefore.vote) === showVote(stateAfter.vote)
      ? []
      : [
          stateAfter.vote === null
            ? `${lost} its vote`
            : `${changed} ${showVote(stateAfter.vote, names)} instead of ${showVote(stateBefore.vote, names)}`,
        ]),
  ].join(' and ');
}
