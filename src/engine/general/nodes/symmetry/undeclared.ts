/** Finds the groups that could be declared symmetric, by trying it on the first states. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { exchangesOf, type ClusterState } from '../../../../../model/nodes/exchanges.js';
import { clusterBehind } from '../../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../../model/protocol.js';
import { runToCompletion } from '../../../search-limits.js';
import { canonicalText } from '../../plain-data.js';
import { GeneralSearch } from '../../search.js';
import { SymmetricFrontier } from './symmetric-frontier.js';

const TRIAL_STATES = 5000;
const TRIAL_MS = 500;

function passesTrial<S, A>(protocol: Protocol<S, A>, cluster: Cluster): boolean {
  const initial = protocol.initial as ClusterState;
  const text = canonicalText(initial);
  if (exchangesOf(cluster).some((exchange) => canonicalText(exchange(initial)) !== text))
    return false;
  const endMs = performance.now() + TRIAL_MS;
  try {
    const search = new GeneralSearch(
      protocol,
      new SymmetricFrontier(protocol, cluster, {}, Infinity),
      {
        maxStates: TRIAL_STATES,
        interrupted: () => (performance.now() > endMs ? 'time' : null),
      },
    );
    runToCompletion(search.explore());
    return true;
  } catch {
    // A handler may also throw on a renamed state that no run reaches.
    return false;
  }
}

export function undeclaredSymmetriesOf<S, A>(protocol: Protocol<S, A>): string[] {
  const cluster = clusterBehind(protocol);
  if (cluster === undefined) return [];
  return cluster.groups.filter((group) => {
    const members = cluster.nodes.filter((node) => node.group === group);
    if (members.length < 2 || members[0]!.symmetric === true) return false;
    const nodes = cluster.nodes.map((node) => ({ ...node, symmetric: node.group === group }));
    return passesTrial(protocol, { ...cluster, nodes });
  });
}
