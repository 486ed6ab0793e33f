/** Makes any test node resend its latest prepare or accept, and log each copy. */

import type { Effects, NodeModule } from '../../../src/drive/adapter/module/node.js';

const RESEND_TIMER = { id: 'resend', after: 15 };

const isRequest = ({ kind }: { kind: string }): boolean => kind === 'prepare' || kind === 'accept';

export const withResends = (module: NodeModule): NodeModule => ({
  ...module,
  createNode: async (init) => {
    const node = await module.createNode(init);
    let copy: Effects;
    const remember = (effects: Effects): Effects => {
      if (effects === undefined || 'skip' in effects) return effects;
      const { events = [], out = [], timers = [] } = effects;
      if (!events.some(isRequest)) return effects;
      copy = structuredClone({ events: events.filter(isRequest), out });
      return { ...effects, timers: [...timers, RESEND_TIMER] };
    };
    return {
      start: async () => node.start?.(),
      propose: async (value, operation) => remember(await node.propose(value, operation)),
      deliver: async (message, from) => remember(await node.deliver(message, from)),
      fire: async (timer) =>
        timer === RESEND_TIMER.id ? structuredClone(copy) : remember(await node.fire!(timer)),
      state: () => [node.state!(), copy],
    };
  },
});
