/**
 * Infers constraints from promises that are not logged. A proposal proves that some quorum promised
 * its ballot, and those promises forbid later votes in lower ballots.
 *
 * For each proposal the checker keeps a `Foundation`: the acceptors that may have promised, and the
 * reports with which the leader could have adopted its value. Each later vote or recovered state
 * can only shrink these sets. A rule is violated once no quorum remains. Every new vote costs one
 * pass over the stored foundations. Proposals are treated independently; diagnosis/explain searches
 * for a whole run where that is not enough. Tested in src/check/hidden.slow.test.ts.
 */
import type { Justification, AdoptionCase } from '../../../model/justification.js';
import { narrowByVote, hasJustification, withoutPromise } from '../../../model/justification.js';
import type { Guard } from '../../../model/guard.js';
import { allows } from '../../../model/guard.js';
import type { ProposalContext } from '../../../model/leader.js';
import { adoptionCases } from '../../../model/leader.js';
import type { Ballot, Vote } from '../../../model/types.js';
import { sameVote } from '../../../model/types.js';
import type { CheckerContext, EventSite } from './context.js';
import { isComplete, checkRule } from './context.js';
import type { TrackedFoundation } from './state.js';
import { anyPhase2Event } from './prerequisites.js';

/**
 * The conjuncts of `hasJustification` as separate guards, because each one is reported as its own
 * rule.
 */
const FOUNDATION_RULES: readonly (readonly [
  ruleId: string,
  guard: Guard<{
    readonly foundation: Justification;
    readonly quorums: CheckerContext['state']['quorums'];
  }>,
])[] = Object.entries(hasJustification).map(([ruleId, conjunct]) => [
  ruleId,
  { [ruleId]: conjunct },
]);

/**
 * Returns true if hidden promises are inferred. That needs the real order: in a reconstructed
 * order, a vote listed after a proposal may have preceded it.
 */
const infersHiddenPromises = (checker: CheckerContext): boolean =>
  checker.compiled.isInOrder && !isComplete(checker, 'promise');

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
  const { state, compiled } = checker;
  if (!infersHiddenPromises(checker) || !compiled.needsPhase1(vote.ballot)) return;
  // A repeated proposal adds a constraint only if it names other acceptors than before.
  const addsConstraint = !state.foundations.some(
    (existing) =>
      sameVote(existing.vote, vote) && (existing.used & usableAcceptors) === existing.used,
  );
  const foundation = {
    vote,
    used: usableAcceptors,
    possiblePromisers: usableAcceptors,
    adoptionCases: isComplete(checker, 'accepted')
      ? [...adoptionCases(context)]
      : adoptionsWithHiddenVotes(checker, vote, usableAcceptors),
    proposed: state.accepts.length,
  };
  if (
    addsConstraint &&
    checkFoundation(
      checker,
      foundation,
      state.tallies.length > 0 && !isComplete(checker, 'accepted'),
      site,
    )
  )
    state.foundations = [...state.foundations, foundation];
}

/**
 * Returns the ways to adopt the value when votes may be unlogged: any report that the earlier
 * proposals allow, or any report at all if proposals may be unlogged too.
 */
function adoptionsWithHiddenVotes(
  checker: CheckerContext,
  { ballot, value }: Vote,
  usableAcceptors: number,
): AdoptionCase[] {
  const { state } = checker;
  if (!isComplete(checker, 'accept'))
    return [{ highest: ballot, quiet: usableAcceptors, reporters: usableAcceptors }];
  const hasNoVoteAbove = (acceptor: number, highest: Ballot): boolean =>
    state.acceptors[acceptor]!.history.votes.every(
      (vote) => vote.ballot <= highest || vote.ballot >= ballot,
    );
  const acceptorsWithNoVoteAbove = (highest: Ballot): number =>
    state.acceptors.reduce(
      (set, _, acceptor) => (hasNoVoteAbove(acceptor, highest) ? set | (1 << acceptor) : set),
      0,
    ) & usableAcceptors;
  return [
    0,
    ...state.accepts
      .filter((proposal) => proposal.value === value)
      .map((proposal) => proposal.ballot),
  ].map((highest) => ({
    highest,
    quiet: acceptorsWithNoVoteAbove(highest),
    reporters: usableAcceptors,
  }));
}

/**
 * Narrows the stored foundations by a newly known vote. `isCastNow` is true if the vote was cast at
 * this line and not earlier.
 */
export function narrowFoundationsByVote(
  checker: CheckerContext,
  acceptor: number,
  vote: Vote,
  isCastNow: boolean,
  site: EventSite,
): void {
  const proposalIndex = isComplete(checker, 'accept')
    ? checker.state.accepts.findIndex((proposal) => sameVote(proposal, vote))
    : -1;
  narrowFoundations(checker, site, (foundation) =>
    narrowByVote(foundation, acceptor, vote, isCastNow || proposalIndex >= foundation.proposed),
  );
}

/** Narrows the stored foundations after an acceptor logs `promised` as its highest promise. */
export function narrowFoundationsByPromise(
  checker: CheckerContext,
  acceptor: number,
  promised: Ballot,
  site: EventSite,
): void {
  narrowFoundations(checker, site, (foundation) =>
    foundation.vote.ballot > promised ? withoutPromise(foundation, acceptor) : foundation,
  );
}

function narrowFoundations(
  checker: CheckerContext,
  site: EventSite,
  change: (foundation: TrackedFoundation) => Justification,
): void {
  const { state } = checker;
  if (state.foundations.length === 0 || !infersHiddenPromises(checker)) return;
  state.foundations = state.foundations.flatMap((original) => {
    const narrowed = { ...original, ...change(original) };
    const isUnchanged =
      narrowed.possiblePromisers === original.possiblePromisers &&
      narrowed.adoptionCases.every(
        ({ quiet }, index) => quiet === original.adoptionCases[index]!.quiet,
      );
    return isUnchanged || checkFoundation(checker, narrowed, true, site)
      ? [isUnchanged ? original : narrowed]
      : [];
  });
}

/**
 * Checks that some quorum of promises can still justify the proposal. Records a finding and returns
 * false if none can.
 */
function checkFoundation(
  checker: CheckerContext,
  foundation: Justification,
  isExercised: boolean,
  { at, line, got }: EventSite,
): boolean {
  const { state, compiled } = checker;
  const { vote } = foundation;
  const context = { foundation, quorums: state.quorums };
  for (const [ruleId, guard] of FOUNDATION_RULES) {
    checkRule(checker, ruleId, guard, context, isExercised, line, () => ({
      at,
      got: got(),
      expected:
        `that a quorum can have promised ballot ${compiled.names.ballot(vote.ballot)} ` +
        `before ${compiled.names.value(vote.value)} was proposed in it`,
      because: [state.lineOf('accept', vote.ballot, vote.value)],
      needs: () => anyPhase2Event(checker),
    }));
  }
  return allows(hasJustification, context);
}
