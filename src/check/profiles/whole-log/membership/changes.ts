/** Checks and applies the events that change a node's configuration. */

import { isLogPrefixOf } from '../../../../../model/whole-log/whole-log.js';
import type { ConfigureEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { BallotState } from '../ballot-states.js';
import { updateChosenLog } from '../learners.js';
import { type SharedLog, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import type { LoggedChange } from './change-index.js';
import {
  checkActivation,
  checkIntersection,
  checkNewChange,
  checkQuorumRule,
  checkSameChange,
  checkStopSign,
  chosenLengthOf,
  doIntersect,
  knownChosenLog,
  mayAppendChange,
} from './rules.js';
import type { NamedVoters } from './voters.js';

/** Returns the ballot that a node leads, unless its events show that it has stepped down. */
function ballotLedBy(checkerState: WholeLogCheckerState, id: string): BallotState | undefined {
  const ballotState = checkerState.membership.ledBallots.get(id);
  if (ballotState === undefined) return undefined;
  const { promisedBallot, followedBallot } = checkerState.node(id);
  return Math.max(promisedBallot, followedBallot) > ballotState.ballot ? undefined : ballotState;
}

/**
 * Under `append`, a leader that switches to other voters right after it has appended entries has put
 * the change in the last of them. Returns the event with that `from`, if it has none.
 */
function withImpliedPosition(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
): ConfigureEvent {
  const { membership } = checkerState;
  const followsAppend =
    membership.activation === 'append' && membership.appendedCounts.has(event.at);
  if (event.from !== undefined || !followsAppend) return event;
  const ballotState = ballotLedBy(checkerState, event.at);
  const voters = membership.votersTable.votersOf(event);
  if (ballotState === undefined || voters === membership.configurationOf(ballotState).voters)
    return event;
  return { ...event, from: ballotState.log!.length };
}

export function onConfigure(checkerState: WholeLogCheckerState, loggedEvent: ConfigureEvent): void {
  const { membership } = checkerState;
  const event = withImpliedPosition(checkerState, loggedEvent);
  checkConfigure(checkerState, event);
  // Any entry of a batch may be the change. That matters only for later events.
  if (event !== loggedEvent && membership.appendedCounts.get(event.at)! > 1)
    membership.hasUnplacedChange = true;
  membership.appendedCounts.delete(event.at);
}

function checkConfigure(checkerState: WholeLogCheckerState, event: ConfigureEvent): void {
  const { membership } = checkerState;
  membership.isUsed = true;
  membership.hasPendingChange ||= event.pending === true;
  const voters = membership.votersTable.votersOf(event);
  const from = Number(event.from ?? 0);
  if (voters !== undefined) {
    membership.addVoters(voters);
    if (event.from !== undefined) membership.placedVoters.add(voters);
    checkQuorumRule(checkerState, event, voters);
  }
  if (event.pending === true && membership.activation !== 'append')
    onPendingChange(checkerState, event, voters);
  else if (voters === undefined) return;
  else if (from === 0) onConfigurationWithoutEntry(checkerState, event, voters);
  else if (membership.activation === 'append') onAppendedChange(checkerState, event, voters);
  else onAppliedChange(checkerState, event, voters);
}

/**
 * Records that an entry of `log` is a change, or compares the event with what is known about that
 * entry. Returns the change, which is checked as a new one if the event's node wrote it as a leader.
 */
function recordChange(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  log: SharedLog,
  { from, voters }: Pick<LoggedChange, 'from' | 'voters'>,
): LoggedChange {
  const { changes, activation } = checkerState.membership;
  const knownChange = changes.at(log, from);
  if (knownChange !== undefined) {
    if (voters !== undefined) checkSameChange(checkerState, event, knownChange, voters);
    knownChange.voters ??= voters;
    return knownChange;
  }
  const loggedChange = changes.add(log, { from, voters, line: checkerState.line });
  const ledBallot = ballotLedBy(checkerState, event.at);
  const isJustAppended = activation === 'append' || event.pending === true;
  if (ledBallot !== undefined && isJustAppended && from > ledBallot.log!.last.start)
    checkNewChange(checkerState, event, ledBallot, loggedChange);
  return loggedChange;
}

function onPendingChange(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  voters: NamedVoters | undefined,
): void {
  const { log } = checkerState.node(event.at);
  const from = Number(event.from ?? log.length);
  // A leader may announce the change just before it logs the entry.
  const isLeader = ballotLedBy(checkerState, event.at) !== undefined;
  if (from === 0 || (from > log.length && !isLeader)) return;
  const logWithEntry = { ...log, length: Math.max(log.length, from) };
  recordChange(checkerState, event, logWithEntry, { from, voters });
}

/**
 * A follower may log a change between appending its entry and acknowledging it. So may a deposed
 * leader, before any of its events shows the higher ballot.
 */
function precedesVote(
  checkerState: WholeLogCheckerState,
  { at, from }: ConfigureEvent,
  voters: NamedVoters,
): boolean {
  const ledBallot = ballotLedBy(checkerState, at);
  const mayBeFollower = (change: LoggedChange): boolean =>
    ledBallot === undefined ||
    change.ballot > ledBallot.ballot ||
    (ledBallot.ballot < checkerState.ballots.highestLedBallot &&
      change.from !== ledBallot.log!.length);
  return checkerState.membership.changes
    .allAt(Number(from))
    .some((change) => change.voters === voters && mayBeFollower(change));
}

/** A leader may log its change just before the entry's `accept`, and thereby appends the entry. */
function appendIfNextEntry(checkerState: WholeLogCheckerState, { at, from }: ConfigureEvent): void {
  const ledBallot = ballotLedBy(checkerState, at);
  if (ledBallot?.log === undefined || Number(from) !== ledBallot.log.length + 1) return;
  ledBallot.log = { ...ledBallot.log, length: Number(from) };
  checkerState.node(at).log = ledBallot.log;
}

function onAppendedChange(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  voters: NamedVoters,
): void {
  const { membership, ballots, line } = checkerState;
  const node = checkerState.node(event.at);
  const from = Number(event.from);
  const adoption = membership.adoptionOf(event.at);
  if (adoption.overriddenChange !== undefined)
    membership.adopt(event.at, { ...adoption, overriddenChange: undefined });
  if (
    membership.changes.at(node.log, from)?.voters !== voters &&
    precedesVote(checkerState, event, voters)
  )
    return;
  appendIfNextEntry(checkerState, event);
  const { log, followedBallot } = node;
  checkActivation(checkerState, event, log);
  if (from > log.length) membership.adopt(event.at, { voters, from, line, appliedUpto: from });
  else {
    const change = recordChange(checkerState, event, log, { from, voters });
    if (change.voters !== voters)
      membership.adopt(event.at, {
        voters,
        from: 0,
        line,
        appliedUpto: from,
        overriddenChange: change,
      });
  }
  const ballotState = ballots.stateOf(followedBallot);
  const hasNewQuorums =
    ballotLedBy(checkerState, event.at) === ballotState
      ? membership.lead(event.at, ballotState)
      : membership.updateLeadership(ballotState);
  if (hasNewQuorums) updateChosenLog(checkerState, event, ballotState);
}

/**
 * Returns the log whose entry a node applies. A node may learn chosen entries without voting for
 * them, from a snapshot or when it joins after a stop-sign.
 */
function logOfAppliedEntry(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  voters: NamedVoters,
): SharedLog {
  const { changes } = checkerState.membership;
  const from = Number(event.from);
  const [ownLog, chosenLog] = [checkerState.node(event.at).log, knownChosenLog(checkerState)];
  const isOwnEntry =
    changes.at(ownLog, from)?.voters === voters && changes.at(chosenLog, from) === undefined;
  return isOwnEntry || chosenLog.length < from ? ownLog : chosenLog;
}

function onAppliedChange(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  voters: NamedVoters,
): void {
  const { membership, line } = checkerState;
  const from = Number(event.from);
  // Entries from before the trace may have been chosen then.
  const { initialLog, log: nodeLog } = checkerState.node(event.at);
  const isInitialEntry =
    from <= initialLog.length && isLogPrefixOf(...toComparableLogs(initialLog, nodeLog));
  const log = logOfAppliedEntry(checkerState, event, voters);
  if (!isInitialEntry) checkActivation(checkerState, event, log);
  if (from <= log.length) recordChange(checkerState, event, log, { from, voters });
  membership.adopt(event.at, { voters, from, line, appliedUpto: from });
  applyAtLeader(checkerState, event, voters);
}

function onConfigurationWithoutEntry(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  voters: NamedVoters,
): void {
  const { membership, line, chosen, claimedChosenLog } = checkerState;
  const { log, initialLog } = checkerState.node(event.at);
  if (log.length === 0 && chosen.log.length === 0) membership.startingVoters.add(voters);
  if (membership.activation === 'append') {
    const lastChange = membership.changes.lastIn(log);
    const adoption = membership.adoptionOf(event.at);
    const isUnplaced =
      event.from === undefined &&
      log.length > initialLog.length &&
      voters !== membership.configurationAt(event.at).voters;
    // An event that repeats the log's last change must not outlast a truncation of that change.
    membership.adopt(
      event.at,
      lastChange?.voters === voters
        ? { ...adoption, overriddenChange: undefined }
        : {
            voters,
            from: 0,
            line,
            appliedUpto: log.length,
            overriddenChange: event.from === undefined ? lastChange : undefined,
          },
    );
    applyAtLeader(checkerState, event, membership.configurationAt(event.at).voters);
    membership.hasUnplacedChange ||= isUnplaced;
    const isLeader = ballotLedBy(checkerState, event.at) !== undefined;
    const isKnown = membership.areInitial(voters) || membership.placedVoters.has(voters);
    membership.hasUncheckedChange ||= isUnplaced && (isLeader || !isKnown);
  } else {
    const appliedUpto =
      event.from === undefined
        ? Math.max(chosen.log.length, claimedChosenLog.log.length, initialLog.length)
        : 0;
    membership.hasChangeWithoutEntry ||=
      appliedUpto > initialLog.length && !membership.areUndisputed(voters);
    membership.adopt(event.at, {
      voters,
      from: 0,
      line,
      appliedUpto: lastEntryUnder(checkerState, voters, appliedUpto),
    });
    applyAtLeader(checkerState, event, membership.configurationAt(event.at).voters);
  }
}

/**
 * Under `commit`, returns the last of the first `upto` entries that a node with these voters can have
 * applied: the one before the chosen changes that replace them.
 */
function lastEntryUnder(
  { membership, chosen }: WholeLogCheckerState,
  voters: NamedVoters,
  upto: number,
): number {
  if (membership.activation !== 'commit' || upto > chosen.log.length) return upto;
  for (let last = upto; ;) {
    const change = membership.changes.lastIn(chosen.log, last);
    if (change === undefined) return membership.areInitial(voters) ? last : upto;
    if (change.voters === voters) return last;
    if (change.voters === undefined) return upto;
    last = change.from - 1;
  }
}

/**
 * Returns the change that a leader applies when it switches to other voters without naming an entry.
 * It is the last one in its log, because a leader has applied all earlier ones.
 */
function impliedChangeOf(
  { membership }: WholeLogCheckerState,
  event: ConfigureEvent,
  ballotState: BallotState,
  voters: NamedVoters,
): LoggedChange | undefined {
  const isImplied =
    event.from === undefined &&
    membership.activation !== 'append' &&
    voters !== membership.configurationOf(ballotState).voters;
  return isImplied ? membership.changes.lastIn(ballotState.log!) : undefined;
}

/** If the event's node is a leader, applies its new configuration to its ballot. */
function applyAtLeader(
  checkerState: WholeLogCheckerState,
  event: ConfigureEvent,
  voters: NamedVoters,
): void {
  const { membership, ballots } = checkerState;
  const ballotState = ballotLedBy(checkerState, event.at);
  if (ballotState === undefined) return;
  const previous = membership.configurationOf(ballotState);
  // A deposed leader may skip several changes by installing a snapshot, before any of its events
  // shows the higher ballot.
  const mayBeDeposed = ballotState.ballot < ballots.highestLedBallot;
  if (mayBeDeposed && !doIntersect(checkerState, previous.voters, voters)) return;
  const impliedChange = impliedChangeOf(checkerState, event, ballotState, voters);
  if (impliedChange !== undefined && !mayBeDeposed)
    checkActivation(checkerState, { ...event, from: impliedChange.from }, ballotState.log!);
  checkIntersection(checkerState, event, previous, voters);
  if (!mayBeDeposed && event.from !== undefined) checkStopSign(checkerState, event, ballotState);
  if (membership.lead(event.at, ballotState)) updateChosenLog(checkerState, event, ballotState);
}

/** Applies what a restart or an installed snapshot means for the node's configuration. */
export function afterRecovery(checkerState: WholeLogCheckerState, event: TraceEvent): void {
  const { membership } = checkerState;
  const isInstalled = event.kind === 'snapshot' && event.installed === true;
  if (event.kind === 'restart' || isInstalled) membership.ledBallots.delete(event.at);
  if (!isInstalled) return;
  const adoption = membership.adoptionOf(event.at);
  const installedUpto = Math.max(Number(event.upto), adoption.installedUpto ?? 0);
  membership.adopt(event.at, { ...adoption, installedUpto });
}

/**
 * Returns false if a `configure` event needs events of other nodes that have not been checked yet.
 * The merge of per-node traces holds the event back until then.
 */
export function isConfigureReady(
  checkerState: WholeLogCheckerState,
  loggedEvent: ConfigureEvent,
): boolean {
  const { membership, nodes } = checkerState;
  const event = withImpliedPosition(checkerState, loggedEvent);
  const { activation, changes } = membership;
  const from = Number(event.from ?? 0);
  const voters = membership.votersTable.votersOf(event);
  const ledBallot = ballotLedBy(checkerState, event.at);
  const node = nodes.get(event.at);
  if (event.pending === true || (activation === 'append' && from > 0)) {
    const isFollowerChange =
      activation === 'append' && voters !== undefined && precedesVote(checkerState, event, voters);
    if (isFollowerChange) return true;
    if (ledBallot === undefined) return activation !== 'append' || voters === undefined;
    const log = ledBallot.log!;
    // Other voters for a known change may be those of a later leader's entry.
    const knownVoters = changes.at(log, from)?.voters;
    if (knownVoters !== undefined && voters !== undefined) return knownVoters === voters;
    // A leader logs its change right before or after the entry. Any other position may be that of a
    // later leader's change.
    return (
      (activation !== 'append' || from === log.length || from === log.length + 1) &&
      mayAppendChange(checkerState, ledBallot, from || log.length, voters)
    );
  }
  if (from > Math.max(knownChosenLog(checkerState).length, node?.initialLog.length ?? 0))
    return false;
  if (ledBallot === undefined || voters === undefined) return true;
  if (ledBallot.ballot < checkerState.ballots.highestLedBallot) return true;
  const impliedFrom = impliedChangeOf(checkerState, event, ledBallot, voters)?.from ?? 0;
  return (
    impliedFrom <= chosenLengthOf(checkerState, ledBallot.log!) &&
    doIntersect(checkerState, membership.configurationOf(ledBallot).voters, voters)
  );
}
