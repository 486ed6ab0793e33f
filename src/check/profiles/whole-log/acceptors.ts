/** What acceptors do. */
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

export function onPromise(bench: WholeBench, event: PromiseEvent): void {
  const { stamp, rankOf, endOf } = bench.terms;
  const node = bench.node(event.at);
  const ballot = rankOf(event.ballot);
  const end = endIn(node.log, stamp);
  // An empty log is reported as [0, 0], whatever its ballot.
  const reported =
    event.last === undefined || (Number(event.last[1]) === 0 && end.length === 0)
      ? end
      : endOf(event.last);
  const to = event.to ?? '';
  const got = (): string => `a promise of ${bench.ballot(ballot)}`;
  const before = node.gave.ballot === ballot && node.gave.to !== '' ? node.gave.to : undefined;
  const isNew = node.log.length === 0 && node.promised === bench.born;
  bench.require(promiseIsHighest, { ballot, promised: node.promised }, event, () => ({
    expected: 'no promise below an earlier one',
    got: got(),
  }));
  if (to !== '')
    bench.require(onePromisePerBallot, { to, before }, event, () => ({
      expected: `a promise to ${before ?? 'one leader'}, or none`,
      got: `${got()} to ${to}`,
    }));
  if (event.last !== undefined) {
    const isTrue = bench.require(promiseReportsLog, { reported, end }, event, () => ({
      expected: isNew
        ? 'the end of its log (if it had one before this log began, a restart that says so comes first)'
        : 'the end of its log',
      got: `${got()} with another one`,
    }));
    // Where the node's votes may be unlogged, its report is all that is known of its log.
    if (!isTrue && (bench.wasUnresolved || !bench.kinds.has('accepted')))
      node.log = bench.logNamed(reported, node.log);
  }
  if (ballot >= node.promised)
    Object.assign(node, { promised: ballot, gave: { ballot, to: before ?? to } });
  bench.reigns.of(ballot).promises.set(`${event.at} ${to}`, {
    node: event.at,
    to,
    last: reported,
    log: bench.logNamed(reported, node.log),
  });
}

export function onAccepted(bench: WholeBench, event: AcceptedEvent): void {
  const { stamp, rankOf } = bench.terms;
  const node = bench.node(event.at);
  const reign = bench.reigns.of(rankOf(event.ballot));
  const [upto, { ballot }] = [Number(event.upto), reign];
  const vote = (): string => `a vote in ${bench.ballot(ballot)} for ${upto} entries`;
  bench.require(voteKeepsPromise, { ballot, promised: node.promised }, event, () => ({
    expected: `no vote below ${bench.ballot(node.promised)}`,
    got: vote(),
  }));
  node.promised = Math.max(node.promised, ballot);
  if (!bench.kinds.has('accept')) suppose(bench, reign, upto);
  if (
    !bench.require(
      voteHasAccept,
      { upto, log: reign.log && { runs: [], length: reign.log.length } },
      event,
      () => ({ expected: 'a vote for what the leader has', got: vote() }),
    )
  ) {
    if (!bench.wasUnresolved) {
      takeUnknown(bench, event, reign);
      return;
    }
    suppose(bench, reign, upto);
  }
  const leaders = cut(reign.log!, upto);
  // In Raft a follower keeps what is longer and the same; the others keep only what they have of this very ballot.
  const keeps =
    begins(...parting(leaders, node.log)) && (stamp === 'entry' || node.follows === ballot);
  const log = keeps ? node.log : leaders;
  const length = event.last === undefined ? log.length : Number(event.last);
  const kept = keeps
    ? log.length
    : stamp === 'entry'
      ? 0
      : inCommon(...parting(node.log, reign.log!));
  bench.require(voteKeepsLog, { length, kept }, event, () => ({
    expected: `a log of at least ${kept} entries`,
    got: `${vote()}, with a log of ${length}`,
    because: [bench.chosen.line],
  }));
  node.log = cut(log, length);
  node.follows = ballot;
  node.voted = keeps && node.voted.length > upto ? cut(node.voted, length) : cut(leaders, length);
  // What a log of an older ballot has is a copy, and no vote.
  if (endIn(leaders, stamp).ballot === ballot) count(bench, event, reign, upto);
}

/** It has what its leader has not: nobody knows what that is. */
function takeUnknown(bench: WholeBench, event: AcceptedEvent, reign: Reign): void {
  const node = bench.node(event.at);
  const upto = Number(event.upto);
  node.log = {
    ...bench.logs.ledBy(reign.ballot, cut(reign.log ?? node.log, upto), 2),
    length: upto,
  };
  node.follows = reign.ballot;
  if (reign.log !== undefined) count(bench, event, reign, upto);
}

export function onRestart(bench: WholeBench, event: RestartEvent): void {
  const { terms, logs } = bench;
  const told = event.log && logs.of(event.log.map(terms.endOf));
  const node = bench.node(event.at, told);
  const log = told ?? node.log;
  const promised =
    event.promised === undefined
      ? node.promised
      : Array.isArray(event.promised) && event.promised.length === 0
        ? NO_BALLOT
        : terms.rankOf(event.promised);
  const [voted, back] = parting(node.voted, log);
  bench.require(
    restartRemembersLog,
    {
      log: back,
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
  Object.assign(node, { log, voted: cut(node.voted, inCommon(voted, back)), promised });
}
