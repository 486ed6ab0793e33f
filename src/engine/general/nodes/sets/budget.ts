/** Decides how much work the sets may do. All of it is lost if the ordinary search ends first. */

import { COSTS } from './work.js';

/** Sets may always do this share of the ordinary search's work. */
const FREE_SHARE = 0.1;
/** They may also do this share of the work that it would need for the states that they have reached. */
const EARNED_SHARE = 0.5;
/** Even then they do only this share of its work, because it may be about to find a violation. */
const MAX_SHARE = 0.25;
/** For their first few seconds, which suffice for most proofs, they may do a multiple of it instead. */
const HEAD_START = { work: 36_000_000, multiple: 8 };
/** Most violations are shallow, so that multiple is reached only after this much ordinary work. */
const RAMP_WORK = 4_500_000;

export interface Standing {
  readonly ordinaryWork: number;
  /** The sets have reached this many times the states of the ordinary search. */
  readonly lead: number;
  readonly callsOfSets: number;
  /** The share of its state limit that the ordinary search may have used by the sets' next turn. */
  readonly limitUsed: number;
}

/** The larger of the two applies. */
export interface Budget {
  readonly free: number;
  readonly earned: number;
}

export function budgetFor({ ordinaryWork, lead, callsOfSets, limitUsed }: Standing): Budget {
  // A handler's new input is a view that the ordinary search would have to learn too.
  const spared = Math.max(lead * ordinaryWork, callsOfSets * (COSTS.call + COSTS.view));
  // The state limit must not end the search before the sets have had their full multiple.
  const ramp = Math.min(1, Math.max(ordinaryWork / RAMP_WORK, limitUsed)) ** 2;
  const maxWork = limitUsed < 1 ? HEAD_START.work : Infinity;
  const headStart = Math.min(maxWork, HEAD_START.multiple * ramp * ordinaryWork);
  const ceiling = Math.max(headStart, MAX_SHARE * ordinaryWork);
  return { free: FREE_SHARE * ordinaryWork, earned: Math.min(ceiling, EARNED_SHARE * spared) };
}
