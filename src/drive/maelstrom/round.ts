/** One round: starts a fresh cluster, runs clients and faults on it, and checks it meanwhile. */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RandomChoices } from '../../base/random-choices.js';
import { Clients } from './clients.js';
import type { FaultPlan } from './fault-plan.js';
import { Keys } from './keys.js';
import { HEALTHY, Links } from './links.js';
import { type RoundEnding, Nemesis } from './nemesis.js';
import { createNetwork } from './network/network.js';
import type { Network } from './network/types.js';
import { composeResult } from './result.js';
import type { Run } from './run.js';
import { StderrTraces } from './stderr-trace.js';
import { StoredDataProbe } from './stored-data.js';
import type { MaelstromRound } from './types.js';
import { describeViolation } from './violation.js';
import { Workload } from './workload.js';

const TICK_MS = 5;
const MAX_START_HOLD_MS = 2000;
const CHECK_INTERVAL_MS = 250;
const PROGRESS_INTERVAL_MS = 1000;
/** How long the last requests may take before they count as timed out. */
const MAX_DRAIN_MS = 300;
const MAX_PROBE_MS = 10_000;
/** Backoffs have their own random numbers, so that they leave the workload's choices alone. */
const BACKOFF_STREAM = 2 ** 30;

export class Round {
  private readonly number: number;
  private readonly stderrFolder: string;
  private readonly network: Network;
  private readonly links: Links;
  private readonly traces: StderrTraces;
  private readonly clients: Clients;
  private readonly keys: Keys;
  private readonly workload: Workload;
  private readonly nemesis: Nemesis;
  private nextCheckMs = 0;
  private nextProgressMs = 0;

  constructor(
    private readonly run: Run,
    nodeCount: number,
  ) {
    const { settings, options } = run;
    this.number = run.rounds.length + 1;
    this.stderrFolder = join(run.files.folder, `round-${this.number}`);
    const links = new Links(settings.latencyMs);
    const network = createNetwork({
      command: run.command,
      nodeCount,
      seed: settings.seed,
      nowMs: () => run.nowMs(),
      initTimeoutMs: options.startTimeoutMs,
      linkPolicy: (message) => links.decide(message),
      onMessage: (event) => run.messageLog.record(event),
      onStderrLine: (node, line) => this.traces.addLine(node, line),
      stderrFolder: this.stderrFolder,
      guardWrite: options.guardWrite,
    });
    const clients = new Clients(
      run,
      network,
      new RandomChoices(settings.seed, BACKOFF_STREAM + this.number),
    );
    const keys = new Keys(settings.keyCount, () => run.newKeyId());
    const random = new RandomChoices(settings.seed, this.number);
    const workload = new Workload(run, network.nodeIds, clients, keys, random);
    this.network = network;
    this.links = links;
    this.clients = clients;
    this.keys = keys;
    this.workload = workload;
    this.traces = new StderrTraces(
      network.nodeIds,
      (node) => this.stderrFileOf(node),
      options.limits,
    );
    this.nemesis = new Nemesis(run, {
      network,
      links,
      clients,
      keys,
      workload,
      isStopped: () => this.isStopped(),
      runUntil: (timeMs, isDone) => this.runUntil(timeMs, isDone),
      restart: (node) => {
        this.traces.noteRestart(node);
        return network.restart(node);
      },
    });
  }

  /**
   * Adds the round's results to the run. Throws DriverError, unless there is a violation. The round
   * does not take place if the nodes have the data of an earlier run or of another cluster size.
   */
  async perform(plan: FaultPlan, plannedEndMs: number): Promise<RoundEnding | 'stored-data'> {
    const { run, network, clients } = this;
    const startMs = run.nowMs();
    const beforeFaults = clients.periodCounts;
    run.messageLog.forget();
    run.messageLog.note(startMs, { round: this.number, nodes: network.nodeIds });
    const probe = new StoredDataProbe(network);
    const isNewSize = run.rounds.at(-1)?.nodes.length !== network.nodeIds.length;
    let ending: RoundEnding;
    try {
      await this.startNodes();
      // Nodes that are slow to start still get half of the round's time.
      const endMs = Math.max(plannedEndMs, run.nowMs() + (plannedEndMs - startMs) / 2);
      const readyMs = run.nowMs();
      if (isNewSize && (await probe.findsMarker(Math.min(MAX_PROBE_MS, (endMs - readyMs) / 4))))
        return 'stored-data';
      ending = await this.nemesis.runPlan(plan, readyMs, endMs);
      this.workload.focus = { minority: [], only: 'nothing' };
      await this.runUntil(run.nowMs() + MAX_DRAIN_MS, () => clients.pendingCount === 0);
    } finally {
      probe.stop();
      await network.close();
      await clients.settle();
    }
    for (const key of this.keys.allKeys()) run.history.retire(key.id);
    const round = this.summarize(startMs, beforeFaults);
    run.rounds.push(round);
    if (run.history.violation !== undefined)
      run.violation = describeViolation(
        run.history.violation,
        round,
        run.messageLog,
        run.settings.latencyMs,
      );
    // Checking the nodes' traces can take long.
    this.publishFindings();
    run.traces = await this.traces.check(run.traces);
    this.publishFindings();
    if (network.failure !== undefined && !run.isUnsafe) throw network.failure;
    run.nodeFailure = network.failure?.message;
    return ending;
  }

  /**
   * Nodes start at different speeds, and many cannot handle a peer's message together with `init`.
   * Others need a peer before they answer `init`, so the messages are held only for a while.
   */
  private async startNodes(): Promise<void> {
    const connect = (): void => {
      this.links.rule = HEALTHY;
      this.network.releaseHeld('oldest-first');
    };
    this.links.rule = () => 'hold';
    const timer = setTimeout(connect, MAX_START_HOLD_MS);
    try {
      await this.network.start();
    } finally {
      clearTimeout(timer);
    }
    connect();
  }

  private publishFindings(): void {
    const { run } = this;
    if (run.violation === undefined && run.traces?.violation === undefined) return;
    run.history.flush();
    run.options.onFindings?.(composeResult(run));
  }

  private isStopped(): boolean {
    return this.run.isUnsafe || this.network.failure !== undefined;
  }

  private async runUntil(timeMs: number, isDone?: () => boolean): Promise<void> {
    while (!this.isStopped() && this.run.nowMs() < timeMs && isDone?.() !== true) {
      this.workload.sendDueRequests();
      await sleep(TICK_MS);
      if (this.run.nowMs() >= this.nextCheckMs) this.check();
      if (this.run.nowMs() >= this.nextProgressMs) this.reportProgress();
    }
  }

  private check(): void {
    const { run } = this;
    const startMs = run.nowMs();
    run.history.checkNewReplies();
    for (const key of this.keys.takeFinishedKeys(this.nemesis.activeFault !== undefined))
      run.history.retire(key.id);
    // The check blocks the router, so it may take only a small share of the time.
    this.nextCheckMs = run.nowMs() + Math.max(CHECK_INTERVAL_MS, 10 * (run.nowMs() - startMs));
  }

  private reportProgress(): void {
    const { run } = this;
    this.nextProgressMs = run.nowMs() + PROGRESS_INTERVAL_MS;
    run.options.onProgress?.({
      elapsedMs: run.nowMs(),
      timeLimitMs: run.settings.timeLimitMs,
      round: this.number,
      nodeCount: this.network.nodeIds.length,
      activeFault: this.nemesis.activeFault?.kind ?? null,
      counts: { ...run.counts },
    });
  }

  private stderrFileOf(node: string): string {
    return join(this.stderrFolder, `${node}.log`);
  }

  private summarize(startMs: number, beforeFaults: MaelstromRound['beforeFaults']): MaelstromRound {
    const { faults } = this.nemesis;
    const nodes = this.network.nodeIds;
    return {
      round: this.number,
      nodes,
      startMs,
      endMs: this.run.nowMs(),
      counts: this.clients.counts,
      beforeFaults,
      faults,
      servedOnlyBeforeFaults:
        !this.isStopped() &&
        faults.length > 0 &&
        faults.every(({ afterHealing }) => afterHealing.succeeded === 0),
      stderrFiles: Object.fromEntries(nodes.map((node) => [node, this.stderrFileOf(node)])),
    };
  }
}
