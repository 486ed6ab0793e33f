import { describe, expect, test } from 'vitest';
import { type LogState, log } from '../../../model/log.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS, registerWith } from '../../../model/mutants/register-mutants.js';
import { flexible } from '../../../model/quorum.js';
import { register } from '../../../model/register.js';
import { historyIn, votesIn } from '../../../model/slots.js';
import {
  type Action,
  type Cluster,
  type Synod,
  initialCluster,
  successors,
  synod,
} from '../../../model/synod.js';
import { explore } from '../../engine/reference-explorer.js';
import { assignments } from '../formula/ground.js';
import { logSystem } from './log.js';
import {
  isMoveEnabled,
  interpretationKey,
  scopeOf,
  interpretationAfter,
  interpretationOf,
} from './structure.js';
import type { Move, System } from './system.js';
import { hasFormulas, registerSystemNamed, systemNamed } from './variants.js';

const RUNS_ALL_SLOW_TESTS = process.env.PAXCHECK_SLOW === 'all';

/** Returns the model's reachable states, stopping at about `maxStates` states. */
function reachableStates(protocol: Synod, maxStates: number): Cluster[] {
  const states = new Map([[JSON.stringify(initialCluster(protocol)), initialCluster(protocol)]]);
  for (const state of states.values()) {
    if (states.size >= maxStates) break;
    for (const { next: allowedNextKeys } of successors(protocol, state)) {
      const key = JSON.stringify(allowedNextKeys);
      if (!states.has(key)) states.set(key, allowedNextKeys);
    }
  }
  return [...states.values()];
}

const keyOf = (kind: string, bindings: Readonly<Record<string, number | undefined>>): string =>
  [kind, bindings.acceptor, bindings.ballot, bindings.value].join();

const keyOfAction = (action: Action): string =>
  keyOf(action.kind, {
    acceptor: 'acceptor' in action ? action.acceptor : undefined,
    ballot: 'ballot' in action ? action.ballot : undefined,
    value: 'value' in action ? action.value : undefined,
  });

const keyOfMove = ({ kind }: Move, bindings: Readonly<Record<string, number>>): string =>
  keyOf(kind, {
    acceptor: kind === 'accept' ? undefined : bindings.a,
    ballot: bindings.b,
    value: bindings.v,
  });

/**
 * Returns the state-changing steps allowed by the executable model and those allowed by the
 * first-order formulas. Each step is encoded as its action and next state.
 */
function stepsOf(
  system: System,
  protocol: Synod,
  cluster: Cluster,
): { model: Set<string>; formulas: Set<string> } {
  const scope = scopeOf(protocol);
  const interpretation = interpretationOf(system, protocol, cluster);
  const currentKey = interpretationKey(system, scope, interpretation);
  const model = new Set<string>();
  for (const { action, next: allowedNextKeys } of successors(protocol, cluster)) {
    const nextKey = interpretationKey(
      system,
      scope,
      interpretationOf(system, protocol, allowedNextKeys),
    );
    if (nextKey !== currentKey) model.add(`${keyOfAction(action)} ${nextKey}`);
    else
      expect(
        JSON.stringify(allowedNextKeys),
        `${keyOfAction(action)} changes what no relation shows`,
      ).toBe(JSON.stringify(cluster));
  }
  const formulas = new Set<string>();
  for (const move of system.moves) {
    for (const bindings of assignments(scope, move.parameters)) {
      if (!isMoveEnabled(move, scope, interpretation, bindings)) continue;
      const nextKey = interpretationKey(
        system,
        scope,
        interpretationAfter(system, move, scope, interpretation, bindings),
      );
      if (nextKey !== currentKey) formulas.add(`${keyOfMove(move, bindings)} ${nextKey}`);
    }
  }
  return { model, formulas };
}

/**
 * Checks that the executable model and the first-order formulas allow the same steps, on an evenly
 * spaced sample of the reachable states. Returns the numbers of states and steps compared.
 */
function compareSteps(
  system: System,
  protocol: Synod,
  maxStates: number,
  sampleSize = Infinity,
): { states: number; steps: number } {
  const allStates = reachableStates(protocol, maxStates);
  const stride = Math.max(1, Math.ceil(allStates.length / sampleSize));
  const states = allStates.filter((_, index) => index % stride === 0);
  let steps = 0;
  for (const cluster of states) {
    const { model, formulas } = stepsOf(system, protocol, cluster);
    const expectedSteps =
      system.partialModelNote === undefined || protocol.ballots <= 2
        ? model
        : new Set([...model].filter((step) => formulas.has(step)));
    if (
      formulas.size !== expectedSteps.size ||
      [...formulas].some((step) => !expectedSteps.has(step))
    )
      expect([...formulas].sort(), JSON.stringify(cluster)).toEqual([...expectedSteps].sort());
    steps += model.size;
  }
  return { states: states.length, steps };
}

describe('the formulas of the prover allow exactly the steps of the model', () => {
  const reference = systemNamed(undefined, 'majority');

  test('reference: same steps from all 145 states (A=2 B=2 V=2)', () => {
    const steps = explore(synod(2, 2, 2), []).transitions;
    expect(compareSteps(reference, synod(2, 2, 2), Infinity)).toEqual({ states: 145, steps });
  });

  test.runIf(RUNS_ALL_SLOW_TESTS)(
    'reference: same steps from all 3,921 states (A=3 B=2 V=2)',
    () => {
      expect(compareSteps(reference, synod(3, 2, 2), Infinity).states).toBe(3921);
    },
  );

  test.runIf(RUNS_ALL_SLOW_TESTS)(
    'reference: same steps from all 1,501 states (A=2 B=3 V=2)',
    () => {
      expect(compareSteps(reference, synod(2, 3, 2), Infinity).states).toBe(1501);
    },
  );

  test('flexible quorums: same steps (A=2 B=2 V=2, one acceptor for phase 2)', () => {
    expect(
      compareSteps(
        systemNamed(undefined, 'flexible'),
        synod(2, 2, 2, { quorums: flexible(2, 2, 1) }),
        Infinity,
        30,
      ).states,
    ).toBe(29);
  });

  test.each(MUTANTS.filter(hasFormulas).map(({ id }) => id))(
    '%s: same steps (A=2 B=2 V=2, a sample of states)',
    (id) => {
      const mutant = MUTANTS.find((candidate) => candidate.id === id)!;
      const { steps } = compareSteps(
        systemNamed(id, 'majority'),
        synodWith(mutant, 2, 2, 2),
        RUNS_ALL_SLOW_TESTS ? 2000 : 200,
        RUNS_ALL_SLOW_TESTS ? 2000 : 6,
      );
      expect(steps).toBeGreaterThan(RUNS_ALL_SLOW_TESTS ? 80 : 3);
    },
  );

  test.runIf(RUNS_ALL_SLOW_TESTS).each(MUTANTS.filter(hasFormulas).map(({ id }) => id))(
    '%s: same steps (A=3 B=3 V=2, a sample of states)',
    (id) => {
      const mutant = MUTANTS.find((candidate) => candidate.id === id)!;
      expect(
        compareSteps(systemNamed(id, 'majority'), synodWith(mutant, 3, 3, 2), 4000, 40).steps,
      ).toBeGreaterThan(40);
    },
  );

  test('the comparison detects a formula that lets an acceptor promise an equal ballot', () => {
    expect(() => compareSteps(systemNamed('H3', 'majority'), synod(2, 2, 2), Infinity)).toThrow();
  });
});

describe('Multi-Paxos projected onto one slot', () => {
  const layout = { slots: 2, values: 2 };
  const projectOntoSlot = (slot: number, { prepares, accepts, acceptors }: Cluster): Cluster => ({
    prepares,
    accepts: votesIn(layout, accepts, slot),
    acceptors: acceptors.map(({ state, history }) => {
      const { promised, votes } = state as LogState;
      return {
        state: {
          promised,
          vote:
            votesIn(
              layout,
              votes.filter((vote) => vote !== null),
              slot,
            )[0] ?? null,
        },
        history: historyIn(layout, history, slot),
      };
    }),
  });

  test.runIf(RUNS_ALL_SLOW_TESTS).each(['majority', 'flexible'] as const)(
    'takes only steps that the formulas allow (A=2 B=2, 2 slots, V=1, %s)',
    (rule) => {
      const [protocol, singleDecree, system] = [log(2, 2, 2, 1), synod(2, 2, 1), logSystem(rule)];
      const scope = scopeOf(singleDecree);
      const allowedByState = new Map<string, Set<string>>();
      const observedSteps = new Set<string>();
      for (const cluster of reachableStates(protocol, Infinity)) {
        for (const slot of [0, 1]) {
          const interpretation = interpretationOf(
            system,
            singleDecree,
            projectOntoSlot(slot, cluster),
          );
          const currentKey = interpretationKey(system, scope, interpretation);
          const allowedNextKeys =
            allowedByState.get(currentKey) ??
            new Set([
              currentKey,
              ...system.moves.flatMap((move) =>
                [...assignments(scope, move.parameters)]
                  .filter((bindings) => isMoveEnabled(move, scope, interpretation, bindings))
                  .map((bindings) =>
                    interpretationKey(
                      system,
                      scope,
                      interpretationAfter(system, move, scope, interpretation, bindings),
                    ),
                  ),
              ),
            ]);
          allowedByState.set(currentKey, allowedNextKeys);
          for (const step of successors(protocol, cluster)) {
            const nextKey = interpretationKey(
              system,
              scope,
              interpretationOf(system, singleDecree, projectOntoSlot(slot, step.next)),
            );
            expect(
              allowedNextKeys.has(nextKey),
              `${keyOfAction(step.action)} seen from slot ${slot}`,
            ).toBe(true);
            observedSteps.add(`${currentKey} ${nextKey}`);
          }
        }
      }
      // The formulas allow more steps than the model, because in the formulas a vote in another
      // slot needs no proposal.
      expect(observedSteps.size).toBeGreaterThan(200);
    },
  );
});

describe('the formulas of a register allow exactly the steps of the model', () => {
  // Register values are ballot numbers, so one extra value is needed for the constant `none` (no
  // ballot).
  const registerWithExtraValue = (acceptors: number, ballots: number): Synod => ({
    ...register(acceptors, ballots),
    values: ballots + 1,
  });

  test('reference: same steps from all states (A=2 B=2)', () => {
    const { distinct, transitions } = explore(registerWithExtraValue(2, 2), []);
    expect(
      compareSteps(
        registerSystemNamed(undefined, 'majority'),
        registerWithExtraValue(2, 2),
        Infinity,
      ),
    ).toEqual({
      states: distinct,
      steps: transitions,
    });
  });

  test.runIf(RUNS_ALL_SLOW_TESTS)('reference: same steps from a sample of states (A=3 B=3)', () => {
    expect(
      compareSteps(
        registerSystemNamed(undefined, 'majority'),
        registerWithExtraValue(3, 3),
        20_000,
        400,
      ).steps,
    ).toBeGreaterThan(1000);
  });

  test.each(REGISTER_MUTANTS.filter(hasFormulas).map((mutant) => [mutant.id, mutant] as const))(
    '%s: same steps (A=2 B=2, a sample of states)',
    (id, mutant) => {
      const { steps } = compareSteps(
        registerSystemNamed(id, 'majority'),
        registerWith(mutant, 2, 2),
        RUNS_ALL_SLOW_TESTS ? 2000 : 200,
        RUNS_ALL_SLOW_TESTS ? 2000 : 6,
      );
      expect(steps).toBeGreaterThan(RUNS_ALL_SLOW_TESTS ? 50 : 3);
    },
  );

  test
    .runIf(RUNS_ALL_SLOW_TESTS)
    .each(REGISTER_MUTANTS.filter(hasFormulas).map((mutant) => [mutant.id, mutant] as const))(
    '%s: same steps (A=3 B=3, a sample of states)',
    (id, mutant) => {
      expect(
        compareSteps(registerSystemNamed(id, 'majority'), registerWith(mutant, 3, 3), 4000, 40)
          .steps,
      ).toBeGreaterThan(40);
    },
  );
});
