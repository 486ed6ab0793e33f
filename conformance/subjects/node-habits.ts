/**
 * Correct complete nodes, each showing one of the legitimate variations listed in spec/synod.md.
 * None may be reported as unsafe.
 */

import type { Effects, LocalNode, NodeModule } from '../../src/drive/adapter/module/node.js';
import type { InitCommand, NodeEvent, NodeTimer, SentMessage } from '../../src/trace/wire/wire.js';
import { logModule } from './log-node.js';
import { modelNode } from './model-node.js';
import { nodeModule } from './node.js';

interface StepEffects {
  readonly out: readonly SentMessage[];
  readonly events: readonly NodeEvent[];
  readonly timers: readonly NodeTimer[];
}

const NO_EFFECTS: StepEffects = { out: [], events: [], timers: [] };

/**
 * Awaits the messages, events and timers that a node's step produces, and replaces missing lists
 * with empty ones. Throws if the node answers `skip`, which the nodes in this file never do.
 */
async function resolveEffects(effects: Effects | Promise<Effects>): Promise<StepEffects> {
  const resolvedEffects = await effects;
  if (resolvedEffects !== undefined && 'skip' in resolvedEffects)
    throw new Error(resolvedEffects.skip.reason);
  return { ...NO_EFFECTS, ...resolvedEffects };
}

const mergeEffects = (steps: readonly StepEffects[]): StepEffects => ({
  out: steps.flatMap(({ out }) => out),
  events: steps.flatMap(({ events }) => events),
  timers: steps.flatMap(({ timers }) => timers),
});

/**
 * Wraps a module's nodes so that `transform` rewrites the output of each step, such as the messages
 * sent. The `deliver` function overrides how a node receives a message.
 */
function wrapNodes(
  module: NodeModule,
  transform: (
    step: StepEffects,
    node: LocalNode,
    nodeId: string,
  ) => StepEffects | Promise<StepEffects>,
  deliver = (node: LocalNode, message: unknown, from: string) =>
    resolveEffects(node.deliver(message, from)),
): NodeModule {
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      const finishStep = async (step: Effects | Promise<Effects>): Promise<Effects> =>
        transform(await resolveEffects(step), node, init.node);
      return {
        start: () => finishStep(node.start?.()),
        propose: (value) => finishStep(node.propose(value)),
        fire: (timer) => finishStep(node.fire!(timer)),
        deliver: (message, from) => finishStep(deliver(node, message, from)),
        state: () => node.state!(),
      };
    },
  };
}

/**
 * Delivers a node's messages to itself as local calls, so that its own promise and vote never use
 * the network.
 */
async function deliverLocally(
  step: StepEffects,
  node: LocalNode,
  nodeId: string,
): Promise<StepEffects> {
  const steps: StepEffects[] = [{ ...step, out: step.out.filter(({ to }) => to !== nodeId) }];
  for (const { message } of step.out.filter(({ to }) => to === nodeId))
    steps.push(
      await deliverLocally(await resolveEffects(node.deliver(message, nodeId)), node, nodeId),
    );
  return mergeEffects(steps);
}

/**
 * Combines the messages that one step sends to the same destination into a single batch message.
 */
function batchMessages(step: StepEffects): StepEffects {
  const receivers = [...new Set(step.out.map(({ to }) => to))];
  return {
    ...step,
    out: receivers.map((to) => ({
      to,
      message: step.out
        .filter((sentMessage) => sentMessage.to === to)
        .map(({ message }) => message),
    })),
  };
}

const deliverBatch = async (
  node: LocalNode,
  batch: unknown,
  from: string,
): Promise<StepEffects> => {
  const steps: StepEffects[] = [];
  for (const message of batch as unknown[])
    steps.push(await resolveEffects(node.deliver(message, from)));
  return mergeEffects(steps);
};

/**
 * A replicated log that runs an independent single-decree node, with its own promises, in each
 * slot.
 */
class IndependentSlotsNode implements LocalNode {
  private readonly slots: LocalNode[] = [];

  constructor(
    private readonly singleDecreeModule: NodeModule,
    private readonly init: InitCommand,
  ) {}

  /** Proposes in the first slot that this node neither leads nor knows to be decided. */
  async propose(value: unknown): Promise<Effects> {
    for (let slot = 0; ; slot++) {
      const step = await this.stepInSlot(slot, (node) => node.propose(value));
      if (step.out.length > 0) return step;
    }
  }

  fire(timer: string): Promise<Effects> {
    return this.stepInSlot(Number(timer), (node) => node.fire!('retry'));
  }

  deliver(envelope: unknown, from: string): Promise<Effects> {
    const { slot, message } = envelope as { slot: number; message: unknown };
    return this.stepInSlot(slot, (node) => node.deliver(message, from));
  }

  state(): unknown {
    return this.slots.map((node) => node.state!());
  }

  private async stepInSlot(
    slot: number,
    step: (node: LocalNode) => Effects | Promise<Effects>,
  ): Promise<StepEffects> {
    for (let newSlot = this.slots.length; newSlot <= slot; newSlot++)
      this.slots.push(
        await this.singleDecreeModule.createNode({
          ...this.init,
          dir: `${this.init.dir}/${newSlot}`,
        }),
      );
    const { out, events, timers } = await resolveEffects(step(this.slots[slot]!));
    return {
      out: out.map(({ to, message }) => ({ to, message: { slot, message } })),
      events: events.map((event) => ({ ...event, slot })),
      timers: timers.map((timer) => ({ ...timer, id: String(slot) })),
    };
  }
}

function independentSlotsModule(): NodeModule {
  const singleDecreeModule = nodeModule('right');
  return {
    ...singleDecreeModule,
    profiles: ['multi'],
    createNode: (init) => new IndependentSlotsNode(singleDecreeModule, init),
  };
}

/** The message with which a node tells its peers that a value has been decided. */
const DECISION_NOTICE = 'known';

/**
 * Creates nodes that persist the decided value, so that after a restart they neither propose nor
 * log the decision again. With `notifiesOthers`, a node that has decided responds to a client
 * request by notifying its peers of the decision.
 */
function durableDecisionModule(notifiesOthers = false): NodeModule {
  const module = nodeModule('right');
  const decidedDirs = new Set<string>();
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      const finishStep = async (step: Effects | Promise<Effects>): Promise<Effects> => {
        const { events, ...otherEffects } = await resolveEffects(step);
        const isNewEvent = ({ kind }: NodeEvent): boolean =>
          kind !== 'decided' || !decidedDirs.has(init.dir);
        const newEvents = events.filter(isNewEvent);
        if (newEvents.some(({ kind }) => kind === 'decided')) decidedDirs.add(init.dir);
        return { ...otherEffects, events: newEvents };
      };
      const unlessDecided = (step: () => Effects | Promise<Effects>): Promise<Effects> =>
        finishStep(decidedDirs.has(init.dir) ? undefined : step());
      return {
        start: () => finishStep(node.start?.()),
        propose: (value) =>
          notifiesOthers && decidedDirs.has(init.dir)
            ? {
                out: init.nodes
                  .filter((to) => to !== init.node)
                  .map((to) => ({ to, message: DECISION_NOTICE })),
              }
            : unlessDecided(() => node.propose(value)),
        fire: (timer) => unlessDecided(() => node.fire!(timer)),
        deliver: (message, from) =>
          message === DECISION_NOTICE ? undefined : finishStep(node.deliver(message, from)),
        state: () => [node.state!(), decidedDirs.has(init.dir)],
      };
    },
  };
}

export interface NodeVariant {
  readonly id: string;
  readonly title: string;
  /**
   * The number of the entry that this variant demonstrates in spec/synod.md's table of differences
   * between correct implementations.
   */
  readonly difference: number;
  readonly module: () => NodeModule;
}

export const NODE_VARIANTS: readonly NodeVariant[] = [
  {
    difference: 9,
    id: 'promise-each',
    title: 'Multi-Paxos with a separate promise for each slot',
    module: independentSlotsModule,
  },
  {
    difference: 9,
    id: 'promise-all',
    title: 'Multi-Paxos with one promise for all slots',
    module: logModule,
  },
  {
    difference: 10,
    id: 'votes-to-all',
    title: 'acceptors broadcast their votes',
    module: () => modelNode('reference'),
  },
  {
    difference: 12,
    id: 'no-op',
    title: 'Multi-Paxos whose leaders first propose a no-op (null)',
    module: () => logModule({ beginsWithNoop: true }),
  },
  {
    difference: 13,
    id: 'own-vote',
    title: 'a node delivers its own promise and vote by a local call',
    module: () => wrapNodes(nodeModule('right'), deliverLocally),
  },
  {
    difference: 14,
    id: 'decision-on-disk',
    title: 'a node persists its decision and reports it once',
    module: () => durableDecisionModule(),
  },
  {
    difference: 14,
    id: 'decision-told-on',
    title: 'a node persists its decision, and broadcasts it when a client requests another value',
    module: () => durableDecisionModule(true),
  },
  {
    difference: 15,
    id: 'batches',
    title: 'Multi-Paxos with batched messages',
    module: () => wrapNodes(logModule(), batchMessages, deliverBatch),
  },
];
