/**
 * Infers the fields that partially logged events omit. A vote without a value is for its ballot's
 * proposal, and a promise without a report reports the correct vote. If no event gives a ballot's
 * value, up to MAX_GUESSES assignments are tried until one explains the trace.
 */

import { derivedFrom } from '../../trace/logged-event.js';
import type { Trace } from '../../trace/trace.js';
import type { PromiseEvent, ReportedVote, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { type Visibility, createClassifyingContext } from '../diagnosis/classify.js';
import { checkUnrequestedValues } from '../diagnosis/unrequested-values.js';
import { type MergedTrace, type PartsToMerge, linearize } from '../ordering/linearize.js';
import { checkEvent } from '../rules/check-event.js';
import { compileTrace } from '../rules/compile.js';
import { isSafetyFinding } from '../rules/finding.js';
import { isUnknownVotesMarker } from '../rules/hidden-votes.js';
import { type ValuesByBallot, BallotValueGuesser } from './ballot-values.js';
import { mayEndPhase1Early, needsPromises } from './needs-promises.js';
import { isPartiallyLogged, votesOf, withValues } from './partial-events.js';

/** One guess at all omitted fields: the resulting header, and a function that fills in an event. */
interface Completion {
  readonly header: TraceHeader;
  readonly fillIn: (event: TraceEvent) => TraceEvent;
}

/** The maximum number of guesses at a trace's omitted fields that are tried. */
const MAX_GUESSES = 200;

/**
 * How well a guess at the omitted fields fits the trace, from best to worst: no findings; only
 * findings that unlogged events could explain; a rule violation; a violation of consensus itself.
 * The last two are distinguished because a wrong guess can create a false disagreement in a trace
 * that only violates a lesser rule.
 */
const GUESS_FITS = ['valid', 'unresolved', 'invalid', 'violates-consensus'] as const;
type GuessFit = (typeof GUESS_FITS)[number];

/**
 * Returns the guess at the omitted fields that fits the trace best, preferring the earliest on a
 * tie. Each node's events must be in that node's order.
 */
function findBestGuess<T extends { readonly trace: Trace }>(
  header: TraceHeader,
  events: readonly TraceEvent[],
  build: (completion: Completion) => T,
  fitOf: (candidate: T) => GuessFit,
): T {
  const valueGuesser = new BallotValueGuesser(header, events);
  const dropOptions = promiseDropOptions(header, events);
  const isOnlyGuess = valueGuesser.unknownBallots.length === 0 && dropOptions.length === 1;
  let bestGuess: { candidate: T; fit: GuessFit; dropsPromises: boolean } | undefined;
  let guessCount = 0;
  const attachAssumptions = (candidate: T, hasDroppedPromises: boolean, isOpen: boolean): T => ({
    ...candidate,
    trace: {
      ...candidate.trace,
      supposed: {
        values: valueGuesser.unknownBallots.length > 0,
        promises: hasDroppedPromises,
        earlyEnd: valueGuesser.unknownBallots.length > 0 && mayEndPhase1Early(candidate.trace),
        isOpen,
      },
    },
  });
  for (const valuesByBallot of valueGuesser.assignments()) {
    for (const dropsPromises of dropOptions) {
      const candidate = build(
        completionOf(header, events, valueGuesser, valuesByBallot, dropsPromises),
      );
      const fit = isOnlyGuess ? 'valid' : fitOf(candidate);
      if (fit === 'valid') return attachAssumptions(candidate, dropsPromises, !isOnlyGuess);
      if (bestGuess === undefined || GUESS_FITS.indexOf(fit) < GUESS_FITS.indexOf(bestGuess.fit))
        bestGuess = { candidate, fit, dropsPromises };
      if (++guessCount === MAX_GUESSES)
        return attachAssumptions(bestGuess.candidate, bestGuess.dropsPromises, true);
    }
  }
  const { candidate, fit, dropsPromises } = bestGuess!;
  return attachAssumptions(candidate, dropsPromises, fit === 'unresolved');
}

/**
 * Returns the ways to handle promises that do not log their reported vote: true drops these
 * promises, and false infers the vote. If the trace does not log every vote, the promises are
 * dropped, because they may have reported an unlogged vote. If only a crash can leave a vote
 * unlogged, both ways are tried. The promises are always kept if dropping them would hide a
 * violation.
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
  if (!complete.includes('accepted') || events.some(isUnknownVotesMarker)) return [true];
  return events.some(
    ({ at, kind }) => (kind === 'crash' || kind === 'restart') && nodesWithoutReports.has(at),
  )
    ? [false, true]
    : [false];
}

const completedTrace = (trace: Trace, { header, fillIn }: Completion): Trace => ({
  ...trace,
  header,
  events: trace.events.map(({ event, line }) => ({ event: fillIn(event), line })),
});

/** Yields the trace under every guess at its omitted fields. There may be exponentially many. */
export function* allGuesses(trace: Trace): Generator<Trace> {
  const { header } = trace;
  const events = trace.events.map(({ event }) => event);
  const valueGuesser = new BallotValueGuesser(header, events);
  const dropOptions = promiseDropOptions(header, events);
  for (const values of valueGuesser.assignments())
    for (const drops of dropOptions)
      yield completedTrace(trace, completionOf(header, events, valueGuesser, values, drops));
}

/** Returns the trace of one consensus instance with its omitted fields filled in. */
export function inferOmittedFields(trace: Trace, visibility?: Visibility): Trace {
  const bareEvents = trace.events.map(({ event }) => event);
  const build = (completion: Completion): { trace: Trace } => ({
    trace: completedTrace(trace, completion),
  });
  return bareEvents.some(isPartiallyLogged)
    ? findBestGuess(trace.header, bareEvents, build, (candidate) =>
        fitOf(candidate.trace, visibility),
      ).trace
    : trace;
}

/** Merges per-node logs into one trace and fills in their omitted fields. */
export function linearizeWithInferredFields(
  parts: PartsToMerge,
  visibility?: Visibility,
): MergedTrace {
  const bareEvents = [...parts.eventsByNode.values()].flat().map(({ event }) => event);
  const build = ({ header, fillIn }: Completion): MergedTrace =>
    linearize(
      {
        ...parts,
        header,
        eventsByNode: new Map(
          [...parts.eventsByNode].map(([node, nodeEvents]) => [
            node,
            nodeEvents.map((partEvent) => ({ ...partEvent, event: fillIn(partEvent.event) })),
          ]),
        ),
      },
      visibility,
    );
  return bareEvents.some(isPartiallyLogged)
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
  const checker = createClassifyingContext(compileTrace(trace), visibility);
  for (const { event, line } of trace.events) checkEvent(checker, event, line);
  checkUnrequestedValues(checker);
  const violations = checker.findings.filter((finding) => !checker.resolutions.has(finding));
  if (violations.some(({ severity }) => severity === 'consensus')) return 'violates-consensus';
  if (violations.some(isSafetyFinding)) return 'invalid';
  return checker.findings.some(isSafetyFinding) ? 'unresolved' : 'valid';
}

function completionOf(
  header: TraceHeader,
  events: readonly TraceEvent[],
  valueGuesser: BallotValueGuesser,
  valuesByBallot: ValuesByBallot,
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
                markInferred({ ...event, votes: inferReport(event, nodeVotes, valueGuesser) }),
                {
                  'x-inferred-report': true,
                },
              ),
      );
      continue;
    }
    const filledEvent = !isPartiallyLogged(event)
      ? event
      : markInferred(withValues(event, (ballot) => valuesByBallot.get(valueGuesser.keyOf(ballot))));
    // A promise, restart or state also shows votes that precede the trace or were not logged.
    if (filledEvent.kind === 'accepted' || 'votes' in filledEvent)
      nodeVotes.push(...votesOf(filledEvent));
    filledEvents.set(event, filledEvent);
  }
  const complete = dropsPromises
    ? header.complete.filter((kind) => kind !== 'promise')
    : header.complete;
  for (const [event, filledEvent] of filledEvents)
    if (filledEvent !== event) originalEvents.set(derivedFrom(event, filledEvent), event);
  return { header: { ...header, complete }, fillIn: (event) => filledEvents.get(event) ?? event };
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
  valueGuesser: BallotValueGuesser,
): ReportedVote[] {
  const lowerVotes = castVotes.filter((vote) => valueGuesser.isBallotBelow(vote.ballot, ballot));
  return lowerVotes.length === 0
    ? []
    : [
        lowerVotes.reduce((highestVote, vote) =>
          valueGuesser.isBallotBelow(highestVote.ballot, vote.ballot) ? vote : highestVote,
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
