/**
 * Runs a schedule from which actions were removed. One request fewer changes the slots and ballots
 * in all later messages, so a message is identified here by the step that sent it, not by its
 * content. The run records the exact actions, which replay like any other schedule.
 *
 * A saved schedule runs in the same way on nodes whose code has changed.
 */

import { isSameJson } from '../../../base/objects.js';
import { type Envelope, type NodeAction, actingNode } from '../../../schedule/schedule.js';
import type { DrivenCluster, PendingTimer } from '../run/cluster.js';
import { MAX_TICKS_PER_TIMEOUT, timerNameOf } from '../timers/timers.js';
import { isExtensionOf, kindOf } from './message-format.js';
import { nearestMessage } from './similarity.js';

/** An action whose identity stays the same in all shorter schedules. */
export interface Step {
  readonly id: number;
  readonly action: NodeAction;
  /** For an action on a message: the id of the step that sent or duplicated the message. */
  readonly origin?: number;
  /** For a timer: how often it fired until the node sent a message. The default is once. */
  readonly ticks?: number;
  /** If true, the step's first call to each peer goes unanswered until it times out. */
  readonly timesOut?: boolean;
  /** Set on a performed step in which the node sent a message. */
  hasSent?: boolean;
  /** Set on a performed tick at which the node neither sent a message nor reported an event. */
  readonly isSilent?: boolean;
}

/** The origin of the messages that nodes send when the cluster starts. */
export const START = -1;

/**
 * Which message a step uses. `content`: the oldest equal one, as in a replay, or else the nearest.
 * `origin`: one that the step's origin sent. `substitute`: the same, or else a similar message that
 * no other step uses. `burst`: like `substitute`, with all that were sent together on its link, such
 * as a new leader's proposals for every slot.
 * `saved`: the oldest that is equal apart from added or removed fields, or else
 * a similar one of the same kind that no later step names.
 */
export type Matching = 'content' | 'origin' | 'substitute' | 'burst' | 'saved';

/** Below this similarity, two messages are probably of different kinds. */
const MIN_SUBSTITUTE_SIMILARITY = 0.6;

export interface SentMessage extends Envelope {
  readonly origin: number;
  /** The id of the planned step, which differs from `origin` in a burst. */
  readonly plannedOrigin: number;
}

export const linkOf = ({ from, to }: Envelope): string => `${from}>${to}`;

/** How many steps ahead a saved schedule can reserve a message. It keeps long replays fast. */
const MAX_RESERVING_STEPS = 200;

const isCounterpart = (a: Envelope, b: Envelope): boolean =>
  linkOf(a) === linkOf(b) &&
  (isExtensionOf(a.message, b.message) || isExtensionOf(b.message, a.message));

function findSavedMessage(
  wanted: Envelope,
  messages: readonly SentMessage[],
  laterSteps: readonly Step[],
): SentMessage | undefined {
  const counterpart =
    messages.find(({ message }) => isSameJson(message, wanted.message)) ??
    messages.find((message) => isCounterpart(message, wanted));
  if (counterpart !== undefined) return counterpart;
  const kind = kindOf(wanted.message);
  const candidates = messages.filter(({ message }) => kindOf(message) === kind);
  for (const { action } of laterSteps) {
    const index =
      'message' in action ? candidates.findIndex((message) => isCounterpart(message, action)) : -1;
    if (index >= 0) candidates.splice(index, 1);
  }
  return nearestMessage(wanted, candidates, kind === undefined ? MIN_SUBSTITUTE_SIMILARITY : 0);
}

export class AdaptedRun {
  /** The steps that were possible, with their exact messages. */
  readonly performedSteps: Step[] = [];
  /** Includes those that never arrived. */
  readonly sentMessages: SentMessage[] = [];
  /** The messages in flight on each link, oldest first. */
  private readonly links = new Map<string, SentMessage[]>();
  /** For each link, the origins of the messages that the planned steps use. */
  private readonly usedOrigins = new Map<string, Set<number>>();
  /** Such as a back-off, which now has another number than the planned one. */
  private readonly timersAfterTimeouts: PendingTimer[] = [];
  private currentId = START;
  private plannedId = START;
  private nextUnusedId: number;

  constructor(
    private readonly plannedSteps: readonly Step[],
    private readonly matching: Matching,
  ) {
    this.nextUnusedId = plannedSteps.reduce((id, step) => Math.max(id, step.id + 1), 0);
    for (const { action, origin } of plannedSteps)
      if ('message' in action && origin !== undefined) {
        const origins = this.usedOrigins.get(linkOf(action)) ?? new Set();
        this.usedOrigins.set(linkOf(action), origins.add(origin));
      }
  }

  /** Yields the actions for a new cluster. The caller performs each before it asks for the next. */
  *actionsFor(cluster: DrivenCluster): Generator<NodeAction> {
    const onSend = ({ from, to, message }: Envelope): void => {
      const sentMessage = {
        from,
        to,
        message,
        origin: this.currentId,
        plannedOrigin: this.plannedId,
      };
      const sender = this.performedSteps.at(-1);
      if (sender !== undefined) sender.hasSent = true;
      this.messagesOn(sentMessage).push(sentMessage);
      this.sentMessages.push(sentMessage);
    };
    cluster.inFlightMessages.forEach(onSend);
    cluster.listener = { onSend, onTimer: () => undefined };
    for (const [index, step] of this.plannedSteps.entries()) {
      this.plannedId = step.id;
      const actions = this.attemptPlanned(cluster, step, index);
      yield* step.timesOut
        ? this.withTimeouts(cluster, actingNode(step.action)!, actions)
        : actions;
    }
  }

  /** Fires one new timer for each peer that is called, also if a timeout leads to the next call. */
  private *withTimeouts(
    cluster: DrivenCluster,
    node: string,
    actions: Generator<NodeAction>,
  ): Generator<NodeAction> {
    const firstSent = this.sentMessages.length;
    const countPeers = (): number =>
      new Set(this.sentMessages.slice(firstSent).flatMap(({ to }) => (to === node ? [] : to))).size;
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
      yield* this.attempt(cluster, {
        id: this.nextUnusedId++,
        action: { do: 'fire', node, timer },
      });
    }
    this.timersAfterTimeouts.push(...listNewTimers());
  }

  private *attemptPlanned(
    cluster: DrivenCluster,
    step: Step,
    index: number,
  ): Generator<NodeAction> {
    const { id, action } = step;
    if (!('message' in action)) {
      yield* this.attemptAtNode(cluster, step);
      return;
    }
    const messages = this.messagesOn(action);
    const match =
      this.matching === 'saved'
        ? findSavedMessage(
            action,
            messages,
            this.plannedSteps.slice(index + 1, index + MAX_RESERVING_STEPS),
          )
        : this.findMatch(action, step.origin, messages);
    if (match === undefined) return;
    const isBurst = this.matching === 'burst' && action.do === 'deliver';
    const burst = isBurst
      ? messages.filter(({ plannedOrigin }) => plannedOrigin === match.plannedOrigin)
      : [match];
    for (const message of burst)
      yield* this.attemptOn(
        cluster,
        message === match ? id : this.nextUnusedId++,
        message === match ? action : { do: action.do },
        message,
      );
  }

  private messagesOn(envelope: Envelope): SentMessage[] {
    const link = linkOf(envelope);
    if (!this.links.has(link)) this.links.set(link, []);
    return this.links.get(link)!;
  }

  private findMatch(
    wanted: Envelope,
    origin: number | undefined,
    messages: readonly SentMessage[],
  ): SentMessage | undefined {
    if (this.matching === 'content') {
      return (
        messages.find(({ message }) => isSameJson(message, wanted.message)) ??
        nearestMessage(wanted, messages, 0)
      );
    }
    const fromOrigin = messages.filter((message) => message.plannedOrigin === origin);
    const kind = kindOf(wanted.message);
    const isSameKind = ({ message }: SentMessage): boolean => kindOf(message) === kind;
    if (fromOrigin.some(isSameKind))
      return nearestMessage(wanted, fromOrigin.filter(isSameKind), 0);
    if (this.matching === 'origin') return nearestMessage(wanted, fromOrigin, 0);
    const usedOrigins = this.usedOrigins.get(linkOf(wanted));
    const candidates = messages
      .filter((message) => usedOrigins?.has(message.plannedOrigin) !== true && isSameKind(message))
      .reverse();
    return (
      nearestMessage(wanted, candidates, kind === undefined ? MIN_SUBSTITUTE_SIMILARITY : 0) ??
      nearestMessage(wanted, fromOrigin, 0)
    );
  }

  /** A node that counts ticks may now need more of them to send the messages that later steps use. */
  private *attemptAtNode(
    cluster: DrivenCluster,
    { id, action, ticks = 1 }: Step,
  ): Generator<NodeAction> {
    const mustSend =
      action.do === 'fire' && [...this.usedOrigins.values()].some((origins) => origins.has(id));
    const maxTicks = mustSend ? Math.max(ticks, MAX_TICKS_PER_TIMEOUT) : ticks;
    for (let tick = 0; tick < maxTicks; tick++) {
      const step: Step = { id, action: this.withPendingTimer(cluster, action) };
      const eventCount = cluster.recorder.events.length;
      if (!(yield* this.attempt(cluster, step)) || step.hasSent === true) return;
      this.performedSteps.splice(-1, 1, {
        ...step,
        // The id stays with the last tick.
        id: tick + 1 < maxTicks ? this.nextUnusedId++ : id,
        isSilent: action.do === 'fire' && cluster.recorder.events.length === eventCount,
      });
    }
  }

  /** Where messages may be substituted, a missing timer is replaced by the only one of its kind. */
  private withPendingTimer(cluster: DrivenCluster, action: NodeAction): NodeAction {
    if (action.do !== 'fire' || !['substitute', 'burst'].includes(this.matching)) return action;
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

  private *attemptOn(
    cluster: DrivenCluster,
    id: number,
    planned: Omit<Extract<NodeAction, Envelope>, keyof Envelope>,
    sentMessage: SentMessage,
  ): Generator<NodeAction> {
    const kind = planned.do;
    const { from, to, message, origin } = sentMessage;
    const messages = this.messagesOn(sentMessage);
    // A message on a FIFO link arrives only if the messages before it are lost.
    if (cluster.links.fifo === true && kind === 'deliver')
      for (const earlierMessage of messages.slice(0, messages.indexOf(sentMessage)))
        yield* this.attemptOn(cluster, this.nextUnusedId++, { do: 'drop' }, earlierMessage);
    const index = messages.indexOf(sentMessage);
    if (!(yield* this.attempt(cluster, { id, origin, action: { ...planned, from, to, message } })))
      return;
    if (kind !== 'duplicate') messages.splice(index, 1);
    else if (cluster.links.fifo === true) messages.splice(index + 1, 0, messages.pop()!);
  }

  private *attempt(cluster: DrivenCluster, step: Step): Generator<NodeAction, boolean> {
    const actionCountBefore = cluster.performedActions.length;
    this.currentId = step.id;
    // The step is recorded first, because the generator is not resumed if the step ends the run.
    this.performedSteps.push(step);
    yield step.action;
    const wasPossible = cluster.performedActions.length > actionCountBefore;
    if (!wasPossible) this.performedSteps.pop();
    return wasPossible;
  }
}
