/** What the replicas of a replicated log execute. The model itself ends where a value is chosen. */

import { chosenVotes, distinct } from '../../../model/learner.js';
import { slotOf, slotsOf } from '../../../model/slots.js';
import { messageHistoryOf } from '../../../model/synod.js';
import type { Value } from '../../../model/types.js';
import { isNoop } from '../run/config.js';
import type { Playback } from './playback.js';

/** In the lesson about retries, every command pays this amount from an account. */
export const PAYMENT = 10;
export const OPENING_BALANCE = 100;

/** Returns the chosen values of each slot, in the order of their ballots. */
export function chosenLogAt({ protocol, clusterAt }: Playback, cursor: number): Value[][] {
  const votes = [...chosenVotes(messageHistoryOf(protocol, clusterAt(cursor)))];
  const values = distinct(votes.sort((a, b) => a.ballot - b.ballot).map(({ value }) => value));
  return slotsOf(protocol).map((slot) =>
    values.filter((value) => slotOf(protocol, value) === slot),
  );
}

/** A replica executes its log up to the first gap. */
export function executedOf(log: readonly (Value | undefined)[]): Value[] {
  const gap = log.indexOf(undefined);
  return log.slice(0, gap < 0 ? undefined : gap) as Value[];
}

export const paymentsIn = (executed: readonly Value[]): Value[] =>
  executed.filter((value) => !isNoop(value));

/** Returns the step in which a replica without a duplicate table pays again, or Infinity. */
export function doublePaymentStepOf(playback: Playback): number {
  const hasPaidTwice = (cursor: number): boolean =>
    paymentsIn(executedOf(chosenLogAt(playback, cursor).map(([first]) => first))).length > 1;
  return playback.rows.findIndex((_, index) => hasPaidTwice(index + 1)) + 1 || Infinity;
}

/** Marks the second payment. No Paxos rule is violated, so the model does not find it. */
export function withDoublePayment(playback: Playback): Playback {
  const step = doublePaymentStepOf(playback);
  const fault = { laneIndex: null, text: 'replica r1 executes the same payment again' };
  const rows = playback.rows.map((row, index) =>
    index + 1 === step
      ? { ...row, isCause: true, fault, harm: 'The client pays twice at r1' }
      : row,
  );
  return { ...playback, rows };
}
