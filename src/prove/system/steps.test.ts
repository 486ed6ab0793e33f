import { describe, expect, test } from 'vitest';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import type { LogState } from '../../../model/log.js';
import { log } from '../../../model/log.js';
import { historyIn, votesIn } from '../../../model/slots.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { REGISTER_MUTANTS, registerWith } from '../../../model/mutants/register-mutants.js';
import { register } from '../../../model/register.js';
import type { Action, Cluster, Synod } from '../../../model/synod.js';
import { initialCluster, successors, synod } from '../../../model/synod.js';
import { flexible } from '../../../model/quorum.js';
import { explore } from '../../engine/toy.js';
import { assignments } from '../formula/ground.js';
import { isPossible, keyOfTruth, scopeOf, truthAfter, truthOf } from './structure.js';
import { logSystem } from './log.js';
import type { Move, System } from './system.js';
import { registerNamed, systemNamed } from './variants.js';

const SLOW = process.env.PAXCHECK_SLOW === 'all';
/** Of the mutants `npm test` takes a third. */
const isAsked = (_: unknown, at: number): boolean =>
  process.env.PAXCHECK_SLOW !== undefined || at % 3 === 0;

/** Every reachable state, from the model, up to a limit. */
function reachable(protocol: Synod, limit: number): Cluster[] {
  const states = new Map([[JSON.stringify(initialCluster(protocol)), initialCluster(protocol)]]);
  for (const state of states.values()) {
    if (states.size >= limit) break;
    for (const { next } of successors(protocol, state)) {
      const key = JSON.stringify(next);
      if (!states.has(key)) states.set(key, next);
    }
  }
  return [...states.values()];
}

const keyOf = (kind: string, given: Readonly<Record<string, number | undefined>>): string =>
  [kind, given.acceptor, given.ballot, given.value].join();

const keyOfAction = (action: Action): string =>
  keyOf(action.kind, {
    acceptor: 'acceptor' in action ? action.acceptor : undefined,
    ballot: 'ballot' in action ? action.ballot : undefined,
    value: 'value' in action ? action.value : undefined,
  });

const keyOfMove = ({ kind }: Move, given: Readonly<Record<string, number>>): string =>
  keyOf(kind, {
    acceptor: kind === 'accept' ? undefined : given.a,
    ballot: given.b,
    value: given.v,
  });

/** Action and next state of every step that changes something, on either side. */
function stepsOf(
  system: System,
  protocol: Synod,
  cluster: Cluster,
): { model: Set<string>; formulas: Set<string> } {
  const scope = scopeOf(protocol);
  const truth = truthOf(system, protocol, cluster);
  const here = keyOfTruth(system, scope, truth);
  const model = new Set<string>();
  for (const { action, next } of successors(protocol, cluster)) {
    const there = keyOfTruth(system, scope, truthOf(system, protocol, next));
    if (there !== here) model.add(`${keyOfAction(action)} ${there}`);
    else
      expect(JSON.stringify(next), `${keyOfAction(action)} changes what no relation shows`).toBe(
        JSON.stringify(cluster),
      );
  }
  const formulas = new Set<string>();
  for (const move of system.moves) {
    for (const given of assignments(scope, move.parameters)) {
      if (!isPossible(move, scope, truth, given)) continue;
      const there = keyOfTruth(system, scope, truthAfter(system, move, scope, truth, given));
      if (there !== here) formulas.add(`${keyOfMove(move, given)} ${there}`);
    }
  }
  return { model, formulas };
}

/** How many states and steps were compared: those of at most so many states, evenly from all that are reached within the limit. */
function compare(
  system: System,
  protocol: Synod,
  limit: number,
  sample = Infinity,
): { states: number; steps: number } {
  const all = reachable(protocol, limit);
  const stride = Math.max(1, Math.ceil(all.length / sample));
  const states = all.filter((_, index) => index % stride === 0);
  let steps = 0;
  for (const cluster of states) {
    const { model, formulas } = stepsOf(system, protocol, cluster);
    const expected =
      system.partial === undefined || protocol.ballots <= 2
        ? model
        : new Set([...model].filter((step) => formulas.has(step)));
    if (formulas.size !== expected.size || [...formulas].some((step) => !expected.has(step)))
      expect([...formulas].sort(), JSON.stringify(cluster)).toEqual([...expected].sort());
    steps += model.size;
  }
  return { states: states.length, steps };
}

describe('the formulas of the prover allow exactly the steps of the model', () => {
  const reference = systemNamed(undefined, 'majority');

  test('reference: same steps from all 145 states (A=2 B=2 V=2)', { timeout: 600_000 }, () => {
    const steps = explore(synod(2, 2, 2), []).transitions;
    expect(compare(reference, synod(2, 2, 2), Infinity)).toEqual({ states: 145, steps });
  });

  test.runIf(SLOW)(
    'reference: same steps from all 3,921 states (A=3 B=2 V=2)',
    { timeout: 600_000 },
    () => {
      expect(compare(reference, synod(3, 2, 2), Infinity).states).toBe(3921);
    },
  );

  test.runIf(SLOW)(
    'reference: same steps from all 1,501 states (A=2 B=3 V=2)',
    { timeout: 600_000 },
    () => {
      expect(compare(reference, synod(2, 3, 2), Infinity).states).toBe(1501);
    },
  );

  test('flexible quorums: same steps (A=2 B=2 V=2, one acceptor for phase 2)', () => {
    expect(
      compare(
        systemNamed(undefined, 'flexible'),
        synod(2, 2, 2, { quorums: flexible(2, 2, 1) }),
        Infinity,
        30,
      ).states,
    ).toBe(29);
  });

  test.each(MUTANTS.map(({ id }) => id).filter(isAsked))(
    '%s: same steps (A=2 B=2 V=2, a sample of states)',
    { timeout: 600_000 },
    (id) => {
      const mutant = MUTANTS.find((one) => one.id === id)!;
      const { steps } = compare(
        systemNamed(id, 'majority'),
        synodWith(mutant, 2, 2, 2),
        SLOW ? 2000 : 200,
        SLOW ? 2000 : 6,
      );
      expect(steps).toBeGreaterThan(SLOW ? 80 : 3);
    },
  );

  test.runIf(SLOW).each(MUTANTS.map(({ id }) => id))(
    '%s: same steps (A=3 B=3 V=2, a sample of states)',
    { timeout: 600_000 },
    (id) => {
      const mutant = MUTANTS.find((one) => one.id === id)!;
      expect(
        compare(systemNamed(id, 'majority'), synodWith(mutant, 3, 3, 2), 4000, 40).steps,
      ).toBeGreaterThan(40);
    },
  );

  test('a formula that lets an acceptor promise an equal ballot has another set of steps', () => {
    expect(() => compare(systemNamed('H3', 'majority'), synod(2, 2, 2), Infinity)).toThrow();
  });
});

describe('a log, seen from one of its slots', () => {
  const all = { slots: 2, values: 2 };
  const seenFrom = (slot: number, { prepares, accepts, acceptors }: Cluster): Cluster => ({
    prepares,
    accepts: votesIn(all, accepts, slot),
    acceptors: acceptors.map(({ state, history }) => {
      const { promised, votes } = state as LogState;
      return {
        state: {
          promised,
          vote:
            votesIn(
              all,
              votes.filter((vote) => vote !== null),
              slot,
            )[0] ?? null,
        },
        history: historyIn(all, history, slot),
      };
    }),
  });

  test.runIf(SLOW).each(['majority', 'flexible'] as const)(
    'does nothing that the formulas do not allow (A=2 B=2, 2 slots, V=1, %s)',
    (rule) => {
      const [protocol, one, system] = [log(2, 2, 2, 1), synod(2, 2, 1), logSystem(rule)];
      const scope = scopeOf(one);
      const allowed = new Map<string, Set<string>>();
      const taken = new Set<string>();
      for (const cluster of reachable(protocol, Infinity)) {
        for (const slot of [0, 1]) {
          const truth = truthOf(system, one, seenFrom(slot, cluster));
          const here = keyOfTruth(system, scope, truth);
          const next =
            allowed.get(here) ??
            new Set([
              here,
              ...system.moves.flatMap((move) =>
                [...assignments(scope, move.parameters)]
                  .filter((given) => isPossible(move, scope, truth, given))
                  .map((given) =>
                    keyOfTruth(system, scope, truthAfter(system, move, scope, truth, given)),
                  ),
              ),
            ]);
          allowed.set(here, next);
          for (const step of successors(protocol, cluster)) {
            const there = keyOfTruth(
              system,
              scope,
              truthOf(system, one, seenFrom(slot, step.next)),
            );
            expect(next.has(there), `${keyOfAction(step.action)} seen from slot ${slot}`).toBe(
              true,
            );
            taken.add(`${here} ${there}`);
          }
        }
      }
      // They allow more: a vote elsewhere needs no proposal there.
      expect(taken.size).toBeGreaterThan(200);
    },
  );
});

describe('the formulas of a register allow exactly the steps of the model', () => {
  // Values are ballots, so that there is one for none.
  const withNone = (acceptors: number, ballots: number): Synod => ({
    ...register(acceptors, ballots),
    values: ballots + 1,
  });

  test('reference: same steps from all states (A=2 B=2)', { timeout: 600_000 }, () => {
    const { distinct, transitions } = explore(withNone(2, 2), []);
    expect(compare(registerNamed(undefined, 'majority'), withNone(2, 2), Infinity)).toEqual({
      states: distinct,
      steps: transitions,
    });
  });

  test.runIf(SLOW)(
    'reference: same steps from a sample of states (A=3 B=3)',
    { timeout: 600_000 },
    () => {
      expect(
        compare(registerNamed(undefined, 'majority'), withNone(3, 3), 20_000, 400).steps,
      ).toBeGreaterThan(1000);
    },
  );

  test.each(REGISTER_MUTANTS.map((mutant) => [mutant.id, mutant] as const).filter(isAsked))(
    '%s: same steps (A=2 B=2, a sample of states)',
    { timeout: 600_000 },
    (id, mutant) => {
      const { steps } = compare(
        registerNamed(id, 'majority'),
        registerWith(mutant, 2, 2),
        SLOW ? 2000 : 200,
        SLOW ? 2000 : 6,
      );
      expect(steps).toBeGreaterThan(SLOW ? 50 : 3);
    },
  );

  test.runIf(SLOW).each(REGISTER_MUTANTS.map((mutant) => [mutant.id, mutant] as const))(
    '%s: same steps (A=3 B=3, a sample of states)',
    { timeout: 600_000 },
    (id, mutant) => {
      expect(
        compare(registerNamed(id, 'majority'), registerWith(mutant, 3, 3), 4000, 40).steps,
      ).toBeGreaterThan(40);
    },
  );
});
