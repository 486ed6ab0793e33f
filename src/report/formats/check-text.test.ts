import { describe, expect, it } from 'vitest';
import type { Assumption } from '../../check/evidence/types.js';
import type { CheckResult } from '../../check/pipeline.js';
import { check } from '../../check/testing/harness.js';
import { buildHeader, buildTrace } from '../../testing/traces.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { githubReporter } from './check-github.js';
import { htmlReporter } from './check-html.js';
import { jsonReporter } from './check-json.js';
import { junitReporter } from './check-junit.js';
import type { CheckReporter, Print } from './check-reporter.js';
import { sarifReporter } from './check-sarif.js';
import { type TextReporterOptions, textReporter } from './check-text.js';

const entries = ruleEntries();

function checkExample(exampleId: string, id: string, moreEvents: TraceEvent[] = []): CheckResult {
  const [{ events: _, ...header }, ...events] = entries.find(
    (entry) => entry.id === exampleId,
  )!.lines;
  return check({
    file: 'run.ndjson',
    header: { ...header, id },
    headerLine: 1,
    warnings: [],
    events: [...events, ...moreEvents].map((event, index) => ({ line: index + 2, event })),
  });
}

const FORGOTTEN_VOTE = 'rule-promise-reports-highest-vote-broken';
const possibleFailure = checkExample(FORGOTTEN_VOTE, 'possible');
const observedFailure = checkExample(FORGOTTEN_VOTE, 'observed', [
  { at: 'a3', kind: 'promise', ballot: 2, votes: [] },
  { at: 'c1', kind: 'propose', value: 'z' },
  { at: 'p2', kind: 'accept', ballot: 2, value: 'z' },
  { at: 'a2', kind: 'accepted', ballot: 2, value: 'z' },
  { at: 'a3', kind: 'accepted', ballot: 2, value: 'z' },
]);
const pass = checkExample('rule-promise-kept-kept', 'pass');

function render(
  createReporter: (print: Print) => CheckReporter,
  results: readonly CheckResult[],
): string {
  const printed: string[] = [];
  const reporter = createReporter((text) => printed.push(text));
  for (const result of results) reporter.result(result);
  return [...printed, reporter.end()].join('\n');
}

const renderText = (
  results: readonly CheckResult[],
  options: Partial<TextReporterOptions> = {},
): string =>
  render((print) => textReporter({ quiet: false, width: 80, ...options }, print), results);

describe('the text report', () => {
  it('shows the observed failure after its cause, and no hypothetical run', () => {
    const text = renderText([observedFailure]);
    expect(text).toMatch(/^UNSAFE {2}observed: two values chosen\n\nCause: run.ndjson:9 /);
    expect(text).toContain(
      'Consequence, observed in this trace:\n' +
        '  "x" chosen in ballot 1 (line 6, line 7)\n' +
        '  "z" chosen in ballot 2 (line 14, line 15)\n',
    );
    expect(text).not.toContain('possible');
  });

  it('shows a counterexample if the trace contains no failure', () => {
    expect(renderText([possibleFailure])).toMatch(
      /Consequence, possible but not observed[^]* 1\. /,
    );
  });

  it('puts failures first, shows the clearest trace of a cause, and collapses the passes', () => {
    const headlines = renderText([pass, possibleFailure, pass, observedFailure])
      .split('\n')
      .filter((line) => /UNSAFE|CONFORMS|^Same|^Cause/.test(line));
    expect(headlines).toEqual([
      'UNSAFE  observed: two values chosen',
      'Cause: run.ndjson:9 [promise-reports-highest-vote] at a2',
      'Same cause [promise-reports-highest-vote] in 1 more trace (use --verbose for details):',
      '  UNSAFE  possible: two values can be chosen',
      expect.stringMatching(/^CONFORMS {2}2 traces: no violations; /),
    ]);
  });

  it('does not grow with the number of traces', { tags: 'long' }, () => {
    const countLines = (copies: number): number =>
      renderText(Array.from({ length: copies }, () => [pass, observedFailure]).flat()).split('\n')
        .length;
    expect(countLines(200)).toBe(countLines(12));
    expect(countLines(12)).toBeLessThan(60);
  });

  it('discloses the assumptions of collapsed passes', () => {
    const assumingPass: CheckResult = {
      ...pass,
      evidence: { ...pass.evidence!, assumptions: [{ kind: 'equal-sizes' }] },
    };
    expect(renderText([pass, assumingPass])).toContain('Assumed:  values of equal size are equal');
  });

  const assuming = (...assumptions: Assumption[]): CheckResult => ({
    ...pass,
    evidence: { ...pass.evidence!, assumptions },
  });

  it('names a trace only if a note does not hold for all', () => {
    const mentioning = (node: string) => assuming({ kind: 'inferred-members', nodes: [node] });
    const textOf = (...results: CheckResult[]) => renderText(results, { width: Infinity });
    expect(textOf(mentioning('a1'), mentioning('a1'))).toContain('mention: a1\n');
    expect(textOf(mentioning('a1'), mentioning('a2'))).toContain('mention: a1 (in pass; likewise');
    expect(textOf(mentioning('a1'), pass)).toContain('mention: a1 (in pass)');
  });

  it('names each initial value that some key assumes', () => {
    const startingAt = (value: 0 | null) => assuming({ kind: 'initial-value', value });
    const valuesIn = (...results: CheckResult[]) => renderText(results).match(/value is \w+/g);
    expect(valuesIn(startingAt(null), startingAt(0))).toEqual(['value is nil', 'value is 0']);
    expect(valuesIn(startingAt(null), startingAt(null))).toEqual(['value is nil']);
  });

  it("puts a map's limitations under one heading", () => {
    const mapped = assuming({ kind: 'map-limit', text: 'A' }, { kind: 'map-limit', text: 'B' });
    for (const results of [[mapped], [mapped, mapped]])
      expect(renderText(results)).toMatch(/these limitations:\n +- A\n +- B\n/);
  });

  it.each([{ verbose: true }, { isLive: true }])('prints a failure at once with %j', (options) => {
    const printed: string[] = [];
    textReporter({ quiet: false, ...options }, (text) => printed.push(text)).result(
      observedFailure,
    );
    expect(printed).toEqual([expect.stringMatching(/^UNSAFE/)]);
  });
});

describe('text from a log file', () => {
  const logText = `${'::warning::a ##[error]b '.repeat(4)}\u009b2J\n::stop`;
  const { trace } = possibleFailure;
  const result = check({
    ...trace,
    file: logText,
    header: { ...trace.header, id: logText },
    warnings: [{ line: 2, code: 'UNKNOWN_KIND', message: logText }],
    events: trace.events.map(({ line, event }) => ({
      line,
      event: { ...event, loc: logText, 'x-line': logText },
    })),
  });
  const UNSAFE_OUTPUT = /^\s*::|##\[|\u009b/m;

  it('never becomes a workflow command, however the text report wraps', { tags: 'long' }, () => {
    for (let width = 40; width <= 100; width++)
      for (const verbose of [false, true])
        expect(renderText([result, result], { width, verbose })).not.toMatch(UNSAFE_OUTPUT);
  });

  it.each([
    ['json', jsonReporter],
    ['junit', () => junitReporter(false)],
    ['sarif', () => sarifReporter('1')],
    ['html', () => htmlReporter('1')],
  ])('never becomes a workflow command or a terminal escape in %s', (_, createReporter) => {
    expect(render(createReporter, [result])).not.toMatch(UNSAFE_OUTPUT);
  });

  it('never adds a workflow command to the GitHub annotations', () => {
    const text = render(() => githubReporter(), [result]).replace(
      /^::(error|warning|notice) /gm,
      '',
    );
    expect(text).not.toMatch(UNSAFE_OUTPUT);
  });
});

describe('the rules of a pass', () => {
  const single = checkExample('rule-promise-kept-kept', 'single');
  const log = check(
    buildTrace(buildHeader({ profile: 'multi', complete: [] }), 'n1,n2 decided slot=1 value=x'),
  );

  it('include those about slots only for a replicated log', () => {
    expect(renderText([single], { verbose: true })).not.toContain('read-is-fresh');
    expect(renderText([log], { verbose: true })).toContain('read-is-fresh');
  });

  it('count as exercised only if some trace exercises them, whatever its profile', () => {
    const rules = Object.keys({ ...single.exercised, ...log.exercised });
    const tested = rules.filter((rule) => single.exercised[rule]! + log.exercised[rule]! > 0);
    expect(renderText([single, log])).toContain(
      `2 traces: no violations; ${tested.length} of ${rules.length} rules`,
    );
  });
});
