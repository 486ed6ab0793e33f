/**
 * Scripted schedules in which two values have one vote each and a third ballot adopts the older
 * one. Safety then depends on the third ballot's voters: one that forgets its promise, or keeps the
 * old ballot for its repeated vote, lets the other value be chosen. In other schedules these bugs
 * violate a rule without any safety impact.
 */
import type { Lab, Ran } from '../cluster/lab.js';
import type { Attempt } from './half-way.js';
import { begin, deliver, dropMatching, isPairQuorum, make, play } from './half-way.js';

export async function* contested(harness: Lab): AsyncGenerator<Ran> {
  const {
    nodes: [firstNode = '', secondNode = '', thirdNode = ''],
    options,
    hosts,
  } = harness;
  if (!isPairQuorum(harness)) return;
  const mayRestart = hosts.canCrash && options.crashes > 0;
  const allPlans = [
    ...contestedPlans(firstNode, secondNode, thirdNode),
    ...contestedPlans(firstNode, thirdNode, secondNode),
  ].filter((attempts) => mayRestart || attempts.every(({ restarts }) => restarts === undefined));
  for (const attempts of allPlans.slice(0, options.schedules))
    if (!options.isLate()) yield play(harness, attempts);
}

function contestedPlans(olderVoter: string, rival: string, neutralNode: string): Attempt[][] {
  const conflictingBallots: Attempt[] = [
    { pair: [olderVoter, rival], voters: [olderVoter] },
    { pair: [rival, neutralNode], voters: [rival] },
  ];
  const rivalRetry: Attempt = { pair: [rival, olderVoter], voters: [rival, olderVoter] };
  return (
    [
      [olderVoter, neutralNode],
      [neutralNode, olderVoter],
    ] as const
  ).flatMap((pair) => [
    [...conflictingBallots, { pair, voters: pair }, rivalRetry],
    [...conflictingBallots, { pair, voters: pair, restarts: olderVoter }, rivalRetry],
    // The rival's delayed proposal arrives after the restart.
    ...pair.map((restarts) => [...conflictingBallots, { pair, voters: [], restarts }]),
  ]);
}

/**
 * Yields one run in which the replies to a leader's prepare arrive only after a rival's value is
 * chosen and the leader has opened its next ballot.
 */
export async function* answeredLate(harness: Lab): AsyncGenerator<Ran> {
  const {
    nodes: [leader = '', voter = '', rival = ''],
    options,
  } = harness;
  if (!isPairQuorum(harness) || options.schedules === 0) return;
  const cluster = await harness.fresh();
  await begin(harness, cluster, leader);
  await deliver(cluster, ({ to }) => to !== rival);
  await make(harness, cluster, { pair: [rival, voter], voters: [rival, voter] });
  await dropMatching(cluster, ({ from }) => from === rival);
  await cluster.apply({ do: 'heal' });
  await begin(harness, cluster, leader);
  await cluster.deliver(options.actions);
  yield harness.finish(cluster, null);
}
