import { describe, expect, test } from 'vitest';
import { mayPromise, mayVote } from '../../../model/acceptor.js';
import { acceptGuard, oneQuorumAdopts, quorumOfPhase1 } from '../../../model/leader.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS, registerWith } from '../../../model/mutants/register-mutants.js';
import { PROPERTIES, REGISTER_PROPERTIES } from '../../../model/properties/invariants.js';
import { register } from '../../../model/register.js';
import {
  type Cluster,
  type Synod,
  initialCluster,
  messageHistoryOf,
  successors,
  synod,
} from '../../../model/synod.js';
import { randomNumbers } from '../../base/random.js';
import { ballot, value } from '../formula/formula.js';
import { holds } from '../formula/ground.js';
import { chosen, safeAt } from './invariant.js';
import { REFERENCE } from './parts.js';
import { scopeOf, interpretationOf } from './structure.js';
import { LEARNER_FORMULAS } from './variants-leader.js';
import { registerSystemNamed, systemNamed } from './variants.js';

const RUNS_ALL_SLOW_TESTS = process.env.PAXCHECK_SLOW === 'all';

/**
 * Returns the states visited by random runs. Such runs also reach states far from the initial
 * state.
 */
function randomWalkStates(protocol: Synod, runs: number, length: number, seed: number): Cluster[] {
  const nextRandomInteger = randomNumbers(seed, 0);
  const random = (): number => nextRandomInteger() / 2 ** 32;
  const states = new Map<string, Cluster>();
  for (let run = 0; run < runs; run++) {
    let state = initialCluster(protocol);
    for (let step = 0; step < length; step++) {
      const nextStates = successors(protocol, state)
        .map((candidate) => candidate.next)
        .filter((candidate) => JSON.stringify(candidate) !== JSON.stringify(state));
      if (nextStates.length === 0) break;
      state = nextStates[Math.floor(random() * nextStates.length)]!;
      states.set(JSON.stringify(state), state);
    }
  }
  return [...states.values()];
}

const property = (name: string) =>
  [...PROPERTIES, ...REGISTER_PROPERTIES].find((candidate) => candidate.name === name) as Extract<
    (typeof PROPERTIES)[number],
    { kind: 'state' }
  >;

describe('the invariant of the prover', () => {
  const [decidedValue, proposedValue] = [value('one'), value('other')];

  test('guard conjuncts have the same names as in the model', () => {
    expect(Object.keys(REFERENCE.mayPromise)).toEqual(Object.keys(mayPromise));
    expect(Object.keys(REFERENCE.mayVote)).toEqual(Object.keys(mayVote));
    expect([...Object.keys(REFERENCE.mayAccept), 'accept-takes-highest-vote']).toEqual(
      Object.keys(acceptGuard(quorumOfPhase1, oneQuorumAdopts)),
    );
  });

  test('every clause and goal holds in sampled states of the reference (A=3 B=3 V=2)', () => {
    const protocol = synod(3, 3, 2);
    const system = systemNamed(undefined, 'majority');
    const states = randomWalkStates(protocol, RUNS_ALL_SLOW_TESTS ? 200 : 8, 30, 1);
    expect(states.length).toBeGreaterThan(60);
    for (const state of states) {
      for (const { name, formula } of [...system.clauses, ...system.goals])
        expect(
          holds(formula, scopeOf(protocol), interpretationOf(system, protocol, state)),
          name,
        ).toBe(true);
      for (const name of ['SafeAt', 'VotesSafe', 'Agreement'])
        expect(property(name).holds(protocol, state), name).toBe(true);
    }
  });

  test.each(['L1', 'L2', 'L4', 'L5', 'L6', 'L7', 'P1', 'A26'])(
    "%s: each goal agrees with the model's property of the same name (A=3 B=2 V=2)",
    (id) => {
      const protocol = synodWith(
        MUTANTS.find((mutant) => mutant.id === id)!,
        3,
        2,
        2,
      );
      const system = systemNamed(id, 'majority');
      let violationCount = 0;
      for (const state of randomWalkStates(protocol, RUNS_ALL_SLOW_TESTS ? 60 : 8, 40, 3)) {
        for (const { name, formula } of system.goals.filter((goal) =>
          ['Agreement', 'Validity', 'DecidedIsChosen', 'OneValuePerBallot'].includes(goal.name),
        )) {
          const isTrue = holds(
            formula,
            scopeOf(protocol),
            interpretationOf(system, protocol, state),
          );
          expect(isTrue, `${name} ${JSON.stringify(state)}`).toBe(
            property(name).holds(protocol, state),
          );
          if (!isTrue) violationCount++;
        }
      }
      if (['L1', 'L7', 'A26'].includes(id)) expect(violationCount).toBeGreaterThan(0);
    },
  );

  test.each(Object.keys(LEARNER_FORMULAS))(
    "%s: the formula decides the same values as the model's learner (A=3 B=2 V=2)",
    (id) => {
      const protocol = synodWith(
        MUTANTS.find((mutant) => mutant.id === id)!,
        3,
        2,
        2,
      );
      const system = systemNamed(id, 'majority');
      let decisionCount = 0;
      for (const state of randomWalkStates(protocol, RUNS_ALL_SLOW_TESTS ? 60 : 10, 40, 5)) {
        const interpretation = interpretationOf(system, protocol, state);
        for (const v of [0, 1]) {
          const decides = [LEARNER_FORMULAS[id]!(decidedValue), chosen(decidedValue)].some(
            (formula) => holds(formula, scopeOf(protocol), interpretation, { one: v }),
          );
          expect(decides, `${v} in ${JSON.stringify(state)}`).toBe(
            [...protocol.learner(messageHistoryOf(protocol, state))].includes(v) ||
              holds(chosen(decidedValue), scopeOf(protocol), interpretation, { one: v }),
          );
          if (decides) decisionCount++;
        }
      }
      expect(decisionCount).toBeGreaterThan(0);
    },
  );

  test(
    'SafeAt in ballot 2 holds for no value before the promise, and ' +
      'only the chosen value after (A=1 B=2 V=2)',
    () => {
      const protocol = synod(1, 2, 2);
      const system = systemNamed(undefined, 'majority');
      const takeSteps = (startState: Cluster, kinds: readonly string[], ballot: number): Cluster =>
        kinds.reduce(
          (state, kind) =>
            successors(protocol, state).find(
              ({ action }) =>
                action.kind === kind && 'ballot' in action && action.ballot === ballot,
            )!.next,
          startState,
        );
      const safeIn2 = (state: Cluster): boolean[] =>
        [0, 1].map((v) =>
          holds(
            safeAt(ballot('b'), proposedValue),
            scopeOf(protocol),
            interpretationOf(system, protocol, state),
            {
              b: 2,
              other: v,
            },
          ),
        );
      const stateAfterBallot1 = takeSteps(
        initialCluster(protocol),
        ['prepare', 'promise', 'accept', 'vote'],
        1,
      );
      expect(safeIn2(stateAfterBallot1)).toEqual([false, false]);
      expect(safeIn2(takeSteps(stateAfterBallot1, ['prepare', 'promise'], 2))).toEqual([
        true,
        false,
      ]);
    },
  );
});

describe('the invariant of registers', () => {
  test('every clause and goal holds in the states of the reference (A=3 B=3)', () => {
    const protocol = { ...register(3, 3), values: 4 };
    const system = registerSystemNamed(undefined, 'majority');
    const states = randomWalkStates(protocol, RUNS_ALL_SLOW_TESTS ? 200 : 8, 30, 1);
    expect(states.length).toBeGreaterThan(60);
    for (const state of states)
      for (const { name, formula } of [...system.clauses, ...system.goals])
        expect(
          holds(formula, scopeOf(protocol), interpretationOf(system, protocol, state)),
          name,
        ).toBe(true);
  });

  test.each(RUNS_ALL_SLOW_TESTS ? ['C2', 'C4', 'Q1', 'A2', 'A9'] : ['C4', 'Q1'])(
    "%s: each goal agrees with the model's property of the same name (A=3 B=2 or 3)",
    (id) => {
      const protocol = registerWith(
        REGISTER_MUTANTS.find((mutant) => mutant.id === id)!,
        3,
        id === 'A9' ? 3 : 2,
      );
      const system = registerSystemNamed(id, 'majority');
      const violatedGoals = new Set<string>();
      for (const state of randomWalkStates(protocol, RUNS_ALL_SLOW_TESTS ? 200 : 20, 40, 3)) {
        for (const { name, formula } of system.goals.filter(
          (goal) => goal.name === goal.property,
        )) {
          const isTrue = holds(
            formula,
            scopeOf(protocol),
            interpretationOf(system, protocol, state),
          );
          expect(isTrue, `${name} ${JSON.stringify(state)}`).toBe(
            property(name).holds(protocol, state),
          );
          if (!isTrue) violatedGoals.add(name);
        }
      }
      if (id === 'C2') expect(violatedGoals).toContain('ReadIsChosen');
    },
  );
});
