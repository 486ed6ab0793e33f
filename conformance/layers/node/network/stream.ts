/** One end of a TCP connection, as its program sees it. A subclass carries what it writes. */

import type { Stack } from '../frames.js';
import type { Address } from './addresses.js';

export type Ending = '' | 'shutdown' | 'close' | 'abort';

export abstract class Stream {
  /** The writes that have arrived. A read returns one, unless a fault has regrouped them. */
  inbox: Buffer[] = [];
  isConnecting = false;
  isBroken = false;
  /** Runs whenever the state or the inbox may have changed. */
  onChange = (): void => undefined;
  private ownEnding: Ending = '';
  private peerEnding: Ending = '';

  constructor(
    readonly local: Address,
    readonly remote: Address,
  ) {}

  protected abstract carry(data: Buffer | undefined, ending: Ending, stack?: Stack): void;

  /** Returns how many bytes a write takes that does not block. `ownRoom` is SO_SNDBUF, if it is set. */
  shorten(size: number, _ownRoom: number | undefined, _findLine: () => string): number {
    return size;
  }

  get isClosed(): boolean {
    return this.ownEnding === 'close' || this.ownEnding === 'abort';
  }

  get hasPeerEnded(): boolean {
    return this.peerEnding !== '';
  }

  get isPeerGone(): boolean {
    return this.isBroken || this.peerEnding === 'close';
  }

  /** Returns false if the pipe is broken. The reset of a peer that has closed fails only the next write. */
  write(data: Buffer, stack?: Stack): boolean {
    if (this.isBroken) return false;
    if (this.isPeerGone) this.isBroken = true;
    else if (data.length > 0) this.carry(data, '', stack);
    return true;
  }

  end(ending: Ending): void {
    if (this.isClosed || this.ownEnding === ending) return;
    this.ownEnding = ending;
    if (!this.isPeerGone) this.carry(undefined, ending);
  }

  receive(data: Buffer | undefined, ending: Ending): void {
    if (data !== undefined) this.inbox.push(data);
    if (ending === 'abort') this.isBroken = true;
    else if (ending !== '') this.peerEnding = ending;
    this.onChange();
  }

  breakOff(): void {
    this.isBroken = true;
    this.isConnecting = false;
    this.onChange();
  }
}

/** A connection within a node, which bypasses the simulated network. */
export class DirectStream extends Stream {
  readonly twin: DirectStream;

  constructor(local: Address, remote: Address, twin?: DirectStream) {
    super(local, remote);
    this.twin = twin ?? new DirectStream(remote, local, this);
  }

  protected carry(data: Buffer | undefined, ending: Ending): void {
    this.twin.receive(data, ending);
  }
}
