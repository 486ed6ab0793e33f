/**
 * The network and the clock of a timed run. They decide when each message arrives and each
 * timer fires, and perform that as an ordinary schedule action. Messages are opaque.
 */
import type { DrivenCluster, InFlightMessage, PendingTimer } from '../cluster.js';
import { Agenda } from './agenda.js';
import type { RandomChoices } from '../../../base/random-choices.js';
import type { NodeStep } from './stepper.js';
import { Stepper } from './stepper.js';
import type { RunSettings } from './swarm.js';

export type LinkTest = (from: string, to: string) => boolean;

/** The typical timer duration that is assumed until a node has stated one. */
const INITIAL_TIMER_MS = 100;

export class Environment extends Stepper {
  /** Returns true for the links that a partition currently cuts. */
  private isCut: LinkTest | null = null;
  private readonly pausedNodes = new Set<string>();
  nowMs = 0;
  private readonly dueInputs = new Agenda<InFlightMessage | PendingTimer>();
  /** Messages with a long delay, by the step in which they travel on. */
  private readonly delayedMessages = new Agenda<InFlightMessage>();
  /** Inputs that wait for the end of a partition, pause or crash. */
  private heldInputs: (InFlightMessage | PendingTimer)[] = [];
  /** The geometric mean of the timer durations so far. */
  private typicalTimerMs = INITIAL_TIMER_MS;
  private timedCount = 0;
  private readonly linkFactors = new Map<string, Map<string, number>>();

  constructor(
    cluster: DrivenCluster,
    private readonly settings: RunSettings,
    private readonly random: RandomChoices,
    isOver: () => boolean,
    observe: (step: NodeStep) => void,
  ) {
    super(cluster, isOver, observe);
    const { nodes } = cluster;
    for (const from of nodes)
      this.linkFactors.set(
        from,
        new Map(nodes.map((to) => [to, settings.linkSpread ** (random.fraction() - 0.5)])),
      );
    for (const timer of cluster.timers) this.startTimer(timer);
    for (const message of cluster.inFlightMessages) this.send(message);
  }

  get isPartitioned(): boolean {
    return this.isCut !== null;
  }

  override isRunning(node: string): boolean {
    return super.isRunning(node) && !this.pausedNodes.has(node);
  }

  /**
   * Advances the clock until a node has handled a message or timer. Returns false if none is due.
   * The result is a promise only if the node answers asynchronously.
   */
  advance(): boolean | Promise<boolean> {
    const { dueInputs, delayedMessages, stepCount } = this;
    while (delayedMessages.nextTime <= stepCount) this.endNextDelay();
    while (this.stepCount === stepCount && !this.isOver()) {
      if (dueInputs.nextTime === Infinity) return false;
      this.nowMs = dueInputs.nextTime;
      const input = dueInputs.takeNext()!;
      const outcome = 'timer' in input ? this.expire(input) : this.arrive(input);
      if (outcome !== undefined)
        return outcome.then(() => this.stepCount > stepCount || this.advance());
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

  pause(node: string): void {
    this.faultCounts.pauses++;
    this.pausedNodes.add(node);
  }

  resume(node: string): void {
    this.pausedNodes.delete(node);
    this.releaseHeldInputs();
  }

  async restart(node: string): Promise<void> {
    await this.perform({ do: 'restart', node });
    this.releaseHeldInputs();
  }

  /** Fires a node's timers early, until the node sends a message. */
  async timeOut(node: string): Promise<void> {
    await this.fireTimers(node, (timers) => this.random.pick(timers));
  }

  /** Delivers the delayed and held messages for a node now, even across a partition. */
  async deliverStaleMessages(node: string): Promise<void> {
    if (!this.isRunning(node)) return;
    const isForNode = (input: InFlightMessage | PendingTimer): input is InFlightMessage =>
      'to' in input && input.to === node;
    const messages = [
      ...this.delayedMessages.takeAll(isForNode),
      ...this.heldInputs.filter(isForNode),
    ];
    this.heldInputs = this.heldInputs.filter((input) => !isForNode(input));
    for (const message of messages) await this.deliver(this.nextInLine(message));
  }

  protected override startTimer(timer: PendingTimer): void {
    const { random } = this;
    const { afterMs } = timer;
    if (afterMs > 0)
      this.typicalTimerMs *= (afterMs / this.typicalTimerMs) ** (1 / ++this.timedCount);
    // The jitter separates nodes with equal timeouts, and runs with equal node seeds.
    const delayMs =
      afterMs > 0
        ? afterMs * (0.8 + 0.4 * random.fraction())
        : random.exponential(this.typicalTimerMs);
    this.dueInputs.add(this.nowMs + delayMs, timer);
  }

  protected send(message: InFlightMessage): void {
    const { random, settings } = this;
    if (random.chance(settings.delayRate)) {
      this.faultCounts.delays++;
      this.delayedMessages.add(this.stepCount + random.exponential(settings.delaySteps), message);
    } else {
      const linkFactor = this.linkFactors.get(message.from)!.get(message.to)!;
      const meanDelayMs = settings.latency * this.typicalTimerMs * linkFactor;
      this.dueInputs.add(this.nowMs + random.exponential(meanDelayMs), message);
    }
  }

  private releaseHeldInputs(): void {
    const inputs = this.heldInputs;
    this.heldInputs = [];
    for (const input of inputs) {
      if ('timer' in input) this.dueInputs.add(this.nowMs, input);
      else if (this.isReachable(input)) this.send(input);
      else this.heldInputs.push(input);
    }
  }

  private isReachable({ from, to }: InFlightMessage): boolean {
    return this.isRunning(to) && (from === to || this.isCut?.(from, to) !== true);
  }

  private expire(timer: PendingTimer): Promise<void> | undefined {
    if (!this.cluster.isPending(timer)) return undefined;
    if (!this.pausedNodes.has(timer.node))
      return this.perform({ do: 'fire', node: timer.node, timer: timer.timer });
    this.heldInputs.push(timer);
    return undefined;
  }

  private arrive(message: InFlightMessage): Promise<void> | undefined {
    const { cluster, random, settings } = this;
    const isReachable = this.isReachable(message);
    if (!isReachable && (this.pausedNodes.has(message.to) || random.chance(settings.holdRate))) {
      this.heldInputs.push(message);
      return undefined;
    }
    // Dropping and duplicating call no node, so they never return a promise.
    if (!isReachable || random.chance(settings.lossRate)) {
      void cluster.applyToMessage('drop', this.nextInLine(message));
      return undefined;
    }
    if (cluster.links.once !== true && random.chance(settings.duplicateRate))
      void cluster.applyToMessage('duplicate', this.nextInLine(message));
    return this.deliver(this.nextInLine(message));
  }

  /** On a FIFO link, the oldest message of the link takes the place of the one that is due. */
  private nextInLine(message: InFlightMessage): InFlightMessage {
    const { cluster } = this;
    return cluster.links.fifo === true ? cluster.oldestOnLink(message.from, message.to)! : message;
  }
}
