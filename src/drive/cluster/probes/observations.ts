/** The steps that probe.ts has watched, with the questions that both kinds of inference ask of them. */

import { type TimerKind, findKind, listKinds } from '../timers/timer-kinds.js';
import type { PendingTimer } from '../timers/timers.js';
import type { WatchedStep } from './watched-run.js';

type Steps = readonly WatchedStep[];

interface Run {
  readonly steps: Steps;
  readonly timers: readonly PendingTimer[];
}

export interface HealthyRun extends Run {
  /** The steps until the first request has completed, which include the election. */
  readonly start: Steps;
  /** Steps long after the latest request. */
  readonly idle: Steps;
  /** For each request that went to a leader, the steps from its arrival to its completion. */
  readonly requests: readonly Steps[];
}

/** A longer chain of timers, each of which sets the next, is taken to go on forever. */
const MAX_FINITE_CHAIN = 4;

/** A timer that is pending for this share of the idle time runs all the time. */
const PERIODIC_SHARE = 0.75;

/** Returns true if the node reports a ballot that no other node has asked for. */
export const reportsCampaign = ({ input, eventKinds }: WatchedStep): boolean =>
  input !== 'deliver' && (eventKinds.includes('prepare') || eventKinds.includes('promise'));

/** *Routine* messages are those that an idle cluster sends. Without heartbeats, it also holds elections. */
export const routineShapesOf = ({ idle }: HealthyRun): Set<string> =>
  new Set(idle.flatMap((step) => (reportsCampaign(step) ? [] : step.sentShapes)));

export class Observations {
  readonly kinds: readonly TimerKind[];
  readonly routineShapes: ReadonlySet<string>;
  readonly idleMs: number;
  /** The kinds that keep firing without any request. */
  readonly periodicKinds = new Set<TimerKind>();

  constructor(
    readonly healthy: HealthyRun,
    readonly cutOff: Run,
  ) {
    const { idle } = healthy;
    this.kinds = listKinds([healthy.timers, cutOff.timers]);
    this.routineShapes = routineShapesOf(healthy);
    this.idleMs = idle.length === 0 ? 0 : idle.at(-1)!.atMs - idle[0]!.atMs;
    for (const kind of this.kinds)
      if (this.setsItselfForever(kind) || this.fillsIdleTime(kind)) this.periodicKinds.add(kind);
  }

  kindOf({ fired }: WatchedStep): TimerKind | undefined {
    return fired && findKind(this.kinds, fired);
  }

  /** Returns the shapes of a step's messages that are not routine. */
  newsOf({ sentShapes }: WatchedStep): string[] {
    return sentShapes.filter((shape) => !this.routineShapes.has(shape));
  }

  /** Lists a firing, the one that set its timer, and so on back, while `isLink` holds. */
  chainOf(step: WatchedStep, isLink: (step: WatchedStep) => boolean): WatchedStep[] {
    const chain = [step];
    for (let link = step.parent; link?.fired && isLink(link); link = link.parent) chain.push(link);
    return chain;
  }

  /** Of timers that set each other in a circle, such as a retry and its sync, the longest counts. */
  private setsItselfForever(kind: TimerKind): boolean {
    const lengths = new Map<WatchedStep | undefined, number>();
    return [...this.healthy.steps, ...this.cutOff.steps].some((step) => {
      if (step.fired === undefined || step.fired.afterMs > kind.maxMs) return false;
      const length = (lengths.get(step.parent) ?? 0) + Number(this.kindOf(step) === kind);
      lengths.set(step, length);
      return length > MAX_FINITE_CHAIN;
    });
  }

  /** A loop that calls a peer and then sleeps sets its timer only when the reply arrives. */
  private fillsIdleTime(kind: TimerKind): boolean {
    const firings = this.healthy.idle.filter((step) => this.kindOf(step) === kind);
    const atOneNode = firings.filter(({ node }) => node === firings[0]!.node);
    const pendingMs = atOneNode.reduce((sum, { fired }) => sum + fired!.afterMs, 0);
    return atOneNode.length > MAX_FINITE_CHAIN && pendingMs > PERIODIC_SHARE * this.idleMs;
  }
}
