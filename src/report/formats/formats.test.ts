import { describe, expect, it } from 'vitest';
import { RULES } from '../../../model/rules/rules.js';
import { traceError } from '../../trace/parse/errors.js';
import { githubReporter } from './check-github.js';
import { junitReporter } from './check-junit.js';
import { sarifReporter } from './check-sarif.js';
import { LEVELS, MAX_RESULTS, sarifText } from './sarif.js';
import type { SarifResult } from './sarif.js';
import { uriOf } from './uri.js';
import { MAX_SUMMARY, summaryTable } from './workflow.js';

const misread = (file: string, line?: number) =>
  traceError(
    'EMPTY_FILE',
    { file, ...(line !== undefined && { line }) },
    { expected: 'a header', got: 'nothing', hint: 'write one' },
  );

interface Run {
  readonly tool: {
    readonly driver: {
      readonly rules: readonly {
        id: string;
        fullDescription: { text: string };
        help: { text: string };
      }[];
    };
  };
  readonly invocations?: readonly {
    toolExecutionNotifications: readonly { message: { text: string } }[];
  }[];
  readonly results: readonly (SarifResult & {
    locations: readonly {
      physicalLocation: { artifactLocation: { uri: string }; region: { startLine: number } };
    }[];
  })[];
}
const runIn = (text: string): Run => (JSON.parse(text) as { runs: [Run] }).runs[0];

describe('a path as a URI', () => {
  it.each([
    ['logs/run.ndjson', 'logs/run.ndjson'],
    ['localhost:8081.ndjson', 'localhost%3A8081.ndjson'],
    ['logs/a:b.ndjson', 'logs/a:b.ndjson'],
    ['run#2?.ndjson', 'run%232%3F.ndjson'],
    ['100% a.ndjson', '100%25%20a.ndjson'],
    ['/var/log/run.ndjson', 'file:///var/log/run.ndjson'],
    ['C:\\logs\\run.ndjson', 'file:///C:/logs/run.ndjson'],
    ['\\\\host\\logs\\run.ndjson', 'file://host/logs/run.ndjson'],
    ['../caf\u00e9.ndjson', '../caf%C3%A9.ndjson'],
    ['half\ud83d.ndjson', 'half%EF%BF%BD.ndjson'],
  ])('%j', (path, uri) => {
    expect(uriOf(path)).toBe(uri);
    // It names the same file wherever it is resolved, and nothing else.
    expect(new URL(uri, 'file:///checkout/of/it/').protocol).toBe('file:');
    expect(new URL(uri, 'file:///checkout/of/it/')).toMatchObject({ search: '', hash: '' });
  });
});

describe('sarif as code scanning takes it', () => {
  it('each rule says what it is, in full and as help; so does what is no rule', () => {
    const reporter = sarifReporter('1');
    reporter.error(misread('a.ndjson'));
    const {
      tool: {
        driver: { rules },
      },
      results,
    } = runIn(reporter.end());
    expect(rules.map(({ id }) => id)).toEqual([...RULES.map(({ id }) => id), 'EMPTY_FILE']);
    for (const { fullDescription, help } of rules)
      expect([fullDescription.text, help.text]).toEqual([
        expect.stringMatching(/\.$/),
        expect.stringMatching(/\.$/),
      ]);
    expect(results[0]!.locations[0]!.physicalLocation.region).toEqual({ startLine: 1 });
  });

  it('at most 25,000 results, the gravest; how many there are besides is said', () => {
    const result = (level: string): SarifResult => ({
      ruleId: 'promise-kept',
      level,
      message: { text: '' },
      locations: [],
    });
    const many = [
      ...Array.from({ length: MAX_RESULTS }, () => result(LEVELS[1])),
      result(LEVELS[0]),
    ];
    const { results, invocations } = runIn(sarifText('1', many));
    expect([results.length, results[0]!.level]).toEqual([25_000, 'error']);
    expect(invocations![0]!.toolExecutionNotifications[0]!.message.text).toContain(
      '1 more results',
    );
    expect(runIn(sarifText('1', many.slice(1)))).not.toHaveProperty('invocations');
  });

  it('half a character is no text', () => {
    const text = sarifText('1', [
      {
        ruleId: 'promise-kept',
        level: 'error',
        message: { text: 'a \ud83d b \\ud83d \u{1f600}' },
        locations: [],
      },
    ]);
    expect(runIn(text).results[0]!.message.text).toBe('a \ufffd b \\ud83d \u{1f600}');
  });
});

describe('the summary of a GitHub step', () => {
  it('has room for what matters most, and says how much is missing', () => {
    const rows = Array.from({ length: 20_000 }, (_, at) => ({
      weight: at === 19_999 ? 0 : 3,
      text: `| ${at} ${'é'.repeat(50)} |`,
    }));
    const text = summaryTable('trace', rows);
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(MAX_SUMMARY);
    expect(Buffer.byteLength(text)).toBeGreaterThan(MAX_SUMMARY * 0.99);
    const shown = text.split('\n').filter((line) => /^\| \d/.test(line));
    expect(shown.at(-1)).toBe(rows.at(-1)!.text);
    expect(text).toContain(`${(20_000 - shown.length).toLocaleString('en')} more rows`);
    expect(summaryTable('trace', rows, 100)).toBe('');
  });

  it('an unsafe trace weighs more than one that was not understood, and that more than nothing', () => {
    const reporter = githubReporter();
    for (let at = 0; at < 10; at++) reporter.error(misread(`${at}.ndjson`));
    expect(reporter.summary()).toContain('9.ndjson');
    expect(reporter.summary(400)).toMatch(/0\.ndjson[^]* more rows/);
  });
});

it('junit: each test case and the suite say how long they took', () => {
  const reporter = junitReporter(true);
  reporter.error(misread('a.ndjson', 1));
  const xml = reporter.end();
  expect(xml.match(/<(testsuite|testcase) [^>]*time="\d+\.\d{3}"/g)).toHaveLength(2);
});
