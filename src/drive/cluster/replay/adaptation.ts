/**
 * Follows a saved schedule on nodes that no longer do exactly what it says, as after a change to a
 * timeout. The requests and faults stay. Time passes at a node for as long as the saved messages
 * need, and TCP does its own upkeep.
 */

import { wordingOf } from '../../../schedule/idle-steps.js';
import {
  type Envelope,
  type NodeAction,
  actingNode,
  ticksOf,
  withTicks,
} from '../../../schedule/schedule.js';
import { segmentOf } from '../../../schedule/segment.js';
import type { DrivenCluster } from '../run/cluster.js';
import { MAX_RESERVING_STEPS, Matcher } from '../shrink/matching.js';
import { kindOf, textOf } from '../shrink/message-format.js';
import { type Actions, Performer } from '../shrink/performer.js';
import {
  type Fire,
  type OnMessage,
  type PerformedStep,
  type SentMessage,
  type Step,
  pairOf,
  routeOf,
} from '../shrink/step.js';
import { timerNameOf } from '../timers/timers.js';

export interface Manner {
  /** The factor by which each saved wait is longer. */
  readonly pace: number;
  /**
   * If true, a node gets time to send a message that differs from the saved one only in its numbers.
   * If it sends none of that kind, it exchanges with the recipient whatever they have just sent.
   */
  readonly insists: boolean;
}

/** The saved firings of one timer, between two other inputs of its node. */
interface Series {
  readonly action: Fire;
  /** The saved ticks of the node's earlier series. */
  readonly earlierTicks: number;
  savedTicks: number;
  firedTicks: number;
  /** Set once the node has sent what the schedule uses next. */
  isDone: boolean;
  hasEnded: boolean;
}

/** To send a missing message, a node gets this many ticks for each saved one, and a few more. */
const PATIENCE = { factor: 3, ticks: 2 };

const MAX_FLOWING_MESSAGES = 500;
const MAX_FINAL_TIMERS = 30;

/** Marks the saved segments that have brought no new data. */
function stepsOf(actions: readonly NodeAction[]): Step[] {
  const arrived = new Set<string>();
  return actions.map((action, id) => {
    const segment = 'message' in action ? segmentOf(action) : undefined;
    const write = segment && `${segment.stream} ${segment.lastWrite}`;
    const isUpkeep = segment !== undefined && (segment.lastWrite < 0 || arrived.has(write!));
    if (write !== undefined && action.do === 'deliver') arrived.add(write);
    return { id, action, isUpkeep, routine: new Set() };
  });
}

export class Adaptation {
  private readonly steps: readonly Step[];
  private readonly matcher: Matcher;
  private readonly seriesByNode = new Map<string | null, Series>();
  private performer!: Performer;
  /** The number of messages that were sent before the latest request, timer or fault. */
  private oldCount = 0;

  /** For the kinds of message that earlier runs have seen, `sentByTimers` tells if a timer has sent one. */
  constructor(
    actions: readonly NodeAction[],
    private readonly manner: Manner,
    private readonly sentByTimers: ReadonlyMap<unknown, boolean>,
  ) {
    this.steps = stepsOf(actions);
    this.matcher = new Matcher(this.steps, 'saved');
  }

  get performedSteps(): readonly PerformedStep[] {
    return this.performer.steps;
  }

  get sentMessages(): readonly SentMessage[] {
    return this.performer.sent;
  }

  *actionsFor(cluster: DrivenCluster): Actions {
    const performer = (this.performer = new Performer(cluster, this.steps.length));
    for (const { id, action, isUpkeep } of this.steps) {
      performer.plannedId = id;
      if (!('message' in action)) this.oldCount = performer.sent.length;
      const series = this.seriesByNode.get(actingNode(action));
      if (series !== undefined && action.do !== 'fire' && !isUpkeep) series.hasEnded = true;
      if ('message' in action) yield* this.attemptOnMessage(id, action);
      else if (action.do === 'fire') yield* this.passTime(id, action);
      else if (action.do !== 'wait') yield* performer.perform({ id, action });
      else
        yield* performer.perform({
          id,
          action: { ...action, ms: Math.ceil(action.ms * this.manner.pace) },
        });
    }
    if (this.steps.at(-1)?.action.do !== 'quiet') yield* this.finish();
  }

  /**
   * The last request may need longer than it did. So time goes on passing where it has since, and
   * messages flow where they have. In the end they flow everywhere.
   */
  private *finish(): Actions {
    const actions = this.steps.map(({ action }) => action);
    const ending = actions.slice(
      Math.max(
        0,
        actions.findLastIndex((action) => action.do === 'propose'),
      ),
    );
    const pairs = new Set(
      ending.flatMap((action) => (action.do === 'deliver' ? pairOf(action) : [])),
    );
    const flow = (first: number): Actions =>
      this.flow(first, (message) => pairs.has(pairOf(message)));
    yield* flow(this.oldCount);
    for (const action of ending.filter((each) => each.do === 'fire').slice(-MAX_FINAL_TIMERS)) {
      const sentCount = this.performer.sent.length;
      yield* this.fire(action, this.performer.newId(), ticksOf(action));
      yield* flow(sentCount);
    }
    yield* this.flow(0, () => true);
  }

  private *attemptOnMessage(id: number, action: OnMessage): Actions {
    const { performer } = this;
    const isNeeded = action.do === 'deliver' && !this.steps[id]!.isUpkeep;
    const match = isNeeded ? yield* this.obtain(id, action) : this.find(id, action);
    const isReserved = (message: SentMessage): boolean => this.isUsedAfter(id, message);
    if (match !== undefined) {
      if (isNeeded && !this.overtakes(id)) yield* performer.clearWayFor(match);
      yield* performer.performOn(match, action, id);
    } else if (isNeeded && this.manner.insists) {
      const pair = pairOf(action);
      yield* this.flow(
        this.oldCount,
        (message) => pairOf(message) === pair && !isReserved(message),
      );
    }
  }

  private find(id: number, action: Envelope): SentMessage | undefined {
    const messages = this.performer.links.on(action);
    const expected = messages.filter(({ origin }) => !this.performer.unplannedIds.has(origin));
    return this.matcher.find(id, expected) ?? this.matcher.find(id, messages);
  }

  /** True if the saved write has arrived before an earlier one of its stream. */
  private overtakes(id: number): boolean {
    const [own, ...later] = this.steps
      .slice(id, id + MAX_RESERVING_STEPS)
      .flatMap(({ action, isUpkeep }) =>
        action.do === 'deliver' && !isUpkeep ? [segmentOf(action)] : [],
      );
    return later.some(
      (other) => other?.stream === own?.stream && (other?.lastWrite ?? 0) < (own?.lastWrite ?? 0),
    );
  }

  /** Lets the sender connect, and then lets time pass at it, unless only an input makes it send such a message. */
  private *obtain(id: number, action: OnMessage): Actions<SentMessage | undefined> {
    const series = this.seriesByNode.get(action.from);
    const mayWait = series !== undefined && this.sentByTimers.get(kindOf(action.message)) !== false;
    const savedTicks =
      (series?.savedTicks ?? 0) + (this.manner.insists ? (series?.earlierTicks ?? 0) : 0);
    const maxTicks = PATIENCE.factor * savedTicks + PATIENCE.ticks;
    const wording = wordingOf(textOf(action));
    const suffices = (match: SentMessage | undefined): boolean =>
      match !== undefined && (!this.manner.insists || wordingOf(textOf(match)) === wording);
    for (;;) {
      if (!suffices(this.find(id, action))) yield* this.performer.connect(action);
      const match = this.find(id, action);
      if (suffices(match) || !mayWait || series.firedTicks >= maxTicks) return match;
      if (!(yield* this.continue(series, this.performer.newId(), maxTicks))) return match;
    }
  }

  private *passTime(id: number, action: Fire): Actions {
    const { performer, seriesByNode } = this;
    let series = seriesByNode.get(action.node);
    if (
      series === undefined ||
      series.hasEnded ||
      timerNameOf(series.action.timer) !== timerNameOf(action.timer)
    )
      series = {
        action,
        earlierTicks: series ? series.earlierTicks + series.savedTicks : 0,
        savedTicks: 0,
        firedTicks: 0,
        isDone: false,
        hasEnded: false,
      };
    seriesByNode.set(action.node, Object.assign(series, { action }));
    series.savedTicks += ticksOf(action);
    const maxTicks = Math.max(1, Math.floor(this.manner.pace * series.savedTicks));
    for (
      let stepId = id;
      !series.isDone && series.firedTicks < maxTicks;
      stepId = performer.newId()
    ) {
      const sentCount = performer.sent.length;
      if (!(yield* this.continue(series, stepId, maxTicks))) return;
      series.isDone = performer.sent
        .slice(sentCount)
        .some((message) => this.isUsedAfter(id, message));
    }
  }

  /** Returns false if the node has no timer. */
  private *continue(series: Series, id: number, maxTicks: number): Actions<boolean> {
    const ticks = yield* this.fire(series.action, id, maxTicks - series.firedTicks);
    series.firedTicks += ticks;
    return ticks > 0;
  }

  /** Fires the saved timer, or one like it, or else the node's next one. Returns the number of ticks. */
  private *fire(action: Fire, id: number, maxTicks: number): Actions<number> {
    const timers = this.performer.cluster.timersAt(action.node).map(({ timer }) => timer);
    const timer = timers.includes(action.timer)
      ? action.timer
      : (timers.find((each) => timerNameOf(each) === timerNameOf(action.timer)) ?? timers[0]);
    if (timer === undefined) return 0;
    const step = yield* this.performer.perform({
      id,
      action: withTicks({ ...action, timer }, maxTicks),
    });
    return ticksOf(step!.action);
  }

  /** True if a later step delivers such a message. */
  private isUsedAfter(id: number, message: SentMessage): boolean {
    if (message.isUpkeep && !message.isHandshake) return false;
    return this.steps
      .slice(id + 1, id + MAX_RESERVING_STEPS)
      .some(({ action }) => action.do === 'deliver' && routeOf(action) === routeOf(message));
  }

  /** Delivers the messages from this index on, in the order in which they are sent. */
  private *flow(first: number, mayArrive: (message: SentMessage) => boolean): Actions {
    const { sent, links, steps } = this.performer;
    const lastCount = steps.length + MAX_FLOWING_MESSAGES;
    for (let index = first; index < sent.length && steps.length < lastCount; index++) {
      const message = sent[index]!;
      if (!links.on(message).includes(message) || !mayArrive(message)) continue;
      yield* this.performer.clearWayFor(message);
      yield* this.performer.performOn(message, { do: 'deliver' });
    }
  }
}
