/**
 * Infers the fields that partially logged events omit. A vote without a value is for its ballot's
 * proposal, and a promise without a report reports the correct vote. If no event gives a ballot's
 * value, up to MAX_GUESSES assignments are tried until one explains the trace.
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

/** One guess at all omitted fields: the resulting header, and a function that fills in an event. */
interface Completion {
  readonly header: TraceHeader;
  readonly of: (event: TraceEvent) => TraceEvent;
}

/** The proposed value of each ballot, by ballot key. */
type ValuesByBallot = ReadonlyMap<string, unknown>;

/** The number of guesses that are tried. */
const MAX_GUESSES = 200;

/** How well a guess at the omitted fields fits: without findings, with unresolved ones only, or with a violation. */
type GuessFit = 'valid' | 'unresolved' | 'invalid';

/**
 * Returns the first of the best-fitting guesses. Each node's events must be in that node's order.
 */
function findBestGuess<T extends { readonly trace: Trace }>(
  header: TraceHeader,
  events: readonly TraceEvent[],
  build: (completion: Completion) => T,
  fitOf: (candidate: T) => GuessFit,
): T {
  const ballots = new BallotValueGuesser(header, events);
  const dropOptions = promiseDropOptions(header, events);
  const isOnlyGuess = ballots.unknown.length === 0 && dropOptions.length === 1;
  let firstGuess: T | undefined;
  let firstUnresolved: T | undefined;
  let guessCount = 0;
  const withAssumptions = (candidate: T, promises: boolean, isOpen: boolean): T => ({
    ...candidate,
    trace: {
      ...candidate.trace,
      supposed: { values: ballots.unknown.length > 0, promises, isOpen },
    },
  });
  for (const proposed of ballots.ways()) {
    for (const dropsPromises of dropOptions) {
      const candidate = build(completionOf(header, events, ballots, proposed, dropsPromises));
      const fit = isOnlyGuess ? 'valid' : fitOf(candidate);
      if (fit === 'valid') return withAssumptions(candidate, dropsPromises, !isOnlyGuess);
      if (fit === 'unresolved') firstUnresolved ??= withAssumptions(candidate, dropsPromises, true);
      firstGuess ??= withAssumptions(candidate, dropsPromises, false);
      if (++guessCount === MAX_GUESSES)
        return firstUnresolved ?? withAssumptions(firstGuess, dropsPromises, true);
    }
  }
  return firstUnresolved ?? firstGuess!;
}

/**
 * Returns the options to try for promises without a report: true drops them, false infers the
 * report. They must be dropped if votes are incomplete, because they may have reported an unlogged
 * vote. Both are tried if only a crash can hide a vote. They are kept if dropping them would hide a
 * finding.
 */
function promiseDropOptions(
  header: TraceHeader,
  events: readonly TraceEvent[],
): readonly boolean[] {
  const { complete } = header;
  const nodesWithoutReports = new Set(
    events.flatMap((event) =>
      event.kind === 'promise' && event.votes === undefined && event.floor === undefined
        ? [event.at]
        : [],
    ),
  );
  if (nodesWithoutReports.size === 0 || needsPromises(header, events)) return [false];
  if (!complete.includes('accepted') || events.some(isUnknownVotes)) return [true];
  return events.some(
    ({ at, kind }) => (kind === 'crash' || kind === 'restart') && nodesWithoutReports.has(at),
  )
    ? [false, true]
    : [false];
}

/** Returns the trace of one decision with its omitted fields filled in. */
export function wholeTrace(trace: Trace, visibility?: Visibility): Trace {
  const bareEvents = trace.events.map(({ event }) => event);
  const build = ({ header, of }: Completion): { trace: Trace } => ({
    trace: {
      ...trace,
      header,
      events: trace.events.map(({ event, line }) => ({ event: of(event), line })),
    },
  });
  return bareEvents.some(isUntold)
    ? findBestGuess(trace.header, bareEvents, build, (candidate) =>
        fitOf(candidate.trace, visibility),
      ).trace
    : trace;
}

/** Merges per-node logs into one trace and fills in their omitted fields. */
export function linearizeWhole(parts: Parts, visibility?: Visibility): Linearized {
  const bareEvents = [...parts.byNode.values()].flat().map(({ event }) => event);
  const build = ({ header, of }: Completion): Linearized =>
    linearize(
      {
        ...parts,
        header,
        byNode: new Map(
          [...parts.byNode].map(([node, nodeEvents]) => [
            node,
            nodeEvents.map((partEvent) => ({ ...partEvent, event: of(partEvent.event) })),
          ]),
        ),
      },
      visibility,
    );
  return bareEvents.some(isUntold)
    ? findBestGuess(parts.header, bareEvents, build, ({ trace, unexplained }) => {
        const fit = fitOf(trace, visibility);
        return fit === 'valid' && unexplained.size > 0 ? 'invalid' : fit;
      })
    : linearize(parts, visibility);
}

/** Maps each filled-in event back to the event as it was logged. */
const originalEvents = new WeakMap<TraceEvent, TraceEvent>();

/**
 * Returns the trace with its events as they were logged. Use it before writing a trace, so that no
 * inferred field is written.
 */
export const asLogged = ({ supposed: _, ...trace }: Trace): Trace => ({
  ...trace,
  events: trace.events.map(({ event, line }) => ({
    event: originalEvents.get(event) ?? event,
    line,
  })),
});

function fitOf(trace: Trace, visibility: Visibility | undefined): GuessFit {
  const checker = classifyingBench(compile(trace), visibility);
  for (const { event, line } of trace.events) judge(checker, event, line);
  judgeMadeUp(checker);
  if (checker.findings.some((finding) => isSerious(finding) && !checker.resolutions.has(finding)))
    return 'invalid';
  return checker.findings.some(isSerious) ? 'unresolved' : 'valid';
}

class BallotValueGuesser {
  readonly keyOf: (token: BallotToken) => string;
  private readonly compare: (a: BallotToken, b: BallotToken) => number;
  private readonly known = new Map<string, unknown>();
  /** The ballots whose value no event gives, ascending. */
  readonly unknown: BallotToken[] = [];
  private readonly values: unknown[];

  constructor(
    header: TraceHeader,
    private readonly events: readonly TraceEvent[],
  ) {
    const order = ballotOrder(header);
    [this.keyOf, this.compare] = [(token) => order.key(token), (a, b) => order.compare(a, b)];
    const votes = events.flatMap(votesOf);
    // A proposal is the most reliable source of its ballot's value.
    const [proposals, allVotes] = [
      events.filter(({ kind }) => kind === 'accept').flatMap(votesOf),
      votes,
    ];
    for (const vote of [...proposals, ...allVotes])
      if (!lacksValue(vote) && !this.known.has(this.keyOf(vote.ballot)))
        this.known.set(this.keyOf(vote.ballot), vote.value);
    const unknownBallots = new Map(
      votes
        .filter((vote) => !this.known.has(this.keyOf(vote.ballot)))
        .map(({ ballot }) => [this.keyOf(ballot), ballot]),
    );
    this.unknown.push(...[...unknownBallots.values()].sort(this.compare));
    const loggedValues = [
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
          ...loggedValues,
          ...(header.noop === undefined ? [] : [header.noop]),
          ...(isAnyPossible ? [NOT_LOGGED] : []),
        ].map((value) => [canonicalJson(value), value]),
      ).values(),
    ];
  }

  /**
   * Yields assignments of values to ballots: first the one that correct leaders would produce, then
   * all of them.
   */
  *ways(): Generator<ValuesByBallot> {
    yield this.likely();
    const { length } = this.unknown;
    if (length === 0 || this.values.length === 0) return;
    const valueIndices = this.unknown.map(() => 0);
    for (;;) {
      yield new Map([
        ...this.known,
        ...this.unknown.map((ballot, index): [string, unknown] => [
          this.keyOf(ballot),
          this.values[valueIndices[index]!],
        ]),
      ]);
      let index = length - 1;
      while (index >= 0 && valueIndices[index] === this.values.length - 1)
        valueIndices[index--] = 0;
      if (index < 0) return;
      valueIndices[index]! += 1;
    }
  }

  /**
   * Gives each unknown ballot the value of the highest vote reported to it, or else the value of
   * the previous unknown ballot.
   */
  private likely(): ValuesByBallot {
    const proposed = new Map(this.known);
    const highestReports = new Map<string, BallotToken>();
    for (const event of this.events) {
      if (event.kind !== 'promise') continue;
      const key = this.keyOf(event.ballot);
      for (const { ballot } of event.votes ?? [])
        if (!highestReports.has(key) || this.compare(ballot, highestReports.get(key)!) > 0)
          highestReports.set(key, ballot);
    }
    let previousValue: unknown = this.values[0] ?? NOT_LOGGED;
    for (const ballot of this.unknown) {
      const highest = highestReports.get(this.keyOf(ballot));
      const value = highest === undefined ? undefined : proposed.get(this.keyOf(highest));
      proposed.set(
        this.keyOf(ballot),
        (previousValue = value === undefined ? previousValue : value),
      );
    }
    return proposed;
  }

  isBelow(a: BallotToken, b: BallotToken): boolean {
    return this.compare(a, b) < 0;
  }
}

function completionOf(
  header: TraceHeader,
  events: readonly TraceEvent[],
  ballots: BallotValueGuesser,
  proposed: ValuesByBallot,
  dropsPromises: boolean,
): Completion {
  const castVotes = new Map<string, ReportedVote[]>();
  const filledEvents = new Map<TraceEvent, TraceEvent>();
  for (const event of events) {
    const nodeVotes = castVotes.get(event.at) ?? [];
    castVotes.set(event.at, nodeVotes);
    if (event.kind === 'promise' && event.votes === undefined) {
      filledEvents.set(
        event,
        event.floor !== undefined
          ? { ...event, votes: [] }
          : dropsPromises
            ? toEmptyStateEvent(event)
            : Object.assign(
                markInferred({ ...event, votes: inferReport(event, nodeVotes, ballots) }),
                {
                  'x-inferred-report': true,
                },
              ),
      );
      continue;
    }
    const filled = !isUntold(event)
      ? event
      : markInferred(withValues(event, (ballot) => proposed.get(ballots.keyOf(ballot))));
    if (filled.kind === 'accepted') nodeVotes.push({ ballot: filled.ballot, value: filled.value });
    filledEvents.set(event, filled);
  }
  const complete = dropsPromises
    ? header.complete.filter((kind) => kind !== 'promise')
    : header.complete;
  for (const [event, filled] of filledEvents)
    if (filled !== event) originalEvents.set(filled, event);
  return { header: { ...header, complete }, of: (event) => filledEvents.get(event) ?? event };
}

/** Marks an event as having inferred fields, so that reports can say so. */
const markInferred = (event: TraceEvent): TraceEvent =>
  Object.assign({}, event, { 'x-in-part': true });

/**
 * Returns the report that a promise must have had: the acceptor's highest vote below its ballot.
 */
function inferReport(
  { ballot }: PromiseEvent,
  castVotes: readonly ReportedVote[],
  ballots: BallotValueGuesser,
): ReportedVote[] {
  const lowerVotes = castVotes.filter((vote) => ballots.isBelow(vote.ballot, ballot));
  return lowerVotes.length === 0
    ? []
    : [
        lowerVotes.reduce((highest, vote) =>
          ballots.isBelow(highest.ballot, vote.ballot) ? vote : highest,
        ),
      ];
}

/**
 * Replaces a promise with an empty `state` event. The promise may have reported unlogged votes, so
 * nothing is concluded from it.
 */
const toEmptyStateEvent = ({ at, i, loc, cause }: PromiseEvent): TraceEvent => ({
  at,
  kind: 'state',
  ...(i !== undefined && { i }),
  ...(loc !== undefined && { loc }),
  ...(cause !== undefined && { cause }),
});
