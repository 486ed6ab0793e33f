import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { referenceAcceptor } from '../../../model/acceptor.js';
import { exitCodeOf } from '../../base/exit-code.js';
import { modelAcceptor } from '../../drive/adapter/module/model-acceptor.js';
import {
  type AcceptorReport,
  DriverError,
  describeReport,
  driveModule,
  loadModule,
} from '../../drive/drive.js';
import {
  githubFormat,
  htmlFormat,
  junitFormat,
  sarifFormat,
} from '../../report/formats/subject-formats.js';
import { type SubjectReport, outcomeOfSubject } from '../../report/formats/subject-report.js';
import { parseXmlElements, unescapeXml } from '../../report/formats/testing/xml-elements.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { acceptorOutput, adapterFile, subjectFailure } from './formats.js';
import { readKnownFailures, applyKnownFailures } from './known-failures.js';

const specialCharacters = 'a,b:c%"<&]]>\u0007\n';
const failure = subjectFailure(
  specialCharacters,
  'acceptor',
  new DriverError('ADAPTER_EXITED', `the adapter ended: ${specialCharacters}`, { stderr: ['<b>'] }),
);

let seedReport: AcceptorReport;
let correctReport: AcceptorReport;
beforeAll(async () => {
  const seed = await loadModule(
    fileURLToPath(new URL('../../../conformance/subjects/seed.ts', import.meta.url)),
  );
  seedReport = await driveModule(seed, 'seed.ts', { length: 3 });
  // Unlike subjects/reference.ts, this one writes no file in each step.
  const correct = modelAcceptor(referenceAcceptor, { name: 'the reference acceptor' });
  correctReport = await driveModule(correct, 'reference.ts', { length: 3 });
}, 120_000);

const xmlAttributes = (xml: string, name: string): string[] =>
  parseXmlElements(xml)
    .filter((element) => element.name === name)
    .map(({ attributes }) => unescapeXml(attributes));

describe('junit', () => {
  it('fails the verdict and each violated rule, passes satisfied rules and skips unexercised ones', () => {
    const xml = junitFormat(false).report(acceptorOutput(seedReport).subject);
    const [suite] = xmlAttributes(xml, 'testsuite');
    expect(suite).toContain('name="paxcheck drive: the blog post\'s acceptor (acceptor)"');
    expect(suite).toMatch(/tests="(\d+)" failures="3" errors="0" skipped="\d+"/);
    expect(xmlAttributes(xml, 'failure').map((text) => /type="([^"]*)"/.exec(text)![1])).toEqual([
      'unsafe',
      'promise-reports-highest-vote',
      'Agreement',
    ]);
    expect(xmlAttributes(xml, 'testcase').length).toBe(Number(/tests="(\d+)"/.exec(suite!)![1]));
    expect(xmlAttributes(xml, 'skipped').length).toBe(Number(/skipped="(\d+)"/.exec(suite!)![1]));
    const [verdictFailure] = parseXmlElements(xml).filter(({ name }) => name === 'failure');
    expect(unescapeXml(verdictFailure!.text)).toBe(
      describeReport(seedReport, { verbose: true }).join('\n'),
    );
  });

  it('passes a conforming acceptor, and reports an adapter failure as an error', () => {
    expect(
      xmlAttributes(junitFormat(true).report(acceptorOutput(correctReport).subject), 'failure'),
    ).toEqual([]);
    const [error] = xmlAttributes(junitFormat(true).failure(failure), 'error');
    expect(error).toContain('type="ADAPTER_EXITED"');
  });
});

describe('sarif', () => {
  const sarif = sarifFormat('1', 'adapters/my acceptor.py');
  const parseSarifResults = (
    text: string,
  ): {
    ruleId: string;
    level: string;
    message: { text: string };
    locations: { physicalLocation: object }[];
  }[] => (JSON.parse(text) as { runs: [{ results: never }] }).runs[0].results;

  it('has a result for each finding, most severe first', () => {
    const results = parseSarifResults(sarif.report(acceptorOutput(seedReport).subject));
    expect(results.map(({ ruleId, level }) => `${ruleId} ${level}`).slice(0, 2)).toEqual([
      'promise-reports-highest-vote error',
      'Agreement error',
    ]);
    expect(results[0]!.message.text).toContain(
      'the answer to input 3 violates promise-reports-highest-vote',
    );
    expect(parseSarifResults(sarif.report(acceptorOutput(correctReport).subject))).toEqual([]);
    expect(parseSarifResults(sarif.failure(failure))[0]!.ruleId).toBe('ADAPTER_EXITED');
  });

  it("points every result at the adapter's file, because code scanning rejects results without a location", () => {
    const results = [
      ...parseSarifResults(sarif.report(acceptorOutput(seedReport).subject)),
      ...parseSarifResults(sarif.failure(failure)),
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

  it('reports an inconclusive verdict as a result instead of a pass', () => {
    expect(
      parseSarifResults(
        sarif.report({ ...acceptorOutput(correctReport).subject, verdict: 'inconclusive' }),
      ).map(({ ruleId }) => ruleId),
    ).toEqual(['inconclusive']);
  });
});

describe('github', () => {
  it('has a single-line annotation for each finding, and a job summary', () => {
    const format = githubFormat();
    const lines =
      `${format.report(acceptorOutput(seedReport).subject)}\n${format.failure(failure)}`.split(
        '\n',
      );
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
  it('shows each finding and escapes all text', () => {
    const page = htmlFormat('1').report(
      acceptorOutput({ ...seedReport, implementation: { name: specialCharacters } }).subject,
    );
    expect(page).not.toContain(specialCharacters.slice(5, 8));
    expect(page).toContain('accept(1, x) -&gt; a1: votes for x in ballot 1');
    expect(htmlFormat('1').failure(failure)).toContain('&lt;b&gt;');
  });

  it('says each thing once, and keeps the advice and the known failures', () => {
    const { subject } = acceptorOutput(seedReport);
    const findings = subject.findings.map((finding) => ({ ...finding, issue: 'TICKET-7' }));
    const page = htmlFormat('1').report({ ...subject, findings });
    expect(page.match(/<h2>Cause: .*promise-reports-highest-vote<\/h2>/g)).toHaveLength(1);
    expect(page.match(/Actual: +promise\(3\)/g)).toHaveLength(1);
    expect(page).toMatch(/<h2>Next steps<\/h2>.*raise the promised ballot/s);
    expect(page).toMatch(/<h2>Known failures<\/h2>.*TICKET-7/s);
  });
});

describe('known failures', () => {
  const folder = temporaryFolder();
  const writeListFile = (text: string): string => {
    const path = join(folder, 'known.json');
    writeFileSync(path, text);
    return path;
  };
  const exitCodeFor = (report: SubjectReport): number => exitCodeOf(outcomeOfSubject(report));
  const knownFailuresJson = (...ids: readonly string[]): string =>
    JSON.stringify({
      format: 'paxcheck-known-failures',
      version: 1,
      failures: ids.map((id) => ({ id, issue: `issue of ${id}` })),
    });

  it(
    'cover a report if every violated rule is listed, including the resulting agreement violation',
    { tags: 'long' },
    () => {
      const violatedRules = seedReport.rules
        .filter(({ result }) => result === 'broken')
        .map(({ id }) => id);
      expect(violatedRules).toEqual(['promise-reports-highest-vote', 'vote-monotone']);
      const fullMatch = applyKnownFailures(
        acceptorOutput(seedReport).subject,
        readKnownFailures(writeListFile(knownFailuresJson(...violatedRules))),
      );
      expect(exitCodeFor(fullMatch)).toBe(0);
      expect(fullMatch.findings.find(({ id }) => id === 'Agreement')!.issue).toBe(
        `issue of ${fullMatch.findings[0]!.id}`,
      );
      expect(xmlAttributes(junitFormat(true).report(fullMatch), 'failure')).toEqual([]);
      const partialMatch = applyKnownFailures(
        acceptorOutput(seedReport).subject,
        readKnownFailures(writeListFile(knownFailuresJson(...violatedRules.slice(1)))),
      );
      expect(exitCodeFor(partialMatch)).toBe(1);
    },
  );

  it('are flagged as fixed when a listed rule is satisfied', () => {
    const report = applyKnownFailures(
      acceptorOutput(correctReport).subject,
      readKnownFailures(writeListFile(knownFailuresJson('promise-kept'))),
    );
    expect(report.findings).toMatchObject([{ id: 'promise-kept', status: 'fixed' }]);
    expect(exitCodeFor(report)).toBe(1);
  });

  it('must name existing rules or properties', () => {
    expect(() =>
      readKnownFailures(writeListFile(knownFailuresJson('promise-kept', 'vote-monotonic'))),
    ).toThrow(
      expect.objectContaining({
        message: expect.stringContaining('unknown rule or property "vote-monotonic"') as string,
        hint: 'did you mean "vote-monotone"?',
      }) as Error,
    );
    expect([
      ...readKnownFailures(
        writeListFile(
          knownFailuresJson('stuck', 'Agreement', 'nondeterministic', 'vote-keeps-promise'),
        ),
      ).keys(),
    ]).toEqual(['stuck', 'Agreement', 'nondeterministic', 'vote-keeps-promise']);
  });

  it.each([
    ['not JSON', '{'],
    ['another format', '{"format":"x","version":1,"failures":[]}'],
    ['no issue', '{"format":"paxcheck-known-failures","version":1,"failures":[{"id":"x"}]}'],
    ['a list', '[]'],
  ])('are rejected if the file is invalid: %s', (_, text) => {
    expect(() => readKnownFailures(writeListFile(text))).toThrow(/Cannot read the known failures/);
  });
});
