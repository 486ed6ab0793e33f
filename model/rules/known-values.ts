/**
 * The two exceptions to the phase 1 rules (S12 and S13 of spec/synod.md). Those rules consider only
 * the promises of the current ballot, but a leader may know from other ballots that its value is
 * safe. known-values.slow.test.ts model-checks both exceptions.
 */

import { lenientFastLeader } from '../fast.js';
import { type Guard, allows, without } from '../guard.js';
import {
  type Leader,
  type LeaderKnowledge,
  type ProposalContext,
  acceptorsThatPromised,
  exceptWhen,
  quorumOfPhase1,
} from '../leader.js';
import { type AcceptorSet, includesQuorum, quorumsIn, setOf } from '../quorum.js';
import { type Ballot, type Vote, NO_BALLOT, showVote } from '../types.js';
import { isProposalOf } from './acceptor-rules.js';

/** The leader is about to send accept(b, v), and remembers `earlier`, a proposal of ballot c. */
interface RememberedProposalContext extends ProposalContext {
  readonly earlier: Vote;
}

/** Returns the acceptors with a promise that reports no vote in this ballot or a higher one. */
export const acceptorsReportingBelow = ({ heard }: ProposalContext, ballot: Ballot): AcceptorSet =>
  setOf(
    heard.flatMap((promises, acceptor) =>
      promises.some(({ vote }) => (vote?.ballot ?? NO_BALLOT) < ballot) ? [acceptor] : [],
    ),
  );

/**
 * A leader may adopt a remembered proposal instead of the highest reported vote. The leader of c
 * ruled out other values below c, and the quorum rules out all values from c up to b. Who proposed
 * in c does not matter for agreement, and neither does a restart since then.
 */
export const repeatsEarlierProposal: Guard<RememberedProposalContext> = {
  'value-was-proposed': {
    formula: 'accept(c, v) was sent, or c let clients propose any value',
    holds: ({ earlier, value, known }) =>
      isProposalOf(earlier, { ballot: earlier.ballot, value }, known?.anyValue),
    numbers: ({ earlier, value }, names) =>
      `${showVote(earlier, names)} is no proposal of ${names.value(value)}`,
  },
  // Agreement does not need this condition, but a register does: an update of a later ballot's
  // value would be overwritten by that value.
  'ballot-is-earlier': {
    formula: 'c < b',
    holds: ({ earlier, ballot }) => earlier.ballot < ballot,
    numbers: ({ earlier, ballot }, names) =>
      `${names.ballot(earlier.ballot)} is not below ${names.ballot(ballot)}`,
  },
  // Agreement does not need this condition either. It exposes a leader that ignores reports, and
  // whose client happens to have sent the same value to a rival.
  'leader-may-know-proposal': {
    formula: 'the leader made the proposal, is an acceptor, or may have heard of it from one',
    holds: ({ earlier, known }) => {
      const access = known?.accessTo?.(earlier);
      return access === undefined || access.isOwn || access.isAcceptor || access.isHeld;
    },
    numbers: ({ earlier }, names) => `the leader cannot know ${showVote(earlier, names)}`,
  },
  // A vote in c itself is not enough, because a fast ballot has votes for several values.
  'reports-are-lower': {
    formula: 'a phase 1 quorum promised b, and reported only votes below c',
    holds: (context) =>
      includesQuorum(
        quorumsIn(context.quorums, context.ballot).phase1,
        acceptorsReportingBelow(context, context.earlier.ballot),
      ),
    numbers: ({ earlier }, names) =>
      `no quorum reported only votes below ballot ${names.ballot(earlier.ballot)}`,
  },
};

const namesEarlierProposal = /* @__PURE__ */ without(repeatsEarlierProposal, 'reports-are-lower');

/** Returns the highest ballot c that the leader could rely on, given suitable reports. */
export const highestRememberedBallot = (context: ProposalContext): Ballot =>
  (context.known?.proposals ?? []).reduceRight(
    (highest, earlier) =>
      earlier.ballot > highest && allows(namesEarlierProposal, { ...context, earlier })
        ? earlier.ballot
        : highest,
    NO_BALLOT,
  );

/**
 * A leader may propose a chosen value without any report. Only the first condition is needed for
 * agreement. The others tell this design from a leader that miscounts its promises, which also
 * proposes the chosen value whenever one of them reports it.
 */
export const repeatsChosenValue: Guard<ProposalContext> = {
  'value-is-chosen': {
    formula: 'v in chosen',
    holds: ({ known, value }) => known?.chosen.includes(value) === true,
    numbers: ({ value }, names) => `${names.value(value)} is not chosen`,
  },
  'leader-has-decided': {
    formula: 'the leader decided v',
    holds: ({ known, value }) => known?.decision?.value === value,
    numbers: ({ value }, names) => `the leader has not decided ${names.value(value)}`,
  },
  'phase-1-is-not-cut-short': {
    formula:
      'the leader saw the votes that chose v, or sent no prepare(b) for this slot, or an ' +
      'acceptor trimmed the slot, or a phase 1 quorum promised b',
    holds: (context) =>
      context.known?.decision?.hasSeenVotes === true ||
      !context.opened ||
      context.known?.isTrimmed === true ||
      quorumOfPhase1(acceptorsThatPromised(context), context.quorums),
    numbers: ({ ballot }, names) =>
      `the leader began phase 1 of ballot ${names.ballot(ballot)} and did not wait for a quorum`,
  },
};

export const NO_KNOWLEDGE: LeaderKnowledge = {
  proposals: [],
  tallies: [],
  chosen: [],
  isTrimmed: false,
};

/** Returns a leader that may use both exceptions. The model check passes weakened guards. */
export function usingKnownValues(
  leader: Leader,
  rememberedGuard = repeatsEarlierProposal,
  chosenGuard = repeatsChosenValue,
): Leader {
  const rememberingLeader = exceptWhen(leader, ['accept-takes-highest-vote'], (context) =>
    (context.known?.proposals ?? []).some((earlier) =>
      allows(rememberedGuard, { ...context, earlier }),
    ),
  );
  return exceptWhen(
    rememberingLeader,
    ['ballot-opened', 'accept-has-quorum', 'accept-takes-highest-vote'],
    (context) => allows(chosenGuard, context),
  );
}

/** The Fast Paxos leader that traces are checked against. */
export const informedFastLeader: Leader = /* @__PURE__ */ usingKnownValues(lenientFastLeader);
