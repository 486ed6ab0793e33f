/**
 * Chooses the timers with which a node finishes its deferred work, and those with which time passes
 * at it. Each method yields firings, and the caller performs one before it asks for the next.
 */

import type { RandomChoices } from '../../../base/random-choices.js';
import type { DrivenCluster, InFlightMessage, PendingTimer } from '../run/cluster.js';
import { findKind } from '../timers/timer-kinds.js';
import { type TimerRole, type TimerRoles, TICK_SPANS } from '../timers/timer-roles.js';
import { shapeIn } from './message-shape.js';

/** A node's step, whose lists grow as further timers fire in it. */
interface Step {
  readonly node: string;
  readonly input: string;
  readonly fired: PendingTimer | undefined;
  readonly sent: readonly InFlightMessage[];
  readonly timers: readonly PendingTimer[];
  readonly laterTicks: readonly PendingTimer[];
}

/** A timer, and the most ticks that it may have in one action. */
export type Firing = readonly [timer: PendingTimer, ticks: number];

interface Goal {
  /** Timers with a higher rank are tried first. */
  readonly rank: (role: TimerRole) => number;
  /** Chooses among those of equal rank, which are listed earliest first. */
  readonly choose: (timers: readonly PendingTimer[], random: RandomChoices) => PendingTimer;
}

const highest = (
  timers: readonly PendingTimer[],
  score: (timer: PendingTimer) => number,
): PendingTimer => timers.reduce((best, timer) => (score(timer) > score(best) ? timer : best));

const beforeHousekeeping = ({ isHousekeeping }: TimerRole): number => (isHousekeeping ? 0 : 1);

/** What a run can wait for at a node. */
const GOALS = {
  /** A leader does not campaign, so its heartbeat ends the wait. */
  campaign: {
    rank: ({ isTimeout, isHeartbeat }) => (isTimeout ? 2 : isHeartbeat ? 1 : 0),
    choose: (timers) => highest(timers, ({ afterMs }) => afterMs),
  },
  heartbeat: {
    rank: (role) => (role.isHeartbeat ? 2 : beforeHousekeeping(role)),
    choose: (timers) => highest(timers, ({ afterMs }) => -afterMs),
  },
  /** The timers of earlier calls may still be set. */
  'end of call': {
    rank: beforeHousekeeping,
    choose: (timers) => highest(timers, ({ rank }) => rank),
  },
  'next message': { rank: beforeHousekeeping, choose: (timers) => timers[0]! },
  'any message': { rank: beforeHousekeeping, choose: (timers, random) => random.pick(timers) },
  /** A poll or a status report may look like housekeeping, and yet spread decisions. */
  'routine message': {
    rank: ({ isTimeout }) => (isTimeout ? 0 : 1),
    choose: (timers, random) => random.pick(timers),
  },
} satisfies Record<string, Goal>;

export type TimeGoal = keyof typeof GOALS;

/** Bounds a step in which each timer sets the next. */
const MAX_WORK_TIMERS_PER_STEP = 20;

/** How a run departs from nodes that finish their work at once and do nothing else. */
export interface TimeFaults {
  /** Returns true to leave a node's deferred work pending. */
  readonly holdsWork: () => boolean;
  /** May pick one of the timers without a role in the protocol, which fires before a campaign. */
  readonly pickAside?: (timers: readonly PendingTimer[]) => PendingTimer | undefined;
}

/** Each run draws these probabilities. Pending work opens the window for a crash before a sync. */
const FAULT_RATES = { hold: [0, 0, 0, 0, 0.2, 1], aside: [0, 0.2, 0.7] };

export function drawTimeFaults(random: RandomChoices): TimeFaults {
  const rates = random.pickEach(FAULT_RATES);
  return {
    holdsWork: () => random.chance(rates.hold),
    pickAside: (timers) => (random.chance(rates.aside) ? random.pick(timers) : undefined),
  };
}

export class NodeTime {
  /** False if every step ends with the node's answer. */
  readonly extendsSteps: boolean;
  private readonly heldWorkByNode = new Map<string, PendingTimer>();

  constructor(
    private readonly cluster: DrivenCluster,
    private readonly roles: TimerRoles,
    private readonly faults?: TimeFaults,
  ) {
    this.extendsSteps = roles.kinds.some(
      ({ isDeferredWork, polls, ticksPerStep = 1 }) =>
        isDeferredWork === true || polls !== undefined || ticksPerStep > 1,
    );
  }

  roleOf(timer: PendingTimer): TimerRole {
    return findKind(this.roles.kinds, timer) ?? this.roles.unknown;
  }

  /** Returns true if no single timer makes the node campaign. */
  countsTicks(node: string): boolean {
    return this.cluster.timersAt(node).some((timer) => this.roleOf(timer).isCounted);
  }

  ticksPerStepOf(timer: PendingTimer): number {
    return this.extendsSteps ? (this.roleOf(timer).ticksPerStep ?? 1) : 1;
  }

  /** Counts a step together with the silent ones that have preceded it in its first action. */
  countSteps({ fired, laterTicks: { length } }: Step): number {
    return length === 0 ? 1 : 1 + Math.floor(length / this.ticksPerStepOf(fired!));
  }

  /** Returns the timer for which the node's work is left waiting. */
  heldWorkAt(node: string): PendingTimer | undefined {
    const timer = this.heldWorkByNode.get(node);
    return timer !== undefined && this.cluster.isPending(timer) ? timer : undefined;
  }

  /**
   * Yields the firings that belong to a step, so that policies see a node that answers at once. It
   * takes the number of ticks that each has had.
   */
  *restOf(step: Step): Generator<Firing, void, number> {
    const firedRole = step.fired && this.roleOf(step.fired);
    // Only an input's work is held, or a wait could not tell whether the node has campaigned.
    const mayHold = step.fired === undefined;
    if (mayHold && this.heldWorkAt(step.node)) return;
    const ticksPerStep = firedRole?.ticksPerStep ?? 1;
    let ticksLeft = ticksPerStep - 1 - (step.laterTicks.length % ticksPerStep);
    let polledMs = step.input === 'fire' && firedRole?.polls ? Infinity : 0;
    for (let workCount = 0; workCount < MAX_WORK_TIMERS_PER_STEP;) {
      const timers = this.cluster.timersAt(step.node);
      const work =
        timers.find((timer) => this.roleOf(timer).isDeferredWork) ??
        timers.find((timer) => this.picksUpWork(timer, step, polledMs));
      if (work === undefined) {
        if (ticksLeft === 0 || this.hasNews(step)) return;
        const tick = timers.find((timer) => this.roleOf(timer) === firedRole);
        if (tick === undefined) return;
        ticksLeft -= yield [tick, ticksLeft];
      } else if (mayHold && this.faults?.holdsWork()) {
        this.heldWorkByNode.set(step.node, work);
        return;
      } else {
        const polls = this.countPolls(work, timers, polledMs);
        const ticks = yield [work, Math.min(polls, MAX_WORK_TIMERS_PER_STEP - workCount)];
        if (this.roleOf(work).polls) polledMs += ticks * work.afterMs || Infinity;
        workCount += ticks;
      }
    }
  }

  /** Yields firings until the node reaches the goal, and takes the step of each. Returns false if it does not. */
  *until(goal: TimeGoal, node: string, random: RandomChoices): Generator<Firing, boolean, Step> {
    const { rank, choose } = GOALS[goal];
    const aside = goal === 'campaign' ? this.pickAside(node) : undefined;
    if (aside !== undefined && this.reaches(goal, yield [aside, this.ticksPerStepOf(aside)]))
      return true;
    /** For a timer that was set during this wait, the steps in a row that led to it. */
    const depths = new Map<PendingTimer, number>();
    for (let count = 0; count < this.roles.maxStepsPerWait;) {
      const timers = this.cluster
        .timersAt(node)
        .filter((timer) => (depths.get(timer) ?? 0) < this.roleOf(timer).maxSilentSteps);
      if (timers.length === 0) break;
      const ranks = timers.map((timer) => rank(this.roleOf(timer)));
      const topRank = Math.max(...ranks);
      const choices = timers.filter((_, index) => ranks[index] === topRank);
      const timer = choose(choices, random);
      const depth = depths.get(timer) ?? 0;
      const stepsLeft = Math.min(
        this.roleOf(timer).maxSilentSteps - depth,
        this.roles.maxStepsPerWait - count,
      );
      const step = yield [timer, this.countWaitingTicks(timer, choices.length > 1 ? 1 : stepsLeft)];
      if (this.reaches(goal, step)) return true;
      count += this.countSteps(step);
      for (const next of step.timers) depths.set(next, depth + this.countSteps(step));
    }
    return false;
  }

  /** Returns the ticks of up to so many whole steps, as far as they stay well below a timeout. */
  private countWaitingTicks(timer: PendingTimer, maxSteps: number): number {
    const ticksPerStep = this.ticksPerStepOf(timer);
    const spanMs = TICK_SPANS.wait * (this.roles.shortestTimeoutMs ?? 0);
    const steps = timer.afterMs > 0 ? Math.floor(spanMs / (timer.afterMs * ticksPerStep)) : 1;
    return ticksPerStep * Math.max(1, Math.min(steps, maxSteps));
  }

  /** Counts the firings in a row that may pick up work. Several polling timers take turns. */
  private countPolls(
    timer: PendingTimer,
    timers: readonly PendingTimer[],
    polledMs: number,
  ): number {
    const { polls } = this.roleOf(timer);
    const isAlone = timers.every((other) => other === timer || !this.roleOf(other).polls);
    return polls && isAlone && timer.afterMs > 0
      ? Math.floor((polls.withinMs - polledMs) / timer.afterMs)
      : 1;
  }

  private pickAside(node: string): PendingTimer | undefined {
    const timers = this.cluster
      .timersAt(node)
      .filter((timer) => GOALS.campaign.rank(this.roleOf(timer)) === 0);
    return timers.length === 0 ? undefined : this.faults?.pickAside?.(timers);
  }

  private reaches(goal: TimeGoal, step: Step): boolean {
    if (goal === 'routine message') return step.sent.length > 0;
    return GOALS[goal].rank(this.roleOf(step.fired!)) > 0
      ? this.hasNews(step)
      : step.sent.some(({ message }) =>
          this.roles.campaignShapes.includes(shapeIn(this.cluster, message)),
        );
  }

  private hasNews({ sent }: Step): boolean {
    const { chatterShapes } = this.roles;
    return sent.some(
      ({ message }) =>
        chatterShapes.length === 0 || !chatterShapes.includes(shapeIn(this.cluster, message)),
    );
  }

  /** Nothing shows whether work waits for a periodic timer, except that the node has not answered. */
  private picksUpWork(timer: PendingTimer, step: Step, polledMs: number): boolean {
    const { polls } = this.roleOf(timer);
    return (
      polls !== undefined &&
      polledMs + timer.afterMs <= polls.withinMs &&
      (step.input === 'propose' || !polls.onlyRequests) &&
      !this.hasNews(step)
    );
  }
}
