/**
 * The state space for testing a leader. It contains every possible continuation from the state that
 * a test's setup script creates.
 */
import type { RoleStateSpace } from './explore.js';
import type { FaultBudget } from './leader-moves.js';
import { leaderMoves, countFaults } from './leader-moves.js';
import type { RoundTrigger, LeaderState, LeaderMove, LeaderSetting } from './leader-state.js';
import { applyLeaderOutcome, prepareLeaderMove } from './leader-state.js';
import { inputsKeyOf, cachedJson } from '../scenario/scenario.js';

export interface LeaderStateSpace extends RoleStateSpace<LeaderState, LeaderMove> {
  readonly setting: LeaderSetting;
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
  setting,
  config: {
    role: 'leader',
    node: setting.node,
    acceptors: setting.acceptors,
    ballots: setting.ballots,
    values: setting.values,
    ...(setting.allowsRepeatedPromises === true && { allowsRepeatedPromises: true }),
    ...(setting.noop !== undefined && { noop: setting.noop }),
  },
  endScript: (state) => ({ ...state, scriptedFaultCount: countFaults(state) }),
  moves: (state) => leaderMoves(state, budget),
  prepare: (state, move) => prepareLeaderMove(setting, state, move),
  applyOutcome: ({ state, input }, outcome) =>
    applyLeaderOutcome(setting, { state, input }, outcome),
  ...(setting.duplicatesPromises === true && { forcedMove: duplicateLastPromise }),
  scenarioOf: ({ scenario }) => scenario,
  environmentOf: ({ environment }) => environment,
  key: ({ scenario, environment, delayedReplies, deliveryKeys, duplicateCount }) =>
    `${inputsKeyOf(scenario)} ${cachedJson(environment.cluster)} ` +
    `${delayedReplies.map(cachedJson).join()} ${[...deliveryKeys].sort().join()} ` +
    `${duplicateCount}`,
});

/**
 * A step of a test's setup script. It returns the move to take in this state, `not needed` to skip
 * the step, or null if the script cannot continue.
 */
export type ScriptStep<S, M> = (state: S) => M | 'not needed' | null;
export type LeaderScriptStep = ScriptStep<LeaderState, LeaderMove>;

/**
 * A leader test case: a cluster configuration, a setup script, and the bounds of the exhaustive
 * search that follows the script.
 */
export interface Situation {
  readonly name: string;
  readonly setting: LeaderSetting;
  readonly script: readonly LeaderScriptStep[];
  readonly budget: FaultBudget;
  /**
   * The default number of inputs to explore after the setup script. In tests that run consecutive
   * ballots (`roundTrigger` is set), this is the number of ballots instead.
   */
  readonly length: number;
  /**
   * If set, the test runs fault-free ballots one after another, and this event starts each new
   * ballot.
   */
  readonly roundTrigger?: RoundTrigger;
}
