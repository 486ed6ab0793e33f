/**
 * Scripted handovers: two leaderships whose majorities have one node in common, so that safety
 * depends on what that node remembers. Simulated runs find the same bugs, but need more restarts
 * than they can afford if each restart kills a process.
 */

import type { ClientRequest } from '../../../trace/client-request.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { clientValueAt } from '../options/options.js';
import { quorumsFor } from '../recording/trace-recorder.js';
import { Elections } from '../simulation/policies/elections.js';
import { ALL_WAVES, Waves } from '../simulation/policies/waves.js';
import { createPlainNetwork } from './plain-network.js';

interface ScriptedLeadership {
  /** The candidate, and then the acceptors that elect it. */
  readonly electors: readonly string[];
  /** What a client sends to the leader. */
  readonly request: ClientRequest;
  /** How far the leader's proposal spreads. It stops early if the leader decides. */
  readonly waves: number;
  /** True if the common node restarts afterwards. */
  readonly endsWithRestart: boolean;
}

/** Returns two groups of electors, with the candidate first, and the acceptor that is in both. */
export function handoverGroupsOf({ layout }: ClusterHarness): {
  first: string[];
  second: string[];
  common: string;
} {
  const [one, middle, other] = layout.acceptors as [string, string, string];
  // A leader that votes would displace an acceptor of the group.
  const outsiders = layout.leaders.filter((node) => !layout.votes(node));
  const first = layout.groupOf([one, ...outsiders, middle], 2);
  const second = layout.groupOf([other, ...outsiders.reverse(), middle], 2);
  const common = layout.votersAmong(first).find((node) => second.includes(node))!;
  return { first, second, common };
}

/** Ends a run whose nodes never fall silent. */
const MAX_STEPS = 300;

/** Handovers need three acceptors with majority quorums, and two requests. */
export const supportsHandovers = ({ layout, options, hosts }: ClusterHarness): boolean =>
  layout.acceptors.length === 3 &&
  quorumsFor(hosts.hello).kind === 'majority' &&
  options.proposals >= 2;

/**
 * Returns a request to decide the value. A register's request takes effect only on the initial value,
 * if the nodes support that, so two such requests that both succeed show a lost update.
 */
export function requestToDecide({ hosts }: ClusterHarness, value: unknown): ClientRequest {
  const { operationTypes } = hosts;
  if (operationTypes.has('compare-and-set'))
    return { value, does: 'compare-and-set', expected: null };
  return operationTypes.size === 0 ? { value } : { value, does: 'write' };
}

/** Yields the handovers in which the common node restarts after each leadership. */
export async function* restartRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const { options, layout } = harness;
  if (!supportsHandovers(harness) || !harness.canCrash || options.crashes < 2) return;
  const groups = handoverGroupsOf(harness);
  const ledByCommon = layout.groupOf([groups.common, ...groups.second], 2);
  const orders =
    ledByCommon[0] === groups.second[0] ? [groups.second] : [groups.second, ledByCommon];
  const scripts = orders.flatMap((electors) =>
    [0, 1, ALL_WAVES].flatMap((firstWaves) =>
      [0, ALL_WAVES].map((waves) => ({ electors, firstWaves, waves })),
    ),
  );
  for (const { electors, firstWaves, waves } of scripts.slice(0, options.schedules)) {
    if (options.isLate()) return;
    // An earlier run may have shown that the nodes lack an operation.
    const first = requestToDecide(harness, clientValueAt(0));
    const second = requestAfter(harness, first);
    yield runHandover(harness, [
      { electors: groups.first, request: first, waves: firstWaves, endsWithRestart: true },
      { electors, request: second, waves, endsWithRestart: true },
    ]);
  }
}

/** A second write would hide the loss of the first, which a read shows. */
const requestAfter = (harness: ClusterHarness, first: ClientRequest): ClientRequest =>
  first.does === 'write' && harness.hosts.operationTypes.has('read')
    ? { value: null, does: 'read' }
    : requestToDecide(harness, clientValueAt(1 % harness.options.values));

/** Runs the leaderships in turn, and then lets each leader's held messages reach its electors. */
export async function runHandover(
  harness: ClusterHarness,
  script: readonly ScriptedLeadership[],
): Promise<ClusterRun> {
  const cluster = await harness.createCluster();
  const network = createPlainNetwork(harness, cluster);
  network.maxSteps = MAX_STEPS;
  const policy = new Waves(network);
  let unsentRequests: ClientRequest[] = [];
  let hasCompleted = false;
  network.onStep((step) => (hasCompleted ||= network.hasCompleted(step)));
  const sendRequestTo = async (leader: string): Promise<void> => {
    for (const request of unsentRequests.splice(0)) await network.request(leader, request);
  };
  const elections = new Elections(policy, { sendRequestTo });
  const spread = (group: readonly string[], waves: number): Promise<void> => {
    hasCompleted = false;
    return policy.spread(group, waves, () => hasCompleted);
  };

  for (const { electors, request, waves, endsWithRestart } of script) {
    unsentRequests = [request];
    const leader = await elections.elect(electors);
    await sendRequestTo(leader);
    await spread(electors, waves);
    if (endsWithRestart) await network.reboot(handoverGroupsOf(harness).common);
    policy.endLeadership(leader);
  }
  for (const { electors } of script) {
    policy.resumeLeadership(electors[0]!);
    await spread(electors, ALL_WAVES);
  }
  await network.deliverOldest(harness.options.actions);
  return harness.finishRun(cluster, null);
}
