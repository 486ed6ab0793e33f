import { describe, expect, it } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { storedCorpus } from '../../testing/stored.nodejs.js';
import { traceError } from '../../trace/parse/errors.js';
import { describeCheck } from '../check/check-report.js';
import { githubReporter } from './check-github.js';
import { junitReporter } from './check-junit.js';
import type { CheckReporter } from './check-reporter.js';
import { sarifReporter } from './check-sarif.js';
import { parseXmlElements, unescapeXml } from './testing/xml-elements.js';

const violatingTraces = storedCorpus(({ file }) => file.startsWith('rejected/rule-'))
  .map(([, trace]) => trace)
  .filter(({ header }) => header.order === 'total')
  .slice(0, 20);
const results = violatingTraces.map((trace) => check(trace));
const hostileFileName = 'a,b:c%"<&]]>\u0007\n.ndjson';
const parseError = traceError(
  'INVALID_JSON',
  { file: hostileFileName, line: 3 },
  { expected: 'JSON', got: '<nothing> & more', hint: 'look at it' },
);

function renderReport(reporter: CheckReporter): string {
  for (const result of results)
    reporter.fragments!.add(structuredClone(reporter.fragments!.render(result)));
  reporter.result({ ...results[0]!, trace: { ...results[0]!.trace, file: hostileFileName } });
  reporter.error(parseError);
  return reporter.end();
}

describe('JUnit reporter', () => {
  const xmlElements = parseXmlElements(renderReport(junitReporter(true)));

  it('emits and counts a test case for each trace and each unparsable file', () => {
    const [suite] = xmlElements.filter(({ name }) => name === 'testsuite');
    const failureCount = xmlElements.filter(({ name }) => name === 'failure').length;
    expect(xmlElements.filter(({ name }) => name === 'testcase').length).toBe(results.length + 2);
    expect(suite!.attributes).toContain(
      `tests="${results.length + 2}" failures="${failureCount}" errors="1"`,
    );
    expect(failureCount).toBe(
      results.filter(({ verdict }) => verdict === 'unsafe' || verdict === 'deviates').length + 1,
    );
  });

  it('includes the full diagnosis in a failure', () => {
    expect(unescapeXml(xmlElements.find(({ name }) => name === 'failure')!.text)).toBe(
      describeCheck(results[0]!, { verbose: true }).join('\n'),
    );
  });

  it('treats a deviation as a failure only with --strict', () => {
    const deviationCount = results.filter(({ verdict }) => verdict === 'deviates').length;
    expect(deviationCount).toBeGreaterThan(0);
    expect(
      parseXmlElements(renderReport(junitReporter(false))).filter(({ name }) => name === 'failure')
        .length,
    ).toBe(xmlElements.filter(({ name }) => name === 'failure').length - deviationCount);
  });
});

it('SARIF has a result for each finding, with its rule, location and contradicted lines', () => {
  const { version, runs } = JSON.parse(renderReport(sarifReporter('1.2.3'))) as {
    version: string;
    runs: {
      tool: { driver: { version: string; rules: { id: string }[] } };
      results: {
        ruleId: string;
        locations: {
          physicalLocation: { artifactLocation: { uri: string }; region: { startLine: number } };
        }[];
        relatedLocations?: object[];
      }[];
    }[];
  };
  const [run] = runs;
  const findings = results.flatMap((result) => result.findings);
  expect([version, run!.tool.driver.version, run!.results.length]).toEqual([
    '2.1.0',
    '1.2.3',
    findings.length + results[0]!.findings.length + 1,
  ]);
  expect(
    run!.results
      .slice(0, findings.length)
      .map(({ ruleId, locations, relatedLocations }) => [
        ruleId,
        locations[0]!.physicalLocation.region.startLine,
        relatedLocations!.length,
      ]),
  ).toEqual(findings.map(({ rule, line, because }) => [rule, line, because.length]));
  const rules = new Set(run!.tool.driver.rules.map(({ id }) => id));
  expect(findings.every(({ rule }) => rules.has(rule))).toBe(true);
  expect(run!.results.at(-1)!.locations[0]!.physicalLocation.artifactLocation.uri).toBe(
    encodeURI(hostileFileName).replace(':', '%3A'),
  );
});

it('GitHub output has nine one-line annotations, most severe first, and every trace in the summary', () => {
  const reporter = githubReporter();
  const lines = renderReport(reporter).split('\n');
  expect(lines.length).toBe(10);
  for (const line of lines) expect(line).toMatch(/^::(error|warning|notice) /);
  const levels = lines
    .slice(0, 9)
    .map((line) => ['error', 'warning', 'notice'].indexOf(/^::(\w+)/.exec(line)![1]!));
  expect(levels).toEqual([...levels].sort());
  expect(
    reporter
      .summary()
      .split('\n')
      .filter((line) => line.startsWith('| ')).length,
  ).toBe(results.length + 2 + 1);
  const errorOnlyReporter = githubReporter();
  errorOnlyReporter.error(parseError);
  expect(errorOnlyReporter.end()).toBe(
    '::error ' +
      'file=a%2Cb%3Ac%25"<&]]>\\u0007%0A.ndjson,line=3,title=INVALID_JSON::expected ' +
      'JSON, got <nothing> & more%0Alook at it',
  );
});
