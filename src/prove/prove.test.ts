import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Mutant } from '../../model/mutants/mutant.js';
import { synodWith } from '../../model/mutants/mutant.js';
import { MUTANTS } from '../../model/mutants/mutants.js';
import { REGISTER_MUTANTS, registerWith } from '../../model/mutants/register-mutants.js';
import type { Action } from '../../model/synod.js';
import { isEnabled, take } from '../../model/synod.js';
import { randomNumbers } from '../base/random.js';
import type { Formula, Sort } from './formula/formula.js';
import { and, mapFormula } from './formula/formula.js';
import type { Scope } from './formula/ground.js';
import { elementsOf, groundToSmt, holds } from './formula/ground.js';
import { INVARIANT } from './system/invariant.js';
import { votingWith } from './system/levels.js';
import { obligationsOf, smtOf, sortNamesFor } from './obligations.js';
import type { Judged, Proof } from './prove.js';
import { prove, remembering } from './prove.js';
import { ONE_KIND, smtFile } from './formula/smt.js';
import type { Solver } from './formula/solver.js';
import { atomsOf, clusterOf } from './system/structure.js';
import { guardOf, signatureOf } from './system/system.js';
import { registerNamed, ruleFor, systemNamed } from './system/variants.js';
import { z3Solver } from './formula/z3-node.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
let solver: Solver;
beforeAll(async () => {
  solver = remembering(await z3Solver());
});
afterAll(() => solver.close());

const failed = ({ judged }: Proof): string[] =>
  judged.filter(({ outcome }) => outcome === 'fails').map(({ obligation }) => obligation.id);

/** What a counterexample claims is true of the formulas, and of the model where the mutant has the reference's variables. */
function checkCounterexample(
  { system }: Proof,
  { obligation: { move, clause }, counterexample }: Judged,
): void {
  const { scope, quorums, before, after, given } = counterexample!;
  for (const { name, formula } of system.clauses)
    expect(holds(formula, scope, before), `${name} before`).toBe(true);
  expect(holds(clause!.formula, scope, after), `${clause!.name} after`).toBe(false);
  if (move === null) return;
  expect(holds(guardOf(move), scope, before, given)).toBe(true);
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
    acceptor: given.a,
    ballot: given.b,
    value: given.v,
  } as unknown as Action;
  expect(isEnabled(protocol, clusterOf(scope, before), action), JSON.stringify(action)).toBe(true);
  expect(take(protocol, clusterOf(scope, before), action).next).toEqual(clusterOf(scope, after));
}

describe('the proof', () => {
  // .ci/run asks for the first by the command line, too.
  test.runIf(SLOW).each(['majority', 'flexible'] as const)(
    'reference: every obligation holds for any number of acceptors, ballots and values (%s)',
    async (rule) => {
      const proof = await prove(systemNamed(undefined, rule), rule, solver);
      expect(
        proof.judged
          .filter(({ outcome }) => outcome !== 'holds')
          .map(({ obligation }) => obligation.id),
      ).toEqual([]);
      expect(proof.verdict).toBe('proved');
      // Clauses, moves, implications; and the refinement of Voting, with Voting itself.
      expect(
        proof.judged.filter(
          ({ obligation: { system, kind } }) => system.id === 'reference' && kind !== 'refinement',
        ),
      ).toHaveLength((INVARIANT.length + 1) * 8 + 8 + 7);
      expect(new Set(proof.judged.map(({ obligation: { system } }) => system.id))).toEqual(
        new Set(['reference', 'Voting', 'Consensus']),
      );
    },
  );

  test.runIf(SLOW)(
    'quorums that need not meet: SafeAt fails when a leader proposes, in a cluster with two such quorums',
    async () => {
      const proof = await prove(systemNamed(undefined, 'any'), 'any', solver);
      expect(failed(proof)).toEqual([
        'consecution: accept, nothing reported: SafeAt',
        'consecution: accept, the highest vote reported: SafeAt',
        'Voting: consecution: voteFor: VotesSafe',
      ]);
      for (const judged of proof.judged.filter(
        ({ outcome, counterexample }) => outcome === 'fails' && counterexample,
      ))
        checkCounterexample(proof, judged);
    },
  );

  test.runIf(SLOW).each(['majority', 'flexible'] as const)(
    'register: every obligation holds for any number of acceptors and ballots (%s)',
    async (rule) => {
      const system = registerNamed(undefined, rule);
      const proof = await prove(system, rule, solver);
      expect([proof.verdict, proof.judged.length]).toEqual([
        'proved',
        (system.clauses.length + 1) * 8 - 1 + system.goals.length,
      ]);
      expect(system.goals.map(({ name }) => name)).toContain('NoLostUpdate');
    },
  );

  const asked = (
    protocol: string,
    of: typeof systemNamed,
    mutants: readonly Mutant[],
    quick: readonly string[],
  ) =>
    mutants
      .filter(({ id }) => SLOW || quick.includes(id))
      .map((mutant) => ({ ...mutant, protocol, of }));

  test.each([
    ...asked('synod', systemNamed, MUTANTS, ['A7', 'H8']),
    ...asked('register', registerNamed, REGISTER_MUTANTS, []),
  ])(
    '$protocol $id: an obligation fails exactly if the catalogue says that it breaks something',
    { timeout: 300_000 },
    async ({ id, breaks, of }) => {
      const rule = ruleFor(id);
      const proof = await prove(of(id, rule), rule, solver, { milliseconds: 5000 });
      expect(proof.verdict).toBe(
        breaks === 'nothing' || breaks === 'progress' ? 'proved' : 'fails',
      );
      const failing = proof.judged.filter(({ outcome }) => outcome === 'fails');
      // Where a state of the model cannot break the clause within the bounds that are tried, the report says so.
      const shown = failing.filter(({ counterexample }) => counterexample);
      for (const judged of shown) checkCounterexample(proof, judged);
      expect(shown.length > 0).toBe(proof.verdict === 'fails');
    },
  );

  const invariants = [
    systemNamed(undefined, 'majority'),
    votingWith('majority'),
    registerNamed(undefined, 'majority'),
  ].flatMap((system) =>
    system.clauses.map(({ name }) => ({ name, system, level: system.profile ?? system.id })),
  );

  test.each(
    invariants.filter(
      ({ name, system }) => SLOW || (name === 'NoVoteAboveReport' && system.profile === undefined),
    ),
  )(
    '$level: without the clause $name another obligation fails: none is redundant',
    { timeout: 600_000 },
    async ({ name, system }) => {
      const smaller = {
        ...system,
        clauses: system.clauses.filter((clause) => clause.name !== name),
      };
      const fails = async (): Promise<string | undefined> => {
        for (const obligation of obligationsOf(smaller)) {
          if (
            obligation.kind !== 'possible' &&
            (await solver.solve(smtOf(obligation, sortNamesFor('majority', system)), 20_000))
              .answer === 'sat'
          )
            return obligation.id;
        }
        return undefined;
      };
      expect(await fails()).toMatch(/^(consecution|implication|refinement): /);
    },
  );

  test('an answer that is unknown is no proof', async () => {
    const silent: Solver = {
      name: 'silent',
      close: () => undefined,
      solve: () => Promise.resolve({ answer: 'unknown', truths: new Set() }),
    };
    const proof = await prove(systemNamed(undefined, 'majority'), 'majority', silent, {
      counterexamples: 0,
    });
    expect(proof.verdict).toBe('inconclusive');
    expect(proof.judged.every(({ outcome }) => outcome === 'unknown')).toBe(true);
  });

  test('what is proved of some steps of a mutant only is inconclusive', async () => {
    const willing: Solver = {
      name: 'willing',
      close: () => undefined,
      solve: (text) =>
        Promise.resolve({
          answer: text.includes('; expected: sat') ? 'sat' : 'unsat',
          truths: new Set(),
        }),
    };
    expect((await prove(systemNamed('P4', 'majority'), 'majority', willing)).verdict).toBe(
      'inconclusive',
    );
    expect((await prove(systemNamed('P3', 'majority'), 'majority', willing)).verdict).toBe(
      'proved',
    );
  });

  test('a text that Z3 cannot read is no answer', async () => {
    await expect(solver.solve('(declare-const p Bool)\n(assert (and p\n', 1000)).rejects.toThrow(
      'Z3 read 0 of 1 assertions',
    );
  });
});

const SCOPE: Scope = { acceptors: 2, ballots: 2, values: 2, phase1: [3], phase2: [3] };

/** Elements as constants, nothing else in the sorts, and every atom as it is. */
function structureAsSmt(formula: Formula, truth: (name: string) => boolean): string {
  const system = systemNamed(undefined, 'majority');
  const names = ONE_KIND;
  const sorts: Sort[] = ['acceptor', 'ballot', 'value', 'quorum1'];
  const nameOf = (sort: Sort, element: number): string =>
    sort === 'ballot' && element === 0 ? 'none' : `${sort}!${element}`;
  const constants = sorts.flatMap((sort) =>
    elementsOf(SCOPE, sort)
      .filter((element) => nameOf(sort, element) !== 'none')
      .map((element) => ({ name: nameOf(sort, element), sort })),
  );
  const head = smtFile({
    comment: [],
    signature: signatureOf(system),
    names,
    constants,
    assertions: [{ comment: 'asked', formula }],
  }).replace('(check-sat)\n', '');
  const closed = sorts.map(
    (sort) =>
      `(assert (forall ((X ${names[sort]})) (or false ${elementsOf(SCOPE, sort)
        .map((element) => `(= X ${nameOf(sort, element)})`)
        .join(' ')})))`,
  );
  const different = sorts
    .map(
      (sort) =>
        `(assert (distinct ${elementsOf(SCOPE, sort)
          .map((element) => nameOf(sort, element))
          .join(' ')}))`,
    )
    .filter((line) => line.split(' ').length > 3);
  const facts = [...atomsOf(system, SCOPE)].map(({ relation, args }) => {
    const text = `(${relation} ${args.map((arg, index) => nameOf(system.relations[relation]!.sorts[index]!, arg)).join(' ')})`;
    return `(assert ${truth([relation, ...args].join()) ? text : `(not ${text})`})`;
  });
  const members = elementsOf(SCOPE, 'acceptor').map(
    (element) => `(assert (member acceptor!${element} quorum1!0))`,
  );
  return [
    head,
    '(assert (below none ballot!1))',
    '(assert (below ballot!1 ballot!2))',
    ...closed,
    ...different,
    ...facts,
    ...members,
    '',
  ].join('\n');
}

describe('the evaluator and Z3 give a formula the same value', () => {
  test(
    'every clause and goal, and guards of moves, in random structures (A=2 B=2 V=2)',
    { timeout: 120_000 },
    async () => {
      const system = systemNamed(undefined, 'majority');
      const next = randomNumbers(7, 0);
      const random = (): number => next() / 2 ** 32;
      const seen = new Map<boolean, number>([
        [true, 0],
        [false, 0],
      ]);
      for (let round = 0; round < (SLOW ? 12 : 2); round++) {
        const share = [0.05, 0.3, 0.8][round % 3]!;
        const facts = new Set(
          [...atomsOf(system, SCOPE)]
            .filter(() => random() < share)
            .map(({ relation, args }) => [relation, ...args].join()),
        );
        for (const { name, formula } of [...system.clauses, ...system.goals]) {
          const here = holds(formula, SCOPE, (relation, args) =>
            facts.has([relation, ...args].join()),
          );
          const there = await solver.solve(
            structureAsSmt(formula, (atom) => facts.has(atom)),
            10_000,
          );
          expect(there.answer, `${name} ${[...facts].join(' ')}`).toBe(here ? 'sat' : 'unsat');
          seen.set(here, seen.get(here)! + 1);
        }
      }
      expect(Math.min(...seen.values())).toBeGreaterThan(5);
    },
  );

  test('the guard of every move, with its parameters (A=2 B=2 V=2)', async () => {
    const system = systemNamed(undefined, 'majority');
    const next = randomNumbers(11, 0);
    const random = (): number => next() / 2 ** 32;
    const facts = new Set(
      [...atomsOf(system, SCOPE)]
        .filter(() => random() < 0.3)
        .map(({ relation, args }) => [relation, ...args].join()),
    );
    for (const move of system.moves) {
      const given = Object.fromEntries(
        move.parameters.map(({ name, sort }) => [name, elementsOf(SCOPE, sort).at(-1)!]),
      );
      const fixed = (formula: Formula): Formula =>
        mapFormula(formula, (part) =>
          rename(
            part,
            move.parameters.map(({ name, sort }) => [name, `${sort}!${given[name]!}`]),
          ),
        );
      const guard = guardOf(move);
      const here = holds(
        guard,
        SCOPE,
        (relation, args) => facts.has([relation, ...args].join()),
        given,
      );
      const there = await solver.solve(
        structureAsSmt(fixed(and(guard)), (atom) => facts.has(atom)),
        10_000,
      );
      expect(there.answer, move.name).toBe(here ? 'sat' : 'unsat');
    }
  });
});

/** The formula with constants in place of parameters. */
function rename(part: Formula, names: readonly (readonly [string, string])[]): Formula {
  const of = new Map(names);
  const to = <T extends { readonly name: string }>(term: T): T => ({
    ...term,
    name: of.get(term.name) ?? term.name,
  });
  if (part.op === 'atom') return { ...part, args: part.args.map(to) };
  return part.op === 'below' || part.op === 'equal'
    ? { ...part, left: to(part.left), right: to(part.right) }
    : part;
}

test('ground formulas are printed as SMT-LIB', () => {
  expect(groundToSmt({ op: 'or', of: ['p', { op: 'not', of: 'q' }] })).toBe('(or p (not q))');
});
