import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  describeLearned,
  driveClusterModule,
  driveRoleModule,
  learnModule,
} from '../../drive/drive.js';
import { leaderOf, learnerOf } from '../../../conformance/subjects/roles.js';
import { mutantModule } from '../../../conformance/subjects/mutant.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import { elements, unescaped } from '../../report/formats/elements.js';
import { clusterSubject } from './cluster.js';
import type { Driven } from './formats.js';
import { printDriven, subjectReport } from './formats.js';
import type { Format } from '../terminal/options.js';
import { roleSubject } from './role.js';
import { reckon } from './known-failures.js';

const attributesOf = (xml: string, name: string): string[] =>
  elements(xml)
    .filter((element) => element.name === name)
    .map(({ attributes }) => unescaped(attributes));

/** Each with the rules that it breaks, the gravest first, and what a cluster loses. */
const BROKEN: Readonly<Record<string, readonly string[]>> = {
  leader: ['accept-takes-highest-vote', 'Agreement'],
  learner: ['decision-has-quorum', 'Agreement'],
  cluster: ['decision-has-quorum'],
  learn: ['promise-kept', 'Agreement'],
};
const driven = new Map<string, Driven>();
beforeAll(async () => {
  driven.set('leader', roleSubject(await driveRoleModule('leader', leaderOf('P1'), 'P1')));
  driven.set('learner', roleSubject(await driveRoleModule('learner', learnerOf('L7'), 'L7')));
  driven.set(
    'cluster',
    clusterSubject(
      await driveClusterModule(nodeModule('invents'), 'node', { schedules: 60, runs: 60 }),
    ),
  );
  const { report } = await learnModule(mutantModule('A2'), 'A2', { length: 2 });
  driven.set('learn', {
    report,
    subject: subjectReport({ ...report, format: 'paxcheck-drive' }, describeLearned(report)),
    text: () => describeLearned(report),
  });
}, 60_000);

const lines: string[] = [];
beforeEach(
  () => void vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line)),
);
afterEach(() => {
  vi.restoreAllMocks();
  lines.length = 0;
});

const printed = (name: string, format: Format): string => {
  printDriven(driven.get(name)!, { format, strict: false, file: 'adapter.mjs' });
  return lines.join('\n');
};

describe.each(Object.entries(BROKEN))('%s in all formats', (name, broken) => {
  it('junit: a failure for the verdict and for each rule that is broken; the others pass or are skipped', () => {
    const xml = printed(name, 'junit');
    const types = attributesOf(xml, 'failure').map((text) => /type="([^"]*)"/.exec(text)![1]);
    expect(types[0]).toBe('unsafe');
    expect(types).toEqual(expect.arrayContaining([...broken]));
    const [suite] = attributesOf(xml, 'testsuite');
    const { report, subject } = driven.get(name)!;
    expect(report.verdict).toBe('unsafe');
    expect(suite).toContain(
      `tests="${attributesOf(xml, 'testcase').length}" failures="${types.length}" errors="0" skipped="${attributesOf(xml, 'skipped').length}"`,
    );
    expect(attributesOf(xml, 'skipped').length).toBe(
      subject.rules.filter(({ result }) => result === 'not tested').length,
    );
  });

  it('sarif: an error for each, the gravest first', () => {
    const {
      runs: [{ results }],
    } = JSON.parse(printed(name, 'sarif')) as {
      runs: [{ results: { ruleId: string; level: string; message: { text: string } }[] }];
    };
    expect(results.filter(({ level }) => level === 'error').map(({ ruleId }) => ruleId)).toEqual(
      expect.arrayContaining([...broken]),
    );
    expect(results[0]!.level).toBe('error');
  });

  it('github: an annotation for each, on one line, and a row of the summary', () => {
    const folder = mkdtempSync(join(tmpdir(), 'role-formats-test-'));
    vi.stubEnv('GITHUB_STEP_SUMMARY', join(folder, 'summary.md'));
    try {
      const all = printed(name, 'github').split('\n');
      for (const id of broken)
        expect(all.some((line) => line.startsWith(`::error title=${id}`))).toBe(true);
      expect(all.every((line) => line.startsWith('::'))).toBe(true);
      expect(readFileSync(join(folder, 'summary.md'), 'utf8')).toContain(
        `(${driven.get(name)!.subject.role}) | unsafe |`,
      );
    } finally {
      vi.unstubAllEnvs();
      rmSync(folder, { recursive: true });
    }
  });

  it('html: a section for each, linked from the rules, and the whole report', () => {
    const page = printed(name, 'html');
    expect(page).toMatch(/^<!doctype html>/i);
    expect(page).toContain(`<a href="#f1"><code>${broken[0]}</code></a>`);
    expect(page).toContain('<span class="unsafe">unsafe</span>');
  });

  it('json: the report itself', () => {
    expect(JSON.parse(printed(name, 'json'))).toEqual(
      JSON.parse(JSON.stringify(driven.get(name)!.report)),
    );
  });
});

describe('known failures of a leader', () => {
  it('are known if all that is broken is listed, and what follows from it', () => {
    const { subject } = driven.get('leader')!;
    const rules = subject.rules.filter(({ result }) => result === 'broken').map(({ id }) => id);
    expect(reckon(subject, new Map(rules.map((id) => [id, 'issue']))).isKnown).toBe(true);
    expect(reckon(subject, new Map()).isKnown).toBe(false);
  });
});
