import { describe, expect, it } from 'vitest';
import { choosableAt, obstaclesIn } from './choosable.js';
import { noneOtherChoosableAt } from '../properties/invariants.js';
import { chosenVotes } from '../learner.js';
import type { Cluster, Synod } from '../synod.js';
import { initialCluster, saidIn, successors, synod } from '../synod.js';
import { flexible } from '../quorum.js';
import { register } from '../register.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;

/** All states of a small cluster. */
function reachable(protocol: Synod): Cluster[] {
  const seen = new Map([[JSON.stringify(initialCluster(protocol)), initialCluster(protocol)]]);
  for (const cluster of seen.values())
    for (const { next } of successors(protocol, cluster)) seen.set(JSON.stringify(next), next);
  return [...seen.values()];
}

const votesOf = ({ ballots, values }: Synod) =>
  Array.from({ length: ballots * values }, (_, index) => ({
    ballot: Math.floor(index / values) + 1,
    value: index % values,
  }));

describe('choosableAt', () => {
  it('begins true, and ends where a quorum of phase 1 has gone past the ballot or voted otherwise (A=2 B=2 V=2)', () => {
    const protocol = synod(2, 2, 2, { quorums: flexible(2, 1, 2) });
    const states = reachable(protocol);
    let [open, closed] = [0, 0];
    for (const cluster of states) {
      const said = saidIn(protocol, cluster);
      for (const vote of votesOf(protocol)) {
        const isChoosable = choosableAt(said, vote);
        if (isChoosable) open++;
        else closed++;
        // Every quorum of phase 1 meets every one of phase 2.
        if (isChoosable)
          expect(noneOtherChoosableAt(said, vote.ballot, 1 - vote.value)).toBe(false);
        if (
          chosenVotes(said).some(
            ({ ballot, value }) => ballot === vote.ballot && value === vote.value,
          )
        )
          expect(isChoosable).toBe(true);
      }
    }
    expect(
      votesOf(protocol).every((vote) =>
        choosableAt(saidIn(protocol, initialCluster(protocol)), vote),
      ),
    ).toBe(true);
    expect([open > 0, closed > 0]).toEqual([true, true]);
  });

  it('never becomes true again (A=3 B=2 V=1)', () => {
    const protocol = synod(3, 2, 1);
    let fell = 0;
    for (const cluster of reachable(protocol)) {
      const before = saidIn(protocol, cluster);
      for (const { next } of successors(protocol, cluster)) {
        const after = saidIn(protocol, next);
        for (const vote of votesOf(protocol)) {
          if (!choosableAt(before, vote)) expect(choosableAt(after, vote)).toBe(false);
          else if (!choosableAt(after, vote)) fell++;
        }
      }
    }
    expect(fell).toBeGreaterThan(0);
  });
});

/** All states of the cluster, each with what is chosen in some state that can be reached from it. */
function futures(protocol: Synod) {
  const states = reachable(protocol);
  const placeOf = new Map(states.map((cluster, at) => [JSON.stringify(cluster), at]));
  const before = states.map((): number[] => []);
  states.forEach((cluster, at) =>
    successors(protocol, cluster).forEach(({ next }) =>
      before[placeOf.get(JSON.stringify(next))!]!.push(at),
    ),
  );
  const reached = states.map(() => new Set<string>());
  const spread = (from: number, vote: string): void => {
    for (const todo = [from]; todo.length > 0;) {
      const at = todo.pop()!;
      if (reached[at]!.has(vote)) continue;
      reached[at]!.add(vote);
      todo.push(...before[at]!);
    }
  };
  states.forEach((cluster, at) =>
    chosenVotes(saidIn(protocol, cluster)).forEach(({ ballot, value }) =>
      spread(at, `${ballot} ${value}`),
    ),
  );
  return states.map((cluster, at) => ({ said: saidIn(protocol, cluster), reached: reached[at]! }));
}

describe('obstaclesIn', () => {
  const quick: [string, Synod][] = [
    ['A=2 B=3 V=2', synod(2, 3, 2)],
    ['a register, A=2 B=3', register(2, 3)],
  ];
  const slow: [string, Synod][] = [
    ['A=3 B=2 V=2', synod(3, 2, 2)],
    ['A=3 B=2 V=2, quorums of 3 and 1', synod(3, 2, 2, { quorums: flexible(3, 3, 1) })],
    ['a register, A=3 B=2', register(3, 2)],
    ['a register, A=3 B=2, quorums of 3 and 1', register(3, 2, { quorums: flexible(3, 3, 1) })],
  ];
  it.each(SLOW ? [...quick, ...slow] : quick)(
    'sees no obstacle exactly where some run from here on chooses the value in the ballot (%s)',
    (_, protocol) => {
      const votes = votesOf(protocol);
      const nameOf = ({ ballot, value }: (typeof votes)[number]): string => `${ballot} ${value}`;
      const wrong: string[] = [];
      let tooMuch = 0;
      for (const { said, reached } of futures(protocol)) {
        const obstacleOf = obstaclesIn(said, protocol);
        for (const vote of votes)
          if ((obstacleOf(vote) === null) !== reached.has(nameOf(vote)))
            wrong.push(`${nameOf(vote)} after ${JSON.stringify(said.histories)}`);
        tooMuch += votes.filter(
          (vote) => choosableAt(said, vote) && obstacleOf(vote) !== null,
        ).length;
      }
      expect(wrong).toEqual([]);
      // The votes alone leave more open than there is.
      expect(tooMuch).toBeGreaterThan(0);
    },
  );
});
