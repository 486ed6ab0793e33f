/**
 * Generates the model for spin with every variable of Paxos.tla, one byte each, and without
 * symmetry.
 */
import { range } from '../../../../model/util/lists.js';
import type { Workload } from './workloads.js';

/**
 * Encodes a promise as 1 + 4 * reported ballot + reported value. Ballots and values are stored from
 * 1, with 0 for none.
 */
const encodePromise = (ballot: string | number, value: string | number): string =>
  `1 + ${ballot} * 4 + ${value}`;

/**
 * Generates the condition under which `value` is safe to propose: a quorum's promises either report
 * no vote, or their highest reported vote is for `value`.
 */
function showsSafe({ acceptors }: Workload, ballot: number, value: number): string {
  const cells = range(0, acceptors - 1).map((acceptor) => `promises[${acceptor}].by[${ballot}]`);
  const majority = (terms: readonly string[]): string =>
    `2 * (${terms.join(' + ')}) > ${acceptors}`;
  const noVote = majority(cells.map((cell) => `(${cell} == 1)`));
  const highestVoteCondition = (otherBallot: number): string => {
    const notAbove = majority(
      cells.map((cell) => `(${cell} != 0 && ${cell} < ${1 + (otherBallot + 1) * 4})`),
    );
    return `((${cells.map((cell) => `${cell} == ${encodePromise(otherBallot, value)}`).join(' || ')}) && ${notAbove})`;
  };
  return `(${[noVote, ...range(1, ballot).map(highestVoteCondition)].join(' || ')})`;
}

/** Generates the condition that no other ballot has a majority for a different value. */
function agreement({ acceptors, ballots, values }: Workload, ballot: number): string {
  const chosen = (otherBallot: number, value: number): string =>
    `2 * (${range(0, acceptors - 1)
      .map((acceptor) => `(votes[${acceptor}].by[${otherBallot}] == ${value})`)
      .join(' + ')}) > ${acceptors}`;
  const valueIds = range(1, values);
  const otherBallots = range(0, ballots - 1).filter((otherBallot) => otherBallot !== ballot);
  const noConflictTerms = valueIds.flatMap((value) =>
    otherBallots.flatMap((otherBallot) =>
      valueIds
        .filter((otherValue) => otherValue !== value)
        .map((otherValue) => `!(${chosen(ballot, value)} && ${chosen(otherBallot, otherValue)})`),
    ),
  );
  return noConflictTerms.length === 0 ? 'true' : noConflictTerms.join(' && ');
}

function ballotActions(bounds: Workload, ballot: number): string[] {
  const promise = (acceptor: number): string =>
    `prepares[${ballot}] && promised[${acceptor}] < ${ballot + 1} -> ` +
    `promised[${acceptor}] = ${ballot + 1}; promises[${acceptor}].by[${ballot}] = ` +
    encodePromise(`votedIn[${acceptor}]`, `votedFor[${acceptor}]`);
  const vote = (acceptor: number): string =>
    `accepts[${ballot}] && !votes[${acceptor}].by[${ballot}] && promised[${acceptor}] <= ` +
    `${ballot + 1} -> promised[${acceptor}] = ${ballot + 1}; votedIn[${acceptor}] = ` +
    `${ballot + 1}; votedFor[${acceptor}] = accepts[${ballot}]; ` +
    `votes[${acceptor}].by[${ballot}] = accepts[${ballot}]; ` +
    `assert(${agreement(bounds, ballot)})`;
  return [
    `!prepares[${ballot}] -> prepares[${ballot}] = 1`,
    ...range(0, bounds.acceptors - 1).flatMap((acceptor) => [promise(acceptor), vote(acceptor)]),
    ...range(1, bounds.values).map(
      (value) =>
        `!accepts[${ballot}] && prepares[${ballot}] && ` +
        `${showsSafe(bounds, ballot, value)} -> accepts[${ballot}] = ` +
        `${value}`,
    ),
  ];
}

export function generateFaithfulSpinModel(bounds: Workload): string {
  const { acceptors, ballots } = bounds;
  const options = range(0, ballots - 1).flatMap((ballot) => ballotActions(bounds, ballot));
  return `typedef PerBallot { byte by[${ballots}] };
byte promised[${acceptors}], votedIn[${acceptors}], votedFor[${acceptors}], prepares[${ballots}], accepts[${ballots}];
PerBallot promises[${acceptors}], votes[${acceptors}];
active proctype cluster() {
end: do
${options.map((option) => `  :: d_step { ${option} }`).join('\n')}
  od
}
`;
}
