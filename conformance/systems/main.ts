/**
 * `npm run test:systems`: checks the logs of real, running systems.
 *
 * --install      only install what is needed; if that is not possible, print why and exit with 1
 * --save FOLDER  keep the logs of each scenario there
 */
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { CephCluster, PACKAGES, PROGRAMS } from './ceph-cluster.js';
import type { Scenario } from './ceph.js';
import { SCENARIOS } from './ceph.js';
import { ensureInstalled } from './install.js';
import { killAll } from './processes.js';

const { values: options } = parseArgs({
  options: { install: { type: 'boolean' }, save: { type: 'string' } },
});

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function runScenario({ name, run }: Scenario, folder: string): Promise<void> {
  const startTimeMs = Date.now();
  mkdirSync(folder);
  try {
    const resultSummary = await run(await CephCluster.create(folder));
    print(
      `ok      ceph ${name}: ${resultSummary} (${Math.round((Date.now() - startTimeMs) / 1000)} s)`,
    );
  } catch (error) {
    print(`FAILED  ceph ${name}: ${String(error)}`);
    process.exitCode = 1;
  }
  await killAll();
  if (options.save !== undefined) saveLogs(folder, join(options.save, name));
}

function saveLogs(folder: string, target: string): void {
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync(folder))
    if (file.endsWith('.log')) copyFileSync(join(folder, file), join(target, file));
}

async function runAll(): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'paxcheck-ceph-'));
  // This exit handler runs after the one in processes.ts, so the Ceph monitors are killed before
  // their folder is removed.
  process.on('exit', () => rmSync(root, { recursive: true, force: true, maxRetries: 10 }));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(
      signal,
      () => void killAll().then(() => process.exit(128 + constants.signals[signal])),
    );
  for (const scenario of SCENARIOS) await runScenario(scenario, join(root, scenario.name));
}

const reason = ensureInstalled(PROGRAMS, PACKAGES);
if (reason !== undefined) {
  print(`skipped: ${reason}`);
  if (options.install === true) process.exitCode = 1;
} else if (options.install !== true) await runAll();
