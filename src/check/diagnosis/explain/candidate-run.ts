/**
 * A candidate run: the logged events of a trace plus the unlogged steps that the search assumes. An
 * assumption can only order steps or exclude other steps. A correct run therefore exists exactly if
 * the assumptions meet the following requirements and their ordering constraints have no cycle:
 * - A vote follows its proposal and precedes the events that mention the vote.
 * - If an acceptor promises ballot b and reports a vote in ballot r, it has no vote between r and
 *   b. The promise follows all its votes below b. Its votes from b upwards are unconstrained.
 * - A proposal follows a quorum of promises that allow it. An unlogged promise is placed just
 *   before its proposal, because an earlier position would only forbid more votes. The exceptions of
 *   model/rules/known-values.ts apply.
 * - A substitute report follows its proposal. If it hides votes, it also follows a quorum of votes
 *   in its ballot or a lower one.
 * - A decision follows a quorum of votes.
 * - A logged acceptor state follows the promises and votes that it covers, and precedes all higher
 *   ones.
 */

import type { AcceptorSet } from '../../../../model/quorum.js';
import {
  promiseForbidsVote,
  promiseRulesOutVote,
} from '../../../../model/rules/unlogged-step-rules.js';
import type { Ballot, Value, Vote } from '../../../../model/types.js';
import type { TraceFacts, KnownVote } from './facts.js';
import { type ConflictSet, EMPTY_CONFLICT_SET, StepOrder } from './partial-order.js';

/**
 * A requirement that the search for unlogged events must still meet. Kind `cast` needs a point in
 * time for a vote, `decide` needs a quorum of votes for a decided value, and `found` needs a quorum
 * of promises for a proposal. `choicePoint` is the number of the backtracking choice that created
 * the requirement.
 */
export type Obligation =
  | {
      readonly kind: 'cast';
      readonly choicePoint: number;
      readonly ballot: Ballot;
      readonly acceptor: number;
      readonly vote: KnownVote;
      readonly crashIndex: number;
    }
  | {
      readonly kind: 'decide';
      readonly choicePoint: number;
      readonly ballot: 0;
      readonly at: number;
      readonly value: Value;
      readonly maxBallot?: Ballot;
      readonly loggedBallot?: Ballot | undefined;
      readonly countedVoters?: AcceptorSet | undefined;
    }
  | {
      readonly kind: 'found';
      readonly choicePoint: number;
      readonly ballot: Ballot;
      readonly value: Value;
      readonly step: number;
      readonly usedQuorum: AcceptorSet;
    };

export type ProposalObligation = Extract<Obligation, { kind: 'found' }>;

const OBLIGATION_PRIORITY: Readonly<Record<Obligation['kind'], number>> = {
  cast: 0,
  decide: 1,
  found: 2,
};
const tieBreakerOf = (obligation: Obligation): number =>
  obligation.kind === 'cast'
    ? obligation.acceptor
    : obligation.kind === 'decide'
      ? obligation.at
      : obligation.step;
const compareObligations = (a: Obligation, b: Obligation): number =>
  OBLIGATION_PRIORITY[a.kind] - OBLIGATION_PRIORITY[b.kind] ||
  b.choicePoint - a.choicePoint ||
  a.ballot - b.ballot ||
  tieBreakerOf(a) - tieBreakerOf(b);

/**
 * A promise that the search assumes although it was not logged. The promise is placed just before
 * the proposal at `step`, and reports no vote above `maxReportedBallot`.
 */
interface HiddenPromise {
  readonly ballot: Ballot;
  readonly maxReportedBallot: Ballot;
  readonly step: number;
  readonly choicePoint: number;
}

interface AssumedStep {
  readonly step: number;
  readonly choicePoint: number;
}

/**
 * The distance between the sort positions of consecutive logged events, which leaves room to insert
 * unlogged steps.
 */
const POSITIONS_PER_EVENT = 2 ** 20;

export class CandidateRun {
  readonly order = new StepOrder();
  /** The step number of each logged event. */
  readonly eventSteps: readonly number[];
  readonly values = new Map<Ballot, { readonly value: Value; readonly choicePoint: number }>();
  readonly proposals = new Map<Ballot, number>();
  readonly votes: readonly Map<Ballot, AssumedStep & Vote>[];
  readonly promises: readonly HiddenPromise[][];
  readonly chosenVotes: (Vote & { readonly choicePoint: number })[] = [];
  /** The proposals whose leader had already decided the value, and so needed no promises. */
  readonly leaderDecisions: (Vote & { readonly step: number })[] = [];
  /**
   * The requirements that the logged events impose, in the order in which the search meets them.
   */
  private readonly loggedObligations: Obligation[] = [];
  private metObligationCount = 0;
  private readonly assumedObligations = new Set<Obligation>();
  /**
   * Non-null if the logged events contradict each other before the search has assumed any unlogged
   * step.
   */
  contradiction: ConflictSet | null = null;
  private readonly undoLog: (() => void)[] = [];
  private readonly insertedStepCounts = new Map<number, number>();
  private readonly allAcceptors: AcceptorSet;

  /** `lowestBallot` is the ballot that may skip phase 1. */
  constructor(
    readonly facts: TraceFacts,
    private readonly lowestBallot: Ballot,
  ) {
    this.eventSteps = facts.lines.map((_, eventIndex) =>
      this.order.add((eventIndex + 1) * POSITIONS_PER_EVENT),
    );
    this.allAcceptors = (1 << facts.acceptors.length) - 1;
    this.votes = facts.acceptors.map(() => new Map());
    this.promises = facts.acceptors.map(() => []);
    facts
      .predecessors()
      .forEach((predecessors, eventIndex) =>
        predecessors.forEach((position) =>
          this.recordInitialConflict(
            this.order.requireBefore(this.eventSteps[position]!, this.eventSteps[eventIndex]!, 0),
          ),
        ),
      );
    this.readProposals();
    facts.acceptors.forEach(({ votes }, acceptor) =>
      votes.forEach((vote) => this.readVote(acceptor, vote)),
    );
    for (const { eventIndex, value, ballot, counted: countedVoters } of facts.decisions)
      this.loggedObligations.push({
        kind: 'decide',
        choicePoint: 0,
        ballot: 0,
        at: eventIndex,
        value,
        loggedBallot: ballot,
        countedVoters,
      });
    this.readSubstitutes();
    this.loggedObligations.sort(compareObligations);
  }

  private recordInitialConflict(conflict: ConflictSet | null): void {
    this.contradiction ??= conflict;
  }

  /** Adds a step just before the event with this index. */
  private addStepBefore(eventIndex: number): number {
    const position = (this.insertedStepCounts.get(eventIndex) ?? 0) + 1;
    this.insertedStepCounts.set(eventIndex, position);
    return this.order.add(eventIndex * POSITIONS_PER_EVENT + position);
  }

  private readProposals(): void {
    const { proposals, acceptors, mayBeUnlogged, decisions } = this.facts;
    const firstMentions = new Map<
      Ballot,
      Vote & { eventIndex: number; usedQuorum?: AcceptorSet | undefined }
    >();
    const votes = acceptors.flatMap((acceptorFacts) =>
      [...acceptorFacts.votes.values()].map(({ firstMentionIndex: eventIndex, ballot, value }) => ({
        ballot,
        value,
        eventIndex,
      })),
    );
    const mentions = mayBeUnlogged.proposals
      ? [...proposals, ...votes].sort((a, b) => a.eventIndex - b.eventIndex)
      : proposals;
    for (const mention of mentions)
      if (!firstMentions.has(mention.ballot)) firstMentions.set(mention.ballot, mention);
    for (const vote of [
      ...mentions,
      ...votes,
      ...decisions.flatMap(({ ballot, value }) =>
        ballot === undefined ? [] : [{ ballot, value }],
      ),
    ])
      this.recordInitialConflict(this.setValue(vote, 0));
    for (const { ballot, value, eventIndex, usedQuorum } of firstMentions.values()) {
      const step = mayBeUnlogged.proposals
        ? this.addStepBefore(eventIndex)
        : this.eventSteps[eventIndex]!;
      this.proposals.set(ballot, step);
      if (mayBeUnlogged.proposals || usedQuorum === undefined)
        this.addProposalObligation({ ballot, value }, step, this.allAcceptors, 0);
    }
    for (const { ballot, value, eventIndex, usedQuorum } of proposals) {
      if (mayBeUnlogged.proposals)
        this.recordInitialConflict(
          this.order.requireBefore(this.proposals.get(ballot)!, this.eventSteps[eventIndex]!, 0),
        );
      if (usedQuorum !== undefined)
        this.addProposalObligation({ ballot, value }, this.eventSteps[eventIndex]!, usedQuorum, 0);
    }
  }

  private readSubstitutes(): void {
    for (const [at, entries] of this.facts.substitutes)
      for (const { ballot, value, isChoice } of entries) {
        this.recordInitialConflict(this.proposeBefore({ ballot, value }, this.eventSteps[at]!, 0));
        if (isChoice)
          this.loggedObligations.push({
            kind: 'decide',
            choicePoint: 0,
            ballot: 0,
            at,
            value,
            maxBallot: ballot,
          });
      }
  }

  private readVote(acceptor: number, vote: KnownVote): void {
    const crashIndex = this.facts.acceptors[acceptor]!.crashIndices.filter(
      (eventIndex) => eventIndex <= vote.firstMentionIndex,
    ).at(-1);
    if (this.facts.mayBeUnlogged.votes)
      this.recordInitialConflict(this.castVoteBefore(acceptor, vote, vote.firstMentionIndex, 0));
    else if (crashIndex === undefined)
      this.recordInitialConflict(
        vote.isFirstMentionedByAccepted
          ? this.castVote(acceptor, vote, this.eventSteps[vote.firstMentionIndex]!, 0)
          : this.castVoteBefore(acceptor, vote, vote.firstMentionIndex, 0),
      );
    else if (vote.isFirstMentionedByAccepted)
      this.loggedObligations.push({
        kind: 'cast',
        choicePoint: 0,
        ballot: vote.ballot,
        acceptor,
        vote,
        crashIndex,
      });
    else this.recordInitialConflict(this.castVoteBefore(acceptor, vote, crashIndex, 0));
  }

  createUndoCheckpoint(): {
    readonly order: ReturnType<StepOrder['createUndoCheckpoint']>;
    readonly undoLength: number;
  } {
    return { order: this.order.createUndoCheckpoint(), undoLength: this.undoLog.length };
  }

  undo({ order, undoLength }: ReturnType<CandidateRun['createUndoCheckpoint']>): void {
    while (this.undoLog.length > undoLength) this.undoLog.pop()!();
    this.order.undo(order);
  }

  /**
   * Returns the next requirement that the search must meet. Votes come first, then decided values,
   * then proposals. Among proposals, the most recently assumed one comes first, and ties go to the
   * lowest ballot.
   */
  nextObligation(): Obligation | undefined {
    const nextLoggedObligation = this.loggedObligations[this.metObligationCount];
    if (nextLoggedObligation !== undefined && nextLoggedObligation.kind !== 'found')
      return nextLoggedObligation;
    let mostUrgentObligation: Obligation | undefined;
    for (const obligation of this.assumedObligations)
      if (
        mostUrgentObligation === undefined ||
        compareObligations(obligation, mostUrgentObligation) < 0
      )
        mostUrgentObligation = obligation;
    return mostUrgentObligation ?? nextLoggedObligation;
  }

  /** Marks the obligation returned by `nextObligation` as met. */
  markObligationMet(obligation: Obligation): void {
    if (this.assumedObligations.delete(obligation))
      this.undoLog.push(() => this.assumedObligations.add(obligation));
    else {
      this.metObligationCount++;
      this.undoLog.push(() => this.metObligationCount--);
    }
  }

  private addProposalObligation(
    { ballot, value }: Vote,
    step: number,
    usedQuorum: AcceptorSet,
    choicePoint: number,
  ): void {
    if (ballot === this.lowestBallot) return;
    const obligation: Obligation = {
      kind: 'found',
      choicePoint,
      ballot,
      value,
      step,
      usedQuorum,
    };
    if (choicePoint === 0) this.loggedObligations.push(obligation);
    else {
      this.assumedObligations.add(obligation);
      this.undoLog.push(() => this.assumedObligations.delete(obligation));
    }
  }

  /**
   * Assigns a value to a ballot. A ballot has only one value, which must equal any value chosen in
   * a lower ballot. Returns null on success, or else the backtracking choices that conflict with
   * the assignment.
   */
  private setValue({ ballot, value }: Vote, choicePoint: number): ConflictSet | null {
    const existingAssignment = this.values.get(ballot);
    if (existingAssignment !== undefined)
      return existingAssignment.value === value
        ? null
        : conflictWith(existingAssignment.choicePoint);
    const conflictingChosenVote = this.chosenVotes.find(
      (chosenVote) => chosenVote.ballot < ballot && chosenVote.value !== value,
    );
    if (conflictingChosenVote !== undefined) return conflictWith(conflictingChosenVote.choicePoint);
    this.values.set(ballot, { value, choicePoint });
    this.undoLog.push(() => this.values.delete(ballot));
    return null;
  }

  /** Ensures that the vote has a proposal, assuming an unlogged one if necessary and allowed. */
  private propose(vote: Vote, choicePoint: number): ConflictSet | null {
    const valueConflict = this.setValue(vote, choicePoint);
    if (valueConflict !== null || this.proposals.has(vote.ballot)) return valueConflict;
    if (!this.facts.mayBeUnlogged.proposals) return EMPTY_CONFLICT_SET;
    const step = this.order.add();
    this.proposals.set(vote.ballot, step);
    this.undoLog.push(() => this.proposals.delete(vote.ballot));
    this.addProposalObligation(vote, step, this.allAcceptors, choicePoint);
    return null;
  }

  /** Requires that the value was proposed in the ballot before the given step. */
  proposeBefore(vote: Vote, laterStep: number, choicePoint: number): ConflictSet | null {
    return (
      this.propose(vote, choicePoint) ??
      this.order.requireBefore(this.proposals.get(vote.ballot)!, laterStep, choicePoint)
    );
  }

  /** Adds a vote that was cast at some point before the event with this index. */
  castVoteBefore(
    acceptor: number,
    vote: Vote,
    eventIndex: number,
    choicePoint: number,
  ): ConflictSet | null {
    const step = choicePoint === 0 ? this.addStepBefore(eventIndex) : this.order.add();
    return (
      this.castVote(acceptor, vote, step, choicePoint) ??
      this.order.requireBefore(step, this.eventSteps[eventIndex]!, choicePoint)
    );
  }

  /** Assumes a vote that no event mentions. Succeeds at once if the vote already exists. */
  assumeVote(acceptor: number, vote: Vote, choicePoint: number): ConflictSet | null {
    const existingVote = this.votes[acceptor]!.get(vote.ballot);
    if (existingVote !== undefined)
      return existingVote.value === vote.value ? null : conflictWith(existingVote.choicePoint);
    if (this.facts.mayBeUnlogged.votes)
      return this.castVote(acceptor, vote, this.order.add(), choicePoint);
    const lastCrashIndex = this.facts.acceptors[acceptor]!.crashIndices.at(-1);
    return lastCrashIndex === undefined
      ? EMPTY_CONFLICT_SET
      : this.castVoteBefore(acceptor, vote, lastCrashIndex, choicePoint);
  }

  /**
   * Casts the vote at the given step and orders it before the acceptor's promises for higher
   * ballots. Returns a conflict if such a promise should have reported the vote and does not.
   */
  castVote(
    acceptor: number,
    { ballot, value }: Vote,
    step: number,
    choicePoint: number,
  ): ConflictSet | null {
    const { promises, loggedStates } = this.facts.acceptors[acceptor]!;
    const proposalConflict = this.propose({ ballot, value }, choicePoint);
    if (proposalConflict !== null) return proposalConflict;
    const vote = { ballot, value };
    const isRuledOut = promises.some(
      (promise) =>
        promiseRulesOutVote(promise, vote) &&
        this.facts.substitutes.get(promise.eventIndex)?.some(({ isChoice }) => isChoice) !== true,
    );
    if (isRuledOut) return EMPTY_CONFLICT_SET;
    const hiddenPromise = this.promises[acceptor]!.find(
      (promise) => promiseForbidsVote(promise, vote) && ballot > promise.maxReportedBallot,
    );
    if (hiddenPromise !== undefined) return conflictWith(hiddenPromise.choicePoint);
    const forbiddingPromise = promises.find((promise) => promiseForbidsVote(promise, vote));
    this.votes[acceptor]!.set(ballot, { ...vote, step, choicePoint });
    this.undoLog.push(() => this.votes[acceptor]!.delete(ballot));
    return this.requireOrder(choicePoint, [
      [this.proposals.get(ballot)!, step],
      ...(forbiddingPromise === undefined
        ? []
        : [[step, this.eventSteps[forbiddingPromise.eventIndex]!] as const]),
      ...loggedStates
        .filter(
          ({ highestVoteBallot }) => highestVoteBallot !== undefined && highestVoteBallot < ballot,
        )
        .map(({ eventIndex }) => [this.eventSteps[eventIndex]!, step] as const),
      ...this.promises[acceptor]!.filter((promise) => promiseForbidsVote(promise, vote)).map(
        (promise) => [step, promise.step] as const,
      ),
    ]);
  }

  /** Assumes that the acceptor sent an unlogged promise for the given proposal. */
  assumePromise(
    acceptor: number,
    { ballot, step }: ProposalObligation,
    highestReportedBallot: Ballot,
    choicePoint: number,
  ): ConflictSet | null {
    const votes = [...this.votes[acceptor]!.values()].filter((vote) =>
      promiseForbidsVote({ ballot }, vote),
    );
    const unreportedVotes = votes.filter((vote) => vote.ballot > highestReportedBallot);
    if (unreportedVotes.length > 0)
      return conflictWith(Math.min(...unreportedVotes.map((vote) => vote.choicePoint)));
    const hiddenPromises = this.promises[acceptor]!;
    hiddenPromises.push({ ballot, maxReportedBallot: highestReportedBallot, step, choicePoint });
    this.undoLog.push(() => hiddenPromises.pop());
    const statesWithLowerPromise = this.facts.acceptors[acceptor]!.loggedStates.filter(
      ({ promisedBallot }) => promisedBallot !== undefined && promisedBallot < ballot,
    );
    return this.requireOrder(choicePoint, [
      ...statesWithLowerPromise.map(
        ({ eventIndex }) => [this.eventSteps[eventIndex]!, step] as const,
      ),
      ...votes.map((vote) => [vote.step, step] as const),
    ]);
  }

  assumeLeaderDecision(proposal: Vote & { readonly step: number }): void {
    this.leaderDecisions.push(proposal);
    this.undoLog.push(() => this.leaderDecisions.pop());
  }

  /**
   * Records a chosen value, which every higher ballot must then propose. The other constraints
   * already imply this rule, but checking it directly prunes the search.
   */
  recordChosenValue(vote: Vote, choicePoint: number): ConflictSet | null {
    for (const [ballot, { value, choicePoint: assigningDecision }] of this.values)
      if (ballot > vote.ballot && value !== vote.value) return conflictWith(assigningDecision);
    this.chosenVotes.push({ ...vote, choicePoint });
    this.undoLog.push(() => this.chosenVotes.pop());
    return null;
  }

  requireOrder(
    choicePoint: number,
    pairs: readonly (readonly [earlierStep: number, laterStep: number])[],
  ): ConflictSet | null {
    for (const [earlierStep, laterStep] of pairs) {
      const cycle = this.order.requireBefore(earlierStep, laterStep, choicePoint);
      if (cycle !== null) return cycle;
    }
    return null;
  }
}

export const conflictWith = (choicePoint: number): ConflictSet =>
  choicePoint === 0 ? EMPTY_CONFLICT_SET : new Set([choicePoint]);
