/**
 * Waves that follow one leader's *rounds*. A round ends when the leader turns to some node for the
 * second time, which separates the phases whether it broadcasts or calls the nodes one by one.
 */
import type { InFlightMessage } from '../cluster.js';
import type { NodeStep } from './stepper.js';
import { WaveNetwork } from './waves.js';

export class RoundNetwork extends WaveNetwork {
  /** If true, a leader that broadcasts is taken to wait for the nodes that it cannot reach. */
  waitsForAll = false;
  /** True if the leader has decided a value or answered a client since it was last followed. */
  hasLeaderCompleted = false;
  private leader = this.cluster.nodes[0]!;
  private roundCount = 0;
  /** The step in which the leader addressed each node in this round. */
  private readonly callStepByNode = new Map<string, number>();
  /** The leader's latest call to its own acceptor, whose reply is no further call. */
  private ownCall: InFlightMessage | undefined;
  private isHandlingOwnCall = false;

  get isSilent(): boolean {
    return this.nextWave.length === 0;
  }

  noteStep(step: NodeStep): void {
    this.isHandlingOwnCall = false;
    this.hasLeaderCompleted ||= step.node === this.leader && this.hasCompleted(step);
  }

  /** Ends the current leadership, and counts this node's rounds from now on. */
  follow(leader: string): void {
    this.endLeadership(this.leader);
    this.leader = leader;
    this.hasLeaderCompleted = false;
    this.callStepByNode.clear();
  }

  /** Delivers rounds within a group. It stops before the leader can announce a decision. */
  exchange(group: readonly string[], rounds: number): Promise<void> {
    const endCount = this.roundCount + rounds;
    return this.advance(group, () => this.roundCount >= endCount || this.hasLeaderCompleted);
  }

  /** Lets the leader's calls time out until it has addressed this node in the current round. */
  skipCallsBefore(node: string): Promise<void> {
    const { roundCount } = this;
    return this.advance([], () => this.callStepByNode.has(node) || this.roundCount > roundCount);
  }

  protected override send(message: InFlightMessage): void {
    super.send(message);
    if (message.from !== this.leader) return;
    if (message.to === this.leader && this.isHandlingOwnCall) return;
    if ((this.callStepByNode.get(message.to) ?? Infinity) < this.stepCount) {
      this.roundCount++;
      this.callStepByNode.clear();
    }
    this.callStepByNode.set(message.to, this.stepCount);
    if (message.to === this.leader) this.ownCall = message;
  }

  protected override deliver(message: InFlightMessage): Promise<void> | undefined {
    this.isHandlingOwnCall = message === this.ownCall;
    return super.deliver(message);
  }

  private async advance(group: readonly string[], isDone: () => boolean): Promise<void> {
    while (!isDone() && !this.isOver()) {
      if (await this.deliverWave(group)) continue;
      if (!this.isWaiting || !(await this.timeOutCall())) return;
    }
  }

  /** A leader that has addressed no two nodes in one step is blocked by its unanswered call. */
  private get isWaiting(): boolean {
    const steps = [...this.callStepByNode.values()];
    return this.waitsForAll || new Set(steps).size === steps.length;
  }

  /** The timers of earlier calls may still be set, so the latest one fires. */
  private timeOutCall(): Promise<boolean> {
    return this.fireTimers(this.leader, (timers) =>
      timers.reduce((latest, timer) => (timer.rank > latest.rank ? timer : latest)),
    );
  }
}
