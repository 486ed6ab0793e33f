/** Relabels the values in a register's events so that the single-decree rules apply to them. */
import type { Trace } from '../../../trace/trace.js';
import { ballotOrder } from '../../../trace/wire/ballots.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type {
  BallotToken,
  ReportedVote,
  TraceEvent,
  TraceHeader,
} from '../../../trace/wire/wire.js';
import { votesOf } from '../../single-decree/untold.js';
import { asLogged } from '../../single-decree/whole.js';

/**
 * Returns the replacement value for a ballot, or null to drop the ballot's proposals and votes.
 * `isFirst` is false for a second value in the same ballot.
 */
export type Label = (ballot: BallotToken, isFirst: boolean) => string | null;

const BALLOT_VALUE_LABEL = 'the value of its ballot';
const SECOND_VALUE_LABEL = 'another value in the same ballot';
const UNPROPOSED_VALUE_LABEL = 'a value of no ballot';

/** Gives all ballots the same value, so that only a second value within one ballot differs. */
export const byBallot: Label = (_, isFirst) => (isFirst ? BALLOT_VALUE_LABEL : SECOND_VALUE_LABEL);

/** Applies `uniformLabel` to one event at a time, for incremental checking. */
export class ByBallots {
  readonly header: TraceHeader;
  private readonly values: BallotValues;

  constructor(header: TraceHeader) {
    this.values = new BallotValues(header, []);
    this.header = oneDecision(header);
  }

  take(event: TraceEvent): TraceEvent {
    this.values.see(event);
    return this.values.labelled(event, byBallot);
  }
}

/** Maps each relabelled event to the original event. */
const originalEvents = new WeakMap<TraceEvent, TraceEvent>();

/** Restores the original register events of a relabelled trace, keeping its order. */
export const asRegisterAgain = (trace: Trace): Trace => {
  const { events, header, ...rest } = asLogged(trace);
  return {
    ...rest,
    header: { ...header, profile: 'register' },
    events: events.map(({ event, line }) => ({ event: originalEvents.get(event) ?? event, line })),
  };
};

/** Returns the event as it was logged, before its values were relabelled. */
export const unlabelledEvent = (event: TraceEvent): TraceEvent =>
  originalEvents.get(event) ?? event;

/**
 * Returns the header of the relabelled trace. `propose` is no longer complete, because a register's
 * clients request operations, not the values that are chosen.
 */
export const oneDecision = (header: TraceHeader): TraceHeader => ({
  ...header,
  profile: 'synod',
  complete: header.complete.filter((kind) => kind !== 'propose'),
});

/** Records the value that each ballot proposed, as far as the trace shows it. */
export class BallotValues {
  private readonly keyOf: (token: BallotToken) => string;
  private readonly first = new Map<string, string>();
  /** Maps a value to the ballot that proposed it, or to null if several ballots did. */
  private readonly ballotOf = new Map<string, BallotToken | null>();
  private readonly isWhole: boolean;
  /** Decisions whose value may come from a ballot in a blind spot. Relabelling drops them. */
  readonly unplaced = new Set<TraceEvent>();

  constructor(header: TraceHeader, events: readonly TraceEvent[]) {
    const order = ballotOrder(header);
    const { complete } = header;
    this.keyOf = (token) => order.key(token);
    this.isWhole = complete.includes('accept') || complete.includes('accepted');
    for (const event of [...events.filter(({ kind }) => kind === 'accept'), ...events])
      this.see(event);
  }

  see(event: TraceEvent): void {
    for (const { ballot, value } of votesOf(event)) {
      if (value === undefined) continue;
      const [key, text] = [this.keyOf(ballot), canonicalJson(value)];
      if (!this.first.has(key)) this.first.set(key, text);
      const knownBallot = this.ballotOf.get(text);
      this.ballotOf.set(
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
  isOfNoBallot(event: TraceEvent): boolean {
    if ((event.kind !== 'chosen' && event.kind !== 'decided') || event.ballot !== undefined)
      return false;
    return this.isWhole && !this.ballotOf.has(canonicalJson(event.value));
  }

  /** Returns true if both ballots are known to have proposed the same value. */
  areSame(a: BallotToken, b: BallotToken): boolean {
    const value = this.first.get(this.keyOf(a));
    return value !== undefined && value === this.first.get(this.keyOf(b));
  }

  /** Returns the relabelled single-decree trace. */
  traceWith(trace: Trace, label: Label): Trace {
    const events = trace.events.map(({ event, line }) => {
      const relabelled = this.labelled(event, label);
      if (relabelled !== event) originalEvents.set(relabelled, event);
      return { event: relabelled, line };
    });
    return { ...trace, header: oneDecision(trace.header), events };
  }

  labelled(event: TraceEvent, label: Label): TraceEvent {
    const labelOf = ({
      ballot,
      value,
    }: {
      readonly ballot: BallotToken;
      readonly value?: unknown;
    }): string | null =>
      label(
        ballot,
        value === undefined || this.first.get(this.keyOf(ballot)) === canonicalJson(value),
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
        return event.votes === undefined ? event : { ...event, votes: relabelVotes(event.votes) };
      case 'restart':
        return event.votes === undefined ? event : { ...event, votes: relabelVotes(event.votes) };
      case 'state': {
        const { decided: _, ...rest } = event;
        return rest.votes === undefined ? rest : { ...rest, votes: relabelVotes(rest.votes) };
      }
      case 'chosen':
      case 'decided': {
        const ballot = event.ballot ?? this.ballotOf.get(canonicalJson(event.value));
        if (ballot == null)
          return this.isOfNoBallot(event) && !this.unplaced.has(event)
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
