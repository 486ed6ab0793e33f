/** Follows the TCP connections of a schedule, to tell what the programs at their ends see. */

import { truncateText } from '../../base/truncate-text.js';
import type { Envelope } from '../../schedule/schedule.js';
import { type Segment, segmentOf } from '../../schedule/segment.js';
import { sentTextOf } from './action-text.js';
import type { Moment, NotedEnvelope } from './schedule-history.js';

const MAX_QUOTED_CHARS = 80;

/** A connect, or what a program writes in one step. TCP resends it until it arrives. */
interface Transfer {
  readonly kind: 'connect' | 'write' | 'close';
  readonly from: string;
  readonly to: string;
  readonly text: string;
  readonly at: string | undefined;
  readonly lastPart: number;
  readonly sentIn: number;
  droppedIn?: number;
  /** The step in which the program gets it. A connect arrives when it is answered. */
  arrivedIn?: number;
}

/** One end of a connection, with what it has sent. */
interface End {
  readonly node: string;
  readonly transfers: Transfer[];
  readonly deliveredParts: Set<number>;
  sentPartCount: number;
  closedIn?: number;
}

interface Connection {
  readonly openedIn: number;
  readonly dialer: End;
  readonly listener: End;
  readonly connect?: Transfer;
  /** Whether the dialer has sent more than a connect. */
  isUsed: boolean;
  isReset: boolean;
}

/** A segment within its connection. */
interface Located {
  readonly segment: Segment;
  readonly connection: Connection;
  readonly sender: End;
  readonly receiver: End;
}

/** What a step delivers to a program, or keeps from it. */
export interface ProgramMessage {
  readonly text: string;
  /** The program's line that sent it. */
  readonly at?: string | undefined;
  readonly sentIn: number;
  readonly remarks: readonly string[];
  /** True if the connection fails instead of carrying the message. */
  readonly isFailure?: boolean;
}

/** Steps go by their numbers, which are indices of the history. */
export class Connections {
  /** A step on a TCP segment that has no entry is bookkeeping. */
  readonly messages: Map<number, ProgramMessage> = new Map<number, ProgramMessage>();
  /** The steps in which a program dials or writes. */
  readonly sendingSteps: Set<number> = new Set<number>();
  private readonly connections = new Map<string, Connection>();
  private readonly crashes: [node: string, step: number][] = [];

  constructor(private readonly history: readonly Moment[]) {
    for (const [step, { action, sent, nodes }] of history.entries()) {
      for (const [node, { isDown }] of nodes)
        if (isDown && !history[step - 1]!.nodes.get(node)!.isDown) this.crashes.push([node, step]);
      if (action?.do === 'deliver' || action?.do === 'drop') {
        const located = this.locate(action, step);
        const message =
          located &&
          (action.do === 'drop' ? this.drop(located, step) : this.deliver(located, step));
        if (message !== undefined) this.messages.set(step, message);
      }
      for (const envelope of sent) this.send(envelope, step);
    }
  }

  /**
   * Says for the timers among these steps what their node waits for in vain. A call belongs to the
   * timer that closes its connection, or else to the first one that fires while it is held up.
   */
  explainTimeouts(timers: readonly number[]): Map<number, string[]> {
    const notes = new Map<number, string[]>();
    for (const { connect, dialer, listener, openedIn, isUsed } of this.connections.values()) {
      const closedIn = dialer.closedIn ?? Infinity;
      const isMissed = ({ kind, arrivedIn = Infinity }: Transfer): boolean =>
        kind === 'connect' ? !isUsed : kind === 'write' && arrivedIn >= closedIn;
      const missed = [connect ?? [], dialer.transfers, listener.transfers].flat().find(isMissed);
      if (missed === undefined) continue;
      const waits = timers.filter(
        (step) =>
          this.history[step]!.records[0]?.node === dialer.node &&
          missed.sentIn < step &&
          step <= Math.min(closedIn, missed.arrivedIn ?? Infinity),
      );
      const step = waits.includes(closedIn) ? closedIn : waits[0];
      if (step === undefined || this.findCrash(dialer.node, openedIn, step).length > 0) continue;
      notes.set(step, [...(notes.get(step) ?? []), this.describeMissed(missed, step)]);
    }
    return notes;
  }

  private describeMissed({ kind, from, to, text, droppedIn }: Transfer, step: number): string {
    const subject =
      kind === 'connect'
        ? `${from} has not connected to ${to}`
        : `${to} has not received ${truncateText(text, MAX_QUOTED_CHARS)} from ${from}`;
    const causes =
      droppedIn !== undefined && droppedIn < step
        ? [`dropped in step ${droppedIn}`, ...this.findObstacle(from, to, droppedIn)]
        : this.findObstacle(from, to, step);
    return `${subject} (${causes.join('; ') || 'delayed in the network'})`;
  }

  private findObstacle(from: string, to: string, step: number): string[] {
    const { isDown, cutOffFrom = [] } = this.history[step]!.nodes.get(to) ?? {};
    if (isDown) return [`${to} is down`];
    return cutOffFrom.includes(from) ? ['a partition separates them'] : [];
  }

  private findCrash(node: string, after: number, before: number): string[] {
    const crash = this.crashes.find(([id, step]) => id === node && after < step && step < before);
    return crash === undefined ? [] : [`${node} crashed in step ${crash[1]}`];
  }

  /** The first segment of a connection opens it, unless a calm start has. */
  private locate(envelope: Envelope, step: number): Located | undefined {
    const segment = segmentOf(envelope);
    if (segment === undefined) return undefined;
    const key = keyOf(envelope, segment);
    if (!this.connections.has(key)) this.connections.set(key, open(envelope, segment, step));
    const connection = this.connections.get(key)!;
    const { dialer, listener } = connection;
    const [sender, receiver] = segment.isFromDialer ? [dialer, listener] : [listener, dialer];
    return { segment, connection, sender, receiver };
  }

  private send(envelope: NotedEnvelope, step: number): void {
    const located = this.locate(envelope, step);
    if (located === undefined || located.connection.openedIn === step) this.sendingSteps.add(step);
    if (located === undefined) return;
    const { segment, connection, sender } = located;
    if (segment.isFromDialer && !segment.isConnect) connection.isUsed = true;
    if (sender.sentPartCount === 0) {
      // A calm start has no steps in the history, and delivers all that is sent in it.
      sender.sentPartCount = countEarlierParts(segment);
      for (let part = 0; part < sender.sentPartCount; part++) sender.deliveredParts.add(part);
    }
    const newParts = segment.parts.slice(Math.max(0, sender.sentPartCount - segment.first));
    sender.sentPartCount += newParts.length;
    const hasData = newParts.some((part) => part.hasData);
    const isClose = newParts.some((part) => part.isClose);
    if (hasData) this.sendingSteps.add(step);
    if (isClose) sender.closedIn = step;
    if (hasData || isClose)
      sender.transfers.push(
        transferOf(hasData ? 'write' : 'close', envelope, step, sender.sentPartCount - 1),
      );
  }

  /** Only the first loss of a connect or a write is news. */
  private drop(
    { segment, connection, sender, receiver }: Located,
    step: number,
  ): ProgramMessage | undefined {
    const writes = sender.transfers.filter(
      ({ kind, lastPart }) =>
        kind === 'write' &&
        segment.parts[lastPart - segment.first] !== undefined &&
        !sender.deliveredParts.has(lastPart),
    );
    const lost = [connection.connect ?? [], writes]
      .flat()
      .filter(({ droppedIn, arrivedIn }) => (droppedIn ?? arrivedIn) === undefined);
    for (const transfer of lost) transfer.droppedIn = step;
    return messageOf(lost, this.findObstacle(sender.node, receiver.node, step));
  }

  private deliver(
    { segment, connection, sender, receiver }: Located,
    step: number,
  ): ProgramMessage | undefined {
    const { connect, openedIn } = connection;
    const { origin, sent } = this.history[step]!;
    const sentIn = origin?.sentIn ?? step;
    const isConnecting = connect !== undefined && connect.arrivedIn === undefined;
    if (isConnecting && !segment.isFromDialer) connect.arrivedIn = step;
    const receiverCrash = this.findCrash(receiver.node, openedIn, step);
    const isOpen = receiver.closedIn === undefined && receiverCrash.length === 0;
    const fail = (text: string, remarks: string[]): ProgramMessage | undefined =>
      isOpen ? { text, sentIn, remarks, isFailure: true } : undefined;
    if (segment.isReset) {
      if (connection.isReset) return undefined;
      connection.isReset = true;
      const text = isConnecting ? 'connection refused' : 'connection reset';
      return fail(text, this.findCrash(sender.node, openedIn, sentIn));
    }

    const arrived = receiveInOrder(sender, segment, step);
    const writes = arrived.filter(({ kind }) => kind === 'write');
    if (writes.length === 0) {
      const isUnanswered = !segment.isFromDialer && lastWriteIn(sender) < lastWriteIn(receiver);
      return arrived.length > 0 && isUnanswered ? fail('closed without a reply', []) : undefined;
    }
    const isRejected = sent.some((answer) => segmentOf(answer)?.isReset);
    if (isRejected)
      return { ...messageOf(writes, ['rejected', ...receiverCrash])!, isFailure: true };
    if (receiver.closedIn !== undefined)
      return messageOf(writes, [`too late: ${receiver.node} hung up in step ${receiver.closedIn}`]);
    const droppedIn = writes[0]!.droppedIn;
    return messageOf(
      writes,
      droppedIn === undefined ? [] : [`another copy was dropped in step ${droppedIn}`],
    );
  }
}

const keyOf = ({ from, to }: Envelope, { connection, isFromDialer }: Segment): string =>
  JSON.stringify(isFromDialer ? [from, to, connection] : [to, from, connection]);

const countEarlierParts = ({ first, parts, isResent }: Segment): number =>
  first + (isResent ? parts.length : 0);

function open(envelope: Envelope, segment: Segment, step: number): Connection {
  const { isConnect, isFromDialer } = segment;
  const isNew = isConnect || (isFromDialer && countEarlierParts(segment) === 0);
  const { from, to } = envelope;
  const endAt = (node: string): End => ({
    node,
    transfers: [],
    deliveredParts: new Set(),
    sentPartCount: 0,
  });
  return {
    openedIn: isNew ? step : 0,
    dialer: endAt(isFromDialer ? from : to),
    listener: endAt(isFromDialer ? to : from),
    ...(isConnect && { connect: transferOf('connect', envelope, step, -1) }),
    isUsed: false,
    isReset: false,
  };
}

function transferOf(
  kind: Transfer['kind'],
  { from, to, message, at, text: readableText }: NotedEnvelope,
  sentIn: number,
  lastPart: number,
): Transfer {
  const text = kind === 'connect' ? 'TCP handshake' : (readableText ?? sentTextOf(message) ?? '');
  return { kind, from, to, text, at, lastPart, sentIn };
}

/** A part waits for those before it, and a repeated one is ignored. */
function receiveInOrder(sender: End, { first, parts }: Segment, step: number): Transfer[] {
  for (const index of parts.keys()) sender.deliveredParts.add(first + index);
  let firstMissing = 0;
  while (sender.deliveredParts.has(firstMissing)) firstMissing++;
  const arrived = sender.transfers.filter(
    ({ lastPart, arrivedIn }) => lastPart < firstMissing && arrivedIn === undefined,
  );
  for (const transfer of arrived) transfer.arrivedIn = step;
  return arrived;
}

const lastWriteIn = ({ transfers }: End): number =>
  transfers.filter(({ kind }) => kind === 'write').at(-1)?.sentIn ?? -1;

const messageOf = (transfers: readonly Transfer[], remarks: string[]): ProgramMessage | undefined =>
  transfers[0] && {
    text: transfers.map(({ text }) => text).join('; '),
    at: transfers[0].at,
    sentIn: transfers[0].sentIn,
    remarks,
  };
