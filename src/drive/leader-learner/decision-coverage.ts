/** Silence violates no safety rule, so a pass names the situations in which a learner never decided. */

import { type SimulatedEnvironment, rivalBallots } from './scenario/environment.js';
import type { Scenario } from './scenario/scenario.js';

export const SITUATIONS = {
  size: (acceptors: number) => `with ${acceptors} acceptors`,
  slot: (slot: number) => `in slot ${slot}`,
  restart: 'after a restart',
  laterBallot: 'in a later ballot',
};

/** Lists the situations that a decision in the last step covers. */
export function situationsOfDecision(
  scenario: Scenario,
  environment: SimulatedEnvironment,
): string[] {
  const steps = scenario.filter((step) => step.kind === 'input');
  const lastStep = steps.pop();
  const decisions = lastStep?.outcome.out ?? [];
  const slots = decisions.flatMap((decision) =>
    'slot' in decision ? SITUATIONS.slot(decision.slot) : [],
  );
  const situations = [SITUATIONS.size(environment.cluster.acceptors.length), ...slots];
  // A learner may just repeat what it decided before the restart, or in the first ballot.
  if (steps.some(({ outcome }) => outcome.out.length > 0)) return situations;
  if (steps.some(({ input }) => input.kind === 'restart')) situations.push(SITUATIONS.restart);
  const vote = lastStep?.receivedReplies.at(-1)?.replies[0];
  if (vote !== undefined && rivalBallots(environment).some((ballot) => ballot < vote.ballot))
    situations.push(SITUATIONS.laterBallot);
  return situations;
}
