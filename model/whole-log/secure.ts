/**
 * Whether chosen logs agree in all that can come of a state, if everybody keeps the rules from there on. It is an inductive invariant: a correct
 * cluster has it from the beginning, each step keeps it, and where it holds chosen logs agree (secure.test.ts asks all three).
 */
import type { AcceptorSet } from '../quorum.js';
import { includesQuorum, membersOf, setOf } from '../quorum.js';
import type { Ballot } from '../words.js';
import type { Reign, WholeAcceptor, WholeRules, WholeState } from './cluster.js';
import { ballotOf, chosenLogs, endFor, logsOfOneLine, mostOf, votedIn } from './cluster.js';
import type { WholeLog } from './whole.js';
import { beginningOf, begins, compareEnds, endOf } from './whole.js';

/** How far each acceptor voted in a ballot, or may still vote: then there is no end to it. */
const reachIn = ({ acceptors }: WholeState, ballot: Ballot): number[] =>
  acceptors.map((acceptor) =>
    acceptor.promised <= ballotOf(ballot) ? Infinity : votedIn(acceptor, ballot),
  );

/** All logs that a later leader may go on from: those of acceptors, and those that they reported. */
const logsIn = ({ acceptors }: WholeState): WholeLog[] =>
  acceptors.flatMap(({ log, reports }) => [log, ...reports.map((report) => report.log)]);

/** Ballots ascend in a log, and it is one that its last leader had. */
function isInOrder({ leaders }: WholeState, log: WholeLog): boolean {
  const last = leaders.find(({ ballot }) => ballot === log.runs.at(-1)?.ballot);
  return (
    log.runs.every(
      ({ ballot }, at) => at === 0 || ballotOf(ballot) > ballotOf(log.runs[at - 1]!.ballot),
    ) &&
    (last === undefined || begins(log, last.log))
  );
}

/** What may be chosen in this ballot all others have that are at least as high: leaders, and logs to go on from. */
function isKeptByOthers(
  { quorums, stamp }: WholeRules,
  state: WholeState,
  { ballot, log }: Reign,
): boolean {
  const most = mostOf(quorums.phase2, reachIn(state, ballot));
  if (most === 0) return true;
  const others = [
    ...state.leaders
      .filter((other) => other.ballot !== ballot && ballotOf(other.ballot) >= ballotOf(ballot))
      .map((other) => other.log),
    ...logsIn(state).filter(
      (other) =>
        endOf(other, stamp).ballot !== ballot && endFor(other, stamp).ballot >= ballotOf(ballot),
    ),
  ];
  return most === Infinity
    ? others.length === 0
    : others.every((other) => begins(beginningOf(log, most), other));
}

/** What an acceptor tells the leader of a ballot, or told it; undefined if it can no longer promise that. */
function heardFrom(
  { promised, reports, log }: WholeAcceptor,
  leader: Ballot,
): WholeLog | undefined {
  return (
    reports.find(({ ballot }) => ballot === leader)?.log ??
    (promised < ballotOf(leader) ? log : undefined)
  );
}

/** Whoever is elected later hears of what may be chosen by then, from somebody who keeps it: a log that is as high, and has it. */
function isHeardLater(
  { quorums, stamp }: WholeRules,
  state: WholeState,
  { ballot, log }: Reign,
): boolean {
  const { acceptors, leaders } = state;
  const reach = reachIn(state, ballot);
  const begun = acceptors
    .flatMap(({ reports }) => reports.map((report) => report.ballot))
    .filter(
      (later) =>
        ballotOf(later) > ballotOf(ballot) && !leaders.some((leader) => leader.ballot === later),
    );
  return [...new Set([...begun, Infinity])].every((later) =>
    quorums.phase1.every((quorum) => {
      const members = membersOf(quorum);
      const heard = members.map((at) => heardFrom(acceptors[at]!, later));
      // They cast no more votes below.
      const length = mostOf(
        quorums.phase2,
        acceptors.map((acceptor, at) =>
          members.includes(at) ? votedIn(acceptor, ballot) : reach[at]!,
        ),
      );
      const hasIt = (each: WholeLog): boolean =>
        begins(beginningOf(log, length), each) &&
        compareEnds(endFor(each, stamp), { ballot: ballotOf(ballot), length }) >= 0;
      return (
        length === 0 ||
        heard.includes(undefined) ||
        members.some(
          (at, index) => acceptors[at]!.promised >= ballotOf(ballot) && hasIt(heard[index]!),
        )
      );
    }),
  );
}

/** Below a leader nobody else can be voted for by a quorum. */
const isLast = ({ quorums }: WholeRules, { acceptors }: WholeState, { ballot }: Reign): boolean =>
  !includesQuorum(
    quorums.phase2,
    setOf(acceptors.flatMap(({ promised }, at) => (promised < ballotOf(ballot) ? [at] : []))),
  );

/** Who may promise a ballot to this leader, and who did. */
interface Support {
  readonly leader: Ballot;
  readonly isLed: boolean;
  readonly promised: AcceptorSet;
}

/** No ballot gets two leaders: whoever may still promise it promises it once. */
function hasOneLeaderEach({ quorums }: WholeRules, { acceptors, leaders }: WholeState): boolean {
  const candidates = [
    ...new Set(
      [...leaders, ...acceptors.flatMap(({ reports }) => reports)].map(({ ballot }) => ballot),
    ),
  ];
  const supports = candidates.map((leader): Support => ({
    leader,
    isLed: leaders.some(({ ballot }) => ballot === leader),
    promised: setOf(
      acceptors.flatMap(({ reports }, at) =>
        reports.some(({ ballot }) => ballot === leader) ? [at] : [],
      ),
    ),
  }));
  return supports.every((one, at) =>
    supports.slice(at + 1).every((other) => {
      if (ballotOf(one.leader) !== ballotOf(other.leader) || (one.isLed && other.isLed))
        return true;
      const free = setOf(
        acceptors.flatMap(({ promised }, index) =>
          promised < ballotOf(one.leader) ? [index] : [],
        ),
      );
      const wins = ({ isLed, promised }: Support): readonly AcceptorSet[] =>
        isLed ? [0] : quorums.phase1.filter((quorum) => includesQuorum([quorum], promised | free));
      return !wins(one).some((quorum) =>
        wins(other).some((second) => (quorum & second & free) === 0),
      );
    }),
  );
}

export function isSecure(rules: WholeRules, state: WholeState): boolean {
  const { acceptors, leaders, believed = [] } = state;
  const chosen = chosenLogs(state, rules.quorums.phase2);
  return (
    logsOfOneLine(chosen) &&
    believed.every((log) => chosen.some((each) => begins(log, each))) &&
    [...logsIn(state), ...leaders.map(({ log }) => log)].every((log) => isInOrder(state, log)) &&
    acceptors.every(
      ({ promised, reports, follows, log }) =>
        reports.every(
          (report) =>
            promised >= ballotOf(report.ballot) &&
            endFor(report.log, rules.stamp).ballot < ballotOf(report.ballot),
        ) && leaders.every((leader) => leader.ballot !== follows || begins(log, leader.log)),
    ) &&
    leaders.every(
      (leader) =>
        isKeptByOthers(rules, state, leader) &&
        isHeardLater(rules, state, leader) &&
        isLast(rules, state, leader),
    ) &&
    hasOneLeaderEach(rules, state)
  );
}
