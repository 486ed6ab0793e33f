// A proposer on TCP that carries something from one attempt into the next.

import { beforeAll, describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { PLANTED_BUGS } from '../planted-bugs.js';
import { Project, canBuild } from './project.js';

describe.skipIf(!canBuild)('go-retries', { timeout: 900_000 }, () => {
  let project: Project;

  beforeAll(() => {
    project = new Project('go-retries');
    project.addAdapter('go_retries.go', '.');
  });

  const drive = (env: Record<string, string>, ...options: string[]) =>
    runPaxcheck(['drive', '--program=go_retries.go', '--max-schedules=0', '--seed=1', ...options], {
      cwd: project.folder,
      env,
    });

  test.each(['mesh', 'each', 'direct'])('passes 100 runs in the style %s', (STYLE) => {
    const { status, stdout } = drive({ STYLE }, '--random-runs=100');
    expect(stdout).toMatch(/^CONFORMS .*100 simulated/);
    expect(status).toBe(0);
  });

  test.each(PLANTED_BUGS.go_retries)('has the bug %s found in 300 runs [agreement]', (BUG) => {
    const { status, stdout } = drive({ BUG }, '--random-runs=300', '--shrink-runs=0');
    expect(stdout).toMatch(/^UNSAFE .*agreement/s);
    expect(status).toBe(1);
  });
});
