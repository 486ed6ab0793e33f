/** Random walks through a leader's state space. They combine more faults than a search can. */

import { range } from '../../../../model/util/lists.js';
import type { Sampler } from '../../../vectors/cases/leader/sampler.js';
import { takeMove } from '../explore.js';
import type { SuiteRun } from '../suite-run.js';
import type { LeaderStateSpace } from './space.js';
import { type LeaderMove, type LeaderState, messageKey, ownBallotsOf } from './state.js';

export const WALK_LENGTH = 12;

/** Progress is more frequent than each kind of fault, so that walks reach proposals and decisions. */
const PROGRESS_WEIGHT = 6;

/** Picks a kind of move first, because some kinds have far more moves than others. */
function pickMove(
  state: LeaderState,
  moves: readonly LeaderMove[],
  sampler: Sampler,
): LeaderMove | undefined {
  const ballot = ownBallotsOf(state).at(-1);
  const currentMessages = state.sentMessages.filter((sent) => sent.ballot === ballot);
  const awaitedMessages = currentMessages
    .filter(({ kind }) => kind === currentMessages.at(-1)!.kind)
    .map(messageKey);
  const kindOf = (move: LeaderMove): string => {
    if (move.kind === 'again') return state.receivedReplies[move.replyIndex]!.replies[0]!.kind;
    if (move.kind !== 'exchange') return move.kind.startsWith('rival') ? 'rival' : move.kind;
    if (move.interference.kind !== 'nothing') return 'rival';
    const isNew = !state.deliveryKeys.includes(`${move.acceptor} ${move.message}`);
    return isNew && awaitedMessages.includes(move.message) ? 'progress' : 'stale request';
  };
  const lots = [...Map.groupBy(moves, kindOf)].flatMap(([kind, movesOfKind]) =>
    range(1, kind === 'progress' ? PROGRESS_WEIGHT : 1).map(() => movesOfKind),
  );
  return sampler.pick(sampler.pick(lots) ?? []);
}

/** Takes one walk, and checks each answer. Returns the states that it visited. */
export async function takeWalk(
  run: SuiteRun,
  space: LeaderStateSpace,
  start: LeaderState,
  sampler: Sampler,
): Promise<LeaderState[]> {
  const runner = run.runnerFor(space.config);
  const states: LeaderState[] = [];
  let state = start;
  for (let attempt = 0; attempt < WALK_LENGTH; attempt++) {
    const move = pickMove(state, space.moves(state), sampler);
    const result = move && (await takeMove(space, runner, state, move));
    if (!result) continue;
    ({ state } = result);
    states.push(state);
    if (!result.isSilent && run.findings.checkLastStep(space, state)) break;
  }
  return states;
}
