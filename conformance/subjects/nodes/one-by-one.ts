/** Makes a test node call its peers one by one, as blocking code does. That adds no bug. */

import type { Effects, LocalNode, NodeModule } from '../../../src/drive/adapter/module/node.js';
import type { NodeEvent, NodeTimer, SentMessage } from '../../../src/trace/wire/wire.js';

interface Packet {
  readonly kind: 'call' | 'return';
  readonly id: number;
  readonly messages: readonly unknown[];
}

const CALL_TIMEOUT = { id: 'call', after: 100 };

function wrap(node: LocalNode): LocalNode {
  const calls: SentMessage[] = [];
  const events: NodeEvent[] = [];
  /** The node's own timers start once it has no call left to make. */
  const waitingTimers = new Map<string, NodeTimer>();
  let callId = 0;
  let isBlocked = false;

  /** Returns what the node has sent to its caller. Everything else waits for a call of its own. */
  function take(effects: unknown, caller?: string): unknown[] {
    const step = structuredClone(effects ?? {}) as Extract<Effects, { out?: unknown }>;
    const { out = [], timers = [] } = step;
    events.push(...(step.events ?? []));
    for (const timer of timers) waitingTimers.set(timer.id, timer);
    calls.push(...out.filter(({ to }) => to !== caller));
    return out.filter(({ to }) => to === caller).map(({ message }) => message);
  }

  function endStep(effects?: unknown, out: SentMessage[] = []): Effects {
    take(effects);
    const timers: NodeTimer[] = [];
    const call = isBlocked ? undefined : calls.shift();
    if (call !== undefined) {
      isBlocked = true;
      out.push({ to: call.to, message: { kind: 'call', id: ++callId, messages: [call.message] } });
      timers.push(CALL_TIMEOUT);
    } else if (!isBlocked) {
      timers.push(...waitingTimers.values());
      waitingTimers.clear();
    }
    return { out, events: events.splice(0), timers };
  }

  return {
    start: () => endStep(node.start?.()),
    propose: (value, operation) => endStep(node.propose(value, operation)),
    deliver(packet, from) {
      const { kind, id, messages } = packet as Packet;
      if (kind === 'call') {
        const replies = take(node.deliver(messages[0], from), from);
        return endStep(undefined, [
          { to: from, message: { kind: 'return', id, messages: replies } },
        ]);
      }
      if (id !== callId || !isBlocked) return undefined;
      isBlocked = false;
      for (const message of messages) take(node.deliver(message, from));
      return endStep();
    },
    fire(id) {
      if (id === CALL_TIMEOUT.id) isBlocked = false;
      else if (isBlocked) waitingTimers.set(id, waitingTimers.get(id) ?? { ...CALL_TIMEOUT, id });
      else take(node.fire!(id));
      return endStep();
    },
  };
}

/** The node must answer at once, and never with `skip`. */
export const oneByOne = (module: NodeModule): NodeModule => ({
  ...module,
  capabilities: { ...module.capabilities, state: false },
  createNode: (init) => wrap(module.createNode(init) as LocalNode),
});
