/** Runs of the test nodes in the cluster simulator, on three and five nodes. */

import { type NodeModule, LocalClusterConnection } from '../../../src/drive/adapter/module/node.js';
import { createDisksFor } from '../../../src/drive/adapter/module/setup.js';
import { ClusterHarness } from '../../../src/drive/cluster/harness/harness.js';
import { CLUSTER_DEFAULTS } from '../../../src/drive/cluster/options/options.js';
import { clusterTraceHeader } from '../../../src/drive/cluster/recording/trace-recorder.js';
import type { DrivenCluster } from '../../../src/drive/cluster/run/cluster.js';
import { openHosts } from '../../../src/drive/cluster/run/hosts.js';
import { numberRun } from '../../../src/drive/cluster/simulation/run-id.js';
import { simulateRun } from '../../../src/drive/cluster/simulation/simulator.js';
import { nodeIds } from '../../../src/schedule/schedule.js';
import type { Run, RunEvent, RunHeader } from './run.js';

const CLUSTER_SIZES = [3, 3, 5];

/** Returns one timed run of at most `actions` steps. A rule violation does not end the run. */
export async function simulateCluster(
  module: NodeModule,
  seed: number,
  actions: number,
): Promise<{ cluster: DrivenCluster; hosts: ClusterHarness['hosts'] }> {
  const hosts = await openHosts(
    nodeIds(Math.max(...CLUSTER_SIZES)),
    () => new LocalClusterConnection(module, 'a node'),
  );
  const harness = new ClusterHarness(hosts, createDisksFor(module), {
    ...CLUSTER_DEFAULTS,
    quietSteps: 0,
  });
  const bounds = { runs: 1, sizes: CLUSTER_SIZES, actions };
  const runNumber = numberRun({ kind: 'timed', index: seed });
  const { cluster } = await simulateRun(harness, bounds, runNumber, { stopsAt: () => false });
  return { cluster, hosts };
}

export async function clusterRun(module: NodeModule, seed: number, actions: number): Promise<Run> {
  const { cluster, hosts } = await simulateCluster(module, seed, actions);
  const header = {
    format: 'paxos-trace',
    version: '1.4',
    order: 'total',
    durable: 'before-send',
    ...clusterTraceHeader(hosts.hello, cluster.nodes, hosts.operationTypes.size > 0),
  };
  return { header: header as RunHeader, events: cluster.recorder.events as RunEvent[] };
}
