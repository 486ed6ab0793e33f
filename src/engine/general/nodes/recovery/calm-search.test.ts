import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { literalOf } from '../../../../../model/nodes/text.js';
import type {
  NodeAction,
  NodeContext,
  NodeGroup,
  NodeNetwork,
  NodeState,
} from '../../../../../model/nodes/types.js';
import { memoizeByKey } from '../../../../base/memoize.js';
import { sampleSize } from '../../../../testing/sample.js';
import { exploreNaively } from '../../../reference-explorer.js';
import { interleavedHelpers } from '../../../testing/interleaved-helpers.js';
import { diceFor } from '../../../testing/random-node-model.js';
import { exploreProtocol } from '../../protocol.js';

type Client = { readonly tries: number; readonly phase: number };
type State = NodeState<{ clients: Client; servers: number }, number>;
type Step = { readonly action: NodeAction<number>; readonly next: State };

const NETWORKS: readonly NodeNetwork[] = ['persistent', {}, { loss: true }, { reordering: true }];
const DONE = 3;
const networkOf = (seed: number) => NETWORKS[seed % NETWORKS.length]!;
const spareFor = (seed: number) => seed % 3;
const downSetsFor = (seed: number) => (seed % 5 === 0 ? [[], ['a'], ['b']] : [[]]);
const isDone = ({ nodes }: State) => nodes.clients.c!.phase === DONE;

/** A client with a timer and a prompt step, and two interchangeable servers. All are random tables. */
function randomModel(seed: number, maxTries: number) {
  const roll = (count: number, ...situation: unknown[]) => diceFor(seed, situation)(count);
  const nextPhase = (...situation: unknown[]) => Math.min(DONE, roll(5, situation));
  const clients: NodeGroup<Client, number, NodeContext> = {
    names: ['c'],
    initial: { tries: 0, phase: 0 },
    steps: {
      retry({ tries, phase }, { within }) {
        // A timer without a bound allows cycles.
        if (tries > 0 && phase !== DONE && roll(2, 'unbounded') === 0)
          return { state: { tries, phase: roll(4, 'late', phase) } };
        if (!within(tries + 1, maxTries) || phase === DONE || roll(8, 'off', phase) === 0)
          return [];
        const state = {
          tries: tries + 1,
          phase: roll(3, 'moves', phase) === 0 ? nextPhase('retry', phase) : phase,
        };
        return { state, send: { to: ['a', 'b'], message: phase % 2 } };
      },
      think: ({ tries, phase }) =>
        Array.from(
          { length: phase === DONE || roll(2, 'thinks') === 0 ? 0 : roll(3, 'think', phase) },
          (_, choice) => ({
            state: { tries, phase: roll(4, 'thought', phase, choice) },
          }),
        ),
    },
    receive: ({ tries, phase }, reply, { from }) =>
      phase === DONE || roll(5, 'ignores', phase, reply) === 0
        ? undefined
        : {
            state: { tries, phase: nextPhase('reply', phase, reply) },
            send: roll(3, 'asks', phase, reply) === 0 ? { to: from, message: reply } : [],
          },
  };
  const servers: NodeGroup<number, number> = {
    names: ['a', 'b'],
    symmetric: true,
    initial: 0,
    receive: (stored, request) => ({
      state: Math.max(stored, roll(2, 'store', request)),
      send: { to: 'c', message: roll(2, 'answer', stored, request) },
    }),
  };
  const down = { servers: downSetsFor(seed).at(-1)!.length };
  const everyRun = { timers: ['retry'] };
  return nodeProtocol({
    nodes: { clients, servers },
    network: networkOf(seed),
    properties: [
      { name: 'Done', kind: 'recoverable', holds: isDone, spare: spareFor(seed), down, everyRun },
    ],
  });
}

const unitOf = ({ action: { sent: _, ...cause } }: Step) => literalOf(cause);

/** The definition, on whole states of a model that was built with a higher limit. */
function naiveCalmRuns(seed: number, down: readonly string[]) {
  const limit = 1 + spareFor(seed);
  const { next } = randomModel(seed, limit + 1);
  const states = new Map<string, State>();
  const intern = (state: State): State => {
    const text = literalOf(state);
    if (!states.has(text)) states.set(text, state);
    return states.get(text)!;
  };
  const isBeyond = (state: State) => state.nodes.clients.c!.tries > limit;
  const consumes = ({ action }: Step) =>
    action.kind === 'receive' && networkOf(seed) !== 'persistent';
  const allSteps = memoizeByKey((state: State): Step[] =>
    (isDone(state) || isBeyond(state) ? [] : next(state))
      .map(({ action, next: target }) => ({ action, next: intern(target) }))
      .filter(
        ({ action }) => ['step', 'receive'].includes(action.kind) && !down.includes(action.node),
      )
      .filter((step) => step.next !== state || consumes(step)),
  );
  function graphOf(stepsOf: (state: State) => Step[], possible = stepsOf) {
    const reachable = memoizeByKey((start: State) => {
      const reached = new Set([start]);
      for (const state of reached) for (const step of stepsOf(state)) reached.add(step.next);
      return reached;
    });
    const isOnFairCycle = memoizeByKey((start: State) => {
      const members = [...reachable(start)].filter((state) => reachable(state).has(start));
      const taken = members.flatMap(stepsOf).filter((step) => members.includes(step.next));
      return taken.length > 0 && isFair(members, taken);
    });
    const isFair = (members: readonly State[], taken: readonly Step[]) =>
      members
        .flatMap(possible)
        .map(unitOf)
        .filter((unit) => members.every((state) => possible(state).map(unitOf).includes(unit)))
        .every((unit) => taken.map(unitOf).includes(unit));
    return { stepsOf, reachable, isOnFairCycle, isFair };
  }
  const prompt = graphOf((state) =>
    allSteps(state).filter(({ action }) => !('name' in action && action.name === 'retry')),
  );
  const calm = graphOf(
    (state) =>
      prompt.stepsOf(state).length === 0 || prompt.isOnFairCycle(state)
        ? allSteps(state)
        : prompt.stepsOf(state),
    allSteps,
  );
  const failsAt = (state: State) =>
    isBeyond(state) ||
    (!isDone(state) && (calm.stepsOf(state).length === 0 || calm.isOnFairCycle(state)));
  const withoutMessages = (state: State) => intern({ ...state, inboxes: { c: [], a: [], b: [] } });
  const failsFrom = (state: State) =>
    [intern(state), ...(networkOf(seed) === 'persistent' ? [withoutMessages(state)] : [])].some(
      (start) => [...calm.reachable(start)].some(failsAt),
    );
  return { ...calm, prompt, intern, isBeyond, withoutMessages, failsFrom };
}

/** The naive search takes quadratic time. */
const isSmall = (seed: number) =>
  exploreProtocol(
    { ...randomModel(seed, 1 + spareFor(seed)), properties: [] },
    { symmetry: 'none', maxStates: 400 },
  ).complete;

/** Returns how the reported run ends, after checking it against the definition. */
function compare(seed: number): string {
  const protocol = randomModel(seed, 1);
  const naive = downSetsFor(seed).map((down) => ({ down, ...naiveCalmRuns(seed, down) }));
  const holds = (state: State) => !naive.some(({ failsFrom }) => failsFrom(state));
  const properties = [{ name: 'Done', kind: 'state', holds }] as const;
  const length = exploreNaively({ ...protocol, properties }).shortestLengths.get('Done');
  let ending = 'conforms';
  for (const options of [
    { symmetry: 'none' },
    { symmetry: 'verify', reduce: true },
    { symmetry: 'verify', helpers: interleavedHelpers(protocol, { symmetry: 'verify' }, seed) },
  ] as const) {
    const { run } = exploreProtocol(protocol, options).properties[0]!;
    expect(run?.transitions.length, `seed ${seed}`).toBe(length);
    if (run === undefined) continue;
    const last = run.transitions.at(-1)?.next ?? run.start;
    const runs = naive.find(({ failsFrom }) => failsFrom(last))!;
    expect(run.down ?? []).toEqual(runs.down);
    const { end, losesMessages, transitions, cycleStart } = run.calm!;
    const steps = transitions as readonly Step[];
    const states = [
      losesMessages ? runs.withoutMessages(last) : last,
      ...steps.map(({ next }) => next),
    ].map(runs.intern);
    for (const [index, step] of steps.entries())
      expect(runs.stepsOf(states[index]!)).toContainEqual(step);
    const following = runs.stepsOf(states.at(-1)!);
    expect(isDone(states.at(-1)!)).toBe(false);
    if (end === 'deadEnd') expect(following).toEqual([]);
    if (end === 'bound') expect(following.some(({ next }) => runs.isBeyond(next))).toBe(true);
    if (end === 'cycle') {
      expect(states[cycleStart!]).toBe(states.at(-1));
      expect(cycleStart).toBeLessThan(steps.length);
      expect(runs.isFair(states.slice(cycleStart), steps.slice(cycleStart))).toBe(true);
    }
    ending = end;
  }
  return ending;
}

type Counters = NodeGroup<number, string, NodeContext>;

function explore(steps: NonNullable<Counters['steps']>, timers: string[], options = {}, spare = 1) {
  const counters: Counters = { names: ['n'], initial: 0, steps };
  const protocol = nodeProtocol({
    nodes: { counters },
    properties: [
      {
        name: 'Goal',
        kind: 'recoverable',
        everyRun: { timers },
        spare,
        holds: (s) => s.nodes.counters.n! < 0,
      },
    ],
  });
  return exploreProtocol(protocol, options);
}

const endOf = (...inputs: Parameters<typeof explore>) =>
  explore(...inputs).properties[0]!.run?.calm!.end ?? 'passes';

describe('everyRun', () => {
  it('agrees with its definition on random models', { tags: 'long' }, () => {
    const seedCount = sampleSize(120, 1000);
    const seeds = Array.from({ length: seedCount }, (_, index) => index + 1);
    const endings = new Set(seeds.filter(isSmall).map(compare));
    expect([...endings].sort()).toEqual(['bound', 'conforms', 'cycle', 'deadEnd']);
  });

  const toggle = (count: number) => (count < 0 ? [] : { state: 1 - count });
  const beat = (count: number) => (count === 0 ? { state: 1 } : []);
  const echo = (count: number) => (count === 1 ? { state: 0 } : []);
  const finish = () => ({ state: -1 });
  const finishAtOne = (count: number) => (count === 1 ? { state: -1 } : []);
  const add: NonNullable<Counters['steps']>[string] = (count, { within }) =>
    count >= 0 && within(count + 1, 2) ? { state: count + 1 } : [];

  it.each([
    ['a step that stays possible is taken', { toggle, finish }, [], 'passes'],
    ['one that is possible only at times need not be', { toggle, finishAtOne }, [], 'cycle'],
    ['a timer fires although other steps never end', { toggle, finish }, ['finish'], 'passes'],
    ['a timer waits while other steps get further', { add, finish }, ['add'], 'passes'],
    ['one timer does not starve another', { beat, echo, finish }, ['beat', 'finish'], 'passes'],
    ['a prompt step can use up the spare', { add, finish }, [], 'bound'],
    ['a step that changes nothing is no way out', { idle: () => ({}) }, [], 'deadEnd'],
  ])('%s', (_, steps, timers, end) => expect(endOf(steps, timers)).toBe(end));

  it('counts the steps of its counterexample in the coverage', () => {
    expect(explore({ beat, finish: () => [], idle: () => ({}) }, []).coverage).toMatchObject([
      { name: 'beat', effective: 1 },
      { name: 'finish', effective: 0 },
      { name: 'idle', effective: 0 },
    ]);
  });

  it('allows exactly the spare', () => {
    const finishAt = (last: number) => (count: number) => (count === last ? { state: -1 } : []);
    expect(endOf({ add, finish: finishAt(3) }, ['add'])).toBe('passes');
    expect(endOf({ add, finish: finishAt(4) }, ['add'])).toBe('bound');
  });

  it('ignores a bound that a step tests although it has nothing to do', () => {
    const never: typeof add = (count, { within }) =>
      within(9, 2) && count === 5 ? { state: 6 } : [];
    expect(endOf({ never, finish }, [])).toBe('passes');
  });

  it('is undecided if a limit ends a run', () => {
    expect(explore({ add }, [], { maxStates: 500 }, 1e9)).toMatchObject({
      verdict: 'inconclusive',
      limit: 'states',
    });
  });

  it('turns the reduction off, and refuses an unknown timer', () => {
    expect(explore({ finish }, [], { reduce: true }).reduction).toEqual({
      applied: false,
      reason: expect.stringContaining('Goal has everyRun'),
    });
    expect(() => explore({ finish }, ['finnish'])).toThrow(/among \["finish"\], got \["finnish"\]/);
  });
});
