/**
 * The network and the clock of a simulated run. They decide when each message arrives and each
 * timer fires, and perform that as an ordinary schedule action. Messages are opaque.
 */
import type { DrivenCluster, PendingTimer } from '../cluster/cluster.js';
import type { Envelope, NodeAction } from '../cluster/schedule.js';
import { actingNode } from '../cluster/schedule.js';
import { Agenda } from './agenda.js';
import type { RandomChoices } from './random-choices.js';
import type { RunSettings } from './swarm.js';

type SingleAction = Exclude<NodeAction, { do: 'quiet' }>;

/** What a node did in one step, as far as can be seen without reading its messages. */
export interface NodeStep {
  readonly node: string;
  readonly input: SingleAction['do'];
  readonly eventKinds: readonly string[];
  readonly sentCount: number;
  readonly timerCount: number;
}

/** The typical timer duration that is assumed until a node has stated one. */
const INITIAL_TIMER_MS = 100;

/** The most timers that fire in a row to make a node time out. A node may count ticks. */
const MAX_TICKS_PER_TIMEOUT = 30;

export class Environment {
  /** The number of steps so far, in each of which a node handled one input. */
  stepCount = 0;
  /** Returns true for the links that a partition currently cuts. */
  private isCut: (from: string, to: string) => boolean = () => false;
  private readonly pausedNodes = new Set<string>();
  private nowMs = 0;
  private readonly dueInputs = new Agenda<Envelope | PendingTimer>();
  /** Messages with a long delay, by the step in which they travel on. */
  private readonly delayedMessages = new Agenda<Envelope>();
  /** Inputs that wait for the end of a partition, pause or crash. */
  private heldInputs: (Envelope | PendingTimer)[] = [];
  private readonly knownTimers = new WeakSet<PendingTimer>();
  /** The geometric mean of the timer durations so far. */
  private typicalTimerMs = INITIAL_TIMER_MS;
  private timedCount = 0;
  private readonly linkFactors = new Map<string, Map<string, number>>();

  constructor(
    readonly cluster: DrivenCluster,
    private readonly settings: RunSettings,
    private readonly random: RandomChoices,
    private readonly isOver: () => boolean,
    private readonly observe: (step: NodeStep) => void,
  ) {
    const { nodes } = cluster;
    for (const from of nodes)
      this.linkFactors.set(
        from,
        new Map(nodes.map((to) => [to, settings.linkSpread ** (random.fraction() - 0.5)])),
      );
    this.scheduleNewTimers();
    for (const message of cluster.inFlightMessages) this.send(message);
  }

  isRunning(node: string): boolean {
    return !this.cluster.crashedNodes.has(node) && !this.pausedNodes.has(node);
  }

  /** Performs an action unless the run is over, and schedules the resulting messages and timers. */
  async perform(action: SingleAction): Promise<NodeStep | null> {
    const { cluster } = this;
    if (this.isOver()) return null;
    const removedCount = action.do === 'deliver' || action.do === 'drop' ? 1 : 0;
    const oldMessageCount = cluster.inFlightMessages.length - removedCount;
    const oldEventCount = cluster.recorder.events.length;
    if (!(await cluster.apply(action))) return null;
    const node = actingNode(action);
    if (node === null || action.do === 'crash') return null;
    this.stepCount++;
    const timerCount = this.scheduleNewTimers();
    const sentMessages = cluster.inFlightMessages.slice(oldMessageCount);
    for (const message of sentMessages) this.send(message);
    const step = {
      node,
      input: action.do,
      eventKinds: cluster.recorder.events.slice(oldEventCount).map(({ kind }) => kind),
      sentCount: sentMessages.length,
      timerCount,
    };
    this.observe(step);
    return step;
  }

  /** Advances the clock until a node has handled a message or timer. Returns false if none is due. */
  async advance(): Promise<boolean> {
    const { dueInputs, delayedMessages, stepCount } = this;
    while (delayedMessages.nextTime <= stepCount)
      dueInputs.add(this.nowMs, delayedMessages.takeNext()!);
    while (this.stepCount === stepCount && !this.isOver()) {
      if (dueInputs.nextTime === Infinity) return false;
      this.nowMs = dueInputs.nextTime;
      const input = dueInputs.takeNext()!;
      await ('timer' in input ? this.expire(input) : this.arrive(input));
    }
    return true;
  }

  /** Ends the shortest long delay. Returns false if no message is delayed. */
  endNextDelay(): boolean {
    const message = this.delayedMessages.takeNext();
    if (message !== undefined) this.dueInputs.add(this.nowMs, message);
    return message !== undefined;
  }

  /** Replaces the current partition. */
  cutLinks(isCut: (from: string, to: string) => boolean): void {
    this.isCut = isCut;
    this.releaseHeldInputs();
  }

  pause(node: string): void {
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
    for (let tick = 0; tick < MAX_TICKS_PER_TIMEOUT && this.isRunning(node); tick++) {
      const timers = this.cluster.timers.filter((timer) => timer.node === node);
      if (timers.length === 0) return;
      const step = await this.perform({ do: 'fire', node, timer: this.random.pick(timers).timer });
      if (step === null || step.sentCount > 0) return;
    }
  }

  /** Delivers the delayed and held messages for a node now, even across a partition. */
  async deliverStaleMessages(node: string): Promise<void> {
    if (!this.isRunning(node)) return;
    const isForNode = (input: Envelope | PendingTimer): input is Envelope =>
      'to' in input && input.to === node;
    const messages = [
      ...this.delayedMessages.takeAll(isForNode),
      ...this.heldInputs.filter(isForNode),
    ];
    this.heldInputs = this.heldInputs.filter((input) => !isForNode(input));
    for (const message of messages) await this.actOn('deliver', message);
  }

  /** Puts the timers that were set in the last step on the clock, and returns their number. */
  private scheduleNewTimers(): number {
    const { cluster, random } = this;
    let timerCount = 0;
    for (const timer of cluster.timers) {
      if (this.knownTimers.has(timer)) continue;
      this.knownTimers.add(timer);
      timerCount++;
      const afterMs = timer.dueTimeMs - cluster.nowMs;
      if (afterMs > 0)
        this.typicalTimerMs *= (afterMs / this.typicalTimerMs) ** (1 / ++this.timedCount);
      // The jitter separates nodes with equal timeouts, and runs with equal node seeds.
      const delayMs =
        afterMs > 0
          ? afterMs * (0.8 + 0.4 * random.fraction())
          : random.exponential(this.typicalTimerMs);
      this.dueInputs.add(this.nowMs + delayMs, timer);
    }
    return timerCount;
  }

  private send(message: Envelope, delayRate = this.settings.delayRate): void {
    const { random, settings } = this;
    if (random.chance(delayRate))
      this.delayedMessages.add(this.stepCount + random.exponential(settings.delaySteps), message);
    else {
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

  private isReachable({ from, to }: Envelope): boolean {
    return this.isRunning(to) && (from === to || !this.isCut(from, to));
  }

  private async expire(timer: PendingTimer): Promise<void> {
    // The timer may have been reset, fired early or lost in a crash.
    if (!this.cluster.timers.includes(timer)) return;
    if (this.pausedNodes.has(timer.node)) this.heldInputs.push(timer);
    else await this.perform({ do: 'fire', node: timer.node, timer: timer.timer });
  }

  private async arrive(message: Envelope): Promise<void> {
    const { random, settings } = this;
    if (!this.isReachable(message)) {
      if (this.pausedNodes.has(message.to) || random.chance(settings.holdRate))
        this.heldInputs.push(message);
      else await this.actOn('drop', message);
    } else if (random.chance(settings.lossRate)) await this.actOn('drop', message);
    else {
      if (this.cluster.links.once !== true && random.chance(settings.duplicateRate)) {
        await this.actOn('duplicate', message);
        this.send(message, 0.5);
      }
      await this.actOn('deliver', message);
    }
  }

  /** Acts on a message. On a FIFO link, the oldest message of the link takes its place. */
  private actOn(kind: 'deliver' | 'drop' | 'duplicate', envelope: Envelope): Promise<unknown> {
    const { from, to } = envelope;
    const { links, inFlightMessages } = this.cluster;
    const oldest =
      links.fifo === true
        ? inFlightMessages.find((other) => other.from === from && other.to === to)
        : undefined;
    return this.perform({ do: kind, from, to, message: (oldest ?? envelope).message });
  }
}
