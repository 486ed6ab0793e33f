/** Scenarios for a real Cassandra cluster, with the verdicts that each kind of file must get. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CassandraCluster } from './cassandra-cluster.js';
import { installCassandra } from './cassandra-install.js';
import { type Release, logFileOf, NODES } from './cassandra-node.js';
import { type Register, SCHEMA, shellSession, Workload } from './cassandra-workload.js';
import { type CheckResult, check } from './check.js';
import { killAll } from './processes.js';
import { type Scenario, type System, SystemUnavailable } from './system.js';

const ACCOUNT: Register = { table: 'bank.accounts', shard: 1 };
const LIMIT: Register = { table: 'bank.limits', shard: 1 };
const SHELL_ACCOUNT: Register = { table: 'bank.accounts', shard: 2 };

const HISTORY = 'history.edn';
const EXPORT = 'events.csv';
const SHELL_OUTPUT = 'cqlsh.txt';
const TRACE_LOGS = NODES.map(logFileOf);

const EXIT_CODES = { conforms: 0, unsafe: 1, inconclusive: 2 };
type VerdictName = keyof typeof EXIT_CODES;

interface Expectation {
  readonly files: readonly string[];
  readonly allowed: readonly VerdictName[];
}

type Script = (cluster: CassandraCluster, workload: Workload) => Promise<void>;

export function cassandra(release: Release): System {
  const scenario = (name: string, script: Script, expectations: Expectation[]): Scenario => ({
    name,
    run: async (folder) => {
      await capture(folder, release, script);
      return `${release.version}, Paxos ${release.paxos}: ${await verify(folder, expectations)}`;
    },
  });
  return {
    install: () => installCassandra(release.version),
    scenarios: [
      scenario('healthy', contention, [
        { files: [HISTORY], allowed: ['conforms'] },
        { files: TRACE_LOGS, allowed: ['conforms'] },
        { files: [EXPORT], allowed: ['conforms'] },
        // cqlsh prints a trace without waiting for the rows of slow replicas.
        { files: [SHELL_OUTPUT], allowed: ['conforms', 'inconclusive'] },
      ]),
      scenario('lost-write', lostWrite, [
        { files: [HISTORY], allowed: ['unsafe'] },
        { files: TRACE_LOGS, allowed: ['unsafe'] },
        // An untraced write could explain the trace rows, so they need not prove the fault.
        { files: [EXPORT], allowed: ['unsafe', 'inconclusive'] },
      ]),
    ],
  };
}

async function contention(cluster: CassandraCluster, workload: Workload): Promise<void> {
  const output = await cluster.cqlsh(...shellSession(SHELL_ACCOUNT));
  writeFileSync(join(cluster.folder, SHELL_OUTPUT), output);
  await Promise.all([
    workload.contend(cluster.client(1), ACCOUNT, 'prepared'),
    workload.contend(cluster.client(2), ACCOUNT, 'batch'),
    workload.contend(cluster.client(3), LIMIT, 'prepared'),
  ]);
}

/**
 * Nodes 1 and 2 acknowledge a write while node 3 is down. An operator then restores node 2 from an
 * older disk image, and nodes 2 and 3 form a quorum that has never seen the write.
 */
async function lostWrite(cluster: CassandraCluster, workload: Workload): Promise<void> {
  await workload.compareAndSet(cluster.client(1), ACCOUNT, 'batch', 0);
  await workload.compareAndSet(cluster.client(3), LIMIT, 'prepared', 0);
  await cluster.stop(3);
  const oldAmount = await workload.read(cluster.client(1), ACCOUNT);
  cluster.takeDiskImage(2);
  const isAcknowledged = await workload.compareAndSet(
    cluster.client(1),
    ACCOUNT,
    'prepared',
    oldAmount,
  );
  await cluster.stop(1, 2);
  cluster.restoreDiskImage(2);
  await cluster.restart(2, 3);
  const isLost = await workload.compareAndSet(cluster.client(2), ACCOUNT, 'batch', oldAmount);
  if (!isAcknowledged || !isLost)
    throw new SystemUnavailable('the client did not observe the loss of an acknowledged write');
  // Only node 1 still has the trace rows of the lost write.
  await cluster.restart(1);
}

/** Runs the script on a new cluster, and leaves the history, export and log files in the folder. */
async function capture(folder: string, release: Release, script: Script): Promise<void> {
  const cluster = await CassandraCluster.create(folder, release);
  const workload = new Workload();
  try {
    await cluster.bootstrap(SCHEMA);
    for (const register of [ACCOUNT, LIMIT]) await workload.create(cluster.client(1), register);
    await script(cluster, workload);
    await cluster.exportTraceRows(EXPORT);
    writeFileSync(join(folder, HISTORY), workload.history);
  } finally {
    await cluster.disconnect();
    await killAll();
  }
}

/** Checks each kind of file, and reports all wrong verdicts together. */
async function verify(folder: string, expectations: readonly Expectation[]): Promise<string> {
  const results: string[] = [];
  const failures: string[] = [];
  for (const { files, allowed } of expectations) {
    const result = await check(folder, ...files);
    const verdict = allowed.find((name) => hasVerdict(result, name));
    if (verdict === undefined)
      failures.push(`expected ${allowed.join(' or ')}, but ${result.report}`);
    else results.push(`${files.join(' ')} ${verdict}`);
  }
  assert.ok(failures.length === 0, failures.join('\n'));
  return results.join(', ');
}

/** The fault affects one register, so the traces of the others must not show a violation. */
function hasVerdict({ status, verdicts }: CheckResult, name: VerdictName): boolean {
  const count = (wanted: string): number =>
    verdicts.filter(({ verdict }) => verdict === wanted).length;
  const violationCount = count('unsafe') + count('deviates');
  return (
    status === EXIT_CODES[name] && count(name) > 0 && violationCount === (name === 'unsafe' ? 1 : 0)
  );
}
