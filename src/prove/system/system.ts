/**
 * Defines a system to prove: a first-order transition system, the clauses of its inductive
 * invariant, and the goals they must imply.
 */

import type { Cluster, Synod } from '../../../model/synod.js';
import {
  type Formula,
  type Signature,
  type Term,
  type Update,
  applyUpdates,
  and,
  atom,
  FALSE,
  TRUE,
} from '../formula/formula.js';

export type Updates = Readonly<Record<string, Update>>;
/**
 * The named preconditions of a transition. A precondition that also exists in `model/` has the same
 * name there.
 */
export type Conditions = Readonly<Record<string, Formula>>;

/**
 * A transition of the first-order system, given as parameters, a precondition and state updates.
 * Each transition covers one branch of an action in the executable model.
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
  readonly isInitiallyTrue: boolean;
  readonly holdsInCluster: (cluster: Cluster, args: readonly number[], protocol: Synod) => boolean;
  /** True if the relation is a constant of the cluster that no transition changes. */
  readonly isConstant?: true;
}

export interface System {
  readonly id: string;
  /**
   * The protocol family. For `register`, each value is represented by the ballot whose value it
   * updates. For `multi`, the system describes one slot of Multi-Paxos.
   */
  readonly profile?: 'register' | 'multi';
  readonly relations: Readonly<Record<string, Relation>>;
  readonly axioms: readonly Clause[];
  readonly moves: readonly Move[];
  readonly clauses: readonly Clause[];
  readonly goals: readonly Clause[];
  /**
   * A note that is set if the formulas cover only some of the mutant's steps, and that says which
   * ones. A failed proof then still shows a real bug, but a successful proof guarantees nothing.
   */
  readonly partialModelNote?: string;
  /** The refinement to prove, if any. */
  readonly refinement?: Refinement;
}

/**
 * A refinement mapping to a more abstract system. `relationMapping` defines the abstract system's
 * relations, and `abstractMoveByKind` maps transition kinds to abstract transitions. All other
 * transitions must leave the abstract state unchanged.
 */
export interface Refinement {
  readonly abstractSystem: System;
  readonly relationMapping: Readonly<Record<string, Update>>;
  readonly abstractMoveByKind: Readonly<Partial<Record<Move['kind'], Move>>>;
  /**
   * The invariant clauses that the refinement proof may assume. Defaults to all clauses of the
   * system.
   */
  readonly assumedClauses?: readonly Clause[];
  readonly witness?: Witness;
}

/**
 * Evidence that a precondition of the abstract system needs, such as the quorum that shows a value
 * to be safe. An earlier transition establishes the evidence. It is passed as explicit parameters,
 * because quantifying over it ("for every ballot there is a ballot") would take the proof outside
 * the decidable fragment of first-order logic.
 */
export interface Witness {
  readonly parameters: readonly Term[];
  readonly establishingMoveKind: Move['kind'];
  readonly formula: Formula;
}

export const guardOf = ({ guard }: Move): Formula => and(...Object.values(guard));

export const signatureOf = ({ relations }: System): Signature => ({
  member1: ['acceptor', 'quorum1'],
  member2: ['acceptor', 'quorum2'],
  ...Object.fromEntries(Object.entries(relations).map(([name, { sorts }]) => [name, sorts])),
});

/**
 * Returns the formula with each relation replaced by its initial value. Relations that describe the
 * cluster itself, and never change, stay symbolic.
 */
export const initially = (formula: Formula, { relations }: System): Formula =>
  applyUpdates(
    formula,
    Object.fromEntries(
      Object.entries(relations).flatMap(([name, relation]) =>
        relation.isConstant ? [] : [[name, () => (relation.isInitiallyTrue ? TRUE : FALSE)]],
      ),
    ),
  );

/** Returns the weakest precondition under which the formula holds after the transition. */
export const afterMove = (formula: Formula, { updates }: Move): Formula =>
  applyUpdates(formula, updates);

/** Returns a function that applies the named relation to arguments, giving an atomic formula. */
export const relation =
  (name: string) =>
  (...args: Term[]): Formula =>
    atom(name, ...args);
