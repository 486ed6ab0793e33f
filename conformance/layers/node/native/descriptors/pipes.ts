/** Pipes, pairs of sockets, and the standard streams. */

import { statusOf } from '../../network/handle.js';
import { File, READY, takeFrom } from './file.js';

/** A `pair` and a pair of `datagrams` read and write at both ends. */
export type PipeRole = 'reader' | 'writer' | 'pair' | 'datagrams';

export class Pipe extends File {
  override readonly mode: number;
  private inbox: Buffer[] = [];
  private peer: Pipe | undefined;
  private hasPeerEnded = false;
  private isPeerClosed = false;

  constructor(
    wake: () => void,
    flags: number,
    readonly role: PipeRole,
  ) {
    super(wake, flags);
    this.mode = role === 'reader' || role === 'writer' ? 0o10600 : 0o140777;
  }

  /** Returns the other end. */
  connect(): Pipe {
    this.peer = new Pipe(this.wake, this.flags, this.role === 'reader' ? 'writer' : this.role);
    this.peer.peer = this;
    return this.peer;
  }

  readiness(): number {
    const { role, inbox, hasPeerEnded, isPeerClosed } = this;
    if (role === 'writer') return READY.out | (isPeerClosed ? READY.error : 0);
    const input = (inbox.length > 0 ? READY.in : 0) | (isPeerClosed ? READY.hangUp : 0);
    if (role === 'reader') return input;
    return input | READY.out | (hasPeerEnded ? READY.in | READY.readHangUp : 0);
  }

  receive(data: Buffer): void {
    this.inbox.push(data);
    this.touch();
  }

  override countUnread(): number {
    return this.inbox.reduce((sum, { length }) => sum + length, 0);
  }

  override read(size: number, peeks = false): Buffer {
    if (this.role === 'datagrams')
      return ((peeks ? this.inbox[0] : this.inbox.shift()) ?? Buffer.alloc(0)).subarray(0, size);
    if (this.inbox.length > 1) this.inbox = [Buffer.concat(this.inbox)];
    return takeFrom(this.inbox, size, peeks);
  }

  override write(data: Buffer): number {
    if (this.role === 'reader') return statusOf('EBADF');
    if (this.isPeerClosed || this.peer!.hasPeerEnded) return statusOf('EPIPE');
    if (data.length > 0 || this.role === 'datagrams') this.peer!.receive(data);
    return data.length;
  }

  endWrites(): void {
    if (this.peer === undefined) return;
    this.peer.hasPeerEnded = true;
    this.peer.touch();
  }

  override close(): void {
    if (this.peer !== undefined) this.peer.isPeerClosed = true;
    this.endWrites();
  }
}

/** It claims to be a terminal, because C's streams would otherwise hold their lines back. */
export class Screen extends File {
  override readonly mode = 0o20620;

  constructor(
    wake: () => void,
    private readonly print: (data: Buffer) => void,
  ) {
    super(wake);
  }

  readiness(): number {
    return READY.out;
  }

  override write(data: Buffer): number {
    this.print(data);
    return data.length;
  }
}
