/**
 * Finds a small, concrete counterexample to a failed proof obligation. The quantifiers are expanded
 * over a few acceptors, ballots and values, and the result is solved as a propositional formula.
 * The counterexample is a state that satisfies the invariant and has a successor that does not.
 * That state need not be reachable.
 */

import { mutantNamed } from '../../model/mutants/mutants.js';
import { modelProfileOf } from '../../model/profiles.js';
import { type Quorums, flexible, majorities } from '../../model/quorum.js';
import type { Cluster } from '../../model/synod.js';
import { type Formula, and } from './formula/formula.js';
import {
  type GroundFormula,
  type Scope,
  assignments,
  ground,
  groundAnd,
  groundNot,
  groundOr,
  groundToSmt,
  propositionsIn,
} from './formula/ground.js';
import type { Solver } from './formula/solver.js';
import type { Obligation } from './obligations.js';
import type { QuorumRule } from './system/invariant.js';
import {
  type Interpretation,
  findFalsifyingAssignment,
  interpretationAfter,
} from './system/structure.js';
import type { System } from './system/system.js';
import { READABLE_STATE, wellFormed } from './system/well-formed.js';

export interface Counterexample {
  readonly scope: Scope;
  readonly quorums: Quorums;
  readonly stateBefore: Interpretation;
  /**
   * The state after the transition that the proof obligation checks. Equals `stateBefore` if the
   * obligation involves no transition.
   */
  readonly stateAfter: Interpretation;
  /** The arguments of the transition that the proof obligation checks, by parameter name. */
  readonly moveArguments: Readonly<Record<string, number>>;
  /** The values of the quantified variables for which the invariant clause is false. */
  readonly falsifyingAssignment: Readonly<Record<string, number>> | null;
}

/** The bounds to try, as [acceptors, ballots, values], smallest first. */
const BOUNDS = [
  [1, 2, 2],
  [2, 2, 2],
  [3, 2, 2],
  [3, 3, 2],
  [3, 4, 2],
] as const;

function quorumsOf(system: System, rule: QuorumRule, acceptors: number): Quorums {
  const mutantQuorums = mutantNamed(system.id)?.quorums;
  if (mutantQuorums !== undefined) return mutantQuorums(acceptors);
  const half = Math.ceil(acceptors / 2);
  if (rule === 'any') return flexible(acceptors, half, Math.max(1, acceptors - half));
  return rule === 'majority'
    ? majorities(acceptors)
    : flexible(acceptors, Math.floor(acceptors / 2) + 1, half);
}

/**
 * Searches for a counterexample to the obligation. Returns null if there is none within `BOUNDS`.
 */
export async function findCounterexample(
  system: System,
  obligation: Obligation,
  rule: QuorumRule,
  solver: Solver,
  timeoutMs = 20_000,
): Promise<Counterexample | null> {
  for (const [acceptors, ballots, valueCount] of BOUNDS) {
    // The register model represents each value by a ballot number, and needs one more value for the
    // register's initial content.
    const values = modelProfileOf(system).hasDerivedValues ? ballots + 1 : valueCount;
    const quorums = quorumsOf(system, rule, acceptors);
    const scope = { acceptors, ballots, values, phase1: quorums.phase1, phase2: quorums.phase2 };
    for (const stateConstraint of [and(wellFormed(system), READABLE_STATE), wellFormed(system)]) {
      const counterexample = await solveInScope(
        system,
        obligation,
        stateConstraint,
        scope,
        solver,
        timeoutMs,
      );
      if (counterexample !== null) return { ...counterexample, quorums };
    }
  }
  return null;
}

async function solveInScope(
  system: System,
  obligation: Obligation,
  stateConstraint: Formula,
  scope: Scope,
  solver: Solver,
  timeoutMs: number,
): Promise<Omit<Counterexample, 'quorums'> | null> {
  const { choices, text } = groundProblem(system, obligation, stateConstraint, scope);
  const { answer, truePropositions } = await solver.solve(text, timeoutMs);
  if (answer !== 'sat') return null;
  const bindings = choices.find((_, index) => truePropositions.has(`chosen!${index}`))!;
  const stateBefore: Interpretation = (relation, args) =>
    fixedAtom(system, scope, relation, args) ??
    truePropositions.has(propositionName(relation, args));
  const stateAfter =
    obligation.move === null
      ? stateBefore
      : interpretationAfter(system, obligation.move, scope, stateBefore, bindings);
  return {
    scope,
    stateBefore,
    stateAfter,
    moveArguments: bindings,
    falsifyingAssignment:
      obligation.clause && findFalsifyingAssignment(obligation.clause.formula, scope, stateAfter),
  };
}

const propositionName = (relation: string, args: readonly number[]): string =>
  [relation, ...args].join('!');

function fixedAtom(
  system: System,
  scope: Scope,
  name: string,
  args: readonly number[],
): boolean | undefined {
  const relation = system.relations[name];
  if (!relation?.isConstant) return undefined;
  const cluster: Cluster = {
    prepares: [],
    accepts: [],
    acceptors: Array.from({ length: scope.acceptors }, () => ({
      state: null,
      history: { promises: [], votes: [], nacks: [] },
    })),
  };
  return relation.holdsInCluster(cluster, args, undefined as never);
}

/**
 * Converts the proof obligation to propositional logic by expanding its quantifiers. There is one
 * boolean variable per relation tuple and one per choice of transition parameters.
 */
function groundProblem(
  system: System,
  { assertions, constants }: Obligation,
  stateConstraint: Formula,
  scope: Scope,
): { choices: Record<string, number>[]; text: string } {
  const atoms = (relation: string, args: readonly number[]): GroundFormula =>
    fixedAtom(system, scope, relation, args) ?? propositionName(relation, args);
  const isInvariantClause = (comment: string): boolean =>
    system.clauses.some(({ name }) => name === comment);
  const invariantFormula = groundAnd(
    [
      stateConstraint,
      ...assertions
        .filter(({ comment }) => isInvariantClause(comment))
        .map(({ formula }) => formula),
    ].map((formula) => ground(formula, scope, atoms, {})),
  );
  const moveFormula = and(
    ...assertions
      .filter(
        ({ comment }) =>
          !isInvariantClause(comment) && !system.axioms.some(({ name }) => name === comment),
      )
      .map(({ formula }) => formula),
  );
  const choices = [...assignments(scope, constants)]
    .map((bindings) => ({ given: bindings, formula: ground(moveFormula, scope, atoms, bindings) }))
    .filter(({ formula }) => formula !== false);
  const choiceImplications = choices.map(({ formula }, index) =>
    groundOr([groundNot(`chosen!${index}`), formula]),
  );
  const problem = groundAnd([
    invariantFormula,
    ...choiceImplications,
    groundOr(choices.map((_, index) => `chosen!${index}`)),
  ]);
  const text = [
    ...[...propositionsIn(problem)].map((name) => `(declare-const ${name} Bool)`),
    `(assert ${groundToSmt(problem)})`,
    '',
  ].join('\n');
  return { choices: choices.map(({ given: bindings }) => bindings), text };
}
