/**
 * Replaces the values in a register's events by labels, so that the trace can be checked with the
 * rules of single-decree Paxos.
 */

import { derivedFrom, loggedEventOf } from '../../../trace/logged-event.js';
import type { Trace } from '../../../trace/trace.js';
import { ballotOrder } from '../../../trace/wire/ballots.js';
import { votesWithBallot } from '../../../trace/wire/promise-votes.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type {
  BallotToken,
  ChosenEvent,
  DecidedEvent,
  ReportedVote,
  TraceEvent,
  TraceHeader,
} from '../../../trace/wire/wire.js';
import { isNoBallot } from '../../rules/symbol-table.js';
import { asLogged } from '../../single-decree/infer-fields.js';
import { votesOf } from '../../single-decree/partial-events.js';

/**
 * Returns the replacement value for a ballot, or null to drop the ballot's proposals and votes.
 * `isFirst` is false for a second value in the same ballot.
 */
export type ValueLabeller = (ballot: BallotToken, isFirst: boolean) => string | null;

const BALLOT_VALUE_LABEL = "the ballot's value";
const SECOND_VALUE_LABEL = 'another value in the same ballot';
const UNPROPOSED_VALUE_LABEL = 'a value that no ballot proposed';
export const UNIFORM_LABELS = [BALLOT_VALUE_LABEL, SECOND_VALUE_LABEL, UNPROPOSED_VALUE_LABEL];

/**
 * Replaces the values of all ballots by the same label. Only a second value within one ballot gets
 * a different label.
 */
export const uniformLabel: ValueLabeller = (_, isFirst) =>
  isFirst ? BALLOT_VALUE_LABEL : SECOND_VALUE_LABEL;

/** Relabels a register's events one at a time with `uniformLabel`, for incremental checking. */
export class IncrementalRelabeller {
  readonly header: TraceHeader;
  private readonly values: BallotValues;

  constructor(header: TraceHeader) {
    this.values = new BallotValues(header, []);
    this.header = toSingleDecreeHeader(header);
  }

  relabel(event: TraceEvent): TraceEvent {
    this.values.record(event);
    return this.values.relabelEvent(event, uniformLabel);
  }
}

/** Undoes the relabelling of a trace's events and `toSingleDecreeHeader`, keeping the order. */
export const restoreRegisterTrace = (trace: Trace, { complete }: TraceHeader): Trace => {
  const { events, header: markedHeader, ...otherFields } = asLogged(trace);
  const { 'x-register': _, ...header } = markedHeader as TraceHeader & { 'x-register'?: true };
  return {
    ...otherFields,
    header: {
      ...header,
      profile: 'register',
      complete: [...complete.filter((kind) => kind === 'propose'), ...header.complete],
    },
    events: events.map(({ event, line }) => ({ event: loggedEventOf(event), line })),
  };
};

/**
 * Returns the header for checking a register trace as single-decree Paxos. It no longer declares
 * `propose` events complete, because a register's clients request operations, not the values that
 * are chosen.
 */
export const toSingleDecreeHeader = (header: TraceHeader): TraceHeader => ({
  ...header,
  // The rules must not treat a register's value as chosen for good (rules/reports.ts).
  ...{ 'x-register': true },
  profile: 'synod',
  complete: header.complete.filter((kind) => kind !== 'propose'),
});

export const isDecisionWithoutBallot = (event: TraceEvent): event is ChosenEvent | DecidedEvent =>
  (event.kind === 'chosen' || event.kind === 'decided') && event.ballot === undefined;

/** Records the value that each ballot proposed, as far as the trace shows it. */
export class BallotValues {
  private readonly keyOf: (token: BallotToken) => string;
  private readonly firstValueByBallot = new Map<string, string>();
  /** Maps a value to the ballot that proposed it, or to null if several ballots did. */
  private readonly ballotByValue = new Map<string, BallotToken | null>();
  /** True if every ballot that can be chosen shows its value, blind spots aside. */
  readonly areAllValuesLogged: boolean;
  private readonly noop: string | undefined;
  /**
   * The decisions whose value may have been proposed by a ballot that is missing from the trace.
   * Relabelling replaces these decisions with placeholders.
   */
  readonly unattributedDecisions = new Set<TraceEvent>();

  constructor(header: TraceHeader, events: readonly TraceEvent[]) {
    const order = ballotOrder(header);
    const { complete, noop } = header;
    this.noop = noop === undefined ? undefined : canonicalJson(noop);
    this.keyOf = (token) => order.key(token);
    for (const event of [...events.filter(({ kind }) => kind === 'accept'), ...events])
      this.record(event);
    this.areAllValuesLogged =
      (complete.includes('accept') || complete.includes('accepted')) &&
      events
        .flatMap(votesOf)
        .every(({ ballot }) => this.firstValueByBallot.has(this.keyOf(ballot)));
  }

  record(event: TraceEvent): void {
    for (const { ballot, value } of votesOf(event)) {
      if (value === undefined) continue;
      const [key, text] = [this.keyOf(ballot), canonicalJson(value)];
      if (!this.firstValueByBallot.has(key)) this.firstValueByBallot.set(key, text);
      const knownBallot = this.ballotByValue.get(text);
      this.ballotByValue.set(
        text,
        knownBallot === undefined || (knownBallot !== null && this.keyOf(knownBallot) === key)
          ? ballot
          : null,
      );
    }
  }

  /**
   * Returns true for a decision whose value no ballot proposed, although all proposals or all votes
   * are logged.
   */
  hasUnproposedValue(event: TraceEvent): boolean {
    return (
      isDecisionWithoutBallot(event) &&
      this.areAllValuesLogged &&
      !this.ballotByValue.has(canonicalJson(event.value))
    );
  }

  /** Returns true if both ballots are known to have proposed the same value. */
  haveSameValue(a: BallotToken, b: BallotToken): boolean {
    const value = this.firstValueByBallot.get(this.keyOf(a));
    return value !== undefined && value === this.firstValueByBallot.get(this.keyOf(b));
  }

  /** Returns true if the ballot is known to have proposed the header's `noop`. */
  isNoop(ballot: BallotToken): boolean {
    return this.noop !== undefined && this.noop === this.firstValueByBallot.get(this.keyOf(ballot));
  }

  /** Returns the relabelled single-decree trace. */
  relabelTrace(trace: Trace, label: ValueLabeller): Trace {
    const events = trace.events.map(({ event, line }) => ({
      event: derivedFrom(event, this.relabelEvent(event, label)),
      line,
    }));
    return { ...trace, header: toSingleDecreeHeader(trace.header), events };
  }

  relabelEvent(event: TraceEvent, label: ValueLabeller): TraceEvent {
    const labelOf = ({
      ballot,
      value,
    }: {
      readonly ballot: BallotToken;
      readonly value?: unknown;
    }): string | null =>
      label(
        ballot,
        value === undefined ||
          this.firstValueByBallot.get(this.keyOf(ballot)) === canonicalJson(value),
      );
    const relabelVotes = (votes: readonly ReportedVote[]): ReportedVote[] =>
      votes.flatMap((vote) => (labelOf(vote) === null ? [] : [{ ...vote, value: labelOf(vote) }]));
    switch (event.kind) {
      case 'accept':
      case 'accepted': {
        const value = labelOf(event);
        return value === null ? toPlaceholder(event) : { ...event, value };
      }
      case 'promise':
        return event.votes === undefined
          ? event
          : { ...event, votes: relabelVotes(votesWithBallot(event.votes)) };
      case 'restart':
        return event.votes === undefined ? event : { ...event, votes: relabelVotes(event.votes) };
      case 'state': {
        const { decided: _, ...fields } = event;
        const isDeletion =
          event.votes?.length === 0 || (event.promised !== undefined && isNoBallot(event.promised));
        const otherFields = isDeletion ? { ...fields, 'x-deletion': true } : fields;
        return otherFields.votes === undefined
          ? otherFields
          : { ...otherFields, votes: relabelVotes(otherFields.votes) };
      }
      case 'chosen':
      case 'decided': {
        if (this.unattributedDecisions.has(event)) return toPlaceholder(event);
        const ballot = event.ballot ?? this.ballotByValue.get(canonicalJson(event.value));
        if (ballot == null)
          return this.hasUnproposedValue(event)
            ? { ...event, value: UNPROPOSED_VALUE_LABEL }
            : toPlaceholder(event);
        const value = labelOf({ ...event, ballot });
        return value === null ? toPlaceholder(event) : { ...event, ballot, value };
      }
      case 'propose':
      case 'returned':
      case 'unknown':
      case 'failed':
        return toPlaceholder(event);
      default:
        return event;
    }
  }
}

/** Returns an empty `state` event that keeps the original event's position in its node's order. */
const toPlaceholder = ({ at, i, incarnation, cause, loc }: TraceEvent): TraceEvent => ({
  at,
  kind: 'state',
  ...(i !== undefined && { i }),
  ...(incarnation !== undefined && { incarnation }),
  ...(cause !== undefined && { cause }),
  ...(loc !== undefined && { loc }),
});
