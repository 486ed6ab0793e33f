import assert from 'node:assert/strict';
import { describe, expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../conformance/subjects/nodes/test-cluster.js';
import { exitCodeOf } from '../../base/exit-code.js';
import type { NodeModule } from '../../drive/adapter/module/node.js';
import type { RunStatistics } from '../../drive/cluster/progress/statistics.js';
import type { SuiteFacts, SuiteWork } from '../../drive/cluster/report/facts.js';
import {
  factsOfFailures,
  reportOnSuite,
  reportOnTwoSuites,
} from '../../drive/cluster/testing/reports.js';
import { FailureTriage } from '../../drive/cluster/triage/triage.js';
import type { ClusterCoverage, ClusterReport } from '../../drive/drive.js';
import { githubFormat, junitFormat, sarifFormat } from '../../report/formats/subject-formats.js';
import { outcomeOfSubject } from '../../report/formats/subject-report.js';
import { sampleOf } from '../../testing/sample.js';
import { clusterOutput } from './cluster.js';
import { applyKnownFailures } from './known-failures.js';

const LIAR: NodeModule = {
  createNode: () => ({
    propose: () => ({ events: [{ kind: 'decided', value: 'lie' }] }),
    deliver: () => undefined,
  }),
};

interface Facts {
  readonly statistics?: Partial<RunStatistics>;
  readonly reached?: Partial<ClusterCoverage>;
  readonly results?: Partial<SuiteWork>;
  readonly knownFailures?: string[];
}

const COVERAGE = { systematicResult: null, handoverRuns: null, randomRuns: 1 };

/** Makes a search that violates validity, and that is complete except for these facts. */
async function suiteWith(facts: Facts, nodes = LIAR): Promise<SuiteFacts> {
  const { knownFailures = ['validity'] } = facts;
  const harness = await createThreeNodeHarness(nodes, { shrinkRuns: 0, knownFailures });
  const triage = new FailureTriage(harness, () => undefined);
  await triage.examine(await harness.run([{ do: 'propose', node: 'n1', value: 'x' }], 'consensus'));
  const failures = triage.reportedFailures;
  const reached = { ...harness.reached, evidenceRuns: 1, ...facts.reached };
  Object.defineProperty(harness, 'reached', { value: reached });
  Object.assign(harness.statistics, { hasDecided: true }, facts.statistics);
  return factsOfFailures(harness, failures, facts.results);
}

const reportWith = (facts: Facts, nodes = LIAR) => suiteWith(facts, nodes).then(reportOnSuite);

const subjectOf = (report: ClusterReport) =>
  applyKnownFailures(clusterOutput(report).subject, new Map([['validity', 'issue 7']]));
const exitCodeFor = (report: ClusterReport) =>
  exitCodeOf(outcomeOfSubject(subjectOf(report)), true);
const textOf = (report: ClusterReport) => clusterOutput(report).text().join('\n');

const LOST: Facts = { statistics: { lostLineCount: 2 } };
const LATE: Facts = {
  results: { coverage: { ...COVERAGE, wasCutShort: true }, requiredRuns: 600 },
};

test('a deviation in a second suite does not excuse too few runs in the first', async () => {
  const thin = { ...(await suiteWith({ reached: { evidenceRuns: 0 } })), failures: [] };
  const second = await suiteWith({});
  const [failure] = second.failures;
  const finding = { ...failure!.finding!, verdict: 'deviates', severity: 'deviation' } as const;
  const report = reportOnTwoSuites(thin, { ...second, failures: [{ ...failure!, finding }] });
  expect(report).toMatchObject({ verdict: 'inconclusive', tooLittleEvidence: true });
  expect(report.findings).toHaveLength(1);
});

test('a stall that a failed assertion left unconfirmed is not put down to time', async () => {
  const throwing: NodeModule = {
    createNode: () => ({ propose: () => assert.fail('broken'), deliver: () => undefined }),
  };
  const suspectedStalls = { runs: 1 } as SuiteWork['suspectedStalls'];
  const text = textOf(await reportWith({ results: { suspectedStalls } }, throwing));
  expect(text).toContain('broken');
  expect(text).not.toContain('--max-seconds');
});

describe('a known unsafe failure of a cluster', () => {
  test('passes if the test is otherwise complete', async () => {
    const report = await reportWith({});
    expect([report.verdict, exitCodeFor(report)]).toEqual(['unsafe', 0]);
    expect(textOf(report)).not.toContain('Missing evidence');
  });

  test.each<[string, Facts, RegExp]>(
    sampleOf(2, [
      ['lost events', LOST, /2 of their events were lost.*report every event/],
      [
        'unanswered reads',
        { reached: { reads: { sent: 201, answered: 0 } } },
        /none of 201 reads.*Report the answer/,
      ],
      [
        'an operation that never completes',
        { reached: { operations: 1, operationsByKind: { taken: { read: 201 }, completed: {} } } },
        /201 reads, but completed none.*Check that a read/,
      ],
      ['a run that did not repeat', { results: { unrepeatedRunNumber: 4 } }, /id 4.*--threads 1/],
      [
        'an unconfirmed stall',
        { results: { suspectedStalls: { runs: 1 } as SuiteWork['suspectedStalls'] } },
        /busy cluster is stuck.*--max-seconds/,
      ],
      [
        'a stall that only a long timer ended',
        { statistics: { doubtfulSkip: { node: 'n1', afterMs: 1e6 } as never } },
        /clocks jumped.*shorten that timer/,
      ],
      ['a lack of time', LATE, /time ran out.*--max-seconds/],
      ['a lack of decisions', { statistics: { hasDecided: false } }, /a decision.*"decided"/],
      ['too few requests', { reached: { evidenceRuns: 0 } }, /too little.*--random-runs/],
      [
        'a complete kind that never occurs',
        { reached: { requiredKinds: { accepted: false } } },
        /no accepted event.*report these/,
      ],
    ]),
  )('does not hide %s, nor the remedy', async (_, facts, line) => {
    const report = await reportWith(facts);
    expect([report.verdict, exitCodeFor(report)]).toEqual(['unsafe', 2]);
    expect(textOf(report).split('Missing evidence:\n')[1]?.split('\n')[0]).toMatch(line);
  });

  test('shows a gap in each CI format', async () => {
    const subjects = [subjectOf(await reportWith(LOST)), subjectOf(await reportWith({}))];
    for (const format of [junitFormat(true), githubFormat(true), sarifFormat('1', 'node.mjs')])
      expect(subjects.map((subject) => format.report(subject).includes('do not excuse'))).toEqual([
        true,
        false,
      ]);
  });

  test.each(
    sampleOf(1, [
      ['a gap', LOST, 2],
      ['a lack of time', LATE, 2],
      ['nothing', {}, 0],
      ['no need for evidence of its own', { reached: { evidenceRuns: 0 } }, 0],
    ]),
  )('in a second suite keeps %s', async (_, facts: Facts, code) => {
    const extra = await suiteWith(facts);
    expect(exitCodeFor(reportOnTwoSuites(await suiteWith({}), extra))).toBe(code);
  });

  test('in a second suite keeps the gap of the first, with its remedy', async () => {
    const first = { ...(await suiteWith(LOST)), failures: [] };
    const report = reportOnTwoSuites(first, await suiteWith({}));
    expect([reportOnSuite(first).verdict, report.verdict, exitCodeFor(report)]).toEqual([
      'inconclusive',
      'unsafe',
      2,
    ]);
    expect(textOf(report)).toContain('report every event');
  });
});

test('a search that a new violation ends is not blamed for what it did not reach', async () => {
  const report = await reportWith({ knownFailures: ['stuck'], reached: { evidenceRuns: 0 } });
  expect(report.shortfall).toBeUndefined();
});
