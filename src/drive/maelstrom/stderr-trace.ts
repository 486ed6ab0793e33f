/** Checks the paxos-trace events that Maelstrom nodes write to stderr against the Paxos rules. */

import { type Verdict, VERDICTS, ruleNamed, severityRankOf } from '../../../model/rules/rules.js';
import { LimitError } from '../../base/base.js';
import type { Limits } from '../../check/evidence/limits.js';
import type { UnresolvedPrerequisite } from '../../check/evidence/types.js';
import {
  type CheckOptions,
  type CheckResult,
  checkNodeLogs,
  toNodeLogs,
} from '../../check/pipeline.js';
import { isSafetyFinding } from '../../check/rules/finding.js';
import { createImpactBudget } from '../../check/types/result.js';
import { describeCheck } from '../../report/check/check-report.js';
import { TraceError } from '../../trace/parse/errors.js';
import { positionInTrace } from '../../trace/trace.js';
import { LATEST_VERSION, TRACE_FORMAT } from '../../trace/wire/validate.js';
import { type StderrEvent, type StderrRecord, StderrEvents, toNodeTrace } from './stderr-events.js';

export interface StderrTraceViolation {
  /** `inconclusive` means that a rule is definitely violated, but the impact is unknown. */
  readonly verdict: Exclude<Verdict, 'conforms'>;
  readonly rule: string;
  /** The `x-key` of the events as JSON text, or else the `id` of their header. */
  readonly key?: string;
  readonly file: string;
  readonly line: number;
  /** The lines of the text report, as `paxcheck check` prints them. */
  readonly report: readonly string[];
}

export interface StderrTraceSummary {
  readonly events: number;
  /** The number of traces with each verdict. There is one trace for each key of each round. */
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly rulesExercised: readonly string[];
  /** Sentences about what was assumed, and what could not be checked. */
  readonly notes: readonly string[];
  /** Describes the first invalid header or event that is no ordinary logging. It prevents a pass. */
  readonly invalid?: string;
  /** Describes the first limit that kept events from being checked. It prevents a pass. */
  readonly unchecked?: string;
  /** Describes the first finding that only missing events could explain. It prevents a pass. */
  readonly unresolved?: string;
  /** The first of the most serious violations. */
  readonly violation?: StderrTraceViolation;
}

/** Bounds the memory and the checking time that one round's events take. */
const MAX_TRACE_CHARACTERS = 32_000_000;
const MAX_NOTES = 5;

const EMPTY_SUMMARY: StderrTraceSummary = {
  events: 0,
  verdicts: { conforms: 0, deviates: 0, inconclusive: 0, unsafe: 0 },
  rulesExercised: [],
  notes: [],
};

const NOTES = {
  sizeLimit:
    `Only the first ${MAX_TRACE_CHARACTERS / 1e6} million characters of trace events in a round ` +
    'were checked. Lower --rate or --time-limit to check all events.',
  assumedHeader:
    'The nodes wrote no trace header, so paxcheck assumed majority quorums and that any event ' +
    'may be missing. Write a header to check more rules.',
  assumedOneRegister:
    'The events have no "x-key" field, so they were checked as one register. If each key has its ' +
    'own ballots, add "x-key" to every event.',
  maybeSeveralRegisters:
    'Events without a header, "slot" or "x-key" were not checked, because they may belong to ' +
    'one register or to several. Add "x-key" to every event, or write a header.',
  insufficientEvidence:
    'Some traces are inconclusive, because events are missing or a search reached its limit. ' +
    'Declare the logged kinds as "complete", and flush each event before sending its message.',
};

/** The events of one round, in which every node starts with an empty state. */
export class StderrTraces {
  private readonly eventsByNode: ReadonlyMap<string, StderrEvents>;
  private characterCount = 0;

  constructor(
    private readonly nodeIds: readonly string[],
    stderrFileOf: (node: string) => string,
    private readonly limits?: Limits,
  ) {
    this.eventsByNode = new Map(
      nodeIds.map((node) => [node, new StderrEvents(node, stderrFileOf(node))]),
    );
  }

  /** Must receive every line of stderr, so that findings cite the lines of the saved file. */
  addLine(node: string, line: string): void {
    if (this.characterCount > MAX_TRACE_CHARACTERS) return;
    if (this.eventsByNode.get(node)!.addLine(line)) this.characterCount += line.length;
  }

  /** A killed node may not have flushed its last events. */
  noteRestart(node: string): void {
    this.eventsByNode.get(node)!.addGap();
  }

  /** Checks the events, and adds the results to the summary of the earlier rounds, if any. */
  async check(earlier?: StderrTraceSummary): Promise<StderrTraceSummary | undefined> {
    const nodes = [...this.eventsByNode.values()];
    const events = nodes.flatMap((node) => node.events);
    if (events.length === 0) return earlier;

    let summary = earlier ?? EMPTY_SUMMARY;
    summary = { ...summary, events: summary.events + events.length };
    if (this.characterCount > MAX_TRACE_CHARACTERS)
      summary = withUnchecked(summary, NOTES.sizeLimit);
    const damage = nodes.find((node) => node.damage !== undefined)?.damage;
    if (damage !== undefined) summary = withNote(summary, describeError(damage));

    const declaredHeader = events.find(({ header }) => header !== undefined)?.header;
    if (declaredHeader === undefined) {
      if (events.every(({ key, data }) => key === undefined && !('slot' in data)))
        return withNote(withVerdict(summary, 'inconclusive'), NOTES.maybeSeveralRegisters);
      summary = withNote(summary, NOTES.assumedHeader);
    }
    const header = declaredHeader ?? assumeHeader(this.nodeIds, events);
    const options = { limits: this.limits, explorations: createImpactBudget(this.limits) };
    for (const [key, eventsOfKey] of groupByKey(events)) {
      try {
        const { result, invalidLines } = await checkEvents(eventsOfKey, header, options);
        const isTracing = declaredHeader !== undefined || result.tested;
        const invalidEvent = invalidLines.find(({ event }) => isTracing && hasPaxosField(event));
        if (invalidEvent) summary = withInvalid(summary, invalidEvent.error);
        else if (invalidLines[0]) summary = withNote(summary, describeError(invalidLines[0].error));
        summary =
          invalidEvent && result.verdict === 'conforms'
            ? withVerdict(summary, 'inconclusive')
            : withResult(summary, result, key);
        // Beyond the size limit, it is paxcheck that has dropped events.
        if (this.characterCount <= MAX_TRACE_CHARACTERS)
          summary = withUnresolved(summary, result, earlier !== undefined);
      } catch (error) {
        if (!(error instanceof TraceError || error instanceof LimitError)) throw error;
        summary = withNote(withVerdict(summary, 'inconclusive'), describeError(error));
        if (error instanceof LimitError) summary = withUnchecked(summary, describeError(error));
        else if (declaredHeader !== undefined) summary = withInvalid(summary, error);
      }
      if (summary.violation?.verdict === 'unsafe') break;
    }
    return summary;
  }
}

/** A key-value store is a replicated log if its events have slots, and otherwise has registers. */
function assumeHeader(nodeIds: readonly string[], events: readonly StderrEvent[]): StderrRecord {
  const hasPairBallots = events.some(({ data }) => Array.isArray(data.ballot));
  const data = {
    format: TRACE_FORMAT,
    version: LATEST_VERSION,
    profile: events.some((event) => 'slot' in event.data) ? 'multi' : 'register',
    nodes: nodeIds.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
    quorums: { kind: 'majority' },
    ballots: { kind: hasPairBallots ? 'pair' : 'integer' },
    complete: [],
    durable: 'before-send',
    source: { implementation: 'not named' },
  };
  return { file: events[0]!.file, line: events[0]!.line, data };
}

/** Nodes separate their traces by `x-key`, or by a header with another `id` before each trace. */
function groupByKey(events: readonly StderrEvent[]): Map<string | undefined, StderrEvent[]> {
  const idOf = ({ header }: StderrEvent): string | undefined =>
    typeof header?.data.id === 'string' ? header.data.id : undefined;
  const hasSeveralIds = new Set(events.flatMap((event) => idOf(event) ?? [])).size > 1;
  return Map.groupBy(events, (event) => event.key ?? (hasSeveralIds ? idOf(event) : undefined));
}

interface InvalidLine {
  readonly error: TraceError;
  readonly event: StderrEvent;
}

/** Ordinary logging may also have `at` and `kind`, as in `{"at":"n0","kind":"read","key":3}`. */
const hasPaxosField = ({ data }: StderrEvent): boolean => 'ballot' in data || 'slot' in data;

/** The events are trusted like a log file's, because a killed node's last events may be missing. */
async function checkEvents(
  events: readonly StderrEvent[],
  defaultHeader: StderrRecord,
  options: CheckOptions,
): Promise<{ result: CheckResult; invalidLines: InvalidLine[] }> {
  const invalidLines: InvalidLine[] = [];
  const traces = [...Map.groupBy(events, ({ file }) => file).values()].map((eventsOfNode) =>
    toNodeTrace(eventsOfNode[0]!.header ?? defaultHeader, eventsOfNode, (error, event) =>
      invalidLines.push({ error, event }),
    ),
  );
  return { result: await checkNodeLogs(toNodeLogs(traces), 'log', options), invalidLines };
}

function withResult(
  earlier: StderrTraceSummary,
  result: CheckResult,
  key: string | undefined,
): StderrTraceSummary {
  const { verdict, first, trace } = result;
  let summary = earlier;
  if (first !== undefined && result.register === true && key === undefined)
    summary = withNote(summary, NOTES.assumedOneRegister);

  const exercised = Object.keys(result.exercised).filter((rule) => result.exercised[rule]! > 0);
  summary = {
    ...withVerdict(summary, verdict),
    rulesExercised: [...new Set([...summary.rulesExercised, ...exercised])].sort(),
  };
  for (const assumption of result.evidence?.assumptions ?? [])
    if (assumption.kind === 'exception')
      summary = withNote(
        summary,
        `The trace events need the exception ${assumption.id}; see spec/synod.md.`,
      );
  if (verdict === 'conforms') return summary;
  if (first === undefined)
    return result.tested ? withNote(summary, NOTES.insufficientEvidence) : summary;
  // In a whole-log trace, a harmless deviation may come first.
  const { rule, line } =
    verdict === 'deviates' ? (result.findings.find(isSafetyFinding) ?? first) : first;
  const violation = {
    verdict,
    rule,
    ...(key !== undefined && { key }),
    ...positionInTrace(trace, line),
    report: describeCheck(result),
  };
  const isWorst = summary.violation === undefined || isWorse(violation, summary.violation);
  return isWorst ? { ...summary, violation } : summary;
}

function isWorse(a: StderrTraceViolation, b: StderrTraceViolation): boolean {
  const rankOf = ({ rule }: StderrTraceViolation): number =>
    severityRankOf(ruleNamed(rule).severity);
  return a.verdict === b.verdict
    ? rankOf(a) < rankOf(b)
    : VERDICTS.indexOf(a.verdict) < VERDICTS.indexOf(b.verdict);
}

/**
 * Even a node that flushes every event may be killed between storing a vote and logging it, or keep
 * state from an earlier round.
 */
const isCausedByTest = (
  { at, blindSpots }: UnresolvedPrerequisite,
  isLaterRound: boolean,
): boolean =>
  blindSpots.some((spot) =>
    spot.kind === 'gap' ? spot.node === at : isLaterRound && spot.kind === 'open-start',
  );

function withUnresolved(
  summary: StderrTraceSummary,
  result: CheckResult,
  isLaterRound: boolean,
): StderrTraceSummary {
  const gap = result.evidence?.gaps
    .filter((candidate) => candidate.kind === 'unresolved')
    .find((candidate) => !isCausedByTest(candidate, isLaterRound));
  if (gap === undefined || summary.unresolved !== undefined) return summary;
  const { file, line } = positionInTrace(result.trace, gap.line);
  const unresolved =
    `${file}:${line} violates ${gap.rule}, unless events are missing. ` +
    `Expected: ${gap.expected}. Actual: ${gap.got}. ` +
    'If the nodes write and flush every event before sending its message, look for a bug there.';
  return { ...summary, unresolved };
}

const withVerdict = (summary: StderrTraceSummary, verdict: Verdict): StderrTraceSummary => ({
  ...summary,
  verdicts: { ...summary.verdicts, [verdict]: summary.verdicts[verdict] + 1 },
});

const withNote = (summary: StderrTraceSummary, note: string): StderrTraceSummary => ({
  ...summary,
  notes: [...new Set([...summary.notes, note])].slice(0, MAX_NOTES),
});

const withInvalid = (summary: StderrTraceSummary, error: TraceError): StderrTraceSummary => ({
  ...withNote(summary, describeError(error)),
  invalid: summary.invalid ?? describeError(error),
});

const withUnchecked = (summary: StderrTraceSummary, note: string): StderrTraceSummary => ({
  ...withNote(summary, note),
  unchecked: summary.unchecked ?? note,
});

function describeError(error: TraceError | LimitError): string {
  const place =
    error instanceof TraceError ? `${error.location.file}:${error.location.line}: ` : '';
  return `Some trace events were not checked. ${place}${error.message}. Hint: ${error.hint}.`;
}
