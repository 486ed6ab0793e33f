/** Applies a permutation of values to votes, histories and acceptor states. */

import { type History, sortHistory } from '../../../../model/history.js';
import type { Acceptor } from '../../../../model/synod.js';
import type { Value, Vote } from '../../../../model/types.js';

const renameVote = (vote: Vote, permutation: readonly Value[]): Vote => ({
  ...vote,
  value: permutation[vote.value]!,
});

/**
 * Renames the values in any plain data. A vote is any object with a numeric `ballot` and `value`.
 */
export function renameValues(data: unknown, permutation: readonly Value[]): unknown {
  if (data === null || typeof data !== 'object') return data;
  if (Array.isArray(data)) return data.map((item) => renameValues(item, permutation));
  const renamedFields: Record<string, unknown> = { ...data };
  for (const key of Object.keys(renamedFields))
    renamedFields[key] = renameValues(renamedFields[key], permutation);
  return typeof renamedFields.value === 'number' && typeof renamedFields.ballot === 'number'
    ? renameVote(renamedFields as unknown as Vote, permutation)
    : renamedFields;
}

export const renameHistory = (
  { promises, votes, nacks }: History,
  permutation: readonly Value[],
): History =>
  sortHistory({
    promises: promises.map((promise) =>
      promise.vote === null ? promise : { ...promise, vote: renameVote(promise.vote, permutation) },
    ),
    votes: votes.map((vote) => renameVote(vote, permutation)),
    nacks,
  });

/** Returns the acceptor with its values renamed and its history sorted again. */
export const renameAcceptor = (
  { state, history }: Acceptor,
  permutation: readonly Value[],
): Acceptor => ({
  state: renameValues(state, permutation),
  history: renameHistory(history, permutation),
});
