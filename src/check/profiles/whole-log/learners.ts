/** What is chosen, and what leaders and learners take for chosen. */
import { allows } from '../../../../model/guard.js';
import type { AcceptorSet } from '../../../../model/quorum.js';
import {
  begins,
  chosenHasVotes,
  decidedIsChosen,
  leaderHasChosen,
  logsAgree,
} from '../../../../model/whole-log/whole.js';
import type { ChosenEvent, DecidedEvent, TraceEvent } from '../../../trace/wire/wire.js';
import type { Node, WholeBench } from './bench.js';
import type { Reign } from './reigns.js';
import type { SharedLog } from './shared-log.js';
import { cut, endIn, parting } from './shared-log.js';
import { checkChosenLength } from './lengths.js';

const votersOf = (bench: WholeBench, { votes }: Reign, upto: number): AcceptorSet =>
  bench.setOf([...votes].filter(([, length]) => length >= upto).map(([id]) => id));

/** A vote in a ballot, and what is chosen by it. */
export function count(bench: WholeBench, event: TraceEvent, reign: Reign, upto: number): void {
  const { reigns, terms, line } = bench;
  if (!bench.isAcceptor(event.at) || upto <= (reign.votes.get(event.at) ?? 0)) return;
  reign.votes.set(event.at, upto);
  if (upto <= reign.chosen) return;
  const isChosen = (length: number): boolean =>
    allows(chosenHasVotes, {
      quorums: terms.quorums.phase2,
      voters: votersOf(bench, reign, length),
      copies: 0,
    });
  const length =
    [...new Set(reign.votes.values())].sort((one, other) => other - one).find(isChosen) ?? 0;
  if (length <= reign.chosen) return;
  const log = reigns.choose(reign, length, line);
  const got = `${length} entries chosen in ${bench.ballot(reign.ballot)}`;
  const [one, other] = parting(log, bench.chosen.log);
  bench.require(logsAgree, { one, other }, event, () => ({
    expected: 'at most one log chosen',
    got,
    because: [bench.chosen.line],
  }));
  const lacking = reigns.lackingLater(reign);
  if (lacking !== undefined) {
    const [chosen, later] = parting(log, lacking);
    bench.require(leaderHasChosen, { log: later, chosen }, event, () => ({
      expected: 'nothing chosen that a later leader lacks',
      got,
    }));
  }
  if (length > bench.chosen.log.length) bench.chosen = { log, line };
}

/** Who has these entries, whatever the ballot: only to tell it. */
const copiesOf = (bench: WholeBench, log: SharedLog): AcceptorSet =>
  bench.setOf(
    [...bench.nodes].filter(([, node]) => begins(...parting(log, node.log))).map(([id]) => id),
  );

/** Whoever counts its own vote has cast it, logged or not. */
function countLeader(bench: WholeBench, event: ChosenEvent, reign: Reign): void {
  const node = bench.node(event.at);
  const upto = Number(event.upto);
  const has =
    event.at === reign.leader &&
    node.promised <= reign.ballot &&
    upto <= reign.log!.length &&
    event.quorum?.includes(event.at) !== false;
  if (!has || endIn(cut(reign.log!, upto), bench.terms.stamp).ballot !== reign.ballot) return;
  if (node.voted.length < upto) node.voted = cut(reign.log!, upto);
  count(bench, event, reign, upto);
}

/** A leader counted. */
export function onChosen(bench: WholeBench, event: ChosenEvent): void {
  const upto = Number(event.upto);
  const reign =
    event.ballot === undefined ? undefined : bench.reigns.of(bench.terms.rankOf(event.ballot));
  const log = cut(reign?.log ?? bench.node(event.at).log, upto);
  if (reign !== undefined) {
    countLeader(bench, event, reign);
    const counted = event.quorum === undefined ? -1 : bench.setOf(event.quorum);
    const context = {
      quorums: bench.terms.quorums.phase2,
      voters: votersOf(bench, reign, upto) & counted,
      get copies() {
        return copiesOf(bench, log);
      },
    };
    const hasVotes = bench.require(chosenHasVotes, context, event, () => ({
      expected: 'votes of a quorum before it',
      // A leader has voted for its own entries, whether or not that is logged.
      counted:
        (context.voters | (reign.leader === undefined ? bench.setOf([event.at]) : 0)) & counted,
      got: `${upto} entries taken for chosen in ${bench.ballot(reign.ballot)}`,
    }));
    if (hasVotes || bench.wasUnresolved || !bench.kinds.has('accepted'))
      checkChosenLength(bench, event, reign.ballot);
  }
  believe(bench, event, log);
}

/** Where votes are not logged, a node that decides a later leader's entries may have voted for them. */
function inferVote({ terms }: WholeBench, node: Node, decided: SharedLog): void {
  const { ballot } = endIn(decided, terms.stamp);
  if (ballot <= node.follows || begins(...parting(decided, node.log))) return;
  node.log = decided;
  node.follows = ballot;
}

export function onDecided(bench: WholeBench, event: DecidedEvent): void {
  const upto = Number(event.upto);
  const { chosen, said } = bench;
  // Without votes there is only what leaders say.
  const known = bench.kinds.has('accepted') ? chosen.log : said.log;
  const node = bench.node(event.at);
  if (!bench.kinds.has('accepted') && known.length >= upto)
    inferVote(bench, node, cut(known, upto));
  const own = cut(node.log, upto);
  if (own.length === upto && begins(...parting(own, node.begun))) return;
  // It may have learned more than it voted for.
  const log = own.length < upto && begins(...parting(own, known)) ? cut(known, upto) : own;
  const [one, other] = parting(log, known);
  bench.require(decidedIsChosen, { log: { ...one, length: upto }, chosen: other }, event, () => ({
    expected: 'what is chosen',
    got: `${upto} entries taken for decided`,
  }));
  believe(bench, event, log);
}

function believe(bench: WholeBench, event: TraceEvent, log: SharedLog): void {
  const [one, other] = parting(log, bench.said.log);
  bench.require(logsAgree, { one, other }, event, () => ({
    expected: 'what others took for decided',
    got: `${log.length} entries of another log`,
    because: [bench.said.line],
  }));
  if (log.length > bench.said.log.length) bench.said = { log, line: bench.line };
}
