/**
 * Validity for a cluster in which a faulty node has introduced a value that no client requested. The
 * `Validity` invariant is too weak there, because a correct leader may adopt and propose that value.
 */

import { chosenValues } from '../learner.js';
import { messageHistoryOf } from '../synod.js';
import { type Value, PLAIN_NAMES } from '../types.js';
import type { StateInvariant } from './properties.js';

export const chosenWasRequested = (isRequested: (value: Value) => boolean): StateInvariant => ({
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
