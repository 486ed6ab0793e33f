/**
 * Reduces the trace of a register scenario to a single-decree one, so that the single-decree rules
 * apply.
 *
 * A lineage is a chain of register values, each derived from the highest vote reported to its
 * proposer. A value derived from anything else starts a new lineage. The reduction replaces every
 * value with the first value of its lineage. Agreement then means that all chosen values lie on one
 * lineage, so no update is lost.
 *
 * The checker's `register` profile cannot do this. It assumes that a leader derives its value from
 * the highest reported vote, which is what a leader test must find out from the known requests.
 */

import type { Ballot, Reply, Value, Vote } from '../../../../model/types.js';
import { toSingleDecreeHeader } from '../../../check/profiles/register/labels.js';
import { type ClientRequest, applyRegisterRequest } from '../../../trace/client-request.js';
import type { Trace } from '../../../trace/trace.js';
import type { BallotToken } from '../../../trace/wire/wire.js';
import type { AcceptorReply, ScenarioStep, Scenario } from './scenario.js';
import { type ScenarioConfig, votesInReplies } from './trace.js';
import type { ValueTable } from './values.js';

/** The fields of an event, or of a reported vote, that name a proposal. */
interface ProposalFields {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
  readonly votes?: readonly object[];
}

/** Returns the scenario's trace with each proposal's value replaced by its lineage. */
export function reduceToSingleDecree(
  config: ScenarioConfig,
  scenario: Scenario,
  trace: Trace,
): Trace {
  const { values } = config;
  const tracker = new LineageTracker(config);
  for (const step of scenario) tracker.recordStep(step);
  const relabel = <Fields extends object>(fields: Fields): Fields => {
    const { ballot, value, votes } = fields as ProposalFields;
    if (votes !== undefined) return { ...fields, votes: votes.map(relabel) };
    if (ballot === undefined || value === undefined) return fields;
    const lineage = tracker.lineageRoots.get(keyOf(ballot, values.indexOf(value)));
    return lineage === undefined ? fields : { ...fields, value: values.toWireValue(lineage) };
  };
  const events = trace.events.map(({ event, line }) => ({ event: relabel(event), line }));
  return { ...trace, header: toSingleDecreeHeader(trace.header), events };
}

const keyOf = (ballot: BallotToken, value: Value): string => `${String(ballot)} ${value}`;

const formatUnquoted = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

/** Returns the votes that the promises for this ballot report. */
const votesReportedFor = (ballot: Ballot, replies: readonly Reply[]): Vote[] =>
  votesInReplies(replies.filter((reply) => reply.kind === 'promise' && reply.ballot === ballot));

const highestReportedVote = (ballot: Ballot, replies: readonly Reply[]): Vote | undefined =>
  votesReportedFor(ballot, replies).sort((a, b) => b.ballot - a.ballot)[0];

/**
 * Returns the value of the highest vote that promises for this ballot report, or null if they
 * report none.
 */
export function highestReportedValue(
  ballot: Ballot,
  receivedReplies: readonly AcceptorReply[],
  values: ValueTable,
): unknown {
  const vote = highestReportedVote(
    ballot,
    receivedReplies.flatMap(({ replies }) => replies),
  );
  return vote === undefined ? null : values.toWireValue(vote.value);
}

class LineageTracker {
  /** Maps each proposal, by `keyOf`, to the first value of its lineage. */
  readonly lineageRoots = new Map<string, Value>();
  private readonly proposals: Vote[] = [];
  /** The replies of the simulated acceptors, to any leader. */
  private readonly sentReplies: Reply[] = [];
  private readonly requests: ClientRequest[] = [];

  constructor(private readonly config: ScenarioConfig) {}

  recordStep(step: ScenarioStep): void {
    if (step.kind === 'step') {
      const { action, replies } = step.transition;
      this.sentReplies.push(...replies);
      // Simulated leaders always update the highest reported vote.
      if (action.kind === 'accept')
        this.assignLineage(action, highestReportedVote(action.ballot, this.sentReplies));
      return;
    }
    if (step.input.kind === 'propose') this.requests.push(step.input);
    const { ballots, values } = this.config;
    for (const message of step.outcome.out) {
      if (message.kind !== 'accept') continue;
      const [ballot, value] = [ballots.rankOf(message.ballot), values.indexOf(message.value)];
      if (!this.lineageRoots.has(keyOf(ballots.toPair(ballot), value)))
        this.recordProposal({ ballot, value }, step.receivedReplies);
    }
  }

  private lineageOf({ ballot, value }: Vote): Value {
    return this.lineageRoots.get(keyOf(this.config.ballots.toPair(ballot), value)) ?? value;
  }

  /**
   * Records the implementation's proposal. A valid proposal is derived from the highest reported
   * vote, or from a higher vote that the leader knows of.
   */
  private recordProposal(proposal: Vote, receivedReplies: readonly AcceptorReply[]): void {
    const { values } = this.config;
    const replies = receivedReplies.flatMap((received) => received.replies);
    const reportedVotes = votesReportedFor(proposal.ballot, replies);
    const highestBallot = Math.max(0, ...reportedVotes.map(({ ballot }) => ballot));
    const higherKnownVotes = [...votesInReplies(replies), ...this.proposals].filter(
      ({ ballot }) => ballot > highestBallot && ballot < proposal.ballot,
    );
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
    const { ballots, values } = this.config;
    const isSecondValueInBallot = this.proposals.some(
      (otherProposal) =>
        otherProposal.ballot === ballot && this.lineageOf(otherProposal) === lineage,
    );
    this.lineageRoots.set(
      keyOf(ballots.toPair(ballot), value),
      isSecondValueInBallot
        ? values.indexOf(`${formatUnquoted(values.toWireValue(value))}, in the same ballot`)
        : lineage,
    );
    this.proposals.push({ ballot, value });
  }
}
