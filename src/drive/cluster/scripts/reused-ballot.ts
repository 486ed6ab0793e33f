/**
 * A scripted run for a leader that forgets its ballot in a restart. Leads (leads.ts) find that bug in
 * more designs, but need dozens of runs if the leader's own acceptor usually reminds it of the ballot.
 */

import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { clientValueAt } from '../options/options.js';
import { requestToDecide, supportsHandovers } from './handovers.js';
import { createPlainNetwork } from './plain-network.js';

/** Enough for two elections. */
const MAX_STEPS = 60;

/** Restarts a leader whose proposal is in flight, and yields the run if it violates a rule. */
export async function* reusedBallotRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const { options } = harness;
  if (!supportsHandovers(harness) || !harness.canCrash || options.isLate()) return;
  if (options.crashes === 0 || options.schedules === 0 || options.values < 2) return;
  const cluster = await harness.createCluster();
  const network = createPlainNetwork(harness, cluster);
  network.maxSteps = MAX_STEPS;
  const leader = cluster.layout.leaders[0]!;

  async function leadUntilProposal(value: unknown, keepsReplies: boolean): Promise<void> {
    const queue = network.release(() => true);
    const heldCount = queue.length;
    const leadership = { hasProposed: false };
    network.onStep((step) => {
      leadership.hasProposed ||= network.hasReported(step, ['accept']);
      // The leader's own acceptor could remind it of the ballot.
      queue.push(...step.sent.filter(({ from, to }) => from !== to));
    });
    await network.request(leader, requestToDecide(harness, value));
    const hasCampaigned = queue.slice(heldCount).some(({ from }) => from === leader);
    if (!hasCampaigned) await network.waitFor('campaign', leader);
    for (const message of queue) {
      if (leadership.hasProposed || network.isOver()) return;
      if (!cluster.inFlightMessages.includes(message) || !network.clearWayFor(message)) continue;
      // An acceptor need not promise the same ballot twice, but its promise can arrive twice.
      const copy = keepsReplies && message.to === leader ? network.copy(message) : undefined;
      if (copy !== undefined) network.hold(copy);
      await network.deliver(message);
    }
  }

  await leadUntilProposal(clientValueAt(0), true);
  await network.reboot(leader);
  await leadUntilProposal(clientValueAt(1), false);
  if (cluster.recorder.firstViolation !== undefined) yield harness.finishRun(cluster, null);
}
