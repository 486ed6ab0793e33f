import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../check/pipeline.js';
import { check } from '../../check/testing/harness.js';
import type { Assumption, BlindSpot, Evidence, EvidenceGap } from '../../check/evidence/types.js';
import { ruleEntries } from '../../corpus/rule-entries.js';
import { githubReporter } from '../formats/check-github.js';
import { htmlReporter } from '../formats/check-html.js';
import { junitReporter } from '../formats/check-junit.js';
import { textReporter } from '../formats/check-lines.js';
import { sarifReporter } from '../formats/check-sarif.js';
import { elements } from '../formats/elements.js';
import type { CheckReporter } from '../formats/formats.js';
import type { InputSummary } from '../formats/inputs.js';
import { checkJson, describeCheck, statementOf } from './check.js';
import { describeAssumption, describeBlindSpots, describeGap } from './evidence.js';

function resultOf(id: string): CheckResult {
  const [header, ...events] = ruleEntries().find((entry) => entry.id === id)!.lines;
  return check({
    file: 'run.ndjson',
    header,
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({ line: index + 2, event })),
  });
}

const pass: CheckResult = { ...resultOf('rule-promise-kept-kept'), lacking: [] };
const unsafe = resultOf('rule-promise-reports-highest-vote-broken');

const withEvidence = (result: CheckResult, evidence: Partial<Evidence>): CheckResult => ({
  ...result,
  evidence: {
    trust: 'log',
    files: ['run.ndjson'],
    blindSpots: [],
    assumptions: [],
    gaps: [],
    ...evidence,
  },
});

const inconclusive = (evidence: Partial<Evidence>): CheckResult =>
  withEvidence({ ...pass, verdict: 'inconclusive' }, evidence);

const unresolved = (...blindSpots: BlindSpot[]): EvidenceGap => ({
  kind: 'unresolved',
  rule: 'vote-has-proposal',
  line: 7,
  at: 'a2',
  needs: ['accept'],
  expected: 'a proposal in ballot 1',
  got: 'a vote',
  blindSpots,
  count: 3,
});

/** An example of every kind. The types make a missing kind a compile error. */
type Examples<Item extends { kind: string }> = Record<Item['kind'], Item>;
const absent: BlindSpot = { kind: 'absent-member', node: 'n1' };
const BLIND_SPOTS = Object.values({
  'open-start': { kind: 'open-start', node: 'n2', beginning: '40' },
  'open-end': { kind: 'open-end', node: 'n2' },
  gap: { kind: 'gap', node: 'n2', cause: 'join', count: 2 },
  'absent-member': absent,
  'unknown-member': { kind: 'unknown-member' },
  'never-logged': { kind: 'never-logged', eventKind: 'chosen' },
  lossy: { kind: 'lossy' },
  'inferred-events': { kind: 'inferred-events', eventKinds: ['prepare'] },
} satisfies Examples<BlindSpot>);
const ASSUMPTIONS = Object.values({
  'equal-sizes': { kind: 'equal-sizes' },
  'omitted-fields': { kind: 'omitted-fields', events: 4, hasUnknownValues: true },
  'inferred-members': { kind: 'inferred-members', nodes: ['n2', 'n3'] },
  'excused-start': { kind: 'excused-start', since: '42', lacksPhase1: true },
  since: { kind: 'since', since: '42', slots: 2 },
  reordered: { kind: 'reordered', nodes: ['n3'] },
  'map-limit': { kind: 'map-limit', text: 'reports are not logged' },
} satisfies Examples<Assumption>);
const GAPS = Object.values({
  unresolved: unresolved(absent),
  'lost-events': { kind: 'lost-events', count: 3 },
  'unreadable-records': { kind: 'unreadable-records', count: 1, reasons: ['it is truncated'] },
  'never-logged': { kind: 'never-logged', eventKinds: ['chosen'] },
  'values-not-comparable': { kind: 'values-not-comparable', slot: 4 },
  'mostly-excused': { kind: 'mostly-excused', excused: 5, checked: 2 },
  'decisions-only': { kind: 'decisions-only', eventKinds: ['accepted'] },
  'search-limit': { kind: 'search-limit' },
  'unsearched-slots': { kind: 'unsearched-slots', count: 2 },
  'unexamined-slots': { kind: 'unexamined-slots', count: 2 },
  'trimmed-slots': { kind: 'trimmed-slots', count: 2 },
  'no-valid-order': { kind: 'no-valid-order' },
  'clock-skew': { kind: 'clock-skew' },

  'linearizability-limit': { kind: 'linearizability-limit' },
} satisfies Examples<EvidenceGap>);

const everything = inconclusive({
  files: ['n2.log', 'n3.log'],
  map: 'ceph',
  blindSpots: BLIND_SPOTS,
  assumptions: ASSUMPTIONS,
  gaps: GAPS,
});

const INPUTS: InputSummary = {
  read: [
    { file: 'n2.log', as: 'mapped', map: 'ceph', continues: 'n2.log.1' },
    { file: 'app.log', as: 'wrapped-trace', passedOver: 12 },
  ],
  skipped: [
    { file: 'notes.txt', reason: 'not a trace', hasEvents: false },
    { file: 'n4.log', reason: 'no header', hasEvents: true },
  ],
  notes: [{ file: 'app.log', line: 9, message: 'repeated header', hint: 'give each run an id' }],
};

function reportsOf(result: CheckResult, inputs = INPUTS, width = Infinity) {
  const run = (reporter: CheckReporter): string => {
    reporter.result(result);
    reporter.inputs!(inputs);
    return reporter.end();
  };
  const printed: string[] = [];
  run(textReporter({ quiet: false, verbose: true, width }, (text) => printed.push(text)));
  const github = githubReporter();
  return {
    text: printed.join('\n'),
    junit: run(junitReporter(false)),
    sarif: run(sarifReporter('1.2.3')),
    annotations: run(github),
    summary: github.summary(),
    html: run(htmlReporter('1.2.3')),
  };
}

describe('the wording', () => {
  it('gives every kind a sentence, and every gap and blind spot a remedy', () => {
    const notes = [
      ...GAPS.map((gap) => describeGap(gap, pass)),
      ...BLIND_SPOTS.map((spot) => describeBlindSpots([spot], pass)),
    ];
    expect(notes.filter(({ remedy }) => remedy === undefined)).toEqual([]);
    const all = [...notes, ...ASSUMPTIONS.map((each) => describeAssumption(each, pass))];
    expect(JSON.stringify(all)).not.toMatch(/undefined|NaN|\[object| {2}/);
  });

  it('asks for an absent log and never advises editing "complete"', () => {
    const lacking = [{ rule: 'accept-has-quorum', kinds: ['promise'] }];
    for (const report of Object.values(reportsOf({ ...everything, lacking }))) {
      expect(report).toContain('supply the log of n1');
      expect(report).not.toMatch(/("|&quot;)complete/);
    }
  });
});

describe('the text report', () => {
  it('has one line for a pass with nothing assumed, and names the files if there are several', () => {
    expect(describeCheck(withEvidence(pass, {}))).toEqual([
      'run.ndjson:1 (rule-promise-kept-kept): conforms: no violations; 7 of 25 rules exercised (9 events)',
    ]);
    expect(describeCheck(withEvidence(pass, { files: ['a', 'b'] })).slice(1)).toEqual([
      '    read      2 files: a and b',
    ]);
  });

  it('groups the nodes that share a blind spot', () => {
    const blindSpots = Array.from({ length: 10 }, (_, index): BlindSpot => ({
      kind: 'open-end',
      node: `n${index}`,
    }));
    expect(describeCheck(withEvidence(pass, { blindSpots })).slice(1)).toEqual([
      '    unseen    the logs of n0, n1, n2, n3, n4, n5, n6, n7 and 2 more may end early',
      expect.stringMatching(/^ {4}fix {7}copy the logs after the cluster is quiet/),
    ]);
  });

  it('opens an inconclusive report with the first gap, and does not repeat it', () => {
    const result = inconclusive({ gaps: [unresolved(absent)], blindSpots: [absent] });
    expect(statementOf(result)).toBe(
      'cannot check vote-has-proposal at line 7 (and 2 more like it), because the accept events that it needs may be missing: the input has no events from n1',
    );
    expect(describeCheck(result).slice(1)).toEqual([
      '    fix       supply the log of n1',
      '    checked   7 of 25 rules exercised (9 events)',
    ]);
  });

  it('adds nothing to a violation that a harness recorded', () => {
    const evidence = { blindSpots: BLIND_SPOTS, assumptions: ASSUMPTIONS };
    expect(describeCheck(withEvidence(unsafe, { ...evidence, trust: 'harness' }))).toEqual(
      describeCheck(withEvidence(unsafe, { trust: 'harness' })),
    );
    expect(describeCheck(withEvidence(unsafe, evidence))).toContain('evidence:');
  });
});

describe('every format', () => {
  it.each(Object.entries(reportsOf(everything)))('%s shows all the evidence', (_, report) => {
    for (const phrase of [
      '2 files: n2.log and n3.log',
      '7 of 25 rules exercised',
      'cannot check vote-has-proposal at line 7',
      'values of equal size are equal',
      'the log of n2 may end early',
      'copy the logs after the cluster is quiet',
      'one-vote-per-ballot',
      'n2.log (continues n2.log.1)',
      'notes.txt: not a trace',
      'n4.log: no header; it contains events',
      'app.log: 12 lines without an event',
      'app.log:9: repeated header',
    ])
      expect(report).toContain(phrase);
  });

  it('shows the assumptions of a pass', () => {
    const result = withEvidence(pass, { assumptions: [{ kind: 'equal-sizes' }] });
    for (const report of Object.values(reportsOf(result)))
      expect(report).toContain('values of equal size are equal');
  });

  it('labels an unresolved finding as a probable cause', () => {
    const findings = unsafe.findings.map((finding) => ({ ...finding, unresolved: true as const }));
    const { summary, ...reports } = reportsOf({ ...unsafe, findings, first: findings[0] });
    for (const report of Object.values(reports)) expect(report).toContain('probable cause');
    expect(summary).toContain('line 9 probably breaks');
  });

  it('raises an alert for each gap and for a skipped file with events', () => {
    const { annotations, sarif, junit } = reportsOf(inconclusive({ gaps: [unresolved(absent)] }));
    expect(annotations.split('\n').map((line) => line.split('::')[1])).toEqual([
      'warning file=run.ndjson,line=7,title=inconclusive',
      'warning file=n4.log,title=inconclusive',
      'notice title=paxcheck',
    ]);
    const at = (uri: string, startLine: number): object => ({
      locations: [{ physicalLocation: { artifactLocation: { uri }, region: { startLine } } }],
    });
    expect(JSON.parse(sarif)).toMatchObject({
      runs: [
        {
          results: [at('run.ndjson', 7), at('n4.log', 1)],
          invocations: [
            {
              executionSuccessful: true,
              toolExecutionNotifications: [{ level: 'note' }, at('run.ndjson', 1)],
            },
          ],
        },
      ],
    });
    expect(junit).toContain('tests="2" failures="0" errors="0" skipped="2"');
  });

  it("keeps the user's text inert", () => {
    const odd = '<b>&amp; [x](y) |\u001b[2J\n::error::x ::error::y ##[error]z';
    const result = inconclusive({
      files: [odd, 'b'],
      map: odd,
      gaps: [unresolved({ kind: 'absent-member', node: odd })],
      assumptions: [{ kind: 'map-limit', text: odd }],
    });
    const inputs: InputSummary = {
      read: [{ file: odd, as: 'mapped', map: odd }],
      skipped: [{ file: 'n4.log', reason: odd, hasEvents: true }],
      notes: [{ file: odd, message: odd, hint: odd }],
    };
    // The narrow width moves each word to the start of a line.
    const reports = reportsOf(result, inputs, 20);
    for (const report of Object.values(reports)) expect(report).not.toContain('\u001b');
    expect(reports.text).not.toMatch(/^\s*::|##\[/m);
    expect(reports.annotations.split('\n')).toHaveLength(3);
    expect(reports.summary).not.toMatch(/<b>|[^\\]\[x\]|[^\\]&amp;|^::/m);
    expect(reports.html).not.toContain('<b>&');
    expect(elements(reports.junit).map(({ name }) => name)).not.toContain('b');
  });
});

describe('JSON', () => {
  it('has the structured evidence with its sentences', () => {
    const { evidence } = checkJson(everything) as { evidence: Evidence };
    expect(evidence).toMatchObject({
      trust: 'log',
      files: ['n2.log', 'n3.log'],
      map: 'ceph',
      checked: '7 of 25 rules exercised (9 events)',
      blindSpots: BLIND_SPOTS,
      gaps: GAPS,
    });
    expect(evidence.gaps[0]).toMatchObject({
      file: 'run.ndjson',
      line: 7,
      text: statementOf(everything),
      remedy: 'supply the log of n1',
    });
  });

  it('locates a gap of mapped input in the original log file', () => {
    const { trace } = everything;
    const mapped = {
      ...trace,
      header: { ...trace.header, 'x-mapped': true },
      events: trace.events.map(({ line, event }) => ({
        line,
        event: { ...event, loc: `n2.log:${line * 100}` },
      })),
    };
    const { evidence } = checkJson({ ...everything, trace: mapped }) as { evidence: Evidence };
    expect(evidence.gaps[0]).toMatchObject({ file: 'n2.log', line: 700 });
  });
});
