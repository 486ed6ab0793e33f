import { describe, expect, it } from 'vitest';
import { chosenVotes } from '../learner.js';
import { REGISTER_MUTANTS, registerWith } from '../mutants/register-mutants.js';
import { observedBallots } from '../properties/register.js';
import { flexible, majorities } from '../quorum.js';
import { lineageOf } from '../register.js';
import {
  type Cluster,
  type Synod,
  initialCluster,
  messageHistoryOf,
  successors,
} from '../synod.js';
import type { Ballot } from '../types.js';
import { createObstacleFinder } from './choosable.js';
import { findLosableUpdate } from './lost-updates.js';

/**
 * Mutant C2, whose reads return reported votes that are not chosen. All other roles are correct.
 */
const UNSAFE_READ_MUTANT = REGISTER_MUTANTS.find(({ id }) => id === 'C2')!;

/**
 * A ballot in which a value is chosen, the ballot from which that value was derived, and the
 * updates that the value contains.
 */
interface Lineage {
  readonly ballot: Ballot;
  readonly origin: Ballot;
  readonly updates: readonly Ballot[];
}

/**
 * Returns every reachable state, each with the register values (`Lineage`) that are chosen in that
 * state or in some later state.
 */
function statesWithFutureLineages(
  protocol: Synod,
): { readonly cluster: Cluster; readonly lineages: readonly Lineage[] }[] {
  const indexByState = new Map([[JSON.stringify(initialCluster(protocol)), 0]]);
  const states = [
    {
      cluster: initialCluster(protocol),
      before: [] as number[],
      lineages: new Map<string, Lineage>(),
    },
  ];
  for (let index = 0; index < states.length; index++) {
    for (const { next } of successors(protocol, states[index]!.cluster)) {
      const key = JSON.stringify(next);
      if (!indexByState.has(key))
        indexByState.set(key, states.push({ cluster: next, before: [], lineages: new Map() }) - 1);
      states[indexByState.get(key)!]!.before.push(index);
    }
  }
  const propagateBackwards = (startIndex: number, lineage: Lineage): void => {
    const key = JSON.stringify(lineage);
    for (const pendingIndices = [startIndex]; pendingIndices.length > 0;) {
      const state = states[pendingIndices.pop()!]!;
      if (state.lineages.has(key)) continue;
      state.lineages.set(key, lineage);
      pendingIndices.push(...state.before);
    }
  };
  states.forEach(({ cluster }, index) =>
    chosenVotes(messageHistoryOf(protocol, cluster)).forEach(({ ballot, value }) =>
      propagateBackwards(index, {
        ballot,
        origin: value,
        updates: lineageOf(cluster.accepts, ballot),
      }),
    ),
  );
  return states.map(({ cluster, lineages }) => ({ cluster, lineages: [...lineages.values()] }));
}

describe('findLosableUpdate', () => {
  const clusters: readonly [string, Synod][] = [
    ['A=3 B=2', registerWith(UNSAFE_READ_MUTANT, 3, 2, { quorums: majorities(3), values: 2 })],
    [
      'A=2 B=3, quorums of 1 and 2',
      registerWith(UNSAFE_READ_MUTANT, 2, 3, { quorums: flexible(2, 1, 2), values: 3 }),
    ],
  ];
  it.each(clusters.slice(0, process.env.PAXCHECK_SLOW ? 2 : 1))(
    'returns an update exactly if some correct continuation chooses the value and loses an update (%s)',
    { tags: 'long' },
    (_, protocol) => {
      const mismatches: string[] = [];
      let losableCount = 0;
      for (const { cluster, lineages } of statesWithFutureLineages(protocol)) {
        const ballotsObserved = observedBallots(protocol, cluster);
        const obstacleOf = createObstacleFinder(messageHistoryOf(protocol, cluster), protocol);
        for (let ballot = 1; ballot <= protocol.ballots; ballot++) {
          for (let origin = 0; origin < ballot; origin++) {
            if (obstacleOf({ ballot, value: origin }) !== null) continue;
            const matchingLineages = lineages.filter(
              (lineage) => lineage.ballot === ballot && lineage.origin === origin,
            );
            const lostUpdates = ballotsObserved.filter((update) =>
              update < ballot
                ? matchingLineages.some(({ updates }) => !updates.includes(update))
                : update > ballot && !lineageOf(cluster.accepts, update).includes(ballot),
            );
            const reportedUpdate = findLosableUpdate(obstacleOf, ballotsObserved, {
              ballot,
              value: origin,
            });
            losableCount += lostUpdates.length;
            const isCorrect =
              lostUpdates.length === 0
                ? reportedUpdate === undefined
                : reportedUpdate !== undefined &&
                  (lostUpdates.includes(reportedUpdate) || reportedUpdate === ballot);
            if (!isCorrect)
              mismatches.push(
                `${ballot} ${origin}: ${reportedUpdate} for ${lostUpdates.join()} in ${JSON.stringify(cluster)}`,
              );
          }
        }
      }
      expect(mismatches.slice(0, 3)).toEqual([]);
      expect(losableCount).toBeGreaterThan(0);
    },
  );
});
