/** Other names for values, in whatever holds them. */
import type { History } from '../../../model/history.js';
import { inOrder } from '../../../model/history.js';
import type { Acceptor } from '../../../model/synod.js';
import type { Value, Vote } from '../../../model/words.js';

const renameVote = (vote: Vote, to: readonly Value[]): Vote => ({
  ...vote,
  value: to[vote.value]!,
});

/** Renames values in any plain data in which votes are objects with a ballot and a value. */
export function renameValues(data: unknown, to: readonly Value[]): unknown {
  if (data === null || typeof data !== 'object') return data;
  if (Array.isArray(data)) return data.map((item) => renameValues(item, to));
  const renamed: Record<string, unknown> = { ...data };
  for (const key of Object.keys(renamed)) renamed[key] = renameValues(renamed[key], to);
  return typeof renamed.value === 'number' && typeof renamed.ballot === 'number'
    ? renameVote(renamed as unknown as Vote, to)
    : renamed;
}

export const renameHistory = ({ promises, votes, nacks }: History, to: readonly Value[]): History =>
  inOrder({
    promises: promises.map((promise) =>
      promise.vote === null ? promise : { ...promise, vote: renameVote(promise.vote, to) },
    ),
    votes: votes.map((vote) => renameVote(vote, to)),
    nacks,
  });

/** The acceptor with its values renamed, its sets in order again. */
export const renameAcceptor = ({ state, history }: Acceptor, to: readonly Value[]): Acceptor => ({
  state: renameValues(state, to),
  history: renameHistory(history, to),
});
