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

/** One case of a model action, as a parameterized guard and updates. */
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
  /** Set if the relation is a constant of the cluster that no move changes. */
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
   * Describes the limitation if only some of the mutant's steps are modelled. Failures are then
   * real, but success proves nothing.
   */
  readonly partial?: string;
  /** The refinement to prove, if any. */
  readonly refines?: Refinement;
}

/**
 * A refinement mapping. `as` defines the upper level's relations, and `steps` maps move kinds to
 * upper moves. All other moves must stutter.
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
 * Evidence that an earlier move establishes and an upper-level guard needs, such as the quorum that
 * shows a value safe. Its parts are explicit parameters, because "for every ballot there is a
 * ballot" would be undecidable.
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

/** Returns the weakest precondition of the formula for the move. */
export const afterMove = (formula: Formula, { updates }: Move): Formula =>
  applyUpdates(formula, updates);

/** Returns a function that builds atoms of the named relation. */
export const relation =
  (name: string) =>
  (...args: Term[]): Formula =>
    atom(name, ...args);
