import { describe, expect, it } from 'vitest';
import { RULES } from '../../../model/rules/rules.js';
import { traceError } from '../../trace/parse/errors.js';
import { githubReporter } from './check-github.js';
import { junitReporter } from './check-junit.js';
import { sarifReporter } from './check-sarif.js';
import { MAX_SUMMARY_BYTES, summaryTable } from './github-actions.js';
import { SARIF_LEVELS, MAX_RESULTS, formatSarif, type SarifResult } from './sarif.js';
import { pathToUri } from './uri.js';

const emptyFileError = (file: string, line?: number) =>
  traceError(
    'EMPTY_FILE',
    { file, ...(line !== undefined && { line }) },
    { expected: 'a header', got: 'nothing', hint: 'write one' },
  );

interface SarifRun {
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
const parseSarifRun = (text: string): SarifRun =>
  (JSON.parse(text) as { runs: [SarifRun] }).runs[0];

describe('converting a path to a URI', () => {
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
  ])('converts %j', (path, uri) => {
    expect(pathToUri(path)).toBe(uri);
    // The URI must resolve to a plain file path, with no other scheme, query or fragment.
    expect(new URL(uri, 'file:///checkout/of/it/').protocol).toBe('file:');
    expect(new URL(uri, 'file:///checkout/of/it/')).toMatchObject({ search: '', hash: '' });
  });
});

describe('SARIF requirements of GitHub code scanning', () => {
  it('every rule and error code has a full description and a help text', () => {
    const reporter = sarifReporter('1');
    reporter.error(emptyFileError('a.ndjson'));
    const {
      tool: {
        driver: { rules },
      },
      results,
    } = parseSarifRun(reporter.end());
    expect(rules.map(({ id }) => id)).toEqual([...RULES.map(({ id }) => id), 'EMPTY_FILE']);
    for (const { fullDescription, help } of rules)
      expect([fullDescription.text, help.text]).toEqual([
        expect.stringMatching(/\.$/),
        expect.stringMatching(/\.$/),
      ]);
    expect(results[0]!.locations[0]!.physicalLocation.region).toEqual({ startLine: 1 });
  });

  it('keeps the 25,000 most severe results and counts the rest', { tags: 'long' }, () => {
    const resultWithLevel = (level: string): SarifResult => ({
      ruleId: 'promise-kept',
      level,
      message: { text: '' },
      locations: [],
    });
    const tooManyResults = [
      ...Array.from({ length: MAX_RESULTS }, () => resultWithLevel(SARIF_LEVELS[1])),
      resultWithLevel(SARIF_LEVELS[0]),
    ];
    const { results, invocations } = parseSarifRun(formatSarif('1', tooManyResults));
    expect([results.length, results[0]!.level]).toEqual([25_000, 'error']);
    expect(invocations![0]!.toolExecutionNotifications[0]!.message.text).toContain(
      'omits 1 less severe result,',
    );
    expect(parseSarifRun(formatSarif('1', tooManyResults.slice(1)))).not.toHaveProperty(
      'invocations',
    );
  });

  it('replaces lone surrogates', () => {
    const text = formatSarif('1', [
      {
        ruleId: 'promise-kept',
        level: 'error',
        message: { text: 'a \ud83d b \\ud83d \u{1f600}' },
        locations: [],
      },
    ]);
    expect(parseSarifRun(text).results[0]!.message.text).toBe('a \ufffd b \\ud83d \u{1f600}');
  });
});

describe('SARIF messages', () => {
  const messageFor = (got: string): string => {
    const reporter = sarifReporter('1');
    reporter.error(traceError('BAD_VALUE', { file: 'a' }, { expected: 'x', got, hint: 'y' }));
    return parseSarifRun(reporter.end()).results[0]!.message.text;
  };

  it.each([
    ['a link', 'see [here](https://example.org)', 'see \\[here\\](https://example.org)'],
    ['a link after a backslash', '\\[a](1)', '\\\\\\[a\\](1)'],
    ['a placeholder', '{0}', '{{0}}'],
    ['an object', '{"a":{"b":1}}', '{{"a":{{"b":1}}}}'],
    ['brackets that form no link', '[1,"n\\1"] (x)', '[1,"n\\1"] (x)'],
  ])('show %s in a value literally', (_, value, escaped) => {
    expect(messageFor(value)).toContain(escaped);
  });
});

describe('GitHub step summary', () => {
  it('keeps the most important rows within the size limit and counts the omitted ones', () => {
    const rows = Array.from({ length: 20_000 }, (_, index) => ({
      priorityRank: index === 19_999 ? 0 : 3,
      text: `| ${index} ${'é'.repeat(50)} |`,
    }));
    const text = summaryTable('trace', rows);
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(MAX_SUMMARY_BYTES);
    expect(Buffer.byteLength(text)).toBeGreaterThan(MAX_SUMMARY_BYTES * 0.99);
    const shownRows = text.split('\n').filter((line) => /^\| \d/.test(line));
    expect(shownRows.at(-1)).toBe(rows.at(-1)!.text);
    expect(text).toContain(`${(20_000 - shownRows.length).toLocaleString('en')} more rows`);
    expect(summaryTable('trace', rows, 100)).toBe('');
  });

  it('lists unparsable files, and omits the later ones if the size limit is reached', () => {
    const reporter = githubReporter();
    for (let index = 0; index < 10; index++) reporter.error(emptyFileError(`${index}.ndjson`));
    expect(reporter.summary()).toContain('9.ndjson');
    expect(reporter.summary(400)).toMatch(/0\.ndjson[^]* more rows/);
  });
});

it('JUnit output gives the duration of the suite and of each test case', () => {
  const reporter = junitReporter(true);
  reporter.error(emptyFileError('a.ndjson', 1));
  const xml = reporter.end();
  expect(xml.match(/<(testsuite|testcase) [^>]*time="\d+\.\d{3}"/g)).toHaveLength(2);
});
