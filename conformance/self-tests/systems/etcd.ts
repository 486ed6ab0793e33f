/**
 * Scenarios for a real etcd cluster, with the verdict that `paxcheck check m*.log` must give for
 * each. The healthy cluster logs JSON and the faulty one text.
 */

import assert from 'node:assert/strict';
import { checkOneTrace } from './check.js';
import { EtcdCluster, PACKAGES, PROGRAMS } from './etcd-cluster.js';
import { ensureInstalled } from './install.js';
import { type System, SystemUnavailable } from './system.js';

const MEMBERS = ['m1', 'm2', 'm3'];
const JSON_LOGS_AND_SNAPSHOTS = ['--logger=zap', '--log-outputs=stderr', '--snapshot-count=5'];
const LOG_FILES = MEMBERS.map((name) => `${name}.log`);

export const ETCD: System = {
  install: () => ensureInstalled(PROGRAMS, PACKAGES),
  scenarios: [
    {
      name: 'healthy',
      run: async (folder) =>
        leaderKills(await EtcdCluster.create(folder, MEMBERS, JSON_LOGS_AND_SNAPSHOTS)),
    },
    {
      name: 'lost-write',
      run: async (folder) => lostWrite(await EtcdCluster.create(folder, MEMBERS, [])),
    },
  ],
};

async function leaderKills(cluster: EtcdCluster): Promise<string> {
  await cluster.start(...MEMBERS);
  const keys = ['first', 'second', 'third'];
  for (const key of keys) {
    await cluster.put(key, 'acknowledged');
    const { name: leader } = await cluster.leader();
    await cluster.kill(leader);
    await cluster.leader();
    await cluster.put(`after-${key}`, 'acknowledged');
    await cluster.start(leader);
  }
  for (const key of keys) assert.equal(await cluster.get(key), 'acknowledged');
  await cluster.kill(...MEMBERS);

  const { status, verdict, report } = await checkOneTrace(cluster.folder, LOG_FILES);
  assert.deepEqual([verdict.verdict, status], ['conforms', 0], report);
  return `conforms after ${keys.length} leaders were killed`;
}

/**
 * Runs a scenario that loses a write: the leader and one follower commit it, that follower is
 * restored from an older copy of its data, and the two followers go on without the leader.
 */
async function lostWrite(cluster: EtcdCluster): Promise<string> {
  await cluster.start(...MEMBERS);
  await cluster.put('before', 'acknowledged');
  const { name: leader, term } = await cluster.leader();
  const [restored, absent] = MEMBERS.filter((name) => name !== leader) as [string, string];
  await cluster.kill(restored);
  const restore = cluster.backUp(restored);
  await cluster.start(restored);
  await cluster.kill(absent);
  await cluster.put('precious', 'acknowledged');
  assert.equal(await cluster.get('precious'), 'acknowledged');
  const writeIndex = (await cluster.leader()).commitIndex;
  // etcd stores a commit index only with later entries.
  await cluster.put('during', 'acknowledged');
  const { term: lastTerm, commitIndex: lastIndex } = await cluster.leader();
  if (lastTerm !== term) throw new SystemUnavailable('a busy machine caused an extra election');
  await cluster.kill(leader, restored);
  restore();
  await cluster.start(restored, absent);
  assert.equal(await cluster.get('before'), 'acknowledged');
  assert.equal(await cluster.get('precious'), undefined, 'the write should have been lost');
  await cluster.kill(restored, absent);
  await cluster.startWithoutQuorum(leader);
  await cluster.kill(leader);

  const { status, verdict, report } = await checkOneTrace(cluster.folder, LOG_FILES);
  assert.deepEqual([verdict.verdict, status], ['unsafe', 1], report);
  const lostLength = Number(/the (\d+) entries chosen/.exec(JSON.stringify(verdict.findings))?.[1]);
  assert.ok(
    writeIndex <= lostLength && lostLength <= lastIndex,
    `a finding should name the chosen entries that include the write at ${writeIndex}\n${report}`,
  );
  return `unsafe: a leader lacks entry ${writeIndex}, the write that the client lost`;
}
