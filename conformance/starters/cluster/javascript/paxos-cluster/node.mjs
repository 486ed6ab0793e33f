/** Single-decree Paxos. Replace it with your own node, and keep the calls of `host.report`. */
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * @typedef {{ ballot: number, value: unknown }} Vote
 * @typedef {{ type: 'prepare' | 'accept', ballot: number, value?: unknown }} Call
 * @typedef {{ ok: boolean, promised: number, votes: Vote[] }} Reply
 * @typedef {{ promised: number, votes: Vote[], lastBallot: number }} State
 */

const TIMEOUT_MS = 100;

export class PaxosNode {
  isLeading = false;
  highestBallotSeen = 0;
  /** @type {{ value: unknown } | undefined} */
  decision;

  /** @param {import('./host.mjs').Host} host */
  constructor(host) {
    this.host = host;
    this.quorum = Math.floor(host.nodes.length / 2) + 1;
    this.state = /** @type {State} */ (
      host.disk.read('state') ?? { promised: 0, votes: [], lastBallot: 0 }
    );
  }

  save() {
    this.host.disk.write('state', this.state);
    this.host.disk.sync();
  }

  /** @param {import('./host.mjs').Request} request */
  async onRequest({ value }) {
    if (this.isLeading) return;
    this.isLeading = true;
    while (!this.decision) {
      // The random pause keeps two leaders from preempting each other forever.
      if (!(await this.lead(value))) await sleep(TIMEOUT_MS * (1 + this.host.random()));
    }
    this.isLeading = false;
    for (const peer of this.host.nodes)
      if (peer !== this.host.id) this.host.send(peer, this.decision);
  }

  /**
   * Runs both phases in a new ballot, and returns whether a value was chosen.
   * @param {unknown} ownValue
   */
  async lead(ownValue) {
    const ballot = this.nextBallot();
    this.host.report.prepare(ballot);
    const promises = await this.askQuorum({ type: 'prepare', ballot });
    if (!promises) return false;

    const [highest] = promises.flatMap(({ votes }) => votes).sort((a, b) => b.ballot - a.ballot);
    const value = highest ? highest.value : ownValue;
    this.host.report.accept(ballot, value);
    if (!(await this.askQuorum({ type: 'accept', ballot, value }))) return false;
    this.decide(value);
    return true;
  }

  /** Returns a ballot that no other node owns, and that this one never used, even before a crash. */
  nextBallot() {
    const { id, nodes } = this.host;
    const highest = Math.max(this.state.lastBallot, this.state.promised, this.highestBallotSeen);
    this.state.lastBallot =
      Math.ceil(highest / nodes.length) * nodes.length + nodes.indexOf(id) + 1;
    this.save();
    return this.state.lastBallot;
  }

  /**
   * Calls all nodes in parallel. Returns a quorum's replies as soon as it agrees, or else undefined.
   * @param {Call} call
   * @returns {Promise<Reply[] | undefined>}
   */
  askQuorum(call) {
    /** @type {Reply[]} */
    const replies = [];
    return new Promise((resolve) => {
      const calls = this.host.nodes.map(async (peer) => {
        const reply = /** @type {Reply} */ (await this.host.call(peer, call, TIMEOUT_MS));
        this.highestBallotSeen = Math.max(this.highestBallotSeen, reply.promised);
        if (reply.ok) replies.push(reply);
        if (replies.length >= this.quorum) resolve([...replies]);
      });
      void Promise.allSettled(calls).then(() => resolve(undefined));
    });
  }

  /** @type {(from: string, call: Call) => Reply} */
  onCall(_from, { type, ballot, value }) {
    const { state } = this;
    if (ballot < state.promised) return { ok: false, promised: state.promised, votes: [] };
    state.promised = ballot;
    if (type === 'accept') state.votes = [{ ballot, value }];
    this.save(); // The reply must not leave before this.
    if (type === 'accept') this.host.report.accepted(ballot, value);
    else this.host.report.promise(ballot, state.votes);
    return { ok: true, promised: ballot, votes: state.votes };
  }

  /** @type {(from: string, decision: { value: unknown }) => void} */
  onMessage(_from, { value }) {
    this.decide(value);
  }

  /** @param {unknown} value */
  decide(value) {
    this.decision = { value };
    this.host.report.decided(value);
  }
}
