import { describe, expect, it } from 'vitest';
import { chosenVotes } from '../learner.js';
import { REGISTER_MUTANTS, registerWith } from '../mutants/register-mutants.js';
import { toldBallots } from '../properties/register.js';
import { flexible, majorities } from '../quorum.js';
import { lineOf } from '../register.js';
import type { Cluster, Synod } from '../synod.js';
import { initialCluster, saidIn, successors } from '../synod.js';
import type { Ballot } from '../words.js';
import { obstaclesIn } from './choosable.js';
import { losableBy } from './losable.js';

/** Its learner tells clients of votes that were reported, though nobody chose them. Everybody else keeps the rules. */
const READS = REGISTER_MUTANTS.find(({ id }) => id === 'C2')!;

/** The updates in what is chosen in a ballot, in this state or later. */
interface Line {
  readonly ballot: Ballot;
  readonly origin: Ballot;
  readonly updates: readonly Ballot[];
}

/** All states, each with the lines that can still come to be chosen. */
function futures(
  protocol: Synod,
): { readonly cluster: Cluster; readonly lines: readonly Line[] }[] {
  const places = new Map([[JSON.stringify(initialCluster(protocol)), 0]]);
  const states = [
    { cluster: initialCluster(protocol), before: [] as number[], lines: new Map<string, Line>() },
  ];
  for (let at = 0; at < states.length; at++) {
    for (const { next } of successors(protocol, states[at]!.cluster)) {
      const key = JSON.stringify(next);
      if (!places.has(key))
        places.set(key, states.push({ cluster: next, before: [], lines: new Map() }) - 1);
      states[places.get(key)!]!.before.push(at);
    }
  }
  const spread = (from: number, line: Line): void => {
    const key = JSON.stringify(line);
    for (const todo = [from]; todo.length > 0;) {
      const state = states[todo.pop()!]!;
      if (state.lines.has(key)) continue;
      state.lines.set(key, line);
      todo.push(...state.before);
    }
  };
  states.forEach(({ cluster }, at) =>
    chosenVotes(saidIn(protocol, cluster)).forEach(({ ballot, value }) =>
      spread(at, { ballot, origin: value, updates: lineOf(cluster.accepts, ballot) }),
    ),
  );
  return states.map(({ cluster, lines }) => ({ cluster, lines: [...lines.values()] }));
}

describe('losableBy', () => {
  const clusters: readonly [string, Synod][] = [
    ['A=3 B=2', registerWith(READS, 3, 2, { quorums: majorities(3), values: 2 })],
    [
      'A=2 B=3, quorums of 1 and 2',
      registerWith(READS, 2, 3, { quorums: flexible(2, 1, 2), values: 3 }),
    ],
  ];
  it.each(clusters.slice(0, process.env.PAXCHECK_SLOW ? 2 : 1))(
    'names an update exactly where some run from here on, in which everybody keeps the rules, chooses the value and loses it (%s)',
    (_, protocol) => {
      const wrong: string[] = [];
      let losable = 0;
      for (const { cluster, lines } of futures(protocol)) {
        const told = toldBallots(protocol, cluster);
        const obstacleOf = obstaclesIn(saidIn(protocol, cluster), protocol);
        for (let ballot = 1; ballot <= protocol.ballots; ballot++) {
          for (let origin = 0; origin < ballot; origin++) {
            if (obstacleOf({ ballot, value: origin }) !== null) continue;
            const own = lines.filter((line) => line.ballot === ballot && line.origin === origin);
            const lost = told.filter((update) =>
              update < ballot
                ? own.some(({ updates }) => !updates.includes(update))
                : update > ballot && !lineOf(cluster.accepts, update).includes(ballot),
            );
            const found = losableBy(obstacleOf, told, { ballot, value: origin });
            losable += lost.length;
            const isRight =
              lost.length === 0
                ? found === undefined
                : found !== undefined && (lost.includes(found) || found === ballot);
            if (!isRight)
              wrong.push(
                `${ballot} ${origin}: ${found} for ${lost.join()} in ${JSON.stringify(cluster)}`,
              );
          }
        }
      }
      expect(wrong.slice(0, 3)).toEqual([]);
      expect(losable).toBeGreaterThan(0);
    },
  );
});
