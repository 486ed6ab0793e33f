/**
 * A leader whose next ballot only it has promised refuses that of a rival, while what it proposed before is still on its way: whoever takes a refusal
 * for a promise proposes a value of its own then, and both are chosen. It takes more messages that are late at the right places than random schedules have.
 */
import type { Cluster, InFlight } from '../cluster/cluster.js';
import type { Lab, Ran } from '../cluster/lab.js';
import { isPairQuorum } from './half-way.js';

/** One run, of nodes that try again by a timer. */
export async function* overtaken(lab: Lab): AsyncGenerator<Ran> {
  const {
    nodes: [leader = '', voter = '', rival = ''],
    options,
  } = lab;
  if (!isPairQuorum(lab) || options.schedules === 0) return;
  const cluster = await lab.fresh();
  const propose = (node: string): Promise<boolean> =>
    cluster.apply({ do: 'propose', node, ...lab.nextRequest(cluster) });
  await propose(leader);
  await untilAccept(cluster, leader, [leader, voter]);
  await deliver(cluster, [], [leader]);
  const proposed = new Set(cluster.inFlight);
  const timer = cluster.timers.find(({ node }) => node === leader);
  if (timer !== undefined && cluster.journal.split === undefined) {
    await cluster.apply({ do: 'fire', node: leader, timer: timer.timer });
    await deliver(cluster, proposed, [leader]);
    for (const { from, to, message } of cluster.inFlight.filter((one) => !proposed.has(one)))
      await cluster.apply({ do: 'drop', from, to, message });
    await propose(rival);
    await untilAccept(cluster, rival, [leader, rival], proposed);
    await cluster.deliver(options.actions);
  }
  yield lab.finish(cluster, null);
}

/** These hear each other until the node proposes, and at most as long as phase 1 takes. */
async function untilAccept(
  cluster: Cluster,
  node: string,
  group: readonly string[],
  late: Iterable<InFlight> = [],
): Promise<void> {
  const isProposed = (): boolean =>
    cluster.journal.events.some(({ kind, at }) => kind === 'accept' && at === node);
  for (let wave = 0; wave < 2 && !isProposed(); wave++) await deliver(cluster, late, group);
}

/** What is on its way among these now arrives, but for what is late. */
async function deliver(
  cluster: Cluster,
  late: Iterable<InFlight>,
  group: readonly string[],
): Promise<void> {
  const waiting = new Set(late);
  for (const { from, to, message } of cluster.inFlight.filter(
    (one) => !waiting.has(one) && group.includes(one.from) && group.includes(one.to),
  ))
    await cluster.apply({ do: 'deliver', from, to, message });
}
