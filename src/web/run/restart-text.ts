/** Describes the state that an acceptor lost in a crash or discarded voluntarily. */
import type { Names, Vote } from '../../../model/types.js';
import { NO_BALLOT, showVote } from '../../../model/types.js';

interface ReferenceVariables {
  readonly promised: number;
  readonly vote: Vote | null;
}

const hasReferenceVariables = (state: unknown): state is ReferenceVariables =>
  typeof state === 'object' && state !== null && 'promised' in state && 'vote' in state;

/**
 * Describes an acceptor after a restart. Its state is opaque, so details are given only if it has
 * the reference acceptor's variables.
 */
export function describeRestart(before: unknown, after: unknown, names: Names): string {
  if (JSON.stringify(before) === JSON.stringify(after)) return 'back with all that it had';
  const lossText = describeLostState(before, after, names);
  return lossText === null
    ? 'back with less than it had'
    : `back ${lossText || 'without what it had begun'}`;
}

/**
 * Describes how the promise and vote changed. Returns an empty string if neither did, and null if
 * the state lacks these variables.
 */
export function describeLostState(before: unknown, after: unknown, names: Names): string | null {
  if (!hasReferenceVariables(before) || !hasReferenceVariables(after)) return null;
  return [
    ...(before.promised === after.promised
      ? []
      : [
          after.promised === NO_BALLOT
            ? 'without its promise'
            : `with promise ${names.ballot(after.promised)} in place of ${names.ballot(before.promised)}`,
        ]),
    ...(showVote(before.vote) === showVote(after.vote)
      ? []
      : [
          after.vote === null
            ? 'without its vote'
            : `with ${showVote(after.vote, names)} in place of ${showVote(before.vote, names)}`,
        ]),
  ].join(' and ');
}
