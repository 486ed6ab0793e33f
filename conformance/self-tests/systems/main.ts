/**
 * `npm run test:systems -- [SYSTEM...]`: checks the log files of real, running systems.
 *
 * --install                only install what is needed; if that fails, print why and exit with 1
 * --save FOLDER            keep the checked files in FOLDER/SYSTEM/SCENARIO
 * --time-limit SECONDS     skip the scenarios that have not finished by then
 * --cassandra-version X    a version of Maven's `cassandra-all`
 * --paxos-variant v1|v2    Cassandra's `paxos_variant`
 */

import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { exitOnWindows } from '../../../src/tools/bench/script.js';
import { PAXOS_VARIANTS } from './cassandra-node.js';
import { cassandra } from './cassandra.js';
import { CEPH } from './ceph.js';
import { ETCD } from './etcd.js';
import { killAll } from './processes.js';
import { SANLOCK } from './sanlock.js';
import { type Scenario, type System, SystemUnavailable } from './system.js';

const USAGE_ERROR = 64;
const CHECKED_FILE = /\.(log|csv|txt|edn)$/;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(USAGE_ERROR);
}

exitOnWindows('The real systems need Linux');

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    install: { type: 'boolean' },
    save: { type: 'string' },
    'time-limit': { type: 'string' },
    'cassandra-version': { type: 'string', default: '5.0.9' },
    'paxos-variant': { type: 'string', default: 'v1' },
  },
});

const version = options['cassandra-version'];
if (!/^[45]\.\d+\.\d+$/.test(version))
  refuse(`--cassandra-version must be a 4.x or 5.x release such as 5.0.9, not ${version}`);
const paxos =
  PAXOS_VARIANTS.find((variant) => variant === options['paxos-variant']) ??
  refuse(`--paxos-variant must be ${PAXOS_VARIANTS.join(' or ')}, not ${options['paxos-variant']}`);
if (paxos === 'v2' && version.startsWith('4.0.')) refuse('Paxos v2 needs Cassandra 4.1 or later');
const timeLimit = options['time-limit'];
if (timeLimit !== undefined && !/^\d{1,6}$/.test(timeLimit))
  refuse(`--time-limit must be a number of seconds, not ${timeLimit}`);

const SYSTEMS: Readonly<Record<string, System>> = {
  ceph: CEPH,
  etcd: ETCD,
  sanlock: SANLOCK,
  cassandra: cassandra({ version, paxos }),
};

const knownNames = Object.keys(SYSTEMS);
for (const name of positionals)
  if (!knownNames.includes(name))
    refuse(`unknown system ${name}; choose from ${knownNames.join(', ')}`);

interface Test {
  readonly system: string;
  readonly scenario: Scenario;
}

const titleOf = ({ system, scenario }: Test): string => `${system} ${scenario.name}`;

let isExiting = false;

/** Ends the run early. A scenario that fails because its processes are killed is not reported. */
function exitEarly(exitCode?: number): void {
  isExiting = true;
  void killAll().then(() => process.exit(exitCode ?? process.exitCode));
}

/** Prints the outcome, unless the system was unavailable. In that case it returns the reason. */
async function attempt(test: Test, root: string): Promise<string | undefined> {
  const startTimeMs = Date.now();
  const folder = mkdtempSync(join(root, 'run-'));
  try {
    const summary = await test.scenario.run(folder);
    const seconds = Math.round((Date.now() - startTimeMs) / 1000);
    print(`ok      ${titleOf(test)}: ${summary} (${seconds} s)`);
  } catch (error) {
    if (isExiting) return undefined;
    if (error instanceof SystemUnavailable) return error.message;
    print(`FAILED  ${titleOf(test)}: ${String(error)}`);
    process.exitCode = 1;
  } finally {
    await killAll();
    if (options.save !== undefined)
      saveFiles(folder, join(options.save, test.system, test.scenario.name));
  }
  return undefined;
}

async function runTest(test: Test, root: string): Promise<void> {
  const firstReason = await attempt(test, root);
  if (firstReason === undefined) return;
  print(`retry   ${titleOf(test)}: ${firstReason}`);
  const secondReason = await attempt(test, root);
  if (secondReason !== undefined) print(`skipped: ${titleOf(test)}: ${secondReason}`);
}

function saveFiles(folder: string, target: string): void {
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync(folder))
    if (CHECKED_FILE.test(file)) copyFileSync(join(folder, file), join(target, file));
}

async function runAll(tests: readonly Test[]): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'paxcheck-'));
  // This exit handler runs after the one in processes.ts, so the servers are killed before their
  // folder is removed.
  process.on('exit', () => rmSync(root, { recursive: true, force: true, maxRetries: 10 }));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => exitEarly(128 + constants.signals[signal]));

  const unfinished = new Set(tests);
  const skipUnfinished = (): void => {
    for (const test of unfinished)
      print(`skipped: ${titleOf(test)}: not finished within the time limit of ${timeLimit} s`);
    exitEarly();
  };
  if (timeLimit !== undefined) setTimeout(skipUnfinished, Number(timeLimit) * 1000).unref();

  for (const test of tests) {
    if (isExiting) return;
    await runTest(test, root);
    unfinished.delete(test);
  }
}

/** Installs the system and returns its tests, or none if it cannot be installed. */
function prepare(system: string): Test[] {
  const { install, scenarios } = SYSTEMS[system]!;
  const reason = install();
  if (reason === undefined) return scenarios.map((scenario) => ({ system, scenario }));
  print(`skipped: ${system}: ${reason}`);
  if (options.install === true) process.exitCode = 1;
  return [];
}

const tests = (positionals.length > 0 ? positionals : knownNames).flatMap(prepare);
if (options.install !== true) await runAll(tests);
