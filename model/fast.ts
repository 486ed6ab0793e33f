/**
 * Fast ballots (Lamport, "Fast Paxos", 2006): a leader that is free to propose anything may let clients propose. Then an acceptor votes
 * for whichever value comes first, and the leader is no longer there to see to it that there is only one. So an acceptor must vote once,
 * and more of them must agree: any two quorums of a fast ballot and one of any other ballot have an acceptor in common.
 *
 * The last value stands for "any": it is what the leader sends in place of a value, and nobody votes for it.
 */
import type { AcceptorMachine, AcceptorState } from './acceptor.js';
import { referenceAcceptor } from './acceptor.js';
import type { Guard } from './guard.js';
import type { Leader, ProposalContext } from './leader.js';
import { acceptorsHeard, referenceLeader, someQuorum } from './leader.js';
import { distinct } from './learner.js';
import type { AcceptorSet, FastBallots, Quorums } from './quorum.js';
import {
  includesQuorum,
  isFastIn,
  majorities,
  membersOf,
  quorumsIn,
  setOf,
  setsOfSize,
  sizeOf,
} from './quorum.js';
import type { Synod } from './synod.js';
import { anyOf, synod } from './synod.js';
import type { Ballot, Names, Value, Vote } from './words.js';
import { NO_BALLOT, PLAIN_NAMES } from './words.js';

/** `votesAgain`: it does not mind that it has voted in this ballot for something else. */
export const fastAcceptor = (any: Value, votesAgain = false): AcceptorMachine<AcceptorState> => ({
  ...referenceAcceptor,
  accept: (state, ballot, value) =>
    value === any || (!votesAgain && state.vote?.ballot === ballot)
      ? { state, replies: [] }
      : referenceAcceptor.accept(state, ballot, value),
});

/** The values that a quorum of this ballot can have chosen, by what these acceptors report; nothing is known of the others. */
export function choosableIn(
  quorums: Quorums,
  ballot: Ballot,
  votes: ReadonlyMap<number, Vote | null>,
): Value[] {
  const reported = [...votes.values()].flatMap((vote) =>
    vote?.ballot === ballot ? [vote.value] : [],
  );
  const mayHaveVotedFor = (value: Value, acceptor: number): boolean => {
    const vote = votes.get(acceptor);
    return vote === undefined || (vote?.ballot === ballot && vote.value === value);
  };
  return distinct(reported).filter((value) =>
    quorumsIn(quorums, ballot).phase2.some((quorum) =>
      membersOf(quorum).every((acceptor) => mayHaveVotedFor(value, acceptor)),
    ),
  );
}

/** Of what these acceptors report in the highest ballot, the values of which the leader has to propose one; it is free if there is none. */
type Binding = (
  quorums: Quorums,
  highest: Ballot,
  votes: ReadonlyMap<number, Vote | null>,
) => readonly Value[];

const reportedIn = (ballot: Ballot, votes: ReadonlyMap<number, Vote | null>): Value[] =>
  distinct([...votes.values()].flatMap((vote) => (vote?.ballot === ballot ? [vote.value] : [])));

/** Figure 2 of the paper: the only value, or else the one that can have been chosen. */
const onlyOrChoosable: Binding = (quorums, highest, votes) => {
  const reported = reportedIn(highest, votes);
  return reported.length === 1 ? reported : choosableIn(quorums, highest, votes);
};

/** Where clients proposed, nothing was chosen before: a value that cannot have been chosen there binds nobody, though it is the only one. */
const onlyChoosable: Binding = (quorums, highest, votes) =>
  isFastIn(quorums, highest) ? choosableIn(quorums, highest, votes) : reportedIn(highest, votes);

/** Null if the leader is free. */
function allowedBy(
  binding: Binding,
  { value, quorums }: ProposalContext,
  votes: ReadonlyMap<number, Vote | null>,
): boolean | null {
  const bound = binding(
    quorums,
    Math.max(...[...votes.values()].map((vote) => vote?.ballot ?? NO_BALLOT)),
    votes,
  );
  return bound.length === 0 ? null : bound.includes(value);
}

/** The leader goes by one quorum; if it is free, it lets clients propose in a fast ballot, and in no other. */
const oneQuorumAllows = (context: ProposalContext, any: Value): boolean =>
  quorumsIn(context.quorums, context.ballot).phase1.some((quorum) => {
    const members = membersOf(quorum);
    if (members.some((acceptor) => context.heard[acceptor]!.length === 0)) return false;
    return (
      allowedBy(
        onlyOrChoosable,
        context,
        new Map(members.map((acceptor) => [acceptor, context.heard[acceptor]![0]!.vote])),
      ) ?? (context.value === any) === isFastIn(context.quorums, context.ballot)
    );
  });

const isHeard = (acceptors: readonly number[], { quorums, ballot }: ProposalContext): boolean =>
  includesQuorum(quorumsIn(quorums, ballot).phase1, setOf(acceptors));

const anyPromisesAllow = (context: ProposalContext): boolean =>
  someQuorum(
    context,
    (acceptors) => isHeard(acceptors, context),
    (acceptors, promises) =>
      allowedBy(
        onlyChoosable,
        context,
        new Map(acceptors.map((acceptor, at) => [acceptor, promises[at]!.vote])),
      ) ?? true,
  );

function leaderBy(allows: (context: ProposalContext) => boolean): Leader {
  const {
    'accept-has-quorum': hasQuorum,
    'accept-takes-highest-vote': adopts,
    ...others
  } = referenceLeader.mayAccept;
  const hears = (context: ProposalContext): boolean => isHeard(acceptorsHeard(context), context);
  const formula =
    'for some quorum of promises of b: v is what can have been chosen in the highest ballot that they report; or nothing can, and the leader is free';
  const mayAccept = {
    ...others,
    'accept-has-quorum': { ...hasQuorum!, holds: hears },
    'accept-takes-highest-vote': {
      ...adopts!,
      formula,
      holds: (context: ProposalContext) => !hears(context) || allows(context),
    },
  };
  return { ...referenceLeader, mayAccept };
}

export const fastLeader = (any: Value): Leader =>
  leaderBy((context) => oneQuorumAllows(context, any));

/** What a log is judged by, where a ballot is fast if its leader let clients propose: it may use more promises than a quorum, and is free as soon as that is safe. */
export const lenientFastLeader: Leader = leaderBy(anyPromisesAllow);

/** The smallest sets of which any two have more acceptors in common than a majority leaves out. */
export function fastQuorums(acceptors: number): readonly AcceptorSet[] {
  const majority = Math.floor(acceptors / 2) + 1;
  return setsOfSize(acceptors, Math.floor((2 * acceptors - majority) / 2) + 1);
}

/** The lowest ballot is fast, unless `fast` says otherwise; `values`: those of clients. */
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
  const name = `${quorums.name}; in ${fast.ballots.length === 1 ? 'ballot' : 'ballots'} ${fast.ballots.join(', ')}, where clients propose, any ${sizeOf(fast.sets[0]!)}`;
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
  value: (value) => (value === anyOf(protocol) ? 'any' : PLAIN_NAMES.value(value)),
});

/**
 * A quorum of promises and two of votes in a fast ballot that have no acceptor in common, or null. Each of the two can have chosen a value of its
 * own then, for all that the leader hears.
 */
export function doubtfulQuorums({
  phase1,
  fast,
}: Pick<Quorums, 'phase1' | 'fast'>): readonly [AcceptorSet, AcceptorSet, AcceptorSet] | null {
  if (fast === undefined) return null;
  const inCommon = new Map(
    fast.sets.flatMap((one, at) =>
      fast.sets.slice(at).map((two) => [one & two, [one, two]] as const),
    ),
  );
  for (const heard of [...phase1, ...(fast.phase1 ?? fast.sets)])
    for (const [both, [one, two]] of inCommon) if ((heard & both) === 0) return [heard, one, two];
  return null;
}

export const fastQuorumsIntersect: Guard<Quorums> = {
  'fast-quorums-intersect': {
    formula:
      'every quorum of phase 1 and any two quorums of a fast ballot have an acceptor in common',
    holds: (quorums) => doubtfulQuorums(quorums) === null,
    numbers: (quorums, names) => {
      const [heard, one, two] = (doubtfulQuorums(quorums) ?? [0, 0, 0]).map(
        (set) => `{${membersOf(set).map(names.acceptor).join(', ')}}`,
      );
      return `${heard ?? ''} (phase 1) leaves open which of ${one ?? ''} and ${two ?? ''} has chosen in a fast ballot`;
    },
  },
};
