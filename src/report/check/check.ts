/**
 * What a check says: as text for people, and in the stable JSON shape (see spec/json.md). What stands beside a verdict is in
 * check-problems.ts; what leads to a finding is chosen in scene.ts, with the lines around it (neighbours.ts) and what nodes had then (moments.ts).
 */
import { gravityOf, ruleNamed } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Finding } from '../../check/rules/finding.js';
import type { Explanation } from '../../check/types/result.js';
import { plural } from '../../base/base.js';
import { placeIn } from '../../trace/trace.js';
import { printable, showText } from '../../trace/parse/show.js';
import { describeEvent, describeLogged, lineOfLog } from '../text/event.js';
import { contextOf, eventAt, linesOf } from './neighbours.js';
import { costJson, costlyIn, describeCost } from './cost.js';
import { costText, lossText, registerJson } from './register.js';
import { coverageText, describeGap } from './evidence.js';
import { evidenceJson } from './evidence-json.js';
import { describeEvidence } from './evidence-text.js';
import { lineText, shownPlace, waitText } from './places.js';
import { defuseCommands, wrap } from '../text/text.js';

/** Where the trace is, and its id. */
export function titleOf({ trace, evidence }: CheckResult): string {
  const others = Math.max(filesOf(trace), evidence?.files.length ?? 0) - 1;
  const files = others > 0 ? ` and ${plural(others, 'more file')}` : '';
  const id = trace.header.id === undefined ? '' : ` (${trace.header.id})`;
  return `${shownPlace(trace, trace.headerLine)}${files}${id}`;
}

const filesOf = ({ places = [] }: CheckResult['trace']): number =>
  new Set(places.map(({ file }) => file)).size;

/** Returns the sentence that follows the verdict on a report's first line. */
export function statementOf(result: CheckResult): string {
  const { verdict, first, log } = result;
  if (verdict === 'conforms') {
    const unsearched = log?.unsearched ?? 0;
    const caveat = `; in ${plural(unsearched, 'slot')}, unlogged events were inferred line by line, without a search for a complete run`;
    return `no violations; ${coverageText(result)}${unsearched === 0 ? '' : caveat}`;
  }
  if (first === undefined) {
    const gap = result.evidence?.gaps[0];
    return gap === undefined
      ? 'the trace exercises no safety rule, so nothing was checked'
      : describeGap(gap, result).text;
  }
  const where = violationText(result, first);
  const costly = costlyIn(result);
  switch (verdict) {
    case 'unsafe':
      if (result.changes === true)
        return `${hasConsensusFinding(result) ? brokenText(result) : where}. ${LOOKS_LIKE_REGISTER}`;
      if (hasConsensusFinding(result)) return brokenText(result);
      return costly === undefined || costly.line === first.line
        ? `${where}, and ${costText(result)}`
        : `${where}; ${lineText(linesOf(result, costly), costly.line)} breaks ${costly.rule}, and ${costText(result)}`;
    case 'deviates':
      if (result.whole !== undefined) return `${where}; no run breaks agreement because of it`;
      return `${where}; no run within the stated bounds ${result.register === true ? 'loses an update' : 'breaks agreement'} because of it`;
    case 'inconclusive':
      return isImpactUnknown(result) || (result.evidence?.gaps.length ?? 0) === 0
        ? `${where}; whether that can cost agreement is not known`
        : `${where}, and the evidence is insufficient to rule out other violations`;
  }
}

const LOOKS_LIKE_REGISTER =
  'The trace would be valid for a register, whose value may change: if it is one, declare "profile": "register" in the header';

const isImpactUnknown = ({ consequence, whole }: CheckResult): boolean =>
  (consequence?.consequence ?? whole?.cost)?.kind === 'unknown';

function violationText(result: CheckResult, finding: Finding): string {
  const { line, rule, slot, unresolved } = finding;
  const verb = unresolved === true ? 'probably breaks' : 'breaks';
  return `${lineText(linesOf(result, finding), line)} ${verb} ${rule}${slot === undefined ? '' : ` in slot ${slot}`}`;
}

/** The worst comes first, and what led to it after it. */
function brokenText(result: CheckResult): string {
  const { findings, first } = result;
  const broken = findings.filter(({ severity }) => severity === 'consensus');
  const worst = broken.find(({ rule }) => rule === 'agreement') ?? broken[0]!;
  const isFirst = first === undefined || first.line === worst.line;
  return `${violationText(result, worst)}; ${lossText(result, worst.rule)} in this very log${isFirst ? '' : `, and ${violationText(result, first)} before`}`;
}

const hasConsensusFinding = ({ findings }: CheckResult): boolean =>
  findings.some(({ severity }) => severity === 'consensus');

const GRAVITIES = ['wrong', 'deviation', 'warning'] as const;

/** The word that introduces a finding. */
export const labelOf = ({ severity, unresolved }: Finding): string =>
  unresolved === true ? 'probable cause' : GRAVITIES[gravityOf(severity)];

export const UNRESOLVED =
  'the events that it needs may be in a part of the run that was not logged';

/** The rule that is broken, at which node, in which slot. */
export const subjectOf = ({ rule, at, slot }: Finding): string =>
  `${rule}${at === undefined ? '' : ` at ${at}`}${slot === undefined ? '' : ` in slot ${slot}`}`;

/** One finding, several lines: where, which rule, expected and got, which lines it contradicts. */
export function describeFinding(result: CheckResult, finding: Finding): string[] {
  const trace = linesOf(result, finding);
  const { line, blocked, expected, got, because, later = [] } = finding;
  const wait = result.unexplained.get(line);
  const event = eventAt(trace, line);
  const logged = lineOfLog(event) ?? (event?.loc === undefined ? undefined : showText(event.loc));
  return [
    `${shownPlace(trace, line)}: ${labelOf(finding)}: ${subjectOf(finding)}`,
    `    rule      ${ruleNamed(finding.rule).sentence}`,
    ...blocked.map(({ formula, numbers }) => `    false     ${formula}   [${numbers}]`),
    `    expected  ${expected}`,
    `    got       ${got}`,
    ...(logged === undefined ? [] : [`    logged    ${logged}`]),
    ...because.slice(0, MAX_SEEN).map((earlier) => `    see       ${saidIn(trace, earlier)}`),
    ...(because.length > MAX_SEEN
      ? [
          `    see       ${plural(because.length - MAX_SEEN, 'more line')}, up to ${lineText(trace, because.at(-1)!)}`,
        ]
      : []),
    ...later.slice(0, MAX_SEEN).map((after) => `    too late  ${saidIn(trace, after)}`),
    ...contextOf(trace, finding, MAX_CONTEXT).map(
      (earlier) => `    before    ${saidIn(trace, earlier.line)}`,
    ),
    ...(wait === undefined ? [] : [`    order     ${waitText(wait)}`]),
    ...(finding.unresolved === true ? [`    unproven  ${UNRESOLVED}`] : []),
  ].map(printable);
}

/** The same without the place, for those who show it themselves. */
export const explanationOf = (result: CheckResult, finding: Finding): string =>
  describeFinding(result, finding)
    .slice(1)
    .map((line) => line.trim())
    .join('\n');

/** Lines that a finding contradicts, and what its node did before it: so many are told. */
const MAX_SEEN = 12;
const MAX_CONTEXT = 3;

/** A line, and what it says. */
function saidIn(trace: CheckResult['trace'], line: number): string {
  const event = eventAt(trace, line);
  const logged = lineOfLog(event);
  return `${lineText(trace, line)}${event === undefined ? '' : `: ${logged === undefined ? describeLogged(event) : `${describeEvent(event)}, from: ${logged}`}`}`;
}

export interface CheckTextOptions {
  /** List rules that were not exercised, even where the verdict is `conforms`. */
  readonly verbose?: boolean;
  readonly paint?: (verdict: CheckResult['verdict']) => string;
  /** Columns for what is below the first line of a trace or finding; these stay whole, for programs. Default: no limit. */
  readonly width?: number;
}

/** The whole report of one trace, as lines. */
export function describeCheck(result: CheckResult, options: CheckTextOptions = {}): string[] {
  const { verdict, findings } = result;
  const paint = options.paint ?? ((text: string): string => text);
  const details = findings.flatMap((finding) => [
    ...describeFinding(result, finding),
    ...describeCost(result, finding).map(printable),
  ]);
  const { width = Infinity, verbose = false } = options;
  const statement = statementOf(result);
  return [
    `${printable(titleOf(result))}: ${paint(verdict)}: ${printable(statement)}`,
    ...result.trace.warnings.map(({ file = result.trace.file, line, message }) =>
      printable(`${file}:${line}: warning: ${message}`),
    ),
    ...[...details, ...describeEvidence(result, statement, verbose)].flatMap((line) =>
      line.startsWith(' ') ? wrap(line, width) : line,
    ),
  ].map(defuseCommands);
}

/** Lines alone name places in a file; where there are several files, both. */
const lineJson = (trace: CheckResult['trace'], line: number): { line: number; file?: string } =>
  trace.places === undefined ? { line } : placeIn(trace, line);

/** What a line says, and which place in the source logged it. */
function loggedJson(trace: CheckResult['trace'], line: number): object {
  const event = eventAt(trace, line);
  return {
    ...lineJson(trace, line),
    ...(event !== undefined && { text: describeEvent(event) }),
    ...(event?.loc !== undefined && { loc: event.loc }),
  };
}

function findingJson(result: CheckResult, finding: Finding): object {
  const trace = linesOf(result, finding);
  const wait = result.unexplained.get(finding.line);
  const loc = eventAt(trace, finding.line)?.loc;
  return {
    ...finding,
    ...lineJson(trace, finding.line),
    ...(loc !== undefined && { loc }),
    because: finding.because.map((line) =>
      trace.places === undefined ? line : placeIn(trace, line),
    ),
    ...(finding.later !== undefined && {
      later: finding.later.map((line) =>
        trace.places === undefined ? line : placeIn(trace, line),
      ),
    }),
    see: finding.because.map((line) => loggedJson(trace, line)),
    ...(wait && { waits: wait }),
  };
}

/** Which trace, whatever its file is called, and who judged it. */
export interface Identity {
  readonly checker: string;
  readonly sha256: string;
  /** Of logs of single nodes: the traces that were put together, by hash. */
  readonly parts?: readonly {
    readonly file: string;
    readonly line: number;
    readonly sha256: string;
  }[];
}

export function checkJson(result: CheckResult, identity?: Identity): object {
  const { trace, verdict, first, findings, exercised, notTested, lost } = result;
  const told = costlyIn(result);
  return {
    format: 'paxcheck-verdict',
    version: 1,
    ...identity,
    ...placeIn(trace, trace.headerLine),
    ...(filesOf(trace) > 1 && {
      files: [...new Set(trace.places!.map(({ file }) => file))].sort(),
    }),
    ...(trace.header.id !== undefined && { id: trace.header.id }),
    verdict,
    statement: statementOf(result),
    tested: result.tested,
    events: result.events,
    ...(first !== undefined && { first: { ...lineJson(trace, first.line), rule: first.rule } }),
    findings: findings.map((finding) => findingJson(result, finding)),
    ...(told !== undefined && {
      consequence: { ...lineJson(trace, told.line), rule: told.rule, ...costJson(result) },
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

const explanationJson = (trace: CheckResult['trace'], { line, ...rest }: Explanation): object => ({
  ...rest,
  ...(line !== undefined && { upTo: lineJson(trace, line) }),
});
