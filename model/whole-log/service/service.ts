/** The cluster of cluster.ts, extended with snapshots or with reads. */

import { withProvenSymmetry } from '../../properties/proven-symmetry.js';
import type { Protocol } from '../../protocol.js';
import { majorities } from '../../quorum.js';
import { swapWithNext } from '../../util/lists.js';
import { type WholeBounds, areLogsConsistent, chosenLogs, wholeCluster } from '../cluster.js';
import type { WholeServiceMutant } from './mutants.js';
import { reads } from './reads.js';
import { snapshots } from './snapshots.js';
import type { WholeServiceAction, WholeServiceState, WholeServiceStep } from './state.js';

const FEATURES = { snapshots, reads };
export type FeatureName = keyof typeof FEATURES;

export function wholeService(
  featureName: FeatureName,
  bounds: WholeBounds,
  parts?: WholeServiceMutant['parts'],
): Protocol<WholeServiceState, WholeServiceAction> {
  const quorums = majorities(bounds.acceptors);
  const base = wholeCluster(bounds);
  const feature = FEATURES[featureName]({ stamp: bounds.stamp, quorums }, parts);
  const clusterSteps = (state: WholeServiceState): WholeServiceStep[] =>
    base
      .next(state.cluster)
      .filter(({ next }) => next !== state.cluster)
      .map(({ action, next }) => ({
        action: { kind: 'cluster', step: action },
        next: { ...state, cluster: next },
      }));
  // service.slow.test.ts verifies the symmetry.
  return withProvenSymmetry<WholeServiceState, WholeServiceAction>({
    initial: {
      cluster: base.initial,
      acceptors: base.initial.acceptors.map(() => ({ compacted: 0, hasConfirmed: false })),
      snapshots: [],
      seen: 0,
      read: null,
    },
    next: (state) => [...clusterSteps(state), ...feature.steps(state)],
    properties: [
      {
        name: 'Agreement',
        kind: 'state',
        holds: ({ cluster }) => areLogsConsistent(chosenLogs(cluster, quorums.phase2)),
      },
      ...feature.properties,
    ],
    exchanges: base.exchanges!.map((exchange, index) => (state: WholeServiceState) => ({
      ...state,
      cluster: exchange(state.cluster),
      acceptors: swapWithNext(state.acceptors, index),
    })),
  });
}
