/**
 * A small cluster whose logs are adopted as a whole, to explore: every step that the rules of whole-log/whole.ts allow. What was said once may be
 * used at any later time.
 */
import type { Protocol, ProtocolStep } from '../protocol.js';
import type { AcceptorSet, Quorums } from '../quorum.js';
import { includesQuorum, majorities, membersOf, setOf, setsOfSize } from '../quorum.js';
import type { Ballot } from '../words.js';
import { NO_BALLOT } from '../words.js';
import type { LogEnd, Stamp, WholeLog } from './whole.js';
import { agree, beginningOf, begins, compareEnds, EMPTY_LOG, endOf, inCommon } from './whole.js';

export interface WholeAcceptor {
  readonly promised: Ballot;
  readonly log: WholeLog;
  /** The ballot whose leader it took over last. */
  readonly follows: Ballot;
  /** What its promises reported, as long as nobody has used them; and how far it voted in each ballot. */
  readonly reports: readonly Reign[];
  readonly votes: readonly { readonly ballot: Ballot; readonly upto: number }[];
}

export interface Reign {
  readonly ballot: Ballot;
  readonly log: WholeLog;
}

export interface WholeState {
  readonly acceptors: readonly WholeAcceptor[];
  readonly leaders: readonly Reign[];
  /** What somebody took for chosen, right or wrong; absent where nobody is asked. */
  readonly believed?: readonly WholeLog[];
}

export type WholeAction =
  | { readonly kind: 'promise'; readonly acceptor: number; readonly ballot: Ballot }
  | {
      readonly kind: 'lead';
      readonly ballot: Ballot;
      readonly quorum: readonly number[];
      readonly from: number;
    }
  | { readonly kind: 'append'; readonly ballot: Ballot }
  | {
      readonly kind: 'vote';
      readonly acceptor: number;
      readonly ballot: Ballot;
      readonly upto: number;
    };

export interface WholeBounds {
  readonly stamp: Stamp;
  readonly acceptors: number;
  readonly ballots: number;
  /** Entries in a log. */
  readonly length: number;
  /** A rule that nobody keeps. */
  readonly without?:
    | 'leader-has-quorum'
    | 'adopts-most-up-to-date'
    | 'vote-keeps-promise'
    | 'vote-keeps-log'
    | 'chosen-has-votes';
}

export type WholeStep = ProtocolStep<WholeState, WholeAction>;

/** What steps depend on besides the state. */
export type WholeRules = Pick<WholeBounds, 'stamp' | 'without'> & {
  readonly quorums: Pick<Quorums, 'phase1' | 'phase2' | 'symmetric'>;
};

/** Two leaders of one ballot, which there are only where a rule was broken, are told apart by a fraction. */
export const ballotOf = (leader: Ballot): Ballot => Math.floor(leader);

export function endFor(log: WholeLog, stamp: Stamp): LogEnd {
  const { ballot, length } = endOf(log, stamp);
  return { ballot: ballotOf(ballot), length };
}

const with1 = <T>(list: readonly T[], at: number, item: T): T[] =>
  list.map((old, index) => (index === at ? item : old));
const inOrder = <T extends { readonly ballot: Ballot }>(list: readonly T[]): T[] =>
  [...list].sort((one, other) => one.ballot - other.ballot);

/** Each step is null where a rule forbids it. */
export function promise(state: WholeState, at: number, ballot: Ballot): WholeStep | null {
  const acceptor = state.acceptors[at]!;
  if (acceptor.promised >= ballotOf(ballot)) return null;
  const next = {
    ...acceptor,
    promised: ballotOf(ballot),
    reports: inOrder([...acceptor.reports, { ballot, log: acceptor.log }]),
  };
  return {
    action: { kind: 'promise', acceptor: at, ballot },
    next: { ...state, acceptors: with1(state.acceptors, at, next) },
  };
}

/** A leader begins, with the log that this one of its quorum reported. */
export function lead(
  { stamp, without }: WholeRules,
  state: WholeState,
  ballot: Ballot,
  quorum: readonly number[],
  from: number,
): WholeStep | null {
  const reports = quorum.map(
    (at) => state.acceptors[at]!.reports.find((report) => report.ballot === ballot)?.log,
  );
  const log = reports[quorum.indexOf(from)];
  if (log === undefined || reports.includes(undefined)) return null;
  if (
    without !== 'adopts-most-up-to-date' &&
    reports.some((other) => compareEnds(endFor(other!, stamp), endFor(log, stamp)) > 0)
  )
    return null;
  const acceptors = state.acceptors.map((acceptor) => ({
    ...acceptor,
    reports: acceptor.reports.filter((report) => report.ballot !== ballot),
  }));
  return {
    action: { kind: 'lead', ballot, quorum, from },
    next: {
      ...state,
      acceptors,
      leaders: inOrder([
        ...state.leaders,
        { ballot, log: { ...log, runs: [...log.runs, { ballot, start: log.length }] } },
      ]),
    },
  };
}

export function append(state: WholeState, leader: Reign): WholeStep {
  const longer = { ...leader, log: { ...leader.log, length: leader.log.length + 1 } };
  return {
    action: { kind: 'append', ballot: leader.ballot },
    next: { ...state, leaders: state.leaders.map((each) => (each === leader ? longer : each)) },
  };
}

export function vote(
  { stamp, without }: WholeRules,
  state: WholeState,
  at: number,
  { ballot, log: led }: Reign,
  upto: number,
): WholeStep | null {
  const acceptor = state.acceptors[at]!;
  if (acceptor.promised > ballotOf(ballot) && without !== 'vote-keeps-promise') return null;
  const taken = beginningOf(led, upto);
  const keeps = begins(taken, acceptor.log) && (stamp === 'entry' || acceptor.follows === ballot);
  if (
    without !== 'vote-keeps-log' &&
    stamp === 'history' &&
    !keeps &&
    upto < inCommon(acceptor.log, led)
  )
    return null;
  const counts = without === 'chosen-has-votes' || endOf(taken, stamp).ballot === ballot;
  const next = {
    ...acceptor,
    promised: Math.max(acceptor.promised, ballotOf(ballot)),
    log: keeps && without !== 'vote-keeps-log' ? acceptor.log : taken,
    follows: stamp === 'entry' ? NO_BALLOT : ballot,
    votes:
      counts && upto > votedIn(acceptor, ballot)
        ? inOrder([
            ...acceptor.votes.filter((earlier) => earlier.ballot !== ballot),
            { ballot, upto },
          ])
        : acceptor.votes,
  };
  return {
    action: { kind: 'vote', acceptor: at, ballot, upto },
    next: { ...state, acceptors: with1(state.acceptors, at, next) },
  };
}

/** How long a log a quorum has that can do so much: at least the least of its members. */
export const mostOf = (quorums: readonly AcceptorSet[], lengths: readonly number[]): number =>
  Math.max(0, ...quorums.map((quorum) => Math.min(...membersOf(quorum).map((at) => lengths[at]!))));

export const votedIn = ({ votes }: WholeAcceptor, ballot: Ballot): number =>
  votes.find((vote) => vote.ballot === ballot)?.upto ?? 0;

/** What a quorum voted for in each ballot. */
export function chosenLogs(
  { acceptors, leaders }: WholeState,
  quorums = majorities(acceptors.length).phase2,
): WholeLog[] {
  return leaders.map(({ ballot, log }) =>
    beginningOf(
      log,
      mostOf(
        quorums,
        acceptors.map((acceptor) => votedIn(acceptor, ballot)),
      ),
    ),
  );
}

/** What a quorum voted for in this one, which somebody leads. */
export const chosenIn = (
  state: WholeState,
  ballot: Ballot,
  quorums: readonly AcceptorSet[],
): WholeLog =>
  chosenLogs(state, quorums)[state.leaders.findIndex((leader) => leader.ballot === ballot)]!;

export const logsOfOneLine = (logs: readonly WholeLog[]): boolean =>
  logs.every((one, at) => logs.slice(at + 1).every((other) => agree(one, other)));

/** All sets of members that elect a leader: with what they reported, nobody else is asked. */
const electorates = (
  { quorums, without }: WholeRules,
  acceptors: number,
): readonly AcceptorSet[] =>
  without === 'leader-has-quorum'
    ? setsOfSize(acceptors, Math.floor(acceptors / 2))
    : quorums.phase1;

function stepsIn(
  rules: WholeRules,
  { length }: WholeBounds,
  state: WholeState,
  ballot: Ballot,
): (WholeStep | null)[] {
  const { acceptors, leaders } = state;
  const led = leaders.find((leader) => leader.ballot === ballot);
  if (led === undefined) {
    const heard = setOf(
      acceptors.flatMap(({ reports }, at) =>
        reports.some((report) => report.ballot === ballot) ? [at] : [],
      ),
    );
    const elected = electorates(rules, acceptors.length)
      .filter((set) => includesQuorum([set], heard))
      .map(membersOf);
    return [
      ...acceptors.map((_, at) => promise(state, at, ballot)),
      ...elected.flatMap((quorum) =>
        quorum.map((from) => lead(rules, state, ballot, quorum, from)),
      ),
    ];
  }
  const isFull = led.log.length >= length || led.log.runs.at(-1)!.start < led.log.length;
  return [
    ...acceptors.flatMap((_, at) =>
      Array.from({ length: led.log.length + 1 }, (__, upto) => vote(rules, state, at, led, upto)),
    ),
    ...(isFull ? [] : [append(state, led)]),
  ];
}

export function wholeCluster(bounds: WholeBounds): Protocol<WholeState, WholeAction> {
  const ballots = Array.from({ length: bounds.ballots }, (_, index) => index + 1);
  const rules = { ...bounds, quorums: majorities(bounds.acceptors) };
  const exchange =
    (one: number) =>
    (state: WholeState): WholeState => ({
      ...state,
      acceptors: state.acceptors.map((acceptor, at, all) =>
        at === one ? all[one + 1]! : at === one + 1 ? all[one]! : acceptor,
      ),
    });
  return {
    initial: {
      acceptors: Array.from({ length: bounds.acceptors }, () => ({
        promised: NO_BALLOT,
        log: EMPTY_LOG,
        follows: NO_BALLOT,
        reports: [],
        votes: [],
      })),
      leaders: [],
    },
    next: (state) =>
      ballots.flatMap((ballot) =>
        stepsIn(rules, bounds, state, ballot).flatMap((step) => step ?? []),
      ),
    properties: [
      { name: 'Agreement', kind: 'state', holds: (state) => logsOfOneLine(chosenLogs(state)) },
      {
        name: 'CanChoose',
        kind: 'possibility',
        holds: (state) => chosenLogs(state).some(({ length }) => length > 0),
      },
    ],
    exchanges: Array.from({ length: bounds.acceptors - 1 }, (_, at) => exchange(at)),
  };
}
