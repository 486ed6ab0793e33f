/**
 * Checks whether a proposal can be valid when the trace omits the promises that its leader
 * received. Some phase 1 quorum must have promised the ballot. This module tracks the acceptors
 * that could have done so, and removes an acceptor when a logged event rules out its promise. The
 * proposal is invalid once the remaining acceptors contain no quorum.
 */

import { type Guard, allows } from './guard.js';
import { type AcceptorSet, type Quorums, formatAcceptors, includesQuorum } from './quorum.js';
import type { Ballot, Vote } from './types.js';

/**
 * One combination of phase 1 reports that would allow the leader to propose value v: no reported
 * vote is in a ballot above `highest`, and some acceptor reported a vote for v in ballot `highest`.
 * A `highest` of 0 means that no vote was reported.
 */
export interface AdoptionCase {
  readonly highest: Ballot;
  /** The acceptors whose promise may have reported no vote in a ballot above `highest`. */
  readonly quiet: AcceptorSet;
  /**
   * The acceptors whose promise may have reported a vote for the proposed value in ballot
   * `highest`.
   */
  readonly reporters: AcceptorSet;
}

export interface Justification {
  /** The proposed ballot and value. */
  readonly vote: Vote;
  /** The acceptors that may have promised the ballot before the proposal. */
  readonly possiblePromisers: AcceptorSet;
  readonly adoptionCases: readonly AdoptionCase[];
}

/** Records that the acceptor did not promise the ballot before the proposal. */
export function withoutPromise(justification: Justification, acceptor: number): Justification {
  const otherAcceptors = ~(1 << acceptor);
  return {
    ...justification,
    possiblePromisers: justification.possiblePromisers & otherAcceptors,
    adoptionCases: justification.adoptionCases.map((adoptionCase) => ({
      ...adoptionCase,
      quiet: adoptionCase.quiet & otherAcceptors,
    })),
  };
}

/**
 * Records a vote that the acceptor cast before it could have promised the proposal's ballot. If the
 * vote is in a lower ballot than the proposal, the acceptor's promise must report that vote or a
 * higher one.
 */
export function withVote(
  justification: Justification,
  acceptor: number,
  { ballot }: Vote,
): Justification {
  if (ballot >= justification.vote.ballot) return justification;
  return {
    ...justification,
    adoptionCases: justification.adoptionCases.map((adoptionCase) =>
      ballot <= adoptionCase.highest
        ? adoptionCase
        : { ...adoptionCase, quiet: adoptionCase.quiet & ~(1 << acceptor) },
    ),
  };
}

/**
 * Updates the set of acceptors that could have supported a proposal, given that one acceptor cast a
 * vote before or after that proposal.
 */
export const narrowByVote = (
  justification: Justification,
  acceptor: number,
  vote: Vote,
  isAfterProposal: boolean,
): Justification =>
  isAfterProposal && vote.ballot < justification.vote.ballot
    ? withoutPromise(justification, acceptor)
    : withVote(justification, acceptor, vote);

/**
 * Returns true if some phase 1 quorum could still have allowed the proposal, assuming that all
 * `voters` cast the given vote.
 */
export const isJustifiedAfterVotes = (
  justification: Justification,
  voters: readonly number[],
  vote: Vote,
  isAfterProposal: boolean,
  quorums: Quorums,
): boolean =>
  allows(hasJustification, {
    justification: voters.reduce(
      (narrowedJustification, acceptor) =>
        narrowByVote(narrowedJustification, acceptor, vote, isAfterProposal),
      justification,
    ),
    quorums,
  });

const isFeasible = ({ quiet, reporters }: AdoptionCase, { phase1 }: Quorums): boolean =>
  includesQuorum(phase1, quiet) && (quiet & reporters) !== 0;

export const hasJustification: Guard<{
  readonly justification: Justification;
  readonly quorums: Quorums;
}> = {
  'accept-has-quorum': {
    formula:
      'a phase 1 quorum could have promised b before accept(b, v); its members ' +
      'cast no vote below b afterwards and do not forget the promise',
    holds: ({ justification, quorums }) =>
      includesQuorum(quorums.phase1, justification.possiblePromisers),
    numbers: ({ justification: { vote, possiblePromisers } }, names) =>
      `only ${formatAcceptors(possiblePromisers, names)} could have ` +
      `promised ballot ${names.ballot(vote.ballot)} before ` +
      `${names.value(vote.value)} was proposed in that ballot`,
  },
  'accept-takes-highest-vote': {
    formula:
      'for some phase 1 quorum that could have promised b: its highest reported ' +
      'vote could be for v, or it could have reported no vote',
    holds: ({ justification, quorums }) =>
      !includesQuorum(quorums.phase1, justification.possiblePromisers) ||
      justification.adoptionCases.some((adoptionCase) => isFeasible(adoptionCase, quorums)),
    numbers: ({ justification: { vote, adoptionCases } }, names) =>
      adoptionCases
        .map(
          ({ highest, quiet }) =>
            `only ${formatAcceptors(quiet, names)} could have reported ` +
            `${highest === 0 ? 'no vote' : `no vote above ballot ${names.ballot(highest)}`} when ` +
            `${names.value(vote.value)} was proposed in ballot ${names.ballot(vote.ballot)}`,
        )
        .join('; '),
  },
};
