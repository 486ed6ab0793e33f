/** The listeners and connections of one start, and the timers with which those retry. */

import { type Start, clientWork, perMachine, perStart } from '../start.js';
import { type Address, findNode } from './addresses.js';
import { type Connections, type Segment, Connection } from './connection.js';
import { type Label, labelOfControl } from './labels.js';
import { type Stream, DirectStream } from './stream.js';

const RETRY_MS = 1000;

/** How often an idle connection checks that its peer still exists. */
const KEEPALIVE_MS = 15_000;

/** So that a repeated message cannot open a connection again. */
const acceptedConnections = perMachine(() => new Set<string>());

/** A listener is known by its port, or by the path of a Unix socket. */
export const keyOf = ([host, port]: Address): string | number => port || host;

class Tcp implements Connections {
  readonly listeners = new Map<string | number, (stream: Stream) => void>();
  readonly toFlush = new Set<Connection>();
  readonly watched = new Set<Connection>();
  readonly knownListeners = new Set<string>();
  private readonly connections = new Map<string, Connection>();
  private readonly dialCounts = new Map<string, number>();
  private readonly timers = new Set<string>();
  private readonly refusingPeers = new Set<string>();

  constructor(readonly start: Start) {
    start.atEnd.push((isCrash) => {
      this.listeners.clear();
      if (!isCrash) for (const connection of this.connections.values()) connection.end('close');
    });
  }

  /** Returns undefined if the connection is refused at once. `line` is that of the program's call. */
  dial(local: Address, remote: Address, line: string): Stream | undefined {
    const { host, number, step } = this.start;
    const peer = findNode(remote);
    if (peer === undefined) return undefined;
    if (peer === host.id && clientWork.getStore() !== undefined) {
      const [accept, direct] = [this.listeners.get(keyOf(remote)), new DirectStream(local, remote)];
      accept?.(direct.twin);
      return accept && direct;
    }
    if (peer !== host.id && step.faults.refusal === true && !this.refusingPeers.has(peer)) {
      this.refusingPeers.add(peer);
      step.met.refusal ??= line;
      return undefined;
    }
    this.dialCounts.set(peer, (this.dialCounts.get(peer) ?? 0) + 1);
    const name = `${number}.${this.dialCounts.get(peer)}`;
    const connection = this.add(new Connection(this, peer, name, true, [local, remote]));
    if (this.knownListeners.has(connection.target)) connection.establish();
    else connection.connect();
    return connection;
  }

  private add(connection: Connection): Connection {
    const { peer, name, isDialer } = connection;
    this.connections.set(`${peer} ${name} ${isDialer}`, connection);
    return connection;
  }

  receive(sender: string, label: Label, wire: Segment): void {
    const { host, number } = this.start;
    // Both ends have died in the crash.
    if (sender === host.id && !wire.connection.startsWith(`${number}.`)) return;
    const connection = this.connections.get(`${sender} ${wire.connection} ${!wire.dials}`);
    if (wire.tcp === 'connect')
      this.answer(sender, wire, this.listeners.has(keyOf(wire.to)) ? 'accept' : 'refuse');
    else if (wire.tcp === 'reset') connection?.reset();
    else if (wire.tcp !== 'accept' && wire.tcp !== 'refuse')
      this.receiveData(sender, label, wire, connection ?? this.accept(sender, wire));
    else if (connection?.isConnecting !== true) return;
    else if (wire.tcp === 'accept') connection.establish();
    else connection.reset();
  }

  private receiveData(sender: string, label: Label, wire: Segment, connection?: Connection): void {
    const isRetry = wire.tcp === 'retry';
    if (connection === undefined || (connection.isBroken && isRetry))
      this.answer(sender, wire, 'reset');
    else if (!connection.isBroken) {
      connection.labeller.noteReceived(label);
      connection.receiveParts(wire);
      if (isRetry) connection.acknowledge();
    }
  }

  private accept(
    sender: string,
    { connection: name, dials, from, to }: Segment,
  ): Connection | undefined {
    if (!dials || acceptedConnections().has(`${sender} ${name}`)) return undefined;
    // A refusal is final too.
    acceptedConnections().add(`${sender} ${name}`);
    const accept = this.listeners.get(keyOf(to));
    if (accept === undefined) return undefined;
    const connection = this.add(new Connection(this, sender, name, false, [to, from]));
    accept(connection);
    return connection;
  }

  private answer(
    sender: string,
    { connection, dials, from, to }: Segment,
    tcp: Segment['tcp'],
  ): void {
    const label = labelOfControl(tcp, (dials ? to : from)[1]);
    this.start.send(sender, label, { tcp, connection, dials: !dials });
  }

  get awaitsAnswer(): boolean {
    const isWaiting = ({ needsAnswer, isFinished }: Connection): boolean =>
      needsAnswer && !isFinished;
    return this.toFlush.size > 0 || this.watched.values().some(isWaiting);
  }

  flush(): void {
    for (const connection of this.toFlush) if (!connection.isBroken) connection.flush();
    this.toFlush.clear();
  }

  finishStep(): void {
    this.flush();
    this.refusingPeers.clear();
    for (const connection of this.watched)
      if (connection.isFinished) this.watched.delete(connection);
    this.keepTimer('tcp-retry', RETRY_MS, true);
    this.keepTimer('tcp-keepalive', KEEPALIVE_MS, false);
  }

  private keepTimer(name: string, delayMs: number, needsAnswer: boolean): void {
    const listDue = (): Connection[] =>
      [...this.watched].filter((connection) => connection.needsAnswer === needsAnswer);
    if (listDue().length === 0) {
      this.timers.delete(name);
      this.start.host.cancelTimer(name);
    } else if (!this.timers.has(name)) {
      this.timers.add(name);
      this.start.host.setTimer(name, delayMs, () => {
        this.timers.delete(name);
        for (const connection of listDue()) if (!connection.isFinished) connection.retry();
      });
    }
  }
}

export const tcp = perStart((start) => new Tcp(start));
