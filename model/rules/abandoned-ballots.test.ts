import { describe, expect, it } from 'vitest';
import { explore } from '../../src/engine/paxos/engine.js';
import { promisesForBallot } from '../leader.js';
import type { StateInvariant } from '../properties/properties.js';
import { lostUpdate, observedBallots } from '../properties/register.js';
import { register, registerLeader } from '../register.js';
import type { Ballot } from '../types.js';
import { keepsObservedUpdates } from './abandoned-ballots.js';

/** NoLostUpdate for the ballots that answer a client, which are all but the abandoned ones. */
const noObservedUpdateLost = (abandoned: readonly Ballot[]): StateInvariant => ({
  name: 'NoObservedUpdateLost',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'b and c are chosen and not abandoned, and b < c => c descends from b',
  sentence: 'No update that a client has observed is lost.',
  source: 'NoLostUpdate',
  holds: (protocol, cluster) => {
    const answered = observedBallots(protocol, cluster).filter(
      (ballot) => !abandoned.includes(ballot),
    );
    return lostUpdate(cluster.accepts, answered, answered) === null;
  },
  because: () => 'an observed update is lost',
});

/**
 * Explores 3 acceptors and 3 ballots, where the `later` ballots use the promises for `earlier`.
 * Each such leader can overwrite a chosen update; the result says whether a client can notice.
 */
function losesObservedUpdate(
  earlier: Ballot,
  later: readonly Ballot[],
  abandoned: readonly Ballot[],
): boolean {
  const protocol = register(3, 3, {
    leader: {
      ...registerLeader,
      hears: (history, ballot) =>
        promisesForBallot(history, later.includes(ballot) ? earlier : ballot),
    },
  });
  const property = noObservedUpdateLost(abandoned);
  const { properties, complete } = explore(protocol, {
    properties: [property],
    until: [property.name],
  });
  const isViolated = (name: string): boolean =>
    properties.some((result) => result.name === name && result.run !== undefined);
  expect(isViolated('NoLostUpdate')).toBe(true);
  expect(complete || isViolated(property.name)).toBe(true);
  return isViolated(property.name);
}

describe("a register's leader that keeps its promises for a later ballot", () => {
  it.each([
    [1, 2, true],
    [2, 3, true],
    [1, 3, true],
    [1, 2, false],
    [2, 3, false],
  ])(
    'loses an observed update exactly if the rule says so: ballots %i and %i, abandoned: %s',
    { tags: 'long' },
    (earlier, later, isAbandoned) => {
      const isSafe = keepsObservedUpdates({ isAbandoned, hasBallotBetween: later > earlier + 1 });
      expect(losesObservedUpdate(earlier, [later], isAbandoned ? [earlier] : [])).toBe(!isSafe);
    },
  );

  it(
    'may abandon several ballots in a row, but must abandon each of them',
    { tags: 'long' },
    () => {
      expect(losesObservedUpdate(1, [2, 3], [1, 2])).toBe(false);
      expect(losesObservedUpdate(1, [2, 3], [1])).toBe(true);
    },
  );
});
