/** Scripts for the changes of leader that random choices almost never produce. */
import type { Stage } from './stage.js';
import { ALL_WAVES } from './waves.js';

const DEPOSITIONS_PER_RUN = 3;

/** A leader is cut off with replies in flight, and gets a request as it is about to learn that. */
export async function deposeLeader(stage: Stage): Promise<void> {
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

/** A node misses many decisions, starts to catch up, and is elected before it has. */
export async function electLaggard(stage: Stage): Promise<void> {
  const { waves, clients, random, majority } = stage;
  const laggard = random.pick(stage.nodes);
  const others = stage.allBut(laggard);
  if (others.length < majority) return;
  const leader = await stage.serve(await stage.elect(others), others, random.pick([2, 5, 9, 17]));
  await stage.beat(leader);
  await waves.spread(others, ALL_WAVES);

  // The laggard hears how far the others are. Either its questions or their answers are delayed.
  waves.endLeadership(leader);
  await stage.serve(leader, others);
  await stage.beat(leader);
  await stage.deliverOne(leader, laggard);
  const delaysQuestions = random.chance(0.5);
  if (!delaysQuestions) await waves.spread(stage.nodes, 1);
  const delayed = stage.intercept(({ from, to }) => (delaysQuestions ? from : to) === laggard);

  const electors = [laggard, ...stage.allBut(laggard, leader), leader].slice(0, majority);
  await stage.serve(
    await stage.elect(electors),
    random.chance(0.8) ? electors : [],
    random.below(2),
  );
  const minority = electors.slice(0, -1);
  await stage.serve(laggard, minority);
  if (delaysQuestions) {
    // By the time that they are answered, another leader has decided other values.
    const rivals = [leader, ...stage.allBut(leader, ...minority)];
    await stage.serve(await stage.elect(rivals), rivals, 2);
  }
  waves.endLeadership(laggard);
  await waves.deliverLate(delayed);
  await waves.deliverLate(stage.intercept(({ to }) => to === laggard));
  await clients.probe(laggard);
  await stage.beat(laggard);
  await waves.spread(delaysQuestions ? minority : electors, ALL_WAVES);

  const challengers = stage.allBut(laggard).slice(0, majority);
  await stage.reunite(await stage.serve(await stage.elect(challengers), challengers));
}

/** A follower misses requests and a change. As it returns, it is the target of every command. */
export async function commandLaggard(stage: Stage): Promise<void> {
  const { waves, network, random, nodes } = stage;
  const { commandNames, membership } = network.cluster;
  const members = stage.allBut().filter((node) => membership.isMember(node));
  let leader = await stage.serve(await stage.elect(members), nodes);
  const laggard = members.find((node) => node !== leader);
  if (laggard === undefined) return;
  const others = stage.allBut(laggard);
  leader = await stage.serve(leader, others, random.pick([4, 5, 6, 12]));
  for (const target of stage.allBut(laggard, leader))
    for (const name of random.shuffled(commandNames)) {
      if (membership.changeCount > 0) break;
      await network.perform({ do: 'operate', node: leader, name, target });
      await waves.spread(others, ALL_WAVES);
      leader = network.leaders[0] ?? leader;
    }
  waves.endLeadership(leader);
  for (const name of random.shuffled(commandNames))
    await network.perform({ do: 'operate', node: leader, name, target: laggard });
  await stage.beat(leader);
  await waves.spread(random.chance(0.5) ? [leader, laggard] : nodes, ALL_WAVES);
  await stage.reunite(leader);
}

/** The timeouts that a leader may need to give up on the nodes that it cannot reach. */
const TIMEOUTS_PER_RIVAL = 4;

/**
 * Two leaders serve at once, and each reaches only its own part of the nodes. That part need not
 * include the leader, because some count only their peers.
 */
export async function splitBetweenRivals(stage: Stage): Promise<void> {
  const { waves, clients, random } = stage;
  const nodes = stage.allBut();
  const parts = [nodes.slice(0, nodes.length / 2), nodes.slice(nodes.length / 2)];
  const leaders = [nodes[0]!, nodes.at(-1)!];
  if (random.chance(0.5)) leaders.reverse();
  const campaigns = random.chance(0.5);
  for (const [index, part] of parts.entries()) {
    const leader = leaders[index]!;
    const group = [leader, ...part];
    waves.holdsOwnMessages = !part.includes(leader);
    if (campaigns) await waves.waitFor('campaign', leader);
    await waves.spread(group, ALL_WAVES);
    // The rival must not hear of the decision.
    stage.forgetCompletions();
    await clients.sendRequestTo(leader);
    for (let count = 0; count <= TIMEOUTS_PER_RIVAL && !stage.hasCompleted; count++) {
      if (count > 0) await waves.waitFor('next message', leader);
      await waves.spread(group, ALL_WAVES, () => stage.hasCompleted);
    }
    waves.endLeadership(leader);
  }
}

/** Two followers stand at once. Each then gets a request, out of the other's reach, as if it had won. */
export async function contestElection(stage: Stage): Promise<void> {
  const leader = await stage.reunite(stage.network.leaders[0] ?? stage.nodes[0]!);
  const [first, second = leader] = stage.allBut(leader);
  if (first === undefined) return;
  await stage.contest([first, second]);
  await stage.serve(first, stage.allBut(second));
  await stage.serve(second, stage.allBut(first));
}
