/** Injects one round's faults, one at a time, and lets the cluster recover after each. */

import type { Clients } from './clients.js';
import type { FaultPlan, PlannedFault } from './fault-plan.js';
import { FAULTS } from './faults.js';
import type { Keys } from './keys.js';
import { type Links, HEALTHY } from './links.js';
import type { Network } from './network/types.js';
import { newCounts } from './replies.js';
import type { Run } from './run.js';
import type { MaelstromFault } from './types.js';
import { type Workload, NO_FOCUS } from './workload.js';

/** A cluster that serves no write for this long after its start gets no faults. */
const MAX_WARM_UP_MS = 15_000;
/** A healed cluster that serves no write for this long is replaced. */
const MAX_RECOVERY_MS = 10_000;
/** Covers an election timeout of 4 seconds that is randomized up to its double. */
const MAX_TAKEOVER_MS = 9000;
const MAX_REREAD_MS = 1200;
const MIN_CALM_MS = 300;
const MIN_ELECTION_MS = 150;

/** `stuck` means that the cluster served at first, but did not recover from a fault. */
export type RoundEnding = 'finished' | 'stuck' | 'never-served';

export interface Cluster {
  readonly network: Network;
  readonly links: Links;
  readonly clients: Clients;
  readonly keys: Keys;
  readonly workload: Workload;
  /** True once a violation or a node's failure has ended the round. */
  readonly isStopped: () => boolean;
  /** Keeps up the load until the time, until `isDone`, or until the round is stopped. */
  readonly runUntil: (timeMs: number, isDone?: () => boolean) => Promise<void>;
  readonly restart: (node: string) => Promise<void>;
}

export class Nemesis {
  readonly faults: { -readonly [Field in keyof MaelstromFault]: MaelstromFault[Field] }[] = [];
  /** The measured times from the loss of a leader to the next successful write. */
  private readonly electionTimesMs: number[] = [];

  constructor(
    private readonly run: Run,
    private readonly cluster: Cluster,
  ) {}

  get activeFault(): MaelstromFault | undefined {
    const fault = this.faults.at(-1);
    return fault?.endMs === null ? fault : undefined;
  }

  /** `startMs` is the time at which the nodes had answered `init`. */
  async runPlan(plan: FaultPlan, startMs: number, endMs: number): Promise<RoundEnding> {
    const { run, cluster } = this;
    if (!(await this.awaitWrite(Math.min(endMs, startMs + MAX_WARM_UP_MS)))) return 'never-served';
    this.electionTimesMs.push(run.nowMs() - startMs);
    await cluster.runUntil(Math.min(endMs, run.nowMs() + 2 * MIN_CALM_MS));
    // The last fault must heal early enough for the cluster to show what it has lost.
    const finalCalmMs = (): number =>
      Math.min((endMs - startMs) / 5, 600 + Math.min(1500, 2 * this.electionMs));
    while (!cluster.isStopped()) {
      const fault = plan.next(endMs - finalCalmMs() - run.nowMs());
      if (fault === undefined) break;
      await this.inject(fault);
      const recoveryEndMs = run.nowMs() + MAX_RECOVERY_MS;
      const hasRecovered = await this.awaitWrite(Math.min(endMs, recoveryEndMs));
      if (!hasRecovered && recoveryEndMs < endMs) return 'stuck';
      cluster.links.discountTraffic();
      await this.rereadKeys(endMs);
    }
    await cluster.runUntil(endMs - Math.min(MAX_REREAD_MS / 2, (endMs - startMs) / 10));
    cluster.keys.epoch++;
    await cluster.runUntil(endMs);
    return 'finished';
  }

  private get electionMs(): number {
    const timesMs = [...this.electionTimesMs].sort((a, b) => a - b);
    return Math.max(MIN_ELECTION_MS, timesMs[timesMs.length >> 1] ?? 0);
  }

  private async inject({ kind, occurrence, random, maxDurationMs }: PlannedFault): Promise<void> {
    const { run, cluster } = this;
    const { network, links, clients, keys, workload } = cluster;
    const startMs = run.nowMs();
    const endMs = startMs + maxDurationMs;
    const fault: (typeof this.faults)[number] = {
      kind,
      nodes: [],
      description: '',
      startMs,
      endMs: null,
      during: (clients.periodCounts = newCounts()),
      afterHealing: newCounts(),
    };
    this.faults.push(fault);
    run.history.noteFault('start', kind, startMs);
    const leader = links.apparentLeader(network.nodeIds);
    await FAULTS[kind]({
      network,
      links,
      workload,
      random,
      occurrence,
      leader,
      followers: random.shuffled(network.nodeIds).filter((node) => node !== leader),
      electionMs: this.electionMs,
      describe: (nodes, description) => {
        if (cluster.isStopped() && fault.description !== '') return;
        Object.assign(fault, { nodes: [...nodes].sort(), description });
        run.messageLog.note(run.nowMs(), { fault: kind, description });
      },
      wait: (durationMs, isDone) =>
        cluster.runUntil(Math.min(endMs, run.nowMs() + durationMs), isDone),
      restart: cluster.restart,
      awaitTakeover: (minority) => this.awaitTakeover(minority, leader, endMs),
    });
    if (cluster.isStopped()) return;
    links.rule = HEALTHY;
    network.releaseHeld('oldest-first');
    workload.focus = NO_FOCUS;
    keys.epoch++;
    clients.periodCounts = fault.afterHealing;
    fault.endMs = run.nowMs();
    run.history.noteFault('stop', kind, fault.endMs);
    run.messageLog.note(fault.endMs, { healed: kind });
  }

  private async awaitTakeover(
    minority: readonly string[],
    leader: string,
    endMs: number,
  ): Promise<void> {
    const { run, cluster } = this;
    const startMs = run.nowMs();
    const majority = cluster.network.nodeIds.filter((node) => !minority.includes(node));
    cluster.keys.epoch++;
    if (!(await this.awaitWrite(Math.min(endMs, startMs + MAX_TAKEOVER_MS), majority))) return;
    if (minority.includes(leader)) this.electionTimesMs.push(run.nowMs() - startMs);
    // Both sides now serve their clients, or fail to, for long enough to contradict each other.
    await cluster.runUntil(Math.min(endMs, run.nowMs() + this.timeForRequestsMs(60)));
  }

  /** Returns true if a write that began from now on has succeeded at one of the nodes in time. */
  private async awaitWrite(endMs: number, nodes?: readonly string[]): Promise<boolean> {
    const startMs = this.run.nowMs();
    const hasWritten = (): boolean => this.cluster.workload.hasWrittenSince(startMs, nodes);
    await this.cluster.runUntil(endMs, hasWritten);
    return hasWritten();
  }

  private async rereadKeys(endMs: number): Promise<void> {
    const { run, cluster } = this;
    const startMs = run.nowMs();
    await cluster.runUntil(
      Math.min(endMs, startMs + MAX_REREAD_MS),
      () => run.nowMs() > startMs + MIN_CALM_MS && cluster.keys.unreadKeys().length === 0,
    );
  }

  private timeForRequestsMs(count: number): number {
    return Math.max(500, Math.min(4000, (1000 * count) / this.run.settings.rate));
  }
}
