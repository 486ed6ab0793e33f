import { describe, expect, it } from 'vitest';
import { chosenVotes } from '../learner.js';
import { noneOtherChoosableAt } from '../properties/invariants.js';
import { flexible } from '../quorum.js';
import { register } from '../register.js';
import {
  type Cluster,
  type Synod,
  initialCluster,
  messageHistoryOf,
  successors,
  synod,
} from '../synod.js';
import { choosableAt, createObstacleFinder } from './choosable.js';

/** Returns all reachable states of a small cluster. */
function reachableStates(protocol: Synod): Cluster[] {
  const statesByJson = new Map([
    [JSON.stringify(initialCluster(protocol)), initialCluster(protocol)],
  ]);
  for (const cluster of statesByJson.values())
    for (const { next } of successors(protocol, cluster))
      statesByJson.set(JSON.stringify(next), next);
  return [...statesByJson.values()];
}

const votesOf = ({ ballots, values }: Synod) =>
  Array.from({ length: ballots * values }, (_, index) => ({
    ballot: Math.floor(index / values) + 1,
    value: index % values,
  }));

describe('choosableAt', () => {
  it(
    'holds initially and for chosen values, and never where ' +
      'NoneOtherChoosableAt excludes the value (A=2 B=2 V=2)',
    () => {
      const protocol = synod(2, 2, 2, { quorums: flexible(2, 1, 2) });
      const states = reachableStates(protocol);
      let [choosableCount, unchoosableCount] = [0, 0];
      for (const cluster of states) {
        const messages = messageHistoryOf(protocol, cluster);
        for (const vote of votesOf(protocol)) {
          const isChoosable = choosableAt(messages, vote);
          if (isChoosable) choosableCount++;
          else unchoosableCount++;
          // If a value is choosable in a ballot, NoneOtherChoosableAt must be false for the other
          // value, because every phase 1 quorum intersects every phase 2 quorum.
          if (isChoosable)
            expect(noneOtherChoosableAt(messages, vote.ballot, 1 - vote.value)).toBe(false);
          if (
            chosenVotes(messages).some(
              ({ ballot, value }) => ballot === vote.ballot && value === vote.value,
            )
          )
            expect(isChoosable).toBe(true);
        }
      }
      expect(
        votesOf(protocol).every((vote) =>
          choosableAt(messageHistoryOf(protocol, initialCluster(protocol)), vote),
        ),
      ).toBe(true);
      expect([choosableCount > 0, unchoosableCount > 0]).toEqual([true, true]);
    },
  );

  it('never changes from false to true (A=3 B=2 V=1)', () => {
    const protocol = synod(3, 2, 1);
    let becameFalseCount = 0;
    for (const cluster of reachableStates(protocol)) {
      const messagesBefore = messageHistoryOf(protocol, cluster);
      for (const { next } of successors(protocol, cluster)) {
        const messagesAfter = messageHistoryOf(protocol, next);
        for (const vote of votesOf(protocol)) {
          if (!choosableAt(messagesBefore, vote))
            expect(choosableAt(messagesAfter, vote)).toBe(false);
          else if (!choosableAt(messagesAfter, vote)) becameFalseCount++;
        }
      }
    }
    expect(becameFalseCount).toBeGreaterThan(0);
  });
});

/** Returns every reachable state with the votes that are chosen in it or in some later state. */
function statesWithFutureChoices(protocol: Synod) {
  const states = reachableStates(protocol);
  const indexByState = new Map(states.map((cluster, index) => [JSON.stringify(cluster), index]));
  const predecessors = states.map((): number[] => []);
  states.forEach((cluster, index) =>
    successors(protocol, cluster).forEach(({ next }) =>
      predecessors[indexByState.get(JSON.stringify(next))!]!.push(index),
    ),
  );
  const futureChoicesByState = states.map(() => new Set<string>());
  const propagateBackwards = (startIndex: number, vote: string): void => {
    for (const pendingIndices = [startIndex]; pendingIndices.length > 0;) {
      const index = pendingIndices.pop()!;
      if (futureChoicesByState[index]!.has(vote)) continue;
      futureChoicesByState[index]!.add(vote);
      pendingIndices.push(...predecessors[index]!);
    }
  };
  states.forEach((cluster, index) =>
    chosenVotes(messageHistoryOf(protocol, cluster)).forEach(({ ballot, value }) =>
      propagateBackwards(index, `${ballot} ${value}`),
    ),
  );
  return states.map((cluster, index) => ({
    said: messageHistoryOf(protocol, cluster),
    reached: futureChoicesByState[index]!,
  }));
}

describe('createObstacleFinder', () => {
  const fastCases: [string, Synod][] = [
    ['A=2 B=3 V=2', synod(2, 3, 2)],
    ['a register, A=2 B=3', register(2, 3)],
  ];
  const slowCases: [string, Synod][] = [
    ['A=3 B=2 V=2', synod(3, 2, 2)],
    ['A=3 B=2 V=2, quorums of 3 and 1', synod(3, 2, 2, { quorums: flexible(3, 3, 1) })],
    ['a register, A=3 B=2', register(3, 2)],
    ['a register, A=3 B=2, quorums of 3 and 1', register(3, 2, { quorums: flexible(3, 3, 1) })],
  ];
  it.each([...fastCases, ...slowCases])(
    'finds no obstacle exactly if some continuation chooses the value in the ballot (%s)',
    (_, protocol) => {
      const votes = votesOf(protocol);
      const nameOf = ({ ballot, value }: (typeof votes)[number]): string => `${ballot} ${value}`;
      const mismatches: string[] = [];
      let overApproximations = 0;
      for (const { said: messages, reached } of statesWithFutureChoices(protocol)) {
        const obstacleOf = createObstacleFinder(messages, protocol);
        for (const vote of votes)
          if ((obstacleOf(vote) === null) !== reached.has(nameOf(vote)))
            mismatches.push(`${nameOf(vote)} after ${JSON.stringify(messages.histories)}`);
        overApproximations += votes.filter(
          (vote) => choosableAt(messages, vote) && obstacleOf(vote) !== null,
        ).length;
      }
      expect(mismatches).toEqual([]);
      // `choosableAt` must over-approximate in some state. Otherwise this test could not
      // distinguish it from the exact `createObstacleFinder`.
      expect(overApproximations).toBeGreaterThan(0);
    },
  );
});
