/**
 * A test may have suites at several cluster sizes. Its report describes one of them, and may list
 * the findings of others too.
 */

import { reportsEachFailure } from '../options/options.js';
import { ASSERTION, isAssertion, withoutValues } from '../recording/node-failure.js';
import { type Assessment, assess } from './assessment.js';
import type { FailureOptions, SuitePurpose, TestFacts } from './facts.js';
import { type ClusterFinding, isSeriousFinding, worstFirst } from './finding.js';

export interface Selection {
  /** The suite whose bounds, coverage and assumptions the report gives. */
  readonly described: Assessment;
  /** The suites whose further findings it lists. */
  readonly others: readonly Assessment[];
  /** A whole second suite among those, if it has gaps. They count like those of `described`. */
  readonly incomplete?: Assessment | undefined;
  /** The suite with one more node, if it has found nothing that the report needs. */
  readonly confirming?: Assessment;
  /** True if that suite was due, but the nodes have refused its size. */
  readonly lacksExtraNode?: boolean;
  /** The suite with whose error the test ends. */
  readonly failed?: Assessment;
  /** True if the test has not ended, or not in a suite with findings. */
  readonly isPartial?: boolean;
}

/** Returns true if the suite has found all that the user has asked for. */
export const isDecisive = ({ verdict }: Assessment, options: FailureOptions): boolean =>
  verdict === 'unsafe' && !reportsEachFailure(options);

/**
 * A single run is too little evidence to conform, but its failure may need the extra node. A shard
 * with too little evidence may still pass together with the other shards.
 */
export const mayChangeWithExtraNode = (main: Assessment): boolean =>
  reportsEachFailure(main.suite.options) ||
  main.verdict === 'conforms' ||
  main.verdict === 'deviates' ||
  (main.suite.isSingleRun === true && main.findings.length === 0) ||
  (main.suite.shardCount !== undefined && main.onlyLacksRuns);

const hasReachedEnd = ({ suite }: Assessment): boolean => suite.coverage.unfinished === undefined;

/** Latest first. */
const listEnded = (suites: readonly Assessment[]): Assessment[] =>
  suites.filter(hasReachedEnd).toReversed();

/** The test needs at least one suite. */
export function selectSuites(test: TestFacts): Selection {
  const suites = test.suites.map(assess);
  if (test.current !== undefined) return selectSoFar(assess(test.current), suites);
  if (test.isAborted) return selectSoFar(suites.at(-1)!, suites);
  const endedBy = suites.find(({ suite }) => suite === test.endedBy);
  if (endedBy !== undefined) return selectAfterError(endedBy, suites);
  const selection = selectAmongSizes(test, suites);
  if (isDecisive(selection.described, test.options)) return selection;
  // Errors at further sizes come last, because a bug is best shown at the requested size.
  const postponed = suites.filter(({ suite }) => suite.ending !== undefined);
  const fatal = postponed.find((suite) => !isTolerated(suite, test.options));
  if (fatal !== undefined) return selectAfterError(fatal, suites);
  return { ...selection, others: [...selection.others, ...postponed] };
}

export const toleratesAssertions = ({ keepGoing, knownFailures }: FailureOptions): boolean =>
  keepGoing === true || knownFailures?.includes(ASSERTION) === true;

function isTolerated({ suite, findings }: Assessment, options: FailureOptions): boolean {
  const { error } = suite.ending!;
  const goesOn = toleratesAssertions(options) || error.isUncaught === true;
  return goesOn && isAssertion(error) && findings.length > 0;
}

const selectSoFar = (described: Assessment, suites: readonly Assessment[]): Selection => ({
  described,
  others: [...listEnded(suites), ...suites.filter((suite) => !hasReachedEnd(suite))],
  isPartial: true,
});

function selectAfterError(failed: Assessment, suites: readonly Assessment[]): Selection {
  if (failed.findings.length === 0) return { ...selectSoFar(suites.at(-1)!, suites), failed };
  const others = listEnded(suites);
  if (failed.suite.purpose !== 'second') return { described: failed, others, failed };
  const main = suites.find(({ suite }) => suite.purpose === 'main')!;
  return { described: main, others: [failed, ...others], incomplete: failed, failed };
}

function selectAmongSizes({ sizes, options }: TestFacts, suites: readonly Assessment[]): Selection {
  const find = (purpose: SuitePurpose): Assessment | undefined =>
    suites.find(({ suite }) => suite.purpose === purpose && suite.ending === undefined);
  const [main, halves] = [find('main'), find('halves')];
  if (halves !== undefined && isDecisive(halves, options) && main?.verdict !== 'unsafe')
    return { described: halves, others: [] };
  const alone = { described: main!, others: [] };
  if (sizes?.hasExtraNode !== true || !mayChangeWithExtraNode(alone.described)) return alone;
  const extra = sizes.hasSecondSuite ? find('second') : halves;
  return extra === undefined
    ? { ...alone, lacksExtraNode: true }
    : selectWithExtraNode(alone.described, extra);
}

function selectWithExtraNode(main: Assessment, extra: Assessment): Selection {
  const { findings } = extra;
  // Other shards cannot make up for too few runs here, because `merge` counts only the first suite.
  const hasGap =
    extra.suite.purpose === 'second' && extra.gaps.length > 0 && !extra.endsAtViolation;
  const listsBoth = reportsEachFailure(main.suite.options) && (findings.length > 0 || hasGap);
  // Only a program's search goes on after such a failure.
  const hasOutlivedError = findings[0]?.rule === ASSERTION;
  if (listsBoth || hasOutlivedError)
    return { described: main, others: [extra], incomplete: hasGap ? extra : undefined };
  const hasWorseFinding = findings.some(
    (finding) =>
      main.findings.length === 0 ||
      finding.verdict !== 'deviates' ||
      (isSeriousFinding(finding) && !main.findings.some(isSeriousFinding)),
  );
  return hasWorseFinding || hasGap
    ? { described: extra, others: [] }
    : { described: main, others: [], confirming: extra };
}

const isSameFailure = (a: ClusterFinding, b: ClusterFinding): boolean =>
  (a.cause ?? a.rule) === (b.cause ?? b.rule) &&
  a.trigger === b.trigger &&
  a.verdict === b.verdict &&
  (a.rule !== ASSERTION || withoutValues(a.got) === withoutValues(b.got));

/** Lists the findings of the report, worst first. */
export function listFindings({ described, others }: Selection): ClusterFinding[] {
  const listed = [...described.findings];
  for (const { findings } of others)
    listed.push(
      ...findings.filter((added) => !listed.some((known) => isSameFailure(known, added))),
    );
  return listed.toSorted(worstFirst);
}
