import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import {
  type DriveOptions,
  driveClusterCommand,
  driveCommandLine,
  driveRoleCommandLine,
} from '../../src/drive/drive.js';
import type { Schedule } from '../../src/schedule/schedule.js';

/**
 * Test options with two ballots. adapters/README.md has the results for three ballots, and the
 * commands that reproduce them.
 */
const twoBallotOptions: DriveOptions = {
  timeout: 20_000,
  startTimeout: 60_000,
  length: 2,
  ballots: 2,
  walks: { count: 5, length: 24 },
};
const adapterPath = (file: string): string =>
  fileURLToPath(new URL(`../adapters/${file}`, import.meta.url));

/**
 * Defines a test of a third-party package. It is skipped unless `npm run test:subjects` has
 * installed the package next to its adapter.
 */
const testPackage = (installedPath: string, testTitle: string, run: () => Promise<void>): void =>
  test.skipIf(!existsSync(adapterPath(installedPath)))(
    `${testTitle} (npm run test:subjects installs it)`,
    run,
  );

describe.skipIf(process.env.PAXCHECK_SUBJECTS === undefined)(
  'third-party Paxos packages (npm run test:subjects)',
  () => {
    testPackage(
      'npm-paxos/node_modules/paxos',
      'npm paxos 15.0.5 conforms at the locked version (A=3 B=2 V=2)',
      async () => {
        expect(
          await driveCommandLine(
            [process.execPath, adapterPath('npm-paxos/adapter.mjs')],
            twoBallotOptions,
          ),
        ).toMatchObject({
          verdict: 'conforms',
          implementation: { name: 'paxos', version: '15.0.5' },
        });
      },
    );

    testPackage(
      'gryadka/node_modules/gryadka',
      'npm gryadka 1.61.8 conforms when its Redis is killed and restarted (A=3 B=2 V=2)',
      async () => {
        const report = await driveCommandLine(
          [process.execPath, adapterPath('gryadka/adapter.mjs')],
          twoBallotOptions,
        );
        expect(report).toMatchObject({
          verdict: 'conforms',
          implementation: { name: 'gryadka', version: '1.61.8' },
          bounds: { restarts: 'crash', safeAtAnyLength: true },
        });
        expect(report.rules.find(({ id }) => id === 'restart-remembers')?.result).toBe('kept');
      },
    );

    testPackage(
      'gryadka/node_modules/gryadka',
      'npm gryadka 1.61.8 cluster overwrites an abandoned update, but the client history is linearizable (20 schedules, 55 simulated runs) [linearizable]',
      async () => {
        const report = await driveClusterCommand(
          [process.execPath, adapterPath('gryadka/node.mjs')],
          {
            schedules: 20,
            runs: 55,
            timeout: 20_000,
            startTimeout: 60_000,
          },
        );
        expect(report).toMatchObject({
          verdict: 'deviates',
          tested: true,
          findings: [{ rule: 'accept-has-quorum' }],
          bounds: { random: { runs: 55 } },
        });
        expect(report.rules.find(({ id }) => id === 'linearizable')?.result).toBe('kept');
      },
    );

    testPackage(
      'composable-paxos/build/composable_paxos.py',
      'PyPI composable-paxos 1.0.0 conforms as an acceptor, restarts included (A=3 B=2 V=2)',
      async () => {
        const report = await driveCommandLine(
          ['python3', adapterPath('composable-paxos/adapter.py')],
          twoBallotOptions,
        );
        expect(report).toMatchObject({
          verdict: 'conforms',
          implementation: { name: 'composable-paxos' },
          bounds: { restarts: 'crash', safeAtAnyLength: true },
        });
      },
    );

    testPackage(
      'composable-paxos/build/composable_paxos.py',
      'PyPI composable-paxos 1.0.0 cluster: a restarted node reuses its ballot (3 nodes, a saved schedule) [ballot-owned]',
      async () => {
        const file = new URL(
          'library-bench/schedules/composable-paxos@1.0.0.ballot-owned.json',
          import.meta.url,
        );
        const report = await driveClusterCommand(
          ['python3', adapterPath('composable-paxos/adapter.py')],
          {
            replay: JSON.parse(readFileSync(file, 'utf8')) as Schedule,
            timeout: 20_000,
            startTimeout: 60_000,
          },
        );
        expect(report.verdict).toBe('unsafe');
        expect(report.rules.find(({ id }) => id === 'ballot-owned')?.result).toBe('broken');
      },
    );

    testPackage(
      'composable-paxos/build/composable_paxos.py',
      'PyPI composable-paxos 1.0.0 cluster, one process per node: conforms in 20 simulated runs without crashes',
      async () => {
        expect(
          await driveClusterCommand(['python3', adapterPath('composable-paxos/adapter.py')], {
            schedules: 0,
            runs: 20,
            crashes: 0,
            timeout: 20_000,
            startTimeout: 60_000,
          }),
        ).toMatchObject({ verdict: 'conforms', tested: true, reached: { simulatedRuns: 20 } });
      },
    );

    testPackage(
      'pypi-paxos/build/paxos',
      'PyPI paxos 0.1 is unsafe: a lower vote replaces a higher one (A=3 B=3 V=2) [promise-reports-highest-vote]',
      async () => {
        const report = await driveCommandLine(['python3', adapterPath('pypi-paxos/adapter.py')], {
          ...twoBallotOptions,
          ballots: 3,
        });
        expect(report).toMatchObject({
          verdict: 'unsafe',
          implementation: { name: 'paxos (PyPI)' },
          consequence: { property: 'Agreement' },
        });
        expect(report.rules.find(({ id }) => id === 'promise-reports-highest-vote')?.result).toBe(
          'broken',
        );
      },
    );

    testPackage(
      'pypi-paxos/build/paxos',
      'PyPI paxos 0.1: its proposer and its learner conform',
      async () => {
        for (const role of ['leader', 'learner'] as const) {
          const report = await driveRoleCommandLine(
            role,
            ['python3', adapterPath('pypi-paxos/adapter.py')],
            { length: 2, timeout: 20_000, startTimeout: 60_000 },
          );
          expect(report).toMatchObject({ role, verdict: 'conforms', tested: true });
        }
      },
    );

    testPackage(
      'konsensus/build/konsensus',
      'PyPI konsensus 0.1.4 conforms (A=3 B=2 V=2)',
      async () => {
        const report = await driveCommandLine(
          ['python3', adapterPath('konsensus/adapter.py')],
          twoBallotOptions,
        );
        expect(report).toMatchObject({
          verdict: 'conforms',
          implementation: { name: 'konsensus' },
          bounds: { restarts: 'none', safeAtAnyLength: true },
        });
      },
    );

    testPackage(
      'essential-paxos/build/paxos',
      'PyPI essential-paxos 2.0 is unsafe: it answers a duplicate prepare ' +
        'before saving (A=3 B=2 V=2) [restart-remembers]',
      async () => {
        const report = await driveCommandLine(
          ['python3', adapterPath('essential-paxos/adapter.py')],
          {
            ...twoBallotOptions,
            maxStates: 50_000,
          },
        );
        expect(report).toMatchObject({
          verdict: 'unsafe',
          implementation: { name: 'essential-paxos' },
          consequence: { property: 'Agreement', actions: 15 },
        });
        expect([report.symptom, ...report.others].map((symptom) => symptom?.rule)).toContain(
          'restart-remembers',
        );
        const run = report.consequence?.run.join('\n') ?? '';
        for (const step of [
          'prepare([1,p2]) -> a1: no answer',
          'prepare([1,p2]) -> a1: promises ballot [1,p2]',
          'a1 crashes and restarts',
        ])
          expect(run).toContain(step);
      },
    );
  },
);
