import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { driveClusterModule } from '../drive.js';
import { type ClusterCoverage, NO_COVERAGE, mergeCoverage } from '../progress/coverage.js';
import { UNWATCHED } from '../timers/timer-roles.js';
import { describeClusterReport } from './report-text.js';
import { adviseWeakSearch, describeWeakSearch, listEvidenceByKind } from './weak-search.js';

const coverageOf = (runs: number, withLeader: number, evidence: number): ClusterCoverage => ({
  ...NO_COVERAGE,
  simulatedRuns: runs,
  simulatedEvidenceRuns: evidence,
  elections: withLeader,
  simulatedByKind: {
    runs: { timed: runs },
    withLeader: { timed: withLeader },
    evidence: { timed: evidence },
  },
});

test.each([
  ['enough evidence', coverageOf(90, 90, 30), /^$/, /^$/],
  ['too few runs to tell', coverageOf(19, 1, 1), /^$/, /^$/],
  ['few requests', coverageOf(90, 30, 29), /only 29 of 90 .* completed/, /rarely completes/],
  ['few leaders', coverageOf(90, 29, 12), /only 29 of 90 .* elected/, /rarely elected/],
  [
    'unreported leaders',
    { ...coverageOf(90, 12, 12), elections: null },
    /completed/,
    /rarely completes/,
  ],
])('the headline and the advice for %s', (_, reached, headline, advice) => {
  expect(describeWeakSearch(reached)).toMatch(headline);
  expect(adviseWeakSearch(reached, { ...UNWATCHED }, false).join()).toMatch(advice);
});

test('a failed probe is the likeliest cause', () => {
  expect(adviseWeakSearch(coverageOf(90, 29, 12), UNWATCHED, false).join()).toContain(
    'even without faults',
  );
});

test('the counts by kind add up', () => {
  expect(
    listEvidenceByKind(mergeCoverage(coverageOf(5, 4, 3), coverageOf(4, 2, 1))).join(),
  ).toContain('timed 4 of 9');
});

test(
  'a pass with very short runs says that it is weak, and its advice works',
  { tags: 'long' },
  async () => {
    const search = (options: object) =>
      driveClusterModule(nodeModule('right'), 'node', { runs: 60, schedules: 0, ...options });
    const text = describeClusterReport(await search({ actions: 14 }), { verbose: true }).join('\n');
    expect(text).toMatch(/^CONFORMS.*the search was weak/);
    expect(text).toContain('Raise --actions');
    expect(text).toMatch(/by kind: aimed \d+ of \d+/);
    expect((await search({})).summary).not.toContain('weak');
  },
);
