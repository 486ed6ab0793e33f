/**
 * Reduces a register scenario to a single-decree one, so that the single-decree rules apply. A
 * value derived from the highest reported vote belongs to the same lineage as that vote, and every
 * value is replaced by the first value of its lineage. A value derived from anything else starts a
 * new lineage. Agreement then means that all chosen values lie on one lineage, so no update is
 * lost.
 */
import type { Ballot, Reply, Value, Vote } from '../../../model/words.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import type { ClientRequest } from '../adapter/request.js';
import { madeBy } from '../adapter/request.js';
import type { Letter, Part, Story } from './story.js';
import type { Cast } from './trace.js';
import { bestHeard, votesTold } from './trace.js';
import type { Values } from './values.js';

export function asOneDecision(config: Cast, scenario: Story): Story {
  const tracker = new LineageTracker(config);
  return scenario.map((step) => tracker.take(step));
}

const formatUnquoted = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

/** Returns the votes that the received promises for this ballot report. */
export const reportedTo = (ballot: Ballot, receivedReplies: readonly Letter[]): Vote[] =>
  receivedReplies.flatMap(({ replies }) =>
    votesTold(replies.filter((reply) => reply.kind === 'promise' && reply.ballot === ballot)),
  );

/**
 * Returns the value of the highest vote that promises for this ballot report, or null if they
 * report none.
 */
export function highestVote(
  ballot: Ballot,
  receivedReplies: readonly Letter[],
  values: Values,
): unknown {
  const highest = reportedTo(ballot, receivedReplies).reduce<Vote | null>(
    (best, vote) => (best === null || vote.ballot > best.ballot ? vote : best),
    null,
  );
  return highest && values.token(highest.value);
}

class LineageTracker {
  /** Maps each "ballot value" proposal to the first value of its lineage. */
  private readonly first = new Map<string, Value>();
  private readonly proposals: Vote[] = [];
  /** The votes reported in promises, each with the ballot that was promised. */
  private readonly reported: { readonly to: Ballot; readonly vote: Vote }[] = [];
  private readonly requests: ClientRequest[] = [];

  constructor(private readonly cast: Cast) {}

  take(step: Part): Part {
    if (step.kind === 'step') {
      const { action, replies } = step.transition;
      for (const reply of replies)
        if (reply.kind === 'promise' && reply.vote !== null)
          this.reported.push({ to: reply.ballot, vote: reply.vote });
      if (action.kind === 'accept') this.begin(action, this.foundBy(action.ballot));
      return {
        ...step,
        transition: {
          ...step.transition,
          action:
            action.kind === 'accept' || action.kind === 'vote'
              ? { ...action, value: this.lineOf(action) }
              : action,
          replies: replies.map((reply) => this.reply(reply)),
        },
      };
    }
    if (step.input.kind === 'propose') this.requests.push(step.input);
    const out = step.outcome.out.map((message) => this.announcement(message, step.told));
    return {
      ...step,
      told: step.told.map((receivedReply) => ({
        ...receivedReply,
        replies: receivedReply.replies.map((reply) => this.reply(reply)),
      })),
      outcome: { ...step.outcome, out },
    };
  }

  /**
   * Returns the vote from which a rival in this ballot derives its value. Rivals always use the
   * highest one.
   */
  private foundBy(ballot: Ballot): Vote | undefined {
    const votes = this.reported.flatMap(({ to, vote }) => (to === ballot ? [vote] : []));
    return votes.reduce<Vote | undefined>(
      (highestSoFar, candidate) =>
        highestSoFar === undefined || candidate.ballot > highestSoFar.ballot
          ? candidate
          : highestSoFar,
      undefined,
    );
  }

  private lineOf({ ballot, value }: Vote): Value {
    return this.first.get(`${ballot} ${value}`) ?? value;
  }

  private reply(reply: Reply): Reply {
    if (reply.kind === 'accepted') return { ...reply, value: this.lineOf(reply) };
    return reply.kind === 'promise' && reply.vote !== null
      ? { ...reply, vote: { ...reply.vote, value: this.lineOf(reply.vote) } }
      : reply;
  }

  private announcement(
    message: DriveAnnouncement,
    receivedReplies: readonly Letter[],
  ): DriveAnnouncement {
    const { ballots, values } = this.cast;
    if (message.kind === 'prepare') return message;
    const value = values.indexOf(message.value);
    if (message.kind !== 'accept') {
      const { ballot } = bestHeard(receivedReplies, value);
      return { ...message, value: values.token(this.lineOf({ ballot, value })) };
    }
    const proposal = { ballot: ballots.rankOf(message.ballot), value };
    if (!this.first.has(`${proposal.ballot} ${value}`)) this.propose(proposal, receivedReplies);
    return { ...message, value: values.token(this.lineOf(proposal)) };
  }

  /**
   * Records the implementation's proposal. A valid one derives from the highest reported vote, or
   * from a higher vote that the leader knows of.
   */
  private propose(proposal: Vote, receivedReplies: readonly Letter[]): void {
    const { values } = this.cast;
    const reportedVotes = reportedTo(proposal.ballot, receivedReplies);
    const highestBallot = Math.max(0, ...reportedVotes.map(({ ballot }) => ballot));
    const higherKnownVotes = [
      ...receivedReplies.flatMap(({ replies }) => votesTold(replies)),
      ...this.proposals,
    ].filter(({ ballot }) => ballot > highestBallot && ballot < proposal.ballot);
    const candidateBases = [
      ...reportedVotes.filter(({ ballot }) => ballot === highestBallot),
      ...higherKnownVotes,
    ];
    const isDerivedFrom = (baseValue: unknown): boolean =>
      [baseValue, ...this.requests.map((request) => madeBy(request, baseValue))].some(
        (derivedValue) => values.indexOf(derivedValue) === proposal.value,
      );
    const base = candidateBases.find(({ value }) => isDerivedFrom(values.token(value)));
    if (base !== undefined || (highestBallot === 0 && isDerivedFrom(null)))
      this.begin(proposal, base);
    else
      this.begin(
        proposal,
        undefined,
        values.indexOf(
          `${formatUnquoted(values.token(proposal.value))}, not made from ${reportedVotes.length === 0 ? 'what a client asked for' : formatUnquoted(highestVote(proposal.ballot, receivedReplies, values))}`,
        ),
      );
  }

  /**
   * Assigns a proposal to a lineage. A second value in one ballot starts its own lineage even if it
   * has the same base, so that one-value-per-ballot catches it.
   */
  private begin(
    proposal: Vote,
    base: Vote | undefined,
    lineage: Value = base === undefined ? proposal.value : this.lineOf(base),
  ): void {
    const { ballot, value } = proposal;
    const { values } = this.cast;
    const isSecondValueInBallot = this.proposals.some(
      (other) => other.ballot === ballot && this.lineOf(other) === lineage,
    );
    this.first.set(
      `${ballot} ${value}`,
      isSecondValueInBallot
        ? values.indexOf(`${formatUnquoted(values.token(value))}, in the same ballot`)
        : lineage,
    );
    this.proposals.push({ ballot, value });
  }
}
