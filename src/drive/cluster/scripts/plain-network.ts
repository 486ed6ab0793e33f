/** The network of a scripted or systematic run, which ends at a consensus violation. */

import { RandomChoices } from '../../../base/random-choices.js';
import type { ClusterHarness } from '../harness/harness.js';
import type { DrivenCluster } from '../run/cluster.js';
import { Network } from '../simulation/network.js';
import { type TimeFaults, NodeTime } from '../simulation/node-time.js';

export function createPlainNetwork(
  { options, traits }: ClusterHarness,
  cluster: DrivenCluster,
  faults?: TimeFaults,
  maxActions = Infinity,
): Network {
  const network = new Network(
    cluster,
    new RandomChoices(options.seed, 0),
    new NodeTime(cluster, traits.timers, faults),
    () => cluster.recorder.shouldStop('consensus') || cluster.performedActions.length >= maxActions,
  );
  network.maxSteps = Infinity;
  return network;
}
