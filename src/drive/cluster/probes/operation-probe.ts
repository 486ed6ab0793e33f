/** Lets a register refuse the operations that it lacks, so that a run alone is as in its search. */

import { isStore } from '../declarations/store.js';
import type { ClusterHarness } from '../harness/harness.js';

/** Throws DriverError. */
export async function offerOperations(harness: ClusterHarness): Promise<void> {
  const cluster = await harness.createCluster();
  cluster.recorder.stopChecking();
  const node = cluster.layout.clients[0]!;
  for (const does of Array.from(harness.hosts.operationTypes))
    await cluster.apply({ do: 'propose', node, ...harness.registerRequest(does, cluster) });
  // A store's report counts the operations that it has.
  if (!isStore(harness.hosts.hello))
    for (const reason of cluster.skipReasons) harness.statistics.skipReasons.add(reason);
}
