/** Checks the `accept` events of leaders in whole-log protocols. */

import {
  adoptsMostUpToDate,
  compareEnds,
  commonPrefixLength,
  leaderHasChosen,
  leaderHasQuorum,
  leaderOnlyAppends,
  oneLeaderPerBallot,
  type LogEnd,
} from '../../../../model/whole-log/whole-log.js';
import type { AcceptEvent } from '../../../trace/wire/wire.js';
import { markException } from '../../rules/context.js';
import type { ReceivedPromise, BallotState } from './ballot-states.js';
import { updateChosenLog } from './learners.js';
import { checkCurrentConfiguration, checkStopSign } from './membership/rules.js';
import { adoptedLogEndOf } from './reconstruction/adoption.js';
import { reportedLogOf } from './reconstruction/logs.js';
import { recoverStatedLog } from './reconstruction/unstored-entries.js';
import type { NodeState } from './run-state.js';
import { logPrefix, endOfSharedLog, toComparableLogs, type SharedLog } from './shared-log.js';
import type { WholeLogCheckerState } from './state.js';
import { statedAdoptionOf } from './stated/adoption.js';

export function onAccept(checkerState: WholeLogCheckerState, event: AcceptEvent): void {
  const { ballots, logs, symbols } = checkerState;
  const ballotState = ballots.stateOf(symbols.rankOf(event.ballot));
  const node = checkerState.node(event.at);
  const upto = Number(event.upto);
  // A leader that was only inferred from promises may have been the ballot's losing candidate.
  if (ballotState.firstAcceptLine === undefined) {
    ballotState.firstAcceptLine = checkerState.line;
    ballotState.leader = event.at;
    ballotState.statedAdoption = statedAdoptionOf(checkerState, event, ballotState);
  }
  if (
    !checkerState.checkRule(
      oneLeaderPerBallot,
      { node: event.at, leader: ballotState.leader },
      event,
      () => ({
        expected:
          `${ballotState.leader ?? 'one node'} as the leader of ` +
          checkerState.formatBallot(ballotState.ballot),
        got: 'a second leader',
      }),
    )
  ) {
    ballotState.secondLeaderLog ??= {
      ...logs.createLeaderLog(ballotState.ballot, node.log, 1),
      length: Math.max(upto, node.log.length),
    };
    return;
  }
  if (ballotState.log === undefined) checkFirstAccept(checkerState, event, ballotState, node);
  const { length } = ballotState.log!;
  // A merge may place votes for entries beyond the end of the leader's file before its last lines.
  const isOrderGuessed =
    symbols.header.linearized === true && ballotState.firstAcceptLine < checkerState.line;
  const minLength = isOrderGuessed ? ballotState.statedLength : length;
  // A leader that goes on in a ballot whose entries it has lost writes others in their place.
  const keptLength =
    node.shortenedLog?.ballot === ballotState.ballot
      ? Math.min(node.shortenedLog.length, upto)
      : upto;
  if (
    !checkerState.checkRule(
      leaderOnlyAppends,
      { newLength: keptLength, length: minLength },
      event,
      () => ({
        expected: `a replicated log of length ${minLength} or more`,
        got:
          keptLength < upto
            ? `an accept in the same ballot after the log was cut to length ${keptLength}`
            : `a log of length ${upto}`,
        entry: minLength,
        isDefinite: upto < ballotState.statedLength,
      }),
    )
  )
    ballotState.secondLeaderLog ??= logs.createLeaderLog(
      ballotState.ballot,
      logPrefix(ballotState.log!, keptLength),
      1,
    );
  ballotState.statedLength = Math.max(ballotState.statedLength, upto);
  if (upto > length) {
    ballotState.log = { ...ballotState.log!, length: upto };
    checkerState.membership.appendedCounts.set(event.at, upto - length);
  }
  // The leader has written the entries to its own log, but they count as its vote only once it logs
  // an `accepted` or `chosen` event.
  node.sentEntries = { earlierLog: node.sentEntries?.earlierLog ?? node.log, mayBeLost: false };
  node.log = ballotState.log!;
  node.followedBallot = ballotState.ballot;
  if (checkerState.membership.lead(event.at, ballotState))
    updateChosenLog(checkerState, event, ballotState);
  if (upto > length) checkStopSign(checkerState, event, ballotState);
}

/** Checks a leader's first `accept`: its quorum of promises and the log that it adopts. */
function checkFirstAccept(
  checkerState: WholeLogCheckerState,
  event: AcceptEvent,
  ballotState: BallotState,
  node: NodeState,
): void {
  const { ballots, blindSpots, doubts, symbols } = checkerState;
  const { ballot } = ballotState;
  if (
    node.log.length === 0 &&
    !doubts.wereLogsDetermined &&
    doubts.withUnknownLog().includes(event.at)
  ) {
    node.log = logPrefix(bestKnownLog(checkerState, ballotState), Number(event.upto));
    // With other stamps, a leader may adopt a reported log, so its own does not matter.
    if (
      node.log.length > 0 &&
      symbols.stamp === 'entry' &&
      ballotState.statedAdoption === undefined
    )
      checkerState.classifier.recordGuessedLeaderLog(event.at);
  }
  recoverStatedLog(checkerState, event);
  const ownPromise: ReceivedPromise = {
    node: event.at,
    to: event.at,
    last: endOfSharedLog(node.log, symbols.stamp),
    log: node.log,
    isStated: ballotState.statedAdoption !== undefined,
  };
  const usablePromises = promisesUsableBy(checkerState, event, ballotState, ownPromise);
  const reports = [ownPromise, ...usablePromises];
  const adoptedLogEnd = adoptedLogEndOf(checkerState, event, ballotState, reports);
  const description = `the first accept of ${checkerState.formatBallot(ballot)}`;
  if (needsNoPromises(checkerState, ballotState)) {
    if (symbols.isComplete('promise')) markException(checkerState.exceptions, 'appointed-leader');
    if (blindSpots.latestSlot < 0) checkerState.initialBallot = ballot;
    for (const id of checkerState.symbols.acceptors)
      checkerState.node(id).promisedBallot = Math.max(
        checkerState.node(id).promisedBallot,
        checkerState.initialBallot,
      );
  } else checkElection(checkerState, event, usablePromises, adoptedLogEnd, description);
  const previouslyChosenLog = ballots.longestChosenLogBelow(ballot);
  const adoptedLog =
    reports.find(({ last }) => compareEnds(last, adoptedLogEnd) === 0)?.log ??
    (symbols.isComplete('accept')
      ? checkerState.logEndingAt(adoptedLogEnd, node.log)
      : reportedLogOf(checkerState, adoptedLogEnd, node.log));
  const dropsChosenEntries = Number(event.upto) < (previouslyChosenLog?.log.length ?? 0);
  const log = checkerState.logs.createLeaderLog(
    ballot,
    dropsChosenEntries ? logPrefix(adoptedLog, Number(event.upto)) : adoptedLog,
  );
  checkCurrentConfiguration(checkerState, event, log);
  if (previouslyChosenLog !== undefined) {
    const [chosenLog, leaderLog] = toComparableLogs(previouslyChosenLog.log, log);
    checkerState.checkRule(leaderHasChosen, { log: leaderLog, chosen: chosenLog }, event, () => ({
      expected: 'a replicated log that contains all chosen entries',
      got: description,
      because: [previouslyChosenLog.line],
      entry: chosenLog.length,
    }));
  }
  ballots.startLeader(ballotState, event.at, log);
  node.votedPrefix = logPrefix(
    node.votedPrefix,
    commonPrefixLength(...toComparableLogs(node.votedPrefix, log)),
  );
}

/**
 * Checks that a quorum promised the leader, and that the leader adopted the most up-to-date log
 * that those promises reported.
 */
function checkElection(
  checkerState: WholeLogCheckerState,
  event: AcceptEvent,
  usablePromises: readonly ReceivedPromise[],
  reconstructedEnd: LogEnd,
  description: string,
): void {
  const { statedAdoption } = checkerState.ballots.stateOf(
    checkerState.symbols.rankOf(event.ballot),
  );
  const statedEnd =
    checkerState.isEarlyEntry(reconstructedEnd.length) && reconstructedEnd.length > 0
      ? statedAdoption
      : undefined;
  const adoptedLogEnd = statedEnd ?? reconstructedEnd;
  // An empty log is reported without its ballot, and holds nothing that the leader could lose.
  const isAhead = ({ last }: ReceivedPromise): boolean => compareEnds(last, adoptedLogEnd) > 0;
  const isNewer = (promise: ReceivedPromise): boolean =>
    isAhead(promise) && !(promise.isStated && promise.last.length === 0);
  if (usablePromises.some((promise) => isAhead(promise) && !isNewer(promise)))
    markException(checkerState.exceptions, 'empty-report');
  const election = {
    quorums: checkerState.membership.quorumsAt(event.at).phase1,
    adoptedLogEnd,
    promisers: checkerState.acceptorSetOf(usablePromises.map((promise) => promise.node)),
    promisersWithoutNewerLog: checkerState.acceptorSetOf(
      usablePromises.filter((promise) => !isNewer(promise)).map((promise) => promise.node),
    ),
  };
  if (
    checkerState.checkRule(leaderHasQuorum, election, event, () => ({
      expected: 'earlier promises from a quorum',
      countedAcceptors: election.promisers,
      shortQuorum: {
        phase: 1,
        acceptors: election.promisers,
        declared: checkerState.membership.quorumsAt(event.at),
        // A first leader may be appointed, because it has nothing to adopt.
        isNeedless:
          checkerState.symbols.rankOf(event.ballot) <= checkerState.lowestBallot &&
          usablePromises.every(({ node }) => node === event.at),
        ignoresReport: usablePromises.some(isNewer),
      },
      got: description,
    }))
  ) {
    checkerState.checkRule(adoptsMostUpToDate, election, event, () => ({
      expected: 'a log as up to date as every reported log',
      countedAcceptors: election.promisersWithoutNewerLog,
      got: `${description}, which extends a less up-to-date log`,
      entry: Math.max(...usablePromises.filter(isNewer).map(({ last }) => last.length)),
      sources:
        (event.last ?? statedEnd) !== undefined && usablePromises.every(({ isStated }) => isStated)
          ? ['promises', 'configuration', 'prerequisite']
          : undefined,
    }));
  }
}

/**
 * Returns true if the ballot needs no promises, because it is the lowest and no node can have voted
 * below it. Viewstamped Replication starts in view 0 even if all promises are logged.
 */
const needsNoPromises = (
  { lowestBallot, symbols }: WholeLogCheckerState,
  { ballot, promises }: BallotState,
): boolean =>
  promises.size === 0 &&
  ballot <= lowestBallot &&
  (!symbols.isComplete('promise') ||
    (symbols.stamp === 'history' && String(symbols.tokenOf(ballot)) === '0'));

/**
 * Returns the promises that a leader may use. A leader implicitly promises its own ballot, unless
 * it has promised a higher ballot or another leader.
 */
function promisesUsableBy(
  checkerState: WholeLogCheckerState,
  { at, quorum }: AcceptEvent,
  { ballot, promises }: BallotState,
  ownPromise: ReceivedPromise,
): ReceivedPromise[] {
  const usablePromises = [...promises.values()].filter(
    ({ node, to }) => (to === '' || to === at) && (quorum?.includes(node) ?? true),
  );
  const node = checkerState.node(at);
  const hasPromisedAnother =
    node.lastPromise.ballot === ballot && node.lastPromise.to !== at && node.lastPromise.to !== '';
  if (!checkerState.isAcceptor(at) || node.promisedBallot > ballot || hasPromisedAnother)
    return usablePromises;
  node.promisedBallot = ballot;
  node.lastPromise = { ballot, to: at };
  return usablePromises.some((promise) => promise.node === at)
    ? usablePromises
    : [...usablePromises, ownPromise];
}

/** Returns the most up-to-date log that a ballot's leader must know of. */
function bestKnownLog(
  { symbols: { stamp }, logs, ballots, claimedChosenLog }: WholeLogCheckerState,
  ballotState: BallotState,
): SharedLog {
  const reportedLogs = [...ballotState.promises.values()].map(({ log }) => log);
  const decidedLogs =
    endOfSharedLog(claimedChosenLog.log, stamp).ballot < ballotState.ballot
      ? [claimedChosenLog.log]
      : [];
  return [
    ...reportedLogs,
    ballots.longestChosenLogBelow(ballotState.ballot)?.log ?? logs.emptyLog,
    ...decidedLogs,
  ].reduce((bestSoFar, candidate) =>
    compareEnds(endOfSharedLog(candidate, stamp), endOfSharedLog(bestSoFar, stamp)) > 0
      ? candidate
      : bestSoFar,
  );
}

/**
 * Infers a leader's log from a follower's vote, for traces in which the leader's `accept` event is
 * not logged.
 */
export function inferLeaderLog(
  checkerState: WholeLogCheckerState,
  ballotState: BallotState,
  upto: number,
): void {
  const { symbols, nodes, logs, ballots, seenKinds } = checkerState;
  if (ballotState.log === undefined) {
    if (!checkerState.isEarlyEntry(upto))
      checkerState.doubts.add([{ kind: 'inferred-events', eventKinds: ['accept'] }]);
    const leader = [...ballotState.promises.values()].find(({ to }) => to !== '')?.to;
    // Use the leader's last known log only if the trace has no `accept` events at all. Otherwise
    // part of this leader's log file is missing, so its latest votes may be missing too.
    const leaderLog =
      symbols.stamp === 'entry' && !seenKinds.has('accept')
        ? nodes.get(leader ?? '')?.log
        : undefined;
    ballots.startLeader(
      ballotState,
      leader,
      logs.createLeaderLog(
        ballotState.ballot,
        leaderLog ?? bestKnownLog(checkerState, ballotState),
      ),
    );
  }
  if (upto > ballotState.log!.length) ballotState.log = { ...ballotState.log!, length: upto };
}
