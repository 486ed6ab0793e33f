/**
 * The two exceptions to rule S2 of spec/synod.md for a node that is leader and acceptor in one. Such
 * a node often keeps one replicated log for both roles, so its promise may report a substitute for
 * its highest vote. A substitute is not a vote, and never helps to choose a value. Fast Paxos and
 * registers allow no substitutes. substitute-reports.slow.test.ts model-checks both exceptions.
 */

import { type Guard, allows } from '../guard.js';
import { highestPromise, highestVoteBelow } from '../history.js';
import { type Ballot, type PromiseMessage, type Vote, sameVote, showVote } from '../types.js';
import { type PromiseContext, promiseReportsHighestVote } from './acceptor-rules.js';

/** The node promises ballot b, and reports the value v from ballot c. */
export interface SubstituteContext extends PromiseContext {
  readonly promise: PromiseMessage & { readonly vote: Vote };
  readonly proposals: readonly Vote[];
  /** The lowest ballot in which v is chosen, or Infinity. */
  readonly chosenIn: Ballot;
  /** The highest ballot that the node has led. */
  readonly ledBallot: Ballot;
  /** True if the node has decided v. */
  readonly hasDecided: boolean;
}

const reportsProposal: Guard<SubstituteContext> = {
  'report-was-proposed': {
    formula: 'accept(c, v) was sent',
    holds: ({ proposals, promise }) => proposals.some((vote) => sameVote(vote, promise.vote)),
    numbers: ({ promise }, names) => `${showVote(promise.vote, names)} was not proposed`,
  },
};

/**
 * A node may report a proposal above its own votes. The leader of c ruled out other values below c,
 * and the node has no vote between c and b.
 */
export const passesOnProposal: Guard<SubstituteContext> = {
  ...reportsProposal,
  'no-higher-vote-was-cast': promiseReportsHighestVote['no-higher-vote-was-cast']!,
  // Agreement does not need this condition. It lists the ways to learn of a proposal without voting
  // for it: to make it, to read it in a promise, to refuse it, and to be told the decision.
  'node-may-know-proposal': {
    formula: 'the node led c or a higher ballot, had promised above c, or decided v',
    holds: ({ history, promise: { vote }, ledBallot, hasDecided }) =>
      ledBallot >= vote.ballot || highestPromise(history) > vote.ballot || hasDecided,
    numbers: ({ promise }, names) => `the node cannot know ${showVote(promise.vote, names)}`,
  },
};

/**
 * A node may keep reporting a chosen value from ballot c after it has voted for that value again.
 * Every proposal from c upwards has the value v, so no report can outrank v with another value.
 */
export const keepsChosenVote: Guard<SubstituteContext> = {
  ...reportsProposal,
  'chosen-by-reported-ballot': {
    formula: 'v is chosen in c or a lower ballot',
    holds: ({ chosenIn, promise }) => chosenIn <= promise.vote.ballot,
    numbers: ({ promise }, names) => `${showVote(promise.vote, names)} is not chosen`,
  },
  // Agreement needs only the two conditions above. The others expose a node that fails to store votes.
  'highest-vote-has-value': {
    formula: "the node's highest vote below b is for v",
    holds: ({ history, promise }) =>
      highestVoteBelow(history, promise.ballot)?.value === promise.vote.value,
    numbers: ({ promise }, names) => `that vote is not for ${names.value(promise.vote.value)}`,
  },
  'node-may-know-choice': {
    formula: 'the node decided v, or led the ballot that chose v or a higher one',
    holds: ({ hasDecided, ledBallot, chosenIn }) => hasDecided || ledBallot >= chosenIn,
    numbers: ({ promise }, names) => `the node has not decided ${names.value(promise.vote.value)}`,
  },
};

/**
 * A promise that lists all votes may also list such proposals below its highest entry. A leader
 * reads only the highest entry, so the node's own votes do not restrict the others.
 */
export const listsOlderProposal: Guard<SubstituteContext> = {
  ...reportsProposal,
  'node-may-know-proposal': passesOnProposal['node-may-know-proposal']!,
};

/**
 * A node that reports v in a ballot in which it did not vote may mean that v is chosen. But a node
 * with one variable for the promised and the voted ballot sends the same report for its own vote.
 */
export const meansChosen: Guard<SubstituteContext> = {
  'node-may-know-choice': {
    ...keepsChosenVote['node-may-know-choice']!,
    holds: (context) =>
      !keepsChosenVote['highest-vote-has-value']!.holds(context) ||
      keepsChosenVote['node-may-know-choice']!.holds(context),
  },
};

export const allowsSubstitute = (context: SubstituteContext): boolean =>
  allows(passesOnProposal, context) || allows(keepsChosenVote, context);
