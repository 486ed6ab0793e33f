/** Relabels the values of a register's events, so that the rules of one decision apply to them. */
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

/** The same lines with another value for each ballot; null: as if nothing had happened in it. `isFirst`: false for a second value in the same ballot. */
export type Label = (ballot: BallotToken, isFirst: boolean) => string | null;

const ITS_OWN = 'the value of its ballot';
const NOT_ITS_OWN = 'another value in the same ballot';
const OF_NO_BALLOT = 'a value of no ballot';

/** All that a ballot says of its value is that it is its own. */
export const byBallot: Label = (_, isFirst) => (isFirst ? ITS_OWN : NOT_ITS_OWN);

/** The same, event by event, for whoever checks them as they come. */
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

/** The events that were given other values, as they were before. */
const unlabelled = new WeakMap<TraceEvent, TraceEvent>();

/** The same lines as they were logged, in the order of these. */
export const asRegisterAgain = (trace: Trace): Trace => {
  const { events, header, ...rest } = asLogged(trace);
  return {
    ...rest,
    header: { ...header, profile: 'register' },
    events: events.map(({ event, line }) => ({ event: unlabelled.get(event) ?? event, line })),
  };
};

/** Returns the event as it was logged, before its values were relabelled. */
export const unlabelledEvent = (event: TraceEvent): TraceEvent => unlabelled.get(event) ?? event;

/** What clients want of a register is not what it decides. */
export const oneDecision = (header: TraceHeader): TraceHeader => ({
  ...header,
  profile: 'synod',
  complete: header.complete.filter((kind) => kind !== 'propose'),
});

/** What each ballot proposed, as far as the log tells it. */
export class BallotValues {
  private readonly keyOf: (token: BallotToken) => string;
  private readonly first = new Map<string, string>();
  /** The ballots that proposed a value, by the value; null if there are several. */
  private readonly ballotOf = new Map<string, BallotToken | null>();
  private readonly isWhole: boolean;
  /** Decisions whose value may come from a ballot in a blind spot. They are left out. */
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
      const known = this.ballotOf.get(text);
      this.ballotOf.set(
        text,
        known === undefined || (known !== null && this.keyOf(known) === key) ? ballot : null,
      );
    }
  }

  /** True for a decision whose value no ballot has, although all proposals or all votes are logged. */
  isOfNoBallot(event: TraceEvent): boolean {
    if ((event.kind !== 'chosen' && event.kind !== 'decided') || event.ballot !== undefined)
      return false;
    return this.isWhole && !this.ballotOf.has(canonicalJson(event.value));
  }

  /** It is known that both proposed this value. */
  areSame(one: BallotToken, other: BallotToken): boolean {
    const value = this.first.get(this.keyOf(one));
    return value !== undefined && value === this.first.get(this.keyOf(other));
  }

  /** As the trace of one decision. */
  traceWith(trace: Trace, label: Label): Trace {
    const events = trace.events.map(({ event, line }) => {
      const given = this.labelled(event, label);
      if (given !== event) unlabelled.set(given, event);
      return { event: given, line };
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
    const votesFor = (votes: readonly ReportedVote[]): ReportedVote[] =>
      votes.flatMap((vote) => (labelOf(vote) === null ? [] : [{ ...vote, value: labelOf(vote) }]));
    switch (event.kind) {
      case 'accept':
      case 'accepted': {
        const value = labelOf(event);
        return value === null ? silent(event) : { ...event, value };
      }
      case 'promise':
        return event.votes === undefined ? event : { ...event, votes: votesFor(event.votes) };
      case 'restart':
        return event.votes === undefined ? event : { ...event, votes: votesFor(event.votes) };
      case 'state': {
        const { decided: _, ...rest } = event;
        return rest.votes === undefined ? rest : { ...rest, votes: votesFor(rest.votes) };
      }
      case 'chosen':
      case 'decided': {
        const ballot = event.ballot ?? this.ballotOf.get(canonicalJson(event.value));
        if (ballot == null)
          return this.isOfNoBallot(event) && !this.unplaced.has(event)
            ? { ...event, value: OF_NO_BALLOT }
            : silent(event);
        const value = labelOf({ ...event, ballot });
        return value === null ? silent(event) : { ...event, ballot, value };
      }
      case 'propose':
      case 'returned':
      case 'unknown':
      case 'failed':
        return silent(event);
      default:
        return event;
    }
  }
}

/** It keeps its place, and says nothing. */
const silent = ({ at, i, incarnation, cause, loc }: TraceEvent): TraceEvent => ({
  at,
  kind: 'state',
  ...(i !== undefined && { i }),
  ...(incarnation !== undefined && { incarnation }),
  ...(cause !== undefined && { cause }),
  ...(loc !== undefined && { loc }),
});
