/**
 * Clients that keep sending while the leader is down. They find a timeout that each request
 * restarts. Correct proposers may duel under load, so it ends once one survivor reaches another,
 * and the work that it causes must not use up the steps of the phase.
 */
import type { DrivenCluster, InFlightMessage } from '../cluster.js';
import { MAX_EVENTS_PER_RUN } from '../trace-recorder.js';

/** Requests may set timers and be sent again, so under load a step counts only as this time passes. */
const MS_PER_STEP = 10;

/** The load ends if it causes more steps than this, as when each tick repeats every open request. */
const MAX_WORK = { atFirst: 200, perCountedStep: 20 };

/** The nodes may have kept every request for the next leader. */
const BACKLOG_STEPS_PER_REQUEST = 20;

export class SteadyLoad {
  private start: { readonly step: number; readonly ms: number } | undefined;
  private lastRoundMs: number | undefined;
  private requestCount = 0;
  private requestSteps = 0;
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

  /** The further steps that the nodes may need after the load. */
  get backlogSteps(): number {
    return this.isOn ? 0 : BACKLOG_STEPS_PER_REQUEST * this.requestCount;
  }

  /** Sends a request to each node, unless no time has passed. Returns true once `send` does. */
  async sendRound(
    nodes: readonly string[],
    send: (node: string) => Promise<boolean>,
  ): Promise<boolean> {
    const { nowMs, performedActions } = this.cluster;
    this.start ??= { step: performedActions.length, ms: nowMs };
    if (this.isTooHeavy) this.end();
    if (nowMs === this.lastRoundMs) return false;
    this.lastRoundMs = nowMs;
    for (const node of nodes) {
      if (!this.isOn) break;
      const firstStep = performedActions.length;
      this.requestCount++;
      if (await send(node)) return true;
      this.requestSteps += performedActions.length - firstStep;
    }
    return false;
  }

  noteArrival({ from, to }: InFlightMessage): void {
    if (this.isOn && (from !== to || this.isTooHeavy)) this.end();
  }

  end(): void {
    this.totalSteps = this.steps;
  }

  private get stepsSinceStart(): number {
    return this.start === undefined ? 0 : this.cluster.performedActions.length - this.start.step;
  }

  private get countedSteps(): number {
    const elapsedMs = this.cluster.nowMs - (this.start?.ms ?? 0);
    return Math.min(this.stepsSinceStart - this.requestSteps, Math.floor(elapsedMs / MS_PER_STEP));
  }

  private get isTooHeavy(): boolean {
    return (
      this.steps > MAX_WORK.atFirst + MAX_WORK.perCountedStep * this.countedSteps ||
      this.cluster.recorder.events.length > MAX_EVENTS_PER_RUN / 2
    );
  }
}
