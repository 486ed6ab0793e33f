/**
 * A register: one value that changes. It is judged as single decisions, for that is what it is for each update once it is chosen: all values
 * that are chosen later contain it. First all ballots are taken to have the same value, which puts to the test what acceptors and leaders do,
 * whatever the values are. Then, where something is wrong, there are two: one with a certain update, and one without.
 */
import { CLIENTS_AGREE } from '../../../../model/rules/rules.js';
import type { Ballot } from '../../../../model/words.js';
import { shorten } from '../../../trace/parse/show.js';
import type { Trace } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type {
  BallotToken,
  ReportedVote,
  TraceEvent,
  TraceHeader,
} from '../../../trace/wire/wire.js';
import { ballotOrder } from '../../../trace/wire/ballots.js';
import { compile } from '../../rules/compile.js';
import { whatClientsSaw } from '../../linearizability/clients.js';
import type { Finding } from '../../rules/finding.js';
import { isSerious } from '../../rules/finding.js';
import type { CheckResult } from '../../analysis/result.js';
import { isTested, notTestedOf } from '../../analysis/result.js';
import { Updates } from './updates.js';
import { votesOf } from '../../decision/untold.js';
import { asLogged } from '../../decision/whole.js';

export const isRegister = ({ profile }: TraceHeader): boolean => profile === 'register';

/** The same lines with another value for each ballot; null: as if nothing had happened in it. `isFirst`: false for a second value in the same ballot. */
type Label = (ballot: BallotToken, isFirst: boolean) => string | null;

const ITS_OWN = 'the value of its ballot';
const NOT_ITS_OWN = 'another value in the same ballot';
const OF_NO_BALLOT = 'a value of no ballot';

/** All that a ballot says of its value is that it is its own. */
const byBallot: Label = (_, isFirst) => (isFirst ? ITS_OWN : NOT_ITS_OWN);

/** Logs of a register as those of one decision: by their ballots alone. */
export const asDecisions = (traces: readonly Trace[]): Trace[] => {
  const values = new BallotValues(
    traces[0]!.header,
    traces.flatMap((trace) => trace.events.map(({ event }) => event)),
  );
  return traces.map((trace) => values.traceWith(trace, byBallot));
};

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

/** So many updates are followed to see what a broken rule can cost. */
const MAX_FOLLOWED = 6;

/** `judge`: as logs of one decision. */
export function checkRegister(
  traces: readonly Trace[],
  judge: (traces: readonly Trace[]) => CheckResult,
): CheckResult {
  const isOfClients =
    traces.length === 1 && traces[0]!.events.every(({ event }) => OF_CLIENTS.has(event.kind));
  return withClients(
    isOfClients ? withoutNodes(traces[0]!, judge) : judgeUpdates(traces, judge),
    traces,
  );
}

/** Nodes did nothing that could be judged. */
function withoutNodes(trace: Trace, judge: (traces: readonly Trace[]) => CheckResult): CheckResult {
  const result = judge([{ ...trace, header: oneDecision(trace.header), events: [] }]);
  return asRegister(
    { ...result, events: trace.events.length, trace: { ...result.trace, events: trace.events } },
    0,
  );
}

/** What clients saw can be judged only where the order of lines is the real one, and no write is missing. */
function withClients(result: CheckResult, [trace, ...others]: readonly Trace[]): CheckResult {
  const { header, events } = trace!;
  if (
    others.length > 0 ||
    header.order !== 'total' ||
    header.linearized === true ||
    !header.complete.includes('propose') ||
    events.some(({ event }) => event.kind === 'lost')
  )
    return result;
  const { operations, isLinearizable, line, because = [] } = whatClientsSaw(events, header.initial);
  if (operations === 0) return result;
  const exercised = { ...result.exercised, [CLIENTS_AGREE.id]: operations };
  const shown = { ...result, exercised, tested: true, trace: withOperations(result.trace) };
  if (isLinearizable === true)
    return {
      ...shown,
      verdict:
        result.verdict === 'inconclusive' && !result.tested && result.lost === 0
          ? 'conforms'
          : result.verdict,
    };
  if (isLinearizable === null || line === undefined)
    return {
      ...shown,
      verdict: result.verdict === 'unsafe' ? 'unsafe' : 'inconclusive',
      spentOnClients: true,
    };
  const { event } = events.find((each) => each.line === line)!;
  const finding: Finding = {
    line,
    rule: CLIENTS_AGREE.id,
    severity: CLIENTS_AGREE.severity,
    at: event.at,
    blocked: [],
    because,
    expected: 'what some order of the operations explains',
    got: describeReturn(event),
  };
  const findings = [...result.findings, finding].sort((one, other) => one.line - other.line);
  return { ...shown, verdict: 'unsafe', findings, first: findings.find(isSerious) };
}

const describeReturn = (event: TraceEvent): string =>
  event.kind === 'failed'
    ? 'that it had no effect'
    : event.kind !== 'returned'
      ? event.kind
      : event.applied === false
        ? `not applied${event.value === undefined ? '' : `, for the value is ${shorten(canonicalJson(event.value))}`}`
        : event.value === undefined
          ? 'done'
          : `the value ${shorten(canonicalJson(event.value))}`;

const OF_CLIENTS: ReadonlySet<string> = new Set(['propose', 'returned', 'unknown', 'failed']);

/** With the lines of clients as they were logged. */
const withOperations = (trace: Trace): Trace => ({
  ...trace,
  events: trace.events.map(({ event, line }) => ({
    event: OF_CLIENTS.has(unlabelled.get(event)?.kind ?? '') ? unlabelled.get(event)! : event,
    line,
  })),
});

function judgeUpdates(
  traces: readonly Trace[],
  judge: (traces: readonly Trace[]) => CheckResult,
): CheckResult {
  const events = traces.flatMap((trace) => trace.events.map(({ event }) => event));
  const isPerNode = traces[0]!.header.order !== 'total';
  const inOrder = isPerNode
    ? [...events].sort((one, other) => Number(one.i) - Number(other.i))
    : events;
  const values = new BallotValues(traces[0]!.header, inOrder);
  const labelled = (label: Label): Trace[] => traces.map((trace) => values.traceWith(trace, label));
  const plain = labelled(byBallot);
  const compiled = compile({ ...plain[0]!, events: plain.flatMap((trace) => trace.events) });
  const tokens = new Map(
    inOrder.flatMap(votesOf).map(({ ballot }) => [compiled.rankOf(ballot), ballot]),
  );
  const updates = new Updates(compiled, inOrder, (one, other) =>
    values.areSame(tokens.get(one)!, tokens.get(other)!),
  );
  const whole = judge(plain);
  const { lost } = updates;
  if (lost.length === 0 && (whole.verdict === 'unsafe' || !whole.findings.some(isSerious)))
    return asRegister(whole, updates.chosen.length);
  const follow = (update: Ballot, surely = false): CheckResult => {
    const having = updates.containing(update, Infinity, surely);
    const name = compiled.names.ballot(update);
    return judge(
      labelled((token, isFirst) => {
        const ballot = compiled.rankOf(token);
        return ballot < update
          ? null
          : having.has(ballot) && (isFirst || ballot !== update)
            ? `with the update of ${name}`
            : `without the update of ${name}`;
      }),
    );
  };
  let isUnknown = false;
  // The updates that can be lost next are the last ones.
  for (const update of lost.length > 0
    ? lost.slice(0, 1)
    : updates.proposed.slice(-MAX_FOLLOWED).reverse()) {
    const result = follow(update);
    if (result.verdict === 'unsafe')
      return {
        ...asRegister(result, updates.chosen.length),
        update: compiled.names.ballot(update),
      };
    // Whoever can have heard of it may as well have gone by others.
    isUnknown ||= result.verdict === 'inconclusive' || follow(update, true).verdict === 'unsafe';
  }
  const result = asRegister(whole, updates.chosen.length);
  return isUnknown || lost.length > 0 ? { ...result, verdict: 'inconclusive' } : result;
}

/** Nothing was asked of values: whoever changes one may make of it what it likes. */
function asRegister(result: CheckResult, chosen: number): CheckResult {
  const isBroken = (rule: string): boolean =>
    result.findings.some((finding: Finding) => finding.rule === rule);
  const asked = { 'accept-takes-highest-vote': 0, validity: 0, agreement: Math.max(0, chosen - 1) };
  const exercised = {
    ...result.exercised,
    ...Object.fromEntries(Object.entries(asked).filter(([rule]) => !isBroken(rule))),
  };
  const tested = isTested(exercised);
  return {
    ...result,
    exercised,
    notTested: notTestedOf(exercised),
    lacking: result.lacking.filter(({ rule }) => !(rule in asked)),
    tested,
    register: true,
    verdict: result.verdict === 'conforms' && !tested ? 'inconclusive' : result.verdict,
  };
}

/** Three values were decided, one after the other; or a node proposed another value than the one that it knew to be decided. Whoever keeps to one decision does neither. */
export function changesKnowingly(events: Trace['events']): boolean {
  const known = new Map<string, Set<string>>();
  const decided = new Set<string>();
  for (const { event } of events) {
    if (
      event.kind === 'accept' &&
      event.value !== undefined &&
      known.get(event.at)?.has(canonicalJson(event.value)) === false
    )
      return true;
    if ((event.kind !== 'decided' && event.kind !== 'chosen') || event.value === undefined)
      continue;
    const value = canonicalJson(event.value);
    decided.add(value);
    known.set(event.at, (known.get(event.at) ?? new Set()).add(value));
  }
  return decided.size > 2;
}

/** What clients want of a register is not what it decides. */
const oneDecision = (header: TraceHeader): TraceHeader => ({
  ...header,
  profile: 'synod',
  complete: header.complete.filter((kind) => kind !== 'propose'),
});

/** What each ballot proposed, as far as the log tells it. */
class BallotValues {
  private readonly keyOf: (token: BallotToken) => string;
  private readonly first = new Map<string, string>();
  /** The ballots that proposed a value, by the value; null if there are several. */
  private readonly ballotOf = new Map<string, BallotToken | null>();
  private isWhole: boolean;

  constructor(header: TraceHeader, events: readonly TraceEvent[]) {
    const order = ballotOrder(header);
    const { complete } = header;
    this.keyOf = (token) => order.key(token);
    this.isWhole = complete.includes('accept') || complete.includes('accepted');
    for (const event of [...events.filter(({ kind }) => kind === 'accept'), ...events])
      this.see(event);
  }

  see(event: TraceEvent): void {
    if (event.kind === 'lost') this.isWhole = false;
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
          return ballot === undefined && this.isWhole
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
