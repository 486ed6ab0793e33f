import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { mutantModule } from '../../../conformance/subjects/mutant.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import { mutantLeader, mutantLearner } from '../../../conformance/subjects/roles.js';
import { exitCodeOf } from '../../base/exit-code.js';
import { driveClusterModule, driveRoleModule, learnModule } from '../../drive/drive.js';
import { outcomeOfSubject } from '../../report/formats/subject-report.js';
import { parseXmlElements, unescapeXml } from '../../report/formats/testing/xml-elements.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import type { OutputFormat } from '../terminal/options.js';
import { clusterOutput } from './cluster.js';
import { type DriveOutput, acceptorOutput, printDriveOutput } from './formats.js';
import { applyKnownFailures } from './known-failures.js';
import { roleOutput } from './role.js';

const xmlAttributes = (xml: string, name: string): string[] =>
  parseXmlElements(xml)
    .filter((element) => element.name === name)
    .map(({ attributes }) => unescapeXml(attributes));

/**
 * For each suite, the expected findings: the violated rules, most severe first, then the violated
 * cluster property.
 */
const EXPECTED_FINDINGS: Readonly<Record<string, readonly string[]>> = {
  leader: ['accept-takes-highest-vote', 'Agreement'],
  learner: ['decision-has-quorum', 'Agreement'],
  cluster: ['decision-has-quorum'],
  learn: ['promise-kept', 'Agreement'],
};
const outputBySuite = new Map<string, DriveOutput>();
beforeAll(async () => {
  outputBySuite.set(
    'leader',
    roleOutput(await driveRoleModule('leader', mutantLeader('P1'), 'P1')),
  );
  outputBySuite.set(
    'learner',
    roleOutput(await driveRoleModule('learner', mutantLearner('L7'), 'L7')),
  );
  outputBySuite.set(
    'cluster',
    clusterOutput(
      await driveClusterModule(nodeModule('invents'), 'node', {
        schedules: 60,
        runs: 0,
        shrinkRuns: 100,
      }),
    ),
  );
  const { report } = await learnModule(mutantModule('A2'), 'A2', { length: 2 });
  outputBySuite.set('learn', acceptorOutput(report));
}, 60_000);

const lines: string[] = [];
beforeEach(
  () => void vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line)),
);
afterEach(() => {
  vi.restoreAllMocks();
  lines.length = 0;
});

const printInFormat = (name: string, format: OutputFormat): string => {
  printDriveOutput(outputBySuite.get(name)!, { format, strict: false, file: 'adapter.mjs' });
  return lines.join('\n');
};

describe.each(Object.entries(EXPECTED_FINDINGS))('%s in all formats', (name, expectedFindings) => {
  it('junit: has a failure for the verdict and each violated rule, and passes or skips the others', () => {
    const xml = printInFormat(name, 'junit');
    const types = xmlAttributes(xml, 'failure').map((text) => /type="([^"]*)"/.exec(text)![1]);
    expect(types[0]).toBe('unsafe');
    expect(types).toEqual(expect.arrayContaining([...expectedFindings]));
    const [suite] = xmlAttributes(xml, 'testsuite');
    const { report, subject } = outputBySuite.get(name)!;
    expect(report.verdict).toBe('unsafe');
    expect(suite).toContain(
      `tests="${xmlAttributes(xml, 'testcase').length}" failures="${types.length}" ` +
        `errors="0" skipped="${xmlAttributes(xml, 'skipped').length}"`,
    );
    expect(xmlAttributes(xml, 'skipped').length).toBe(
      subject.rules.filter(({ result }) => result === 'not tested').length,
    );
  });

  it('sarif: has an error for each violation, most severe first', () => {
    const {
      runs: [{ results }],
    } = JSON.parse(printInFormat(name, 'sarif')) as {
      runs: [{ results: { ruleId: string; level: string; message: { text: string } }[] }];
    };
    expect(results.filter(({ level }) => level === 'error').map(({ ruleId }) => ruleId)).toEqual(
      expect.arrayContaining([...expectedFindings]),
    );
    expect(results[0]!.level).toBe('error');
  });

  it('github: has a single-line annotation for each violation, and a row in the job summary', () => {
    const folder = temporaryFolder();
    vi.stubEnv('GITHUB_STEP_SUMMARY', join(folder, 'summary.md'));
    try {
      const annotationLines = printInFormat(name, 'github').split('\n');
      for (const id of expectedFindings)
        expect(annotationLines.some((line) => line.startsWith(`::error title=${id}`))).toBe(true);
      expect(annotationLines.every((line) => line.startsWith('::'))).toBe(true);
      expect(readFileSync(join(folder, 'summary.md'), 'utf8')).toContain(
        `(${outputBySuite.get(name)!.subject.role}) | unsafe |`,
      );
    } finally {
      vi.unstubAllEnvs();
    }
  });

  // A cluster's page is tested in web-schedules.integration.test.ts.
  if (name !== 'cluster')
    it('html: is a complete page that links rules to their findings and shows the verdict', () => {
      const page = printInFormat(name, 'html');
      expect(page).toMatch(/^<!doctype html>/i);
      expect(page).toContain(`<a href="#f1"><code>${expectedFindings[0]}</code></a>`);
      expect(page).toContain('<span class="unsafe">unsafe</span>');
    });

  it('json: prints the report unchanged', () => {
    expect(JSON.parse(printInFormat(name, 'json'))).toEqual(
      JSON.parse(JSON.stringify(outputBySuite.get(name)!.report)),
    );
  });
});

describe('known failures of a leader', () => {
  it('cover the report if every violated rule is listed, including the resulting agreement violation', () => {
    const { subject } = outputBySuite.get('leader')!;
    const rules = subject.rules.filter(({ result }) => result === 'broken').map(({ id }) => id);
    const exitCodes = [new Map(rules.map((id) => [id, 'issue'])), new Map<string, string>()].map(
      (knownFailures) => exitCodeOf(outcomeOfSubject(applyKnownFailures(subject, knownFailures))),
    );
    expect(exitCodes).toEqual([0, 1]);
  });
});
