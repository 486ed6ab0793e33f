/**
 * Fast Paxos (Lamport, 2006). A leader that is free to propose any value may let clients propose
 * directly. Each acceptor then votes for the first value it receives, so a ballot can contain votes
 * for different values. Safety needs two extra rules: an acceptor votes only once per ballot, and
 * any two fast quorums and any phase 1 quorum share an acceptor.
 *
 * The highest value index represents "any". The leader sends it instead of a value, and no acceptor
 * votes for it.
 */

import { type AcceptorMachine, type AcceptorState, referenceAcceptor } from './acceptor.js';
import type { Guard } from './guard.js';
import {
  type Leader,
  type ProposalContext,
  acceptorsThatPromised,
  referenceLeader,
  someQuorum,
} from './leader.js';
import { distinct } from './learner.js';
import {
  type AcceptorSet,
  type FastBallots,
  type Quorums,
  includesQuorum,
  isFastIn,
  majorities,
  membersOf,
  quorumsIn,
  setOf,
  setsOfSize,
  sizeOf,
  spareAcceptorCount,
} from './quorum.js';
import { type Synod, fastAnyValue, synod } from './synod.js';
import { type Ballot, type Names, type Value, type Vote, NO_BALLOT, PLAIN_NAMES } from './types.js';

/**
 * Creates a Fast Paxos acceptor. The `allowsRevote` option injects a bug (mutant F3): the acceptor
 * may vote more than once in a ballot.
 */
export const fastAcceptor = (
  anyValue: Value,
  allowsRevote = false,
): AcceptorMachine<AcceptorState> => ({
  ...referenceAcceptor,
  accept: (state, ballot, value) =>
    value === anyValue || (!allowsRevote && state.vote?.ballot === ballot)
      ? { state, replies: [] }
      : referenceAcceptor.accept(state, ballot, value),
});

/**
 * Returns the reported values that may have been chosen in `ballot`. Acceptors missing from `votes`
 * may have voted for anything.
 */
export function possiblyChosenValues(
  quorums: Quorums,
  ballot: Ballot,
  votes: ReadonlyMap<number, Vote | null>,
): Value[] {
  const reportedValues = [...votes.values()].flatMap((vote) =>
    vote?.ballot === ballot ? [vote.value] : [],
  );
  const nonVotersOf = (value: Value): AcceptorSet =>
    setOf(
      [...votes].flatMap(([acceptor, vote]) =>
        vote?.ballot === ballot && vote.value === value ? [] : [acceptor],
      ),
    );
  return distinct(reportedValues).filter((value) =>
    includesQuorum(quorumsIn(quorums, ballot).phase2, ~nonVotersOf(value)),
  );
}

/**
 * A Fast Paxos value selection rule. It returns the values from which the leader must pick, all of
 * which were reported for the highest ballot. An empty result means that the leader may propose any
 * value.
 */
type SelectionRule = (
  quorums: Quorums,
  highestBallot: Ballot,
  votes: ReadonlyMap<number, Vote | null>,
) => readonly Value[];

const valuesReportedForBallot = (
  ballot: Ballot,
  votes: ReadonlyMap<number, Vote | null>,
): Value[] =>
  distinct([...votes.values()].flatMap((vote) => (vote?.ballot === ballot ? [vote.value] : [])));

/**
 * Figure 2 of "Fast Paxos": pick the only reported value or, if there are several, the one that may
 * have been chosen.
 */
const selectSoleOrChoosableValue: SelectionRule = (quorums, highestBallot, votes) => {
  const reportedValues = valuesReportedForBallot(highestBallot, votes);
  return reportedValues.length === 1
    ? reportedValues
    : possiblyChosenValues(quorums, highestBallot, votes);
};

/**
 * A value selection rule that constrains the leader less than Figure 2 of "Fast Paxos". If clients
 * proposed in a ballot, nothing was chosen in a lower ballot. A value that cannot have been chosen
 * in that fast ballot therefore does not constrain the leader, even if it is the only value
 * reported.
 */
const selectChoosableValue: SelectionRule = (quorums, highestBallot, votes) =>
  isFastIn(quorums, highestBallot)
    ? possiblyChosenValues(quorums, highestBallot, votes)
    : valuesReportedForBallot(highestBallot, votes);

const highestBallotOf = (votes: ReadonlyMap<number, Vote | null>): Ballot =>
  Math.max(...[...votes.values()].map((vote) => vote?.ballot ?? NO_BALLOT));

/**
 * Returns whether the selection rule allows the proposed value, or null if the rule leaves the
 * leader free.
 */
function isAllowedBySelectionRule(
  selectionRule: SelectionRule,
  { value, quorums }: ProposalContext,
  votes: ReadonlyMap<number, Vote | null>,
): boolean | null {
  const requiredValues = selectionRule(quorums, highestBallotOf(votes), votes);
  return requiredValues.length === 0 ? null : requiredValues.includes(value);
}

/**
 * Returns true if the promises of some minimal quorum allow the proposal. If the promises force no
 * value, the leader must send "any" in a fast ballot and a client value in a classic ballot.
 */
const oneQuorumAllows = (context: ProposalContext, anyValue: Value): boolean =>
  quorumsIn(context.quorums, context.ballot).phase1.some((quorum) => {
    const members = membersOf(quorum);
    if (members.some((acceptor) => context.heard[acceptor]!.length === 0)) return false;
    return (
      isAllowedBySelectionRule(
        selectSoleOrChoosableValue,
        context,
        new Map(members.map((acceptor) => [acceptor, context.heard[acceptor]![0]!.vote])),
      ) ?? (context.value === anyValue) === isFastIn(context.quorums, context.ballot)
    );
  });

const isPhase1Quorum = (
  acceptors: readonly number[],
  { quorums, ballot }: ProposalContext,
): boolean => includesQuorum(quorumsIn(quorums, ballot).phase1, setOf(acceptors));

/**
 * Adds the votes that the leader has heard of in the highest reported ballot. An acceptor votes only
 * once in a ballot, so the vote of an acceptor outside the quorum can rule out a value, too.
 */
function withKnownVotes(
  { known }: ProposalContext,
  reports: ReadonlyMap<number, Vote | null>,
): ReadonlyMap<number, Vote | null> {
  const highestBallot = highestBallotOf(reports);
  const knownVotes = (known?.tallies ?? [])
    .filter(({ vote }) => vote.ballot === highestBallot)
    .flatMap(({ vote, voters }) => membersOf(voters).map((voter) => [voter, vote] as const));
  return new Map([...knownVotes, ...reports]);
}

const anyPromisesAllow = (context: ProposalContext): boolean =>
  someQuorum(
    context,
    (acceptors) => isPhase1Quorum(acceptors, context),
    (acceptors, promises) => {
      const reports = new Map(
        acceptors.map((acceptor, index) => [acceptor, promises[index]!.vote]),
      );
      const isAllowedBy = (votes: ReadonlyMap<number, Vote | null>): boolean =>
        isAllowedBySelectionRule(selectChoosableValue, context, votes) ?? true;
      return isAllowedBy(reports) || isAllowedBy(withKnownVotes(context, reports));
    },
  );

function createFastLeader(allows: (context: ProposalContext) => boolean): Leader {
  const {
    'accept-has-quorum': quorumConjunct,
    'accept-takes-highest-vote': adoptionConjunct,
    ...otherConjuncts
  } = referenceLeader.mayAccept;
  const hasPromiseQuorum = (context: ProposalContext): boolean =>
    isPhase1Quorum(acceptorsThatPromised(context), context);
  const formula =
    'for some quorum of promises for b: v is the value that may have been chosen in the ' +
    'highest reported ballot, or no value can have been chosen there';
  const mayAccept = {
    ...otherConjuncts,
    'accept-has-quorum': { ...quorumConjunct!, holds: hasPromiseQuorum },
    'accept-takes-highest-vote': {
      ...adoptionConjunct!,
      formula,
      holds: (context: ProposalContext) => !hasPromiseQuorum(context) || allows(context),
    },
  };
  return { ...referenceLeader, mayAccept };
}

export const fastLeader = (anyValue: Value): Leader =>
  createFastLeader((context) => oneQuorumAllows(context, anyValue));

/**
 * The Fast Paxos leader rules that traces are checked against. A ballot counts as fast if its
 * leader sent "any". The leader may use more promises than a quorum, and may propose any value
 * whenever that is safe.
 */
export const lenientFastLeader: Leader = /* @__PURE__ */ createFastLeader(anyPromisesAllow);

/**
 * Returns the smallest valid fast quorums: any two fast quorums and any majority must share an
 * acceptor.
 */
export function fastQuorums(acceptors: number): readonly AcceptorSet[] {
  const majority = Math.floor(acceptors / 2) + 1;
  return setsOfSize(acceptors, Math.floor((2 * acceptors - majority) / 2) + 1);
}

/**
 * Creates a Fast Paxos model. The `fast` option lists the fast ballots, by default only ballot 1.
 * `values` is the number of client values, excluding the special value "any".
 */
export function fastPaxos(
  acceptors: number,
  ballots: number,
  values: number,
  {
    fast = { ballots: [1], sets: fastQuorums(acceptors) },
    ...parts
  }: Partial<Synod> & { readonly fast?: FastBallots } = {},
): Synod {
  const machine = fastAcceptor(values);
  const machines = Array.from({ length: acceptors }, () => machine);
  const quorums = parts.quorums ?? majorities(acceptors);
  const name =
    `${quorums.name}; in fast ` +
    `${fast.ballots.length === 1 ? 'ballot' : 'ballots'} ` +
    `${fast.ballots.join(', ')}, any ${sizeOf(fast.sets[0]!)}`;
  return synod(acceptors, ballots, values + 1, {
    profile: 'fast',
    leader: fastLeader(values),
    machines,
    ...parts,
    quorums: { ...quorums, name, fast },
  });
}

export const fastNames = (protocol: Pick<Synod, 'values'>): Names => ({
  ...PLAIN_NAMES,
  value: (value) => (value === fastAnyValue(protocol) ? 'any' : PLAIN_NAMES.value(value)),
});

/**
 * Returns a phase 1 quorum and two fast quorums with no acceptor common to all three, or null. A
 * leader with that phase 1 quorum cannot tell which fast quorum chose a value.
 */
export function findAmbiguousQuorums({
  phase1,
  fast,
}: Pick<Quorums, 'phase1' | 'fast'>): readonly [AcceptorSet, AcceptorSet, AcceptorSet] | null {
  if (fast === undefined) return null;
  const phase1Quorums = [...phase1, ...(fast.phase1 ?? fast.sets)];
  // Two fast quorums together omit at most this many acceptors.
  const maxOmitted = 2 * spareAcceptorCount(phase1Quorums, fast.sets);
  if (phase1Quorums.every((quorum) => sizeOf(quorum) > maxOmitted)) return null;
  // Fifteen acceptors have millions of pairs of quorums, so keep one pair per intersection, in a
  // table. A pair is stored as 1 + first index * count + second index.
  const { sets } = fast;
  const pairByIntersection = new Int32Array(sets.reduce((union, set) => union | set, 0) + 1);
  const intersections: AcceptorSet[] = [];
  for (let first = 0; first < sets.length; first++)
    for (let second = first; second < sets.length; second++) {
      const intersection = sets[first]! & sets[second]!;
      if (pairByIntersection[intersection] === 0) intersections.push(intersection);
      pairByIntersection[intersection] = 1 + first * sets.length + second;
    }
  for (const phase1Quorum of phase1Quorums) {
    const intersection = intersections.find((members) => (phase1Quorum & members) === 0);
    if (intersection === undefined) continue;
    const pair = pairByIntersection[intersection]! - 1;
    return [phase1Quorum, sets[Math.floor(pair / sets.length)]!, sets[pair % sets.length]!];
  }
  return null;
}

export const fastQuorumsIntersect: Guard<Quorums> = {
  'fast-quorums-intersect': {
    formula: 'every phase 1 quorum and any two fast quorums have an acceptor in common',
    holds: (quorums) => findAmbiguousQuorums(quorums) === null,
    numbers: (quorums, names) => {
      const [phase1Quorum, firstFastQuorum, secondFastQuorum] = (
        findAmbiguousQuorums(quorums) ?? [0, 0, 0]
      ).map((set) => `{${membersOf(set).map(names.acceptor).join(', ')}}`);
      return (
        `the phase 1 quorum ${phase1Quorum ?? ''} cannot determine whether the fast quorum ` +
        `${firstFastQuorum ?? ''} or ${secondFastQuorum ?? ''} chose a value`
      );
    },
  },
};
