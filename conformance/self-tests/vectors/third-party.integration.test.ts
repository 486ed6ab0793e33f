/** Replays the acceptor vectors against third-party packages, through their `drive` adapters. */

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { Summary } from '../../vectors/typescript/runner.js';
import { withAdapterProcess } from './adapter-process.js';
import { runModule } from './module-adapter.js';
import { loadShipped } from './shipped-files.js';

const adapterPath = (file: string): string =>
  fileURLToPath(new URL(`../../adapters/${file}`, import.meta.url));

const replay = (program: string, adapter: string): Promise<Summary> =>
  withAdapterProcess([program, adapterPath(adapter)], (module) =>
    runModule(loadShipped('acceptor'), module),
  );

/** Defines a test that is skipped unless the package is installed next to its adapter. */
const testPackage = (installedPath: string, title: string, run: () => Promise<void>): void =>
  test.skipIf(!existsSync(adapterPath(installedPath)))(
    `${title} (npm run test:subjects installs it)`,
    run,
  );

function expectPass({ failures, completed, ended }: Summary): void {
  expect(failures.slice(0, 3)).toEqual([]);
  expect(completed / (completed + ended)).toBeGreaterThan(0.95);
}

describe.skipIf(process.env.PAXCHECK_SUBJECTS === undefined)(
  'acceptor vectors on third-party packages (npm run test:subjects)',
  () => {
    testPackage('npm-paxos/node_modules/paxos', 'npm paxos 15.0.5 passes', async () => {
      expectPass(await replay(process.execPath, 'npm-paxos/adapter.mjs'));
    });

    testPackage(
      'composable-paxos/build/composable_paxos.py',
      'PyPI composable-paxos 1.0.0 passes',
      async () => {
        expectPass(await replay('python3', 'composable-paxos/adapter.py'));
      },
    );

    testPackage(
      'essential-paxos/build/paxos',
      'PyPI essential-paxos 2.0 fails: it answers a duplicate before saving [promise-kept]',
      async () => {
        const { failures } = await replay('python3', 'essential-paxos/adapter.py');
        expect(failures.map(({ id, rule }) => `${id} [${rule}]`)).toContain(
          'acceptor/overlapping-writes+pending-writes+restart/P2~ P2~ X A1x P4 [promise-kept]',
        );
        expect(failures.filter(({ id }) => !id.includes('+pending-writes'))).toEqual([]);
      },
    );

    testPackage(
      'pypi-paxos/build/paxos',
      'PyPI paxos 0.1 fails: a lower vote replaces a higher one [promise-reports-highest-vote]',
      async () => {
        const { failures } = await replay('python3', 'pypi-paxos/adapter.py');
        expect(failures[0]?.rule).toBe('promise-reports-highest-vote');
      },
    );
  },
);
