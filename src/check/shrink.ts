/**
 * Minimizes a trace by delta debugging, to a sub-trace whose first violation is the same rule at
 * the same line.
 */
import { severityRankOf } from '../../model/rules/rules.js';
import { minimizeList } from '../base/minimize.js';
import type { SourcePosition } from '../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import { positionInTrace } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { compileTrace } from './rules/compile.js';
import { insufficientQuorumLines } from './diagnosis/contradiction.js';
import { inferOmittedFields } from './single-decree/infer-fields.js';
import { isContradiction } from './single-decree/hidden-events.js';
import type { Finding } from './rules/finding.js';
import { projectOntoSlot } from './profiles/multi/slots/projection.js';
import type { CheckResult } from './types/result.js';
import { MAX_EXPLANATION_STEPS } from './types/result.js';
import { checkTrace } from './pipeline.js';
import { checkProfileOf } from './profiles/profiles.js';

export interface MinimizedTrace {
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
  /** The finding as reported for the original trace. `place` locates its line. */
  readonly finding: Finding;
  readonly place: Required<SourcePosition>;
  /** The number of events in the original trace. */
  readonly whole: number;
}

/** Returns the first finding of the highest severity. */
const firstMostSevere = (findings: readonly Finding[]): Finding | undefined => {
  const highestSeverity = Math.min(...findings.map(({ severity }) => severityRankOf(severity)));
  return findings.find(({ severity }) => severityRankOf(severity) === highestSeverity);
};

const allFindings = (trace: Trace, events: readonly TracedEvent[]): readonly Finding[] =>
  checkProfileOf(trace.header).findViolations({ ...trace, events });

const findingKey = ({ line, rule }: Finding): string => `${line} ${rule}`;

const hasUnresolved = ({ evidence }: CheckResult): boolean =>
  evidence!.gaps.some(({ kind }) => kind === 'unresolved') ||
  evidence!.assumptions.some(({ kind }) => kind === 'excused-start');

/**
 * Returns false if the minimized trace would have an unresolved finding because it has no event of
 * a kind that its header declares complete.
 */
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

/**
 * Returns true if the event affects the finding's slot. Those events nearly always suffice, so they
 * are tried first.
 */
const affectsSlotOf = ({ slot }: Finding, { event }: TracedEvent): boolean =>
  slot === undefined ||
  event.kind === 'configure' ||
  (event.kind === 'accepted' && event.upto !== undefined) ||
  projectOntoSlot(event, slot) !== null;

/**
 * Removes every event that the first finding does not need, without renaming ballots or editing
 * events. Returns null if the trace has no violation. Per-node traces must first be merged into a
 * total order (`mergeIntoTotalOrder`).
 */
export function shrink(original: Trace): MinimizedTrace | null {
  const { relabelsValues } = checkProfileOf(original.header);
  // A register is minimized as one decision: whether later values contain the lost update.
  const result = checkTrace(original, 'log', relabelsValues ? {} : { explorations: { left: 0 } });
  if (relabelsValues && result.first === undefined) return null;
  const trace = relabelsValues ? result.trace : original;
  if (result.explanation?.outcome === 'none')
    return buildResult(trace, result.first!, contradictingEvents(trace, result));
  if (!hasUnresolved(result)) return minimizeTrace(trace, new Set());
  // The minimized trace has no blind spots, so it may only reproduce a definite violation.
  const definiteFinding = firstMostSevere(
    result.findings.filter(({ unresolved }) => unresolved !== true),
  );
  if (definiteFinding === undefined) return null;
  const events = trace.events.filter((event) => affectsSlotOf(definiteFinding, event));
  const otherKeys = allFindings(trace, events)
    .map(findingKey)
    .filter((key) => key !== findingKey(definiteFinding));
  const minimized = minimizeTrace({ ...trace, events }, new Set(otherKeys));
  return minimized && { ...minimized, whole: trace.events.length };
}

/**
 * Minimizes the trace for its first finding, disregarding the findings whose keys are in
 * `ignoredKeys`.
 */
function minimizeTrace(trace: Trace, ignoredKeys: ReadonlySet<string>): MinimizedTrace | null {
  const findingsAmong = (events: readonly TracedEvent[]): readonly Finding[] =>
    allFindings(trace, events).filter((candidate) => !ignoredKeys.has(findingKey(candidate)));
  const finding = firstMostSevere(findingsAmong(trace.events));
  if (finding === undefined) return null;
  const isSameFinding = (candidate: Finding | undefined): boolean =>
    candidate?.line === finding.line && candidate.rule === finding.rule;
  const prefix = trace.events.filter(({ line }) => line <= finding.line);
  const mustStayDefinite = staysDefinite(trace, prefix);
  const reproduces = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    isSameFinding(firstMostSevere(findingsAmong(subset))) &&
    (!mustStayDefinite || staysDefinite(trace, subset))
      ? subset
      : null;
  const evidence = new Set(insufficientQuorumLines(finding));
  const reproducesWithEvidence = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    prefix.every((event) => !evidence.has(event.line) || subset.includes(event))
      ? reproduces(subset)
      : null;
  const remainingEvents = minimizeList(
    reproduces(prefix.filter((event) => affectsSlotOf(finding, event))) ?? prefix,
    reproducesWithEvidence,
  );
  const header = dropUnusedCompleteKinds(trace, remainingEvents, isSameFinding);
  // A header with fewer complete kinds needs fewer events to keep the finding definite.
  const smallerResult =
    header === trace.header
      ? null
      : minimizeTrace({ ...trace, header, events: remainingEvents }, ignoredKeys);
  return smallerResult === null
    ? buildResult(trace, finding, remainingEvents)
    : { ...smallerResult, finding, whole: trace.events.length };
}

/**
 * Returns the header without the `complete` kinds that have no remaining event and that the finding
 * does not depend on.
 */
function dropUnusedCompleteKinds(
  trace: Trace,
  remainingEvents: readonly TracedEvent[],
  isSameFinding: (candidate: Finding | undefined) => boolean,
): TraceHeader {
  let { header } = trace;
  for (const kind of trace.header.complete) {
    if (remainingEvents.some(({ event }) => event.kind === kind)) continue;
    const weakerHeader = {
      ...header,
      complete: header.complete.filter((completeKind) => completeKind !== kind),
    };
    if (
      isSameFinding(
        firstMostSevere(allFindings({ ...trace, header: weakerHeader }, remainingEvents)),
      )
    )
      header = weakerHeader;
  }
  return header;
}

/**
 * Returns the events that form the contradiction. In a replicated log, these are the original
 * events of the affected slot.
 */
function contradictingEvents(
  trace: Trace,
  { first, explanation, slots }: CheckResult,
): readonly TracedEvent[] {
  const slot = explanation?.slot === undefined ? undefined : slots?.get(explanation.slot);
  if (slot === undefined) return minimizeContradiction(trace, first!);
  const lines = new Set(minimizeContradiction(slot, first!).map(({ line }) => line));
  return trace.events.filter(({ line }) => lines.has(line));
}

/**
 * Minimizes a set of events that no run explains. Each subset is compiled again, because it may
 * have a different lowest ballot.
 */
function minimizeContradiction(trace: Trace, { line, because }: Finding): readonly TracedEvent[] {
  const budget = { left: MAX_EXPLANATION_STEPS };
  const prefix = trace.events.filter((event) => event.line <= line);
  const mustStayDefinite = staysDefinite(trace, prefix, MAX_EXPLANATION_STEPS);
  const isContradicted = (subTrace: Trace): boolean =>
    isContradiction(compileTrace(subTrace), subTrace.events, budget);
  const reproduces = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    subset.at(-1)?.line === line &&
    isContradicted(inferOmittedFields({ ...trace, events: subset })) &&
    (!mustStayDefinite || staysDefinite(trace, subset, MAX_EXPLANATION_STEPS))
      ? subset
      : null;
  return minimizeList(
    reproduces(prefix.filter((event) => event.line === line || because.includes(event.line))) ??
      prefix,
    reproduces,
  );
}

function buildResult(
  trace: Trace,
  finding: Finding,
  remainingEvents: readonly TracedEvent[],
): MinimizedTrace {
  return {
    header: closedHeader(trace.header, remainingEvents.length),
    events: remainingEvents.map(({ event }) => event),
    finding,
    place: positionInTrace(trace, finding.line),
    whole: trace.events.length,
  };
}
