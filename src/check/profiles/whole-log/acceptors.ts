/** Checks the events of acceptors in whole-log protocols: promises, votes and restarts. */
import {
  begins,
  inCommon,
  onePromisePerBallot,
  promiseIsHighest,
  promiseReportsLog,
  restartRemembersLog,
  voteHasAccept,
  voteKeepsLog,
  voteKeepsPromise,
} from '../../../../model/whole-log/whole.js';
import { NO_BALLOT } from '../../../../model/words.js';
import type { AcceptedEvent, PromiseEvent, RestartEvent } from '../../../trace/wire/wire.js';
import type { WholeBench } from './bench.js';
import { suppose } from './leaders.js';
import { count } from './learners.js';
import type { Reign } from './reigns.js';
import { cut, endIn, parting } from './shared-log.js';

export function onPromise(checkerState: WholeBench, event: PromiseEvent): void {
  const { stamp, rankOf, endOf } = checkerState.terms;
  const node = checkerState.node(event.at);
  const ballot = rankOf(event.ballot);
  const end = endIn(node.log, stamp);
  // An empty log is reported as [0, 0], whatever its ballot.
  const reportedEnd =
    event.last === undefined || (Number(event.last[1]) === 0 && end.length === 0)
      ? end
      : endOf(event.last);
  const to = event.to ?? '';
  const describePromise = (): string => `a promise of ${checkerState.ballot(ballot)}`;
  const previousLeader =
    node.gave.ballot === ballot && node.gave.to !== '' ? node.gave.to : undefined;
  const isNew = node.log.length === 0 && node.promised === checkerState.born;
  checkerState.require(promiseIsHighest, { ballot, promised: node.promised }, event, () => ({
    expected: 'no promise below an earlier one',
    got: describePromise(),
  }));
  if (to !== '')
    checkerState.require(onePromisePerBallot, { to, before: previousLeader }, event, () => ({
      expected: `a promise to ${previousLeader ?? 'one leader'}, or none`,
      got: `${describePromise()} to ${to}`,
    }));
  if (event.last !== undefined) {
    const isAccurate = checkerState.require(
      promiseReportsLog,
      { reported: reportedEnd, end },
      event,
      () => ({
        expected: isNew
          ? 'the end of its log (if it had one before this log began, a restart that says so comes first)'
          : 'the end of its log',
        got: `${describePromise()} with another one`,
      }),
    );
    // If the node's votes may be unlogged, its report is all that is known about its log.
    if (!isAccurate && (checkerState.wasUnresolved || !checkerState.kinds.has('accepted')))
      node.log = checkerState.logNamed(reportedEnd, node.log);
  }
  if (ballot >= node.promised) {
    node.promised = ballot;
    node.gave = { ballot, to: previousLeader ?? to };
  }
  checkerState.reigns.of(ballot).promises.set(`${event.at} ${to}`, {
    node: event.at,
    to,
    last: reportedEnd,
    log: checkerState.logNamed(reportedEnd, node.log),
  });
}

export function onAccepted(checkerState: WholeBench, event: AcceptedEvent): void {
  const { stamp, rankOf } = checkerState.terms;
  const node = checkerState.node(event.at);
  const ballotState = checkerState.reigns.of(rankOf(event.ballot));
  const [upto, { ballot }] = [Number(event.upto), ballotState];
  const describeVote = (): string => `a vote in ${checkerState.ballot(ballot)} for ${upto} entries`;
  checkerState.require(voteKeepsPromise, { ballot, promised: node.promised }, event, () => ({
    expected: `no vote below ${checkerState.ballot(node.promised)}`,
    got: describeVote(),
  }));
  node.promised = Math.max(node.promised, ballot);
  if (!checkerState.kinds.has('accept')) suppose(checkerState, ballotState, upto);
  if (
    !checkerState.require(
      voteHasAccept,
      { upto, log: ballotState.log && { runs: [], length: ballotState.log.length } },
      event,
      () => ({ expected: 'a vote for what the leader has', got: describeVote() }),
    )
  ) {
    if (!checkerState.wasUnresolved) {
      recordUnknownEntries(checkerState, event, ballotState);
      return;
    }
    suppose(checkerState, ballotState, upto);
  }
  const leaderPrefix = cut(ballotState.log!, upto);
  // A Raft follower keeps a longer log that matches the leader's. In the other protocols it does so
  // only within the same ballot.
  const keepsOwnLog =
    begins(...parting(leaderPrefix, node.log)) && (stamp === 'entry' || node.follows === ballot);
  const log = keepsOwnLog ? node.log : leaderPrefix;
  const length = event.last === undefined ? log.length : Number(event.last);
  const requiredLength = keepsOwnLog
    ? log.length
    : stamp === 'entry'
      ? 0
      : inCommon(...parting(node.log, ballotState.log!));
  checkerState.require(voteKeepsLog, { length, kept: requiredLength }, event, () => ({
    expected: `a log of at least ${requiredLength} entries`,
    got: `${describeVote()}, with a log of ${length}`,
    because: [checkerState.chosen.line],
  }));
  node.log = cut(log, length);
  node.follows = ballot;
  node.voted =
    keepsOwnLog && node.voted.length > upto ? cut(node.voted, length) : cut(leaderPrefix, length);
  // A log that still ends in an older ballot holds copies of the entries, which do not count as
  // votes.
  if (endIn(leaderPrefix, stamp).ballot === ballot) count(checkerState, event, ballotState, upto);
}

/**
 * Handles a vote for entries that the leader does not have, by giving the node a log that matches
 * no other.
 */
function recordUnknownEntries(
  checkerState: WholeBench,
  event: AcceptedEvent,
  ballotState: Reign,
): void {
  const node = checkerState.node(event.at);
  const upto = Number(event.upto);
  node.log = {
    ...checkerState.logs.ledBy(ballotState.ballot, cut(ballotState.log ?? node.log, upto), 2),
    length: upto,
  };
  node.follows = ballotState.ballot;
  if (ballotState.log !== undefined) count(checkerState, event, ballotState, upto);
}

export function onRestart(checkerState: WholeBench, event: RestartEvent): void {
  const { terms, logs } = checkerState;
  const reportedLog = event.log && logs.of(event.log.map(terms.endOf));
  const node = checkerState.node(event.at, reportedLog);
  const log = reportedLog ?? node.log;
  const promised =
    event.promised === undefined
      ? node.promised
      : Array.isArray(event.promised) && event.promised.length === 0
        ? NO_BALLOT
        : terms.rankOf(event.promised);
  const [voted, recovered] = parting(node.voted, log);
  checkerState.require(
    restartRemembersLog,
    {
      log: recovered,
      voted,
      end: endIn(log, terms.stamp),
      votedEnd: endIn(node.voted, terms.stamp),
      promised,
      before: node.promised,
    },
    event,
    () => ({
      expected: 'what it had promised and voted for',
      got: 'less of it',
      isDefinite: promised < node.promised,
    }),
  );
  node.log = log;
  node.voted = cut(node.voted, inCommon(voted, recovered));
  node.promised = promised;
}
