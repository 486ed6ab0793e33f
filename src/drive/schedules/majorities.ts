/**
 * Of registers: a write gets half-way, and then one majority and another answer their clients, each by itself. What the first was told the second must know,
 * and the writer must not write again. It takes more messages that are lost at the right places than random schedules have.
 */
import { membersOf, setsOfSize } from '../../../model/quorum.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Lab, Ran } from '../cluster/lab.js';

/** Pairs of majorities are many where nodes are. */
const MOST_NODES = 3;

/** A node that waits for others tries again so often. */
const PATIENCE = 3;

export async function* majoritiesInTurn(lab: Lab): AsyncGenerator<Ran> {
  const { nodes, hosts } = lab;
  if (!hosts.deeds.has('read') || !hosts.deeds.has('write') || nodes.length > MOST_NODES) return;
  const majorities = setsOfSize(nodes.length, Math.floor(nodes.length / 2) + 1).map((set) =>
    membersOf(set).map((node) => nodes[node]!),
  );
  for (let delivered = 1, isOver = false; !isOver; delivered++) {
    for (const first of majorities)
      for (const second of majorities)
        for (const does of ['read', 'write'] as const) {
          if (first === second) continue;
          const cluster = await lab.fresh();
          await cluster.apply({ do: 'propose', node: nodes[0]!, ...lab.request('write', cluster) });
          isOver = !(await cluster.deliver(delivered));
          await ask(lab, cluster, first, 'read');
          await ask(lab, cluster, second, does);
          await cluster.dropAll();
          yield lab.finish(cluster, nodes[0]!);
        }
  }
}

/** What is on its way is lost. These nodes are by themselves then, and one of them, not the writer, does this. */
async function ask(
  lab: Lab,
  cluster: Cluster,
  group: readonly string[],
  does: 'read' | 'write',
): Promise<void> {
  await cluster.dropAll();
  const node = group.find((one) => one !== lab.nodes[0]) ?? group[0]!;
  await cluster.apply({
    do: 'partition',
    groups: [group, lab.nodes.filter((one) => !group.includes(one))],
  });
  await cluster.apply({ do: 'propose', node, ...lab.request(does, cluster) });
  for (let left = PATIENCE; left > 0; left--) {
    await cluster.deliver(lab.options.actions);
    const timer = cluster.timers.find((one) => one.node === node);
    if (timer === undefined || cluster.isAnswered) return;
    await cluster.apply({ do: 'fire', node, timer: timer.timer });
  }
}
