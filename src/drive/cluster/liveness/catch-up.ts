/** Every reachable replica of a log gets as far as the others. */

import { ReplicaPositions } from '../progress/replica-positions.js';
import type { LivenessProperty } from './property.js';

export const CATCH_UP: LivenessProperty = {
  name: 'catch-up check',
  appliesTo: ({ catchUp = false }, { profile, knowsMembers }) =>
    catchUp && profile.hasSlots && knowsMembers,
  watch({ witnesses }, cluster, nodes) {
    const positions = new ReplicaPositions(cluster, nodes);
    const { goal } = positions;
    return () => {
      const laggard = positions.findLaggard(goal, witnesses);
      return laggard && { laggard };
    };
  },
  needsMembers: true,
  stepsPerAction: 2,
  group: 'lag',
  rank: -2,
  shrinking: { phaseShare: 0.02, maxSteps: Infinity },
  problem: (laggard) => `replica ${laggard!.node} does not catch up`,
  stepsLabel: 'Repeats',
  advice: (_, terms) =>
    'Check how a replica gets the entries or the snapshot that it has missed, also if those ' +
    `are lost. If replicas need not catch up by design, ${terms.setCapability('catchUp', false)}.`,
  untested: ({ excusesReplicas, terms }) =>
    excusesReplicas !== undefined &&
    (excusesReplicas === 'declared'
      ? `whether replicas catch up (${terms.capability('catchUp')} is false)`
      : `whether replicas catch up (followers were not seen to learn decisions unasked; ${terms.enable('catchUp')} to require it)`),
};
