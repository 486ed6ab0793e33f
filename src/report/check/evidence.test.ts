import { describe, expect, it } from 'vitest';
import type { Assumption, BlindSpot, Evidence, EvidenceGap } from '../../check/evidence/types.js';
import type { CheckResult } from '../../check/pipeline.js';
import { check } from '../../check/testing/harness.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import { githubReporter } from '../formats/check-github.js';
import { htmlReporter } from '../formats/check-html.js';
import { junitReporter } from '../formats/check-junit.js';
import type { CheckReporter } from '../formats/check-reporter.js';
import { sarifReporter } from '../formats/check-sarif.js';
import { textReporter } from '../formats/check-text.js';
import type { InputSummary } from '../formats/inputs.js';
import { parseXmlElements } from '../formats/testing/xml-elements.js';
import { checkJson, describeCheck, describeVerdict } from './check-report.js';
import { describeAssumption, describeBlindSpots, describeGap } from './evidence.js';

function checkExample(id: string): CheckResult {
  const [header, ...events] = ruleEntries().find((entry) => entry.id === id)!.lines;
  return check({
    file: 'run.ndjson',
    header,
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({ line: index + 2, event })),
  });
}

const passingResult: CheckResult = { ...checkExample('rule-promise-kept-kept'), lacking: [] };
const unsafeResult = checkExample('rule-promise-reports-highest-vote-broken');

const overrideEvidence = (result: CheckResult, evidence: Partial<Evidence>): CheckResult => ({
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

const inconclusiveResult = (evidence: Partial<Evidence>): CheckResult =>
  overrideEvidence({ ...passingResult, verdict: 'inconclusive' }, evidence);

const unresolvedGap = (...blindSpots: BlindSpot[]): EvidenceGap => ({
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

/** A table with one example for each `kind` of item. Omitting a kind is a compile error. */
type Examples<Item extends { kind: string }> = Record<Item['kind'], Item>;
const absentMember: BlindSpot = { kind: 'absent-member', node: 'n1' };
const BLIND_SPOTS = Object.values({
  'open-start': { kind: 'open-start', node: 'n2', beginning: '40' },
  'open-end': { kind: 'open-end', node: 'n2' },
  gap: { kind: 'gap', node: 'n2', cause: 'join', count: 2 },
  'absent-member': absentMember,
  'unknown-member': { kind: 'unknown-member' },
  'never-logged': { kind: 'never-logged', eventKind: 'chosen' },
  lossy: { kind: 'lossy' },
  'omitted-field': { kind: 'omitted-field', eventKind: 'accepted', field: 'last' },
  'inferred-events': { kind: 'inferred-events', eventKinds: ['prepare'] },
} satisfies Examples<BlindSpot>);
const ASSUMPTIONS = Object.values({
  'initial-value': { kind: 'initial-value', value: 0 },
  'equal-sizes': { kind: 'equal-sizes' },
  'unlogged-snapshot': { kind: 'unlogged-snapshot', node: 'n2', slot: 4 },
  'unlogged-trim': { kind: 'unlogged-trim', node: 'n2', slot: 4 },
  'older-snapshot': { kind: 'older-snapshot', node: 'n2', slot: 4 },
  'run-start': { kind: 'run-start' },
  'omitted-fields': { kind: 'omitted-fields', events: 4, hasUnknownValues: true },
  'unknown-acceptors': { kind: 'unknown-acceptors', nodes: ['p1'] },
  'inferred-members': { kind: 'inferred-members', nodes: ['n2', 'n3'] },
  'excused-start': { kind: 'excused-start', since: '42', lacksPhase1: true },
  'excused-end': {
    kind: 'excused-end',
    upto: '97',
    slots: 3,
    findings: [{ rule: 'promise-kept', line: 2 }],
  },
  since: { kind: 'since', since: '42', slots: 2 },
  reordered: { kind: 'reordered', nodes: ['n3'] },
  exception: { kind: 'exception', id: 'copied-vote' },
  'map-limit': { kind: 'map-limit', text: 'reports are not logged' },
} satisfies Examples<Assumption>);
const GAPS = Object.values({
  unresolved: unresolvedGap(absentMember),
  'lost-events': { kind: 'lost-events', count: 3 },
  'unreadable-records': { kind: 'unreadable-records', count: 1, reasons: ['it is truncated'] },
  'missing-replies': {
    kind: 'missing-replies',
    count: 2,
    reasons: ['no leader logged them'],
    requires: 'log at level TRACE',
  },
  'never-logged': { kind: 'never-logged', eventKinds: ['chosen'] },
  'ambiguous-logs': { kind: 'ambiguous-logs', reasons: ['There may be two holders.'] },
  'unknown-acceptors': {
    kind: 'unknown-acceptors',
    nodes: ['p1'],
    ifAcceptors: 'conforms',
    otherwise: 'unsafe',
  },
  'ambiguous-report': { kind: 'ambiguous-report', at: 'n2' },
  'unlisted-batch': { kind: 'unlisted-batch', slot: 4 },
  'values-not-comparable': { kind: 'values-not-comparable', slot: 4 },
  'unknown-configuration': { kind: 'unknown-configuration' },
  'wrong-configuration': { kind: 'wrong-configuration', at: 'a1', logged: { members: ['a1'] } },
  'mostly-excused': { kind: 'mostly-excused', excused: 5, checked: 2 },
  'decisions-only': { kind: 'decisions-only', eventKinds: ['accepted'] },
  'search-limit': { kind: 'search-limit' },
  'unsearched-slots': { kind: 'unsearched-slots', count: 2 },
  'unexamined-slots': { kind: 'unexamined-slots', count: 2 },
  'unlisted-exception': {
    kind: 'unlisted-exception',
    id: 'late-promise',
    rule: 'promise-monotone',
    line: 2,
    at: 'a1',
    expected: 'a higher ballot',
    got: 'a lower one',
    isDefinite: true,
    blindSpots: [],
  },
  'dropped-vote': { kind: 'dropped-vote', node: 'a1', slot: 2 },
  'trimmed-slots': { kind: 'trimmed-slots', count: 2 },
  'no-valid-order': { kind: 'no-valid-order' },
  'clock-skew': { kind: 'clock-skew' },

  'unconfirmed-loss': { kind: 'unconfirmed-loss', ballot: '2' },
  'linearizability-limit': { kind: 'linearizability-limit' },
} satisfies Examples<EvidenceGap>);

const resultWithAllEvidence = inconclusiveResult({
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

function renderAllFormats(result: CheckResult, inputs = INPUTS, width = Infinity) {
  const render = (reporter: CheckReporter): string => {
    reporter.result(result);
    reporter.inputs!(inputs);
    return reporter.end();
  };
  const printedText: string[] = [];
  const lastText = render(
    textReporter({ quiet: false, verbose: true, width }, (text) => printedText.push(text)),
  );
  const github = githubReporter();
  return {
    text: [...printedText, lastText].join('\n'),
    junit: render(junitReporter(false)),
    sarif: render(sarifReporter('1.2.3')),
    annotations: render(github),
    summary: github.summary(),
    html: render(htmlReporter('1.2.3')),
  };
}

describe('evidence wording', () => {
  it('describes every kind of evidence, and suggests a fix for each kind of missing evidence', () => {
    const log = { ...passingResult.log!, unsearchedCauses: ['too-long' as const] };
    const notes = [
      ...GAPS.map((gap) => describeGap(gap, { ...passingResult, log })),
      ...BLIND_SPOTS.map((blindSpot) => describeBlindSpots([blindSpot], passingResult)),
    ];
    expect(notes.filter(({ remedy }) => remedy === undefined)).toEqual([]);
    const allNotes = [
      ...notes,
      ...ASSUMPTIONS.map((assumption) => describeAssumption(assumption, passingResult)),
    ];
    expect(JSON.stringify(allNotes)).not.toMatch(/undefined|NaN|\[object| {2}/);
  });

  it('says that a totally ordered file is checked alone, if it lacks most nodes', () => {
    const absent = passingResult.trace.header.nodes
      .slice(1)
      .map(({ id }): BlindSpot => ({ kind: 'absent-member', node: id }));
    expect(describeBlindSpots(absent, passingResult).remedy).toContain('declare "per-node"');
  });

  it('asks for an absent log and never advises editing "complete"', () => {
    const missingEventKindsByRule = [{ rule: 'accept-has-quorum', kinds: ['promise'] }];
    for (const report of Object.values(
      renderAllFormats({ ...resultWithAllEvidence, lacking: missingEventKindsByRule }),
    )) {
      expect(report).toContain('supply the log file of n1');
      expect(report).not.toMatch(/("|&quot;)complete/);
    }
  });
});

describe('remedies', () => {
  const openEnd: BlindSpot = { kind: 'open-end', node: 'n2' };
  const reportOf = (result: CheckResult): string => describeCheck(result).join('\n');
  const withHeader = (result: CheckResult, fields: object): CheckResult => ({
    ...result,
    trace: { ...result.trace, header: { ...result.trace.header, ...fields } },
  });

  it('offer --strict only if the input may hold the whole run', () => {
    const result = inconclusiveResult({ blindSpots: [openEnd] });
    expect(reportOf(result)).toContain('--strict');
    expect(reportOf(withHeader(result, { since: 40 }))).not.toContain('--strict');
    for (const kind of ['open-start', 'absent-member', 'inferred-events']) {
      const blindSpots = [openEnd, ...BLIND_SPOTS.filter((spot) => spot.kind === kind)];
      expect(reportOf(inconclusiveResult({ blindSpots }))).not.toContain('--strict');
    }
  });

  it('offer total order only to a trace that lacks it', () => {
    const result = inconclusiveResult({ gaps: [{ kind: 'no-valid-order' }] });
    expect(reportOf(result)).not.toContain('"total"');
    expect(reportOf(withHeader(result, { linearized: true }))).toContain('"total"');
  });

  it.each([
    [1, '1 record could not be read (a.log:9)'],
    [2, '2 records could not be read (first: a.log:9)'],
  ])('give the place of %i unreadable records', (count, text) => {
    const gaps = [{ kind: 'unreadable-records', count, first: 'a.log:9', reasons: [] }] as const;
    expect(reportOf(inconclusiveResult({ gaps }))).toContain(text);
  });

  it('leave the next step for an unreadable record to a built-in map', () => {
    const result = inconclusiveResult({
      map: 'etcd',
      blindSpots: [{ kind: 'gap', node: 'a1', cause: 'unreadable', count: 1 }],
      gaps: [{ kind: 'unreadable-records', count: 1, reasons: ['Replace the member.'] }],
    });
    expect(reportOf(result)).toContain('intact copies');
    const builtInReport = reportOf(withHeader(result, { 'x-log': { isBuiltIn: true } }));
    expect(builtInReport).toContain('Replace the member.');
    expect(builtInReport).not.toContain('To fix');
  });

  it('never change what the system of a built-in map logs', () => {
    const result = inconclusiveResult({
      map: 'etcd',
      blindSpots: BLIND_SPOTS.filter((spot) => spot !== absentMember),
      assumptions: ASSUMPTIONS,
      gaps: GAPS,
    });
    const loggingAdvice = /log (every|all|the values|each proposal|")|"ops"|"complete"/;
    expect(reportOf(result)).toMatch(loggingAdvice);
    expect(reportOf(withHeader(result, { 'x-log': { isBuiltIn: true } }))).not.toMatch(
      loggingAdvice,
    );
  });
});

describe('the text report', () => {
  const recoveryLines: unknown[] = [
    expect.stringMatching(/^Untested: recovery by a new leader/),
    expect.stringMatching(/^ {2}To fix: stop the leader/),
  ];

  it('has no caveat for a pass with nothing assumed, and counts the files if there are several', () => {
    expect(describeCheck(overrideEvidence(passingResult, {}))).toEqual([
      'CONFORMS  rule-promise-kept-kept: no violations; 7 of 20 rules exercised (9 events)',
      'Read:     run.ndjson',
      ...recoveryLines,
    ]);
    expect(
      describeCheck(overrideEvidence(passingResult, { files: ['logs/a', 'logs/b'] })).slice(1),
    ).toEqual(['Read:     2 files in logs/', ...recoveryLines]);
  });

  it.each<Assumption>([
    { kind: 'excused-start', since: '42', lacksPhase1: false },
    { kind: 'since', since: '42', slots: 2 },
  ])('names the fully checked slots in the verdict ($kind)', (assumption) => {
    const [headline] = describeCheck(
      overrideEvidence(passingResult, { assumptions: [assumption] }),
    );
    expect(headline).toMatch(/^CONFORMS .*fully checked from ballot 42 on$/);
  });

  it.each([0, 1])('names a fully checked part only if there is one (%i slots)', (checked) => {
    const result = overrideEvidence(passingResult, {
      assumptions: [{ kind: 'excused-start', since: '42', lacksPhase1: false }],
      gaps: [{ kind: 'mostly-excused', excused: 5, checked }],
    });
    expect(describeCheck(result).join().includes('fully checked')).toBe(checked > 0);
  });

  it('groups the nodes that share a blind spot', () => {
    const blindSpots = Array.from({ length: 10 }, (_, index): BlindSpot => ({
      kind: 'open-end',
      node: `n${index}`,
    }));
    expect(describeCheck(overrideEvidence(passingResult, { blindSpots })).slice(1)).toEqual([
      'Caveat:   the log files of n0, n1, n2, n3, n4, n5, n6, n7 and 2 more may end before the run did',
      expect.stringMatching(/^ {2}To fix: copy the log files while the cluster is idle/),
      'Read:     run.ndjson',
      ...recoveryLines,
    ]);
  });

  it('opens an inconclusive report with the first evidence gap and its fix', () => {
    const result = inconclusiveResult({
      gaps: [unresolvedGap(absentMember)],
      blindSpots: [absentMember],
    });
    expect(describeVerdict(result)).toBe(
      'cannot check vote-has-proposal at line 7 (and 2 more like it), because the accept ' +
        'events that it needs may be missing: the input has no events from n1. ' +
        'Expected: a proposal in ballot 1. Actual: a vote',
    );
    expect(describeCheck(result).slice(1)).toEqual([
      `Gap:      ${describeVerdict(result)}`,
      '  To fix: supply the log file of n1; or if n1 did nothing and the trace holds every event ' +
        'of the whole run, pass --strict',
      'Read:     run.ndjson',
      'Checked:  7 of 20 rules exercised (9 events)',
    ]);
  });

  it('prints no evidence section for a violation that a test harness recorded', () => {
    const evidence = { blindSpots: BLIND_SPOTS, assumptions: ASSUMPTIONS };
    expect(
      describeCheck(overrideEvidence(unsafeResult, { ...evidence, trust: 'harness' })),
    ).toEqual(describeCheck(overrideEvidence(unsafeResult, { trust: 'harness' })));
    expect(describeCheck(overrideEvidence(unsafeResult, evidence))).toContainEqual(
      expect.stringMatching(/^Assumed:/),
    );
  });
});

describe('evidence in every report format', () => {
  it.each(Object.entries(renderAllFormats(resultWithAllEvidence)))(
    '%s shows all the evidence',
    (_, report) => {
      for (const phrase of [
        '2 files: n2.log and n3.log',
        '7 of 20 rules exercised',
        'cannot check vote-has-proposal at line 7',
        'values of equal size are equal',
        'the log file of n2 may end before the run did',
        'if no line was lost between the files, concatenate them',
        'one-vote-per-ballot',
        'n2.log (continues n2.log.1)',
        'notes.txt: not a trace',
        'n4.log: no header; it contains events',
        'app.log: 12 lines without an event',
        'app.log:9: repeated header',
      ])
        expect(report).toContain(phrase);
    },
  );

  it('shows the assumptions of a pass', () => {
    const result = overrideEvidence(passingResult, { assumptions: [{ kind: 'equal-sizes' }] });
    for (const report of Object.values(renderAllFormats(result)))
      expect(report).toContain('values of equal size are equal');
  });

  it('labels an unresolved finding as a probable cause', () => {
    const findings = unsafeResult.findings.map((finding) => ({
      ...finding,
      unresolved: true as const,
    }));
    const { summary, ...reports } = renderAllFormats({
      ...unsafeResult,
      findings,
      first: findings[0],
    });
    for (const report of Object.values(reports)) expect(report).toContain('Probable cause');
    expect(summary).toContain('line 9 probably violates');
  });

  it('raises an alert for each gap and for a skipped file with events', () => {
    const { annotations, sarif, junit } = renderAllFormats(
      inconclusiveResult({ gaps: [unresolvedGap(absentMember)] }),
    );
    expect(annotations.split('\n').map((line) => line.split('::')[1])).toEqual([
      'warning file=run.ndjson,line=7,title=inconclusive',
      'warning file=n4.log,title=inconclusive',
      'notice title=paxcheck',
    ]);
    const sarifLocationAt = (uri: string, startLine: number): object => ({
      locations: [{ physicalLocation: { artifactLocation: { uri }, region: { startLine } } }],
    });
    expect(JSON.parse(sarif)).toMatchObject({
      runs: [
        {
          results: [sarifLocationAt('run.ndjson', 7), sarifLocationAt('n4.log', 1)],
          invocations: [
            {
              executionSuccessful: true,
              toolExecutionNotifications: [{ level: 'note' }, sarifLocationAt('run.ndjson', 1)],
            },
          ],
        },
      ],
    });
    expect(junit).toContain('tests="2" failures="0" errors="0" skipped="2"');
  });

  it('escapes markup, control characters and workflow commands in user-supplied text', () => {
    const hostileText = '<b>&amp; [x](y) |\u001b[2J\n::error::x ::error::y ##[error]z';
    const result = inconclusiveResult({
      files: [hostileText, 'b'],
      map: hostileText,
      gaps: [unresolvedGap({ kind: 'absent-member', node: hostileText })],
      assumptions: [{ kind: 'map-limit', text: hostileText }],
    });
    const inputs: InputSummary = {
      read: [{ file: hostileText, as: 'mapped', map: hostileText }],
      skipped: [{ file: 'n4.log', reason: hostileText, hasEvents: true }],
      notes: [{ file: hostileText, message: hostileText, hint: hostileText }],
    };
    // Use a narrow width so that each word starts a new line. GitHub Actions would execute an
    // unescaped `::` at the start of a line as a workflow command.
    const reports = renderAllFormats(result, inputs, 20);
    for (const report of Object.values(reports)) expect(report).not.toContain('\u001b');
    expect(reports.text).not.toMatch(/^\s*::|##\[/m);
    expect(reports.annotations.split('\n')).toHaveLength(3);
    expect(reports.summary).not.toMatch(/<b>|[^\\]\[x\]|[^\\]&amp;|^::/m);
    expect(reports.html).not.toContain('<b>&');
    expect(parseXmlElements(reports.junit).map(({ name }) => name)).not.toContain('b');
  });
});

describe('evidence in JSON output', () => {
  it('has the structured evidence with its sentences', () => {
    const { evidence } = checkJson(resultWithAllEvidence) as { evidence: Evidence };
    expect(evidence).toMatchObject({
      trust: 'log',
      files: ['n2.log', 'n3.log'],
      map: 'ceph',
      checked: '7 of 20 rules exercised (9 events); fully checked from ballot 42 up to ballot 97',
      blindSpots: BLIND_SPOTS,
      gaps: GAPS,
    });
    expect(evidence.gaps[0]).toMatchObject({
      file: 'run.ndjson',
      line: 7,
      text: describeVerdict(resultWithAllEvidence),
      remedy: 'supply the log file of n1',
    });
  });

  it('locates a gap of mapped input in the original log file', () => {
    const { trace } = resultWithAllEvidence;
    const mappedTrace = {
      ...trace,
      header: { ...trace.header, 'x-mapped': true },
      events: trace.events.map(({ line, event }) => ({
        line,
        event: { ...event, loc: `n2.log:${line * 100}` },
      })),
    };
    const { evidence } = checkJson({ ...resultWithAllEvidence, trace: mappedTrace }) as {
      evidence: Evidence;
    };
    expect(evidence.gaps[0]).toMatchObject({ file: 'n2.log', line: 700 });
  });
});

it('JSON gives the lines of the input behind a mapped trace, as the statement does', () => {
  const { trace, first } = unsafeResult;
  const events = trace.events.map(({ line, event }) => ({
    line,
    event: { ...event, loc: `run.ndjson:${line * 100}` },
  }));
  const mappedTrace = { ...trace, header: { ...trace.header, 'x-mapped': true }, events };
  const line = first!.line * 100;
  const json = checkJson({ ...unsafeResult, trace: mappedTrace }) as {
    statement: string;
    findings: object[];
  };
  expect(json.statement).toContain(`run.ndjson:${line} violates`);
  expect(json).toMatchObject({ first: { line }, consequence: { line } });
  expect(json.findings[0]).toMatchObject({
    line,
    because: first!.because.map((earlierLine) => earlierLine * 100),
  });
});
