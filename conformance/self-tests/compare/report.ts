/** The comparison's report: what got worse, what got better, and the totals of each group. */

import { plural } from '../../../src/base/base.js';
import { formatTable } from '../../../src/tools/bench/results-text.js';
import { FIRST_SEEDS } from './compare.js';
import {
  type Change,
  type Comparison,
  describeSearches,
  describeVerdicts,
  judge,
  judgeGroup,
  rightOnes,
  sum,
} from './judge.js';
import { type Outcome, type Subject, titleOf } from './subject.js';

const HEADINGS = { worse: 'Worse', better: 'Better', different: 'Different' };

const COLUMNS: Readonly<Record<string, (subject: Subject, outcomes: Outcome[]) => number>> = {
  'right verdicts': (subject, outcomes) => rightOnes(subject, outcomes).length,
  errors: (_, outcomes) => outcomes.filter(({ verdict }) => verdict === 'error').length,
  'harm observed': (_, outcomes) => outcomes.filter(({ isHarmObserved }) => isHarmObserved).length,
  runs: (_, outcomes) => sum(outcomes.map(({ runs = 0 }) => runs)),
  'CPU s': (_, outcomes) => sum(outcomes.map(({ cpuSeconds }) => cpuSeconds)),
};

/** Retries are left out, so that a build's totals do not depend on what it is compared with. */
function totalsOf(comparisons: readonly Comparison[]): string[] {
  const total = (side: 'before' | 'after', column: (typeof COLUMNS)[string]): number =>
    Math.round(
      sum(comparisons.map((each) => column(each.subject, each[side].slice(0, FIRST_SEEDS.length)))),
    );
  return [
    String(total('after', (_, outcomes) => outcomes.length)),
    ...Object.values(COLUMNS).map(
      (column) => `${total('before', column)} -> ${total('after', column)}`,
    ),
  ];
}

function describeCleared(comparisons: readonly Comparison[]): string[] {
  const lines = comparisons
    .filter(({ after }) => after.length > FIRST_SEEDS.length)
    .filter((each) => judge(each).every(({ direction }) => direction !== 'worse'))
    .flatMap((each) => [`  ${titleOf(each.subject)}`, `    ${describeSearches(each)}`]);
  return lines.length === 0 ? [] : ['', 'Worse at first, but not with more seeds:', ...lines];
}

/** Missing evidence explains neither an exception nor a false alarm. */
function mayLackEvidence({ subject, after }: Comparison): boolean {
  const { bug, files, mayShowTooLittle = false } = subject;
  const { verdict, rule } = after[0]!;
  if (files === undefined || verdict === 'error') return false;
  // A bug may violate a rule where that can do no harm.
  return bug
    ? mayShowTooLittle || rule !== undefined
    : mayShowTooLittle && verdict === 'inconclusive';
}

function describeUnguarded(comparisons: readonly Comparison[]): string[] {
  const wrong = comparisons.filter(
    ({ subject, before, after }) => rightOnes(subject, [...before, ...after]).length === 0,
  );
  const lines = wrong
    .filter((each) => !mayLackEvidence(each))
    .map(({ subject, after }) => {
      const hint = after.some(({ hasHint }) => hasHint) ? ', with a hint' : '';
      return `  ${titleOf(subject)}: ${describeVerdicts(after)}${hint}`;
    });
  const unlisted = wrong.length - lines.length;
  if (unlisted > 0) lines.push(`  ${plural(unlisted, 'trace')} that may show too little`);
  return lines.length === 0 ? [] : ['', 'Right in neither build:', ...lines];
}

export function composeReport(
  comparisons: readonly Comparison[],
  earlier: string,
  later: string,
): { lines: string[]; isWorse: boolean } {
  const groups = [...new Set(comparisons.map(({ subject }) => subject.group))].sort();
  const membersOf = (group: string): Comparison[] =>
    comparisons.filter(({ subject }) => subject.group === group);
  const entries: { title: string; changes: Change[] }[] = [
    ...comparisons.map((each) => ({ title: titleOf(each.subject), changes: judge(each) })),
    ...groups.map((group) => ({ title: `all ${group}`, changes: judgeGroup(membersOf(group)) })),
  ];
  const describe = (direction: string): string[][] =>
    entries.flatMap(({ title, changes }) => {
      const details = changes
        .filter((change) => change.direction === direction)
        .map(({ aspect, before, after }) => `    ${aspect}: ${before} -> ${after}`);
      return details.length === 0 ? [] : [[`  ${title}`, ...details]];
    });
  const worseCount = describe('worse').length;
  const subjects = plural(comparisons.length, 'subject');
  const lines = [
    worseCount === 0
      ? `OK  ${later} is no worse than ${earlier} on ${subjects}`
      : `WORSE  ${later} has ${plural(worseCount, 'worse result')} than ${earlier} on ${subjects}`,
    ...Object.entries(HEADINGS).flatMap(([direction, heading]) => {
      const section = describe(direction).flat();
      return section.length === 0 ? [] : ['', `${heading}:`, ...section];
    }),
    ...describeCleared(comparisons),
    ...describeUnguarded(comparisons),
    '',
    ...formatTable(
      [
        ['group', 'tests', ...Object.keys(COLUMNS)],
        ...groups.map((group) => [group, ...totalsOf(membersOf(group))]),
      ],
      1,
    ),
  ];
  return { lines, isWorse: worseCount > 0 };
}
