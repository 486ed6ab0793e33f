/** The clients of a simulated run, which send a steady stream of requests. */
import type { ClientRequest } from '../adapter/client-request.js';
import type { ClusterHarness } from '../cluster/harness.js';
import { clientValueAt } from '../cluster/options.js';
import type { Environment, NodeStep } from './environment.js';
import type { RandomChoices } from './random-choices.js';
import type { RunSettings } from './swarm.js';

/** The probability that a request repeats a recent value, as a client does when it retries. */
const RETRY_RATE = 0.1;

const OPERATION_CHOICES = ['read', 'read', 'write', 'write', 'compare-and-set'] as const;

export class Clients {
  /**
   * The last two nodes that broadcast a message. The earlier one may be a deposed leader that still
   * serves clients.
   */
  private recentLeaders: readonly string[] = [];

  constructor(
    private readonly harness: ClusterHarness,
    private readonly environment: Environment,
    private readonly settings: RunSettings,
    private readonly random: RandomChoices,
    private readonly limits: { readonly proposals: number; readonly values: number },
  ) {}

  observe({ node, sentCount }: NodeStep): void {
    if (sentCount > 1 && this.recentLeaders[0] !== node)
      this.recentLeaders = [node, ...this.recentLeaders.slice(0, 1)];
  }

  /** Sends one request. Returns false if no more are allowed or no node is running. */
  async sendRequest(): Promise<boolean> {
    const { environment, random, settings } = this;
    const { cluster } = environment;
    const isRunning = (node: string): boolean => environment.isRunning(node);
    const leaders = this.recentLeaders.filter(isRunning);
    const targets =
      leaders.length > 0 && random.chance(settings.leaderAffinity)
        ? leaders
        : cluster.nodes.filter(isRunning);
    if (targets.length === 0 || cluster.proposalCount >= this.limits.proposals) return false;
    await environment.perform({ do: 'propose', node: random.pick(targets), ...this.nextRequest() });
    return true;
  }

  private nextRequest(): ClientRequest {
    const { harness, random } = this;
    const { cluster } = this.environment;
    const { proposalCount } = cluster;
    if (harness.hosts.operationTypes.size > 0)
      return harness.registerRequest(random.pick(OPERATION_CHOICES), cluster);
    const index = random.chance(RETRY_RATE)
      ? Math.max(0, proposalCount - 1 - random.below(4))
      : proposalCount;
    return { value: clientValueAt(index % this.limits.values) };
  }
}
