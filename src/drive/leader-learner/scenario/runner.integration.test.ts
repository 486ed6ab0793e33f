import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { AdapterProcess } from '../../adapter/driver.js';
import { createNameOnlyDisks } from '../../adapter/temp-folder.js';
import { driveRoleCommandLine } from '../drive.js';
import { ScenarioRunner } from './runner.js';
import { type RoleInput, type RoleName, openRoleSubject } from './subject.js';

/** Returns the command for the example adapter with one piece of its source replaced. */
function patchedAdapter(
  role: RoleName,
  originalCode: string,
  replacementCode: string,
  usesPipelining = true,
): string[] {
  const source = readFileSync(
    new URL(`../../../../conformance/adapters/javascript/${role}.mjs`, import.meta.url),
    'utf8',
  );
  expect(source).toContain(originalCode);
  return [
    process.execPath,
    '--input-type=module',
    '-e',
    source
      .replace(originalCode, replacementCode)
      .replace('pipelining: true', `pipelining: ${usesPipelining}`),
  ];
}

const LONG_TIMEOUTS = { timeout: 20_000, startTimeout: 40_000 };

/** Returns the reports with and without pipelining, omitting the counts of sequences run. */
async function runInBothModes(
  role: RoleName,
  length: number,
  originalCode: string,
  replacementCode: string,
): Promise<unknown[]> {
  return Promise.all(
    [true, false].map(async (usesPipelining) => {
      const report = await driveRoleCommandLine(
        role,
        patchedAdapter(role, originalCode, replacementCode, usesPipelining),
        {
          ...LONG_TIMEOUTS,
          length,
        },
      );
      return JSON.parse(
        JSON.stringify(report, (key, value: unknown) =>
          ['sequences', 'observed', 'pipelining'].includes(key) ? undefined : value,
        ),
      ) as unknown;
    }),
  );
}

describe('pipelined sequences give the same results as sequential ones', () => {
  it('gives the same report if a situation ends before all pipelined sequences are checked', async () => {
    const [pipelinedReport, sequentialReport] = await runInBothModes(
      'learner',
      2,
      'voters.size * 2 > acceptors',
      'voters.size > 0',
    );
    expect(pipelinedReport).toMatchObject({ verdict: 'unsafe' });
    expect(pipelinedReport).toEqual(sequentialReport);
  });

  it('gives the same report if the adapter fails on a sequence that is no longer needed', async () => {
    const [pipelinedReport, sequentialReport] = await runInBothModes(
      'learner',
      2,
      'voters.size * 2 > acceptors',
      "(from !== 'a3' || process.exit(1))",
    );
    expect(pipelinedReport).toMatchObject({ verdict: 'unsafe' });
    expect(pipelinedReport).toEqual(sequentialReport);
  });

  it('recovers if the adapter fails in the middle of a batch and is restarted', async () => {
    const driver = new AdapterProcess(
      patchedAdapter('learner', 'const key', "if (value === 'y') process.exit(1); const key"),
      LONG_TIMEOUTS,
    );
    const votes = (value: string): RoleInput[] =>
      ['a1', 'a2'].map((from) => ({
        kind: 'deliver',
        from,
        message: { kind: 'accepted', ballot: 1, value },
      }));
    try {
      const subject = await openRoleSubject(driver, createNameOnlyDisks(), 'learner', 1);
      const runner = new ScenarioRunner(subject, { node: 'l1', acceptors: ['a1', 'a2', 'a3'] });
      expect(runner.pipeline(['x', 'y', 'z'].map(votes))).toBe(true);
      await expect(runner.drainPipeline()).rejects.toMatchObject({ code: 'ADAPTER_EXITED' });
      await subject.restartAfterFailure();
      runner.pipeline(['w', 'z'].map(votes));
      for (const value of ['z', 'x', 'w'])
        expect(await runner.outcome(votes(value))).toEqual({ out: [{ kind: 'decided', value }] });
    } finally {
      await driver.close();
    }
  });
});
