import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { driveRoleCommandLine } from '../roles/drive.js';
import { Driver } from '../adapter/driver.js';
import { namedDisks } from '../adapter/temp-folder.js';
import { Runner } from './runner.js';
import type { RoleInput, RoleName } from './subject.js';
import { openRole } from './subject.js';

/** The correct adapter, with one thing changed. */
function adapter(role: RoleName, right: string, wrong: string, pipelining = true): string[] {
  const source = readFileSync(
    new URL(`../../../conformance/adapters/javascript/${role}.mjs`, import.meta.url),
    'utf8',
  );
  expect(source).toContain(right);
  return [
    process.execPath,
    '--input-type=module',
    '-e',
    source.replace(right, wrong).replace('pipelining: true', `pipelining: ${pipelining}`),
  ];
}

const PATIENT = { timeout: 20_000, startTimeout: 40_000 };

/** The reports with and without pipelining, but for how much had to be run. */
async function both(
  role: RoleName,
  length: number,
  right: string,
  wrong: string,
): Promise<unknown[]> {
  return Promise.all(
    [true, false].map(async (pipelining) => {
      const report = await driveRoleCommandLine(role, adapter(role, right, wrong, pipelining), {
        ...PATIENT,
        length,
      });
      return JSON.parse(
        JSON.stringify(report, (key, value: unknown) =>
          ['sequences', 'observed', 'pipelining'].includes(key) ? undefined : value,
        ),
      ) as unknown;
    }),
  );
}

describe('sequences that are sent together come to the same as one by one', () => {
  it('where a situation ends before all of them are judged', async () => {
    const [together, alone] = await both(
      'learner',
      2,
      'voters.size * 2 > acceptors',
      'voters.size > 0',
    );
    expect(together).toMatchObject({ verdict: 'unsafe' });
    expect(together).toEqual(alone);
  });

  it('where the adapter fails at one that is not needed any more', async () => {
    const [together, alone] = await both(
      'learner',
      2,
      'voters.size * 2 > acceptors',
      "(from !== 'a3' || process.exit(1))",
    );
    expect(together).toMatchObject({ verdict: 'unsafe' });
    expect(together).toEqual(alone);
  });

  it('where the adapter fails in the middle of them, and is started again', async () => {
    const driver = new Driver(
      adapter('learner', 'const key', "if (value === 'y') process.exit(1); const key"),
      PATIENT,
    );
    const votes = (value: string): RoleInput[] =>
      ['a1', 'a2'].map((from) => ({
        kind: 'deliver',
        from,
        message: { kind: 'accepted', ballot: 1, value },
      }));
    try {
      const subject = await openRole(driver, namedDisks(), 'learner', 1);
      const runner = new Runner(subject, { node: 'l1', acceptors: ['a1', 'a2', 'a3'] });
      expect(runner.foresee(['x', 'y', 'z'].map(votes))).toBe(true);
      await expect(runner.catchUp()).rejects.toMatchObject({ code: 'ADAPTER_EXITED' });
      await subject.again();
      runner.foresee(['w', 'z'].map(votes));
      for (const value of ['z', 'x', 'w'])
        expect(await runner.outcome(votes(value))).toEqual({ out: [{ kind: 'decided', value }] });
    } finally {
      await driver.close();
    }
  });
});
