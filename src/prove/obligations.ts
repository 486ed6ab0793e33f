/** What has to be shown, one obligation at a time: for each, a problem that must have no solution. */
import type { Formula, Term } from './formula/formula.js';
import { and, not } from './formula/formula.js';
import { alternations, cycleIn } from './formula/fragment.js';
import type { QuorumRule } from './system/invariant.js';
import type { SortNames } from './formula/smt.js';
import { ONE_KIND, TWO_KINDS, smtFile, valuesAreBallots } from './formula/smt.js';
import { claimsOf } from './system/refinement.js';
import type { Clause, Conditions, Move, Refinement, System } from './system/system.js';
import { afterMove, initially, signatureOf } from './system/system.js';

/**
 * `initiation`: the first state satisfies the clause. `consecution`: the move keeps it. `implication`: the invariant implies
 * it. `refinement`: the move is one of the level above, or changes nothing there. `possible`: the one kind that must have a solution: assumptions that no state meets would prove everything.
 */
export type ObligationKind =
  'initiation' | 'consecution' | 'implication' | 'refinement' | 'possible';

export interface Obligation {
  readonly id: string;
  /** What it is about: the system that is proved, or a level above it. */
  readonly system: System;
  readonly kind: ObligationKind;
  readonly clause: Clause | null;
  readonly move: Move | null;
  /** Free variables of the assertions. */
  readonly constants: readonly Term[];
  readonly assertions: readonly { readonly comment: string; readonly formula: Formula }[];
}

const assume = (clauses: readonly Clause[]) =>
  clauses.map(({ name, formula }) => ({ comment: name, formula }));
const named = (prefix: string, conditions: Conditions) =>
  Object.entries(conditions).map(([name, formula]) => ({ comment: `${prefix}: ${name}`, formula }));

/** All obligations of the system, in the order in which they are shown; then, if it refines another, those of that one. */
export function obligationsOf(system: System): Obligation[] {
  const { axioms, clauses, goals, moves, refines } = system;
  const make = (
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
    assertions: [...assume(axioms), ...assertions],
  });
  const guarded = (move: Move) => [...assume(clauses), ...named(move.name, move.guard)];
  return [
    ...clauses.map((clause) =>
      make('initiation', clause, null, [
        {
          comment: `broken in the first state: ${clause.name}`,
          formula: not(initially(clause.formula, system)),
        },
      ]),
    ),
    ...moves.flatMap((move) =>
      clauses.map((clause) =>
        make('consecution', clause, move, [
          ...guarded(move),
          {
            comment: `broken after the move: ${clause.name}`,
            formula: not(afterMove(clause.formula, move)),
          },
        ]),
      ),
    ),
    ...goals.map((goal) =>
      make('implication', goal, null, [
        ...assume(clauses),
        { comment: `broken: ${goal.name}`, formula: not(goal.formula) },
      ]),
    ),
    ...moves.map((move) => make('possible', null, move, guarded(move))),
    ...(refines === undefined
      ? []
      : [
          ...refinementOf(system, refines),
          ...obligationsOf(refines.upper).map((above) =>
            above.system === refines.upper
              ? { ...above, id: `${refines.upper.id}: ${above.id}` }
              : above,
          ),
        ]),
  ];
}

/** That each move is one of the level above. What is assumed is shown by the other obligations, and so it is true after the move, too. */
const refinementOf = (system: System, refinement: Refinement): Obligation[] =>
  claimsOf(system, refinement).map(({ name, move, constants, assumed, formula }) => {
    const invariant = assume(refinement.assumes ?? system.clauses);
    const before =
      move === null
        ? []
        : [
            ...invariant,
            ...named(move.name, move.guard),
            ...invariant.map(({ comment, formula: of }) => ({
              comment: `after the move: ${comment}`,
              formula: afterMove(of, move),
            })),
          ];
    const broken = {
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
      assertions: [...assume(system.axioms), ...before, ...named('assumed', assumed), broken],
    };
  });

/** With majorities, quorums of both phases are of one kind; Q1 and Q3 are about others. */
export function sortNamesFor(
  rule: QuorumRule,
  { profile }: Pick<System, 'profile'> = {},
): SortNames {
  const names = rule === 'majority' ? ONE_KIND : TWO_KINDS;
  return profile === 'register' ? valuesAreBallots(names) : names;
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

/** The Skolem functions of the obligation lead from sorts to sorts: none if it is decidable, otherwise a sort on a cycle. */
export const undecidableSort = ({ assertions }: Obligation, names: SortNames): string | null =>
  cycleIn(alternations([and(...assertions.map(({ formula }) => formula))], names));
