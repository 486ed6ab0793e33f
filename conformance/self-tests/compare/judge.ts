/** Decides what got better or worse, from the planted bug and the outcomes of two builds. */

import type { Bug, Outcome, Subject } from './subject.js';

/** Each build has one outcome for each seed. */
export interface Comparison {
  readonly subject: Subject;
  readonly before: readonly Outcome[];
  readonly after: readonly Outcome[];
}

export interface Change {
  readonly aspect: 'verdict' | 'first rule' | 'hint' | 'harm' | 'runs' | 'CPU time';
  readonly direction: 'worse' | 'better' | 'different';
  readonly before: string;
  readonly after: string;
}

/** From the right verdict to the worst. A stall is reported as a deviation. */
const RANKINGS: Readonly<Record<Bug | 'none', readonly Outcome['verdict'][]>> = {
  none: ['conforms', 'inconclusive', 'deviates', 'unsafe', 'error'],
  safety: ['unsafe', 'deviates', 'inconclusive', 'conforms', 'error'],
  liveness: ['deviates', 'inconclusive', 'conforms', 'unsafe', 'error'],
  known: ['found', 'missed', 'error'],
};

/** A cost has changed if it differs by both the factor and the amount. */
const MARGINS = {
  runs: { factor: 2, amount: 30 },
  groupRuns: { factor: 1.5, amount: 200 },
  cpuSeconds: { factor: 3, amount: 1.5 },
  groupCpuSeconds: { factor: 3, amount: 10 },
};

const MIN_LOST_SEEDS = 3;

export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const mean = (numbers: readonly number[]): number => sum(numbers) / numbers.length;

function rankingOf({ bug, rightVerdict }: Subject): readonly Outcome['verdict'][] {
  const ranking = RANKINGS[bug ?? 'none'];
  return rightVerdict === undefined ? ranking : [...new Set([rightVerdict, ...ranking])];
}

const rankOf = (subject: Subject, { verdict }: Outcome): number =>
  rankingOf(subject).indexOf(verdict);

export const countWorseSeeds = (
  subject: Subject,
  outcomes: readonly Outcome[],
  others: readonly Outcome[],
): number =>
  outcomes.filter((outcome, index) => rankOf(subject, outcome) > rankOf(subject, others[index]!))
    .length;

export const rightOnes = (subject: Subject, outcomes: readonly Outcome[]): Outcome[] =>
  outcomes.filter((outcome) => rankOf(subject, outcome) === 0);

const meanRuns = (outcomes: readonly Outcome[]): number =>
  mean(outcomes.map(({ runs = 0 }) => runs));

const meanCpuSeconds = (outcomes: readonly Outcome[]): number =>
  mean(outcomes.map(({ cpuSeconds }) => cpuSeconds));

/** A build's cost, where less is better, and its description. */
interface Measure {
  readonly cost: number;
  readonly text: string;
}

function changeOf(
  aspect: Change['aspect'],
  before: Measure,
  after: Measure,
  { factor = 1, amount = 1 } = {},
): Change[] {
  const [low, high] = [Math.min(before.cost, after.cost), Math.max(before.cost, after.cost)];
  if (high < factor * low || high - low < amount) return [];
  const direction = after.cost > before.cost ? 'worse' : 'better';
  return [{ aspect, direction, before: before.text, after: after.text }];
}

function tally(labels: readonly string[]): string {
  if (labels.length === 1) return labels[0]!;
  return [...new Set(labels)]
    .map((label) => `${labels.filter((other) => other === label).length} ${label}`)
    .join(', ');
}

export const describeVerdicts = (outcomes: readonly Outcome[]): string =>
  tally(outcomes.map(({ verdict, rule }) => (rule ? `${verdict} [${rule}]` : verdict)));

/** One false alarm or exception is certain, but a bug may be missed by chance. */
function judgeVerdict({ subject, before, after }: Comparison): Change[] {
  const passRank = rankingOf(subject).findIndex(
    (verdict) => verdict === 'conforms' || verdict === 'missed',
  );
  const worstOf = (outcomes: readonly Outcome[]): Measure => ({
    cost: Math.max(passRank, ...outcomes.map((outcome) => rankOf(subject, outcome))),
    text: describeVerdicts(outcomes),
  });
  const certain = changeOf('verdict', worstOf(before), worstOf(after));
  if (certain.length > 0) return certain;
  const lossesOf = (outcomes: readonly Outcome[], others: readonly Outcome[]): Measure => ({
    cost: countWorseSeeds(subject, outcomes, others),
    text: describeVerdicts(outcomes),
  });
  const amount = Math.min(MIN_LOST_SEEDS, after.length);
  return changeOf('verdict', lossesOf(before, after), lossesOf(after, before), { amount });
}

/** The runs of a search that missed the bug count towards the others' finds. */
function measureRuns(subject: Subject, outcomes: readonly Outcome[]): Measure {
  const total = sum(outcomes.map(({ runs = 0 }) => runs));
  const found = rightOnes(subject, outcomes).length;
  return {
    cost: total / Math.max(1, found),
    text: `found ${found} of ${outcomes.length} times in ${total} runs`,
  };
}

function measureHarm(outcomes: readonly Outcome[]): Measure {
  return {
    cost: mean(outcomes.map(({ isHarmObserved }) => (isHarmObserved ? 0 : 1))),
    text: tally(
      outcomes.map(({ isHarmObserved }) => (isHarmObserved ? 'observed' : 'not observed')),
    ),
  };
}

function measureCpu(outcomes: readonly Outcome[]): Measure {
  const cost = meanCpuSeconds(outcomes);
  return { cost, text: `${cost.toFixed(1)} s` };
}

function judgeHarm({ subject, before, after }: Comparison): Change[] {
  const reporting = (outcomes: readonly Outcome[]): Outcome[] =>
    rightOnes(subject, outcomes).filter(({ isHarmObserved }) => isHarmObserved !== undefined);
  const [earlier, later] = [reporting(before), reporting(after)];
  if (earlier.length === 0 || later.length === 0) return [];
  return changeOf('harm', measureHarm(earlier), measureHarm(later), { amount: 0.5 });
}

/** Correct nodes that fail need a hint on what to log. */
function judgeHint({ subject, before, after }: Comparison): Change[] {
  if (subject.bug || rightOnes(subject, [...before, ...after]).length > 0) return [];
  const measure = (outcomes: readonly Outcome[]): Measure =>
    outcomes.some(({ hasHint }) => hasHint)
      ? { cost: 0, text: 'given' }
      : { cost: 1, text: 'none' };
  return changeOf('hint', measure(before), measure(after));
}

/** The planted bug does not say which rule is the right one, so another is neither better nor worse. */
function judgeRule({ before, after }: Comparison): Change[] {
  const rulesOf = (outcomes: readonly Outcome[]): string[] =>
    outcomes.map(({ rule = 'none' }) => rule);
  const [earlier, later] = [rulesOf(before), rulesOf(after)];
  if (earlier.some((rule) => later.includes(rule))) return [];
  return [
    { aspect: 'first rule', direction: 'different', before: tally(earlier), after: tally(later) },
  ];
}

export function judge(comparison: Comparison): Change[] {
  const { subject, before, after } = comparison;
  const verdict = judgeVerdict(comparison);
  // An exception ends a test early, so its costs mean nothing.
  if ([...before, ...after].some((outcome) => outcome.verdict === 'error')) return verdict;
  const runs = subject.bug
    ? changeOf('runs', measureRuns(subject, before), measureRuns(subject, after), MARGINS.runs)
    : [];
  // Another verdict, or more runs, explain more time.
  const time = changeOf(
    'CPU time',
    measureCpu(before),
    measureCpu(after),
    MARGINS.cpuSeconds,
  ).filter(({ direction }) => verdict.length === 0 && direction !== runs[0]?.direction);
  return [
    ...(verdict.length > 0 ? verdict : judgeRule(comparison)),
    ...judgeHint(comparison),
    ...judgeHarm(comparison),
    ...runs,
    ...time,
  ];
}

export const describeSearches = ({ subject, before, after }: Comparison): string =>
  `${measureRuns(subject, before).text} -> ${measureRuns(subject, after).text}`;

/** Many subjects can each become a little more costly. */
export function judgeGroup(comparisons: readonly Comparison[]): Change[] {
  function totals(
    costOf: (outcomes: readonly Outcome[]) => number,
    unit: string,
  ): [Measure, Measure] {
    const totalOf = (side: 'before' | 'after'): Measure => {
      const cost = sum(comparisons.map((comparison) => costOf(comparison[side])));
      return { cost, text: `${Math.round(cost)} ${unit}` };
    };
    return [totalOf('before'), totalOf('after')];
  }
  const hasBugs = comparisons.every(({ subject }) => subject.bug);
  return [
    ...(hasBugs ? changeOf('runs', ...totals(meanRuns, 'for each seed'), MARGINS.groupRuns) : []),
    ...changeOf('CPU time', ...totals(meanCpuSeconds, 's'), MARGINS.groupCpuSeconds),
  ];
}
