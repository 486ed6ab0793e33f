/** Performs single actions for an AdaptedRun, and records which step has sent each message. */

import { type Envelope, type NodeAction, ticksOf, withTicks } from '../../../schedule/schedule.js';
import { segmentOf } from '../../../schedule/segment.js';
import type { DrivenCluster } from '../run/cluster.js';
import { Links } from './links.js';
import {
  type OnMessage,
  type PerformedStep,
  type SentMessage,
  START,
  dialingRouteOf,
  routineRouteOf,
} from './step.js';

/** Each action is performed before the next is asked for. */
export type Actions<Result = void> = Generator<NodeAction, Result>;

type MessageAction = Omit<OnMessage, keyof Envelope>;

/** Returns true for a message that must stay in flight, because a later step takes it. */
type IsPlanned = (message: SentMessage) => boolean;

/** Bounds the messages that follow each other unplanned, as when a refused program dials again. */
const MAX_ROUTINE_STEPS = 200;

export class Performer {
  readonly steps: PerformedStep[] = [];
  /** Includes those that never arrived. */
  readonly sent: SentMessage[] = [];
  readonly links: Links = new Links();
  /** The deliveries that have only cleared the way for a later write. */
  readonly unplannedIds: Set<number> = new Set<number>();
  /** The planned step that is under way. */
  plannedId: number = START;

  constructor(
    readonly cluster: DrivenCluster,
    private nextUnusedId: number,
  ) {
    const onSend = ({ from, to, message }: Envelope): void => {
      const sender = this.steps.at(-1);
      if (sender !== undefined) sender.hasSent = true;
      const [origin, plannedOrigin] = [sender?.id ?? START, this.plannedId];
      const sentMessage = { from, to, message, origin, plannedOrigin };
      this.links.add(sentMessage, sender?.received);
      this.sent.push(sentMessage);
    };
    cluster.inFlightMessages.forEach(onSend);
    cluster.listener = { onSend, onTimer: () => undefined };
    cluster.faultHooks.push({
      chooseCut: (_, syncs) => void (this.steps.at(-1)!.hasEffects ||= syncs.length > 0),
    });
  }

  newId(): number {
    return this.nextUnusedId++;
  }

  /** Returns the step, or undefined if its action is impossible. */
  *perform(planned: Omit<PerformedStep, 'plannedId'>): Actions<PerformedStep | undefined> {
    const { cluster, steps } = this;
    const [actionCount, eventCount] = [
      cluster.performedActions.length,
      cluster.recorder.events.length,
    ];
    const step: PerformedStep = { ...planned, plannedId: this.plannedId };
    // The step is recorded first, because the generator is not resumed if the step ends the run.
    steps.push(step);
    yield step.action;
    if (cluster.performedActions.length === actionCount) return void steps.pop();
    step.hasEffects ||= cluster.recorder.events.length > eventCount;
    if (step.action.do === 'fire')
      step.action = withTicks(step.action, ticksOf(cluster.performedActions[actionCount]!));
    return step;
  }

  *performOn(sent: SentMessage, planned: MessageAction, id: number = this.newId()): Actions {
    const { cluster, links } = this;
    const { from, to, message, origin } = sent;
    const messages = links.on(sent);
    // A message on a FIFO link arrives only if the messages before it are lost.
    if (cluster.links.fifo === true && planned.do === 'deliver')
      for (const earlier of messages.slice(0, messages.indexOf(sent)))
        yield* this.performOn(earlier, { do: 'drop' });
    const index = messages.indexOf(sent);
    const received = links.listWritesIn(sent).at(-1) ?? sent;
    if (!(yield* this.perform({ id, origin, received, action: { ...planned, from, to, message } })))
      return;
    if (planned.do === 'deliver') links.noteArrival(sent);
    if (planned.do !== 'duplicate') messages.splice(index, 1);
    else if (cluster.links.fifo === true) messages.splice(index + 1, 0, messages.pop()!);
  }

  /** Delivers the earlier writes of the message's stream, without which the program would not get it. */
  *clearWayFor(message: SentMessage, isPlanned?: IsPlanned): Actions {
    const held = this.links.listHeld(message);
    for (const write of held.slice(0, Math.max(0, held.indexOf(message))))
      if (!isPlanned?.(write) && this.links.on(write).includes(write)) {
        const id = this.newId();
        this.unplannedIds.add(id);
        yield* this.performOn(write, { do: 'deliver' }, id);
      }
  }

  /** Delivers those of the messages that are on these routes, and likewise whatever follows from them. */
  *pass(
    messages: readonly SentMessage[],
    routes: ReadonlySet<string>,
    isPlanned?: IsPlanned,
  ): Actions {
    const { links, sent, steps, plannedId } = this;
    const lastCount = steps.length + MAX_ROUTINE_STEPS;
    const queue = routes.size === 0 ? [] : [...messages];
    for (const message of queue) {
      if (steps.length >= lastCount) break;
      if (!routes.has(routineRouteOf(message))) continue;
      if (isPlanned?.(message) || !links.on(message).includes(message) || this.overtakes(message))
        continue;
      const sentCount = sent.length;
      // A write that has waited for its connection belongs to the step that dialed.
      this.plannedId = message.plannedOrigin;
      yield* this.clearWayFor(message, isPlanned);
      yield* this.performOn(message, { do: 'deliver' });
      queue.push(...sent.slice(sentCount));
    }
    this.plannedId = plannedId;
  }

  /** Delivers the handshakes that are in flight between the two nodes of a message. */
  connect({ from, to, message }: Envelope, isPlanned?: IsPlanned): Actions {
    const between = [
      ...this.links.on({ from, to, message }),
      ...this.links.on({ from: to, to: from, message }),
    ];
    return this.pass(between, new Set([dialingRouteOf({ from, to, message })]), isPlanned);
  }

  /** A close or a second copy must not go ahead of a write that is held back. */
  private overtakes(message: SentMessage): boolean {
    const mayOvertake =
      message.isUpkeep && !message.isHandshake && segmentOf(message)!.parts.length > 0;
    return mayOvertake === true && this.links.listHeld(message).length > 0;
  }
}
