/**
 * A counterexample to an obligation that is small and a state of an actual cluster: Z3's answer in a few acceptors, ballots
 * and values, with majorities (or whatever the mutant counts) as quorums. A state that no run may reach: it satisfies
 * the invariant, and the move leaves it.
 */
import { mutantNamed } from '../../model/mutants/mutants.js';
import type { Quorums } from '../../model/quorum.js';
import { flexible, majorities } from '../../model/quorum.js';
import type { Cluster } from '../../model/synod.js';
import type { Formula } from './formula/formula.js';
import { and } from './formula/formula.js';
import type { Ground, Scope } from './formula/ground.js';
import {
  assignments,
  ground,
  groundAnd,
  groundNot,
  groundOr,
  groundToSmt,
  propositionsIn,
} from './formula/ground.js';
import type { Obligation } from './obligations.js';
import type { QuorumRule } from './system/invariant.js';
import type { Solver } from './formula/solver.js';
import type { Truth } from './system/structure.js';
import { brokenInstance, truthAfter } from './system/structure.js';
import type { System } from './system/system.js';
import { TIDY, wellFormed } from './system/well-formed.js';

export interface Counterexample {
  readonly scope: Scope;
  readonly quorums: Quorums;
  readonly before: Truth;
  /** The same state where the obligation is about no move. */
  readonly after: Truth;
  /** Parameters of the move. */
  readonly given: Readonly<Record<string, number>>;
  /** What the clause is false of. */
  readonly broken: Readonly<Record<string, number>> | null;
}

/** Smallest first. */
const BOUNDS = [
  [1, 2, 2],
  [2, 2, 2],
  [3, 2, 2],
  [3, 3, 2],
  [3, 4, 2],
] as const;

function quorumsOf(system: System, rule: QuorumRule, acceptors: number): Quorums {
  const own = mutantNamed(system.id)?.quorums;
  if (own !== undefined) return own(acceptors);
  const half = Math.ceil(acceptors / 2);
  if (rule === 'any') return flexible(acceptors, half, Math.max(1, acceptors - half));
  return rule === 'majority'
    ? majorities(acceptors)
    : flexible(acceptors, Math.floor(acceptors / 2) + 1, half);
}

/** Null if there is none within the bounds that are tried. */
export async function counterexampleTo(
  system: System,
  obligation: Obligation,
  rule: QuorumRule,
  solver: Solver,
  milliseconds = 20_000,
): Promise<Counterexample | null> {
  for (const [acceptors, ballots, decrees] of BOUNDS) {
    // Of a register, a value is a ballot, or none.
    const values = system.profile === 'register' ? ballots + 1 : decrees;
    const quorums = quorumsOf(system, rule, acceptors);
    const scope = { acceptors, ballots, values, phase1: quorums.phase1, phase2: quorums.phase2 };
    for (const shape of [and(wellFormed(system), TIDY), wellFormed(system)]) {
      const found = await inScope(system, obligation, shape, scope, solver, milliseconds);
      if (found !== null) return { ...found, quorums };
    }
  }
  return null;
}

async function inScope(
  system: System,
  obligation: Obligation,
  shape: Formula,
  scope: Scope,
  solver: Solver,
  milliseconds: number,
): Promise<Omit<Counterexample, 'quorums'> | null> {
  const { choices, text } = groundProblem(system, obligation, shape, scope);
  const { answer, truths } = await solver.solve(text, milliseconds);
  if (answer !== 'sat') return null;
  const given = choices.find((_, index) => truths.has(`chosen!${index}`))!;
  const before: Truth = (relation, args) =>
    fixedAtom(system, scope, relation, args) ?? truths.has(nameOf(relation, args));
  const after =
    obligation.move === null ? before : truthAfter(system, obligation.move, scope, before, given);
  return {
    scope,
    before,
    after,
    given,
    broken: obligation.clause && brokenInstance(obligation.clause.formula, scope, after),
  };
}

const nameOf = (relation: string, args: readonly number[]): string => [relation, ...args].join('!');

function fixedAtom(
  system: System,
  scope: Scope,
  name: string,
  args: readonly number[],
): boolean | undefined {
  const relation = system.relations[name];
  if (!relation?.fixed) return undefined;
  const cluster: Cluster = {
    prepares: [],
    accepts: [],
    acceptors: Array.from({ length: scope.acceptors }, () => ({
      state: null,
      history: { promises: [], votes: [], nacks: [] },
    })),
  };
  return relation.of(cluster, args, undefined as never);
}

/** The obligation without sorts: a proposition for each atom, and one for each choice of the parameters. */
function groundProblem(
  system: System,
  { assertions, constants }: Obligation,
  shape: Formula,
  scope: Scope,
): { choices: Record<string, number>[]; text: string } {
  const atoms = (relation: string, args: readonly number[]): Ground =>
    fixedAtom(system, scope, relation, args) ?? nameOf(relation, args);
  const isClosed = (comment: string): boolean =>
    system.clauses.some(({ name }) => name === comment);
  const general = groundAnd(
    [
      shape,
      ...assertions.filter(({ comment }) => isClosed(comment)).map(({ formula }) => formula),
    ].map((formula) => ground(formula, scope, atoms, {})),
  );
  const particular = and(
    ...assertions
      .filter(
        ({ comment }) => !isClosed(comment) && !system.axioms.some(({ name }) => name === comment),
      )
      .map(({ formula }) => formula),
  );
  const choices = [...assignments(scope, constants)]
    .map((given) => ({ given, formula: ground(particular, scope, atoms, given) }))
    .filter(({ formula }) => formula !== false);
  const picked = choices.map(({ formula }, index) =>
    groundOr([groundNot(`chosen!${index}`), formula]),
  );
  const all = groundAnd([
    general,
    ...picked,
    groundOr(choices.map((_, index) => `chosen!${index}`)),
  ]);
  const text = [
    ...[...propositionsIn(all)].map((name) => `(declare-const ${name} Bool)`),
    `(assert ${groundToSmt(all)})`,
    '',
  ].join('\n');
  return { choices: choices.map(({ given }) => given), text };
}
