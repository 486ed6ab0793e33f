/**
 * Defines a system to prove: a first-order transition system, the clauses of its inductive
 * invariant, and the goals they must imply.
 */
import type { Cluster, Synod } from '../../../model/synod.js';
import type { Formula, Signature, Term, Update } from '../formula/formula.js';
import { applyUpdates, and, atom, FALSE, TRUE } from '../formula/formula.js';

export type Updates = Readonly<Record<string, Update>>;
/** The conjuncts of a guard, named as in `model/` where they have a counterpart. */
export type Conditions = Readonly<Record<string, Formula>>;

/**
 * A transition of the first-order system: one case of a model action, given as a parameterized
 * guard and updates.
 */
export interface Move {
  readonly name: string;
  readonly kind:
    | 'prepare'
    | 'promise'
    | 'accept'
    | 'vote'
    | 'crash'
    | 'act'
    | 'learn'
    | 'increaseMaxBal'
    | 'voteFor'
    | 'choose';
  readonly parameters: readonly Term[];
  readonly guard: Conditions;
  /** The new value of each changed relation. Other relations are unchanged. */
  readonly updates: Updates;
}

/** A closed formula with a name. */
export interface Clause {
  readonly name: string;
  readonly sentence: string;
  readonly formula: Formula;
  /**
   * The property in `model/properties/invariants.ts` that this clause expresses, wholly or in part.
   */
  readonly property?: string;
}

/**
 * A state relation: its argument sorts, its initial value, and its interpretation in a model state.
 */
export interface Relation {
  readonly sorts: Signature[string];
  readonly initially: boolean;
  readonly holdsIn: (cluster: Cluster, args: readonly number[], protocol: Synod) => boolean;
  /** True if the relation is a constant of the cluster that no transition changes. */
  readonly fixed?: true;
}

export interface System {
  readonly id: string;
  /**
   * The protocol family. For `register`, values are origin ballots; for `multi`, the system
   * describes one slot.
   */
  readonly profile?: 'register' | 'multi';
  readonly relations: Readonly<Record<string, Relation>>;
  readonly axioms: readonly Clause[];
  readonly moves: readonly Move[];
  readonly clauses: readonly Clause[];
  readonly goals: readonly Clause[];
  /**
   * Set if the system models only some of the mutant's steps; the text describes that limitation. A
   * failed proof then shows a real bug, but a successful proof guarantees nothing.
   */
  readonly partial?: string;
  /** The refinement to prove, if any. */
  readonly refines?: Refinement;
}

/**
 * A refinement mapping to the more abstract system `upper`. `as` defines the abstract system's
 * relations, and `steps` maps transition kinds to abstract transitions. All other transitions must
 * leave the abstract state unchanged.
 */
export interface Refinement {
  readonly upper: System;
  readonly as: Readonly<Record<string, Update>>;
  readonly steps: Readonly<Partial<Record<Move['kind'], Move>>>;
  /** The formulas that the refinement may assume. Defaults to the system's clauses. */
  readonly assumes?: readonly Clause[];
  readonly witness?: Witness;
}

/**
 * Evidence that an earlier transition establishes and that a guard of the abstract system needs,
 * such as the quorum that shows a value to be safe. The evidence is passed as explicit parameters,
 * because a formula of the form "for every ballot there is a ballot" would be undecidable.
 */
export interface Witness {
  readonly parameters: readonly Term[];
  readonly madeBy: Move['kind'];
  readonly formula: Formula;
}

export const guardOf = ({ guard }: Move): Formula => and(...Object.values(guard));

export const signatureOf = ({ relations }: System): Signature => ({
  member1: ['acceptor', 'quorum1'],
  member2: ['acceptor', 'quorum2'],
  ...Object.fromEntries(Object.entries(relations).map(([name, { sorts }]) => [name, sorts])),
});

/** Returns the formula evaluated in the initial state. Fixed relations stay symbolic. */
export const initially = (formula: Formula, { relations }: System): Formula =>
  applyUpdates(
    formula,
    Object.fromEntries(
      Object.entries(relations).flatMap(([name, relation]) =>
        relation.fixed ? [] : [[name, () => (relation.initially ? TRUE : FALSE)]],
      ),
    ),
  );

/** Returns the weakest precondition under which the formula holds after the transition. */
export const afterMove = (formula: Formula, { updates }: Move): Formula =>
  applyUpdates(formula, updates);

/** Returns a function that builds atoms of the named relation. */
export const relation =
  (name: string) =>
  (...args: Term[]): Formula =>
    atom(name, ...args);
