/** Adapts a whole node to `drive --role cluster`. It has no protocol logic, and is not mutated. */

import { randomBelow, randomNumbers } from '../../../../src/base/random.js';
import type { NodeModule } from '../../../../src/drive/adapter/module/node.js';
import type { NodeEvent, NodeTimer, SentMessage } from '../../../../src/trace/wire/wire.js';
import type { LoadedSource } from './mutants.js';
import type { Host, StartNode, Timer, WholeNode } from './subjects/types.js';

const NOOP = 'noop';
const HEARTBEAT_MS = 50;
const MIN_ELECTION_MS = 150;

type StepEffects = { out: SentMessage[]; events: NodeEvent[]; timers: NodeTimer[] };

function copyFields(source: object, target: Record<string, unknown>): object {
  for (const [name, value] of Object.entries(source))
    target[name] = Array.isArray(value) ? value.slice() : value;
  return target;
}

export const nodeModuleOf = ({
  exports,
  bounded,
}: LoadedSource<{ start: StartNode }>): NodeModule => ({
  profiles: ['multi'],
  noop: NOOP,
  complete: ['decided'],
  capabilities: { crash: true },
  disks: 'names',
  createNode({ node: id, nodes, seed, memory = {} }) {
    const random = randomNumbers(seed, nodes.indexOf(id));
    const delayOf = (timer: Timer): number =>
      timer === 'election' ? MIN_ELECTION_MS + randomBelow(random, MIN_ELECTION_MS) : HEARTBEAT_MS;
    let effects: StepEffects;
    let node: WholeNode<unknown>;
    const host: Host<unknown, object> = {
      id,
      nodes,
      peers: nodes.filter((other) => other !== id),
      noop: NOOP,
      send: (to, message) => effects.out.push({ to, message }),
      setTimer: (timer) => effects.timers.push({ id: timer, after: delayOf(timer) }),
      decide: (index, value) => effects.events.push({ kind: 'decided', slot: index + 1, value }),
      save: (fields) => copyFields(fields, memory),
      load: (defaults) => copyFields(memory, { ...defaults }),
    };
    function step(handler: () => void): StepEffects {
      effects = { out: [], events: [], timers: [] };
      bounded(handler);
      return effects;
    }
    return {
      start: () => step(() => (node = exports.start(host))),
      propose: (value) => step(() => node.propose(value as string)),
      deliver: (message, from) => step(() => node.deliver(message, from)),
      fire: (timer) => step(() => node.fire(timer as Timer)),
    };
  },
});
