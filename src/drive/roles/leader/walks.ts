/** Random walks through a leader's state space. They combine more faults than a search can. */
import { groupBy, range } from '../../../../model/util/lists.js';
import type { Sampler } from '../../../vectors/cases/leader/sampler.js';
import { takeMove } from '../explore.js';
import type { SuiteRun } from '../suite-run.js';
import type { LeaderStateSpace } from './space.js';
import type { LeaderMove, LeaderState } from './state.js';
import { messageKey, ownBallotsOf } from './state.js';

export const WALK_LENGTH = 12;

/** Progress is more frequent than each kind of fault, so that walks reach proposals and decisions. */
const PROGRESS_WEIGHT = 4;

/** Picks a kind of move first, because some kinds have far more moves than others. */
function pickMove(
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

/** Takes one walk, and checks each answer. Returns the number of states that it visited. */
export async function takeWalk(
  run: SuiteRun,
  space: LeaderStateSpace,
  start: LeaderState,
  sampler: Sampler,
): Promise<number> {
  const runner = run.runnerFor(space.config);
  let [state, stateCount] = [start, 0];
  for (let attempt = 0; attempt < WALK_LENGTH; attempt++) {
    const move = pickMove(state, space.moves(state), sampler);
    const result = move && (await takeMove(space, runner, state, move));
    if (!result) continue;
    ({ state } = result);
    stateCount++;
    if (!result.isSilent && run.findings.checkLastStep(space, state)) break;
  }
  return stateCount;
}
