/** What leaders do. */
import {
  adoptsMostUpToDate,
  compareEnds,
  inCommon,
  leaderHasChosen,
  leaderHasQuorum,
  leaderOnlyAppends,
  oneLeaderPerBallot,
} from '../../../../model/whole-log/whole.js';
import { NO_BALLOT } from '../../../../model/words.js';
import type { AcceptEvent } from '../../../trace/wire/wire.js';
import type { Node, WholeBench } from './bench.js';
import type { Heard, Reign } from './reigns.js';
import { cut, endIn, parting } from './shared-log.js';
import type { SharedLog } from './shared-log.js';
import { checkLeaderLength } from './lengths.js';

export function onAccept(bench: WholeBench, event: AcceptEvent): void {
  const { reigns, logs, terms } = bench;
  const reign = reigns.of(terms.rankOf(event.ballot));
  const node = bench.node(event.at);
  const upto = Number(event.upto);
  if (
    !bench.require(oneLeaderPerBallot, { node: event.at, leader: reign.leader }, event, () => ({
      expected: `${reign.leader ?? 'one node'} as the leader of ${bench.ballot(reign.ballot)}`,
      got: 'another one',
    }))
  ) {
    reign.twin ??= {
      ...logs.ledBy(reign.ballot, node.log, 1),
      length: Math.max(upto, node.log.length),
    };
    return;
  }
  if (reign.log === undefined) begin(bench, event, reign, node);
  reign.leader ??= event.at;
  const { length } = reign.log!;
  if (
    !bench.require(leaderOnlyAppends, { upto, length }, event, () => ({
      expected: `a log of at least ${length}`,
      got: `one of ${upto}`,
    }))
  )
    reign.twin ??= logs.ledBy(reign.ballot, cut(reign.log!, upto), 1);
  if (upto > length) reign.log = { ...reign.log!, length: upto };
  // It has written them; that is a vote when it says so.
  node.log = reign.log!;
  node.follows = reign.ballot;
}

/** What nobody has to report. */
const NOTHING = { last: { ballot: NO_BALLOT, length: 0 } };

/** The first line of a leader: whose promises it had, and from which log it goes on. */
function begin(bench: WholeBench, event: AcceptEvent, reign: Reign, node: Node): void {
  const {
    reigns,
    terms: { stamp, endOf },
  } = bench;
  const { ballot } = reign;
  if (bench.isLogUnknown(event.at)) node.log = cut(bestKnownLog(bench, reign), Number(event.upto));
  const isEmpty = event.last !== undefined && Number(event.last[1]) === 0;
  const own: Heard = { node: event.at, to: event.at, last: endIn(node.log, stamp), log: node.log };
  const heard = heardBy(bench, event, reign, own);
  const highest = [own, ...heard]
    .filter(({ last }) => !isEmpty || last.length === 0)
    .reduce<Pick<Heard, 'last'>>(
      (best, one) => (compareEnds(one.last, best.last) > 0 ? one : best),
      isEmpty ? NOTHING : own,
    );
  const adopted =
    event.last !== undefined && !isEmpty
      ? endOf(event.last)
      : stamp === 'entry' && !isEmpty
        ? own.last
        : highest.last;
  const began = `the first accept of ${bench.ballot(ballot)}`;
  if (isFirst(bench, reign)) {
    if (bench.startsAtFirstBallot()) bench.born = ballot;
    for (const id of bench.terms.acceptors)
      bench.node(id).promised = Math.max(bench.node(id).promised, bench.born);
  } else {
    const election = {
      quorums: bench.terms.quorums.phase1,
      adopted,
      promised: bench.setOf(heard.map((one) => one.node)),
      notAhead: bench.setOf(
        heard.filter((one) => compareEnds(one.last, adopted) <= 0).map((one) => one.node),
      ),
    };
    if (
      bench.require(leaderHasQuorum, election, event, () => ({
        expected: 'promises of a quorum before it',
        counted: election.promised,
        got: began,
      }))
    ) {
      bench.require(adoptsMostUpToDate, election, event, () => ({
        expected: 'the most up-to-date log that was reported',
        counted: election.notAhead,
        got: `${began}, which goes on from another one`,
      }));
    }
  }
  const known = reigns.chosenBelow(ballot);
  const base =
    [own, ...heard].find((one) => compareEnds(one.last, adopted) === 0)?.log ??
    bench.logNamed(adopted, node.log);
  const dropsChosen = Number(event.upto) < (known?.log.length ?? 0);
  const log = bench.logs.ledBy(ballot, dropsChosen ? cut(base, Number(event.upto)) : base);
  if (known !== undefined) {
    const [chosen, later] = parting(known.log, log);
    bench.require(leaderHasChosen, { log: later, chosen }, event, () => ({
      expected: 'a log with all that is chosen',
      got: began,
      because: [known.line],
    }));
  }
  checkLeaderLength(bench, event);
  reigns.begin(reign, event.at, log);
  node.voted = cut(node.voted, inCommon(...parting(node.voted, log)));
}

/** Nobody votes below the lowest ballot: whoever begins there need not ask. */
const isFirst = ({ lowest, terms }: WholeBench, { ballot, promises }: Reign): boolean =>
  promises.size === 0 && ballot <= lowest && !terms.isComplete('promise');

/** The promises that a leader may go by. Whoever leads a ballot has promised it, if it had not promised more. */
function heardBy(
  bench: WholeBench,
  { at, quorum }: AcceptEvent,
  { ballot, promises }: Reign,
  own: Heard,
): Heard[] {
  const heard = [...promises.values()].filter(
    ({ node, to }) => (to === '' || to === at) && (quorum?.includes(node) ?? true),
  );
  const node = bench.node(at);
  const isElsewhere = node.gave.ballot === ballot && node.gave.to !== at && node.gave.to !== '';
  if (!bench.isAcceptor(at) || node.promised > ballot || isElsewhere) return heard;
  Object.assign(node, { promised: ballot, gave: { ballot, to: at } });
  return heard.some((one) => one.node === at) ? heard : [...heard, own];
}

/** Returns the most up-to-date log that a ballot's leader must have heard of. */
function bestKnownLog(
  { terms: { stamp }, logs, reigns, said }: WholeBench,
  reign: Reign,
): SharedLog {
  const reported = [...reign.promises.values()].map(({ log }) => log);
  const decided = endIn(said.log, stamp).ballot < reign.ballot ? [said.log] : [];
  return [...reported, reigns.chosenBelow(reign.ballot)?.log ?? logs.empty, ...decided].reduce(
    (one, other) => (compareEnds(endIn(other, stamp), endIn(one, stamp)) > 0 ? other : one),
  );
}

/** Infers a leader's log from a vote, where its `accept` is not logged. */
export function suppose(bench: WholeBench, reign: Reign, upto: number): void {
  const { terms, nodes, logs, reigns, kinds } = bench;
  if (reign.log === undefined) {
    const leader = [...reign.promises.values()].find(({ to }) => to !== '')?.to;
    // If leaders do log their messages, this one's are in a blind spot, and so may its latest votes be.
    const own =
      terms.stamp === 'entry' && !kinds.has('accept') ? nodes.get(leader ?? '')?.log : undefined;
    reigns.begin(reign, leader, logs.ledBy(reign.ballot, own ?? bestKnownLog(bench, reign)));
  }
  if (upto > reign.log!.length) reign.log = { ...reign.log!, length: upto };
}
