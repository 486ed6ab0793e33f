/** A smallest sub-trace that breaks the same rule in the same line first. */
import { gravityOf } from '../../model/rules/rules.js';
import { minimal } from '../base/minimal.js';
import type { Place } from '../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import { placeIn } from '../trace/trace.js';
import { isWhole } from '../trace/wire/whole.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { compile } from './rules/compile.js';
import { evidenceOf, findingsIn } from './diagnosis/contradiction.js';
import { wholeTrace } from './single-decree/whole.js';
import { isContradiction } from './single-decree/hidden-events.js';
import type { Finding } from './rules/finding.js';
import { eventIn } from './profiles/multi/slots/slots.js';
import { findingsOfWhole } from './profiles/whole-log/core.js';
import type { CheckResult } from './types/result.js';
import { MAX_STEPS } from './types/result.js';
import { isLog, isRegister } from '../trace/wire/profiles.js';
import { checkTrace } from './pipeline.js';
import { findingsOfLog } from './profiles/multi/monitor.js';

export interface Shrunk {
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
  /** As it is in the whole trace, and where its line is to be found. */
  readonly finding: Finding;
  readonly place: Required<Place>;
  /** Events of the whole trace. */
  readonly whole: number;
}

/** The first finding of those that matter most. */
const firstOf = (findings: readonly Finding[]): Finding | undefined => {
  const gravest = Math.min(...findings.map(({ severity }) => gravityOf(severity)));
  return findings.find(({ severity }) => gravityOf(severity) === gravest);
};

const allFindings = (trace: Trace, events: readonly TracedEvent[]): readonly Finding[] =>
  isWhole(trace.header)
    ? findingsOfWhole(trace.header, events)
    : isLog(trace.header)
      ? findingsOfLog({ ...trace, events })
      : findingsInWhole(wholeTrace({ ...trace, events }));
const findingsInWhole = (trace: Trace): readonly Finding[] =>
  findingsIn(compile(trace), trace.events);

const keyOf = ({ line, rule }: Finding): string => `${line} ${rule}`;

const hasUnresolved = ({ evidence }: CheckResult): boolean =>
  evidence!.gaps.some(({ kind }) => kind === 'unresolved') ||
  evidence!.assumptions.some(({ kind }) => kind === 'excused-start');

/** False if a finding of the shrunk trace would be unresolved, because none of its events is of a kind that it declares complete. */
function staysDefinite(trace: Trace, events: readonly TracedEvent[], maxSteps = 0): boolean {
  const kinds = new Set<string>(events.map(({ event }) => event.kind));
  if (trace.header.complete.every((kind) => kinds.has(kind))) return true;
  const shrunkTrace = { ...trace, header: closedHeader(trace.header, events.length), events };
  return !hasUnresolved(checkTrace(shrunkTrace, 'log', { explorations: { left: 0 }, maxSteps }));
}

/** The `events` count tells a reader that the trace has no open ends. */
function closedHeader(header: TraceHeader, events: number): TraceHeader {
  const {
    events: _,
    'x-open-ended': __,
    ...rest
  } = header as TraceHeader & { 'x-open-ended'?: true };
  return { ...rest, events };
}

/** In a log, what is of the slot that is wrong comes first: nearly always it suffices. */
const isOf = ({ slot }: Finding, { event }: TracedEvent): boolean =>
  slot === undefined ||
  event.kind === 'configure' ||
  (event.kind === 'accepted' && event.upto !== undefined) ||
  eventIn(event, slot) !== null;

/**
 * Leaves out every event that the first finding can do without; ballots keep their names, and no line is changed. Null if nothing is
 * wrong. Logs without an order between nodes are put in one before (run-in-order.ts).
 */
export function shrink(given: Trace): Shrunk | null {
  // A register is shrunk as one decision: whether later values contain the update that is lost.
  const result = checkTrace(
    given,
    'log',
    isRegister(given.header) ? {} : { explorations: { left: 0 } },
  );
  if (isRegister(given.header) && result.first === undefined) return null;
  const trace = isRegister(given.header) ? result.trace : given;
  if (result.explanation?.outcome === 'none')
    return shrunk(trace, result.first!, contradictionOf(trace, result));
  if (!hasUnresolved(result)) return minimised(trace, new Set());
  // The shrunk trace has no blind spots, so only a definite violation may be its subject.
  const definite = firstOf(result.findings.filter(({ unresolved }) => unresolved !== true));
  if (definite === undefined) return null;
  const events = trace.events.filter((event) => isOf(definite, event));
  const others = allFindings(trace, events)
    .map(keyOf)
    .filter((key) => key !== keyOf(definite));
  const found = minimised({ ...trace, events }, new Set(others));
  return found && { ...found, whole: trace.events.length };
}

/** `ignored`: findings that neither are the subject nor stand in its way. */
function minimised(trace: Trace, ignored: ReadonlySet<string>): Shrunk | null {
  const findingsAmong = (events: readonly TracedEvent[]): readonly Finding[] =>
    allFindings(trace, events).filter((each) => !ignored.has(keyOf(each)));
  const finding = firstOf(findingsAmong(trace.events));
  if (finding === undefined) return null;
  const isSame = (found: Finding | undefined): boolean =>
    found?.line === finding.line && found.rule === finding.rule;
  const upTo = trace.events.filter(({ line }) => line <= finding.line);
  const mustStayDefinite = staysDefinite(trace, upTo);
  const enough = (rest: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    isSame(firstOf(findingsAmong(rest))) && (!mustStayDefinite || staysDefinite(trace, rest))
      ? rest
      : null;
  const evidence = new Set(evidenceOf(finding));
  const withEvidence = (rest: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    upTo.every((event) => !evidence.has(event.line) || rest.includes(event)) ? enough(rest) : null;
  const left = minimal(enough(upTo.filter((event) => isOf(finding, event))) ?? upTo, withEvidence);
  const header = claimingLess(trace, left, isSame);
  // A header with fewer complete kinds needs fewer events to keep the finding definite.
  const smaller =
    header === trace.header ? null : minimised({ ...trace, header, events: left }, ignored);
  return smaller === null
    ? shrunk(trace, finding, left)
    : { ...smaller, finding, whole: trace.events.length };
}

/** Without the kinds of which nothing is left in what the log says to be complete in, as far as the finding does not need that. */
function claimingLess(
  trace: Trace,
  left: readonly TracedEvent[],
  isSame: (found: Finding | undefined) => boolean,
): TraceHeader {
  let { header } = trace;
  for (const kind of trace.header.complete) {
    if (left.some(({ event }) => event.kind === kind)) continue;
    const less = { ...header, complete: header.complete.filter((one) => one !== kind) };
    if (isSame(firstOf(allFindings({ ...trace, header: less }, left)))) header = less;
  }
  return header;
}

/** The same of one slot, if it is a log: its lines, as the log has them. */
function contradictionOf(
  trace: Trace,
  { first, explanation, slots }: CheckResult,
): readonly TracedEvent[] {
  const slot = explanation?.slot === undefined ? undefined : slots?.get(explanation.slot);
  if (slot === undefined) return contradictionIn(trace, first!);
  const lines = new Set(contradictionIn(slot, first!).map(({ line }) => line));
  return trace.events.filter(({ line }) => lines.has(line));
}

/** Of lines that no run explains those that suffice; by themselves they may have other lowest ballots. */
function contradictionIn(trace: Trace, { line, because }: Finding): readonly TracedEvent[] {
  const budget = { left: MAX_STEPS };
  const upTo = trace.events.filter((event) => event.line <= line);
  const mustStayDefinite = staysDefinite(trace, upTo, MAX_STEPS);
  const isContradicted = (some: Trace): boolean =>
    isContradiction(compile(some), some.events, budget);
  const enough = (rest: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    rest.at(-1)?.line === line &&
    isContradicted(wholeTrace({ ...trace, events: rest })) &&
    (!mustStayDefinite || staysDefinite(trace, rest, MAX_STEPS))
      ? rest
      : null;
  return minimal(
    enough(upTo.filter((event) => event.line === line || because.includes(event.line))) ?? upTo,
    enough,
  );
}

function shrunk(trace: Trace, finding: Finding, left: readonly TracedEvent[]): Shrunk {
  return {
    header: closedHeader(trace.header, left.length),
    events: left.map(({ event }) => event),
    finding,
    place: placeIn(trace, finding.line),
    whole: trace.events.length,
  };
}
