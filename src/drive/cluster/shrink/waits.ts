/** Fires the timers of an AdaptedRun, as often as the later steps need. */

import { type NodeAction, ticksOf, withTicks } from '../../../schedule/schedule.js';
import type { PendingTimer } from '../run/cluster.js';
import { MAX_TICKS_PER_TIMEOUT, timerNameOf } from '../timers/timers.js';
import type { Matcher } from './matching.js';
import type { Actions, Performer } from './performer.js';
import type { Fire, Heartbeat, PerformedStep, Step, Wait } from './step.js';

export class Waits {
  /** Such as a back-off, which now has another number than the planned one. */
  private readonly timersAfterTimeouts: PendingTimer[] = [];

  constructor(
    private readonly performer: Performer,
    private readonly matcher: Matcher,
    private readonly substitutesTimers: boolean,
  ) {}

  /** Fires one new timer for each peer that is called, also if a timeout leads to the next call. */
  *withTimeouts(node: string, actions: Actions): Actions {
    const { performer } = this;
    const { cluster, sent } = performer;
    const firstSent = sent.length;
    const countPeers = (): number =>
      new Set(sent.slice(firstSent).flatMap(({ to }) => (to === node ? [] : to))).size;
    const oldTimers = new Set(cluster.timersAt(node));
    // A layer's own timers only repeat a segment.
    const listNewTimers = (): PendingTimer[] =>
      cluster
        .timersAt(node)
        .filter((each) => !oldTimers.has(each) && !each.timer.startsWith('tcp-'));
    yield* actions;
    for (let count = 0; count < countPeers(); count++) {
      const timer = listNewTimers()[0]?.timer;
      if (timer === undefined) break;
      yield* performer.perform({ id: performer.newId(), action: { do: 'fire', node, timer } });
    }
    this.timersAfterTimeouts.push(...listNewTimers());
  }

  /** A node that counts ticks may now need more of them to send the messages that later steps use. */
  *tick({ id, ticks = 1, routine }: Step, action: Fire): Actions {
    const { performer } = this;
    const mustSend = this.matcher.listUses(id).length > 0;
    const planned = Math.max(ticks, ticksOf(action));
    const joinsTicks =
      routine !== undefined || action.ticks !== undefined || performer.cluster.takesTicks;
    for (let left = mustSend ? Math.max(planned, MAX_TICKS_PER_TIMEOUT) : planned; left > 0;) {
      const step = yield* this.fire(action, joinsTicks ? left : 1, id);
      if (step === undefined || step.hasSent === true) return;
      left -= ticksOf(step.action);
      // The id stays with the last tick.
      if (left > 0) step.id = performer.newId();
    }
  }

  /** Lets time pass at a node until it sends what later steps use, or has the step's effect. */
  *wait({ id, routine = new Set() }: Step, action: Fire, wait: Wait): Actions {
    const { performer, matcher } = this;
    const { seeksEffect, maxTicks, heartbeat } = wait;
    const isUsed = matcher.listUses(id).length > 0;
    if (!isUsed && !seeksEffect) return;
    const lastTick = maxTicks + MAX_TICKS_PER_TIMEOUT;
    let nextBeat = heartbeat?.gap ?? Infinity;
    for (let ticks = 0; ticks < lastTick;) {
      if (heartbeat !== undefined && ticks >= nextBeat) {
        yield* this.hear(heartbeat, action.node);
        nextBeat = ticks + heartbeat.gap;
      }
      const sentCount = performer.sent.length;
      const left = Math.min(nextBeat, lastTick) - ticks;
      const tick = (yield* this.fire(action, left)) ?? (yield* this.fireNext(action));
      if (tick === undefined) return;
      ticks += ticksOf(tick.action);
      yield* performer.pass(
        performer.sent.slice(sentCount),
        matcher.dialsFor(id),
        matcher.isPlanned,
      );
      const sent = performer.sent.slice(sentCount);
      const isDone = tick.hasEffects
        ? !isUsed || sent.some(matcher.isPlanned)
        : isUsed && matcher.coversUses(id, sent);
      const isOverdue = ticks >= maxTicks && sent.some(({ isUpkeep }) => !isUpkeep);
      if (isDone || isOverdue) return yield* performer.pass(sent, routine, matcher.isPlanned);
      yield* performer.pass(sent, wait.routine);
    }
  }

  /** Lets time pass at a peer until it sends its heartbeat to the node. */
  private *hear({ action, routine, gap }: Heartbeat, node: string): Actions {
    const { performer } = this;
    const sentCount = performer.sent.length;
    for (let left = gap + 1; left > 0;) {
      const tick = yield* this.fire(action, left);
      if (tick === undefined || performer.sent.slice(sentCount).some(({ to }) => to === node))
        break;
      left -= ticksOf(tick.action);
    }
    yield* performer.pass(performer.sent.slice(sentCount), routine, this.matcher.isPlanned);
  }

  private *fireNext(action: Fire): Actions<PerformedStep | undefined> {
    const next = this.performer.cluster.timersAt(action.node)[0];
    return next && (yield* this.fire({ ...action, timer: next.timer }, 1));
  }

  private fire(
    action: Fire,
    maxTicks: number,
    id = this.performer.newId(),
  ): Actions<PerformedStep | undefined> {
    return this.performer.perform({
      id,
      action: withTicks(this.withPendingTimer(action), maxTicks),
    });
  }

  /** A missing timer may be replaced by the only one of its kind. */
  private withPendingTimer(action: Fire): NodeAction {
    if (!this.substitutesTimers) return action;
    const { cluster } = this.performer;
    const renumbered = this.timersAfterTimeouts.find(
      (each) =>
        each.node === action.node &&
        cluster.isPending(each) &&
        timerNameOf(each.timer) === timerNameOf(action.timer),
    );
    if (renumbered !== undefined) return { ...action, timer: renumbered.timer };
    const ids = cluster.timersAt(action.node).map(({ timer }) => timer);
    if (ids.includes(action.timer)) return action;
    const substitutes = ids.filter((id) => timerNameOf(id) === timerNameOf(action.timer));
    return substitutes.length === 1 ? { ...action, timer: substitutes[0]! } : action;
  }
}
