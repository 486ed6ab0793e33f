// The lease node that ../README.md describes.

import { serve } from './paxos-cluster/host.mjs';

const DRIFT = 0.2;
const GRANT_MS = 600;
/** Exactly GRANT_MS * (1 - DRIFT) / (1 + DRIFT), so that no margin hides an error of the host. */
const LEASE_MS = 400;
const RENEWAL_MS = 250;

/**
 * @typedef {{ ballot: number, slot: number, value: unknown, ops: string[] }} Vote
 * @typedef {{ type: string, ballot: number, slot: number, vote?: Vote | undefined }} Message
 * @typedef {{
 *   ballot: number, slot: number, startMs: number, awaits: string,
 *   replies: Map<string, Vote | undefined>, op?: string,
 * }} Round
 */

class LeaseNode {
  /** @type {Vote[]} */
  log = [];
  /** @type {{ value: unknown, op: string }[]} */
  writes = [];
  /** @type {Round | undefined} */
  round;
  leaseEndMs = 0;
  grantee = '';
  grantEndMs = 0;

  /** @param {import('./paxos-cluster/host.mjs').Host} host */
  constructor(host) {
    this.host = host;
    this.promised = Number(host.disk.read('promised') ?? 0);
    this.grant(''); // It may have granted a lease just before a crash.
  }

  /** @param {string} grantee */
  grant(grantee) {
    this.round = undefined;
    this.leaseEndMs = 0;
    this.grantee = grantee;
    this.grantEndMs = Date.now() + GRANT_MS;
    this.host.setTimer('round', GRANT_MS * (1 + Math.random()), () => this.startRound());
  }

  startRound() {
    const { id, nodes } = this.host;
    const ballot = (Math.floor(this.promised / 10) + 1) * 10 + nodes.indexOf(id);
    const slot = this.log.length + 1;
    this.round = { ballot, slot, startMs: Date.now(), awaits: 'promise', replies: new Map() };
    this.host.setTimer('round', RENEWAL_MS, () => this.startRound());
    this.broadcast({ type: 'prepare', ballot, slot });
  }

  /** @param {Message} message */
  broadcast(message) {
    this.send(this.host.id, message); // Stores the ballot before it leaves.
    for (const peer of this.host.nodes) if (peer !== this.host.id) this.send(peer, message);
  }

  /** @type {(to: string, message: Message) => void} */
  send(to, message) {
    if (to === this.host.id) this.handle(to, message);
    else this.host.send(to, { ...message, log: this.log });
  }

  /** @param {import('./paxos-cluster/host.mjs').Request} request */
  onRequest({ value, op = '', does }) {
    if (Date.now() >= this.leaseEndMs) return;
    if (does === 'read') return this.host.report.read(op, this.log.length);
    this.writes.push({ value, op });
    if (!this.round) this.startRound();
  }

  /** @type {(from: string, message: Message & { log: Vote[] }) => void} */
  onMessage(from, message) {
    for (const vote of message.log) this.learn(vote);
    this.handle(from, message);
  }

  /** @param {Vote} vote */
  learn(vote) {
    if (vote.slot <= this.log.length) return;
    this.log.push(vote);
    this.host.report.decided(vote.value, { slot: vote.slot, ops: vote.ops });
  }

  /** @type {(from: string, message: Message) => void} */
  handle(from, message) {
    const { round } = this;
    if (message.type === 'prepare' || message.type === 'accept') return this.answer(from, message);
    if (round?.ballot !== message.ballot || round.awaits !== message.type) return;
    round.replies.set(from, message.vote);
    if (2 * round.replies.size <= this.host.nodes.length) return;
    if (message.type === 'promise') return this.propose(round);
    this.learn(/** @type {Vote} */ (message.vote));
    if (round.op) this.host.report.returned(round.op, { slot: round.slot });
    this.startRound();
  }

  /** @type {(from: string, message: Message) => void} */
  answer(from, { type, ballot, slot, vote }) {
    const { id, disk } = this.host;
    if (ballot < this.promised || (from !== this.grantee && Date.now() < this.grantEndMs)) return;
    if (from !== id) this.grant(from);
    this.promised = ballot;
    disk.write('promised', ballot);
    if (vote) disk.write(`vote ${slot}`, vote);
    disk.sync();
    const own = /** @type {Vote | undefined} */ (disk.read(`vote ${slot}`));
    this.send(from, { type: type === 'prepare' ? 'promise' : 'accepted', ballot, slot, vote: own });
  }

  /** @param {Round} round */
  propose(round) {
    const { ballot, slot, replies } = round;
    const votes = [...replies.values()].filter((vote) => vote !== undefined);
    let [vote] = votes.sort((a, b) => b.ballot - a.ballot);
    if (!vote) {
      // The log is complete, and only this node can extend it while the grants last.
      this.leaseEndMs =
        (process.argv.includes('from-reply') ? Date.now() : round.startMs) + LEASE_MS;
      const write = this.writes.shift();
      if (!write) {
        this.round = undefined;
        return;
      }
      round.op = write.op;
      vote = { ballot, slot, value: write.value, ops: [write.op] };
    }
    round.awaits = 'accepted';
    replies.clear();
    this.broadcast({ type: 'accept', ballot, slot, vote: { ...vote, ballot } });
  }
}

await serve(
  {
    name: 'lease',
    profiles: ['multi'],
    complete: ['decided', 'returned'],
    caps: { reads: true },
    clocks: { drift: DRIFT },
  },
  (host) => new LeaseNode(host),
);
