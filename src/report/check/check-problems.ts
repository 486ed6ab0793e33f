/** What reports show beside the lines of a log: findings, what keeps a trace from a verdict, and what --strict refuses. */
import type { Gravity } from '../../../model/rules/rules.js';
import { gravityOf } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { EvidenceGap } from '../../check/evidence/types.js';
import type { Place } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import { explanationOf, labelOf, statementOf } from './check.js';
import { describeGap } from './evidence.js';
import { MAX_ROWS, noteText } from './evidence-rows.js';
import { linesOf } from './neighbours.js';
import { headerPlace, inputPlace } from './places.js';

export interface Problem {
  /** The rule, or why there is no verdict: `no-order`, `inconclusive`. */
  readonly id: string;
  readonly gravity: Gravity;
  readonly line: number;
  readonly text: string;
  /** Earlier lines that this one contradicts. */
  readonly because: readonly number[];
  /** Where these lines are. */
  readonly trace: Trace;
}

/** All problems of the trace, by line. Whoever looks for problems only must not take an inconclusive trace for one that conforms. */
export function problemsOf(result: CheckResult): Problem[] {
  const found = result.findings.map((finding): Problem => ({
    id: finding.rule,
    gravity: finding.unresolved === true ? 1 : gravityOf(finding.severity),
    line: finding.line,
    text: `${finding.unresolved === true ? `${labelOf(finding)}\n` : ''}${finding.slot === undefined ? '' : `slot      ${finding.slot}\n`}${explanationOf(result, finding)}`,
    because: finding.because,
    trace: linesOf(result, finding),
  }));
  return [...found, ...noVerdict(result)].sort((one, other) => one.line - other.line);
}

/** Returns the place in the user's files at which to show the problem. */
export const placeOfProblem = (result: CheckResult, { trace, line }: Problem): Required<Place> =>
  line === result.trace.headerLine ? headerPlace(result) : inputPlace(trace, line);

const headerProblem = ({ trace }: CheckResult, text: string): Problem => ({
  id: 'inconclusive',
  gravity: 1,
  line: trace.headerLine,
  text,
  because: [],
  trace,
});

/** Locates a gap at the event that it concerns, or else at the header. */
function gapProblem(gap: EvidenceGap, result: CheckResult): Problem {
  const { explanation, unexplained, clocks } = result;
  const text = noteText(describeGap(gap, result));
  const problem = headerProblem(result, text);
  if (gap.kind === 'unresolved') {
    const detail = `${text}\nexpected  ${gap.expected}\ngot       ${gap.got}`;
    return { ...problem, line: gap.line, text: detail, trace: linesOf(result, gap) };
  }
  if (gap.kind === 'no-valid-order') {
    const [line = problem.line] = unexplained.keys();
    return { ...problem, id: 'no-order', gravity: 0, line };
  }
  if (gap.kind === 'search-limit') return { ...problem, line: explanation?.line ?? problem.line };
  return gap.kind === 'clock-skew' ? { ...problem, line: clocks?.line ?? problem.line } : problem;
}

/** Returns the reasons for an `inconclusive` verdict that are not findings. */
function noVerdict(result: CheckResult): Problem[] {
  const { verdict, first, evidence } = result;
  if (verdict !== 'inconclusive') return [];
  const gaps = evidence?.gaps ?? [];
  if (gaps.length === 0 && first === undefined) return [headerProblem(result, statementOf(result))];
  return gaps.slice(0, MAX_ROWS).map((gap) => gapProblem(gap, result));
}

/** A warning of a trace as an error. */
export interface Refusal {
  readonly place: Required<Place>;
  readonly code: string;
  readonly message: string;
}

/** Why --strict refuses the trace. */
export const refusalsOf = ({ file, warnings }: Trace): Refusal[] =>
  warnings.map((warning) => ({
    place: { file: warning.file ?? file, line: warning.line },
    code: warning.code,
    message: `${warning.message} (an error under --strict)`,
  }));

/** The same as JSON: one object for the trace, where the first of them is. */
export function refusalJson(trace: Trace): object {
  const [{ place, code, message }] = refusalsOf(trace) as [Refusal, ...Refusal[]];
  return {
    format: 'paxcheck-verdict',
    version: 1,
    ...place,
    ...(trace.header.id !== undefined && { id: trace.header.id }),
    error: { name: 'TraceWarning', code, message, hint: 'without --strict such lines are ignored' },
    warnings: trace.warnings,
  };
}
