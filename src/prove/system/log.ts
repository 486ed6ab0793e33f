/**
 * Multi-Paxos as seen from one slot. It is single-decree Paxos, except that a vote in another slot
 * raises the shared promise. A property that holds in one slot, whatever happens in the other
 * slots, holds for any number of slots.
 */

import { and, equal, NONE, not } from '../formula/formula.js';
import type { QuorumRule } from './invariant.js';
import { type StepCase, a, b, systemOf } from './parts.js';
import { barred, promisesBallot } from './relations.js';
import type { System } from './system.js';

const votesElsewhere: StepCase = {
  label: 'votes in another slot',
  parameters: [b],
  condition: and(not(equal(b, NONE)), not(barred(a, b))),
  updates: promisesBallot(a, b),
  announcedVote: null,
};

export const logSystem = (rule: QuorumRule): System => ({
  ...systemOf('reference', { internalStepCases: [votesElsewhere] }, rule),
  profile: 'multi',
});
