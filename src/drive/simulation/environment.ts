/**
 * The network and the clock of a simulated run. They decide when each message arrives and each
 * timer fires, and perform that as an ordinary schedule action. Messages are opaque.
 */
import type { DrivenCluster, InFlightMessage, PendingTimer } from '../cluster/cluster.js';
import type { NodeAction } from '../cluster/schedule.js';
import { Agenda } from './agenda.js';
import type { RandomChoices } from './random-choices.js';
import type { RunSettings } from './swarm.js';

export type LinkTest = (from: string, to: string) => boolean;

type ActionAtNode = Extract<NodeAction, { do: 'propose' | 'fire' | 'crash' | 'restart' }>;

/** What a node did in one step, as far as can be seen without reading its messages. */
export interface NodeStep {
  readonly node: string;
  readonly input: ActionAtNode['do'] | 'deliver';
  /** The index of the step's first event in the trace. */
  readonly firstEventIndex: number;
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
  /**
   * The latest two nodes that broadcast in response to a message or request, as leaders do. The
   * second may be a deposed leader that still serves clients.
   */
  leaders: readonly string[] = [];
  /** The faults that cannot be told from the actions of the run. */
  readonly faultCounts = {
    partitions: 0,
    oneWayPartitions: 0,
    pauses: 0,
    delays: 0,
    earlyTimers: 0,
  };
  /** Returns true for the links that a partition currently cuts. */
  private isCut: LinkTest | null = null;
  private readonly pausedNodes = new Set<string>();
  nowMs = 0;
  private readonly dueInputs = new Agenda<InFlightMessage | PendingTimer>();
  /** Messages with a long delay, by the step in which they travel on. */
  private readonly delayedMessages = new Agenda<InFlightMessage>();
  /** Inputs that wait for the end of a partition, pause or crash. */
  private heldInputs: (InFlightMessage | PendingTimer)[] = [];
  /** The messages and timers that the latest action produced. */
  private sentCount = 0;
  private timerCount = 0;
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
    for (const timer of cluster.timers) this.startTimer(timer);
    for (const message of cluster.inFlightMessages) this.send(message);
    cluster.listener = {
      onSend: (message) => {
        this.sentCount++;
        this.send(message);
      },
      onTimer: (timer) => {
        this.timerCount++;
        this.startTimer(timer);
      },
    };
  }

  get isPartitioned(): boolean {
    return this.isCut !== null;
  }

  isRunning(node: string): boolean {
    return !this.cluster.crashedNodes.has(node) && !this.pausedNodes.has(node);
  }

  /** Performs an action, unless the run is over. */
  async perform(action: ActionAtNode): Promise<void> {
    const firstEventIndex = this.beginAction();
    if (!this.isOver() && (await this.cluster.apply(action)) && action.do !== 'crash')
      this.endStep(action.node, action.do, firstEventIndex);
  }

  /** Advances the clock until a node has handled a message or timer. Returns false if none is due. */
  async advance(): Promise<boolean> {
    const { dueInputs, delayedMessages, stepCount } = this;
    while (delayedMessages.nextTime <= stepCount) this.endNextDelay();
    while (this.stepCount === stepCount && !this.isOver()) {
      if (dueInputs.nextTime === Infinity) return false;
      this.nowMs = dueInputs.nextTime;
      const input = dueInputs.takeNext()!;
      const outcome = 'timer' in input ? this.expire(input) : this.arrive(input);
      if (outcome !== undefined) await outcome;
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
    for (let tick = 0; tick < MAX_TICKS_PER_TIMEOUT && this.isRunning(node); tick++) {
      const timers = this.cluster.timers.filter((timer) => timer.node === node);
      if (timers.length === 0) return;
      if (tick === 0) this.faultCounts.earlyTimers++;
      await this.perform({ do: 'fire', node, timer: this.random.pick(timers).timer });
      if (this.sentCount > 0) return;
    }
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
    for (const message of messages) await this.deliver(message);
  }

  /** Returns the index of the action's first event. */
  private beginAction(): number {
    this.sentCount = 0;
    this.timerCount = 0;
    return this.cluster.recorder.events.length;
  }

  private endStep(node: string, input: NodeStep['input'], firstEventIndex: number): void {
    const { sentCount, timerCount } = this;
    this.stepCount++;
    if (sentCount > 1 && input !== 'fire' && node !== this.leaders[0])
      this.leaders = [node, ...this.leaders.slice(0, 1)];
    this.observe({ node, input, firstEventIndex, sentCount, timerCount });
  }

  private startTimer(timer: PendingTimer): void {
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

  private send(message: InFlightMessage): void {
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
    return this.deliver(message);
  }

  private deliver(message: InFlightMessage): Promise<void> | undefined {
    if (this.isOver()) return undefined;
    const firstEventIndex = this.beginAction();
    const outcome = this.cluster.applyToMessage('deliver', this.nextInLine(message));
    if (outcome instanceof Promise)
      return outcome.then(() => this.endStep(message.to, 'deliver', firstEventIndex));
    this.endStep(message.to, 'deliver', firstEventIndex);
    return undefined;
  }

  /** On a FIFO link, the oldest message of the link takes the place of the one that is due. */
  private nextInLine(message: InFlightMessage): InFlightMessage {
    const { cluster } = this;
    return cluster.links.fifo === true ? cluster.oldestOnLink(message.from, message.to)! : message;
  }
}
