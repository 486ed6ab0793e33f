/**
 * Tracks which logs are chosen, and checks the `chosen` and `decided` events of whole-log
 * protocols.
 */

import { allows } from '../../../../model/guard.js';
import type { AcceptorSet, Quorums } from '../../../../model/quorum.js';
import {
  isLogPrefixOf,
  chosenHasVotes,
  commonPrefixLength,
  decidedIsChosen,
  leaderHasChosen,
  logsAgree,
} from '../../../../model/whole-log/whole-log.js';
import type { ChosenEvent, DecidedEvent, TraceEvent } from '../../../trace/wire/wire.js';
import type { ShortQuorum } from '../../rules/short-quorum.js';
import type { BallotState } from './ballot-states.js';
import type { NodeState } from './run-state.js';
import { type SharedLog, logPrefix, endOfSharedLog, toComparableLogs } from './shared-log.js';
import type { WholeLogCheckerState } from './state.js';
import { describeUnchosenEntry, nodesHoldingLog } from './unchosen-entries.js';

const votersOf = (
  checkerState: WholeLogCheckerState,
  { votes }: BallotState,
  upto: number,
): AcceptorSet =>
  checkerState.acceptorSetOf([...votes].filter(([, length]) => length >= upto).map(([id]) => id));

function shortCommit(
  checkerState: WholeLogCheckerState,
  ballotState: BallotState,
  upto: number,
  namedQuorum: AcceptorSet = -1,
): ShortQuorum | undefined {
  const { chosen, claimedChosenLog, membership } = checkerState;
  const acceptors = votersOf(checkerState, ballotState, upto) & namedQuorum;
  if (acceptors === 0 || (namedQuorum !== -1 && acceptors !== namedQuorum)) return undefined;
  return {
    phase: 2,
    acceptors,
    declared: membership.quorumsOf(ballotState),
    leader: namedQuorum === -1 ? ballotState.leader : undefined,
    isNeedless: upto <= Math.max(chosen.log.length, claimedChosenLog.log.length),
  };
}

/** A decision rests on the votes of the ballot that its node follows, or repeats an earlier one. */
function shortDecision(
  checkerState: WholeLogCheckerState,
  node: NodeState,
  upto: number,
): ShortQuorum | undefined {
  const { ballots, claimedChosenLog, findings } = checkerState;
  const agreesWith = (other: SharedLog | undefined): boolean =>
    other !== undefined &&
    other.length >= upto &&
    isLogPrefixOf(...toComparableLogs(logPrefix(node.log, upto), other));
  if (agreesWith(claimedChosenLog.log)) {
    const earlier = findings.find(({ shortQuorum }) => shortQuorum?.phase === 2)?.shortQuorum;
    return earlier && { ...earlier, isNeedless: true };
  }
  const ballotState = [...ballots.all].find(({ ballot }) => ballot === node.followedBallot);
  return agreesWith(ballotState?.log) ? shortCommit(checkerState, ballotState!, upto) : undefined;
}

/** Records a vote, which may make further entries chosen. */
export function recordVote(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  ballotState: BallotState,
  upto: number,
): void {
  if (!checkerState.isAcceptor(event.at) || upto <= (ballotState.votes.get(event.at) ?? 0)) return;
  ballotState.votes.set(event.at, upto);
  if (upto > ballotState.chosenLength) updateChosenLog(checkerState, event, ballotState);
}

/** Returns the number of entries that one of these quorums has voted for in a ballot. */
function lengthVotedBy(
  checkerState: WholeLogCheckerState,
  ballotState: BallotState,
  { phase2: quorums }: Quorums,
): number {
  const isChosen = (length: number): boolean =>
    allows(chosenHasVotes, {
      quorums,
      voters: votersOf(checkerState, ballotState, length),
      acceptorsWithCopy: 0,
    });
  const lengths = [...new Set(ballotState.votes.values())].filter(
    (length) => length > ballotState.chosenLength,
  );
  return lengths.sort((a, b) => b - a).find(isChosen) ?? ballotState.chosenLength;
}

/**
 * Counts a ballot's votes after a new vote or a change of its leader's configuration, and checks
 * agreement if further entries are chosen.
 */
export function updateChosenLog(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  ballotState: BallotState,
): void {
  const { ballots, membership, line } = checkerState;
  const previous = membership.leadershipOf(ballotState)?.previous;
  const length = Math.max(
    lengthVotedBy(checkerState, ballotState, membership.quorumsOf(ballotState)),
    previous === undefined || previous.upto <= ballotState.chosenLength
      ? 0
      : Math.min(previous.upto, lengthVotedBy(checkerState, ballotState, previous.quorums)),
  );
  if (length <= ballotState.chosenLength) return;
  const log = ballots.recordChosenLog(ballotState, length, line);
  // Under `entry`, a vote counts only if its last entry is known to be from this ballot.
  const { stated, symbols } = checkerState;
  const isVoteStated =
    symbols.stamp === 'history' ||
    length > (stated.find(ballotState.ballot)?.start.length ?? length);
  if (isVoteStated && !membership.mayChange)
    stated.addChosen(ballotState.ballot, length, line, true);
  const actualDescription = `the entries up to ${length} chosen in ${checkerState.formatBallot(ballotState.ballot)}`;
  const [newLog, earlierLog] = toComparableLogs(log, checkerState.chosen.log);
  checkerState.checkRule(logsAgree, { firstLog: newLog, secondLog: earlierLog }, event, () => ({
    expected: 'no conflict with entries chosen earlier',
    got: actualDescription,
    because: [checkerState.chosen.line],
    entry: Math.min(newLog.length, earlierLog.length),
  }));
  const lackingLeaderLog = ballots.findLeaderLackingChosen(ballotState);
  if (lackingLeaderLog !== undefined) {
    const [chosenLog, leaderLog] = toComparableLogs(log, lackingLeaderLog);
    checkerState.checkRule(leaderHasChosen, { log: leaderLog, chosen: chosenLog }, event, () => ({
      expected: 'only chosen entries that every later leader has',
      entry: length,
      got: actualDescription,
    }));
  }
  if (length > checkerState.chosen.log.length) checkerState.chosen = { log, line };
}

/**
 * Records a leader's vote for its own entries, which its `chosen` event implies whether or not the
 * vote is logged.
 */
function recordLeaderVote(
  checkerState: WholeLogCheckerState,
  event: ChosenEvent,
  ballotState: BallotState,
): void {
  const node = checkerState.node(event.at);
  const upto = Number(event.upto);
  const canHaveVoted =
    event.at === ballotState.leader &&
    node.promisedBallot <= ballotState.ballot &&
    upto <= ballotState.log!.length &&
    event.quorum?.includes(event.at) !== false;
  if (
    !canHaveVoted ||
    endOfSharedLog(logPrefix(ballotState.log!, upto), checkerState.symbols.stamp).ballot !==
      ballotState.ballot
  )
    return;
  if (node.votedPrefix.length < upto) node.votedPrefix = logPrefix(ballotState.log!, upto);
  recordVote(checkerState, event, ballotState, upto);
}

/** Checks a leader's claim that a quorum has voted for its entries. */
export function onChosen(checkerState: WholeLogCheckerState, event: ChosenEvent): void {
  const upto = Number(event.upto);
  const ballotState =
    event.ballot === undefined
      ? undefined
      : checkerState.ballots.stateOf(checkerState.symbols.rankOf(event.ballot));
  const ledBallot = checkerState.membership.ledBallots.get(event.at);
  const knownLog = logPrefix(ballotState?.log ?? checkerState.node(event.at).log, upto);
  // The leader may have appended the further entries without logging that.
  const mayBeLonger = ballotState?.log !== undefined && !checkerState.symbols.isComplete('accept');
  const log = mayBeLonger ? { last: knownLog.last, length: upto } : knownLog;
  if (ballotState !== undefined) {
    const { membership } = checkerState;
    if (event.at === ballotState.leader && membership.lead(event.at, ballotState))
      updateChosenLog(checkerState, event, ballotState);
    recordLeaderVote(checkerState, event, ballotState);
    const leadership = membership.leadershipOf(ballotState);
    const namedQuorum = event.quorum === undefined ? -1 : checkerState.acceptorSetOf(event.quorum);
    const context = {
      quorums: membership.quorumsOf(ballotState).phase2,
      voters: votersOf(checkerState, ballotState, upto) & namedQuorum,
      get acceptorsWithCopy() {
        return nodesHoldingLog(checkerState, log);
      },
    };
    const hasVotes =
      membership.wasChosenBeforeChange(ballotState, upto) ||
      checkerState.checkRule(chosenHasVotes, context, event, () => ({
        ...describeUnchosenEntry(checkerState, event.at, upto),
        shortQuorum: shortCommit(checkerState, ballotState, upto, namedQuorum),
        // A leader has voted for its own entries, whether or not that is logged.
        countedAcceptors:
          (context.voters |
            (ballotState.leader === undefined ? checkerState.acceptorSetOf([event.at]) : 0)) &
          namedQuorum,
        got: `the entries up to ${upto} declared chosen in ${checkerState.formatBallot(ballotState.ballot)}`,
      }));
    if (hasVotes && leadership !== undefined)
      leadership.countedLength = Math.max(leadership.countedLength, upto);
  } else if (ledBallot?.leader === event.at) recordLeaderVote(checkerState, event, ledBallot);
  recordBelievedChosen(checkerState, event, log);
}

/**
 * For traces that do not log votes: assumes that a node which decides entries of a higher ballot's
 * leader has voted for those entries.
 */
function inferVote(
  { symbols }: WholeLogCheckerState,
  node: NodeState,
  decidedLog: SharedLog,
): void {
  const { ballot } = endOfSharedLog(decidedLog, symbols.stamp);
  if (ballot <= node.followedBallot || isLogPrefixOf(...toComparableLogs(decidedLog, node.log)))
    return;
  node.log = decidedLog;
  node.followedBallot = ballot;
}

const isInEveryQuorum = (checkerState: WholeLogCheckerState, nodeId: string): boolean =>
  !checkerState.membership.mayChange &&
  checkerState.symbols.quorums.phase2.every(
    (quorum) => (quorum & checkerState.acceptorSetOf([nodeId])) !== 0,
  );

export function onDecided(checkerState: WholeLogCheckerState, event: DecidedEvent): void {
  const upto = Number(event.upto);
  const { chosen, claimedChosenLog } = checkerState;
  // If the trace logs no votes, only the nodes' `chosen` and `decided` events show which entries
  // are chosen.
  const knownChosenLog = checkerState.seenKinds.has('accepted') ? chosen.log : claimedChosenLog.log;
  const node = checkerState.node(event.at);
  if (!checkerState.seenKinds.has('accepted') && knownChosenLog.length >= upto)
    inferVote(checkerState, node, logPrefix(knownChosenLog, upto));
  const nodePrefix = logPrefix(node.log, upto);
  if (nodePrefix.length === upto && isLogPrefixOf(...toComparableLogs(nodePrefix, node.initialLog)))
    return;
  // A node may have learned more entries than it voted for.
  const log =
    nodePrefix.length < upto && isLogPrefixOf(...toComparableLogs(nodePrefix, knownChosenLog))
      ? logPrefix(knownChosenLog, upto)
      : nodePrefix;
  const [decidedPrefix, chosenPrefix] = toComparableLogs(log, knownChosenLog);
  checkerState.checkRule(
    decidedIsChosen,
    { log: { ...decidedPrefix, length: upto }, chosen: chosenPrefix },
    event,
    () => ({
      ...(allows(logsAgree, { firstLog: decidedPrefix, secondLog: chosenPrefix })
        ? describeUnchosenEntry(checkerState, event.at, upto)
        : {
            expected: `only chosen entries, but entry ${commonPrefixLength(decidedPrefix, chosenPrefix) + 1} of ${event.at} is not the chosen one`,
          }),
      got: `the entries up to ${upto} declared decided`,
      shortQuorum: shortDecision(checkerState, node, upto),
      entry: upto > knownChosenLog.length ? upto : log.length,
      // A node that is in every quorum must have voted for the entries, and so cannot lose them.
      isConfirmedBy: isInEveryQuorum(checkerState, event.at)
        ? (later) =>
            later.kind === 'restart' &&
            later.at === event.at &&
            later.log !== undefined &&
            Number(later.log.at(-1)?.[1] ?? 0) < upto
        : undefined,
    }),
  );
  recordBelievedChosen(checkerState, event, log);
}

function recordBelievedChosen(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  log: SharedLog,
): void {
  const [newLog, earlierLog] = toComparableLogs(log, checkerState.claimedChosenLog.log);
  checkerState.checkRule(logsAgree, { firstLog: newLog, secondLog: earlierLog }, event, () => ({
    expected: 'the same entries that were decided earlier',
    got: `a conflicting log of length ${log.length}`,
    because: [checkerState.claimedChosenLog.line],
    entry: Math.min(newLog.length, earlierLog.length),
    sources: ['logs', 'own-log'],
  }));
  if (log.length > checkerState.claimedChosenLog.log.length)
    checkerState.claimedChosenLog = { log, line: checkerState.line };
}
