/** Performs the steps of a simulated run as schedule actions, and observes them from outside. */
import { MAX_TICKS_PER_TIMEOUT } from '../timers.js';
import type { DrivenCluster, InFlightMessage, PendingTimer } from '../cluster.js';
import type { NodeAction } from '../../../report/schedule/schedule.js';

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

/** A subclass decides when each message arrives. */
export abstract class Stepper {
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
  /** The messages and timers that the latest action produced. */
  private sentCount = 0;
  private timerCount = 0;

  constructor(
    readonly cluster: DrivenCluster,
    readonly isOver: () => boolean,
    private readonly observe: (step: NodeStep) => void,
  ) {
    cluster.listener = {
      onSend: (message) => {
        this.sentCount++;
        this.send(message);
      },
      onTimer: (timer) => {
        this.timerCount++;
        this.startTimer?.(timer);
      },
    };
  }

  isRunning(node: string): boolean {
    return !this.cluster.crashedNodes.has(node);
  }

  /** Returns true if the latest step has an event of one of these kinds. */
  hasReported({ firstEventIndex }: NodeStep, kinds: readonly string[]): boolean {
    const { events } = this.cluster.recorder;
    for (let index = firstEventIndex; index < events.length; index++)
      if (kinds.includes(events[index]!.kind)) return true;
    return false;
  }

  /** Returns true if the node decided a value or answered a client in the latest step. */
  hasCompleted(step: NodeStep): boolean {
    return this.hasReported(step, this.cluster.profile.completionKinds);
  }

  /** Performs an action, unless the run is over. The result is a promise only if it must wait. */
  perform(action: ActionAtNode): Promise<void> | undefined {
    const firstEventIndex = this.beginAction();
    const { node, do: input } = action;
    const outcome = !this.isOver() && this.cluster.applyAtOnce(action);
    if (outcome instanceof Promise)
      return outcome.then(() => {
        if (input !== 'crash') this.endStep(node, input, firstEventIndex);
      });
    if (outcome) this.endStep(node, input, firstEventIndex);
    return undefined;
  }

  /** Fires a node's timers early, until the node sends a message. Returns false if it sends none. */
  protected async fireTimers(
    node: string,
    choose: (timers: readonly PendingTimer[]) => PendingTimer,
  ): Promise<boolean> {
    for (let tick = 0; tick < MAX_TICKS_PER_TIMEOUT && this.isRunning(node); tick++) {
      const timers = this.cluster.timersAt(node);
      if (timers.length === 0) break;
      if (tick === 0) this.faultCounts.earlyTimers++;
      await this.perform({ do: 'fire', node, timer: choose(timers).timer });
      if (this.sentCount > 0) return true;
    }
    return false;
  }

  /** The result is a promise only if the node answers asynchronously. */
  protected deliver(message: InFlightMessage): Promise<void> | undefined {
    if (this.isOver()) return undefined;
    const firstEventIndex = this.beginAction();
    const outcome = this.cluster.applyToMessage('deliver', message);
    if (outcome instanceof Promise)
      return outcome.then(() => this.endStep(message.to, 'deliver', firstEventIndex));
    this.endStep(message.to, 'deliver', firstEventIndex);
    return undefined;
  }

  protected abstract send(message: InFlightMessage): void;

  protected startTimer?(timer: PendingTimer): void;

  /** Returns the index of the action's first event. */
  private beginAction(): number {
    this.sentCount = 0;
    this.timerCount = 0;
    return this.cluster.recorder.events.length;
  }

  protected endStep(node: string, input: NodeStep['input'], firstEventIndex: number): void {
    const { sentCount, timerCount } = this;
    this.stepCount++;
    if (sentCount > 1 && input !== 'fire' && node !== this.leaders[0])
      this.leaders = [node, ...this.leaders.slice(0, 1)];
    this.observe({ node, input, firstEventIndex, sentCount, timerCount });
  }
}
