/**
 * Enumerates the ways to meet an obligation, using existing steps or assuming further hidden ones.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { membersOf, setOf, sizeOf } from '../../../../model/quorum.js';
import type { Ballot, Value } from '../../../../model/types.js';
import type { GapCapacities } from './ballots.js';
import { newBallotsForValue } from './ballots.js';
import type { LoggedPromise } from './facts.js';
import type { ConflictSet } from './partial-order.js';
import type { ProposalObligation, Obligation, CandidateRun } from './candidate-run.js';
import { conflictWith } from './candidate-run.js';

/**
 * Applies one way to meet an obligation, as the decision with this number. Returns null on success,
 * or else the conflicting decisions.
 */
export type Choice = (decision: number) => ConflictSet | null;

/** Relaxes the leader rules, to find out which rule makes a trace unexplainable. */
export interface Leniency {
  /** Proposals need no promises. */
  readonly ignoresPromises?: boolean;
  /** Any quorum of promises allows any value. */
  readonly allowsAnyValue?: boolean;
}

export interface ChoiceOptions extends Leniency {
  /** How many unmentioned ballots may be assumed in each gap. */
  readonly gapCapacities: GapCapacities;
}

/**
 * Yields all choices for an obligation, likeliest first. Adds the decisions that rule out other
 * choices to `conflicts`.
 */
export function* choicesFor(
  steps: CandidateRun,
  obligation: Obligation,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  switch (obligation.kind) {
    case 'cast':
      yield (decision) =>
        steps.cast(
          obligation.acceptor,
          obligation.vote,
          steps.eventSteps[obligation.vote.firstMentionIndex]!,
          decision,
        );
      yield (decision) =>
        steps.castBefore(obligation.acceptor, obligation.vote, obligation.crashIndex, decision);
      break;
    case 'decide':
      yield* decisionChoices(steps, obligation, options, conflicts);
      break;
    case 'found':
      if (options.ignoresPromises === true) yield () => null;
      else
        for (const isNewVote of [false, true])
          for (const highest of reportableBallots(steps, obligation, options, conflicts))
            yield* justificationChoices(steps, obligation, highest, isNewVote, options, conflicts);
      break;
  }
}

/** Runs the action and undoes it. Returns null if it succeeded, or else its conflict set. */
function probe(steps: CandidateRun, action: () => ConflictSet | null): ConflictSet | null {
  const mark = steps.mark();
  const failure = action();
  steps.undo(mark);
  return failure;
}

/** The decision number used for an action that is only probed. */
const PROBE_DECISION = Infinity;

/** Adds the conflicting decisions to `conflicts`, except the probe itself. */
function addConflicts(conflicts: Set<number>, reasons: ConflictSet): void {
  for (const reason of reasons) if (reason !== PROBE_DECISION) conflicts.add(reason);
}

/** Returns the ballots that have or may have this value, whether or not a vote in them is known. */
function ballotsForValue(
  { values, facts }: CandidateRun,
  value: Value,
  { gapCapacities }: ChoiceOptions,
  conflicts: Set<number>,
): Ballot[] {
  const ballots = [...values].flatMap(([ballot, assignment]) => {
    // Which new ballots are possible depends on the ballots already assumed.
    if (assignment.value !== value || !Number.isInteger(ballot))
      addConflicts(conflicts, conflictWith(assignment.decision));
    return assignment.value === value ? [ballot] : [];
  });
  const { ballots: ballotCount } = facts.compiled;
  const unassignedBallots = facts.hides.proposals
    ? [
        ...Array.from({ length: ballotCount }, (_, index) => index + 1).filter(
          (ballot) => !values.has(ballot),
        ),
        ...newBallotsForValue(value, gapCapacities, values),
      ]
    : [];
  return [...ballots.sort((a, b) => b - a), ...unassignedBallots];
}

/**
 * Yields the ballots and quorums that may have chosen a decided value. Ballots that chose it for
 * another decision come first, then the highest.
 */
function* decisionChoices(
  steps: CandidateRun,
  obligation: Extract<Obligation, { kind: 'decide' }>,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  const { at, value, loggedBallot, counted } = obligation;
  const { quorums } = steps.facts.compiled;
  const chosenBallots = steps.chosen
    .filter((vote) => vote.value === value)
    .map(({ ballot }) => ballot);
  const candidateBallots =
    loggedBallot === undefined
      ? new Set([...chosenBallots, ...ballotsForValue(steps, value, options, conflicts)])
      : [loggedBallot];
  for (const ballot of candidateBallots) {
    const vote = { ballot, value };
    const voteConflicts = steps.facts.acceptors.map((_, acceptor) =>
      probe(steps, () => requireVoteBefore(steps, acceptor, vote, at, PROBE_DECISION)),
    );
    const eligibleAcceptors = setOf(
      voteConflicts.flatMap((reasons, acceptor) => (reasons === null ? [acceptor] : [])),
    );
    for (const reasons of voteConflicts) if (reasons !== null) addConflicts(conflicts, reasons);
    const countMissingVotes = (set: AcceptorSet): number =>
      membersOf(set).filter((acceptor) => !steps.votes[acceptor]!.has(ballot)).length;
    const candidateQuorums = (counted === undefined ? quorums.phase2 : [counted])
      .filter((set) => (set & eligibleAcceptors) === set)
      .sort((a, b) => countMissingVotes(a) - countMissingVotes(b));
    for (const set of candidateQuorums) {
      yield (decision) => {
        for (const acceptor of membersOf(set)) {
          const failure = requireVoteBefore(steps, acceptor, vote, at, decision);
          if (failure !== null) return failure;
        }
        // Recording the choice is valid only under the full leader rules.
        return options.ignoresPromises === true || options.allowsAnyValue === true
          ? null
          : steps.choose(vote, decision);
      };
    }
  }
}

/**
 * Requires the acceptor's vote before the given line. If votes are complete, only a vote that the
 * trace mentions counts.
 */
function requireVoteBefore(
  steps: CandidateRun,
  acceptor: number,
  vote: { readonly ballot: Ballot; readonly value: Value },
  eventIndex: number,
  decision: number,
): ConflictSet | null {
  const line = steps.eventSteps[eventIndex]!;
  if (!steps.facts.hides.votes) {
    const loggedVote = steps.facts.acceptors[acceptor]!.votes.get(vote.ballot);
    return loggedVote?.value === vote.value
      ? steps.order.requireBefore(steps.eventSteps[loggedVote.firstMentionIndex]!, line, decision)
      : new Set();
  }
  return (
    steps.assumeVote(acceptor, vote, decision) ??
    steps.order.requireBefore(steps.votes[acceptor]!.get(vote.ballot)!.step, line, decision)
  );
}

/**
 * Returns the ballots that the highest reported vote may have, with 0 for no report. Ballots with
 * known votes come first, because they need no new assumption.
 */
function reportableBallots(
  steps: CandidateRun,
  obligation: ProposalObligation,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Ballot[] {
  if (options.allowsAnyValue === true) return [Infinity];
  const ballots = ballotsForValue(steps, obligation.value, options, conflicts);
  const votedBallots = new Set(
    ballots.filter(
      (ballot) => ballot < obligation.ballot && steps.votes.some((votes) => votes.has(ballot)),
    ),
  );
  return [
    ...votedBallots,
    0,
    ...ballots.filter(
      (ballot) =>
        !votedBallots.has(ballot) &&
        (ballot !== obligation.ballot || steps.proposals.get(ballot) !== obligation.step),
    ),
  ];
}

/** A promise that the leader received from one acceptor. `logged` is null if it is hidden. */
interface ReceivedPromise {
  readonly acceptor: number;
  readonly logged: LoggedPromise | null;
}

const reportedBallotOf = ({ vote }: LoggedPromise): Ballot => vote?.ballot ?? 0;

/**
 * Yields the quorums of promises that justify a proposal with the given highest report. With
 * `isNewVote`, the reported vote is not yet known and must be assumed.
 */
function* justificationChoices(
  steps: CandidateRun,
  obligation: ProposalObligation,
  highest: Ballot,
  isNewVote: boolean,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  const needsReport = highest > 0 && highest !== Infinity;
  if (isNewVote && !needsReport) return;
  const receivedPromises = promisesUpTo(steps, obligation, highest, conflicts);
  const eligibleAcceptors = setOf(
    receivedPromises.flatMap((acceptorPromises, acceptor) =>
      acceptorPromises.length > 0 ? [acceptor] : [],
    ),
  );
  const reporters = needsReport
    ? reportersFor(steps, obligation, highest, isNewVote, conflicts)
    : [];
  if (needsReport && reporters.length === 0) return;
  const { phase1, symmetric } = steps.facts.compiled.quorums;
  const hiddenPromisers = setOf(
    receivedPromises.flatMap((acceptorPromises, acceptor) =>
      acceptorPromises[0]?.logged === null ? [acceptor] : [],
    ),
  );
  const quorums = phase1
    .filter((set) => (set & eligibleAcceptors) === set)
    .map((set) => ({ set, cost: sizeOf(set & hiddenPromisers) }))
    .sort((a, b) => a.cost - b.cost);
  for (const { set } of quorums) {
    for (const reporter of needsReport ? reporters : [null]) {
      const unassignedBallots = membersOf(set).filter(
        (acceptor) => acceptor !== reporter?.acceptor,
      );
      // With symmetric quorums, a reporter outside the quorum could replace a member, so this case
      // is covered by another quorum.
      if (symmetric && reporter !== null && unassignedBallots.length === sizeOf(set)) continue;
      for (const otherPromises of cartesianProduct(
        unassignedBallots.map((acceptor) => receivedPromises[acceptor]!),
      ))
        yield (decision) =>
          requireQuorumPromises(steps, obligation, highest, otherPromises, reporter, decision);
    }
  }
}

function requireQuorumPromises(
  steps: CandidateRun,
  obligation: ProposalObligation,
  highest: Ballot,
  otherPromises: readonly ReceivedPromise[],
  reporter: ReceivedPromise | null,
  decision: number,
): ConflictSet | null {
  const report = { ballot: highest, value: obligation.value };
  for (const received of [...(reporter === null ? [] : [reporter]), ...otherPromises]) {
    const failure = requirePromise(steps, obligation, highest, received, decision);
    if (failure !== null) return failure;
  }
  if (reporter?.logged !== null) return null;
  return (
    steps.assumeVote(reporter.acceptor, report, decision) ??
    steps.order.requireBefore(
      steps.votes[reporter.acceptor]!.get(highest)!.step,
      obligation.step,
      decision,
    )
  );
}

const requirePromise = (
  steps: CandidateRun,
  obligation: ProposalObligation,
  highest: Ballot,
  { acceptor, logged }: ReceivedPromise,
  decision: number,
): ConflictSet | null =>
  logged === null
    ? steps.assumePromise(acceptor, obligation, highest, decision)
    : steps.order.requireBefore(steps.eventSteps[logged.at]!, obligation.step, decision);

/**
 * Returns, for each acceptor, the promises that report no vote above `highest`. No hidden promise
 * is needed if a logged one is certain to precede the proposal.
 */
function promisesUpTo(
  steps: CandidateRun,
  obligation: ProposalObligation,
  highest: Ballot,
  conflicts: Set<number>,
): ReceivedPromise[][] {
  return steps.facts.acceptors.map(({ promises }, acceptor) => {
    if (((obligation.usedQuorum >> acceptor) & 1) === 0) return [];
    const logged = promises.find(
      (promise) => promise.ballot === obligation.ballot && reportedBallotOf(promise) <= highest,
    );
    const precedesProposal =
      logged !== undefined &&
      probe(steps, () =>
        steps.order.requireBefore(obligation.step, steps.eventSteps[logged.at]!, 0),
      )?.size === 0;
    const receivedPromises = [
      ...(logged === undefined ? [] : [logged]),
      ...(precedesProposal || !steps.facts.hides.promises ? [] : [null]),
    ].map((promise): ReceivedPromise => ({ acceptor, logged: promise }));
    return filterFeasible(steps, obligation, highest, receivedPromises, conflicts);
  });
}

/** Returns the promises, logged or hidden, that can report a vote in ballot `highest`. */
function reportersFor(
  steps: CandidateRun,
  obligation: ProposalObligation,
  highest: Ballot,
  isNewVote: boolean,
  conflicts: Set<number>,
): ReceivedPromise[] {
  return steps.facts.acceptors.flatMap(({ promises }, acceptor) => {
    if (((obligation.usedQuorum >> acceptor) & 1) === 0) return [];
    const isVoteKnown = steps.votes[acceptor]!.has(highest);
    const logged = isNewVote
      ? undefined
      : promises.find(
          (promise) =>
            promise.ballot === obligation.ballot && reportedBallotOf(promise) === highest,
        );
    const mayBeHidden = steps.facts.hides.promises && isVoteKnown !== isNewVote;
    return filterFeasible(
      steps,
      obligation,
      highest,
      [...(logged === undefined ? [] : [logged]), ...(mayBeHidden ? [null] : [])].map(
        (promise): ReceivedPromise => ({ acceptor, logged: promise }),
      ),
      conflicts,
      true,
    );
  });
}

/** Keeps the promises that cause no conflict on their own. */
function filterFeasible(
  steps: CandidateRun,
  obligation: ProposalObligation,
  highest: Ballot,
  receivedPromises: readonly ReceivedPromise[],
  conflicts: Set<number>,
  isReporter = false,
): ReceivedPromise[] {
  return receivedPromises.filter((received) => {
    const failure = probe(steps, () =>
      isReporter
        ? requireQuorumPromises(steps, obligation, highest, [], received, PROBE_DECISION)
        : requirePromise(steps, obligation, highest, received, PROBE_DECISION),
    );
    if (failure !== null) addConflicts(conflicts, failure);
    return failure === null;
  });
}

/** Returns the Cartesian product of the lists. */
const cartesianProduct = (lists: readonly (readonly ReceivedPromise[])[]): ReceivedPromise[][] =>
  lists.reduce<ReceivedPromise[][]>(
    (combinations, list) =>
      combinations.flatMap((combination) => list.map((received) => [...combination, received])),
    [[]],
  );
