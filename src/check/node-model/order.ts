/** The policy by which the nodes' moves are merged, so that each receive follows its send. */

import type { NodeNetwork } from '../../../model/nodes/types.js';
import { isSameJson } from '../../base/objects.js';
import { sortCursors, type MergePolicy } from '../ordering/merge.js';
import { loggedSendsOf, type Move } from './candidates.js';
import { channelOf, type Channel, type Delivery } from './channels.js';
import type { Follower } from './follower.js';
import { closestSend } from './mismatch.js';
import { Queue } from './queue.js';
import type { ModelEvent, ModelMismatch, ModelSend } from './types.js';

const SHOWN_INPUTS = 5;

/** One node's place in the merge. */
export class MoveCursor {
  /** The next move and, if that takes a message, where the message comes from. */
  head: Move | undefined;
  sender: MoveCursor | undefined;
  channel: Channel | undefined;
  /** True if the merge was blocked, and could go on only with `head`. */
  isForced = false;
  local: unknown;
  readonly lastInputs = new Queue<ModelEvent>();
  private readonly channels = new Map<MoveCursor, Channel>();

  constructor(
    readonly follower: Follower,
    private readonly network: NodeNetwork,
    private readonly cursors: ReadonlyMap<string, MoveCursor>,
  ) {
    this.local = follower.node.initial;
  }

  get size(): number {
    return this.head === undefined ? 0 : 1;
  }

  get isLate(): boolean {
    return this.follower.declarations.lateStart === true;
  }

  get delivery(): Delivery {
    return this.channel?.status ?? 'ready';
  }

  /** True if `head` was chosen as a duplicate, but might have to wait for an equal send. */
  get isDoubtfulRepeat(): boolean {
    return this.delivery === 'repeat' && !this.isForced && this.channel!.spareRepeats === undefined;
  }

  /** True if the awaited message can have been sent before or after the sender's lines. */
  get mayTrustSender(): boolean {
    const { isLate, head, follower } = this.sender!;
    return (
      isLate ||
      (head === undefined && follower.declarations.complete !== true && this.delivery === 'absent')
    );
  }

  channelFrom(sender: MoveCursor): Channel {
    let channel = this.channels.get(sender);
    if (channel === undefined) {
      channel = channelOf(sender.isLate ? 'persistent' : this.network, this.isLate);
      this.channels.set(sender, channel);
    }
    return channel;
  }

  /** Sets `head`, once the follower has advanced. */
  load(): void {
    const { moves } = this.follower;
    if (moves.size === 0) return;
    const { kind, event, stop } = (this.head = moves.take());
    const { from, message, queued = false } = event.data;
    const takesMessage =
      from !== undefined && kind !== 'step' && kind !== 'crash' && stop?.mismatch === undefined;
    this.sender = takesMessage ? this.cursors.get(from) : undefined;
    this.channel = this.sender === undefined ? undefined : this.channelFrom(this.sender);
    this.channel?.expect(message, queued);
  }

  /** The merge yields the cursor itself, and the caller ends the move with `finishMove`. */
  take(): this {
    return this;
  }

  finishMove(): void {
    const { kind, name, event, local = this.local } = this.head!;
    const isInput =
      this.sender !== undefined ||
      (kind === 'crash' && event.data.restart === true) ||
      (kind === 'step' && event.data.step === name);
    if (isInput) this.lastInputs.push(event);
    if (this.lastInputs.size > SHOWN_INPUTS) this.lastInputs.take();
    this.local = local;
    this.head = undefined;
  }
}

const hasEarlierLine = (cursor: MoveCursor, other: MoveCursor): boolean =>
  cursor.head!.event.line < other.head!.event.line;

/** Lower line numbers go first, so a single file that is in a causal order keeps it. */
export const CAUSAL_ORDER: MergePolicy<MoveCursor> = {
  prioritize: (cursors) => sortCursors(cursors, hasEarlierLine),
  isReady({ delivery }) {
    return delivery === 'ready' || delivery === 'refused';
  },
  chooseWhenBlocked(cursors) {
    const repeats = cursors.filter(({ delivery }) => delivery === 'repeat');
    const trusting = sortCursors(cursors, hasEarlierLine).filter(
      ({ mayTrustSender }) => mayTrustSender,
    );
    // Trusting a sender that reacts to messages ends the evaluation of invariants, so it comes last.
    const chosen =
      repeats.find(({ channel }) => (channel!.spareRepeats ?? Infinity) > 0) ??
      trusting.find(({ sender }) => !sender!.follower.handlers.canReact()) ??
      trusting[0] ??
      repeats[0] ??
      cursors[0]!;
    chosen.isForced = repeats.length + trusting.length === 1;
    return chosen;
  },
};

/** Lists what the cursor's sender has in flight for it, or sends to it later. */
function sendsFor({ sender, channel, follower }: MoveCursor): ModelSend[] {
  const to = follower.node.name;
  const {
    head,
    follower: { moves },
  } = sender!;
  const laterMoves = head === undefined ? [] : [head, ...moves.toArray()];
  return [
    ...channel!.packets().map(({ envelope }) => envelope),
    ...laterMoves.flatMap(loggedSendsOf).filter((send) => send.to.includes(to)),
  ].map(({ message }) => ({ to, message }));
}

const isEverSent = (cursor: MoveCursor): boolean =>
  sendsFor(cursor).some(({ message }) => isSameJson(message, cursor.head!.event.data.message));

/** True if the cursor waits for the answer to the very message that its sender waits for. */
function awaitsAnswer({ head, sender }: MoveCursor): boolean {
  const { node, data } = head!.event;
  return sender!.head!.sent.some(
    ({ to, message }) => to.includes(node) && isSameJson(message, data.message),
  );
}

/** A node may wait only because its sender does. The fault lies where that chain ends or loops. */
function culpritBehind(blocked: MoveCursor): MoveCursor {
  const chain: MoveCursor[] = [];
  let cursor = blocked;
  for (; !chain.includes(cursor); cursor = cursor.sender!) {
    if (cursor.delivery === 'refused' || cursor.sender!.head === undefined) return cursor;
    chain.push(cursor);
  }
  const cycle = chain.slice(chain.indexOf(cursor));
  // A message that is handled twice is answered twice, and the second answer is not the fault.
  const repeats = cycle.filter(({ channel }) => channel!.isUsedUp);
  return (
    cycle.find((member) => !isEverSent(member)) ??
    repeats.find((member) => !awaitsAnswer(member)) ??
    repeats[0] ??
    cursor
  );
}

/** Explains why the merge cannot go on. Every follower must have settled all its moves. */
export function explainRefusedDelivery(blocked: MoveCursor): ModelMismatch {
  const cursor = culpritBehind(blocked);
  const { event } = cursor.head!;
  const sends = sendsFor(cursor).slice(0, cursor.delivery === 'refused' ? 1 : undefined);
  const closest = closestSend(sends, { to: event.node, message: event.data.message });
  const similar = closest?.difference === undefined ? [] : [closest.send];
  return {
    kind: isEverSent(cursor) ? 'out-of-order' : 'never-sent',
    event,
    lastInputs: cursor.lastInputs.toArray(),
    state: cursor.local,
    candidates: 1,
    expected: cursor.delivery === 'refused' ? sends : similar,
    difference: closest?.difference,
    isRepeat: cursor.channel!.isUsedUp,
  };
}
