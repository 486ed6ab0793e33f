import { serve } from './host.mjs';
import { PaxosLog } from './log.mjs';

const MIN_MEMBERS = 2;

class Replica {
  epoch = 0;

  /** @param {import('./host.mjs').Host} host */
  constructor(host) {
    this.host = host;
    this.members = host.members;
    this.observe = host.report.event; // The log reports the five events of Paxos here.
    this.log = new PaxosLog(host, this);
    this.onMessage = this.log.onMessage;
    this.onCall = this.log.onCall;
    this.log.start();
  }

  /** @param {import('./host.mjs').Request} request */
  onRequest({ value }) {
    this.log.propose(value);
  }

  /** @type {(name: string, target: string) => boolean} */
  onCommand(name, target) {
    const members = this.host.nodes.filter((node) =>
      node === target ? name === 'add' : this.members.includes(node),
    );
    if (!this.members.includes(this.host.id)) return false;
    if (members.length === this.members.length || members.length < MIN_MEMBERS) return false;
    this.host.report.propose({ members });
    this.log.propose({ members });
    return true;
  }

  /** @type {(slot: number, value: { members?: string[] } | null) => void} */
  apply(slot, value) {
    if (!value?.members) return;
    this.members = value.members;
    this.host.report.event('configure', {
      epoch: ++this.epoch,
      from: slot + 1,
      members: this.members,
      quorums: { kind: 'majority' },
    });
  }
}

void serve(
  {
    name: 'members',
    profiles: ['multi'],
    commands: ['add', 'remove'],
    spares: 1,
    complete: ['prepare', 'promise', 'accept', 'accepted', 'decided', 'configure'],
    caps: { catchUp: true },
  },
  (host) => new Replica(host),
);
