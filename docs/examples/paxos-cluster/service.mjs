import { serve } from './host.mjs';
import { PaxosLog } from './log.mjs';

/** @typedef {{ op: string, value: unknown }} Command */

/** Appends each client's value to a list, once. */
class Service {
  /** @type {{ list: unknown[], executed: string[] }} */
  state = { list: [], executed: [] };
  /** @type {Set<string>} The requests whose clients wait at this node. */
  waiting = new Set();

  /** @param {import('./host.mjs').Host} host */
  constructor(host) {
    this.report = host.report;
    this.members = host.members;
    this.log = new PaxosLog(host, this);
    this.onMessage = this.log.onMessage;
    this.onCall = this.log.onCall;
    this.log.start();
  }

  /** @param {Command} request */
  onRequest({ op, value }) {
    this.waiting.add(op);
    this.log.propose({ op, value });
  }

  /** @type {(slot: number, command: Command) => void} */
  apply(slot, { op, value }) {
    if (this.state.executed.includes(op)) this.report.skipped(slot, op);
    else {
      this.state.list.push(value);
      this.state.executed.push(op);
      this.report.executed(slot, op);
    }
    this.report.event('applied', { slot, value, ops: [op] });
    if (this.waiting.delete(op)) this.report.returned(op, { slot });
  }

  snapshot() {
    return this.state;
  }

  /** @type {(upto: number, state: Service['state']) => void} */
  restore(upto, state) {
    this.state = state;
    this.report.event('snapshot', { upto, value: this.state.list, installed: true });
  }
}

void serve(
  {
    name: 'service',
    profiles: ['multi'],
    complete: ['applied', 'executed', 'skipped', 'returned'],
    caps: { requests: true, catchUp: true },
  },
  (host) => new Service(host),
);
