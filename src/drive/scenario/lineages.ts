/**
 * Reduces a register scenario to a single-decree one, so that the single-decree rules apply.
 *
 * A lineage is a chain of register values, each derived from the highest vote reported to its
 * proposer. A value derived from anything else starts a new lineage. The reduction replaces every
 * value with the first value of its lineage. Agreement then means that all chosen values lie on one
 * lineage, so no update is lost.
 */
import type { Ballot, Reply, Value, Vote } from '../../../model/types.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import type { ClientRequest } from '../adapter/client-request.js';
import { applyRegisterRequest } from '../adapter/client-request.js';
import type { AcceptorReply, ScenarioStep, Scenario } from './scenario.js';
import type { ScenarioConfig } from './trace.js';
import { bestSupportedBallot, votesInReplies } from './trace.js';
import type { ValueTable } from './values.js';

export function reduceToSingleDecree(config: ScenarioConfig, scenario: Scenario): Scenario {
  const tracker = new LineageTracker(config);
  return scenario.map((step) => tracker.rewriteStep(step));
}

const formatUnquoted = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

/** Returns the votes that the received promises for this ballot report. */
export const votesReportedFor = (
  ballot: Ballot,
  receivedReplies: readonly AcceptorReply[],
): Vote[] =>
  receivedReplies.flatMap(({ replies }) =>
    votesInReplies(replies.filter((reply) => reply.kind === 'promise' && reply.ballot === ballot)),
  );

/**
 * Returns the value of the highest vote that promises for this ballot report, or null if they
 * report none.
 */
export function highestReportedValue(
  ballot: Ballot,
  receivedReplies: readonly AcceptorReply[],
  values: ValueTable,
): unknown {
  const highestVote = votesReportedFor(ballot, receivedReplies).reduce<Vote | null>(
    (highestVoteSoFar, vote) =>
      highestVoteSoFar === null || vote.ballot > highestVoteSoFar.ballot ? vote : highestVoteSoFar,
    null,
  );
  return highestVote && values.toWireValue(highestVote.value);
}

class LineageTracker {
  /**
   * Maps each proposal, keyed by ballot and value, to its original ancestor. Each register update
   * is derived from an earlier value, and the ancestor is the value at the start of that chain.
   */
  private readonly lineageRoots = new Map<string, Value>();
  private readonly proposals: Vote[] = [];
  /** The votes reported in promises, each with the ballot that was promised. */
  private readonly reportedVotes: { readonly promisedBallot: Ballot; readonly vote: Vote }[] = [];
  private readonly requests: ClientRequest[] = [];

  constructor(private readonly config: ScenarioConfig) {}

  rewriteStep(step: ScenarioStep): ScenarioStep {
    if (step.kind === 'step') {
      const { action, replies } = step.transition;
      for (const reply of replies)
        if (reply.kind === 'promise' && reply.vote !== null)
          this.reportedVotes.push({ promisedBallot: reply.ballot, vote: reply.vote });
      if (action.kind === 'accept') this.assignLineage(action, this.rivalBaseVote(action.ballot));
      return {
        ...step,
        transition: {
          ...step.transition,
          action:
            action.kind === 'accept' || action.kind === 'vote'
              ? { ...action, value: this.lineageOf(action) }
              : action,
          replies: replies.map((reply) => this.rewriteReply(reply)),
        },
      };
    }
    if (step.input.kind === 'propose') this.requests.push(step.input);
    const out = step.outcome.out.map((message) =>
      this.rewriteOutput(message, step.receivedReplies),
    );
    return {
      ...step,
      receivedReplies: step.receivedReplies.map((receivedReply) => ({
        ...receivedReply,
        replies: receivedReply.replies.map((reply) => this.rewriteReply(reply)),
      })),
      outcome: { ...step.outcome, out },
    };
  }

  /**
   * Returns the vote whose value a competing leader updates in this ballot. Simulated leaders
   * always use the highest reported vote.
   */
  private rivalBaseVote(ballot: Ballot): Vote | undefined {
    const votes = this.reportedVotes.flatMap(({ promisedBallot, vote }) =>
      promisedBallot === ballot ? [vote] : [],
    );
    return votes.reduce<Vote | undefined>(
      (highestVoteSoFar, candidate) =>
        highestVoteSoFar === undefined || candidate.ballot > highestVoteSoFar.ballot
          ? candidate
          : highestVoteSoFar,
      undefined,
    );
  }

  private lineageOf({ ballot, value }: Vote): Value {
    return this.lineageRoots.get(`${ballot} ${value}`) ?? value;
  }

  private rewriteReply(reply: Reply): Reply {
    if (reply.kind === 'accepted') return { ...reply, value: this.lineageOf(reply) };
    return reply.kind === 'promise' && reply.vote !== null
      ? { ...reply, vote: { ...reply.vote, value: this.lineageOf(reply.vote) } }
      : reply;
  }

  private rewriteOutput(
    message: DriveAnnouncement,
    receivedReplies: readonly AcceptorReply[],
  ): DriveAnnouncement {
    const { ballots, values } = this.config;
    if (message.kind === 'prepare') return message;
    const value = values.indexOf(message.value);
    if (message.kind !== 'accept') {
      const { ballot } = bestSupportedBallot(receivedReplies, value);
      return { ...message, value: values.toWireValue(this.lineageOf({ ballot, value })) };
    }
    const proposal = { ballot: ballots.rankOf(message.ballot), value };
    if (!this.lineageRoots.has(`${proposal.ballot} ${value}`))
      this.recordProposal(proposal, receivedReplies);
    return { ...message, value: values.toWireValue(this.lineageOf(proposal)) };
  }

  /**
   * Records the implementation's proposal. A valid proposal is derived from the highest reported
   * vote, or from a higher vote that the leader knows of.
   */
  private recordProposal(proposal: Vote, receivedReplies: readonly AcceptorReply[]): void {
    const { values } = this.config;
    const reportedVotes = votesReportedFor(proposal.ballot, receivedReplies);
    const highestBallot = Math.max(0, ...reportedVotes.map(({ ballot }) => ballot));
    const higherKnownVotes = [
      ...receivedReplies.flatMap(({ replies }) => votesInReplies(replies)),
      ...this.proposals,
    ].filter(({ ballot }) => ballot > highestBallot && ballot < proposal.ballot);
    const candidateBases = [
      ...reportedVotes.filter(({ ballot }) => ballot === highestBallot),
      ...higherKnownVotes,
    ];
    const isDerivedFrom = (baseValue: unknown): boolean =>
      [baseValue, ...this.requests.map((request) => applyRegisterRequest(request, baseValue))].some(
        (derivedValue) => values.indexOf(derivedValue) === proposal.value,
      );
    const baseVote = candidateBases.find(({ value }) => isDerivedFrom(values.toWireValue(value)));
    if (baseVote !== undefined || (highestBallot === 0 && isDerivedFrom(null)))
      this.assignLineage(proposal, baseVote);
    else
      this.assignLineage(
        proposal,
        undefined,
        values.indexOf(
          `${formatUnquoted(values.toWireValue(proposal.value))}, not derived from ` +
            (reportedVotes.length === 0
              ? "a client's request"
              : formatUnquoted(highestReportedValue(proposal.ballot, receivedReplies, values))),
        ),
      );
  }

  /**
   * Assigns a proposal to a lineage, which is a sequence of register values that are each derived
   * from the previous one. A second value in the same ballot always starts a new lineage, so that
   * the checker still sees two different values in that ballot.
   */
  private assignLineage(
    proposal: Vote,
    baseVote: Vote | undefined,
    lineage: Value = baseVote === undefined ? proposal.value : this.lineageOf(baseVote),
  ): void {
    const { ballot, value } = proposal;
    const { values } = this.config;
    const isSecondValueInBallot = this.proposals.some(
      (otherProposal) =>
        otherProposal.ballot === ballot && this.lineageOf(otherProposal) === lineage,
    );
    this.lineageRoots.set(
      `${ballot} ${value}`,
      isSecondValueInBallot
        ? values.indexOf(`${formatUnquoted(values.toWireValue(value))}, in the same ballot`)
        : lineage,
    );
    this.proposals.push({ ballot, value });
  }
}
