import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Mutant, synodWith } from '../../model/mutants/mutant.js';
import { MUTANTS } from '../../model/mutants/mutants.js';
import { REGISTER_MUTANTS, registerWith } from '../../model/mutants/register-mutants.js';
import { type Action, isEnabled, take } from '../../model/synod.js';
import { randomNumbers } from '../base/random.js';
import { type Formula, type Sort, and, mapFormula } from './formula/formula.js';
import { type Scope, elementsOf, groundToSmt, holds } from './formula/ground.js';
import { SHARED_QUORUM_SORT, smtFile } from './formula/smt.js';
import type { Solver } from './formula/solver.js';
import { z3Solver } from './formula/z3.nodejs.js';
import { obligationsOf, smtOf, sortNamesFor } from './obligations.js';
import { type ObligationResult, type Proof, prove, cachingSolver } from './prove.js';
import { INVARIANT } from './system/invariant.js';
import { votingWith } from './system/levels.js';
import { atomsOf, clusterOf } from './system/structure.js';
import { guardOf, signatureOf } from './system/system.js';
import { hasFormulas, registerSystemNamed, quorumRuleFor, systemNamed } from './system/variants.js';

const PROVES_EVERYTHING = process.env.PAXCHECK_SLOW === 'all';
let solver: Solver;
beforeAll(async () => {
  solver = cachingSolver(await z3Solver());
});
afterAll(() => solver.close());

const failedIds = ({ results }: Proof): string[] =>
  results.filter(({ outcome }) => outcome === 'fails').map(({ obligation }) => obligation.id);

/**
 * Checks that a counterexample is valid according to the first-order formulas. If the mutant has
 * the same state variables as the correct acceptor, the counterexample is also checked against the
 * executable model.
 */
function checkCounterexample(
  { system }: Proof,
  { obligation: { move, clause }, counterexample }: ObligationResult,
): void {
  const { scope, quorums, stateBefore, stateAfter, moveArguments: bindings } = counterexample!;
  for (const { name, formula } of system.clauses)
    expect(holds(formula, scope, stateBefore), `${name} before`).toBe(true);
  expect(holds(clause!.formula, scope, stateAfter), `${clause!.name} after`).toBe(false);
  if (move === null) return;
  expect(holds(guardOf(move), scope, stateBefore, bindings)).toBe(true);
  const isRegister = system.profile === 'register';
  const mutant = (isRegister ? REGISTER_MUTANTS : MUTANTS).find(({ id }) => id === system.id);
  if (mutant === undefined || ['A21', 'D4', 'D6', 'P11', 'C5'].includes(system.id)) return;
  const protocol = {
    ...(isRegister
      ? registerWith(mutant, scope.acceptors, scope.ballots)
      : synodWith(mutant, scope.acceptors, scope.ballots, scope.values)),
    quorums,
  };
  const action = {
    kind: move.kind,
    acceptor: bindings.a,
    ballot: bindings.b,
    value: bindings.v,
  } as unknown as Action;
  expect(isEnabled(protocol, clusterOf(scope, stateBefore), action), JSON.stringify(action)).toBe(
    true,
  );
  expect(take(protocol, clusterOf(scope, stateBefore), action).next).toEqual(
    clusterOf(scope, stateAfter),
  );
}

describe('the proof', () => {
  // The CI script (.ci/run) also proves the case of majority quorums through the command line.
  test.runIf(PROVES_EVERYTHING).each(['majority', 'flexible'] as const)(
    'reference: every obligation holds for any number of acceptors, ballots and values (%s)',
    async (rule) => {
      const proof = await prove(systemNamed(undefined, rule), rule, solver);
      expect(
        proof.results
          .filter(({ outcome }) => outcome !== 'holds')
          .map(({ obligation }) => obligation.id),
      ).toEqual([]);
      expect(proof.verdict).toBe('proved');
      // The expected number of proof obligations covers those for the initial state, each
      // transition's enabledness and preservation of the invariant, and the safety properties. It
      // excludes the refinement obligations and those of Voting and Consensus.
      expect(
        proof.results.filter(
          ({ obligation: { system, kind } }) => system.id === 'reference' && kind !== 'refinement',
        ),
      ).toHaveLength((INVARIANT.length + 1) * 8 + 8 + 7);
      expect(new Set(proof.results.map(({ obligation: { system } }) => system.id))).toEqual(
        new Set(['reference', 'Voting', 'Consensus']),
      );
    },
  );

  test.runIf(PROVES_EVERYTHING)(
    'with non-intersecting quorums, SafeAt fails on a proposal and a counterexample shows it',
    async () => {
      const proof = await prove(systemNamed(undefined, 'any'), 'any', solver);
      expect(failedIds(proof)).toEqual([
        'consecution: accept, nothing reported: SafeAt',
        'consecution: accept, the highest vote reported: SafeAt',
        'Voting: consecution: voteFor: VotesSafe',
      ]);
      for (const failedResult of proof.results.filter(
        ({ outcome, counterexample }) => outcome === 'fails' && counterexample,
      ))
        checkCounterexample(proof, failedResult);
    },
  );

  test.runIf(PROVES_EVERYTHING).each(['majority', 'flexible'] as const)(
    'register: every obligation holds for any number of acceptors and ballots (%s)',
    async (rule) => {
      const system = registerSystemNamed(undefined, rule);
      const proof = await prove(system, rule, solver);
      expect([proof.verdict, proof.results.length]).toEqual([
        'proved',
        (system.clauses.length + 1) * 8 - 1 + system.goals.length,
      ]);
      expect(system.goals.map(({ name }) => name)).toContain('NoLostUpdate');
    },
  );

  const selectCases = (
    protocol: string,
    createSystem: typeof systemNamed,
    mutants: readonly Mutant[],
    fastIds: readonly string[],
  ) =>
    mutants
      .filter(hasFormulas)
      .filter(({ id }) => PROVES_EVERYTHING || fastIds.includes(id))
      .map((mutant) => ({ ...mutant, protocol, of: createSystem }));

  test.each([
    ...selectCases('synod', systemNamed, MUTANTS, ['A7', 'H8']),
    ...selectCases('register', registerSystemNamed, REGISTER_MUTANTS, []),
  ])(
    '$protocol $id: an obligation fails exactly if the catalogue lists a safety or invariant violation',
    async ({ id, breaks, of: createSystem }) => {
      const rule = quorumRuleFor(id);
      const proof = await prove(createSystem(id, rule), rule, solver, { timeoutMs: 5000 });
      expect(proof.verdict).toBe(
        breaks === 'nothing' || breaks === 'progress' ? 'proved' : 'fails',
      );
      const failedResults = proof.results.filter(({ outcome }) => outcome === 'fails');
      // Some failed obligations have no counterexample within the search bounds.
      const resultsWithCounterexample = failedResults.filter(
        ({ counterexample }) => counterexample,
      );
      for (const failedResult of resultsWithCounterexample)
        checkCounterexample(proof, failedResult);
      expect(resultsWithCounterexample.length > 0).toBe(proof.verdict === 'fails');
    },
  );

  const invariants = [
    systemNamed(undefined, 'majority'),
    votingWith('majority'),
    registerSystemNamed(undefined, 'majority'),
  ].flatMap((system) =>
    system.clauses.map(({ name }) => ({ name, system, level: system.profile ?? system.id })),
  );

  test.each(
    invariants.filter(
      ({ name, system }) =>
        PROVES_EVERYTHING || (name === 'NoVoteAboveReport' && system.profile === undefined),
    ),
  )(
    '$level: the clause $name is necessary, because an obligation fails without it',
    async ({ name, system }) => {
      const weakenedSystem = {
        ...system,
        clauses: system.clauses.filter((clause) => clause.name !== name),
      };
      const findFailingObligation = async (): Promise<string | undefined> => {
        for (const obligation of obligationsOf(weakenedSystem)) {
          if (
            obligation.kind !== 'possible' &&
            (await solver.solve(smtOf(obligation, sortNamesFor('majority', system)), 20_000))
              .answer === 'sat'
          )
            return obligation.id;
        }
        return undefined;
      };
      expect(await findFailingObligation()).toMatch(/^(consecution|implication|refinement): /);
    },
  );

  test('an unknown solver answer makes the proof inconclusive', async () => {
    const undecidedSolver: Solver = {
      name: 'silent',
      close: () => undefined,
      solve: () => Promise.resolve({ answer: 'unknown', truePropositions: new Set() }),
    };
    const proof = await prove(systemNamed(undefined, 'majority'), 'majority', undecidedSolver, {
      maxCounterexamples: 0,
    });
    expect(proof.verdict).toBe('inconclusive');
    expect(proof.results.every(({ outcome }) => outcome === 'unknown')).toBe(true);
  });

  test('a proof of a partially modelled mutant is inconclusive', async () => {
    const agreeableSolver: Solver = {
      name: 'willing',
      close: () => undefined,
      solve: (text) =>
        Promise.resolve({
          answer: text.includes('; expected: sat') ? 'sat' : 'unsat',
          truePropositions: new Set(),
        }),
    };
    expect((await prove(systemNamed('P4', 'majority'), 'majority', agreeableSolver)).verdict).toBe(
      'inconclusive',
    );
    expect((await prove(systemNamed('P3', 'majority'), 'majority', agreeableSolver)).verdict).toBe(
      'proved',
    );
  });

  test('the solver throws on input that Z3 cannot parse', async () => {
    await expect(solver.solve('(declare-const p Bool)\n(assert (and p\n', 1000)).rejects.toThrow(
      'Z3 read 0 of 1 assertions',
    );
  });
});

const SCOPE: Scope = { acceptors: 2, ballots: 2, values: 2, phase1: [3], phase2: [3] };

/**
 * Returns an SMT-LIB problem that asserts the formula in a given finite structure. Each element is
 * a constant, each sort contains only those constants, and every relation is fixed by `isAtomTrue`.
 */
function structureAsSmt(formula: Formula, isAtomTrue: (name: string) => boolean): string {
  const system = systemNamed(undefined, 'majority');
  const names = SHARED_QUORUM_SORT;
  const sorts: Sort[] = ['acceptor', 'ballot', 'value', 'quorum1'];
  const nameOf = (sort: Sort, element: number): string =>
    sort === 'ballot' && element === 0 ? 'none' : `${sort}!${element}`;
  const constants = sorts.flatMap((sort) =>
    elementsOf(SCOPE, sort)
      .filter((element) => nameOf(sort, element) !== 'none')
      .map((element) => ({ name: nameOf(sort, element), sort })),
  );
  const smtPreamble = smtFile({
    comment: [],
    signature: signatureOf(system),
    names,
    constants,
    assertions: [{ comment: 'asked', formula }],
  }).replace('(check-sat)\n', '');
  const closureAxioms = sorts.map(
    (sort) =>
      `(assert (forall ((X ${names[sort]})) (or false ${elementsOf(SCOPE, sort)
        .map((element) => `(= X ${nameOf(sort, element)})`)
        .join(' ')})))`,
  );
  const distinctnessAxioms = sorts
    .map(
      (sort) =>
        `(assert (distinct ${elementsOf(SCOPE, sort)
          .map((element) => nameOf(sort, element))
          .join(' ')}))`,
    )
    .filter((line) => line.split(' ').length > 3);
  const facts = [...atomsOf(system, SCOPE)].map(({ relation, args }) => {
    const text =
      `(${relation} ` +
      args.map((arg, index) => nameOf(system.relations[relation]!.sorts[index]!, arg)).join(' ') +
      ')';
    return `(assert ${isAtomTrue([relation, ...args].join()) ? text : `(not ${text})`})`;
  });
  const members = elementsOf(SCOPE, 'acceptor').map(
    (element) => `(assert (member acceptor!${element} quorum1!0))`,
  );
  return [
    smtPreamble,
    '(assert (below none ballot!1))',
    '(assert (below ballot!1 ballot!2))',
    ...closureAxioms,
    ...distinctnessAxioms,
    ...facts,
    ...members,
    '',
  ].join('\n');
}

describe('the evaluator and Z3 agree on the value of a formula', () => {
  test('for every clause and goal in random structures (A=2 B=2 V=2)', async () => {
    const system = systemNamed(undefined, 'majority');
    const nextRandomInteger = randomNumbers(7, 0);
    const random = (): number => nextRandomInteger() / 2 ** 32;
    const outcomeCounts = new Map<boolean, number>([
      [true, 0],
      [false, 0],
    ]);
    for (let round = 0; round < (PROVES_EVERYTHING ? 12 : 2); round++) {
      const density = [0.05, 0.3, 0.8][round % 3]!;
      const facts = new Set(
        [...atomsOf(system, SCOPE)]
          .filter(() => random() < density)
          .map(({ relation, args }) => [relation, ...args].join()),
      );
      for (const { name, formula } of [...system.clauses, ...system.goals]) {
        const evaluatorResult = holds(formula, SCOPE, (relation, args) =>
          facts.has([relation, ...args].join()),
        );
        const solverResult = await solver.solve(
          structureAsSmt(formula, (atom) => facts.has(atom)),
          10_000,
        );
        expect(solverResult.answer, `${name} ${[...facts].join(' ')}`).toBe(
          evaluatorResult ? 'sat' : 'unsat',
        );
        outcomeCounts.set(evaluatorResult, outcomeCounts.get(evaluatorResult)! + 1);
      }
    }
    expect(Math.min(...outcomeCounts.values())).toBeGreaterThan(5);
  });

  test('for the guard of every move, with fixed parameters (A=2 B=2 V=2)', async () => {
    const system = systemNamed(undefined, 'majority');
    const nextRandomInteger = randomNumbers(11, 0);
    const random = (): number => nextRandomInteger() / 2 ** 32;
    const facts = new Set(
      [...atomsOf(system, SCOPE)]
        .filter(() => random() < 0.3)
        .map(({ relation, args }) => [relation, ...args].join()),
    );
    for (const move of system.moves) {
      const bindings = Object.fromEntries(
        move.parameters.map(({ name, sort }) => [name, elementsOf(SCOPE, sort).at(-1)!]),
      );
      const substituteConstants = (formula: Formula): Formula =>
        mapFormula(formula, (part) =>
          rename(
            part,
            move.parameters.map(({ name, sort }) => [name, `${sort}!${bindings[name]!}`]),
          ),
        );
      const guard = guardOf(move);
      const evaluatorResult = holds(
        guard,
        SCOPE,
        (relation, args) => facts.has([relation, ...args].join()),
        bindings,
      );
      const solverResult = await solver.solve(
        structureAsSmt(substituteConstants(and(guard)), (atom) => facts.has(atom)),
        10_000,
      );
      expect(solverResult.answer, move.name).toBe(evaluatorResult ? 'sat' : 'unsat');
    }
  });
});

/** Replaces parameters with constants in an atomic formula. */
function rename(part: Formula, names: readonly (readonly [string, string])[]): Formula {
  const constantByParameter = new Map(names);
  const renameTerm = <T extends { readonly name: string }>(term: T): T => ({
    ...term,
    name: constantByParameter.get(term.name) ?? term.name,
  });
  if (part.op === 'atom') return { ...part, args: part.args.map(renameTerm) };
  return part.op === 'below' || part.op === 'equal'
    ? { ...part, left: renameTerm(part.left), right: renameTerm(part.right) }
    : part;
}

test('ground formulas are printed as SMT-LIB', () => {
  expect(groundToSmt({ op: 'or', of: ['p', { op: 'not', of: 'q' }] })).toBe('(or p (not q))');
});
