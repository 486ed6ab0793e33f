/** A smallest sub-trace that breaks the same rule in the same line first. */
import { check } from './check.js';
import { isRegister } from './profiles/register/register.js';
import { gravityOf, isOfSafety } from '../../model/rules/rules.js';
import { minimal } from '../base/minimal.js';
import type { Place } from '../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import { placeIn } from '../trace/trace.js';
import { isWhole } from '../trace/wire/whole.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { compile } from './rules/compile.js';
import { evidenceOf, findingsIn } from './diagnosis/contradiction.js';
import { wholeTrace } from './decision/whole.js';
import { checkDecision } from './decision/decision.js';
import { missedBy, unloggedOf } from './rules/unlogged.js';
import { explained, isContradiction } from './decision/hidden-events.js';
import type { Finding } from './rules/finding.js';
import { checkLog, findingsOfLog, isLog } from './profiles/multi/stream/log-check.js';
import { eventIn } from './profiles/multi/slots/slots.js';
import { findingsOfWhole } from './profiles/whole-log/core.js';
import type { CheckResult } from './analysis/result.js';
import { MAX_STEPS } from './analysis/result.js';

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

/** A log without any line of a kind that it says to be complete in is not believed, and what seems wrong in it proves nothing. */
const isBelieved = (
  { header }: Trace,
  events: readonly TracedEvent[],
  findings: readonly Finding[],
): boolean =>
  missedBy(findings, unloggedOf(header, new Set(events.map(({ event }) => event.kind)))) === null;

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
export function shrink(trace: Trace): Shrunk | null {
  if (isRegister(trace.header)) {
    // As one decision: whether later values contain the update that is lost.
    const result = check(trace);
    return result.first === undefined ? null : shrink(result.trace);
  }
  const findings = allFindings(trace, trace.events);
  const finding = firstOf(findings);
  if (!isWhole(trace.header) && (finding === undefined || !isOfSafety(finding.severity))) {
    const result = isLog(trace.header)
      ? checkLog(trace)
      : explained(checkDecision(wholeTrace(trace), {}), {});
    if (result.explanation?.outcome === 'none')
      return shrunk(trace, result.first!, contradictionOf(trace, result));
  }
  if (finding === undefined) return null;
  const isSame = (found: Finding | undefined): boolean =>
    found?.line === finding.line && found.rule === finding.rule;
  const upTo = trace.events.filter(({ line }) => line <= finding.line);
  const mustBeBelieved =
    isBelieved(trace, trace.events, findings) && isBelieved(trace, upTo, allFindings(trace, upTo));
  const enough = (rest: readonly TracedEvent[]): readonly TracedEvent[] | null => {
    const found = allFindings(trace, rest);
    return isSame(firstOf(found)) && (!mustBeBelieved || isBelieved(trace, rest, found))
      ? rest
      : null;
  };
  const evidence = new Set(evidenceOf(finding));
  const withEvidence = (rest: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    upTo.every((event) => !evidence.has(event.line) || rest.includes(event)) ? enough(rest) : null;
  const left = minimal(enough(upTo.filter((event) => isOf(finding, event))) ?? upTo, withEvidence);
  const header = claimingLess(trace, left, isSame);
  // A log that claims less needs fewer lines to be believed.
  const smaller = header === trace.header ? null : shrink({ ...trace, header, events: left });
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
  const isContradicted = (some: Trace): boolean =>
    isContradiction(compile(some), some.events, budget);
  const enough = (rest: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    rest.at(-1)?.line === line && isContradicted(wholeTrace({ ...trace, events: rest }))
      ? rest
      : null;
  return minimal(
    enough(upTo.filter((event) => event.line === line || because.includes(event.line))) ?? upTo,
    enough,
  );
}

function shrunk(trace: Trace, finding: Finding, left: readonly TracedEvent[]): Shrunk {
  const { events: _, ...header } = trace.header;
  return {
    header: { ...header, events: left.length },
    events: left.map(({ event }) => event),
    finding,
    place: placeIn(trace, finding.line),
    whole: trace.events.length,
  };
}
