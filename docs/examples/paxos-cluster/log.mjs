/**
 * A replicated log for the guides' examples, which stands in for a consensus library. It decides one
 * slot at a time, with the single-decree node that `paxcheck init --template cluster` writes.
 */
import { setInterval } from 'node:timers';
import { isDeepStrictEqual } from 'node:util';
import { PaxosNode } from './node.mjs';

/**
 * @typedef {import('./host.mjs').Host} Host
 * @typedef {{ type: 'missing' | 'decided', slot: number, values?: unknown[] }} Message
 * @typedef {import('./node.mjs').Call & { slot: number }} Call
 * @typedef {{
 *   members: string[],
 *   apply(slot: number, value: unknown): void,
 *   snapshot?(): unknown,
 *   restore?(upto: number, state: unknown): void,
 *   observe?(kind: string, fields: object): void,
 * }} Application Its `members` decide the next slot.
 */

const POLL_MS = 500;
const SLOTS_PER_SNAPSHOT = 2;

export class PaxosLog {
  /** The first slot that has not been applied. */
  slot = 1;
  /** @type {PaxosNode | undefined} The instance of Paxos for that slot. */
  current;
  /** @type {unknown[]} */
  pending = [];

  /**
   * @param {Host} host
   * @param {Application} application
   */
  constructor(host, application) {
    this.host = host;
    this.application = application;
    this.values = /** @type {unknown[]} */ (host.disk.read('log') ?? []);
  }

  start() {
    const saved = /** @type {[number, unknown] | undefined} */ (this.host.disk.read('snapshot'));
    if (saved) {
      this.application.restore?.(...saved);
      this.slot = saved[0] + 1;
    }
    this.learn(1, [...this.values]);
    setInterval(() => {
      for (const peer of this.host.nodes)
        if (peer !== this.host.id) this.host.send(peer, { type: 'missing', slot: this.slot });
    }, POLL_MS);
  }

  /** @param {unknown} value */
  propose(value) {
    this.pending.push(value);
    this.lead();
  }

  lead() {
    this.current ??= this.createInstance(this.slot);
    if (this.pending.length > 0 && this.application.members.includes(this.host.id))
      void this.current.onRequest({ value: this.pending[0] });
  }

  /** @type {(from: string, call: Call) => unknown} */
  onCall = (from, call) =>
    (call.slot === this.slot ? this.current : this.createInstance(call.slot))?.onCall(from, call);

  /** @type {(from: string, message: Message) => void} */
  onMessage = (from, { type, slot, values = [] }) => {
    if (type === 'decided') this.learn(slot, values);
    else if (slot < this.slot)
      this.host.send(from, { type: 'decided', slot, values: this.values.slice(slot - 1) });
  };

  /** @type {(firstSlot: number, values: unknown[]) => void} */
  learn(firstSlot, values) {
    const { application, host } = this;
    if (firstSlot > this.slot) return;
    for (const value of values.slice(this.slot - firstSlot)) {
      const slot = this.slot++;
      if (this.current) this.current.decision = { value }; // Ends its retries.
      this.current = undefined;
      this.values[slot - 1] = value;
      this.pending = this.pending.filter((other) => !isDeepStrictEqual(other, value));
      application.observe?.('decided', { slot, value });
      application.apply(slot, value);
      host.disk.write('log', this.values);
      if (application.snapshot && slot % SLOTS_PER_SNAPSHOT === 0)
        host.disk.write('snapshot', [slot, application.snapshot()]);
    }
    host.disk.sync();
    this.lead();
  }

  /**
   * Gives a single-decree node a host that adds the slot to its messages, keys and events.
   * @param {number} slot
   */
  createInstance(slot) {
    const { application, host } = this;
    /** @type {(kind: string, fields: object) => void} */
    const observe = (kind, fields) => application.observe?.(kind, { slot, ...fields });
    /** @type {Partial<Host>} */
    const slotHost = {
      id: host.id,
      nodes: application.members,
      random: host.random,
      call: (to, call, ms) => host.call(to, Object.assign({ slot }, call), ms),
      send: (to) => host.send(to, { type: 'decided', slot, values: [this.values[slot - 1]] }),
      disk: {
        read: (key) => host.disk.read(`${key} ${slot}`),
        write: (key, value) => host.disk.write(`${key} ${slot}`, value),
        sync: () => host.disk.sync(),
      },
      report: {
        ...host.report,
        prepare: (ballot) => observe('prepare', { ballot }),
        promise: (ballot, votes) => observe('promise', { ballot, votes }),
        accept: (ballot, value) => observe('accept', { ballot, value }),
        accepted: (ballot, value) => observe('accepted', { ballot, value }),
        decided: (value) => this.learn(slot, [value]),
      },
    };
    return new PaxosNode(/** @type {Host} */ (slotHost));
  }
}
