/** Correct whole nodes, each with a habit that correct nodes differ in (spec/synod.md): none of them may be called unsafe. */
import type { InitCommand, NodeEvent, NodeTimer, SentMessage } from '../../src/trace/wire/wire.js';
import type { Effects, LocalNode, NodeModule } from '../../src/drive/module/node.js';
import { logModule } from './log-node.js';
import { modelNode } from './model-node.js';
import { nodeModule } from './node.js';

interface Done {
  readonly out: readonly SentMessage[];
  readonly events: readonly NodeEvent[];
  readonly timers: readonly NodeTimer[];
}

const NOTHING: Done = { out: [], events: [], timers: [] };

/** None of the nodes here skips anything. */
async function done(effects: Effects | Promise<Effects>): Promise<Done> {
  const known = await effects;
  if (known !== undefined && 'skip' in known) throw new Error(known.skip.reason);
  return { ...NOTHING, ...known };
}

const together = (all: readonly Done[]): Done => ({
  out: all.flatMap(({ out }) => out),
  events: all.flatMap(({ events }) => events),
  timers: all.flatMap(({ timers }) => timers),
});

/** The same nodes, of whose steps something else is made. `deliver`: how they take a message. */
function dressed(
  module: NodeModule,
  change: (step: Done, node: LocalNode, me: string) => Done | Promise<Done>,
  deliver = (node: LocalNode, message: unknown, from: string) => done(node.deliver(message, from)),
): NodeModule {
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      const then = async (step: Effects | Promise<Effects>): Promise<Effects> =>
        change(await done(step), node, init.node);
      return {
        start: () => then(node.start?.()),
        propose: (value) => then(node.propose(value)),
        fire: (timer) => then(node.fire!(timer)),
        deliver: (message, from) => then(deliver(node, message, from)),
        state: () => node.state!(),
      };
    },
  };
}

/** What a node has to tell itself never leaves it: its own promise and vote are local calls. */
async function tellItself(step: Done, node: LocalNode, me: string): Promise<Done> {
  const steps: Done[] = [{ ...step, out: step.out.filter(({ to }) => to !== me) }];
  for (const { message } of step.out.filter(({ to }) => to === me))
    steps.push(await tellItself(await done(node.deliver(message, me)), node, me));
  return together(steps);
}

/** All that a step says to a node is one message. */
function inBatches(step: Done): Done {
  const receivers = [...new Set(step.out.map(({ to }) => to))];
  return {
    ...step,
    out: receivers.map((to) => ({
      to,
      message: step.out.filter((sent) => sent.to === to).map(({ message }) => message),
    })),
  };
}

const openBatch = async (node: LocalNode, batch: unknown, from: string): Promise<Done> => {
  const steps: Done[] = [];
  for (const message of batch as unknown[]) steps.push(await done(node.deliver(message, from)));
  return together(steps);
};

/** A log that shares nothing between its slots: in each a node of one decision, with promises of its own. */
class SlotBySlot implements LocalNode {
  private readonly slots: LocalNode[] = [];

  constructor(
    private readonly one: NodeModule,
    private readonly init: InitCommand,
  ) {}

  /** In the first slot of which it neither knows the decision nor leads it. */
  async propose(value: unknown): Promise<Effects> {
    for (let slot = 0; ; slot++) {
      const step = await this.at(slot, (node) => node.propose(value));
      if (step.out.length > 0) return step;
    }
  }

  fire(timer: string): Promise<Effects> {
    return this.at(Number(timer), (node) => node.fire!('retry'));
  }

  deliver(given: unknown, from: string): Promise<Effects> {
    const { slot, message } = given as { slot: number; message: unknown };
    return this.at(slot, (node) => node.deliver(message, from));
  }

  state(): unknown {
    return this.slots.map((node) => node.state!());
  }

  private async at(
    slot: number,
    step: (node: LocalNode) => Effects | Promise<Effects>,
  ): Promise<Done> {
    for (let next = this.slots.length; next <= slot; next++)
      this.slots.push(await this.one.createNode({ ...this.init, dir: `${this.init.dir}/${next}` }));
    const { out, events, timers } = await done(step(this.slots[slot]!));
    return {
      out: out.map(({ to, message }) => ({ to, message: { slot, message } })),
      events: events.map((event) => ({ ...event, slot })),
      timers: timers.map((timer) => ({ ...timer, id: String(slot) })),
    };
  }
}

function slotBySlot(): NodeModule {
  const one = nodeModule('right');
  return { ...one, profiles: ['multi'], createNode: (init) => new SlotBySlot(one, init) };
}

/** Says that there is a decision. */
const KNOWN = 'known';

/** What was decided is on its disk: after a restart it has nothing more to do, and does not tell it again. `answers`: whoever asks makes it tell the other nodes. */
function remembersDecision(answers = false): NodeModule {
  const module = nodeModule('right');
  const decided = new Set<string>();
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      const then = async (step: Effects | Promise<Effects>): Promise<Effects> => {
        const { events, ...rest } = await done(step);
        const isNew = ({ kind }: NodeEvent): boolean =>
          kind !== 'decided' || !decided.has(init.dir);
        const told = events.filter(isNew);
        if (told.some(({ kind }) => kind === 'decided')) decided.add(init.dir);
        return { ...rest, events: told };
      };
      const unlessDecided = (step: () => Effects | Promise<Effects>): Promise<Effects> =>
        then(decided.has(init.dir) ? undefined : step());
      return {
        start: () => then(node.start?.()),
        propose: (value) =>
          answers && decided.has(init.dir)
            ? {
                out: init.nodes
                  .filter((to) => to !== init.node)
                  .map((to) => ({ to, message: KNOWN })),
              }
            : unlessDecided(() => node.propose(value)),
        fire: (timer) => unlessDecided(() => node.fire!(timer)),
        deliver: (message, from) =>
          message === KNOWN ? undefined : then(node.deliver(message, from)),
        state: () => [node.state!(), decided.has(init.dir)],
      };
    },
  };
}

export interface NodeHabit {
  readonly id: string;
  readonly title: string;
  /** The number of the difference in the table of spec/synod.md. */
  readonly difference: number;
  readonly module: () => NodeModule;
}

export const NODE_HABITS: readonly NodeHabit[] = [
  {
    difference: 9,
    id: 'promise-each',
    title: 'a log with a promise for each slot',
    module: slotBySlot,
  },
  {
    difference: 9,
    id: 'promise-all',
    title: 'a log with one promise for all slots',
    module: logModule,
  },
  {
    difference: 10,
    id: 'votes-to-all',
    title: 'acceptors tell their votes to everybody',
    module: () => modelNode('reference'),
  },
  {
    difference: 12,
    id: 'no-op',
    title: 'a log whose leaders begin with a no-op, null, which nobody asked for',
    module: () => logModule({ beginsWithNoop: true }),
  },
  {
    difference: 13,
    id: 'own-vote',
    title: 'its own promise and vote are local calls',
    module: () => dressed(nodeModule('right'), tellItself),
  },
  {
    difference: 14,
    id: 'decision-on-disk',
    title: 'its decision is durable, and told once',
    module: () => remembersDecision(),
  },
  {
    difference: 14,
    id: 'decision-told-on',
    title: 'its decision is durable, and who asks for another makes it tell the others',
    module: () => remembersDecision(true),
  },
  {
    difference: 15,
    id: 'batches',
    title: 'a log in which a message says several things',
    module: () => dressed(logModule(), inBatches, openBatch),
  },
];
