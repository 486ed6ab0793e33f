/**
 * Generates the proof obligations of a transition system. Each obligation is an SMT problem that
 * must be unsatisfiable. The exception is the kind `possible`, which checks that a transition can
 * occur and must be satisfiable.
 */

import { modelProfileOf } from '../../model/profiles.js';
import { type Formula, type Term, and, not } from './formula/formula.js';
import { alternations, findCyclicSort } from './formula/fragment.js';
import {
  type SortNames,
  SHARED_QUORUM_SORT,
  SEPARATE_QUORUM_SORTS,
  smtFile,
  valuesAreBallots,
} from './formula/smt.js';
import type { QuorumRule } from './system/invariant.js';
import { refinementClaims } from './system/refinement.js';
import {
  type Clause,
  type Conditions,
  type Move,
  type Refinement,
  type System,
  afterMove,
  initially,
  signatureOf,
} from './system/system.js';

/**
 * The kinds of proof obligation.
 * - `initiation`: the initial state satisfies an invariant clause.
 * - `consecution`: a transition preserves an invariant clause.
 * - `implication`: the invariant implies a safety property.
 * - `refinement`: a transition matches a step of the more abstract system, or stutters there.
 * - `possible`: a transition is enabled in some state. This problem must be satisfiable, because
 *   contradictory assumptions would prove anything.
 */
export type ObligationKind =
  | 'initiation'
  | 'consecution'
  | 'implication'
  | 'refinement'
  | 'possible';

export interface Obligation {
  readonly id: string;
  /**
   * The system that the obligation belongs to: either the system being proved or a more abstract
   * system that it refines.
   */
  readonly system: System;
  readonly kind: ObligationKind;
  readonly clause: Clause | null;
  readonly move: Move | null;
  /** Free variables of the assertions. */
  readonly constants: readonly Term[];
  readonly assertions: readonly { readonly comment: string; readonly formula: Formula }[];
}

const toAssumptions = (clauses: readonly Clause[]) =>
  clauses.map(({ name, formula }) => ({ comment: name, formula }));
const labelConditions = (prefix: string, conditions: Conditions) =>
  Object.entries(conditions).map(([name, formula]) => ({ comment: `${prefix}: ${name}`, formula }));

/**
 * Returns the system's obligations in report order, followed by those of the system it refines, if
 * any.
 */
export function obligationsOf(system: System): Obligation[] {
  const { axioms, clauses, goals, moves, refinement } = system;
  const createObligation = (
    kind: ObligationKind,
    clause: Clause | null,
    move: Move | null,
    assertions: Obligation['assertions'],
  ): Obligation => ({
    id: [kind, ...(move ? [move.name] : []), ...(clause ? [clause.name] : [])].join(': '),
    system,
    kind,
    clause,
    move,
    constants: move?.parameters ?? [],
    assertions: [...toAssumptions(axioms), ...assertions],
  });
  const invariantAndGuard = (move: Move) => [
    ...toAssumptions(clauses),
    ...labelConditions(move.name, move.guard),
  ];
  return [
    ...clauses.map((clause) =>
      createObligation('initiation', clause, null, [
        {
          comment: `broken in the first state: ${clause.name}`,
          formula: not(initially(clause.formula, system)),
        },
      ]),
    ),
    ...moves.flatMap((move) =>
      clauses.map((clause) =>
        createObligation('consecution', clause, move, [
          ...invariantAndGuard(move),
          {
            comment: `broken after the move: ${clause.name}`,
            formula: not(afterMove(clause.formula, move)),
          },
        ]),
      ),
    ),
    ...goals.map((goal) =>
      createObligation('implication', goal, null, [
        ...toAssumptions(clauses),
        { comment: `broken: ${goal.name}`, formula: not(goal.formula) },
      ]),
    ),
    ...moves.map((move) => createObligation('possible', null, move, invariantAndGuard(move))),
    ...(refinement === undefined
      ? []
      : [
          ...refinementObligations(system, refinement),
          ...obligationsOf(refinement.abstractSystem).map((upperObligation) =>
            upperObligation.system === refinement.abstractSystem
              ? { ...upperObligation, id: `${refinement.abstractSystem.id}: ${upperObligation.id}` }
              : upperObligation,
          ),
        ]),
  ];
}

/**
 * Returns the refinement obligations. They may assume the invariant both before and after a
 * transition, because the other obligations prove that invariant.
 */
const refinementObligations = (system: System, refinement: Refinement): Obligation[] =>
  refinementClaims(system, refinement).map(({ name, move, constants, assumptions, formula }) => {
    const invariant = toAssumptions(refinement.assumedClauses ?? system.clauses);
    const premises =
      move === null
        ? []
        : [
            ...invariant,
            ...labelConditions(move.name, move.guard),
            ...invariant.map(({ comment, formula: clauseFormula }) => ({
              comment: `after the move: ${comment}`,
              formula: afterMove(clauseFormula, move),
            })),
          ];
    const negatedClaim = {
      comment: `broken: ${name}`,
      formula: not(move === null ? initially(formula, system) : formula),
    };
    return {
      id: `refinement: ${name}`,
      system,
      kind: 'refinement',
      clause: null,
      move,
      constants,
      assertions: [
        ...toAssumptions(system.axioms),
        ...premises,
        ...labelConditions('assumed', assumptions),
        negatedClaim,
      ],
    };
  });

/**
 * Returns the SMT name of each sort (type). With majority quorums, both phases share one quorum
 * sort. In the register model, values share the sort of ballots.
 */
export function sortNamesFor(rule: QuorumRule, system: Pick<System, 'profile'> = {}): SortNames {
  const names = rule === 'majority' ? SHARED_QUORUM_SORT : SEPARATE_QUORUM_SORTS;
  return modelProfileOf(system).hasDerivedValues ? valuesAreBallots(names) : names;
}

/** The obligation as an SMT-LIB file. */
export function smtOf(obligation: Obligation, names: SortNames): string {
  const { system } = obligation;
  const signature = signatureOf(system);
  return smtFile({
    comment: [
      `${system.id}: ${obligation.id}`,
      obligation.kind === 'possible' ? 'expected: sat' : 'expected: unsat',
    ],
    signature,
    names,
    constants: obligation.constants,
    assertions: obligation.assertions,
  });
}

/**
 * Returns null if the obligation is in the decidable fragment of first-order logic (EPR). Otherwise
 * returns a sort (type) that lies on a cycle of quantifier alternations.
 */
export const undecidableSort = ({ assertions }: Obligation, names: SortNames): string | null =>
  findCyclicSort(alternations([and(...assertions.map(({ formula }) => formula))], names));
