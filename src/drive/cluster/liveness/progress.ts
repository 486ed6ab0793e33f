/** A new request completes once all faults have ended. */

import type { LivenessProperty } from './property.js';

export const PROGRESS: LivenessProperty = {
  name: 'liveness check',
  appliesTo: ({ down = [] }) => down.length === 0,
  stepsPerAction: 20,
  group: 'stuck',
  rank: 0,
  shrinking: { phaseShare: 0.05, maxSteps: 30_000 },
  problem: () => 'the cluster completes no request',
  stepsLabel: 'Ends in',
  advice: (isIdleFromStart) =>
    isIdleFromStart &&
    'A new cluster fell idle without any fault. If your nodes work outside this test, check ' +
      'that init resets all in-memory state: one process serves many runs.',
  untested: ({ hasChecks }) => !hasChecks && 'liveness',
};
