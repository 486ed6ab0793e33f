/** Gives any test node the timers of production code. Each habit keeps the node's bugs, and adds none. */

import type {
  Effects,
  LocalNode,
  LocalNodeInit,
  NodeModule,
} from '../../../src/drive/adapter/module/node.js';
import type { NodeEvent, NodeTimer, SentMessage } from '../../../src/trace/wire/wire.js';

interface Output {
  readonly out: readonly SentMessage[];
  readonly events: readonly NodeEvent[];
  readonly timers: readonly NodeTimer[];
}

/** Lies between one node and the driver. Whatever it leaves out passes unchanged. */
interface Layer {
  readonly firstTimer?: NodeTimer;
  /** Handles a request or a message, which `handle` passes to the node. */
  readonly input?: (handle: () => Output, message?: unknown) => Effects;
  readonly fire?: (id: string, handle: (id: string) => Output) => Effects;
  readonly decode?: (message: unknown) => unknown;
  /** Rewrites what the node has answered. */
  readonly output?: (output: Output) => Output;
}

export type Habit = (module: NodeModule) => NodeModule;

const NOTHING: Output = { out: [], events: [], timers: [] };

const joined = (...parts: readonly Partial<Output>[]): Output => ({
  out: parts.flatMap(({ out = [] }) => out),
  events: parts.flatMap(({ events = [] }) => events),
  timers: parts.flatMap(({ timers = [] }) => timers),
});

/** The node must answer at once, and never with `skip`. */
const habitOf =
  (createLayer: (init: LocalNodeInit) => Layer): Habit =>
  (module) => ({
    ...module,
    capabilities: { ...module.capabilities, state: false },
    createNode(init): LocalNode {
      const node = module.createNode(init) as LocalNode;
      const {
        firstTimer,
        input = (handle) => handle(),
        fire = (id, handle) => handle(id),
        decode = (same) => same,
        output = (same) => same,
      }: Layer = createLayer(init);
      const answer = (effects: unknown): Output =>
        output({ ...NOTHING, ...(effects as Partial<Output>) });
      return {
        start: () => joined(answer(node.start?.()), { timers: firstTimer ? [firstTimer] : [] }),
        propose: (value, operation) => input(() => answer(node.propose(value, operation))),
        deliver: (message, from) =>
          input(() => answer(node.deliver(decode(message), from)), message),
        fire: (timer) => fire(timer, (id) => answer(node.fire!(id))),
      };
    },
  });

/** Messages wait for a timer, which either the first of them sets, or runs all the time. */
export const outbox = (timer: NodeTimer, isPeriodic = false): Habit =>
  habitOf(() => {
    const waiting: SentMessage[] = [];
    return {
      ...(isPeriodic && { firstTimer: timer }),
      output({ out, ...rest }) {
        const setsTimer = !isPeriodic && waiting.length === 0 && out.length > 0;
        waiting.push(...structuredClone(out));
        return joined(rest, { timers: setsTimer ? [timer] : [] });
      },
      fire: (id, handle) =>
        id === timer.id
          ? { out: waiting.splice(0), timers: isPeriodic ? [timer] : [] }
          : handle(id),
    };
  });

/** The inputs of a few milliseconds are stored, reported and answered together. A crash loses them. */
export const groupCommit = (timer: NodeTimer): Habit =>
  habitOf(() => {
    const waiting: (() => Output)[] = [];
    return {
      input: (handle) => ({ timers: waiting.push(handle) === 1 ? [timer] : [] }),
      fire: (id, handle) =>
        id === timer.id
          ? joined(...waiting.splice(0).map((input) => structuredClone(input())))
          : handle(id),
    };
  });

export const housekeeping = (timer: NodeTimer, sends: boolean): Habit =>
  habitOf(({ node, nodes }) => {
    const peers = sends ? nodes.filter((other) => other !== node) : [];
    const out = peers.map((to) => ({ to, message: timer.id }));
    return {
      firstTimer: timer,
      input: (handle, message) => (message === timer.id ? undefined : handle()),
      fire: (id, handle) => (id === timer.id ? { out, timers: [timer] } : handle(id)),
    };
  });

export const scaled = (factor: number): Habit =>
  habitOf(() => ({
    output: (output) => ({
      ...output,
      timers: output.timers.map(({ id, after = 0 }) => ({ id, after: after * factor })),
    }),
  }));

/** Every timer gets a new id, and one that was reset still fires, without effect. */
export const numberedIds: Habit = habitOf(() => {
  const names: string[] = [];
  return {
    output: (output) => ({
      ...output,
      timers: output.timers.map((timer) => ({ ...timer, id: String(names.push(timer.id) - 1) })),
    }),
    fire(id, handle) {
      const name = names[Number(id)]!;
      return names.lastIndexOf(name) === Number(id) ? handle(name) : undefined;
    },
  };
});

/** The node keeps its timers to itself, and counts them down in one tick. */
export const oneTick = (tickMs: number): Habit =>
  habitOf(() => {
    const tick = { id: 'tick', after: tickMs };
    const dueTimes = new Map<string, number>();
    let nowMs = 0;
    return {
      firstTimer: tick,
      output(output) {
        for (const { id, after = 0 } of output.timers) dueTimes.set(id, nowMs + after);
        return { ...output, timers: [] };
      },
      fire(_, handle) {
        nowMs += tickMs;
        const outputs: Output[] = [];
        for (const [id, dueMs] of dueTimes)
          if (dueMs <= nowMs && dueTimes.delete(id)) outputs.push(structuredClone(handle(id)));
        return joined(...outputs, { timers: [tick] });
      },
    };
  });

/** All messages look alike, as they do in an envelope with a binary encoding. */
export const encoded: Habit = habitOf(() => ({
  decode: (message) => JSON.parse((message as { data: string }).data) as unknown,
  output: (output) => ({
    ...output,
    out: output.out.map(({ to, message }) => ({ to, message: { data: JSON.stringify(message) } })),
  }),
}));

/** The first habit is the innermost. */
export const combined =
  (...habits: readonly Habit[]): Habit =>
  (module) =>
    habits.reduce((inner, habit) => habit(inner), module);

const FLUSH = { id: 'flush', after: 1 };
const SYNC = { id: 'sync', after: 5 };
const METRICS = { id: 'metrics', after: 10_000 };

export const TIMER_HABITS = {
  'an outbox': outbox(FLUSH),
  'group commit': groupCommit(SYNC),
  'silent housekeeping': housekeeping(METRICS, false),
  'housekeeping that sends': housekeeping(METRICS, true),
  'delays times 100': scaled(100),
  'frequent housekeeping': housekeeping({ id: 'ping', after: 20 }, true),
  'a polled outbox': outbox({ id: 'poll', after: 5 }, true),
  'one tick for everything': combined(outbox(FLUSH), oneTick(2)),
  'slow chains with numbered ids': combined(
    groupCommit(SYNC),
    housekeeping(METRICS, true),
    outbox(FLUSH),
    scaled(100),
    numberedIds,
  ),
} satisfies Record<string, Habit>;
