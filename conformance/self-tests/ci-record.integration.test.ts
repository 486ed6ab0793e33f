import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { temporaryFolder } from '../../src/testing/temporary-folder.js';

let cwd: string;
beforeEach(() => {
  cwd = temporaryFolder('paxcheck ci-');
  cpSync(new URL('../../.ci', import.meta.url), join(cwd, '.ci'), { recursive: true });
  execFileSync('git', ['init', '--quiet'], { cwd });
  execFileSync('git', ['add', '.'], { cwd });
});

const RESUME = 'open_record --resume';

/** A step shows that it ran by writing its name to descriptor 3. */
function run(...lines: string[]) {
  const script = ['set -uo pipefail', 'source .ci/steps.sh', ...lines, 'summarize'].join('\n');
  const { status, stdout, output } = spawnSync('bash', ['-c', script], {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit', 'pipe'],
  });
  return { status, stdout, ran: output[3]!.split('\n').filter(Boolean) };
}

const step = (name: string, command = 'true') => `step ${name} 'echo ${name} >&3; ${command}'`;

test(
  'resumes with the steps that failed, skipped a part, or prepare others',
  { tags: 'needs-unix-tools' },
  () => {
    const steps = [
      step('passes'),
      step('fails', 'false'),
      step('skips', 'echo skipped: no go'),
      `always ${step('builds')}`,
    ];
    expect(run('open_record', ...steps).ran).toEqual(['passes', 'fails', 'skips', 'builds']);
    const { ran, status, stdout } = run(RESUME, ...steps);
    expect(ran).toEqual(['fails', 'skips', 'builds']);
    expect(status).toBe(1);
    expect(stdout).toContain('skipped skips: no go');
    expect(stdout).toContain('3 passed, 1 failed, 1 skipped');
  },
);

test(
  'a plain run neither writes nor reads the record, and --only does not read it',
  { tags: 'needs-unix-tools' },
  () => {
    for (const opening of ['', RESUME, '', 'open_record'])
      expect(run(opening, step('a')).ran).toEqual(['a']);
  },
);

test('starts over with other files or another seed', { tags: 'needs-unix-tools' }, () => {
  run(RESUME, step('a'));
  expect(run('export PAXCHECK_SEED=77', RESUME, step('a')).ran).toEqual(['a']);
  writeFileSync(join(cwd, 'untracked.ts'), '');
  expect(run(RESUME, step('a')).ran).toEqual(['a']);
});

test('does not record a step during which the files changed', { tags: 'needs-unix-tools' }, () => {
  run(RESUME, step('a', 'touch edited.ts'));
  rmSync(join(cwd, 'edited.ts'));
  expect(run(RESUME, step('a')).ran).toEqual(['a']);
});

test('repeats a step that has failed since it passed', { tags: 'needs-unix-tools' }, () => {
  run(RESUME, step('a'));
  run('open_record', step('a', 'false'));
  expect(run(RESUME, step('a')).ran).toEqual(['a']);
});

test.each([
  ['', 0],
  ['allow_only_skips', 1],
  ["allow_only_skips ''", 1],
  ['allow_only_skips TLC', 1],
  ['allow_only_skips lint', 1],
  ['allow_only_skips lint TLC', 0],
])(
  'after "%s", a run with two skips exits with %i',
  { tags: 'needs-unix-tools' },
  (opening, expected) => {
    const inBackground = `in_background ${step('lint', 'echo skipped: no go')}`;
    const { status, stdout } = run(opening, "skip 'TLC agrees' 'no jar'", inBackground, 'wait');
    expect([status, stdout.includes('add --allow-skip')]).toEqual([expected, expected === 1]);
  },
);
