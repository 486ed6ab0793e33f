/** What the verdicts of many traces come to: a line to read, and an exit code. */
import type { Verdict } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import { EXIT, exitCodeOf } from '../terminal/exit-code.js';
import { paintVerdict } from '../terminal/terminal.js';
import type { CheckResult } from '../../check/pipeline.js';
import { isUntested } from '../../check/verdict.js';

export interface Tally {
  readonly verdicts: Record<Verdict, number>;
  badFiles: number;
  /** Traces that put no rule to the test; they are inconclusive, too. */
  untested: number;
  /** Of those, the keys of a keyed input. They do not fail the check if another key was tested. */
  untestedKeys: number;
  /** Traces with a definite violation, whatever its impact. */
  violations: number;
  /** Files that were not read although they contain events. With any, nothing passes. */
  skippedWithEvents: number;
}

export const emptyTally = (): Tally => ({
  verdicts: { conforms: 0, deviates: 0, unsafe: 0, inconclusive: 0 },
  badFiles: 0,
  untested: 0,
  untestedKeys: 0,
  violations: 0,
  skippedWithEvents: 0,
});

/** What the tally needs of one result. */
export interface Counted {
  readonly verdict: Verdict;
  readonly isUntested: boolean;
  readonly hasViolation: boolean;
  /** True for one key of an input that a reader split by key. */
  readonly isKey: boolean;
}

export const countedOf = (result: CheckResult): Counted => ({
  verdict: result.verdict,
  isUntested: isUntested(result),
  hasViolation: result.first !== undefined,
  isKey: result.evidence?.map !== undefined && result.trace.header.id !== undefined,
});

export function count(tally: Tally, counted: Counted): void {
  tally.verdicts[counted.verdict]++;
  if (counted.hasViolation) tally.violations++;
  if (counted.isUntested) tally.untested++;
  if (counted.isUntested && counted.isKey) tally.untestedKeys++;
}

export const tracesIn = ({ verdicts }: Tally): number =>
  Object.values(verdicts).reduce((sum, times) => sum + times, 0);

/** `isWhole`: false if some of the traces may be missing; then nothing passes. */
export function exitCode(
  { verdicts, badFiles, untested, untestedKeys, violations, skippedWithEvents }: Tally,
  strict: boolean,
  isWhole = true,
): number {
  if (verdicts.unsafe > 0) return EXIT.unsafe;
  if (badFiles > 0) return EXIT.badInput;
  if (violations > 0 && strict) return exitCodeOf('deviates', strict);
  if (verdicts.inconclusive > untested || skippedWithEvents > 0 || !isWhole)
    return EXIT.inconclusive;
  const isAnyTested = verdicts.conforms + verdicts.deviates > 0;
  return untested > (isAnyTested ? untestedKeys : 0) ? EXIT.nothingTested : EXIT.conforms;
}

/** `of`: how many traces there are, where others are judged elsewhere. */
export function summary(tally: Tally, of = tracesIn(tally)): string {
  const parts = (Object.entries(tally.verdicts) as [Verdict, number][])
    .filter(([, times]) => times > 0)
    .map(([verdict, times]) => `${times} ${paintVerdict(verdict)}`);
  const { badFiles, untested, skippedWithEvents } = tally;
  if (badFiles > 0) parts.push(`${plural(badFiles, 'file')} not understood`);
  if (untested > 0) parts.push(`${untested} put no rule to the test`);
  const skipped =
    skippedWithEvents > 0
      ? `; ${plural(skippedWithEvents, 'file')} with events skipped, so the check is incomplete`
      : '';
  return `${plural(of, 'trace')}: ${parts.join(', ')}${skipped}`;
}
