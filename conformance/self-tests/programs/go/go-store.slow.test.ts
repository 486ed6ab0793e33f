// An ordinary store on a Paxos log, unedited, with and without the five bugs that it can plant.

import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { PLANTED_BUGS } from '../planted-bugs.js';
import { Project, canBuild } from './project.js';

describe.skipIf(!canBuild)('go-store', { timeout: 900_000 }, () => {
  let project: Project;

  beforeAll(() => {
    project = new Project('go-store');
    project.addAdapter('go_store.go', '.');
  });

  const drive = (bug: string, ...options: string[]) =>
    runPaxcheck(['drive', '--program=go_store.go', '--strict', ...options], {
      cwd: project.folder,
      env: { BUG: bug },
    });

  test('passes 200 runs, with restarts and liveness checks', () => {
    const { status, stdout } = drive('', '--random-runs=200', '--seed=1');
    expect(stdout).toMatch(/^CONFORMS .*200 simulated/);
    expect(stdout).toMatch(/^Progress: +a request completed.*\nRestarts: +nodes were restarted/m);
    expect(stdout).not.toMatch(/calm start|decision|promise|vote/);
    expect(status).toBe(0);
  });

  // These are the default test's runs, without its time limit.
  test.each(PLANTED_BUGS.go_store)('has the bug %s found, and replayed', (bug) => {
    const schedule = join(temporaryFolder(), 'failure.json');
    const search = ['--random-runs=600', '--shrink-runs=20', '--seed=1'];
    const found = drive(bug, ...search, `--save=${schedule}`);
    for (const { status, stdout } of [found, drive(bug, `--replay=${schedule}`)]) {
      expect(stdout).toMatch(/^UNSAFE .*linearizable.*invoked write.*> step \d+ +n\d returned/s);
      // Only the program's own messages, which are capitalized, may have these words.
      expect(stdout).not.toMatch(/\b(decision|decide|promise|vote)/);
      expect(status).toBe(1);
    }
    // The schedule is a regression test only if the correct store does not fail it.
    expect(drive('', `--replay=${schedule}`).stdout).not.toMatch(/^(UNSAFE|FAILED)/);
  });

  test('shows the messages on connections that the calm start has opened', () => {
    expect(drive('twice', '--random-runs=300', '--shrink-runs=0').stdout).toMatch(
      /\d\. deliver .*: Store.Accept /,
    );
  });

  test("names Go's option for the drift that a lease allows", () => {
    expect(drive('deposed', '--random-runs=300', '--shrink-runs=0').stdout).toContain(
      'such as Clocks: paxcheck.Fields{"drift": 0.1} in Options',
    );
  });
});
