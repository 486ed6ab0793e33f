/**
 * Enumerates the ways to supply the votes or promises that an event requires, either from existing
 * steps or by assuming further unlogged steps.
 */

import { type AcceptorSet, membersOf, setOf, sizeOf } from '../../../../model/quorum.js';
import type { Ballot, Value } from '../../../../model/types.js';
import { combinationsOf } from '../../../../model/util/lists.js';
import { type GapCapacities, newBallotsForValue } from './ballots.js';
import {
  type ProposalObligation,
  type Obligation,
  type CandidateRun,
  conflictWith,
} from './candidate-run.js';
import type { LoggedPromise } from './facts.js';
import type { ConflictSet } from './partial-order.js';
import { decisionsThatWaivePhase1 } from './phase1-waivers.js';

/**
 * One alternative in the backtracking search. Calling the function applies the alternative and tags
 * its assumptions with the number of the current choice point. Returns null on success, or else the
 * numbers of the conflicting choice points.
 */
export interface Choice {
  (choicePoint: number): ConflictSet | null;
  readonly exception?: AssumedException;
}

/** The exceptions that the search may use although no logged event shows them. */
export const ASSUMED_EXCEPTIONS = ['remembered-proposal', 'learned-value', 'late-promise'] as const;
export type AssumedException = (typeof ASSUMED_EXCEPTIONS)[number];

/** Options that change the leader's rules, to find the rule that a trace violates or the exception it needs. */
export interface Leniency {
  /** If true, a leader may propose without having received any promises. */
  readonly ignoresPromises?: boolean;
  /**
   * If true, a quorum of promises allows the leader to propose any value, whatever votes they
   * report.
   */
  readonly allowsAnyValue?: boolean;
  readonly forbiddenExceptions?: readonly AssumedException[];
}

export interface ChoiceOptions extends Leniency {
  /**
   * How many unmentioned ballots may be assumed between each pair of consecutive ballots of the
   * trace.
   */
  readonly gapCapacities: GapCapacities;
}

/** Where a leader may have got its value from. A `new vote` must be assumed. */
type ValueSource = 'known vote' | 'new vote' | 'remembered proposal';

/**
 * Yields all ways to supply a required vote or quorum, likeliest first. Earlier backtracking
 * choices that rule out further ways are added to `conflicts`.
 */
export function* choicesFor(
  candidateRun: CandidateRun,
  obligation: Obligation,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  switch (obligation.kind) {
    case 'cast':
      yield (choicePoint) =>
        candidateRun.castVote(
          obligation.acceptor,
          obligation.vote,
          candidateRun.eventSteps[obligation.vote.firstMentionIndex]!,
          choicePoint,
        );
      yield (choicePoint) =>
        candidateRun.castVoteBefore(
          obligation.acceptor,
          obligation.vote,
          obligation.crashIndex,
          choicePoint,
        );
      break;
    case 'decide':
      yield* decisionChoices(
        candidateRun,
        { ...obligation, step: candidateRun.eventSteps[obligation.at]! },
        options,
        conflicts,
      );
      break;
    case 'found':
      yield* earlyProposalChoices(candidateRun, obligation);
      if (options.ignoresPromises === true) yield () => null;
      else {
        yield* choicesFrom('known vote', candidateRun, obligation, options, conflicts);
        yield* choicesFrom('new vote', candidateRun, obligation, options, conflicts);
        yield* underException(
          'remembered-proposal',
          options,
          choicesFrom('remembered proposal', candidateRun, obligation, options, conflicts),
        );
      }
      yield* underException(
        'learned-value',
        options,
        repeatedDecisionChoices(candidateRun, obligation, options, conflicts),
      );
      break;
  }
}

function* underException(
  exception: AssumedException,
  { forbiddenExceptions = [] }: ChoiceOptions,
  choices: Iterable<Choice>,
): Generator<Choice> {
  if (forbiddenExceptions.includes(exception)) return;
  for (const choice of choices) yield Object.assign(choice, { exception });
}

function* choicesFrom(
  source: ValueSource,
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  const listBallots = source === 'remembered proposal' ? rememberedBallots : reportableBallots;
  for (const ballot of listBallots(candidateRun, obligation, options, conflicts)) {
    const choices = justificationChoices(
      candidateRun,
      obligation,
      ballot,
      source,
      options,
      conflicts,
    );
    const isLate = ballot > obligation.ballot && candidateRun.facts.mayBeUnlogged.promises;
    yield* isLate ? underException('late-promise', options, choices) : choices;
  }
}

/**
 * Yields the ways in which the leader decided the proposed value, and a quorum chose it, before the
 * proposal. Assumed proposals and new ballots are left out, because each would need a justification
 * of its own, which makes the search explode.
 */
function* repeatedDecisionChoices(
  candidateRun: CandidateRun,
  { ballot, value, step, choicePoint: assumedAt }: ProposalObligation,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  if (assumedAt > 0) return;
  const { facts, order, eventSteps } = candidateRun;
  const withoutNewBallots = { ...options, gapCapacities: [] };
  for (const eventIndex of decisionsThatWaivePhase1(facts, { ballot, value }))
    for (const choose of decisionChoices(
      candidateRun,
      { step, value },
      withoutNewBallots,
      conflicts,
    ))
      yield (choicePoint) => {
        candidateRun.assumeLeaderDecision({ ballot, value, step });
        if (eventIndex === null) return choose(choicePoint);
        return (
          order.requireBefore(eventSteps[eventIndex]!, step, choicePoint) ?? choose(choicePoint)
        );
      };
}

/** Yields the logged promises that justify the proposal without a quorum. */
function* earlyProposalChoices(
  { facts, order, eventSteps }: CandidateRun,
  { ballot, value, step, usedQuorum }: ProposalObligation,
): Generator<Choice> {
  for (const acceptor of membersOf(usedQuorum))
    for (const promise of facts.acceptors[acceptor]!.promises)
      if (promise.endsPhase1 && promise.ballot === ballot && promise.vote?.value === value)
        yield (choicePoint) =>
          order.requireBefore(eventSteps[promise.eventIndex]!, step, choicePoint);
}

/**
 * Tries the action on the candidate run and then undoes it. Returns null if the action succeeded,
 * or else the backtracking choices that conflict with it.
 */
function probe(candidateRun: CandidateRun, action: () => ConflictSet | null): ConflictSet | null {
  const mark = candidateRun.createUndoCheckpoint();
  const failure = action();
  candidateRun.undo(mark);
  return failure;
}

/** A placeholder choice-point number for trial actions, which `probe` undoes immediately. */
const PROBE_DECISION = Infinity;

/**
 * Adds the numbers of the conflicting backtracking choices to `conflicts`, leaving out the
 * PROBE_DECISION placeholder.
 */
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
    // The ballots assumed so far limit which new ballots are possible. If the search fails here, it
    // must be able to backtrack to the choices that assumed those ballots, so record them as
    // conflicts.
    if (assignment.value !== value || !Number.isInteger(ballot))
      addConflicts(conflicts, conflictWith(assignment.choicePoint));
    return assignment.value === value ? [ballot] : [];
  });
  const { ballots: ballotCount } = facts.compiledTrace;
  const unassignedBallots = facts.mayBeUnlogged.proposals
    ? [
        ...Array.from({ length: ballotCount }, (_, index) => index + 1).filter(
          (ballot) => !values.has(ballot),
        ),
        ...newBallotsForValue(value, gapCapacities, values),
      ]
    : [];
  return [...ballots.sort((a, b) => b - a), ...unassignedBallots];
}

/** A value that a quorum must have chosen before `step`. */
interface RequiredChoice {
  readonly step: number;
  readonly value: Value;
  readonly maxBallot?: Ballot;
  readonly loggedBallot?: Ballot | undefined;
  readonly countedVoters?: AcceptorSet | undefined;
}

/**
 * Yields the ballots and quorums that may have chosen a decided value. Ballots that are already
 * assumed to have chosen the value come first, followed by the others from the highest down.
 */
function* decisionChoices(
  candidateRun: CandidateRun,
  { step, value, maxBallot = Infinity, loggedBallot, countedVoters }: RequiredChoice,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  const { quorums } = candidateRun.facts.compiledTrace;
  const chosenBallots = candidateRun.chosenVotes
    .filter((vote) => vote.value === value)
    .map(({ ballot }) => ballot);
  const candidateBallots =
    loggedBallot === undefined
      ? new Set([...chosenBallots, ...ballotsForValue(candidateRun, value, options, conflicts)])
      : [loggedBallot];
  for (const ballot of candidateBallots) {
    if (ballot > maxBallot) continue;
    const vote = { ballot, value };
    const voteConflicts = candidateRun.facts.acceptors.map((_, acceptor) =>
      probe(candidateRun, () =>
        requireVoteBefore(candidateRun, acceptor, vote, step, PROBE_DECISION),
      ),
    );
    const eligibleAcceptors = setOf(
      voteConflicts.flatMap((reasons, acceptor) => (reasons === null ? [acceptor] : [])),
    );
    for (const reasons of voteConflicts) if (reasons !== null) addConflicts(conflicts, reasons);
    const countMissingVotes = (set: AcceptorSet): number =>
      membersOf(set).filter((acceptor) => !candidateRun.votes[acceptor]!.has(ballot)).length;
    const candidateQuorums = (countedVoters === undefined ? quorums.phase2 : [countedVoters])
      .filter((set) => (set & eligibleAcceptors) === set)
      .sort((a, b) => countMissingVotes(a) - countMissingVotes(b));
    for (const set of candidateQuorums) {
      yield (choicePoint) => {
        for (const acceptor of membersOf(set)) {
          const failure = requireVoteBefore(candidateRun, acceptor, vote, step, choicePoint);
          if (failure !== null) return failure;
        }
        // A chosen value constrains higher ballots only if leaders follow all rules, so it is not
        // recorded when the rules are relaxed.
        return options.ignoresPromises === true || options.allowsAnyValue === true
          ? null
          : candidateRun.recordChosenValue(vote, choicePoint);
      };
    }
  }
}

/**
 * Requires that the acceptor cast the vote before the given step. If the trace logs every vote,
 * the vote must appear in the trace; otherwise it may be assumed.
 */
function requireVoteBefore(
  candidateRun: CandidateRun,
  acceptor: number,
  vote: { readonly ballot: Ballot; readonly value: Value },
  laterStep: number,
  choicePoint: number,
): ConflictSet | null {
  if (!candidateRun.facts.mayBeUnlogged.votes) {
    const loggedVote = candidateRun.facts.acceptors[acceptor]!.votes.get(vote.ballot);
    return loggedVote?.value === vote.value
      ? candidateRun.order.requireBefore(
          candidateRun.eventSteps[loggedVote.firstMentionIndex]!,
          laterStep,
          choicePoint,
        )
      : new Set();
  }
  return (
    candidateRun.assumeVote(acceptor, vote, choicePoint) ??
    candidateRun.order.requireBefore(
      candidateRun.votes[acceptor]!.get(vote.ballot)!.step,
      laterStep,
      choicePoint,
    )
  );
}

/**
 * Returns the possible ballots of the highest vote that a quorum's promises report, with 0 for no
 * vote. Ballots with known votes come first, because they need no new assumption.
 */
function reportableBallots(
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Ballot[] {
  if (options.allowsAnyValue === true) return [Infinity];
  const ballots = ballotsForValue(candidateRun, obligation.value, options, conflicts);
  const votedBallots = new Set(
    ballots.filter(
      (ballot) =>
        ballot < obligation.ballot && candidateRun.votes.some((votes) => votes.has(ballot)),
    ),
  );
  return [
    ...votedBallots,
    0,
    ...ballots.filter(
      (ballot) =>
        !votedBallots.has(ballot) &&
        (ballot !== obligation.ballot || candidateRun.proposals.get(ballot) !== obligation.step),
    ),
  ];
}

/** Returns the lower ballots whose proposal of the value the leader may remember. */
function rememberedBallots(
  candidateRun: CandidateRun,
  { ballot, value }: ProposalObligation,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Ballot[] {
  if (options.allowsAnyValue === true) return [];
  return ballotsForValue(candidateRun, value, options, conflicts).filter(
    (earlier) => earlier < ballot,
  );
}

/**
 * A promise that the leader received from one acceptor. `logged` is null if the promise is assumed
 * rather than logged.
 */
interface ReceivedPromise {
  readonly acceptor: number;
  readonly loggedPromise: LoggedPromise | null;
}

const reportedBallotOf = ({ vote }: LoggedPromise): Ballot => vote?.ballot ?? 0;

/**
 * Yields the quorums of promises that justify a proposal, given the ballot of the highest vote that
 * they report, or of the remembered proposal that no report exceeds.
 */
function* justificationChoices(
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  highestReportedBallot: Ballot,
  source: ValueSource,
  options: ChoiceOptions,
  conflicts: Set<number>,
): Generator<Choice> {
  const [isNewVote, isRemembered] = [source === 'new vote', source === 'remembered proposal'];
  const needsReport =
    !isRemembered && highestReportedBallot > 0 && highestReportedBallot !== Infinity;
  const earlier = { ballot: highestReportedBallot, value: obligation.value };
  if (isNewVote && !needsReport) return;
  const receivedPromises = promisesUpTo(candidateRun, obligation, highestReportedBallot, conflicts);
  const eligibleAcceptors = setOf(
    receivedPromises.flatMap((acceptorPromises, acceptor) =>
      acceptorPromises.length > 0 ? [acceptor] : [],
    ),
  );
  const reporters = needsReport
    ? reportersFor(candidateRun, obligation, highestReportedBallot, isNewVote, conflicts)
    : [];
  if (needsReport && reporters.length === 0) return;
  const { phase1, symmetric } = candidateRun.facts.compiledTrace.quorums;
  const hiddenPromisers = setOf(
    receivedPromises.flatMap((acceptorPromises, acceptor) =>
      acceptorPromises[0]?.loggedPromise === null ? [acceptor] : [],
    ),
  );
  const quorums = phase1
    .filter((set) => (set & eligibleAcceptors) === set)
    .map((set) => ({ set, cost: sizeOf(set & hiddenPromisers) }))
    .sort((a, b) => a.cost - b.cost);
  for (const { set } of quorums) {
    for (const reporter of needsReport ? reporters : [null]) {
      const nonReportingMembers = membersOf(set).filter(
        (acceptor) => acceptor !== reporter?.acceptor,
      );
      // If all acceptors are interchangeable in quorums, skip a quorum that excludes the acceptor
      // reporting the highest vote. That acceptor could replace any member, so another quorum
      // covers this case.
      if (symmetric && reporter !== null && nonReportingMembers.length === sizeOf(set)) continue;
      for (const otherPromises of combinationsOf(
        nonReportingMembers.map((acceptor) => receivedPromises[acceptor]!),
      ))
        yield (choicePoint) =>
          (isRemembered
            ? candidateRun.proposeBefore(earlier, obligation.step, choicePoint)
            : null) ??
          requireQuorumPromises(
            candidateRun,
            obligation,
            highestReportedBallot,
            otherPromises,
            reporter,
            choicePoint,
          );
    }
  }
}

function requireQuorumPromises(
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  highestReportedBallot: Ballot,
  otherPromises: readonly ReceivedPromise[],
  reporter: ReceivedPromise | null,
  choicePoint: number,
): ConflictSet | null {
  const report = { ballot: highestReportedBallot, value: obligation.value };
  for (const receivedPromise of [...(reporter === null ? [] : [reporter]), ...otherPromises]) {
    const failure = requirePromise(
      candidateRun,
      obligation,
      highestReportedBallot,
      receivedPromise,
      choicePoint,
    );
    if (failure !== null) return failure;
  }
  if (reporter?.loggedPromise !== null) return null;
  return (
    candidateRun.assumeVote(reporter.acceptor, report, choicePoint) ??
    candidateRun.order.requireBefore(
      candidateRun.votes[reporter.acceptor]!.get(highestReportedBallot)!.step,
      obligation.step,
      choicePoint,
    )
  );
}

const requirePromise = (
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  highestReportedBallot: Ballot,
  { acceptor, loggedPromise }: ReceivedPromise,
  choicePoint: number,
): ConflictSet | null =>
  loggedPromise === null
    ? candidateRun.assumePromise(acceptor, obligation, highestReportedBallot, choicePoint)
    : candidateRun.order.requireBefore(
        candidateRun.eventSteps[loggedPromise.eventIndex]!,
        obligation.step,
        choicePoint,
      );

/**
 * Returns, for each acceptor, the possible promises that report no vote above the given ballot. An
 * unlogged promise is not considered if a logged one is certain to precede the proposal.
 */
function promisesUpTo(
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  highestReportedBallot: Ballot,
  conflicts: Set<number>,
): ReceivedPromise[][] {
  return candidateRun.facts.acceptors.map(({ promises }, acceptor) => {
    if (((obligation.usedQuorum >> acceptor) & 1) === 0) return [];
    const loggedPromise = promises.find(
      (promise) =>
        promise.ballot === obligation.ballot && reportedBallotOf(promise) <= highestReportedBallot,
    );
    const precedesProposal =
      loggedPromise !== undefined &&
      probe(candidateRun, () =>
        candidateRun.order.requireBefore(
          obligation.step,
          candidateRun.eventSteps[loggedPromise.eventIndex]!,
          0,
        ),
      )?.size === 0;
    const receivedPromises = [
      ...(loggedPromise === undefined ? [] : [loggedPromise]),
      ...(precedesProposal || !candidateRun.facts.mayBeUnlogged.promises ? [] : [null]),
    ].map((promise): ReceivedPromise => ({ acceptor, loggedPromise: promise }));
    return filterFeasible(
      candidateRun,
      obligation,
      highestReportedBallot,
      receivedPromises,
      conflicts,
    );
  });
}

/** Returns the promises, logged or assumed, that can report a vote in the given ballot. */
function reportersFor(
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  highestReportedBallot: Ballot,
  isNewVote: boolean,
  conflicts: Set<number>,
): ReceivedPromise[] {
  return candidateRun.facts.acceptors.flatMap(({ promises }, acceptor) => {
    if (((obligation.usedQuorum >> acceptor) & 1) === 0) return [];
    const isVoteKnown = candidateRun.votes[acceptor]!.has(highestReportedBallot);
    const loggedPromise = isNewVote
      ? undefined
      : promises.find(
          (promise) =>
            promise.ballot === obligation.ballot &&
            reportedBallotOf(promise) === highestReportedBallot,
        );
    const mayBeHidden = candidateRun.facts.mayBeUnlogged.promises && isVoteKnown !== isNewVote;
    return filterFeasible(
      candidateRun,
      obligation,
      highestReportedBallot,
      [...(loggedPromise === undefined ? [] : [loggedPromise]), ...(mayBeHidden ? [null] : [])].map(
        (promise): ReceivedPromise => ({ acceptor, loggedPromise: promise }),
      ),
      conflicts,
      true,
    );
  });
}

/** Returns the promises that can each be added to the candidate run without a conflict. */
function filterFeasible(
  candidateRun: CandidateRun,
  obligation: ProposalObligation,
  highestReportedBallot: Ballot,
  receivedPromises: readonly ReceivedPromise[],
  conflicts: Set<number>,
  isReporter = false,
): ReceivedPromise[] {
  return receivedPromises.filter((receivedPromise) => {
    const failure = probe(candidateRun, () =>
      isReporter
        ? requireQuorumPromises(
            candidateRun,
            obligation,
            highestReportedBallot,
            [],
            receivedPromise,
            PROBE_DECISION,
          )
        : requirePromise(
            candidateRun,
            obligation,
            highestReportedBallot,
            receivedPromise,
            PROBE_DECISION,
          ),
    );
    if (failure !== null) addConflicts(conflicts, failure);
    return failure === null;
  });
}
