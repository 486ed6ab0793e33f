/** The state space for testing a leader. It contains every continuation within a fault budget. */

import type { RoleStateSpace } from '../explore.js';
import { inputsKeyOf, cachedJson } from '../scenario/scenario.js';
import { type FaultBudget, leaderMoves } from './moves.js';
import {
  type LeaderState,
  type LeaderMove,
  type LeaderSetting,
  applyLeaderOutcome,
  prepareLeaderMove,
} from './state.js';

export interface LeaderStateSpace extends RoleStateSpace<LeaderState, LeaderMove> {
  readonly config: LeaderSetting;
}

/** Returns a move that delivers the latest promise again, unless it was already a duplicate. */
function duplicateLastPromise({ receivedReplies }: LeaderState): LeaderMove | null {
  const [previousReply, latestReply] = [receivedReplies.at(-2), receivedReplies.at(-1)];
  return latestReply?.replies[0]?.kind === 'promise' && latestReply !== previousReply
    ? { kind: 'again', replyIndex: receivedReplies.length - 1, isFreeOfBudget: true }
    : null;
}

export const leaderStateSpace = (
  setting: LeaderSetting,
  budget: FaultBudget,
): LeaderStateSpace => ({
  config: setting,
  moves: (state) => leaderMoves(setting, state, budget),
  prepare: (state, move) => prepareLeaderMove(setting, state, move),
  applyOutcome: ({ state, input }, outcome) =>
    applyLeaderOutcome(setting, { state, input }, outcome),
  ...(setting.duplicatesPromises === true && { forcedMove: duplicateLastPromise }),
  scenarioOf: ({ scenario }) => scenario,
  environmentOf: ({ environment }) => environment,
  key: ({ scenario, environment, delayedReplies, deliveryKeys, faults }) =>
    `${inputsKeyOf(scenario)} ${cachedJson(environment.cluster)} ` +
    `${delayedReplies.map(cachedJson).join()} ${[...deliveryKeys].sort().join()} ` +
    [...faults].sort().join(),
});
