/**
 * The reports that are enough on their own for a leader to propose a value: a value that is already
 * chosen, and a vote in the ballot just before the promised one.
 */

import type { Guard } from '../guard.js';
import { type Leader, type ProposalContext, exceptWhen } from '../leader.js';
import type { Ballot, PromiseMessage, Value } from '../types.js';

/** Part of rule S2 of spec/synod.md: a promise may report a chosen value instead of a vote. */
export const reportedValueIsChosen: Guard<{
  readonly value: Value;
  readonly chosen: readonly Value[];
}> = {
  'reported-value-is-chosen': {
    formula: 'a value that is reported as chosen is chosen',
    holds: ({ value, chosen }) => chosen.includes(value),
    numbers: ({ value, chosen }, names) =>
      `${names.value(value)} is reported as chosen; chosen so far: ` +
      (chosen.map(names.value).join(', ') || 'nothing'),
  },
};

/**
 * Returns the promise that reports a chosen value, however an implementation writes it. Under the
 * promised ballot, the value outranks every vote that the promise would otherwise report.
 */
export const promiseOfChosen = (ballot: Ballot, value: Value): PromiseMessage => ({
  kind: 'promise',
  ballot,
  vote: { ballot, value },
});

/**
 * Returns true if the promise alone shows that its reported value is safe in its ballot. The leader
 * of the vote's ballot has ruled out other values in all lower ballots, and a classic ballot has
 * only one value. `isNextBallot` is true if no ballot can exist between the vote and the promise.
 */
export const isConclusive = ({ ballot, vote }: PromiseMessage, isNextBallot: boolean): boolean =>
  vote !== null && (isNextBallot || vote.ballot >= ballot);

type PromiseTest = (promise: PromiseMessage) => boolean;

/** Returns true if the leader has a promise that reports its value and passes the test. */
export const hasReport = ({ heard, value }: ProposalContext, passes: PromiseTest): boolean =>
  heard.some((promises) =>
    promises.some((promise) => promise.vote?.value === value && passes(promise)),
  );

/** Returns a leader that may also propose the value of any one promise that `endsPhase1`. */
export const endingPhase1Early = (leader: Leader, endsPhase1: PromiseTest): Leader =>
  exceptWhen(leader, ['accept-has-quorum', 'accept-takes-highest-vote'], (context) =>
    hasReport(context, endsPhase1),
  );
