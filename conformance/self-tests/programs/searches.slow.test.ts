// The searches that show each fault of a machine to be reached, and each layer to work under all of
// them. planted-bugs.slow.test.ts replays every bug in every language.

import { describe, expect, test } from 'vitest';
import { canDrive, flatten, prepareProgram } from './drive-program.js';
import {
  type MachineProgramName,
  LOOP_REPORTS,
  MACHINE_FIXES,
  MACHINE_PROGRAMS,
  MACHINE_REPORTS,
  runsToFind,
} from './planted-bugs.js';

const SEARCHED_IN: Record<keyof typeof MACHINE_REPORTS, MachineProgramName> = {
  'no-sync': 'py_machine',
  'no-folder-sync': 'go_machine',
  'in-place': 'node_machine',
  'no-lock': 'go_machine',
  'shared-slot': 'node_machine',
  'one-read': 'java_machine',
  'failed-send': 'go_machine',
};

describe('the search', { timeout: 1_800_000 }, () => {
  test.each(MACHINE_PROGRAMS.filter(canDrive))('passes %s, having met each fault', (name) => {
    const report = flatten(prepareProgram(name)('', '--random-runs=150'));
    expect(report).toMatch(/^CONFORMS .*150 simulated.* Progress: a request completed/);
    expect(report).toContain(
      'also met kills between file operations, power failures, overlapping requests, joined reads, ' +
        `${name === 'java_loop' ? 'short writes, ' : ''}refused connections and paused threads`,
    );
  });

  test.each(Object.entries(SEARCHED_IN).filter(([, name]) => canDrive(name)))(
    'finds %s in %s on one of two seeds',
    (bug, name) => {
      const drive = prepareProgram(name);
      const report = MACHINE_REPORTS[bug as keyof typeof MACHINE_REPORTS];
      const finds = (seed: number, runs: number): boolean =>
        report.test(
          flatten(drive(bug, `--seed=${seed}`, `--random-runs=${runs}`, '--shrink-runs=0')),
        );
      expect([1, 2].some((seed) => runsToFind(bug).some((runs) => finds(seed, runs)))).toBe(true);
    },
  );

  test.runIf(canDrive('java_loop'))('finds an ignored short write, and prescribes its fix', () => {
    const report = flatten(prepareProgram('java_loop')('short-write', '--random-runs=15'));
    expect(report).toMatch(LOOP_REPORTS['short-write']);
    expect(report).toContain(MACHINE_FIXES['short-write']);
  });

  test.runIf(canDrive('go_store'))('passes a store, and speaks only of its requests', () => {
    const { status, stdout } = prepareProgram('go_store')('', '--random-runs=40');
    expect(stdout).toMatch(/^CONFORMS .*40 simulated/);
    expect(stdout).toMatch(/^Progress: +a request completed.*\nRestarts: +nodes were restarted/m);
    expect(stdout).not.toMatch(/calm start|decision|promise|vote/);
    expect(status).toBe(0);
  });
});
