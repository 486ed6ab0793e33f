/**
 * What a check says: as text for people, and in the stable JSON shape (see spec/json.md). What stands beside a verdict is in
 * check-problems.ts; what leads to a finding is chosen in scene.ts, with the lines around it (neighbours.ts) and what nodes had then (moments.ts).
 */
import { gravityOf, ruleNamed } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Finding } from '../../check/rules/finding.js';
import type { ClocksOff, Explanation } from '../../check/analysis/result.js';
import { count, plural } from '../../base/base.js';
import { placeIn } from '../../trace/trace.js';
import { printable, showText } from '../../trace/parse/show.js';
import { describeEvent, describeLogged, lineOfLog } from '../text/event.js';
import { contextOf, eventAt, linesOf } from './neighbours.js';
import { costJson, costlyIn, describeCost } from './cost.js';
import { missedText, unseenText } from './unseen.js';
import { CHANGES, SPENT, costText, lossText, registerJson } from './register.js';
import { coverageText, describeGap } from './evidence.js';
import { evidenceJson } from './evidence-json.js';
import { describeEvidence } from './evidence-text.js';
import { lineText, shownPlace, waitText } from './places.js';
import { defuseCommands, wrap } from '../text/text.js';

/** Where the trace is, and its id. */
export const titleOf = ({ trace }: CheckResult): string =>
  `${shownPlace(trace, trace.headerLine)}${filesOf(trace) > 1 ? ` and ${plural(filesOf(trace) - 1, 'more file')}` : ''}${trace.header.id === undefined ? '' : ` (${trace.header.id})`}`;

const filesOf = ({ places = [] }: CheckResult['trace']): number =>
  new Set(places.map(({ file }) => file)).size;

/** What the verdict rests on, in one sentence. */
export function statementOf(result: CheckResult): string {
  const { verdict, trace, first, lost, tested, unexplained, log } = result;
  const told = costlyIn(result);
  if (verdict === 'conforms')
    return `no violations; ${coverageText(result)}${unsearchedText(result)}${result.evidence === undefined ? `${begunText(result)}${orderText(result)}${partlyText(result)}` : ''}`;
  const gap = result.evidence?.gaps[0];
  if (verdict === 'inconclusive' && first === undefined && gap !== undefined)
    return describeGap(gap, result).text;
  const where = first === undefined ? '' : violationText(result, first);
  switch (verdict) {
    case 'unsafe':
      if (hasConsensusFinding(result)) return brokenText(result);
      return told === undefined || told.line === first?.line
        ? `${where}, and ${costText(result)}`
        : `${where}; ${lineText(linesOf(result, told), told.line)} breaks ${told.rule}, and ${costText(result)}`;
    case 'deviates':
      if (result.whole !== undefined) return `${where}; no run breaks agreement because of it`;
      return `${where}; no run within the stated bounds ${result.register === true ? 'loses an update' : 'breaks agreement'} because of it`;
    case 'inconclusive':
      if (result.missed !== undefined) return missedText(result.missed);
      if (result.changes === true || result.spentOnClients === true)
        return result.changes === true ? CHANGES : SPENT;
      if (result.clocks !== undefined) return clocksText(result, result.clocks);
      if (result.since !== undefined)
        return `${where}, unless what it needs was logged before this log begins. If the log begins in the middle of the cluster's life, say so: with "since": ${result.since} in the header slots below ${result.since} are left out, and nothing is wrong in the others. If it begins at the beginning, this is a fault (say "since": 0)`;
      if (result.unseen !== undefined) return unseenText(result, result.unseen);
      if (result.explanation?.outcome === 'spent') return spentText(result, result.explanation);
      if (log !== undefined && log.unexplored > 0)
        return `${where === '' ? '' : `${where}; `}something is wrong in ${plural(log.wrongSlots, 'slot')}, and ${count(log.unexplored)} of them were not looked into`;
      if (first !== undefined) return `${where}; whether that can cost agreement is not known`;
      if (lost === 0 && unexplained.size > 0) return unexplainedText(result);
      if (lost === 0 && log !== undefined && log.notJudged > 0 && tested)
        return `${plural(log.notJudged, 'line')} about slots that everybody had trimmed before could not be judged`;
      if (lost === 0 && log !== undefined && log.wrongSlots > 0 && trace.header.linearized === true)
        return `something was wrong in ${plural(log.wrongSlots, 'slot')} in the order in which the logs were read, and perhaps not in another: a vote with "upto" does not say which slots it is for if its ballot proposed them out of their order. Log "slot" instead`;
      if (lost === 0 && log !== undefined && log.wrongSlots > 0)
        return `something was wrong in ${plural(log.wrongSlots, 'slot')} when the log was read, and was not when it was read again: has it changed, or do its lines contradict each other from slot to slot?`;
      if (lost === 0 && log !== undefined && log.unsearched > 0 && tested)
        return `no line is wrong by itself${unsearchedText(result)}: it has too many lines or slots for that, or they were trimmed or left out of promises, or configurations change. With every promise and every vote in the log, and both listed in "complete", it can be told`;
      return tested
        ? `${lost === 1 ? '1 line of the log is' : `${count(lost)} lines of the log are`} missing, so that nothing can be claimed`
        : `the log puts no rule to the test that matters for safety, so that nothing can be claimed${log !== undefined && log.notJudged > 0 ? `; ${plural(log.notJudged, 'line')} about slots that everybody had trimmed before were not judged` : ''}`;
  }
}

/** What may be missing is not known everywhere. */
function unsearchedText({ log }: CheckResult): string {
  if (log === undefined || log.unsearched === 0) return '';
  return `; in ${log.unsearched === log.slots ? (log.slots === 1 ? 'its slot' : 'all of them') : count(log.unsearched)} what the log may leave out was inferred line by line, and no run was searched for that explains all of it`;
}

/** No message is used before it is sent. */
function earlyText({ trace }: CheckResult, { line, lines, nodes }: ClocksOff): string {
  const whose =
    nodes.length === 1
      ? `the clock of ${nodes[0]} is off`
      : `the clocks of ${nodes.join(' and ')} disagree`;
  return `the lines are not in the order in which they happened: ${lineText(trace, line)} uses a message that is sent ${plural(lines, 'line')} further down, so that ${whose}, by as much at least`;
}

/** It was judged in another order than that of its lines. */
const orderText = (result: CheckResult): string =>
  result.clocks === undefined
    ? ''
    : `; ${earlyText(result, result.clocks)}, and they were judged in another one, in which each node keeps its own ("order": "per-node" needs no clock)`;

function clocksText(result: CheckResult, clocks: ClocksOff): string {
  const { first } = result;
  return `${earlyText(result, clocks)}. In another order, in which each node keeps its own, no rule that matters is broken${first === undefined ? '' : ` where ${first.rule} seemed to be`}. Log with "order": "per-node", which needs no clock, to have it judged`;
}

/** What the header says of the beginning is taken at its word; where it says nothing, whoever reads the report can. */
function begunText({ log, since, trace: { header } }: CheckResult): string {
  if (log?.begunBefore === undefined) return '';
  const left = `${plural(log.begunBefore, 'slot')} below ${since ?? header.since} began before the log, and ${log.begunBefore === 1 ? 'was' : 'were'} left out`;
  return `; ${left}${since === undefined ? '' : ` (if the log begins at the beginning, say "since": 0 in its header: then something is wrong there)`}`;
}

/** What the log tells only in part proves little. */
function partlyText({ bySize, untold }: CheckResult): string {
  const sizes =
    bySize === true
      ? '; values are known by their size only, and two of one size may differ, so that nothing is claimed of agreement'
      : '';
  if (untold === undefined) return sizes;
  const one = untold.lines === 1;
  return `${sizes}; ${one ? '1 line tells' : `${untold.lines} lines tell`} values or votes only in part, and ${one ? 'was' : 'were'} taken for what fits${untold.supposes ? ': of ballots whose value no line tells, nothing is claimed about values' : ''}`;
}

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

/** Nothing by itself is wrong, and nobody knows whether it fits together. */
function spentText({ trace }: CheckResult, { steps, line, hidden, slot }: Explanation): string {
  const advice =
    hidden.length === 0
      ? 'Nothing is missing from it but the votes that a crash may have swallowed before anybody heard of them'
      : `With every ${hidden.join(', every ')} in the log, and listed in "complete", it can be told`;
  if (steps === 0)
    return `the log is too long to search for a run that explains what it leaves out. ${advice}`;
  const reached =
    line === undefined
      ? 'not even for its first line'
      : `for the lines up to ${lineText(trace, line)} there is one`;
  return `no run was found that explains ${slot === undefined ? 'the log' : `slot ${slot}`} within ${plural(steps, 'step')} of search, and perhaps there is none; ${reached}. ${advice}`;
}

/** No rule is broken, and yet the log cannot be true. */
function unexplainedText({ trace, unexplained }: CheckResult): string {
  const [line, wait] = [...unexplained][0]!;
  return `${lineText(trace, line)}: ${waitText(wait)}`;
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
