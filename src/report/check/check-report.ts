/**
 * Formats the result of checking a trace, as text and in the stable JSON format of docs/reference/json.md.
 */
import { severityRankOf, ruleNamed } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Finding } from '../../check/rules/finding.js';
import type { Explanation } from '../../check/types/result.js';
import { plural } from '../../base/base.js';
import { positionInTrace } from '../../trace/trace.js';
import { toPrintable, showText } from '../../trace/parse/show.js';
import { describeEvent, describeEventWithSource, originalLogLine } from '../text/event.js';
import { contextEvents, eventAt, traceOfFinding } from './event-lookup.js';
import { impactJson, findingWithImpact, describeImpact } from './impact.js';
import {
  describePossibleFailure,
  describeObservedFailure,
  registerJson,
} from './safety-failure.js';
import { describeCoverage, describeGap } from './evidence.js';
import { evidenceJson } from './evidence-json.js';
import { describeEvidence } from './evidence-text.js';
import { formatLineReference, formatPlace, describeWaitChain } from './places.js';
import { escapeWorkflowCommands, wrapLine } from '../text/terminal.js';

/**
 * Returns the title of a trace's report: the trace's file location, the number of additional input
 * files, and the trace ID.
 */
export function formatTraceTitle({ trace, evidence }: CheckResult): string {
  const otherFileCount = Math.max(countFiles(trace), evidence?.files.length ?? 0) - 1;
  const files = otherFileCount > 0 ? ` and ${plural(otherFileCount, 'more file')}` : '';
  const id = trace.header.id === undefined ? '' : ` (${trace.header.id})`;
  return `${formatPlace(trace, trace.headerLine)}${files}${id}`;
}

const countFiles = ({ places = [] }: CheckResult['trace']): number =>
  new Set(places.map(({ file }) => file)).size;

/** Returns the sentence that follows the verdict on a report's first line. */
export function describeVerdict(result: CheckResult): string {
  const { verdict, first, log } = result;
  if (verdict === 'conforms') {
    const unsearchedSlotCount = log?.unsearched ?? 0;
    const caveat =
      `; in ${plural(unsearchedSlotCount, 'slot')}, unlogged events were inferred ` +
      'line by line, without a search for a complete run';
    return `no violations; ${describeCoverage(result)}${unsearchedSlotCount === 0 ? '' : caveat}`;
  }
  if (first === undefined) {
    const gap = result.evidence?.gaps[0];
    return gap === undefined
      ? 'the trace exercises no safety rule, so nothing was checked'
      : describeGap(gap, result).text;
  }
  const firstViolation = describeViolation(result, first);
  const impactFinding = findingWithImpact(result);
  switch (verdict) {
    case 'unsafe':
      if (result.changes === true)
        return `${hasConsensusFinding(result) ? describeConsensusViolation(result) : firstViolation}. ${REGISTER_HINT}`;
      if (hasConsensusFinding(result)) return describeConsensusViolation(result);
      return impactFinding === undefined || impactFinding.line === first.line
        ? `${firstViolation}, and ${describePossibleFailure(result)}`
        : `${firstViolation}; ` +
            `${formatLineReference(traceOfFinding(result, impactFinding), impactFinding.line)} ` +
            `breaks ${impactFinding.rule}, and ` +
            describePossibleFailure(result);
    case 'deviates':
      if (result.whole !== undefined)
        return `${firstViolation}; no run breaks agreement because of it`;
      return (
        `${firstViolation}; no run within the stated bounds ` +
        `${result.register === true ? 'loses an update' : 'breaks agreement'} because ` +
        'of it'
      );
    case 'inconclusive':
      return isImpactUnknown(result) || (result.evidence?.gaps.length ?? 0) === 0
        ? `${firstViolation}; whether that can cost agreement is not known`
        : `${firstViolation}, and the evidence is insufficient to rule out other violations`;
  }
}

const REGISTER_HINT =
  'The trace would be valid for a register, whose value may change: if it ' +
  'is one, declare "profile": "register" in the header';

const isImpactUnknown = ({ consequence, whole }: CheckResult): boolean =>
  (consequence?.consequence ?? whole?.cost)?.kind === 'unknown';

function describeViolation(result: CheckResult, finding: Finding): string {
  const { line, rule, slot, unresolved } = finding;
  const verb = unresolved === true ? 'probably breaks' : 'breaks';
  return (
    `${formatLineReference(traceOfFinding(result, finding), line)} ${verb} ` +
    `${rule}${slot === undefined ? '' : ` in slot ${slot}`}`
  );
}

/**
 * Describes the safety failure that occurs in the trace, preferring an agreement violation if there
 * are several. If a rule was already violated on an earlier trace line, the description also names
 * that line.
 */
function describeConsensusViolation(result: CheckResult): string {
  const { findings, first } = result;
  const consensusFindings = findings.filter(({ severity }) => severity === 'consensus');
  const mainFinding =
    consensusFindings.find(({ rule }) => rule === 'agreement') ?? consensusFindings[0]!;
  const isFirstViolation = first === undefined || first.line === mainFinding.line;
  return (
    `${describeViolation(result, mainFinding)}; ` +
    `${describeObservedFailure(result, mainFinding.rule)} in this very ` +
    `log${isFirstViolation ? '' : `, and ${describeViolation(result, first)} before`}`
  );
}

const hasConsensusFinding = ({ findings }: CheckResult): boolean =>
  findings.some(({ severity }) => severity === 'consensus');

const SEVERITY_LABELS = ['wrong', 'deviation', 'warning'] as const;

/** Returns the severity label that introduces a finding, such as "deviation". */
export const findingLabel = ({ severity, unresolved }: Finding): string =>
  unresolved === true ? 'probable cause' : SEVERITY_LABELS[severityRankOf(severity)];

export const UNRESOLVED_FINDING_NOTE =
  'the events that it needs may be in a part of the run that was not logged';

/** Names the violated rule with its node and slot, as in "promise-kept at a1 in slot 3". */
export const formatFindingSubject = ({ rule, at, slot }: Finding): string =>
  `${rule}${at === undefined ? '' : ` at ${at}`}${slot === undefined ? '' : ` in slot ${slot}`}`;

/**
 * Returns the report lines of one finding: its location, the rule, the expected and actual
 * behaviour, and the related trace lines.
 */
export function describeFinding(result: CheckResult, finding: Finding): string[] {
  const trace = traceOfFinding(result, finding);
  const { line, blocked, expected, got, because, later = [] } = finding;
  const waitChain = result.unexplained.get(line);
  const event = eventAt(trace, line);
  const logLine =
    originalLogLine(event) ?? (event?.loc === undefined ? undefined : showText(event.loc));
  return [
    `${formatPlace(trace, line)}: ${findingLabel(finding)}: ${formatFindingSubject(finding)}`,
    `    rule      ${ruleNamed(finding.rule).sentence}`,
    ...blocked.map(({ formula, numbers }) => `    false     ${formula}   [${numbers}]`),
    `    expected  ${expected}`,
    `    got       ${got}`,
    ...(logLine === undefined ? [] : [`    logged    ${logLine}`]),
    ...because
      .slice(0, MAX_RELATED_LINES)
      .map((earlierLine) => `    see       ${describeTraceLine(trace, earlierLine)}`),
    ...(because.length > MAX_RELATED_LINES
      ? [
          `    see       ${plural(because.length - MAX_RELATED_LINES, 'more line')}, ` +
            `up to ${formatLineReference(trace, because.at(-1)!)}`,
        ]
      : []),
    ...later
      .slice(0, MAX_RELATED_LINES)
      .map((laterLine) => `    too late  ${describeTraceLine(trace, laterLine)}`),
    ...contextEvents(trace, finding, MAX_CONTEXT_EVENTS).map(
      (earlierEntry) => `    before    ${describeTraceLine(trace, earlierEntry.line)}`,
    ),
    ...(waitChain === undefined ? [] : [`    order     ${describeWaitChain(waitChain)}`]),
    ...(finding.unresolved === true ? [`    unproven  ${UNRESOLVED_FINDING_NOTE}`] : []),
  ].map(toPrintable);
}

/**
 * Returns a finding's details without the heading line, for formats that show the location
 * separately.
 */
export const describeFindingDetails = (result: CheckResult, finding: Finding): string =>
  describeFinding(result, finding)
    .slice(1)
    .map((line) => line.trim())
    .join('\n');

/**
 * The maximum number of related trace lines that the report lists for one finding. A related line
 * is, for example, an earlier event that the violating event contradicts.
 */
const MAX_RELATED_LINES = 12;
/**
 * The maximum number of events that the report shows as context for a finding. They are the
 * violating node's latest events before the violation.
 */
const MAX_CONTEXT_EVENTS = 3;

/**
 * Returns the location of a trace line, followed by a description of its event if the checker still
 * holds the event in memory.
 */
function describeTraceLine(trace: CheckResult['trace'], line: number): string {
  const event = eventAt(trace, line);
  const logLine = originalLogLine(event);
  return (
    formatLineReference(trace, line) +
    (event === undefined
      ? ''
      : `: ${logLine === undefined ? describeEventWithSource(event) : `${describeEvent(event)}, from: ${logLine}`}`)
  );
}

export interface CheckTextOptions {
  /**
   * If true, the report lists the rules that the trace did not exercise, even if the verdict is
   * `conforms`.
   */
  readonly verbose?: boolean;
  readonly paint?: (verdict: CheckResult['verdict']) => string;
  /**
   * The column at which indented lines wrap; unlimited by default. Heading lines never wrap, so
   * that tools can parse them.
   */
  readonly width?: number;
}

/** Returns the complete text report of one trace, as lines. */
export function describeCheck(result: CheckResult, options: CheckTextOptions = {}): string[] {
  const { verdict, findings } = result;
  const paint = options.paint ?? ((text: string): string => text);
  const details = findings.flatMap((finding) => [
    ...describeFinding(result, finding),
    ...describeImpact(result, finding).map(toPrintable),
  ]);
  const { width = Infinity, verbose = false } = options;
  const statement = describeVerdict(result);
  return [
    `${toPrintable(formatTraceTitle(result))}: ${paint(verdict)}: ${toPrintable(statement)}`,
    ...result.trace.warnings.map(({ file = result.trace.file, line, message }) =>
      toPrintable(`${file}:${line}: warning: ${message}`),
    ),
    ...[...details, ...describeEvidence(result, statement, verbose)].flatMap((line) =>
      line.startsWith(' ') ? wrapLine(line, width) : line,
    ),
  ].map(escapeWorkflowCommands);
}

/**
 * Returns a trace line's location for JSON output. The file name is included only if the trace
 * records a source file for each line, as a merged trace does.
 */
const lineJson = (trace: CheckResult['trace'], line: number): { line: number; file?: string } =>
  trace.places === undefined ? { line } : positionInTrace(trace, line);

/**
 * Returns a trace line for JSON output: its location, its event, and the source location that
 * logged it.
 */
function traceLineJson(trace: CheckResult['trace'], line: number): object {
  const event = eventAt(trace, line);
  return {
    ...lineJson(trace, line),
    ...(event !== undefined && { text: describeEvent(event) }),
    ...(event?.loc !== undefined && { loc: event.loc }),
  };
}

function findingJson(result: CheckResult, finding: Finding): object {
  const trace = traceOfFinding(result, finding);
  const waitChain = result.unexplained.get(finding.line);
  const loc = eventAt(trace, finding.line)?.loc;
  return {
    ...finding,
    ...lineJson(trace, finding.line),
    ...(loc !== undefined && { loc }),
    because: finding.because.map((line) =>
      trace.places === undefined ? line : positionInTrace(trace, line),
    ),
    ...(finding.later !== undefined && {
      later: finding.later.map((line) =>
        trace.places === undefined ? line : positionInTrace(trace, line),
      ),
    }),
    see: finding.because.map((line) => traceLineJson(trace, line)),
    ...(waitChain && { waits: waitChain }),
  };
}

/** Records which trace was checked (by content hash) and which checker produced the verdict. */
export interface TraceIdentity {
  readonly checker: string;
  readonly sha256: string;
  /** The per-node traces that were merged into this trace, each with its hash. */
  readonly parts?: readonly {
    readonly file: string;
    readonly line: number;
    readonly sha256: string;
  }[];
}

export function checkJson(result: CheckResult, identity?: TraceIdentity): object {
  const { trace, verdict, first, findings, exercised, notTested, lost } = result;
  const impactFinding = findingWithImpact(result);
  return {
    format: 'paxcheck-verdict',
    version: 1,
    ...identity,
    ...positionInTrace(trace, trace.headerLine),
    ...(countFiles(trace) > 1 && {
      files: [...new Set(trace.places!.map(({ file }) => file))].sort(),
    }),
    ...(trace.header.id !== undefined && { id: trace.header.id }),
    verdict,
    statement: describeVerdict(result),
    tested: result.tested,
    events: result.events,
    ...(first !== undefined && { first: { ...lineJson(trace, first.line), rule: first.rule } }),
    findings: findings.map((finding) => findingJson(result, finding)),
    ...(impactFinding !== undefined && {
      consequence: {
        ...lineJson(trace, impactFinding.line),
        rule: impactFinding.rule,
        ...impactJson(result),
      },
    }),
    exercised,
    notTested,
    ...(result.lacking.length > 0 && { lacking: result.lacking }),
    ...(result.missed !== undefined && { missed: result.missed }),
    ...(result.since !== undefined && { since: result.since }),
    ...(result.clocks !== undefined && {
      clocks: { ...result.clocks, ...lineJson(trace, result.clocks.line) },
    }),
    ...(result.bySize === true && { bySize: true }),
    ...registerJson(result),
    ...(result.untold !== undefined && { untold: result.untold }),
    lost,
    ...(result.explanation !== undefined && {
      explanation: explanationJson(trace, result.explanation),
    }),
    ...(result.log !== undefined && { log: result.log }),
    ...(result.evidence !== undefined && { evidence: evidenceJson(result.evidence, result) }),
    warnings: trace.warnings,
  };
}

const explanationJson = (
  trace: CheckResult['trace'],
  { line, ...otherFields }: Explanation,
): object => ({
  ...otherFields,
  ...(line !== undefined && { upTo: lineJson(trace, line) }),
});
