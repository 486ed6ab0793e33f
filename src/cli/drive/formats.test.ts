import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AcceptorReport } from '../../drive/drive.js';
import { DriverError, describeReport, driveModule, loadModule } from '../../drive/drive.js';
import { elements, unescaped } from '../../report/formats/elements.js';
import {
  githubFormat,
  htmlFormat,
  junitFormat,
  sarifFormat,
} from '../../report/formats/subject-formats.js';
import { adapterFile, subjectFailure, subjectReport } from './formats.js';
import { readKnownFailures, reckon } from './known-failures.js';

const nasty = 'a,b:c%"<&]]>\u0007\n';
const failure = subjectFailure(
  nasty,
  'acceptor',
  new DriverError('ADAPTER_EXITED', `the adapter ended: ${nasty}`, { stderr: ['<b>'] }),
);

let seed: AcceptorReport;
let correct: AcceptorReport;
beforeAll(async () => {
  const drive = async (name: string): Promise<AcceptorReport> =>
    driveModule(
      await loadModule(
        new URL(`../../../conformance/subjects/${name}.ts`, import.meta.url).pathname,
      ),
      `${name}.ts`,
      { length: 3 },
    );
  [seed, correct] = [await drive('seed'), await drive('reference')];
}, 120_000);

const attributesOf = (xml: string, name: string): string[] =>
  elements(xml)
    .filter((element) => element.name === name)
    .map(({ attributes }) => unescaped(attributes));

describe('junit', () => {
  it('fails for the verdict, and for each rule that is broken; others pass, or are skipped if nothing put them to the test', () => {
    const xml = junitFormat(false).report(subjectReport(seed));
    const [suite] = attributesOf(xml, 'testsuite');
    expect(suite).toContain('name="paxcheck drive: the blog post\'s acceptor (acceptor)"');
    expect(suite).toMatch(/tests="(\d+)" failures="3" errors="0" skipped="\d+"/);
    expect(attributesOf(xml, 'failure').map((text) => /type="([^"]*)"/.exec(text)![1])).toEqual([
      'unsafe',
      'promise-reports-highest-vote',
      'Agreement',
    ]);
    expect(attributesOf(xml, 'testcase').length).toBe(Number(/tests="(\d+)"/.exec(suite!)![1]));
    expect(attributesOf(xml, 'skipped').length).toBe(Number(/skipped="(\d+)"/.exec(suite!)![1]));
    const [whole] = elements(xml).filter(({ name }) => name === 'failure');
    expect(unescaped(whole!.text)).toBe(describeReport(seed).join('\n'));
  });

  it('passes what conforms, and has an error for an adapter that fails', () => {
    expect(attributesOf(junitFormat(true).report(subjectReport(correct)), 'failure')).toEqual([]);
    const [error] = attributesOf(junitFormat(true).failure(failure), 'error');
    expect(error).toContain('type="ADAPTER_EXITED"');
  });
});

describe('sarif', () => {
  const sarif = sarifFormat('1', 'adapters/my acceptor.py');
  const resultsIn = (
    text: string,
  ): {
    ruleId: string;
    level: string;
    message: { text: string };
    locations: { physicalLocation: object }[];
  }[] => (JSON.parse(text) as { runs: [{ results: never }] }).runs[0].results;

  it('has a result for each finding, the gravest first', () => {
    const results = resultsIn(sarif.report(subjectReport(seed)));
    expect(results.map(({ ruleId, level }) => `${ruleId} ${level}`).slice(0, 2)).toEqual([
      'promise-reports-highest-vote error',
      'Agreement error',
    ]);
    expect(results[0]!.message.text).toContain(
      '3 deliveries, and the last answer breaks promise-reports-highest-vote',
    );
    expect(resultsIn(sarif.report(subjectReport(correct)))).toEqual([]);
    expect(resultsIn(sarif.failure(failure))[0]!.ruleId).toBe('ADAPTER_EXITED');
  });

  it('points at the file of the adapter: code scanning refuses a report with any result that has none', () => {
    const results = [
      ...resultsIn(sarif.report(subjectReport(seed))),
      ...resultsIn(sarif.failure(failure)),
    ];
    expect(
      new Set(results.map(({ locations }) => JSON.stringify(locations[0]!.physicalLocation))),
    ).toEqual(
      new Set([
        '{"artifactLocation":{"uri":"adapters/my%20acceptor.py"},"region":{"startLine":1}}',
      ]),
    );
    expect(adapterFile(['node', '--no-warnings', 'package.json', '--fast', 'src'])).toBe(
      'package.json',
    );
    expect(adapterFile(['./gone'])).toBe('./gone');
    expect(adapterFile([], 'mine.ts')).toBe('mine.ts');
  });

  it('does not take what is inconclusive for what conforms', () => {
    expect(
      resultsIn(sarif.report({ ...subjectReport(correct), verdict: 'inconclusive' })).map(
        ({ ruleId }) => ruleId,
      ),
    ).toEqual(['inconclusive']);
  });
});

describe('github', () => {
  it('has an annotation for each finding, each on one line, and a summary', () => {
    const format = githubFormat();
    const lines = `${format.report(subjectReport(seed))}\n${format.failure(failure)}`.split('\n');
    expect(lines.map((line) => /^::(\w+) title=([\w-]+)/.exec(line)?.slice(1).join(' '))).toEqual(
      expect.arrayContaining([
        'error promise-reports-highest-vote',
        'error Agreement',
        'warning vote-monotone',
        'error ADAPTER_EXITED',
      ]),
    );
    expect(lines.every((line) => line.startsWith('::'))).toBe(true);
    expect(format.summary()).toContain("| the blog post's acceptor (acceptor) | unsafe |");
  });
});

describe('html', () => {
  it('shows each finding, and nothing that is not escaped', () => {
    const page = htmlFormat('1').report(
      subjectReport({ ...seed, implementation: { name: nasty } }),
    );
    expect(page).not.toContain(nasty.slice(5, 8));
    expect(page).toContain('<a href="#f1"><code>promise-reports-highest-vote</code></a>');
    expect(page).toContain('accept(1, x) -&gt; a1: votes for x in ballot 1');
    expect(htmlFormat('1').failure(failure)).toContain('&lt;b&gt;');
  });
});

describe('known failures', () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxcheck-known-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const file = (text: string): string => {
    const path = join(folder, 'known.json');
    writeFileSync(path, text);
    return path;
  };
  const listOf = (...ids: readonly string[]): string =>
    JSON.stringify({
      format: 'paxcheck-known-failures',
      version: 1,
      failures: ids.map((id) => ({ id, issue: `issue of ${id}` })),
    });

  it('are known if every rule that is broken is listed; what a cluster loses follows from them', () => {
    const broken = seed.rules.filter(({ result }) => result === 'broken').map(({ id }) => id);
    expect(broken).toEqual(['promise-reports-highest-vote', 'vote-monotone']);
    const all = reckon(subjectReport(seed), readKnownFailures(file(listOf(...broken))));
    expect([all.isKnown, all.mended]).toEqual([true, []]);
    expect(all.report.findings.find(({ id }) => id === 'Agreement')!.issue).toBe(
      `issue of ${all.report.findings[0]!.id}`,
    );
    expect(attributesOf(junitFormat(true).report(all.report), 'failure')).toEqual([]);
    expect(
      reckon(subjectReport(seed), readKnownFailures(file(listOf(...broken.slice(1))))).isKnown,
    ).toBe(false);
  });

  it('do not outlive their cause', () => {
    expect(
      reckon(subjectReport(correct), readKnownFailures(file(listOf('promise-kept')))).mended,
    ).toEqual(['promise-kept']);
    expect(reckon(subjectReport(correct), new Map()).isKnown).toBe(false);
  });

  it('are rules or properties, and no others', () => {
    expect(() => readKnownFailures(file(listOf('promise-kept', 'vote-monotonic')))).toThrow(
      expect.objectContaining({
        message: expect.stringContaining('no rule or property "vote-monotonic"') as string,
        hint: 'did you mean "vote-monotone"?',
      }) as Error,
    );
    expect([
      ...readKnownFailures(file(listOf('stuck', 'Agreement', 'nondeterministic'))).keys(),
    ]).toEqual(['stuck', 'Agreement', 'nondeterministic']);
  });

  it.each([
    ['not JSON', '{'],
    ['another format', '{"format":"x","version":1,"failures":[]}'],
    ['no issue', '{"format":"paxcheck-known-failures","version":1,"failures":[{"id":"x"}]}'],
    ['a list', '[]'],
  ])('are refused: %s', (_, text) => {
    expect(() => readKnownFailures(file(text))).toThrow(/--known-failures/);
  });
});
