import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../check/pipeline.js';
import { check, checkNodeTraces } from '../../check/testing/harness.js';
import { eventOf } from '../../trace-generator/notation.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { strictErrorJson } from '../check/problems.js';
import { githubReporter } from './check-github.js';
import { junitReporter } from './check-junit.js';
import { sarifReporter } from './check-sarif.js';

const [header] = ruleEntries()[0]!.lines;
const traceOf = (
  events: readonly object[],
  file = 'test.ndjson',
  headerFields: Partial<TraceHeader> = {},
): Trace => ({
  file,
  header: { ...header, ...headerFields },
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ line: index + 2, event: event as TraceEvent })),
});

interface Sarif {
  readonly runs: readonly [
    {
      readonly results: readonly {
        ruleId: string;
        level: string;
        message: { text: string };
        locations: unknown[];
        relatedLocations?: { message: { text: string }; physicalLocation: unknown }[];
      }[];
    },
  ];
}
const sarifResults = (feedReporter: (reporter: ReturnType<typeof sarifReporter>) => void) => {
  const reporter = sarifReporter('1.2.3');
  feedReporter(reporter);
  return (JSON.parse(reporter.end()) as Sarif).runs[0].results;
};
const githubOutput = (
  feedReporter: (reporter: ReturnType<typeof githubReporter>) => void,
): [string[], string] => {
  const reporter = githubReporter();
  feedReporter(reporter);
  const isProblem = (line: string): boolean => line.includes(' file=');
  return [reporter.end().split('\n').filter(isProblem), reporter.summary()];
};
const sarifLocationAt = (file: string, line: number): object => ({
  physicalLocation: { artifactLocation: { uri: file }, region: { startLine: line } },
});

/**
 * Checks per-node traces in which two nodes cite each other's later events as causes. No
 * interleaving is valid, yet no rule is violated.
 */
function checkCyclicCauses(): CheckResult {
  const eventsByNode: Record<string, object[]> = {
    a1: [
      { kind: 'promise', ballot: 1, votes: [], cause: { at: 'a2', i: 0 } },
      { kind: 'promise', ballot: 2, votes: [] },
    ],
    a2: [{ kind: 'promise', ballot: 1, votes: [], cause: { at: 'a1', i: 1 } }],
    p1: [{ kind: 'prepare', ballot: 1 }],
    p2: [{ kind: 'prepare', ballot: 2 }],
  };
  return checkNodeTraces(
    Object.entries(eventsByNode).map(([node, events]) =>
      traceOf(
        events.map((event, i) => ({ at: node, i, ...event })),
        `${node}.ndjson`,
        { order: 'per-node' },
      ),
    ),
  );
}

describe('problems of an inconclusive trace', () => {
  it('a trace without a valid interleaving gets a warning at the blocked event, naming its prerequisite', () => {
    const result = checkCyclicCauses();
    expect([result.verdict, result.findings]).toEqual(['inconclusive', []]);
    expect(sarifResults((reporter) => reporter.result(result))).toMatchObject([
      {
        ruleId: 'no-order',
        level: 'warning',
        locations: [sarifLocationAt('a1.ndjson', 2)],
        message: { text: expect.stringContaining('it needs a2.ndjson:2 (promise)') as string },
      },
    ]);
    const [lines] = githubOutput((reporter) => reporter.result(result));
    expect(lines).toEqual([
      expect.stringMatching(
        /^::warning file=a1\.ndjson,line=2,title=no-order::.*it needs a2\.ndjson:2 \(promise\)/,
      ),
    ]);
  });

  it('a trace that exercises no rule or has lost lines gets a warning at its header', () => {
    for (const result of [
      check(traceOf([eventOf('synod', 'p1 prepare 1')])),
      check(traceOf([{ at: 'a1', kind: 'lost', count: 3 }])),
    ]) {
      expect(sarifResults((reporter) => reporter.result(result))).toMatchObject([
        {
          ruleId: 'inconclusive',
          level: 'warning',
          locations: [sarifLocationAt('test.ndjson', 1)],
        },
      ]);
      expect(githubOutput((reporter) => reporter.result(result))[0]).toEqual([
        expect.stringMatching(/^::warning file=test\.ndjson,line=1,title=inconclusive::/),
      ]);
    }
  });

  it('a conforming trace has no problems', () => {
    const result = check(
      traceOf(
        ruleEntries()
          .find(({ id }) => id === 'rule-promise-kept-kept')!
          .lines.slice(1),
      ),
    );
    expect([
      result.verdict,
      sarifResults((reporter) => reporter.result(result)),
      githubOutput((reporter) => reporter.result(result))[0],
    ]).toEqual(['conforms', [], []]);
  });
});

describe('warnings under --strict are errors in every format', () => {
  const trace: Trace = {
    ...traceOf([]),
    warnings: [
      { line: 3, code: 'UNKNOWN_KIND', message: 'ignored: "vote" & <more>' },
      { file: 'other.ndjson', line: 4, code: 'UNKNOWN_KIND', message: 'ignored: "w"' },
    ],
  };

  it('SARIF and GitHub report one error at the location of each warning', () => {
    expect(sarifResults((reporter) => reporter.strictError(trace))).toMatchObject([
      {
        ruleId: 'UNKNOWN_KIND',
        level: 'error',
        locations: [sarifLocationAt('test.ndjson', 3)],
        message: { text: 'ignored: "vote" & <more> (an error under --strict)' },
      },
      { ruleId: 'UNKNOWN_KIND', level: 'error', locations: [sarifLocationAt('other.ndjson', 4)] },
    ]);
    const [lines, summary] = githubOutput((reporter) => reporter.strictError(trace));
    expect(lines).toEqual([
      expect.stringMatching(/^::error file=test\.ndjson,line=3,title=UNKNOWN_KIND::ignored/),
      expect.stringMatching(/^::error file=other\.ndjson,line=4,/),
    ]);
    expect(summary).toContain('| test.ndjson:1 | not understood |');
  });

  it('JUnit reports and counts one test case with an error', () => {
    const reporter = junitReporter(true);
    reporter.strictError(trace);
    const xml = reporter.end().replace(/ time="\d+\.\d{3}"/g, '');
    expect(xml).toContain('tests="1" failures="0" errors="1" skipped="0"');
    expect(xml).toContain(
      `<testcase classname="test.ndjson" name="${header.id} (line 1)"><error ` +
        'type="UNKNOWN_KIND" message="ignored: &quot;vote&quot; &amp; &lt;more&gt; ' +
        '(an error under --strict)">test.ndjson:3: ignored',
    );
    expect(xml).toContain('other.ndjson:4: ignored: "w" (an error under --strict) [UNKNOWN_KIND]');
  });

  it('JSON reports one object, located at the first warning, that lists all warnings', () => {
    expect(strictErrorJson(trace)).toMatchObject({
      format: 'paxcheck-verdict',
      file: 'test.ndjson',
      line: 3,
      id: header.id,
      error: {
        code: 'UNKNOWN_KIND',
        message: expect.stringContaining('"vote"') as string,
        hint: expect.stringContaining('--strict') as string,
      },
      warnings: trace.warnings,
    });
  });
});

describe('source locations', () => {
  const { lines } = ruleEntries().find(
    ({ id }) => id === 'rule-promise-reports-highest-vote-broken',
  )!;
  const checkWithLocations = (sourceLocationOf: (line: number) => string): CheckResult =>
    check(
      traceOf(
        lines.slice(1).map((event, index) => ({ ...event, loc: sourceLocationOf(index + 2) })),
      ),
    );

  // In this trace, the promise in line 9 violates the rule by omitting the vote in line 7.
  it('SARIF lists the source locations of the violating and contradicted lines as related locations', () => {
    const [result] = sarifResults((reporter) =>
      reporter.result(
        checkWithLocations((line) =>
          line === 9 ? 'src/acceptor.go:88:5' : 'C:\\paxos\\vote.go:7',
        ),
      ),
    );
    expect(result!.relatedLocations).toEqual([
      { ...sarifLocationAt('src/acceptor.go', 88), message: { text: 'logged here' } },
      {
        ...sarifLocationAt('test.ndjson', 7),
        message: { text: 'related event: a2 accepted 1 "x"' },
      },
      {
        ...sarifLocationAt('file:///C:/paxos/vote.go', 7),
        message: { text: 'logged here: a2 accepted 1 "x"' },
      },
    ]);
  });

  it.each([
    'Acceptor::on_prepare',
    'line 7',
    'acceptor.go',
    'acceptor.go:0',
    'http://example.com:80',
  ])('SARIF puts %s in the message but not in a location', (loc) => {
    const [result] = sarifResults((reporter) => reporter.result(checkWithLocations(() => loc)));
    expect(result!.relatedLocations).toHaveLength(1);
    expect(result!.message.text).toContain(`reported no vote (${loc})`);
    expect(result!.message.text).toContain(`line 7  a2 voted for "x" in ballot 1 (${loc})`);
  });

  it('GitHub and JUnit include the source location in the message text', () => {
    const result = checkWithLocations((line) => `acceptor.go:${line}`);
    expect(githubOutput((reporter) => reporter.result(result))[0][0]).toContain(
      'reported no vote (acceptor.go:9)',
    );
    const reporter = junitReporter(false);
    reporter.result(result);
    expect(reporter.end()).toContain('reported no vote (acceptor.go:9)\n');
  });
});
