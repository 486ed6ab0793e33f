/** One end of a connection between nodes, in the protocol that ../../README.md describes. */

import type { Stack } from '../frames.js';
import type { Start, Step } from '../start.js';
import type { Address } from './addresses.js';
import { type Label, Labeller, labelOfControl } from './labels.js';
import { type Ending, Stream } from './stream.js';

const MAX_RETRIES = 4;

/** What the program has written in one step: how the stream ends, and then each write in Base64. */
type Part = readonly [ending: Ending, ...writes: string[]];

export interface Segment {
  readonly tcp: 'connect' | 'accept' | 'refuse' | 'data' | 'retry' | 'ack' | 'reset';
  readonly connection: string;
  readonly dials: boolean;
  readonly from: Address;
  readonly to: Address;
  readonly ack: number;
  readonly first: number;
  readonly segments: readonly Part[];
}

/** Each string also has its quotes and a comma. */
function lengthOf(parts: readonly Part[]): number {
  let length = 0;
  for (const part of parts) for (const text of part) length += text.length + 3;
  return length;
}

/** What all connections of a start share. */
export interface Connections {
  readonly start: Start;
  readonly toFlush: Set<Connection>;
  readonly watched: Set<Connection>;
  /** Connecting to one of these takes no round trip. If it has gone, the connection is reset. */
  readonly knownListeners: Set<string>;
}

export class Connection extends Stream {
  needsAnswer = false;
  readonly labeller = new Labeller();
  private readonly unsent: Buffer[] = [];
  private unsentEnding: Ending = '';
  private unsentStack: Stack | undefined;
  private readonly unacknowledged: { part: Part; label: Label | undefined }[] = [];
  private readonly early = new Map<number, Part>();
  private acknowledgedCount = 0;
  private receivedCount = 0;
  private reportedCount = 0;
  private retryCount = 0;
  private shortenedIn: Step | undefined;

  constructor(
    private readonly all: Connections,
    readonly peer: string,
    readonly name: string,
    readonly isDialer: boolean,
    [local, remote]: readonly [Address, Address],
  ) {
    super(local, remote);
  }

  /** Names the listener that a dialer has reached. */
  get target(): string {
    return `${this.peer} ${this.remote[1] || this.remote[0]}`;
  }

  get isFinished(): boolean {
    return this.isPeerGone || (this.isClosed && !this.needsAnswer);
  }

  protected carry(data: Buffer | undefined, ending: Ending, stack?: Stack): void {
    if (this.isConnecting) {
      this.breakOff(); // It was closed before the peer could know of it.
      return;
    }
    if (data !== undefined) this.unsent.push(data);
    this.unsentStack ??= stack;
    this.unsentEnding = ending || this.unsentEnding;
    this.all.toFlush.add(this);
  }

  override shorten(size: number, ownRoom: number | undefined, findLine: () => string): number {
    const { step } = this.all.start;
    if (step.faults.short === undefined || this.shortenedIn === step) return size;
    let room = ownRoom ?? step.faults.short;
    for (const { length } of this.unsent) room -= length;
    for (const { part } of this.unacknowledged)
      for (const write of part.slice(1)) room -= Buffer.byteLength(write, 'base64');
    if (size <= room) return size;
    this.shortenedIn = step;
    step.met.short ??= findLine();
    return Math.max(0, room);
  }

  flush(): void {
    const [writes, ending] = [this.unsent.splice(0), this.unsentEnding];
    const label =
      writes.length > 0
        ? this.labeller.label(Buffer.concat(writes), this.all.start.isNative)
        : undefined;
    const part: Part = [ending, ...writes.map((data) => data.toString('base64'))];
    this.unsentEnding = '';
    this.unacknowledged.push({ part, label });
    // A dialer retries until it is acknowledged, which also fetches a lost reply.
    this.needsAnswer ||= this.isDialer || this.receivedCount === this.reportedCount;
    this.send(
      'data',
      label ?? this.control(ending === '' ? 'open' : 'close'),
      [part],
      this.unsentStack,
    );
    this.unsentStack = undefined;
  }

  connect(): void {
    this.isConnecting = true;
    this.needsAnswer = true;
    this.send('connect', this.control('connect'), []);
  }

  establish(): void {
    this.isConnecting = false;
    this.needsAnswer = false;
    this.retryCount = 0;
    this.all.knownListeners.add(this.target);
    this.all.toFlush.add(this); // Even a silent connection must be accepted.
    this.onChange();
  }

  reset(): void {
    if (this.isDialer) this.all.knownListeners.delete(this.target);
    this.breakOff();
  }

  retry(): void {
    if (++this.retryCount > MAX_RETRIES && this.peer !== this.all.start.host.id) this.reset();
    else if (this.isConnecting) this.connect();
    else {
      this.needsAnswer = true;
      this.sendAgain('retry');
    }
  }

  acknowledge(): void {
    this.needsAnswer ||= this.unacknowledged.length > 0;
    this.sendAgain('ack');
  }

  private sendAgain(kind: 'retry' | 'ack'): void {
    const { type, text } = this.control(kind);
    const texts = this.unacknowledged.flatMap(({ label }) => label?.text ?? []);
    const parts = this.unacknowledged.map(({ part }) => part);
    this.send(kind, { type, text: [text, ...texts].join(': ') }, parts);
  }

  private control(kind: string): Label {
    return labelOfControl(kind, (this.isDialer ? this.remote : this.local)[1]);
  }

  private send(tcp: Segment['tcp'], label: Label, segments: readonly Part[], stack?: Stack): void {
    this.reportedCount = this.receivedCount;
    const wire: Segment = {
      tcp,
      connection: this.name,
      dials: this.isDialer,
      from: this.local,
      to: this.remote,
      ack: this.receivedCount,
      first: this.acknowledgedCount + this.unacknowledged.length - segments.length,
      segments,
    };
    this.all.start.send(this.peer, label, wire, lengthOf(segments), stack);
    this.all.watched.add(this);
  }

  receiveParts({ ack, first, segments }: Segment): void {
    this.retryCount = 0;
    for (; this.acknowledgedCount < ack; this.acknowledgedCount++) this.unacknowledged.shift();
    for (const [index, part] of segments.entries())
      if (first + index >= this.receivedCount) this.early.set(first + index, part);
    for (; this.early.has(this.receivedCount); this.early.delete(this.receivedCount++)) {
      const [ending, ...writes] = this.early.get(this.receivedCount)!;
      for (const write of writes) this.receiveWrite(Buffer.from(write, 'base64'));
      this.receive(undefined, ending);
    }
    const { faults, met } = this.all.start.step;
    if (faults.join === true && this.inbox.length > 1 && !this.isClosed) {
      this.inbox = [Buffer.concat(this.inbox)];
      met.join = '';
    }
    // The answer to a retry fills a gap.
    this.needsAnswer = this.early.size > 0 || (this.needsAnswer && this.unacknowledged.length > 0);
    this.all.watched.add(this);
  }

  private receiveWrite(data: Buffer): void {
    const { faults, met } = this.all.start.step;
    const partBytes = faults.split ?? data.length;
    if (data.length > partBytes) met.split = '';
    for (let offset = 0; offset < data.length; offset += partBytes)
      this.receive(data.subarray(offset, offset + partBytes), '');
  }
}
