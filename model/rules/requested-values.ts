/** A correct leader invents no value: it proposes a client's value, or adopts a reported one. */

import type { Guard } from '../guard.js';
import { type ProposalContext, adoptionCases } from '../leader.js';
import { type Value, NO_BALLOT } from '../types.js';

/** `isAdopted` says which reported values the leader may take over. */
export const proposesRequestedValue = (
  isRequested: (value: Value) => boolean,
  isAdopted: (context: ProposalContext) => boolean,
): Guard<ProposalContext> => ({
  'value-was-requested': {
    formula: 'a client proposed v, or the leader adopts v from a promise',
    holds: (context) => isRequested(context.value) || isAdopted(context),
    numbers: ({ value }, names) => `no client proposed ${names.value(value)}`,
  },
});

/** Returns true if some promise reports the value, even as a vote in ballot 0. */
export const isReported = ({ heard, value }: ProposalContext): boolean =>
  heard.some((promises) => promises.some(({ vote }) => vote?.value === value));

/** Returns true if the value is the highest vote that some quorum reports. */
export const mustAdopt = (context: ProposalContext): boolean =>
  [...adoptionCases(context)].some(
    ({ highest, quiet, reporters }) =>
      highest !== NO_BALLOT &&
      context.quorums.phase1.some(
        (quorum) => (quorum & quiet) === quorum && (quorum & reporters) !== 0,
      ),
  );
