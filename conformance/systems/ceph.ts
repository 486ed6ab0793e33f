/**
 * Scenarios for a real Ceph cluster, with the verdict that `paxcheck check mon.*.log` must give for
 * each.
 */
import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import type { CephCluster } from './ceph-cluster.js';
import { MONITORS } from './ceph-cluster.js';
import { run } from './processes.js';

export interface Scenario {
  readonly name: string;
  /** Throws if the test fails. Returns a description of what was confirmed. */
  readonly run: (cluster: CephCluster) => Promise<string>;
}

export const SCENARIOS: readonly Scenario[] = [
  { name: 'healthy', run: leaderChange },
  { name: 'lost-write', run: lostWrite },
];

async function leaderChange(cluster: CephCluster): Promise<string> {
  await cluster.start(...MONITORS);
  await write(cluster, 'before');
  const firstLeader = await cluster.leader();
  await cluster.stop(firstLeader);
  const secondLeader = await cluster.leader();
  await write(cluster, 'during');
  await cluster.start(firstLeader);
  await write(cluster, 'after');
  assert.equal(await cluster.get('during-1'), 'during');
  await cluster.stop(...MONITORS);

  const { status, verdict, report } = await check(cluster);
  assert.deepEqual([verdict.verdict, status], ['conforms', 0], report);
  return `conforms after the leader changed from mon.${firstLeader} to mon.${secondLeader} and back`;
}

/**
 * Runs a scenario that loses a write: an operator recovers the cluster from the one monitor that
 * missed the acknowledged write.
 */
async function lostWrite(cluster: CephCluster): Promise<string> {
  await cluster.start(...MONITORS);
  await write(cluster, 'before');
  await cluster.stop('a');
  await cluster.leader();
  await cluster.put('precious', 'acknowledged');
  assert.equal(await cluster.get('precious'), 'acknowledged');
  await write(cluster, 'during');
  await cluster.stop('b', 'c');
  await cluster.makeSoleMember('a');
  await cluster.start('a');
  assert.equal(await cluster.get('precious'), undefined, 'the write should have been lost');
  await write(cluster, 'afterwards');
  await cluster.stop('a');

  const slot = await firstDisagreement(cluster);
  const { status, verdict, report } = await check(cluster);
  assert.deepEqual([verdict.verdict, status], ['unsafe', 1], report);
  const slots = verdict.findings.flatMap((finding) => finding.slot ?? []);
  assert.equal(Math.min(...slots), slot, `the stores first differ in slot ${slot}\n${report}`);
  return `unsafe in slot ${slot}, where the monitors' stores first differ`;
}

async function write(cluster: CephCluster, value: string): Promise<void> {
  for (const number of [1, 2, 3]) await cluster.put(`${value}-${number}`, value);
}

/**
 * Returns the lowest slot in which mon.a and mon.b store different values. It reads their stores,
 * not their log files.
 */
async function firstDisagreement(cluster: CephCluster): Promise<number> {
  const [checksumsOfA, checksumsOfB] = [await cluster.checksums('a'), await cluster.checksums('b')];
  const slots = [...checksumsOfA.keys()].filter(
    (slot) => checksumsOfB.has(slot) && checksumsOfA.get(slot) !== checksumsOfB.get(slot),
  );
  assert.ok(slots.length > 0, 'the stores of mon.a and mon.b should differ');
  return Math.min(...slots);
}

interface Verdict {
  readonly verdict?: string;
  readonly findings: readonly { readonly slot?: number }[];
}

const PAXCHECK = [
  '--import',
  new URL('../../src/cli/loader/register.mjs', import.meta.url).href,
  fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url)),
];

async function check({
  folder,
}: CephCluster): Promise<{ status: number | null; verdict: Verdict; report: string }> {
  const logs = MONITORS.map((name) => `mon.${name}.log`);
  const args = [...PAXCHECK, 'check', '--json', ...logs];
  const { status, stdout, stderr } = await run(process.execPath, args, { cwd: folder });
  const report = `paxcheck exited with ${status}:\n${stdout.slice(0, 4000)}\n${stderr}`;
  const lines = stdout.trim().split('\n');
  assert.equal(lines.length, 2, `expected one verdict and a summary\n${report}`);
  return { status, verdict: JSON.parse(lines[0]!) as Verdict, report };
}
