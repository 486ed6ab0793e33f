/** Runs in which leaders are replaced behind their backs. */
import type { Policy } from './policy.js';
import type { Stage } from './stage.js';
import { planScript } from './stage.js';
import { ALL_WAVES } from './waves.js';

export const DEPOSED: Policy = {
  killShare: 0,
  plan: (random) => planScript(random, [3, 3, 3, 5], deposeLeader),
};

const DEPOSITIONS_PER_RUN = 3;

/** A leader is cut off with replies in flight, and gets a request as it is about to learn that. */
async function deposeLeader(stage: Stage): Promise<void> {
  const { waves, clients, random, nodes } = stage;
  let leader = await stage.serve(await stage.elect(stage.allBut()), nodes);
  for (let count = 0; count < DEPOSITIONS_PER_RUN && nodes.length > 2; count++) {
    const deposed = leader;
    await clients.probe(deposed);
    await waves.spread(nodes, ALL_WAVES);
    await (random.chance(0.7) ? stage.beat(deposed) : clients.probe(deposed));
    await waves.spread(nodes, 1);
    const replies = stage.intercept(({ to }) => to === deposed);

    const electors = stage.allBut(deposed);
    const hearsSuccessor = random.chance(0.8);
    leader = await stage.serve(
      await stage.elect(electors),
      electors,
      hearsSuccessor ? random.below(2) : 1,
    );
    if (hearsSuccessor) {
      await stage.beat(leader);
      await stage.deliverOne(leader, deposed);
    }
    // The first input may end the leadership, and a read leaves no command behind.
    if (random.chance(0.8)) await clients.sendRequestTo(deposed);
    await clients.probe(deposed);
    await waves.deliverLate(replies);
    leader = await stage.reunite(leader);
  }
}
