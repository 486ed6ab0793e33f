/** One reading of one decision: checks each event against the rules, and selects the findings to report. */
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import { blockedBy } from '../../../model/guard.js';
import type { Trace } from '../../trace/trace.js';
import type { Analysis } from '../types/analysis.js';
import { impactOfSearch } from '../types/analysis.js';
import type { CheckOptions } from '../types/result.js';
import { isTested, MAX_ERRORS, newExplorations, notTestedOf } from '../types/result.js';
import type { ClassifyingBench, Visibility } from '../diagnosis/classify.js';
import { classifyingBench } from '../diagnosis/classify.js';
import { comingLater } from '../diagnosis/comes-later.js';
import { coreOf } from '../diagnosis/contradiction.js';
import { judgeMadeUp } from '../diagnosis/made-up.js';
import type { Compiled } from '../rules/compile.js';
import { compile } from '../rules/compile.js';
import type { Bench } from '../rules/context.js';
import type { Finding } from '../rules/finding.js';
import { isSerious } from '../rules/finding.js';
import { judge } from '../rules/judge.js';
import { lackingIn } from '../rules/unlogged.js';
import { ImpactSearch } from './impact.js';

/** Checks the events in their order. Without `visibility`, every finding is definite. */
export function readDecision(
  trace: Trace,
  { maxErrors = MAX_ERRORS, explorations = newExplorations() }: CheckOptions,
  visibility?: Visibility,
): Analysis {
  const bench = classifyingBench(compile(trace), visibility);
  const search = new ImpactSearch(bench, explorations);
  checkHeader(bench);
  search.update();
  for (const { event, line } of trace.events) {
    judge(bench, event, line);
    search.update();
  }
  judgeMadeUp(bench);
  search.update();
  return analysisOf(bench, search.worst, maxErrors);
}

function checkHeader({ compiled, exercised, findings }: Bench<Compiled>): void {
  exercised['quorums-intersect'] = 1;
  const blocked = blockedBy(quorumsIntersect, compiled.quorums, compiled.names);
  if (blocked.length === 0) return;
  findings.push({
    line: compiled.trace.headerLine,
    rule: 'quorums-intersect',
    severity: 'safety',
    at: undefined,
    blocked,
    because: [],
    expected: 'quorums of phase 1 and phase 2 that have an acceptor in common',
    got: compiled.quorums.name,
  });
}

function analysisOf(
  bench: ClassifyingBench,
  told: ImpactSearch['worst'],
  maxErrors: number,
): Analysis {
  const { compiled, exercised, resolutions } = bench;
  const findings = bench.findings.filter((finding) => !resolutions.has(finding));
  const consensus = findings.find(({ severity }) => severity === 'consensus');
  const first =
    findings.find(isSerious) ?? findings.find(({ severity }) => severity === 'deviation');
  const cored = independent(compiled, findings, maxErrors);
  const isTold = (finding: Finding): boolean =>
    finding === first || finding === consensus || finding === told?.finding;
  const isBefore = (finding: Finding): boolean =>
    !isSerious(finding) &&
    (first === undefined || finding.line <= first.line || first.severity === 'deviation');
  for (const finding of findings)
    if (!cored.has(finding) && (isTold(finding) || isBefore(finding)))
      cored.set(finding, isTold(finding) ? withCore(compiled, finding) : finding);
  const tested = isTested(exercised);
  const notTested = notTestedOf(exercised);
  const kinds = new Set(compiled.trace.events.map(({ event }) => event.kind));
  return {
    trace: compiled.trace,
    events: compiled.trace.events.length,
    impact: consensus === undefined ? impactOfSearch(told?.consequence.kind) : 'counterexample',
    unresolved: [...resolutions].map(([finding, resolution]) => ({
      finding,
      resolution,
      count: 1,
    })),
    gaps: [],
    findings: findings.flatMap((finding) => cored.get(finding) ?? []),
    first: first && cored.get(first),
    consequence: told && { ...told, finding: cored.get(told.finding) ?? told.finding },
    tested,
    exercised,
    notTested,
    lacking: lackingIn(compiled.header, kinds, notTested),

    unexplained: new Map(),
  };
}

function withCore(compiled: Compiled, finding: Finding): Finding {
  const later = comingLater(compiled, finding);
  return { ...finding, because: coreOf(compiled, finding), ...(later.length > 0 && { later }) };
}

/** So many findings are looked at for independent ones. */
const MAX_CORES = 50;

/** The serious findings that need no line that is wrong itself: what follows from an error is not told. Each with its core. */
function independent(
  compiled: Compiled,
  findings: readonly Finding[],
  most: number,
): Map<Finding, Finding> {
  const told = new Map<Finding, Finding>();
  const wrong = new Set<number>();
  for (const finding of findings.filter(isSerious).slice(0, MAX_CORES)) {
    if (told.size >= most || wrong.has(finding.line)) continue;
    const cored = withCore(compiled, finding);
    if (!cored.because.some((line) => wrong.has(line))) told.set(finding, cored);
    wrong.add(finding.line);
  }
  return told;
}
