/**
 * A log, seen from one of its slots (`model/log.ts`): all is as in one decision, but that votes in other slots raise the promise, for there is one
 * for all. What holds in one slot, whatever happens in the others, holds in all of them, however many there are.
 */
import { and, equal, NONE, not } from '../formula/formula.js';
import type { QuorumRule } from './invariant.js';
import type { StepCase } from './parts.js';
import { a, b, systemOf } from './parts.js';
import { barred, promisesBallot } from './relations.js';
import type { System } from './system.js';

const votesElsewhere: StepCase = {
  label: 'votes in another slot',
  with: [b],
  when: and(not(equal(b, NONE)), not(barred(a, b))),
  updates: promisesBallot(a, b),
  announces: null,
};

export const logSystem = (rule: QuorumRule): System => ({
  ...systemOf('reference', { acts: [votesElsewhere] }, rule),
  profile: 'multi',
});
