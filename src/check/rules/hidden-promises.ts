/**
 * Infers constraints from promises that are not logged. A proposal proves that some quorum promised
 * its ballot, and those promises forbid later votes in lower ballots.
 *
 * For each proposal the checker keeps a `Justification`: the acceptors that may have promised, and
 * the reports with which the leader could have adopted its value. Each later vote or recovered
 * state can only shrink these sets. A rule is violated once no quorum remains. Every new vote costs
 * one pass over the stored justifications. Proposals are treated independently; diagnosis/explain
 * searches for a whole run where that is not enough. Tested in src/check/hidden.slow.test.ts.
 */

import { type Guard, allows } from '../../../model/guard.js';
import {
  type Justification,
  type AdoptionCase,
  narrowByVote,
  hasJustification,
  withoutPromise,
} from '../../../model/justification.js';
import { type ProposalContext, adoptionCases } from '../../../model/leader.js';
import {
  acceptorsReportingBelow,
  highestRememberedBallot,
} from '../../../model/rules/known-values.js';
import type { RuleId } from '../../../model/rules/rules.js';
import { type Ballot, type Vote, NO_BALLOT, sameVote } from '../../../model/types.js';
import { type CheckerContext, type EventSite, isComplete, checkRule } from './context.js';
import { anyPhase2Event } from './prerequisites.js';
import type { TrackedJustification } from './state.js';

/**
 * The conditions under which unlogged promises justify a proposal, as separate checks, because each
 * condition is reported as its own rule.
 */
const JUSTIFICATION_RULES: readonly (readonly [
  ruleId: RuleId,
  guard: Guard<{
    readonly justification: Justification;
    readonly quorums: CheckerContext['state']['quorums'];
  }>,
])[] = Object.entries(hasJustification).map(([ruleId, conjunct]) => [
  ruleId as RuleId,
  { [ruleId]: conjunct },
]);

/**
 * Returns true if the checker infers unlogged promises from proposals. The inference needs the real
 * order of events: in a reconstructed order, a vote listed after a proposal may have preceded it.
 */
const infersHiddenPromises = (checker: CheckerContext): boolean =>
  checker.symbols.isInOrder && !isComplete(checker, 'promise');

/**
 * Checks and stores the promises that a proposal implies. Call it before recording the proposal.
 * `usableAcceptors` are the acceptors whose promises the leader may have used.
 */
export function inferHiddenPromises(
  checker: CheckerContext,
  vote: Vote,
  context: ProposalContext,
  usableAcceptors: number,
  site: EventSite,
): void {
  const { state, symbols } = checker;
  if (!infersHiddenPromises(checker) || !symbols.needsPhase1(vote.ballot)) return;
  // A repeated proposal adds a constraint only if it names a different set of promising acceptors
  // than its earlier copies.
  const addsConstraint = !state.justifications.some(
    (storedJustification) =>
      sameVote(storedJustification.vote, vote) &&
      (storedJustification.used & usableAcceptors) === storedJustification.used,
  );
  const justification = {
    vote,
    used: usableAcceptors,
    possiblePromisers: usableAcceptors,
    adoptionCases: isComplete(checker, 'accepted')
      ? adoptionsWithLoggedVotes(context)
      : adoptionsWithHiddenVotes(checker, vote, usableAcceptors),
    proposed: state.accepts.length,
  };
  if (
    addsConstraint &&
    checkJustification(
      checker,
      justification,
      state.tallies.length > 0 && !isComplete(checker, 'accepted'),
      site,
    )
  )
    state.justifications = [...state.justifications, justification];
}

/**
 * Returns the promise reports that could have led the leader to propose this value. If the leader
 * may remember a proposal of the value, no acceptor needs to have reported that proposal.
 */
function adoptionsWithLoggedVotes(context: ProposalContext): AdoptionCase[] {
  const cases = [...adoptionCases(context)];
  const highest = highestRememberedBallot(context);
  if (highest === NO_BALLOT) return cases;
  const reportedCase = cases.find((adoptionCase) => adoptionCase.highest === highest);
  const quiet = reportedCase?.quiet ?? acceptorsReportingBelow(context, highest);
  return [
    ...cases.filter((adoptionCase) => adoptionCase !== reportedCase),
    { highest, quiet, reporters: quiet },
  ];
}

/**
 * Returns the promise reports that could have led the leader to propose this value, for a trace
 * with unlogged votes. If all proposals are logged, the reports must match earlier proposals.
 * Otherwise any report is possible.
 */
function adoptionsWithHiddenVotes(
  checker: CheckerContext,
  { ballot, value }: Vote,
  usableAcceptors: number,
): AdoptionCase[] {
  const { state } = checker;
  if (!isComplete(checker, 'accept'))
    return [{ highest: ballot, quiet: usableAcceptors, reporters: usableAcceptors }];
  const hasNoVoteAbove = (acceptor: number, highestReportedBallot: Ballot): boolean =>
    state.acceptors[acceptor]!.history.votes.every(
      (vote) => vote.ballot <= highestReportedBallot || vote.ballot >= ballot,
    );
  const acceptorsWithNoVoteAbove = (highestReportedBallot: Ballot): number =>
    state.acceptors.reduce(
      (set, _, acceptor) =>
        hasNoVoteAbove(acceptor, highestReportedBallot) ? set | (1 << acceptor) : set,
      0,
    ) & usableAcceptors;
  return [
    0,
    ...state.accepts
      .filter((proposal) => proposal.value === value)
      .map((proposal) => proposal.ballot),
  ].map((highestReportedBallot) => ({
    highest: highestReportedBallot,
    quiet: acceptorsWithNoVoteAbove(highestReportedBallot),
    reporters: usableAcceptors,
  }));
}

/**
 * Uses a newly known vote to narrow down which unlogged promises can have justified the earlier
 * proposals. `isCastNow` is true if the vote was cast at this line and not earlier.
 */
export function narrowJustificationsByVote(
  checker: CheckerContext,
  acceptor: number,
  vote: Vote,
  isCastNow: boolean,
  site: EventSite,
): void {
  const proposalIndex = isComplete(checker, 'accept')
    ? checker.state.accepts.findIndex((proposal) => sameVote(proposal, vote))
    : -1;
  narrowJustifications(checker, site, (justification) =>
    narrowByVote(
      justification,
      acceptor,
      vote,
      isCastNow || proposalIndex >= justification.proposed,
    ),
  );
}

/**
 * Narrows down which unlogged promises can have justified the earlier proposals, after an acceptor
 * logs its highest promised ballot.
 */
export function narrowJustificationsByPromise(
  checker: CheckerContext,
  acceptor: number,
  promisedBallot: Ballot,
  site: EventSite,
): void {
  narrowJustifications(checker, site, (justification) =>
    justification.vote.ballot > promisedBallot
      ? withoutPromise(justification, acceptor)
      : justification,
  );
}

function narrowJustifications(
  checker: CheckerContext,
  site: EventSite,
  narrowJustification: (justification: TrackedJustification) => Justification,
): void {
  const { state } = checker;
  if (state.justifications.length === 0 || !infersHiddenPromises(checker)) return;
  state.justifications = state.justifications.flatMap((originalJustification) => {
    const narrowedJustification = {
      ...originalJustification,
      ...narrowJustification(originalJustification),
    };
    const isUnchanged =
      narrowedJustification.possiblePromisers === originalJustification.possiblePromisers &&
      narrowedJustification.adoptionCases.every(
        ({ quiet }, index) => quiet === originalJustification.adoptionCases[index]!.quiet,
      );
    return isUnchanged || checkJustification(checker, narrowedJustification, true, site)
      ? [isUnchanged ? originalJustification : narrowedJustification]
      : [];
  });
}

/**
 * Checks that some quorum of promises can still justify the proposal. Records a finding and returns
 * false if none can.
 */
function checkJustification(
  checker: CheckerContext,
  justification: Justification,
  isExercised: boolean,
  { at, line, got }: EventSite,
): boolean {
  const { state, symbols } = checker;
  const { vote } = justification;
  const context = { justification, quorums: state.quorums };
  for (const [ruleId, guard] of JUSTIFICATION_RULES) {
    checkRule(checker, {
      rule: ruleId,
      guard,
      context,
      isExercised,
      line,
      describeViolation: () => ({
        at,
        got: got(),
        expected:
          `a quorum that could have promised ballot ${symbols.names.ballot(vote.ballot)} ` +
          `before ${symbols.names.value(vote.value)} was proposed in that ballot`,
        because: [state.lineOf('accept', vote.ballot, vote.value)],
        needs: () => anyPhase2Event(checker),
      }),
    });
  }
  return allows(hasJustification, context);
}
