/** What a crash took from an acceptor, or what it forgot by itself. */
import type { Names, Vote } from '../../../model/words.js';
import { NO_BALLOT, showVote } from '../../../model/words.js';

interface Variables {
  readonly promised: number;
  readonly vote: Vote | null;
}

const hasVariables = (state: unknown): state is Variables =>
  typeof state === 'object' && state !== null && 'promised' in state && 'vote' in state;

/** `state` is opaque; most acceptors have the variables of the reference. */
export function restartText(before: unknown, after: unknown, names: Names): string {
  if (JSON.stringify(before) === JSON.stringify(after)) return 'back with all that it had';
  const lost = lostBy(before, after, names);
  return lost === null
    ? 'back with less than it had'
    : `back ${lost || 'without what it had begun'}`;
}

/** Null if nobody knows; empty if it is neither promise nor vote. */
export function lostBy(before: unknown, after: unknown, names: Names): string | null {
  if (!hasVariables(before) || !hasVariables(after)) return null;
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
