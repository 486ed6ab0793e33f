/**
 * Clients that keep sending while the leader is down. They find a timeout that each request
 * restarts. Correct proposers may duel under load, so it ends once one survivor reaches another,
 * and the work that it causes must not use up the steps of the phase.
 */

import { MAX_EVENTS_PER_RUN } from '../recording/trace-recorder.js';
import type { DrivenCluster, InFlightMessage } from '../run/cluster.js';

/** Requests may set timers and be sent again, so under load a step counts only as this time passes. */
const MS_PER_STEP = 10;

/** The load ends if it causes more steps than this, as when each tick repeats every open request. */
const MAX_WORK = { atFirst: 200, perCountedStep: 20 };

/** The nodes may keep every request for the next leader, who can be expected to cope with this many. */
const MAX_BACKLOG = 100;

export class SteadyLoad {
  wasTooHeavy = false;
  private start: { readonly step: number; readonly ms: number } | undefined;
  private lastRoundMs: number | undefined;
  private requestCount = 0;
  /** The steps of the requests, and the messages to unreachable nodes, which may repeat them. */
  private ownSteps = 0;
  /** Set once the load has ended. */
  private totalSteps: number | undefined;

  constructor(private readonly cluster: DrivenCluster) {}

  get isOn(): boolean {
    return this.start !== undefined && this.totalSteps === undefined;
  }

  /** The steps that do not count. */
  get steps(): number {
    return this.totalSteps ?? this.stepsSinceStart - this.countedSteps;
  }

  /** True if the load has ended, but has left so much work that a correct cluster may seem stuck. */
  get excusesStall(): boolean {
    return !this.isOn && (this.wasTooHeavy || this.requestCount > MAX_BACKLOG);
  }

  /** Sends a request to each node, unless no time has passed. Returns true once `send` does. */
  async sendRound(
    nodes: readonly string[],
    send: (node: string, round: number) => Promise<boolean>,
  ): Promise<boolean> {
    const { nowMs, performedActions } = this.cluster;
    this.start ??= { step: performedActions.length, ms: nowMs };
    this.endIfTooHeavy();
    if (nowMs === this.lastRoundMs) return false;
    this.lastRoundMs = nowMs;
    const round = this.requestCount / nodes.length;
    for (const node of nodes) {
      if (!this.isOn) break;
      const otherSteps = performedActions.length - this.ownSteps;
      this.requestCount++;
      if (await send(node, round)) return true;
      this.ownSteps = performedActions.length - otherSteps;
    }
    return false;
  }

  noteMessage({ from, to }: InFlightMessage, hasArrived: boolean): void {
    if (!this.isOn) return;
    if (!hasArrived) this.ownSteps++;
    if (hasArrived && from !== to) this.end();
    else this.endIfTooHeavy();
  }

  end(): void {
    this.totalSteps = this.steps;
  }

  private get stepsSinceStart(): number {
    return this.start === undefined ? 0 : this.cluster.performedActions.length - this.start.step;
  }

  private get countedSteps(): number {
    const elapsedMs = this.cluster.nowMs - (this.start?.ms ?? 0);
    return Math.min(this.stepsSinceStart - this.ownSteps, Math.floor(elapsedMs / MS_PER_STEP));
  }

  private endIfTooHeavy(): void {
    if (!this.isOn) return;
    this.wasTooHeavy =
      this.steps > MAX_WORK.atFirst + MAX_WORK.perCountedStep * this.countedSteps ||
      this.cluster.recorder.events.length > MAX_EVENTS_PER_RUN / 2;
    if (this.wasTooHeavy) this.end();
  }
}
