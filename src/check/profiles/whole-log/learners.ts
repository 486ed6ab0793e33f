/**
 * Tracks which logs are chosen, and checks the `chosen` and `decided` events of whole-log
 * protocols.
 */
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

const votersOf = (checkerState: WholeBench, { votes }: Reign, upto: number): AcceptorSet =>
  checkerState.setOf([...votes].filter(([, length]) => length >= upto).map(([id]) => id));

/** Records a vote, and checks agreement if it makes further entries chosen. */
export function count(
  checkerState: WholeBench,
  event: TraceEvent,
  ballotState: Reign,
  upto: number,
): void {
  const { reigns, terms, line } = checkerState;
  if (!checkerState.isAcceptor(event.at) || upto <= (ballotState.votes.get(event.at) ?? 0)) return;
  ballotState.votes.set(event.at, upto);
  if (upto <= ballotState.chosen) return;
  const isChosen = (length: number): boolean =>
    allows(chosenHasVotes, {
      quorums: terms.quorums.phase2,
      voters: votersOf(checkerState, ballotState, length),
      copies: 0,
    });
  const length = [...new Set(ballotState.votes.values())].sort((a, b) => b - a).find(isChosen) ?? 0;
  if (length <= ballotState.chosen) return;
  const log = reigns.choose(ballotState, length, line);
  const got = `${length} entries chosen in ${checkerState.ballot(ballotState.ballot)}`;
  const [one, other] = parting(log, checkerState.chosen.log);
  checkerState.require(logsAgree, { one, other }, event, () => ({
    expected: 'at most one log chosen',
    got,
    because: [checkerState.chosen.line],
  }));
  const lackingLeaderLog = reigns.lackingLater(ballotState);
  if (lackingLeaderLog !== undefined) {
    const [chosen, leaderLog] = parting(log, lackingLeaderLog);
    checkerState.require(leaderHasChosen, { log: leaderLog, chosen }, event, () => ({
      expected: 'nothing chosen that a later leader lacks',
      got,
    }));
  }
  if (length > checkerState.chosen.log.length) checkerState.chosen = { log, line };
}

/** Returns the nodes that have these entries in any ballot. Used only to explain a violation. */
const copiesOf = (checkerState: WholeBench, log: SharedLog): AcceptorSet =>
  checkerState.setOf(
    [...checkerState.nodes]
      .filter(([, node]) => begins(...parting(log, node.log)))
      .map(([id]) => id),
  );

/**
 * Records a leader's vote for its own entries, which its `chosen` event implies whether or not the
 * vote is logged.
 */
function recordLeaderVote(checkerState: WholeBench, event: ChosenEvent, ballotState: Reign): void {
  const node = checkerState.node(event.at);
  const upto = Number(event.upto);
  const canHaveVoted =
    event.at === ballotState.leader &&
    node.promised <= ballotState.ballot &&
    upto <= ballotState.log!.length &&
    event.quorum?.includes(event.at) !== false;
  if (
    !canHaveVoted ||
    endIn(cut(ballotState.log!, upto), checkerState.terms.stamp).ballot !== ballotState.ballot
  )
    return;
  if (node.voted.length < upto) node.voted = cut(ballotState.log!, upto);
  count(checkerState, event, ballotState, upto);
}

/** Checks a leader's claim that a quorum has voted for its entries. */
export function onChosen(checkerState: WholeBench, event: ChosenEvent): void {
  const upto = Number(event.upto);
  const ballotState =
    event.ballot === undefined
      ? undefined
      : checkerState.reigns.of(checkerState.terms.rankOf(event.ballot));
  const log = cut(ballotState?.log ?? checkerState.node(event.at).log, upto);
  if (ballotState !== undefined) {
    recordLeaderVote(checkerState, event, ballotState);
    const counted = event.quorum === undefined ? -1 : checkerState.setOf(event.quorum);
    const context = {
      quorums: checkerState.terms.quorums.phase2,
      voters: votersOf(checkerState, ballotState, upto) & counted,
      get copies() {
        return copiesOf(checkerState, log);
      },
    };
    const hasVotes = checkerState.require(chosenHasVotes, context, event, () => ({
      expected: 'votes of a quorum before it',
      // A leader has voted for its own entries, whether or not that is logged.
      counted:
        (context.voters | (ballotState.leader === undefined ? checkerState.setOf([event.at]) : 0)) &
        counted,
      got: `${upto} entries taken for chosen in ${checkerState.ballot(ballotState.ballot)}`,
    }));
    if (hasVotes || checkerState.wasUnresolved || !checkerState.kinds.has('accepted'))
      checkChosenLength(checkerState, event, ballotState.ballot);
  }
  recordBelievedChosen(checkerState, event, log);
}

/**
 * If votes are not logged, assumes that a node which decides a later leader's entries has voted for
 * them.
 */
function inferVote({ terms }: WholeBench, node: Node, decided: SharedLog): void {
  const { ballot } = endIn(decided, terms.stamp);
  if (ballot <= node.follows || begins(...parting(decided, node.log))) return;
  node.log = decided;
  node.follows = ballot;
}

export function onDecided(checkerState: WholeBench, event: DecidedEvent): void {
  const upto = Number(event.upto);
  const { chosen, said } = checkerState;
  // Without logged votes, only the claims of leaders show what is chosen.
  const knownChosen = checkerState.kinds.has('accepted') ? chosen.log : said.log;
  const node = checkerState.node(event.at);
  if (!checkerState.kinds.has('accepted') && knownChosen.length >= upto)
    inferVote(checkerState, node, cut(knownChosen, upto));
  const nodePrefix = cut(node.log, upto);
  if (nodePrefix.length === upto && begins(...parting(nodePrefix, node.begun))) return;
  // A node may have learned more entries than it voted for.
  const log =
    nodePrefix.length < upto && begins(...parting(nodePrefix, knownChosen))
      ? cut(knownChosen, upto)
      : nodePrefix;
  const [decidedPrefix, chosenPrefix] = parting(log, knownChosen);
  checkerState.require(
    decidedIsChosen,
    { log: { ...decidedPrefix, length: upto }, chosen: chosenPrefix },
    event,
    () => ({
      expected: 'what is chosen',
      got: `${upto} entries taken for decided`,
    }),
  );
  recordBelievedChosen(checkerState, event, log);
}

function recordBelievedChosen(checkerState: WholeBench, event: TraceEvent, log: SharedLog): void {
  const [one, other] = parting(log, checkerState.said.log);
  checkerState.require(logsAgree, { one, other }, event, () => ({
    expected: 'what others took for decided',
    got: `${log.length} entries of another log`,
    because: [checkerState.said.line],
  }));
  if (log.length > checkerState.said.log.length)
    checkerState.said = { log, line: checkerState.line };
}
