/** Scenarios for real sanlock daemons, with the verdict that `paxcheck check` must give for each. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { check } from './check.js';
import { ensureInstalled } from './install.js';
import { type Host, HOSTS, SanlockCluster } from './sanlock-cluster.js';
import type { System } from './system.js';

export const SANLOCK: System = {
  install: () =>
    ensureInstalled(['sanlock', 'unshare'], ['sanlock', 'util-linux']) ??
    (spawnSync('unshare', ['-m', 'true']).status === 0
      ? undefined
      : 'each sanlock daemon needs a mount namespace of its own, which "unshare -m" cannot create'),
  scenarios: [
    { name: 'healthy', run: healthy },
    { name: 'restored-while-held', run: restoredWhileHeld },
    { name: 're-created-while-held', run: recreatedWhileHeld },
  ],
};

/** sanlock's timestamps count seconds, so a shorter pause would not order two hosts' lines. */
const CLOCK_TICK_MS = 1100;

async function healthy(folder: string): Promise<string> {
  const cluster = await SanlockCluster.start(folder);
  await takeTurns(cluster, 1, 2, 3);
  await sleep(CLOCK_TICK_MS);
  await cluster.createLease();
  await takeTurns(cluster, 3, 1);
  for (const host of HOSTS) assert.ok(await cluster.acquire(host, 'shared'));
  for (const host of HOSTS) await cluster.release(host);
  await Promise.all(HOSTS.map((host) => compete(cluster, host)));
  assert.deepEqual(await cluster.currentHolders(), []);
  await expectVerdict(cluster, folder, 'conforms', 0);
  return 'conforms after a re-creation, shared holders and competing hosts';
}

async function restoredWhileHeld(folder: string): Promise<string> {
  const cluster = await SanlockCluster.start(folder);
  const backup = join(folder, 'backup');
  await takeTurns(cluster, 1, 2);
  await cluster.backUpLease(backup);
  await cluster.acquire(3);
  await cluster.restoreLease(backup);
  await cluster.acquire(1);
  assert.deepEqual(await cluster.currentHolders(), [1, 3]);
  await expectVerdict(cluster, folder, 'unsafe', 1);
  return 'unsafe after hosts 1 and 3 both told their clients that they held the lease';
}

async function recreatedWhileHeld(folder: string): Promise<string> {
  const cluster = await SanlockCluster.start(folder);
  await takeTurns(cluster, 1, 3);
  await cluster.acquire(2);
  await cluster.createLease();
  await cluster.acquire(3);
  assert.deepEqual(await cluster.currentHolders(), [2, 3]);
  // So far, the log files would look the same if host 2 had stopped.
  await expectVerdict(cluster, folder, 'inconclusive', 2);
  await cluster.release(2);
  await expectVerdict(cluster, folder, 'unsafe', 1);
  return 'unsafe after hosts 2 and 3 both told their clients that they held the lease';
}

async function takeTurns(cluster: SanlockCluster, ...hosts: Host[]): Promise<void> {
  for (const host of hosts) {
    assert.ok(await cluster.acquire(host), `host ${host} should get the free lease`);
    await cluster.release(host);
  }
}

async function compete(cluster: SanlockCluster, host: Host): Promise<void> {
  for (let attempt = 0; attempt < 5; attempt++)
    if (await cluster.acquire(host)) await cluster.release(host);
}

/** Checks the log files, and also the output of log_dump. */
async function expectVerdict(
  cluster: SanlockCluster,
  folder: string,
  expectedVerdict: string,
  expectedStatus: number,
): Promise<void> {
  await cluster.saveLogs();
  for (const source of ['host', 'dump']) {
    const files = HOSTS.map((host) => `${source}${host}.log`);
    const { status, verdicts, report } = await check(folder, ...files);
    const actual = [verdicts.map(({ verdict }) => verdict), status];
    assert.deepEqual(actual, [[expectedVerdict], expectedStatus], report);
  }
}
