/** How fast ballots go wrong. Each needs a cluster of another size. */
import { isFinished } from '../draft.js';
import { fastAcceptor, fastLeader, fastPaxos, fastQuorums } from '../fast.js';
import { distinct } from '../learner.js';
import type { ProposalContext } from '../leader.js';
import { reportedVotes } from '../leader.js';
import { majorities } from '../quorum.js';
import type { Synod } from '../synod.js';
import type { Mutant } from './mutant.js';

export interface FastMutant extends Mutant {
  /** The smallest cluster that shows it, with two ballots and two values. */
  readonly acceptors: number;
  /** What takes the place of the reference, where clients have so many values. */
  readonly parts: (acceptors: number, values: number) => Parameters<typeof fastPaxos>[3];
}

/** After a fast ballot without a winner any of its values will do, but where one can have been chosen. */
function takesAnyReported(values: number): Partial<Synod> {
  const leader = fastLeader(values);
  const adoption = leader.mayAccept['accept-takes-highest-vote']!;
  const holds = (context: ProposalContext): boolean => {
    const reported = distinct(reportedVotes(context.heard.flat()).map(({ value }) => value));
    return reported.length > 1 ? reported.includes(context.value) : adoption.holds(context);
  };
  return {
    leader: {
      ...leader,
      mayAccept: { ...leader.mayAccept, 'accept-takes-highest-vote': { ...adoption, holds } },
    },
  };
}

const F = (
  id: string,
  role: Mutant['role'],
  title: string,
  rule: string,
  acceptors: number,
  parts: FastMutant['parts'],
): FastMutant => ({ id, role, title, breaks: 'agreement', rule, acceptors, parts });

const ALL: readonly FastMutant[] = [
  F(
    'F1',
    'quorum',
    'a majority is enough in a fast ballot, too',
    'quorums-intersect',
    3,
    (acceptors) => ({ fast: { ballots: [1], sets: majorities(acceptors).phase2 } }),
  ),
  F(
    'F2',
    'leader',
    'takes any value of a fast ballot, though one of them can have been chosen',
    'accept-takes-highest-vote',
    4,
    (acceptors, values) => ({
      fast: { ballots: [1], sets: fastQuorums(acceptors) },
      ...takesAnyReported(values),
    }),
  ),
  F(
    'F3',
    'acceptor',
    'votes again in a fast ballot',
    'one-vote-per-ballot',
    3,
    (acceptors, values) => {
      const machine = fastAcceptor(values, true);
      return { machines: Array.from({ length: acceptors }, () => machine) };
    },
  ),
];

export const FAST_MUTANTS: readonly FastMutant[] = ALL.filter(isFinished);

export const BALLOTS_OF_FAST_MUTANTS = 2;

/** Fast ballots with the mutant's decision in place of the reference's. */
export const fastWith = (
  mutant: FastMutant,
  acceptors: number,
  ballots: number,
  values: number,
  parts: Partial<Synod> = {},
): Synod => fastPaxos(acceptors, ballots, values, { ...parts, ...mutant.parts(acceptors, values) });
