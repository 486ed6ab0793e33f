/** Applies the model's membership guards to the checker's state, and words their findings. */

import { allows, type Guard } from '../../../../../model/guard.js';
import type { Quorums } from '../../../../../model/quorum.js';
import { quorumsIntersect } from '../../../../../model/rules/cluster-rules.js';
import {
  type ConfigureContext,
  configurationOfSlot,
} from '../../../../../model/rules/log-rules.js';
import {
  activationIsDue,
  commitBeforeChange,
  configurationIsCurrent,
  formatVoters,
  configurationsIntersect,
  oneChangeAtATime,
  stopSignIsLast,
} from '../../../../../model/whole-log/membership.js';
import { commonPrefixLength } from '../../../../../model/whole-log/whole-log.js';
import type { ConfigureEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { BallotState } from '../ballot-states.js';
import { omittedField } from '../reconstruction/logs.js';
import { type SharedLog, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import type { LoggedChange } from './change-index.js';
import { type ActiveConfiguration, appliedLengthOf } from './membership.js';
import type { NamedVoters } from './voters.js';

// These two guards are shared with `multi`. Here a guard's first key must be the rule's id.
const sameChangeEverywhere: Guard<ConfigureContext> = {
  'configuration-of-slot': configurationOfSlot['same-everywhere']!,
};
const phasesIntersect: Guard<Quorums> = {
  'quorums-intersect': quorumsIntersect['quorums-intersect']!,
};

/** Returns the longest chosen log. If no votes are logged, only the nodes' claims show it. */
export const knownChosenLog = (checkerState: WholeLogCheckerState): SharedLog =>
  (checkerState.seenKinds.has('accepted') ? checkerState.chosen : checkerState.claimedChosenLog)
    .log;

/** Returns how many entries of a log are chosen. */
export const chosenLengthOf = (checkerState: WholeLogCheckerState, log: SharedLog): number =>
  commonPrefixLength(...toComparableLogs(log, knownChosenLog(checkerState)));

/** Returns the facts on which it depends whether a leader may append a change at `from`. */
function situationOfChange(
  checkerState: WholeLogCheckerState,
  ballotState: BallotState,
  from: number,
) {
  const { membership } = checkerState;
  const log = ballotState.log!;
  const previousChange = membership.changes.lastIn(log, Math.max(from - 1, 0));
  return {
    activation: membership.activation,
    previous: membership.configurationOf(ballotState).voters,
    previousLine: previousChange?.line ?? 0,
    previousFrom: previousChange?.from ?? 0,
    committed: chosenLengthOf(checkerState, log),
    hasCommittedInBallot: ballotState.chosenLength > 0,
  };
}

/** Returns true if a leader may append a change, given the votes so far. */
export function mayAppendChange(
  checkerState: WholeLogCheckerState,
  ballotState: BallotState,
  from: number,
  voters: NamedVoters | undefined,
): boolean {
  const situation = situationOfChange(checkerState, ballotState, from);
  return (
    situation.activation === 'stop-sign' ||
    (allows(oneChangeAtATime, situation) &&
      (voters === undefined ||
        (allows(commitBeforeChange, { ...situation, next: voters }) &&
          doIntersect(checkerState, situation.previous, voters))))
  );
}

export function checkActivation(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  log: SharedLog,
): void {
  const from = Number(event.from);
  const { activation } = checkerState.membership;
  const committed = chosenLengthOf(checkerState, log);
  // Without votes, the trace does not show which entries are chosen.
  if (activation !== 'append' && !checkerState.seenKinds.has('accepted')) return;
  checkerState.checkRule(
    activationIsDue,
    { activation, from, length: log.length, committed },
    event,
    () => ({
      expected:
        `no use of the change before entry ${from} is ` +
        (activation === 'append' ? "in the node's replicated log" : 'chosen'),
      got: `the configuration of entry ${from} in use`,
    }),
  );
}

/** Checks that a node gives a change the same voters as the node that first logged it. */
export function checkSameChange(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  { from, voters: firstVoters, line }: LoggedChange,
  voters: NamedVoters,
): void {
  if (firstVoters === undefined) return;
  const position = { epoch: Number(event.epoch ?? from), from };
  const context = {
    announcedConfiguration: { ...position, ...voters },
    firstConfigurationOfEpoch: { ...position, ...firstVoters },
    otherConfigurations: [],
    prematureSlot: undefined,
  };
  checkerState.checkRule(sameChangeEverywhere, context, event, () => ({
    expected: `the voters ${formatVoters(firstVoters, checkerState.symbols.names)} for entry ${from}`,
    got: `the voters ${formatVoters(voters, checkerState.symbols.names)}`,
    because: [line],
  }));
}

/** Checks that the phases of a configuration's own quorum rule intersect, as majorities always do. */
export function checkQuorumRule(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  { quorums }: NamedVoters,
): void {
  if (event.quorums === undefined || event.quorums.kind === 'majority') return;
  checkerState.checkRule(phasesIntersect, quorums, event, () => ({
    expected: 'phase 1 and phase 2 quorums that intersect',
    got: quorums.name,
    isDefinite: true,
  }));
}

export const doIntersect = (
  { membership: { activation } }: WholeLogCheckerState,
  previous: NamedVoters,
  next: NamedVoters,
): boolean => previous === next || allows(configurationsIntersect, { activation, previous, next });

export function checkIntersection(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  previous: ActiveConfiguration,
  next: NamedVoters,
): void {
  const { activation } = checkerState.membership;
  if (previous.voters === next || activation === 'stop-sign') return;
  checkerState.checkRule(
    configurationsIntersect,
    { activation, previous: previous.voters, next },
    event,
    () => ({
      expected: 'a change of one voter, or a joint configuration',
      got:
        `a change from ${formatVoters(previous.voters, checkerState.symbols.names)} ` +
        `to ${formatVoters(next, checkerState.symbols.names)}`,
      because: [previous.line],
    }),
  );
}

/** Checks a change that a leader has appended in its own ballot. */
export function checkNewChange(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  ballotState: BallotState,
  { from, voters }: LoggedChange,
): void {
  const { membership } = checkerState;
  const { activation } = membership;
  const log = ballotState.log!;
  if (activation === 'stop-sign') {
    checkStopSign(checkerState, event, ballotState);
    return;
  }
  const situation = situationOfChange(checkerState, ballotState, from);
  const isAlone = checkerState.checkRule(oneChangeAtATime, situation, event, () => ({
    expected: `no further change before the change in entry ${situation.previousFrom} is chosen`,
    got: `a change in entry ${from}`,
    because: [situation.previousLine],
  }));
  if (!isAlone || !checkCurrentConfiguration(checkerState, event, log) || voters === undefined)
    return;
  checkIntersection(checkerState, event, membership.configurationOf(ballotState), voters);
  if (activation !== 'append') return;
  checkerState.checkRule(commitBeforeChange, { ...situation, next: voters }, event, () => ({
    expected: `an entry chosen in ${checkerState.formatBallot(ballotState.ballot)} first`,
    got: `a change to ${formatVoters(voters, checkerState.symbols.names)} in entry ${from}`,
  }));
}

/**
 * Under `commit`, checks that a leader has applied all changes in its log but the last. Returns true
 * if it has.
 */
export function checkCurrentConfiguration(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  log: SharedLog,
): boolean {
  const { membership } = checkerState;
  const lastChange = membership.changes.lastIn(log);
  if (membership.activation !== 'commit' || lastChange === undefined) return true;
  const appliedUpto = appliedLengthOf(membership.adoptionOf(event.at));
  const { voters } = membership.configurationAt(event.at);
  const earlierChange = membership.changes.lastIn(log, lastChange.from - 1);
  // A node need not log a change that leaves its voters as they are.
  const inactiveChanges = [earlierChange, lastChange].filter(
    (change) => change !== undefined && change.from > appliedUpto && change.voters !== voters,
  ).length;
  return checkerState.checkRule(configurationIsCurrent, { inactiveChanges }, event, () => ({
    expected: `a leader that has applied the change in entry ${earlierChange!.from}`,
    got:
      `a leader that has the next change, entry ${lastChange.from}, ` +
      `and still uses ${formatVoters(voters, checkerState.symbols.names)}`,
    because: [earlierChange!.line, lastChange.line],
  }));
}

/** Checks that a leader's log ends at the stop-sign of its ballot's configuration, if it has one. */
export function checkStopSign(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  ballotState: BallotState,
): void {
  const { membership } = checkerState;
  const leadership = membership.leadershipOf(ballotState);
  if (membership.activation !== 'stop-sign' || leadership === undefined) return;
  const log = ballotState.log!;
  const stopSign = [log.length - 1, log.length]
    .map((upto) => membership.changes.lastIn(log, Math.max(upto, 0)))
    .find((change) => change !== undefined && change.from > appliedLengthOf(leadership.adoption));
  if (stopSign === undefined) return;
  checkerState.checkRule(
    stopSignIsLast,
    { stopSignAt: stopSign.from, length: log.length },
    event,
    () => ({
      expected: `no entry after the stop-sign, entry ${stopSign.from}, in the old configuration`,
      got: `${log.length} entries in ${checkerState.formatBallot(ballotState.ballot)}`,
      because: [stopSign.line],
      // The leader may have adopted another log of the same length, even if that doubt has lapsed.
      explainedBy:
        checkerState.doubts.hasArisen && stopSign.line < ballotState.firstAcceptLine!
          ? [omittedField('accept', 'last')]
          : [],
    }),
  );
}
