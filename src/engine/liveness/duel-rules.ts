/** Which rules a duel can have: such as only compare ballots. A rule that knows a ballot by its number does something else when ballots are numbered anew. */
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import { EMPTY_HISTORY } from '../../../model/history.js';
import type { Leader } from '../../../model/leader.js';
import type { Synod } from '../../../model/synod.js';
import { allows } from '../../../model/guard.js';
import type { Ballot, PromiseMessage, Vote } from '../../../model/words.js';

/** Numbers of the same order, none of them as before. */
const moved = (ballot: Ballot): Ballot => (ballot === 0 ? 0 : 3 * ballot + 4);

const BALLOTS = [1, 2, 3];
const votes = (values: number): (Vote | null)[] => [
  null,
  ...BALLOTS.flatMap((ballot) => Array.from({ length: values }, (_, value) => ({ ballot, value }))),
];
const movedVote = <V extends { readonly ballot: Ballot }>(vote: V | null): V | null =>
  vote && { ...vote, ballot: moved(vote.ballot) };
const text = (value: unknown): string => JSON.stringify(value);

/** Why these rules cannot be used; undefined if they can: they remember a promise and a vote, all acceptors are alike, and ballots are only compared. */
export function notForDuels({ machines, leader, quorums, values }: Synod): string | undefined {
  const machine = machines[0]!;
  if (machines.some((other) => other !== machine)) return 'its acceptors are not alike';
  if (
    machine.act !== undefined ||
    Object.keys(machine.initial as object)
      .sort()
      .join() !== 'promised,vote'
  )
    return 'its acceptors remember more than a promise and a vote';
  if (
    leader.hearsNacks === true ||
    !comparesOnly(machine as AcceptorMachine<AcceptorState>, values) ||
    !leaderComparesOnly(leader, quorums, values)
  )
    return 'its rules do more with ballots than compare them';
  return undefined;
}

/** Every step from every state of three ballots is the same among other numbers of the same order. */
function comparesOnly(machine: AcceptorMachine<AcceptorState>, values: number): boolean {
  const movedState = ({ promised, vote }: AcceptorState): AcceptorState => ({
    promised: moved(promised),
    vote: movedVote(vote),
  });
  const states = [0, ...BALLOTS].flatMap((promised) =>
    votes(values).map((vote): AcceptorState => ({ promised, vote })),
  );
  return states.every((state) => {
    const steps = (from: AcceptorState, ballot: Ballot) => [
      machine.prepare(from, ballot),
      ...Array.from({ length: values }, (_, value) => machine.accept(from, ballot, value)),
      { state: machine.restart(from), replies: [] },
    ];
    return BALLOTS.every((ballot) => {
      const expected = steps(state, ballot).map((step) => ({
        state: movedState(step.state),
        replies: step.replies.map((reply) => ({
          ...reply,
          ballot: moved(reply.ballot),
          ...(reply.kind === 'promise' && { vote: movedVote(reply.vote) }),
        })),
      }));
      return text(steps(movedState(state), moved(ballot))) === text(expected);
    });
  });
}

/** Two promises in the highest ballot, with any reports below it. */
function leaderComparesOnly(leader: Leader, quorums: Synod['quorums'], values: number): boolean {
  const ballot = BALLOTS.at(-1)! + 1;
  const promise = (vote: Vote | null, of: Ballot): PromiseMessage => ({
    kind: 'promise',
    ballot: of,
    vote,
  });
  const mayAccept = (reports: readonly (Vote | null)[], of: Ballot, value: number): boolean => {
    const heard = Array.from({ length: quorums.acceptors }, (_, acceptor) =>
      leader.hears(
        { ...EMPTY_HISTORY, promises: [promise(reports[acceptor % reports.length]!, of)] },
        of,
      ),
    );
    return allows(leader.mayAccept, {
      ballot: of,
      value,
      opened: true,
      proposed: [],
      heard,
      quorums,
    });
  };
  return votes(values).every((one) =>
    votes(values).every((other) =>
      Array.from({ length: values }, (_, value) => value).every(
        (value) =>
          mayAccept([one, other], ballot, value) ===
          mayAccept([movedVote(one), movedVote(other)], moved(ballot), value),
      ),
    ),
  );
}
