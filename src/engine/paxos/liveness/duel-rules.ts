/**
 * Checks that a protocol's rules depend on nothing that the liveness model forgets. That model keeps
 * each acceptor's promise and vote, each leader's latest attempt, and the order of their ballots.
 */

import type { AcceptorMachine, AcceptorState } from '../../../../model/acceptor.js';
import { EMPTY_HISTORY } from '../../../../model/history.js';
import { proposable } from '../../../../model/leader.js';
import type { Synod } from '../../../../model/synod.js';
import type { Ballot, Value, Vote } from '../../../../model/types.js';
import { hasReferenceLearner } from '../space/reduce.js';

const USES_BALLOT_NUMBERS = 'its rules depend on ballot numbers, not only on their order';

/** An order-preserving renumbering that changes every ballot except 0. */
const shiftBallot = (ballot: Ballot): Ballot => (ballot === 0 ? 0 : 3 * ballot + 4);

const SAMPLE_BALLOTS = [1, 2, 3];
const sampleVotes = (values: number): (Vote | null)[] => [
  null,
  ...SAMPLE_BALLOTS.flatMap((ballot) =>
    Array.from({ length: values }, (_, value) => ({ ballot, value })),
  ),
];
const shiftVote = <V extends { readonly ballot: Ballot }>(vote: V | null): V | null =>
  vote && { ...vote, ballot: shiftBallot(vote.ballot) };
const toJson = (value: unknown): string => JSON.stringify(value);

/**
 * Returns the reason why the liveness checker cannot use this protocol, or undefined if it can.
 */
export function whyUnsupportedForLiveness(protocol: Synod): string | undefined {
  const { machines, leader, values } = protocol;
  if (!hasReferenceLearner(protocol)) return 'the liveness model has no learners';
  const machine = machines[0]!;
  if (machines.some((otherMachine) => otherMachine !== machine))
    return 'its acceptors are not identical';
  if (
    machine.act !== undefined ||
    Object.keys(machine.initial as object)
      .sort()
      .join() !== 'promised,vote'
  )
    return 'its acceptors store more than a promise and a vote';
  if (leader.hearsNacks === true) return 'its leader counts refusals';
  if (!acceptorComparesOnly(machine as AcceptorMachine<AcceptorState>, values))
    return USES_BALLOT_NUMBERS;
  return whyLeaderIsUnsupported(protocol);
}

/**
 * Returns whether the acceptor only compares ballots. Tests, for every state over three ballots,
 * that renumbering the ballots before a step gives the same result as renumbering them afterwards.
 */
function acceptorComparesOnly(machine: AcceptorMachine<AcceptorState>, values: number): boolean {
  const shiftState = ({ promised, vote }: AcceptorState): AcceptorState => ({
    promised: shiftBallot(promised),
    vote: shiftVote(vote),
  });
  const states = [0, ...SAMPLE_BALLOTS].flatMap((promised) =>
    sampleVotes(values).map((vote): AcceptorState => ({ promised, vote })),
  );
  return states.every((state) => {
    const stepsFrom = (source: AcceptorState, ballot: Ballot) => [
      machine.prepare(source, ballot),
      ...Array.from({ length: values }, (_, value) => machine.accept(source, ballot, value)),
      { state: machine.restart(source), replies: [] },
    ];
    return SAMPLE_BALLOTS.every((ballot) => {
      const expected = stepsFrom(state, ballot).map((step) => ({
        state: shiftState(step.state),
        replies: step.replies.map((reply) => ({
          ...reply,
          ballot: shiftBallot(reply.ballot),
          ...(reply.kind === 'promise' && { vote: shiftVote(reply.vote) }),
        })),
      }));
      return toJson(stepsFrom(shiftState(state), shiftBallot(ballot))) === toJson(expected);
    });
  });
}

/** What a leader knows when it selects a value. */
interface LeaderView {
  readonly ballot: Ballot;
  /** The votes that the first acceptors reported in their promises. */
  readonly reports: readonly (Vote | null)[];
  /** The ballot of those promises. Default: the leader's. */
  readonly promisedBallot?: Ballot;
  readonly proposed?: readonly Value[];
}

function proposableValues(
  { leader, quorums, values }: Synod,
  { ballot, reports, promisedBallot = ballot, proposed = [] }: LeaderView,
): Value[] {
  const promises = reports.map((vote) => ({
    kind: 'promise' as const,
    ballot: promisedBallot,
    vote,
  }));
  const heard = Array.from({ length: quorums.acceptors }, (_, acceptor) =>
    leader.hears({ ...EMPTY_HISTORY, promises: promises.slice(acceptor, acceptor + 1) }, ballot),
  );
  return proposable(leader, { ballot, opened: true, proposed, heard, quorums }, values);
}

/** Compares the leader's choices in views that the liveness model cannot tell apart. */
function whyLeaderIsUnsupported(protocol: Synod): string | undefined {
  const differ = (a: LeaderView, b: LeaderView): boolean =>
    toJson(proposableValues(protocol, a)) !== toJson(proposableValues(protocol, b));
  for (const view of sampleViews(protocol)) {
    const { ballot, reports } = view;
    if (differ(view, { ballot: shiftBallot(ballot), reports: reports.map(shiftVote) }))
      return USES_BALLOT_NUMBERS;
    const retry = { ballot: ballot + 1, reports: [] };
    if (differ(retry, { ...retry, reports, promisedBallot: ballot }))
      return 'its leader counts the promises of abandoned ballots';
    if (proposableValues(protocol, { ...view, proposed: [0] }).some((value) => value !== 0))
      return 'its leader proposes several values in one ballot';
  }
  return undefined;
}

/** Yields each ballot with any number of promises, even none, that report any two earlier votes. */
function* sampleViews({ quorums: { acceptors }, values }: Synod): Generator<LeaderView> {
  for (const ballot of [...SAMPLE_BALLOTS, SAMPLE_BALLOTS.length + 1]) {
    const votes = sampleVotes(values).filter((vote) => vote === null || vote.ballot < ballot);
    for (const [first, second] of votes.flatMap((a) => votes.map((b) => [a, b] as const)))
      for (let length = 0; length <= acceptors; length++)
        yield {
          ballot,
          reports: Array.from({ length }, (_, index) => (index % 2 === 0 ? first : second)),
        };
  }
}
