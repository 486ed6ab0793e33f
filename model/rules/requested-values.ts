/**
 * Validity for a cluster in which a faulty node has introduced a value that no client requested. The
 * `Validity` invariant is too weak there, because a correct leader may adopt and propose that value.
 */
import type { Guard } from '../guard.js';
import type { ProposalContext } from '../leader.js';
import { adoptionCases } from '../leader.js';
import { chosenValues } from '../learner.js';
import type { StateInvariant } from '../properties/properties.js';
import { messageHistoryOf } from '../synod.js';
import type { Value } from '../types.js';
import { NO_BALLOT, PLAIN_NAMES } from '../types.js';

type IsRequested = (value: Value) => boolean;

export const chosenWasRequested = (isRequested: IsRequested): StateInvariant => ({
  name: 'ChosenWasAskedFor',
  kind: 'state',
  formula: 'v in chosen => a client proposed v',
  sentence: 'Every chosen value was proposed by a client.',
  source: 'PMS 2.1',
  holds: (protocol, cluster) =>
    chosenValues(messageHistoryOf(protocol, cluster)).every(isRequested),
  because: (protocol, cluster, names = PLAIN_NAMES) =>
    `${chosenValues(messageHistoryOf(protocol, cluster))
      .filter((value) => !isRequested(value))
      .map(names.value)
      .join(' and ')} is chosen, but no client proposed it`,
});

/** A correct leader invents no value. `isAdopted` says which reported values it may take over. */
export const proposesRequestedValue = (
  isRequested: IsRequested,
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
