/**
 * Nodes in two halves, and no message between them: whoever takes half of them for a quorum decides two values at once. Of an odd number one
 * half is smaller, so that three nodes show only who needs no other at all.
 */
import type { Lab, Ran } from '../cluster/lab.js';

/** Runs in which the first node of each half is asked for a value of its own, in either order. */
export async function* halves(lab: Lab): AsyncGenerator<Ran> {
  const { nodes, options } = lab;
  if (nodes.length < 2) return;
  const middle = Math.floor(nodes.length / 2);
  const groups = [nodes.slice(0, middle), nodes.slice(middle)];
  for (const asked of [groups, [...groups].reverse()]) {
    const cluster = await lab.fresh();
    await cluster.apply({ do: 'partition', groups });
    for (const [node] of asked) {
      await cluster.apply({ do: 'propose', node: node!, ...lab.nextRequest(cluster) });
      for (let left = options.actions; left > 0 && cluster.journal.split === undefined; left--) {
        const next = cluster.inFlight.find((message) => cluster.canArrive(message));
        if (next === undefined) break;
        await cluster.apply({ do: 'deliver', from: next.from, to: next.to, message: next.message });
      }
    }
    yield lab.finish(cluster, null);
  }
}
