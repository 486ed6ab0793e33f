/** Checks the properties on seeded cases from one source, and counts what the cases covered. */
import fc from 'fast-check';
import type { CheckResult } from '../../src/index.js';
import type { Case } from './cases.js';
import { casesFor } from './cases.js';
import { hasDisagreement, isContradictory } from './contradictions.js';
import type { Encoding } from './encodings.js';
import { encodings } from './encodings.js';
import { featuresOf } from './features.js';
import type { Checker } from './properties.js';
import { changedVerdict, checkCase, checkedRunsOf, falseBlame, lostFinding } from './properties.js';
import type { Order, Run, RunSource } from './run.js';

export interface Trial {
  readonly testCase: Case;
  readonly isHealthy: boolean;
  /** If present, the case is also checked in this encoding. */
  readonly encoding?: Encoding | undefined;
}

export interface Failure extends Trial {
  readonly problem: string;
}

export interface Survey {
  readonly failures: Failure[];
  /** How many runs had each feature, and how many cases had each outcome. */
  readonly counts: Map<string, number>;
}

export interface SurveyOptions {
  readonly order: Order;
  readonly seed: number;
  readonly caseCount: number;
}

export async function runTrial(
  checker: Checker,
  { testCase, isHealthy, encoding }: Trial,
): Promise<{ problem: string | undefined; results: readonly CheckResult[] }> {
  try {
    const results = await checkCase(checker, testCase);
    const problem =
      (isHealthy ? falseBlame : lostFinding)(testCase, results) ??
      (encoding && (await changedVerdict(checker, testCase, results, encoding)));
    return { problem, results };
  } catch (error) {
    return { problem: `throws ${String(error).replace(/\d+/g, 'N').slice(0, 100)}`, results: [] };
  }
}

/** Simulating a run costs more than checking it, so each run serves several cases. */
const CASES_PER_RUN = 10;

/** One case in this many is also re-encoded. */
const CASES_PER_ENCODING = 5;

/** Returns the complete run, followed by erased copies. */
function trialsOf(run: Run, isHealthy: boolean, order: Order, seed: number): Trial[] {
  const pairs = fc.sample(fc.tuple(casesFor(run, order), fc.noBias(encodings)), {
    seed,
    numRuns: CASES_PER_RUN,
  });
  return pairs.map(([testCase, encoding], index) => ({
    testCase:
      index === 0 ? { ...testCase, erasures: [], hasFilePerNode: order !== 'total' } : testCase,
    isHealthy,
    encoding: index % CASES_PER_ENCODING === 0 ? encoding : undefined,
  }));
}

function outcomesOf({ testCase, isHealthy }: Trial, results: readonly CheckResult[]): string[] {
  if (!isHealthy) {
    const runs = checkedRunsOf(testCase);
    if (runs.some(hasDisagreement)) return ['faulty case', 'contradiction', 'disagreement'];
    return runs.some(isContradictory) ? ['faulty case', 'contradiction'] : ['faulty case'];
  }
  const { erasures, order, hasFilePerNode } = testCase;
  const isOnlyCut =
    erasures.length > 0 &&
    erasures.every(({ type }) => type === 'prefix' || type === 'suffix') &&
    !(hasFilePerNode && order === 'total');
  const group = isOnlyCut ? 'cut' : 'other healthy';
  return [`${group} case`, ...(results[0]?.verdict === 'conforms' ? [`${group} conforms`] : [])];
}

/** A faulty source gets this many runs to show its bug in two contradicting lines. */
const MAX_FAULTY_ATTEMPTS = 20;

async function faultyRunOf(source: RunSource, seed: number): Promise<Run | undefined> {
  let run: Run | undefined;
  for (let attempt = 0; attempt < MAX_FAULTY_ATTEMPTS; attempt++) {
    run = await source.faultyRun?.(seed * MAX_FAULTY_ATTEMPTS + attempt);
    if (run === undefined || isContradictory(run)) break;
  }
  return run;
}

/** One run in this many is faulty. */
const RUNS_PER_FAULTY_RUN = 4;

export async function survey(
  checker: Checker,
  source: RunSource,
  { order, seed, caseCount }: SurveyOptions,
): Promise<Survey> {
  const failures: Failure[] = [];
  const counts = new Map<string, number>();
  const count = (names: readonly string[]): void => {
    for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  };
  const runSeeds = fc.sample(fc.noBias(fc.nat({ max: 1_000_000 })), {
    seed,
    numRuns: Math.ceil(caseCount / CASES_PER_RUN),
  });
  for (const [index, runSeed] of runSeeds.entries()) {
    const faultyRun =
      (index + 1) % RUNS_PER_FAULTY_RUN === 0 ? await faultyRunOf(source, runSeed) : undefined;
    const run = faultyRun ?? (await source.healthyRun(runSeed));
    if (run.events.length === 0) continue;
    if (faultyRun === undefined) count(['healthy run', ...featuresOf(run)]);
    for (const trial of trialsOf(run, faultyRun === undefined, order, runSeed)) {
      const { problem, results } = await runTrial(checker, trial);
      if (problem !== undefined) failures.push({ ...trial, problem });
      count(outcomesOf(trial, results));
    }
  }
  return { failures, counts };
}

/** Returns the count of `part` as a percentage of the count of `whole`. */
export const percentOf = ({ counts }: Survey, part: string, whole: string): number =>
  Math.round((100 * (counts.get(part) ?? 0)) / (counts.get(whole) ?? 1));
