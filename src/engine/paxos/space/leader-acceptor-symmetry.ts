/**
 * Detects leaders that distinguish acceptors although their quorums are symmetric, such as a leader
 * that trusts the acceptor on its own host. The engine assumes acceptor symmetry whenever the
 * quorums are symmetric. So whenever it asks a custom leader whether a value may be proposed, it
 * repeats the question for every permutation of the acceptors.
 */

import { allows } from '../../../../model/guard.js';
import { modelProfileOf } from '../../../../model/profiles.js';
import { registerLeader } from '../../../../model/register.js';
import { inSlot } from '../../../../model/slots.js';
import type { Synod } from '../../../../model/synod.js';
import type { ObservedProtocol, GuardQuery } from './leader-table.js';
import { VALUE_SYMMETRIC_LEADERS, renamePromises } from './leader-value-symmetry.js';
import { conjunctsOf } from './partial-guard.js';
import { valuePermutations } from './symmetry.js';

/**
 * The conjuncts of leader guards that are known to treat all acceptors alike.
 * leader-acceptor-symmetry.slow.test.ts verifies this.
 */
const SYMMETRIC_CONJUNCTS = new Set(
  [...VALUE_SYMMETRIC_LEADERS, registerLeader].flatMap(conjunctsOf),
);

class AsymmetricLeaderError extends Error {}

/**
 * Runs `explore`, and runs it again without acceptor symmetry if the leader distinguishes
 * acceptors.
 */
export function exploreWithSymmetryCheck<T>(protocol: Synod, explore: (protocol: Synod) => T): T {
  const { leader, quorums } = protocol;
  if (
    !quorums.symmetric ||
    conjunctsOf(leader).every((conjunct) => SYMMETRIC_CONJUNCTS.has(conjunct))
  )
    return explore(protocol);
  try {
    return explore(withSymmetryCheck(protocol));
  } catch (error) {
    if (!(error instanceof AsymmetricLeaderError)) throw error;
    return explore({ ...protocol, quorums: { ...quorums, symmetric: false } });
  }
}

/**
 * Returns a protocol whose exploration throws if the leader's guard depends on which acceptor sent
 * which promise.
 */
export function withSymmetryCheck(protocol: Synod): ObservedProtocol {
  // Under symmetry reduction a state also represents all its value permutations, so the guard is
  // checked on those permutations too. The values of a register are ballots and cannot be permuted.
  const renamings = valuePermutations(protocol).slice(
    0,
    modelProfileOf(protocol).hasDerivedValues ? 1 : undefined,
  );
  const checkedQueries = new Set<string>();
  const onGuardQuery = (query: GuardQuery): void => {
    for (const permutation of renamings) {
      const promisesByAcceptor =
        permutation === renamings[0]
          ? query.heard
          : query.heard.map((promises) => renamePromises(promises, permutation));
      const proposedValues = query.proposed
        .map((value) => permutation[value]!)
        .sort((a, b) => a - b);
      const promiseKeys = promisesByAcceptor.map((promises) => JSON.stringify(promises));
      const key = JSON.stringify([
        query.ballot,
        query.opened,
        proposedValues,
        [...promiseKeys].sort(),
      ]);
      if (checkedQueries.has(key)) continue;
      checkedQueries.add(key);
      assertOrderIndependent(protocol, {
        ...query,
        proposed: proposedValues,
        heard: promiseKeys.map(
          (promiseKey) => promisesByAcceptor[promiseKeys.indexOf(promiseKey)]!,
        ),
      });
    }
  };
  return { ...protocol, onGuardQuery };
}

function assertOrderIndependent(
  protocol: Synod,
  { ballot, opened, proposed: proposedValues, quorums, heard: originalPromises }: GuardQuery,
): void {
  const values = Array.from({ length: protocol.values }, (_, value) => value);
  const allowedValuesFor = (promisesByAcceptor: GuardQuery['heard']): string =>
    values
      .map((value) =>
        allows(
          protocol.leader.mayAccept,
          inSlot(protocol, {
            ballot,
            value,
            opened,
            proposed: proposedValues,
            quorums,
            heard: promisesByAcceptor,
          }),
        ),
      )
      .join();
  const expected = allowedValuesFor(originalPromises);
  for (const promisesByAcceptor of distinctPermutations(originalPromises))
    if (allowedValuesFor(promisesByAcceptor) !== expected) throw new AsymmetricLeaderError();
}

/** Yields each distinct permutation of `items` once, even if there are duplicates. */
function* distinctPermutations<T>(
  items: readonly T[],
  prefix: readonly T[] = [],
): Generator<readonly T[]> {
  if (items.length === 0) yield prefix;
  for (let index = 0; index < items.length; index++)
    if (items.indexOf(items[index]!) === index)
      yield* distinctPermutations(
        items.filter((_, otherIndex) => otherIndex !== index),
        [...prefix, items[index]!],
      );
}
