/**
 * Events that tell something only in part, told in full: a vote without a value is for what its ballot proposed, and a promise without votes
 * reported what its acceptor had to. Where a log does not say what a ballot proposed, it is whatever explains the rest, if something does.
 */
import type { Parts } from '../../trace/parts.js';
import type { Trace } from '../../trace/trace.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type {
  BallotToken,
  PromiseEvent,
  ReportedVote,
  TraceEvent,
  TraceHeader,
} from '../../trace/wire/wire.js';
import { isSerious } from '../rules/finding.js';
import { compile } from '../rules/compile.js';

import type { Linearized } from '../ordering/linearize.js';
import { linearize } from '../ordering/linearize.js';
import { isUntold, lacksValue, NOT_LOGGED, votesOf, withValues } from './untold.js';
import type { Visibility } from '../diagnosis/classify.js';
import { classifyingBench } from '../diagnosis/classify.js';
import { judgeMadeUp } from '../diagnosis/made-up.js';
import { isUnknownVotes } from '../rules/hidden-votes.js';
import { judge } from '../rules/judge.js';
import { needsPromises } from './needs-promises.js';

/** One way to tell everything. */
interface Completion {
  readonly header: TraceHeader;
  readonly of: (event: TraceEvent) => TraceEvent;
}

/** What a ballot proposed, by its key. */
type Proposed = ReadonlyMap<string, unknown>;

/** So many ways are tried. */
const MAX_TRIED = 200;

/** How well a guess at the omitted fields fits: without findings, with unresolved ones only, or with a violation. */
type Fit = 'valid' | 'unresolved' | 'invalid';

/** Returns the first of the best-fitting guesses. `events`: those of each node in its order. */
function inFull<T extends { readonly trace: Trace }>(
  header: TraceHeader,
  events: readonly TraceEvent[],
  make: (completion: Completion) => T,
  fitOf: (made: T) => Fit,
): T {
  const ballots = new Ballots(header, events);
  const leaveOut = promisesLeftOut(header, events);
  const isOnly = ballots.unknown.length === 0 && leaveOut.length === 1;
  let first: T | undefined;
  let firstUnresolved: T | undefined;
  let tried = 0;
  const supposing = (made: T, promises: boolean, isOpen: boolean): T => ({
    ...made,
    trace: { ...made.trace, supposed: { values: ballots.unknown.length > 0, promises, isOpen } },
  });
  for (const proposed of ballots.ways()) {
    for (const isLeftOut of leaveOut) {
      const made = make(completionOf(header, events, ballots, proposed, isLeftOut));
      const fit = isOnly ? 'valid' : fitOf(made);
      if (fit === 'valid') return supposing(made, isLeftOut, !isOnly);
      if (fit === 'unresolved') firstUnresolved ??= supposing(made, isLeftOut, true);
      first ??= supposing(made, isLeftOut, false);
      if (++tried === MAX_TRIED) return firstUnresolved ?? supposing(first, isLeftOut, true);
    }
  }
  return firstUnresolved ?? first!;
}

/**
 * Whether promises without votes are left out: they must be if votes may be missing from the log, for they may have reported one; and they may
 * be if only a stop can have swallowed one. They stay if that would hide a finding.
 */
function promisesLeftOut(header: TraceHeader, events: readonly TraceEvent[]): readonly boolean[] {
  const { complete } = header;
  const silent = new Set(
    events.flatMap((event) =>
      event.kind === 'promise' && event.votes === undefined && event.floor === undefined
        ? [event.at]
        : [],
    ),
  );
  if (silent.size === 0 || needsPromises(header, events)) return [false];
  if (!complete.includes('accepted') || events.some(isUnknownVotes)) return [true];
  return events.some(({ at, kind }) => (kind === 'crash' || kind === 'restart') && silent.has(at))
    ? [false, true]
    : [false];
}

/** The lines of one decision, told in full. */
export function wholeTrace(trace: Trace, visibility?: Visibility): Trace {
  const inOrder = trace.events.map(({ event }) => event);
  const make = ({ header, of }: Completion): { trace: Trace } => ({
    trace: {
      ...trace,
      header,
      events: trace.events.map(({ event, line }) => ({ event: of(event), line })),
    },
  });
  return inOrder.some(isUntold)
    ? inFull(trace.header, inOrder, make, (made) => fitOf(made.trace, visibility)).trace
    : trace;
}

/** An order for logs of single nodes, told in full. */
export function linearizeWhole(parts: Parts, visibility?: Visibility): Linearized {
  const inOrder = [...parts.byNode.values()].flat().map(({ event }) => event);
  const make = ({ header, of }: Completion): Linearized =>
    linearize(
      {
        ...parts,
        header,
        byNode: new Map(
          [...parts.byNode].map(([node, own]) => [
            node,
            own.map((each) => ({ ...each, event: of(each.event) })),
          ]),
        ),
      },
      visibility,
    );
  return inOrder.some(isUntold)
    ? inFull(parts.header, inOrder, make, ({ trace, unexplained }) => {
        const fit = fitOf(trace, visibility);
        return fit === 'valid' && unexplained.size > 0 ? 'invalid' : fit;
      })
    : linearize(parts, visibility);
}

/** The events that were told in full, as they were before. */
const logged = new WeakMap<TraceEvent, TraceEvent>();

/** The trace in its order with the lines as they are, for those who write it: what was supposed is nobody's to say. */
export const asLogged = ({ supposed: _, ...trace }: Trace): Trace => ({
  ...trace,
  events: trace.events.map(({ event, line }) => ({ event: logged.get(event) ?? event, line })),
});

function fitOf(trace: Trace, visibility: Visibility | undefined): Fit {
  const bench = classifyingBench(compile(trace), visibility);
  for (const { event, line } of trace.events) judge(bench, event, line);
  judgeMadeUp(bench);
  if (bench.findings.some((finding) => isSerious(finding) && !bench.resolutions.has(finding)))
    return 'invalid';
  return bench.findings.some(isSerious) ? 'unresolved' : 'valid';
}

class Ballots {
  readonly keyOf: (token: BallotToken) => string;
  private readonly compare: (one: BallotToken, other: BallotToken) => number;
  private readonly known = new Map<string, unknown>();
  /** Those of which no line says what they proposed, ascending. */
  readonly unknown: BallotToken[] = [];
  private readonly values: unknown[];

  constructor(
    header: TraceHeader,
    private readonly events: readonly TraceEvent[],
  ) {
    const order = ballotOrder(header);
    [this.keyOf, this.compare] = [
      (token) => order.key(token),
      (one, other) => order.compare(one, other),
    ];
    const votes = events.flatMap(votesOf);
    // Who proposes knows best.
    const [proposals, others] = [
      events.filter(({ kind }) => kind === 'accept').flatMap(votesOf),
      votes,
    ];
    for (const vote of [...proposals, ...others])
      if (!lacksValue(vote) && !this.known.has(this.keyOf(vote.ballot)))
        this.known.set(this.keyOf(vote.ballot), vote.value);
    const open = new Map(
      votes
        .filter((vote) => !this.known.has(this.keyOf(vote.ballot)))
        .map(({ ballot }) => [this.keyOf(ballot), ballot]),
    );
    this.unknown.push(...[...open.values()].sort(this.compare));
    const said = [
      ...this.known.values(),
      ...events.flatMap((event) =>
        'value' in event && event.value !== undefined ? [event.value] : [],
      ),
    ];
    const isAnyPossible =
      !header.complete.includes('propose') || events.some(({ kind }) => kind === 'lost');
    this.values = [
      ...new Map(
        [
          ...said,
          ...(header.noop === undefined ? [] : [header.noop]),
          ...(isAnyPossible ? [NOT_LOGGED] : []),
        ].map((value) => [canonicalJson(value), value]),
      ).values(),
    ];
  }

  /** What the ballots can have proposed: what correct leaders would have first, and then all there is. */
  *ways(): Generator<Proposed> {
    yield this.likely();
    const { length } = this.unknown;
    if (length === 0 || this.values.length === 0) return;
    const chosen = this.unknown.map(() => 0);
    for (;;) {
      yield new Map([
        ...this.known,
        ...this.unknown.map((ballot, at): [string, unknown] => [
          this.keyOf(ballot),
          this.values[chosen[at]!],
        ]),
      ]);
      let at = length - 1;
      while (at >= 0 && chosen[at] === this.values.length - 1) chosen[at--] = 0;
      if (at < 0) return;
      chosen[at]! += 1;
    }
  }

  /** The value of the highest vote that was reported to the ballot; where none was, that of the ballot before. */
  private likely(): Proposed {
    const proposed = new Map(this.known);
    const reported = new Map<string, BallotToken>();
    for (const event of this.events) {
      if (event.kind !== 'promise') continue;
      const key = this.keyOf(event.ballot);
      for (const { ballot } of event.votes ?? [])
        if (!reported.has(key) || this.compare(ballot, reported.get(key)!) > 0)
          reported.set(key, ballot);
    }
    let before: unknown = this.values[0] ?? NOT_LOGGED;
    for (const ballot of this.unknown) {
      const highest = reported.get(this.keyOf(ballot));
      const value = highest === undefined ? undefined : proposed.get(this.keyOf(highest));
      proposed.set(this.keyOf(ballot), (before = value === undefined ? before : value));
    }
    return proposed;
  }

  isBelow(one: BallotToken, other: BallotToken): boolean {
    return this.compare(one, other) < 0;
  }
}

function completionOf(
  header: TraceHeader,
  events: readonly TraceEvent[],
  ballots: Ballots,
  proposed: Proposed,
  isLeftOut: boolean,
): Completion {
  const cast = new Map<string, ReportedVote[]>();
  const whole = new Map<TraceEvent, TraceEvent>();
  for (const event of events) {
    const own = cast.get(event.at) ?? [];
    cast.set(event.at, own);
    if (event.kind === 'promise' && event.votes === undefined) {
      whole.set(
        event,
        event.floor !== undefined
          ? { ...event, votes: [] }
          : isLeftOut
            ? nothingSaid(event)
            : Object.assign(supposed({ ...event, votes: reportOf(event, own, ballots) }), {
                'x-inferred-report': true,
              }),
      );
      continue;
    }
    const told = !isUntold(event)
      ? event
      : supposed(withValues(event, (ballot) => proposed.get(ballots.keyOf(ballot))));
    if (told.kind === 'accepted') own.push({ ballot: told.ballot, value: told.value });
    whole.set(event, told);
  }
  const complete = isLeftOut
    ? header.complete.filter((kind) => kind !== 'promise')
    : header.complete;
  for (const [event, told] of whole) if (told !== event) logged.set(told, event);
  return { header: { ...header, complete }, of: (event) => whole.get(event) ?? event };
}

/** Whoever reads it in a report must know. */
const supposed = (event: TraceEvent): TraceEvent => Object.assign({}, event, { 'x-in-part': true });

/** The highest of its votes below the ballot. */
function reportOf(
  { ballot }: PromiseEvent,
  cast: readonly ReportedVote[],
  ballots: Ballots,
): ReportedVote[] {
  const below = cast.filter((vote) => ballots.isBelow(vote.ballot, ballot));
  return below.length === 0
    ? []
    : [
        below.reduce((highest, vote) =>
          ballots.isBelow(highest.ballot, vote.ballot) ? vote : highest,
        ),
      ];
}

/** It may have reported votes that are not in the log: a promise is all that is known, and that forbids nothing. */
const nothingSaid = ({ at, i, loc, cause }: PromiseEvent): TraceEvent => ({
  at,
  kind: 'state',
  ...(i !== undefined && { i }),
  ...(loc !== undefined && { loc }),
  ...(cause !== undefined && { cause }),
});
