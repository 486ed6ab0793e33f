/** A server: it passes messages to its three roles, and starts a ballot if the leader is silent. */

import { Acceptor } from './acceptor.js';
import { Leader } from './leader.js';
import type { Environment, Message } from './messages.js';
import { Replica } from './replica.js';

const MIN_ELECTION_TICKS = 3;

export class Server {
  private acceptor: Acceptor;
  private replica: Replica;
  private leader: Leader | undefined;
  private ticksUntilElection = 0;
  /** Kept on disk, so that a restarted server never uses a ballot again. */
  private round = 0;

  constructor(
    private readonly env: Environment,
    private readonly index: number,
  ) {
    this.acceptor = new Acceptor(env);
    this.replica = new Replica(env, this.acceptor);
  }

  restart(): void {
    if (this.env.bug === 'loses-disk') this.acceptor = new Acceptor(this.env);
    this.acceptor.logRecovery();
    this.replica = new Replica(this.env, this.acceptor);
    this.leader = undefined;
    this.resetElectionTimer();
  }

  tick(): void {
    if (this.leader?.isElected) this.leader.tick();
    else if (--this.ticksUntilElection <= 0) {
      const serverCount = this.env.servers.length;
      this.round = Math.max(this.round, Math.floor(this.acceptor.promised / serverCount)) + 1;
      this.leader = new Leader(this.env, this.replica, this.round * serverCount + this.index);
      this.resetElectionTimer();
    }
  }

  receive(sender: string, message: Message): void {
    if ('ballot' in message && message.ballot > (this.leader?.ballot ?? Infinity))
      this.leader = undefined;
    const { acceptor, replica, leader } = this;
    switch (message.kind) {
      case 'request':
        if (leader === undefined) break;
        replica.waitingClients.add(sender);
        leader.onRequest(message.command);
        break;
      case 'prepare':
        acceptor.onPrepare(sender, message.ballot, message.from);
        break;
      case 'promise':
        if (this.env.bug !== 'ignores-floor') replica.onSnapshot(message.snapshot);
        if (message.ballot === leader?.ballot) leader.onPromise(sender, message.votes);
        break;
      case 'accept':
        acceptor.onAccept(sender, message);
        break;
      case 'accepted':
        if (message.ballot === leader?.ballot) leader.onAccepted(sender, message.slot);
        break;
      case 'decide':
        replica.onDecide(message.slot, message.batch);
        break;
      case 'heartbeat':
        if (message.ballot >= acceptor.promised) this.resetElectionTimer();
        if (message.lastSlot > replica.lastSlot)
          this.env.send(sender, { kind: 'catch-up', from: replica.lastSlot + 1 });
        break;
      case 'catch-up':
        replica.onCatchUp(sender, message.from);
        break;
      case 'snapshot':
        replica.onSnapshot(message.snapshot);
        break;
      case 'reply':
        break;
    }
  }

  private resetElectionTimer(): void {
    this.ticksUntilElection = MIN_ELECTION_TICKS + this.env.random(MIN_ELECTION_TICKS);
  }
}
