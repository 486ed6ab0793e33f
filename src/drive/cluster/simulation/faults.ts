/**
 * Injects the faults of a simulated run. Some strike at random. Others strike a node right after an
 * unusual step, such as a promise, an election or a snapshot, because bugs tend to need a fault
 * within a few steps of such a change of state.
 */
import { Agenda } from './agenda.js';
import type { Clients } from './clients.js';
import type { Environment, LinkTest } from './environment.js';
import type { RandomChoices } from '../../../base/random-choices.js';
import type { NodeStep } from './stepper.js';
import type { FaultKind, RunSettings } from './swarm.js';

const MEAN_STEPS_TO_HEAL = 20;

export class FaultInjector {
  /** Aimed faults and the ends of faults, by the step in which they are due. */
  private readonly plannedChanges = new Agenda<() => unknown>();
  private readonly countsByStepShape = new Map<number, number>();
  private readonly bitsByEventKind = new Map<string, number>();
  /** The counts start anew with each leader. */
  private countedLeader: string | undefined;
  private partitionCount = 0;
  /** The latest step in which a node decided a value or answered a client. */
  lastProgressStep = 0;

  constructor(
    private readonly environment: Environment,
    private readonly clients: Clients,
    private readonly settings: RunSettings,
    private readonly random: RandomChoices,
    private readonly mayCrash: () => boolean,
  ) {}

  /** Plans a request or a fault after a step, with a probability that falls as such steps recur. */
  observe(step: NodeStep): void {
    const { node, input, firstEventIndex, sentCount, timerCount } = step;
    const { random, settings, environment } = this;
    const { events } = environment.cluster.recorder;
    const isRoutine = firstEventIndex === events.length && sentCount < 2;
    if (isRoutine || input === 'restart' || input === 'propose') return;
    // Steps have the same shape if they agree in the kinds of their events and in these counts.
    let shape = 4 * timerCount + (sentCount > 1 ? 2 : 0) + (input === 'fire' ? 1 : 0);
    for (let index = firstEventIndex; index < events.length; index++)
      shape |= this.bitOf(events[index]!.kind);
    if (environment.hasCompleted(step)) this.noteProgress();
    if (environment.leaders[0] !== this.countedLeader) {
      this.countedLeader = environment.leaders[0];
      this.countsByStepShape.clear();
    }
    const count = (this.countsByStepShape.get(shape) ?? 0) + 1;
    this.countsByStepShape.set(shape, count);
    const novelty = 1 / (count * count * count);
    if (random.chance(settings.aimedRequestRate * novelty)) {
      const target = random.chance(0.5) ? node : (environment.leaders[1] ?? node);
      this.plannedChanges.add(environment.stepCount, () => this.clients.sendRequestTo(target));
    }
    const aimRate =
      node === environment.leaders[0] ? settings.leaderAimRate : settings.followerAimRate;
    if (random.chance(aimRate * novelty))
      this.plannedChanges.add(
        environment.stepCount + Math.floor(random.exponential(settings.aimDelaySteps)),
        () => this.inject(random.pick(settings.faultKinds), node),
      );
  }

  /** True if a planned change is due before the next step. */
  get isChangeDue(): boolean {
    return this.plannedChanges.nextTime <= this.environment.stepCount;
  }

  injectAtRandom(): Promise<void> {
    const { random, settings, environment } = this;
    const leader = random.chance(settings.faultAffinity) ? environment.leaders[0] : undefined;
    return this.inject(
      random.pick(settings.faultKinds),
      leader ?? random.pick(environment.cluster.nodes),
    );
  }

  /** Makes the next planned change now. Returns false if there is none. */
  async makeNextChange(): Promise<boolean> {
    const change = this.plannedChanges.takeNext();
    await change?.();
    return change !== undefined;
  }

  /** Once one side of a partition has moved on, the sides differ, and their reunion is a test. */
  private noteProgress(): void {
    const { environment, random, settings } = this;
    this.lastProgressStep = environment.stepCount;
    if (random.chance(settings.healRate)) this.planHeal(MEAN_STEPS_TO_HEAL);
  }

  private bitOf(eventKind: string): number {
    const { bitsByEventKind } = this;
    let bit = bitsByEventKind.get(eventKind);
    if (bit === undefined) bitsByEventKind.set(eventKind, (bit = 256 << bitsByEventKind.size));
    return bit;
  }

  private async inject(kind: FaultKind, node: string): Promise<void> {
    const { environment, random } = this;
    const { nodes } = environment.cluster;
    if (!environment.isRunning(node)) return;
    switch (kind) {
      case 'isolate':
        this.partition('partitions', (from, to) => from === node || to === node);
        return this.hastenTakeover([node]);
      case 'mute':
        this.partition('oneWayPartitions', (from) => from === node);
        return this.hastenTakeover([node]);
      case 'deafen':
        this.partition('oneWayPartitions', (_, to) => to === node);
        return;
      case 'split': {
        const side = [node, ...nodes.slice(3).map(() => random.pick(nodes))];
        this.partition('partitions', (from, to) => side.includes(from) !== side.includes(to));
        return this.hastenTakeover(side);
      }
      case 'cut-links': {
        const cutTargets = new Map(
          nodes.map((from) => [from, nodes.filter(() => random.chance(0.4))]),
        );
        this.partition('oneWayPartitions', (from, to) => cutTargets.get(from)!.includes(to));
        return;
      }
      case 'pause':
        if (!this.mayStopNode()) return;
        environment.pause(node);
        this.planEnd(() => environment.resume(node));
        return this.hastenTakeover([node]);
      case 'crash':
        if (!this.mayCrash() || !this.mayStopNode()) return;
        await environment.perform({ do: 'crash', node });
        this.planEnd(() => environment.restart(node));
        return this.hastenTakeover([node]);
      case 'reboot':
        if (!this.mayCrash()) return;
        await environment.perform({ do: 'crash', node });
        await environment.restart(node);
        if (random.chance(0.5)) await environment.deliverStaleMessages(node);
        return;
      case 'timeout':
        return environment.timeOut(random.pick(nodes));
      case 'stale-messages':
        return environment.deliverStaleMessages(node);
    }
  }

  /** A cluster without a running majority does little, so most faults leave one. */
  private mayStopNode(): boolean {
    const { environment } = this;
    const { nodes } = environment.cluster;
    const runningCount = nodes.filter((node) => environment.isRunning(node)).length;
    return 2 * (runningCount - 1) > nodes.length || this.random.chance(0.2);
  }

  private partition(direction: 'partitions' | 'oneWayPartitions', isCut: LinkTest): void {
    this.environment.faultCounts[direction]++;
    this.partitionCount++;
    this.environment.cutLinks(isCut);
    this.planHeal(this.settings.faultSteps);
  }

  /** Plans the end of the current partition, if no other has replaced it by then. */
  private planHeal(meanSteps: number): void {
    const { environment, partitionCount } = this;
    if (!environment.isPartitioned) return;
    this.planEnd(() => {
      if (partitionCount === this.partitionCount) environment.cutLinks(null);
    }, meanSteps);
  }

  private planEnd(end: () => unknown, meanSteps = this.settings.faultSteps): void {
    const { environment, random } = this;
    this.plannedChanges.add(environment.stepCount + 1 + random.exponential(meanSteps), end);
  }

  /** Saves the steps that the other nodes would spend waiting for the unreachable ones. */
  private async hastenTakeover(unreachableNodes: readonly string[]): Promise<void> {
    const { environment, random, settings } = this;
    if (random.chance(settings.strandRate)) await this.clients.sendRequestTo(unreachableNodes[0]!);
    const otherNodes = environment.cluster.nodes.filter((node) => !unreachableNodes.includes(node));
    if (otherNodes.length > 0 && random.chance(settings.takeoverRate))
      await environment.timeOut(random.pick(otherNodes));
  }
}
