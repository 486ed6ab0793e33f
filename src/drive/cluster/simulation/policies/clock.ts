/** The policy of a timed run, in which each message and timer is due at some virtual time. */

import type { InFlightMessage, PendingTimer } from '../../run/cluster.js';
import { Agenda } from '../agenda.js';
import type { Network } from '../network.js';
import type { RunSettings } from './swarm.js';

export type LinkTest = (from: string, to: string) => boolean;

/** The typical timer duration that is assumed until a node has stated one. */
const INITIAL_TIMER_MS = 100;

export class Clock {
  nowMs = 0;
  /** Returns true for the links that a partition currently cuts. */
  isCut: LinkTest | null = null;
  private readonly dueInputs = new Agenda<InFlightMessage | PendingTimer>();
  /** Messages with a long delay, by the step in which they travel on. */
  private readonly delayedMessages = new Agenda<InFlightMessage>();
  private readonly pausedTimers: PendingTimer[] = [];
  /** The geometric mean of the durations of the protocol's timers so far. */
  private typicalTimerMs = INITIAL_TIMER_MS;
  private timedCount = 0;
  private readonly linkFactors = new Map<string, Map<string, number>>();

  constructor(
    private readonly network: Network,
    private readonly settings: RunSettings,
  ) {
    const { cluster, random } = network;
    const drawFactor = (): number => settings.linkSpread ** (random.fraction() - 0.5);
    for (const from of cluster.nodes)
      this.linkFactors.set(from, new Map(cluster.nodes.map((to) => [to, drawFactor()])));
    for (const timer of cluster.timers) this.startTimer(timer);
    for (const message of cluster.inFlightMessages) this.send(message);
    network.onStep(({ sent, timers }) => {
      for (const message of sent) this.send(message, network.stepCount - 1);
      for (const timer of timers) this.startTimer(timer);
    });
  }

  /** Advances the clock until a node has handled a message or timer. Returns false if none is due. */
  advance(): boolean | Promise<boolean> {
    const { dueInputs, delayedMessages, network } = this;
    const { stepCount } = network;
    while (delayedMessages.nextTime <= stepCount) this.endNextDelay();
    while (network.stepCount === stepCount && !network.isOver()) {
      if (dueInputs.nextTime === Infinity) return false;
      this.nowMs = dueInputs.nextTime;
      const input = dueInputs.takeNext()!;
      const outcome = 'timer' in input ? this.expire(input) : this.arrive(input);
      if (outcome !== undefined)
        return outcome.then(() => network.stepCount > stepCount || this.advance());
    }
    return true;
  }

  /** Ends the shortest long delay. Returns false if no message is delayed. */
  endNextDelay(): boolean {
    const message = this.delayedMessages.takeNext();
    if (message !== undefined) this.dueInputs.add(this.nowMs, message);
    return message !== undefined;
  }

  /** Replaces the current partition, or heals it. */
  cutLinks(isCut: LinkTest | null): void {
    this.isCut = isCut;
    this.releaseHeldInputs();
  }

  /** Ends a node's pause or crash. */
  async resume(node: string): Promise<void> {
    if (!this.network.pausedNodes.delete(node)) await this.network.perform({ do: 'restart', node });
    this.releaseHeldInputs();
  }

  /** Delivers the delayed and held messages for a node now, even across a partition. */
  async deliverStaleMessages(node: string): Promise<void> {
    const { network } = this;
    if (!network.isRunning(node)) return;
    const isForNode = ({ to }: InFlightMessage): boolean => to === node;
    const messages = [...this.delayedMessages.takeAll(isForNode), ...network.release(isForNode)];
    for (const message of messages) await network.deliver(network.nextInLine(message));
  }

  private startTimer(timer: PendingTimer): void {
    const { random, time } = this.network;
    const { isDeferredWork, isHousekeeping } = time.roleOf(timer);
    // Frequent housekeeping would use up the steps of the run, so it is late.
    const afterMs = isHousekeeping ? Math.max(timer.afterMs, this.typicalTimerMs) : timer.afterMs;
    if (afterMs > 0 && !isDeferredWork && !isHousekeeping)
      this.typicalTimerMs *= (afterMs / this.typicalTimerMs) ** (1 / ++this.timedCount);
    // The jitter separates nodes with equal timeouts, and runs with equal node seeds.
    const delayMs =
      afterMs > 0
        ? afterMs * (0.8 + 0.4 * random.fraction())
        : random.exponential(this.typicalTimerMs);
    this.dueInputs.add(this.nowMs + delayMs, timer);
  }

  private send(message: InFlightMessage, step = this.network.stepCount): void {
    const { random } = this.network;
    const { delayRate, delaySteps, latency } = this.settings;
    if (random.chance(delayRate)) {
      this.network.count('delays');
      this.delayedMessages.add(step + random.exponential(delaySteps), message);
    } else {
      const linkFactor = this.linkFactors.get(message.from)!.get(message.to)!;
      const meanDelayMs = latency * this.typicalTimerMs * linkFactor;
      this.dueInputs.add(this.nowMs + random.exponential(meanDelayMs), message);
    }
  }

  private releaseHeldInputs(): void {
    for (const timer of this.pausedTimers.splice(0)) this.dueInputs.add(this.nowMs, timer);
    for (const message of this.network.release((held) => this.isReachable(held)))
      this.send(message);
  }

  private isReachable({ from, to }: InFlightMessage): boolean {
    return this.network.isRunning(to) && (from === to || this.isCut?.(from, to) !== true);
  }

  private expire(timer: PendingTimer): Promise<void> | undefined {
    const { network } = this;
    if (!network.cluster.isPending(timer)) return undefined;
    if (network.pausedNodes.has(timer.node)) return void this.pausedTimers.push(timer);
    return network.fire(timer);
  }

  /** On a FIFO link, the oldest message of the link takes the place of the one that is due. */
  private arrive(due: InFlightMessage): Promise<void> | undefined {
    const { network, settings } = this;
    const { cluster, random } = network;
    const message = network.nextInLine(due);
    const isReachable = this.isReachable(due);
    if (!isReachable && (network.pausedNodes.has(due.to) || random.chance(settings.holdRate)))
      network.hold(due);
    else if (!isReachable || random.chance(settings.lossRate)) network.drop(message);
    else {
      const isCopied = cluster.links.once !== true && random.chance(settings.duplicateRate);
      const copy = isCopied ? network.copy(message) : undefined;
      if (copy !== undefined) this.send(copy);
      return network.deliver(message);
    }
    return undefined;
  }
}
