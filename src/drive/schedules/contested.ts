/**
 * Two values with a vote each, and a third ballot that takes over the older one. Now all depends on what its voters remember: whoever forgets the
 * promise, or the ballot of a vote for the same value again, lets the other value in. Elsewhere these mistakes break a rule, and cost nothing.
 */
import type { Lab, Ran } from '../cluster/lab.js';
import type { Attempt } from './half-way.js';
import { begin, deliver, isPairQuorum, make, play } from './half-way.js';

export async function* contested(lab: Lab): AsyncGenerator<Ran> {
  const {
    nodes: [first = '', second = '', third = ''],
    options,
    hosts,
  } = lab;
  if (!isPairQuorum(lab)) return;
  const mayRestart = hosts.canCrash && options.crashes > 0;
  const all = [...plans(first, second, third), ...plans(first, third, second)].filter(
    (attempts) => mayRestart || attempts.every(({ restarts }) => restarts === undefined),
  );
  for (const attempts of all.slice(0, options.schedules))
    if (!options.isLate()) yield play(lab, attempts);
}

function plans(older: string, rival: string, neutral: string): Attempt[][] {
  const votes: Attempt[] = [
    { pair: [older, rival], voters: [older] },
    { pair: [rival, neutral], voters: [rival] },
  ];
  const returns: Attempt = { pair: [rival, older], voters: [rival, older] };
  return (
    [
      [older, neutral],
      [neutral, older],
    ] as const
  ).flatMap((pair) => [
    [...votes, { pair, voters: pair }, returns],
    [...votes, { pair, voters: pair, restarts: older }, returns],
    // What the rival has proposed arrives after the restart.
    ...pair.map((restarts) => [...votes, { pair, voters: [], restarts }]),
  ]);
}

/** One run: the answers to a leader's prepare arrive only when a rival's value is chosen, and it has opened its next ballot. */
export async function* answeredLate(lab: Lab): AsyncGenerator<Ran> {
  const {
    nodes: [leader = '', voter = '', rival = ''],
    options,
  } = lab;
  if (!isPairQuorum(lab) || options.schedules === 0) return;
  const cluster = await lab.fresh();
  await begin(lab, cluster, leader);
  await deliver(cluster, ({ to }) => to !== rival);
  await make(lab, cluster, { pair: [rival, voter], voters: [rival, voter] });
  for (const { from, to, message } of cluster.inFlight.filter((one) => one.from === rival))
    await cluster.apply({ do: 'drop', from, to, message });
  await cluster.apply({ do: 'heal' });
  await begin(lab, cluster, leader);
  await cluster.deliver(options.actions);
  yield lab.finish(cluster, null);
}
