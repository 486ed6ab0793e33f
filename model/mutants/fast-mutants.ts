/** Fast Paxos mutants. The smallest cluster that exposes the bug differs from mutant to mutant. */

import { isFinished } from '../draft.js';
import { fastAcceptor, fastLeader, fastPaxos, fastQuorums } from '../fast.js';
import { type ProposalContext, reportedVotes } from '../leader.js';
import { distinct } from '../learner.js';
import { majorities } from '../quorum.js';
import type { Synod } from '../synod.js';
import type { Mutant } from './mutant.js';

export interface FastMutant extends Mutant {
  /** The smallest number of acceptors that exposes the bug, with two ballots and two values. */
  readonly acceptors: number;
  /**
   * Returns the buggy components (such as the leader or quorums) that replace the correct ones,
   * given the numbers of acceptors and client values.
   */
  readonly parts: (acceptors: number, values: number) => Parameters<typeof fastPaxos>[3];
}

/**
 * Mutant F2: after a collision in a fast ballot, the leader adopts any reported value, even if
 * another value may have been chosen.
 */
function takesAnyReported(values: number): Partial<Synod> {
  const leader = fastLeader(values);
  const adoption = leader.mayAccept['accept-takes-highest-vote']!;
  const holds = (context: ProposalContext): boolean => {
    const reportedValues = distinct(reportedVotes(context.heard.flat()).map(({ value }) => value));
    return reportedValues.length > 1
      ? reportedValues.includes(context.value)
      : adoption.holds(context);
  };
  return {
    leader: {
      ...leader,
      mayAccept: { ...leader.mayAccept, 'accept-takes-highest-vote': { ...adoption, holds } },
    },
  };
}

const fastMutant = (
  id: string,
  role: Mutant['role'],
  title: string,
  rule: string,
  acceptors: number,
  parts: FastMutant['parts'],
): FastMutant => ({ id, role, title, breaks: 'agreement', rule, acceptors, parts });

const ALL_WITH_DRAFTS: readonly FastMutant[] = [
  fastMutant(
    'F1',
    'quorum',
    'a simple majority is used as the quorum of a fast ballot',
    'quorums-intersect',
    3,
    (acceptors) => ({ fast: { ballots: [1], sets: majorities(acceptors).phase2 } }),
  ),
  fastMutant(
    'F2',
    'leader',
    'the leader adopts any value from a fast ballot, even if another may have been chosen',
    'accept-takes-highest-vote',
    4,
    (acceptors, values) => ({
      fast: { ballots: [1], sets: fastQuorums(acceptors) },
      ...takesAnyReported(values),
    }),
  ),
  fastMutant(
    'F3',
    'acceptor',
    'the acceptor votes for a second value in a fast ballot',
    'one-vote-per-ballot',
    3,
    (acceptors, values) => {
      const machine = fastAcceptor(values, true);
      return { machines: Array.from({ length: acceptors }, () => machine) };
    },
  ),
];

export const FAST_MUTANTS: readonly FastMutant[] = ALL_WITH_DRAFTS.filter(isFinished);

export const BALLOTS_OF_FAST_MUTANTS = 2;

/** Creates a Fast Paxos model that contains the mutant's bug. */
export const fastWith = (
  mutant: FastMutant,
  acceptors: number,
  ballots: number,
  values: number,
  parts: Partial<Synod> = {},
): Synod => fastPaxos(acceptors, ballots, values, { ...parts, ...mutant.parts(acceptors, values) });
