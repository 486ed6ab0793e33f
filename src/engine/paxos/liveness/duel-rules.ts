/**
 * Checks that a protocol only compares ballots. The liveness checker renumbers ballots, which is
 * unsound for rules that depend on their numeric values.
 */
import type { AcceptorMachine, AcceptorState } from '../../../../model/acceptor.js';
import { EMPTY_HISTORY } from '../../../../model/history.js';
import type { Leader } from '../../../../model/leader.js';
import type { Synod } from '../../../../model/synod.js';
import { allows } from '../../../../model/guard.js';
import type { Ballot, PromiseMessage, Vote } from '../../../../model/types.js';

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
 * Acceptors must be identical, store only a promise and a vote, and only compare ballots.
 */
export function whyUnsupportedForLiveness({
  machines,
  leader,
  quorums,
  values,
}: Synod): string | undefined {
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
  if (
    !acceptorComparesOnly(machine as AcceptorMachine<AcceptorState>, values) ||
    !leaderComparesOnly(leader, quorums, values)
  )
    return 'its rules depend on ballot numbers, not only on their order';
  return undefined;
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

/**
 * Returns whether the leader only compares ballots. Tests that renumbering the ballots does not
 * change which values it may propose, for any number of promises that report any two earlier votes.
 */
function leaderComparesOnly(leader: Leader, quorums: Synod['quorums'], values: number): boolean {
  const ballot = SAMPLE_BALLOTS.at(-1)! + 1;
  const createPromise = (vote: Vote | null, promisedBallot: Ballot): PromiseMessage => ({
    kind: 'promise',
    ballot: promisedBallot,
    vote,
  });
  const mayAccept = (
    reports: readonly (Vote | null)[],
    promisedBallot: Ballot,
    value: number,
  ): boolean => {
    const promisesByAcceptor = Array.from({ length: quorums.acceptors }, (_, acceptor) =>
      leader.hears(
        {
          ...EMPTY_HISTORY,
          promises:
            acceptor < reports.length ? [createPromise(reports[acceptor]!, promisedBallot)] : [],
        },
        promisedBallot,
      ),
    );
    return allows(leader.mayAccept, {
      ballot: promisedBallot,
      value,
      opened: true,
      proposed: [],
      heard: promisesByAcceptor,
      quorums,
    });
  };
  return sampleReports(quorums.acceptors, values).every((reports) =>
    Array.from({ length: values }, (_, value) => value).every(
      (value) =>
        mayAccept(reports, ballot, value) ===
        mayAccept(reports.map(shiftVote), shiftBallot(ballot), value),
    ),
  );
}

/** Returns the votes that the first one, two or more acceptors report, for each pair of votes. */
function sampleReports(acceptors: number, values: number): (Vote | null)[][] {
  const votes = sampleVotes(values);
  return votes.flatMap((firstVote) =>
    votes.flatMap((secondVote) => {
      const reports = Array.from({ length: acceptors }, (_, acceptor) =>
        acceptor % 2 === 0 ? firstVote : secondVote,
      );
      return reports.map((_, last) => reports.slice(0, last + 1));
    }),
  );
}
