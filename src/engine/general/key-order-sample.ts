/**
 * Checks whether a plain protocol depends on the order of object keys, which the search ignores.
 * Two reachable states that are equal but for key order are called twins. Twins must have the same
 * set of successors, up to key order, and the same values of all properties.
 * key-order-sample.test.ts compares the result with a naive search.
 */

import type { Protocol, ProtocolProperty, ProtocolStep } from '../../../model/protocol.js';
import { type RandomNumbers, randomBelow, randomNumbers } from '../../base/random.js';
import { HashFingerprinter, hashOfPair } from './fingerprint.js';
import { Pacer } from './pacer.js';
import { evaluate, stepsFrom, stepTo } from './properties.js';
import { Swarm } from './random/swarm.js';

/**
 * A phase may continue until it has exceeded both numbers. They count work instead of time, so that
 * the result is the same on every machine.
 */
interface Budget {
  readonly steps: number;
  readonly statesPerSearchedState: number;
}

const MAX_SMALL_MODEL_STATES = 10_000;
const SMALL_MODEL_SEARCH: Budget = { steps: 300_000, statesPerSearchedState: 4 };
/** This search cannot finish, so it covers only the first levels. */
const LARGE_MODEL_SEARCH: Budget = { steps: 10_000, statesPerSearchedState: 0 };
/** A state of a random run costs about three times as much as a state of the main search. */
const RANDOM_RUNS: Budget = { steps: 50_000, statesPerSearchedState: 0.01 };

const SEED = 1;
/** Every run may take this many steps, and one run in k may take k times as many. */
const BASE_RUN_STEPS = 100;
const MAX_REMEMBERED_STATES = 1 << 20;

/**
 * Returns `matters` if two twins behave differently, `compared` if no twins do, and `sampled` if
 * the budget covered only some of them. `searchedStates` is the size of the finished main search.
 * Yields every few milliseconds.
 */
export function* compareKeyOrders<S, A>(
  protocol: Protocol<S, A>,
  searchedStates: number,
): Generator<undefined, 'compared' | 'sampled' | 'matters'> {
  const comparer = new TwinComparer(protocol);
  const isSmall = searchedStates <= MAX_SMALL_MODEL_STATES;
  const phases = [
    [searchAllOrders(comparer), isSmall ? SMALL_MODEL_SEARCH : LARGE_MODEL_SEARCH],
    [followTwins(comparer), RANDOM_RUNS],
  ] as const;
  const pacer = new Pacer();
  let statesUntilYield = pacer.startBatch();
  for (const [phase, budget] of phases) {
    const maxSteps = comparer.stepCount + budget.steps;
    const maxStates = comparer.stateCount + budget.statesPerSearchedState * searchedStates;
    while (comparer.stepCount < maxSteps || comparer.stateCount < maxStates) {
      try {
        if (phase.next().done === true) return 'compared';
      } catch (error) {
        if (error instanceof TwinsDiffer) return 'matters';
        throw error;
      }
      if (--statesUntilYield > 0) continue;
      pacer.endBatch();
      yield;
      statesUntilYield = pacer.startBatch();
    }
  }
  return 'sampled';
}

/** Ends the comparison from within any phase. */
class TwinsDiffer extends Error {}

/** A state with its steps. Twins have the same `id` and different `orderedId`s. */
interface Expansion<S, A> {
  readonly state: S;
  readonly id: number;
  readonly orderedId: number;
  readonly steps: readonly ProtocolStep<S, A>[];
  /** The `id` of each step's target. */
  readonly targetIds: readonly number[];
}

/** Packs 53 bits of the latest fingerprint into a number. */
const idFrom = ({ words }: HashFingerprinter): number => words[0]! * 2 ** 21 + (words[1]! >>> 11);

/** Expands states, and compares each one with the twins that it has expanded before. */
class TwinComparer<S, A> {
  stateCount = 0;
  stepCount = 0;
  private readonly unordered = new HashFingerprinter();
  private readonly ordered = new HashFingerprinter(true);
  /** A behaviour is a hash of a state's successors and of the values of the properties. */
  private readonly behaviourById = new Map<number, number>();
  private readonly stateProperties: readonly ProtocolProperty<S, A>[];
  private readonly stepProperties: readonly ProtocolProperty<S, A>[];

  constructor(readonly protocol: Protocol<S, A>) {
    this.stateProperties = protocol.properties.filter(({ kind }) => kind !== 'step');
    this.stepProperties = protocol.properties.filter(({ kind }) => kind === 'step');
  }

  expand(state: S): Expansion<S, A> {
    const { unordered, ordered } = this;
    unordered.setBase(state);
    ordered.setBase(state);
    const id = idFrom(unordered);
    const { steps, targetIds } = this.successorsOf(state);
    // A set and a sum ignore the order of the steps, and how often each one is listed.
    const outcomes = new Set<number>();
    for (const [index, step] of steps.entries()) {
      const answers = hashOfAnswers(this.stepProperties, state, step);
      const target = { low: targetIds[index]! | 0, high: 0 };
      outcomes.add(hashOfPair(target, { low: answers, high: 0 }).low);
    }
    let behaviour = hashOfAnswers(this.stateProperties, state, stepTo<S, A>(state));
    for (const outcome of outcomes) behaviour = (behaviour + outcome) | 0;
    this.compare(id, behaviour);
    this.stateCount++;
    // A state without steps must use up the budget too.
    this.stepCount += Math.max(1, steps.length);
    return { state, id, orderedId: idFrom(ordered), steps, targetIds };
  }

  /** Is fastest for a successor of the state that was expanded last. */
  orderedIdOf(state: S): number {
    this.ordered.fingerprint(state);
    return idFrom(this.ordered);
  }

  private successorsOf(state: S): Pick<Expansion<S, A>, 'steps' | 'targetIds'> {
    try {
      const steps = stepsFrom(this.protocol, state);
      const targetIds = steps.map(({ next }) => {
        this.unordered.fingerprint(next);
        return idFrom(this.unordered);
      });
      return { steps, targetIds };
    } catch {
      // The main search expanded a twin without an error. The repeated search will report the
      // error, with the steps that lead to it.
      throw new TwinsDiffer();
    }
  }

  private compare(id: number, behaviour: number): void {
    const { behaviourById } = this;
    if ((behaviourById.get(id) ?? behaviour) !== behaviour) throw new TwinsDiffer();
    if (behaviourById.size === MAX_REMEMBERED_STATES) behaviourById.clear();
    behaviourById.set(id, behaviour);
  }
}

/**
 * An exception counts as a third value. The main search stops evaluating a property once it is
 * decided, so the property may throw in other states whatever their key order.
 */
function hashOfAnswers<S, A>(
  properties: readonly ProtocolProperty<S, A>[],
  source: S,
  step: ProtocolStep<S, A>,
): number {
  let hash = 0;
  for (const property of properties) {
    let answer: number;
    try {
      answer = Number(evaluate(property, source, step));
    } catch {
      answer = 2;
    }
    hash = (3 * hash + answer) | 0;
  }
  return hash;
}

/** Searches breadth first, with key order as part of the state. Yields after each state. */
function* searchAllOrders<S, A>(comparer: TwinComparer<S, A>): Generator<undefined, void> {
  let level = [comparer.protocol.initial];
  const visited = new Set(level.map((state) => comparer.orderedIdOf(state)));
  while (level.length > 0) {
    const nextLevel: S[] = [];
    for (const state of level) {
      for (const { next } of comparer.expand(state).steps) {
        const orderedId = comparer.orderedIdOf(next);
        if (!visited.has(orderedId)) nextLevel.push(next);
        visited.add(orderedId);
      }
      yield;
    }
    level = nextLevel;
  }
}

/**
 * Takes random runs without end. Each run has a leader and a follower, which are equal up to key
 * order. They take commuting steps in opposite orders, so they differ in more and more objects.
 */
function* followTwins<S, A>(comparer: TwinComparer<S, A>): Generator<undefined, void> {
  const random = randomNumbers(SEED, 0);
  const swarm = new Swarm(comparer.protocol);
  for (;;) {
    swarm.startRun();
    let leader = comparer.expand(comparer.protocol.initial);
    let follower = leader;
    const visited = new Set<number>();
    const maxLength = (BASE_RUN_STEPS * 2 ** 32) / (random() + 1);
    yield;
    while (visited.size < maxLength) {
      visited.add(leader.id);
      const { state, steps, targetIds } = leader;
      const choices = [...steps.keys()].filter((index) => !visited.has(targetIds[index]!));
      if (choices.length === 0) break;
      // Looking ahead expands every choice, so on average it costs one state for each step.
      const looksAhead = choices.length > 1 && randomBelow(random, choices.length) === 0;
      const successors = looksAhead ? choices.map((index) => steps[index]!.next) : [];
      const diamond = yield* findDiamond(comparer, successors, visited, random);
      if (diamond === undefined) {
        swarm.weighSteps(state, steps, random);
        const stepIndex = choices[swarm.draw(choices, random)]!;
        swarm.recordStep(stepIndex);
        leader = comparer.expand(steps[stepIndex]!.next);
      } else {
        follower = follow(comparer, follower, diamond.detour);
        leader = comparer.expand(diamond.end);
      }
      follower = follow(comparer, follower, leader);
      yield;
    }
  }
}

/** `end` is two steps away, and the path through `detour` leads to one of its twins. */
interface Diamond<S, A> {
  readonly end: S;
  readonly detour: Expansion<S, A>;
}

/** Expands the successors of one state, and draws one of the twins among their own successors. */
function* findDiamond<S, A>(
  comparer: TwinComparer<S, A>,
  successors: readonly S[],
  visited: ReadonlySet<number>,
  random: RandomNumbers,
): Generator<undefined, Diamond<S, A> | undefined> {
  const firstById = new Map<number, { readonly end: S; readonly orderedId: number }>();
  const diamonds: Diamond<S, A>[] = [];
  for (const successor of successors) {
    const detour = comparer.expand(successor);
    for (const [index, id] of detour.targetIds.entries()) {
      if (visited.has(id)) continue;
      const end = detour.steps[index]!.next;
      const orderedId = comparer.orderedIdOf(end);
      const first = firstById.get(id);
      if (first === undefined) firstById.set(id, { end, orderedId });
      else if (first.orderedId !== orderedId) diamonds.push({ end: first.end, detour });
    }
    yield;
  }
  return diamonds.length === 0 ? undefined : diamonds[randomBelow(random, diamonds.length)];
}

/** Returns a successor of `source` that is a twin of `target`, or else `target` itself. */
function follow<S, A>(
  comparer: TwinComparer<S, A>,
  source: Expansion<S, A>,
  target: Expansion<S, A>,
): Expansion<S, A> {
  const step = source.steps.find(
    ({ next }, index) =>
      source.targetIds[index] === target.id && comparer.orderedIdOf(next) !== target.orderedId,
  );
  return step === undefined ? target : comparer.expand(step.next);
}
