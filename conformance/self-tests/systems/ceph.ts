/**
 * Scenarios for a real Ceph cluster, with the verdict that `paxcheck check mon.*.log` must give for
 * each.
 */

import assert from 'node:assert/strict';
import { CephCluster, MONITORS, PACKAGES, PROGRAMS } from './ceph-cluster.js';
import { checkOneTrace } from './check.js';
import { ensureInstalled } from './install.js';
import type { System } from './system.js';

const LOG_FILES = MONITORS.map((name) => `mon.${name}.log`);

export const CEPH: System = {
  install: () => ensureInstalled(PROGRAMS, PACKAGES),
  scenarios: [
    { name: 'healthy', run: async (folder) => leaderChange(await CephCluster.create(folder)) },
    { name: 'lost-write', run: async (folder) => lostWrite(await CephCluster.create(folder)) },
  ],
};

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

  const { status, verdict, report } = await checkOneTrace(cluster.folder, LOG_FILES);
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
  const { status, verdict, report } = await checkOneTrace(cluster.folder, LOG_FILES);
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
