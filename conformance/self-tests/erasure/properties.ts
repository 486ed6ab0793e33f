/** The three properties. Each returns how a case violates it, or undefined if it holds. */

import { checkNodeLogs, checkTrace, toNodeLogs } from '../../../src/check/pipeline.js';
import type * as Paxcheck from '../../../src/index.js';
import type { CheckResult, Finding, Trace } from '../../../src/index.js';
import { type Case, filesOf, textOf } from './cases.js';
import { hasDisagreement, isContradictory } from './contradictions.js';
import type { Encoding } from './encodings.js';
import { hasInvisibleCut } from './erasures.js';
import { type Run, withSince } from './run.js';

/** The checker is a parameter so that another version can be measured on the same cases. */
export type Checker = Pick<typeof Paxcheck, 'readTraces' | 'checkAll'>;

/** No property depends on a search that succeeds, so low limits leave time for more cases. */
export const SEARCH_LIMITS = {
  'impact-searches': 1,
  'impact-states': 2000,
  'whole-log-steps': 50,
  'unlogged-steps': 5000,
  'linearizability-steps': 50_000,
};

/** Returns one result per run. Each file of a totally ordered trace is a run of its own. */
export async function checkCase(
  checker: Checker,
  testCase: Case,
  options: Paxcheck.CheckOptions = { limits: SEARCH_LIMITS },
): Promise<CheckResult[]> {
  const traces: Trace[] = [];
  for (const [index, file] of filesOf(testCase).entries())
    for await (const trace of checker.readTraces(textOf(file), `${index + 1}.ndjson`))
      traces.push(trace);
  if (testCase.isStrict !== true) return checker.checkAll(traces, options);
  // The library has no equivalent of `--strict`.
  return testCase.order === 'total'
    ? traces.map((trace) => checkTrace(trace, 'strict', options))
    : [await checkNodeLogs(toNodeLogs(traces), 'strict', options)];
}

export const blameOf = ({ findings }: CheckResult): Finding | undefined =>
  findings.find(({ severity }) => severity !== 'warning');

const assumesRunStart = ({ evidence }: CheckResult): boolean =>
  evidence?.assumptions.some(({ kind }) => kind === 'run-start') === true;

/** Erasure: no line of a healthy run is blamed, unless the trace cannot show its cut and says so. */
export function falseBlame(
  { run, erasures }: Case,
  results: readonly CheckResult[],
): string | undefined {
  for (const result of results) {
    const rule = blameOf(result)?.rule;
    if (rule === undefined && ['conforms', 'inconclusive'].includes(result.verdict)) continue;
    if (!hasInvisibleCut(run, erasures)) return `blames ${rule ?? result.verdict}`;
    if (!assumesRunStart(result)) return `blames ${rule ?? result.verdict} without run-start`;
  }
  return undefined;
}

/** No lost findings: two contradicting lines are reported, whatever else is erased. */
export function lostFinding(testCase: Case, results: readonly CheckResult[]): string | undefined {
  for (const [index, run] of checkedRunsOf(testCase).entries()) {
    const result = results[index]!;
    if (result.verdict === 'unsafe') continue;
    if (hasDisagreement(run)) return `a disagreement is ${result.verdict}`;
    // The format checks an incomplete Fast Paxos trace only for its decisions, and says so.
    if (result.evidence?.gaps.some(({ kind }) => kind === 'decisions-only') === true) continue;
    if (blameOf(result) === undefined && isContradictory(run))
      return `a contradiction is ${result.verdict} without a finding`;
  }
  return undefined;
}

/** Returns the lines behind each result of `checkCase`. */
export const checkedRunsOf = (testCase: Case): Run[] =>
  filesOf({ ...testCase, hasFilePerNode: testCase.hasFilePerNode && testCase.order === 'total' });

const verdictsOf = (results: readonly CheckResult[]): string =>
  results.map(({ verdict }) => verdict).join(' and ');

/**
 * No lost findings: a complete trace that is unsafe if its header declares the start of the run is
 * also unsafe without that declaration.
 */
export async function lostVerdict(
  checker: Checker,
  testCase: Case,
  [result]: readonly CheckResult[],
): Promise<string | undefined> {
  if (testCase.erasures.length > 0 || result!.verdict === 'unsafe') return undefined;
  const run = withSince(testCase.run, 0);
  const [declared] = await checkCase(checker, { ...testCase, run });
  return declared!.verdict === 'unsafe' ? `a complete unsafe run is ${result!.verdict}` : undefined;
}

/** Returns true if a pair names a ballot's leader where no remaining line does. */
function namesHiddenLeader(testCase: Case): boolean {
  return checkedRunsOf(testCase).some(({ events }) => {
    const ledBallots = events.flatMap(({ kind, ballot }) =>
      kind === 'prepare' || kind === 'accept' ? [ballot] : [],
    );
    return events
      .flatMap((event) => [event, ...(event.votes ?? [])])
      .some(({ ballot }) => ballot !== undefined && !ledBallots.includes(ballot));
  });
}

/**
 * Re-encoding: other ballots, node names and values leave the verdict unchanged, unless the new
 * ballots show more than the old ones.
 */
export function changedVerdict(
  testCase: Case,
  encoding: Encoding,
  results: readonly CheckResult[],
  reencodedResults: readonly CheckResult[],
): string | undefined {
  const [before, after] = [verdictsOf(results), verdictsOf(reencodedResults)];
  if (before === after || (encoding.ballots === 'pair' && namesHiddenLeader(testCase)))
    return undefined;
  return `re-encoding turns ${before} into ${after}`;
}
