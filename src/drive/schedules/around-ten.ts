/**
 * Votes in a ballot of one digit and in one of two: whoever compares ballots as text takes the lower for the higher. Other schedules have too few
 * ballots for that.
 */
import type { Cluster } from '../cluster/cluster.js';
import type { Lab, Ran } from '../cluster/lab.js';
import { begin, isPairQuorum, make } from './half-way.js';

/** Unless nodes tell their ballots: so many lead from the second to one of two digits, where each is one more than the last. */
const STEPS = 9;

/** Two runs, of nodes that try again by a timer; in the second a node reads its votes from its disk. */
export async function* aroundTen(lab: Lab): AsyncGenerator<Ran> {
  const {
    nodes: [first = '', second = '', third = ''],
    options,
    hosts,
  } = lab;
  if (!isPairQuorum(lab) || options.schedules === 0) return;
  let cluster = await lab.fresh();
  // As text, 1 comes before 10, too: so the first vote is in a later ballot.
  await unheard(lab, cluster, first, 1);
  await make(lab, cluster, { pair: [first, second], voters: [first] });
  await unheard(lab, cluster, second, STEPS);
  await make(lab, cluster, { pair: [second, third], voters: [second] });
  await make(lab, cluster, { pair: [second, first], voters: [second, first] });
  yield lab.finish(cluster, null);
  if (!hosts.canCrash || options.crashes === 0 || options.isLate()) return;
  cluster = await lab.fresh();
  await unheard(lab, cluster, first, 1);
  await make(lab, cluster, { pair: [first, second], voters: [first] });
  await unheard(lab, cluster, second, STEPS);
  // The first has not promised, so that its vote is for another value.
  await make(lab, cluster, { pair: [second, third], voters: [second, first], restarts: first });
  await make(lab, cluster, { pair: [third, first], voters: [third, first] });
  yield lab.finish(cluster, null);
}

/** Opens ballots of which nobody else hears, up to one of two digits. */
async function unheard(lab: Lab, cluster: Cluster, leader: string, most: number): Promise<void> {
  await cluster.apply({
    do: 'partition',
    groups: [[leader], lab.nodes.filter((node) => node !== leader)],
  });
  const before = new Set(cluster.inFlight);
  for (let ballot = 0; ballot < most && !hasTwoDigits(cluster, leader); ballot++) {
    await begin(lab, cluster, leader);
    for (const { from, to, message } of cluster.inFlight.filter((one) => !before.has(one)))
      await cluster.apply({ do: to === leader ? 'deliver' : 'drop', from, to, message });
  }
}

function hasTwoDigits({ journal: { events } }: Cluster, leader: string): boolean {
  const latest = events.filter((event) => event.kind === 'prepare' && event.at === leader).at(-1);
  const ballot = latest?.kind === 'prepare' ? latest.ballot : 0;
  return Number(Array.isArray(ballot) ? ballot[0] : ballot) >= 10;
}
