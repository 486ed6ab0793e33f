/** Chooses the moves of random walks, which combine more faults than a search can. */
import { groupBy, range } from '../../../../model/util/lists.js';
import type { Sampler } from '../../../vectors/cases/leader/sampler.js';
import type { LeaderMove, LeaderState } from './state.js';
import { messageKey, ownBallotsOf } from './state.js';

/** Progress is more frequent than each kind of fault, so that walks reach proposals and decisions. */
const PROGRESS_WEIGHT = 4;

/** Picks a kind of move first, because some kinds have far more moves than others. */
export function pickMove(
  state: LeaderState,
  moves: readonly LeaderMove[],
  sampler: Sampler,
): LeaderMove | undefined {
  const ballot = ownBallotsOf(state).at(-1);
  const currentMessages = state.sentMessages
    .filter((sent) => sent.ballot === ballot)
    .map(messageKey);
  const kindOf = (move: LeaderMove): string => {
    if (move.kind !== 'exchange') return move.kind;
    if (move.interference.kind !== 'nothing') return 'rival';
    const isNew = !state.deliveryKeys.includes(`${move.acceptor} ${move.message}`);
    return isNew && currentMessages.includes(move.message) ? 'progress' : 'stale request';
  };
  const lots = [...groupBy(moves, kindOf)].flatMap(([kind, movesOfKind]) =>
    range(1, kind === 'progress' ? PROGRESS_WEIGHT : 1).map(() => movesOfKind),
  );
  return sampler.pick(sampler.pick(lots) ?? []);
}
